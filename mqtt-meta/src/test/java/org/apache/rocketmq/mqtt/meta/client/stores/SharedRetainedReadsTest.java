// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.stores;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.junit.jupiter.api.Test;

final class SharedRetainedReadsTest {
    private final List<Runnable> timers = new ArrayList<>();
    private final RetainedStore store =
            new SharedRetainedReads(new InMemoryMetadata(new InMemoryRoutes()), (millis, task) -> timers.add(task));

    private void retain(int bytes) {
        store.put(
                new Message(new TopicName("a"), Payload.of(new byte[bytes]), Qos.AT_LEAST_ONCE, true, null),
                new RetainedStore.Origin.Backend(0, false));
    }

    private CompletableFuture<RetainedStore.Page> find(int maxBytes) {
        return store.find(new TopicFilter("a"), null, maxBytes).toCompletableFuture();
    }

    @Test
    void callersShareAReadThatBeginsAfterTheirCalls() {
        retain(900_000);
        assertThat(find(1)).isCompleted();
        retain(7);
        CompletableFuture<RetainedStore.Page> second = find(2);
        CompletableFuture<RetainedStore.Page> third = find(3);
        timers.remove(0).run();

        assertThat(third).isCompleted();
        assertThat(second.join()).isSameAs(third.join());
        assertThat(second.join().messages().get(0).payload().size()).isEqualTo(7);
        assertThat(find(4)).as("small messages do not wait").isCompleted();
    }
}
