// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.example.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.kit.StoreKit;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Store;
import org.apache.rocketmq.mqtt.common.port.StoredQueues;
import org.junit.jupiter.api.Test;

final class MemoryStoreTest extends StoreKit {

    @Override
    protected Store create() {
        return new MemoryStore(Map.of());
    }

    @Override
    protected boolean isDurable() {
        return false;
    }

    @Test
    void deletesTheOldestMessagesAtItsLimit() {
        Store store = new MemoryStore(Map.of("maxBytes", "25000"));
        QueueName queue = new QueueName("queue");
        for (String id : List.of("a", "b", "c")) {
            assertThat(store.append(write(id, 10_000, queue))).isCompleted();
        }

        assertThat(store.append(write("too large", 25_000, queue))).isCompletedExceptionally();
        assertThat(store.find("a")).isCompletedWithValue(Optional.empty());
        assertThat(store.latest(queue, 5).toCompletableFuture().join())
                .extracting(StoredQueues.Entry::id)
                .containsExactly("c", "b");
    }

    private static Store.Write write(String id, int size, QueueName queue) {
        Message message = new Message(new TopicName("t"), Payload.of(new byte[size]), Qos.AT_LEAST_ONCE, false, null);
        return new Store.Write(id, message, Set.of(queue), 0, null, false, () -> true);
    }
}
