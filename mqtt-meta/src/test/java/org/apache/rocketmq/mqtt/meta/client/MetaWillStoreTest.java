// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.client.lease.Transport;
import org.apache.rocketmq.mqtt.meta.client.lease.WriteOnlyTransport;
import org.apache.rocketmq.mqtt.meta.client.stores.MetaWillStore;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Reply;
import org.junit.jupiter.api.Test;

final class MetaWillStoreTest {

    private static final MetaSettings.Timing TIMING =
            new MetaSettings.Timing(Duration.ofDays(1), Duration.ofHours(1), Duration.ZERO, 100_000);
    private static final Answer NO_WILLS = new Answer.WillPage(List.of(), true, List.of());

    private final List<CompletableFuture<Answer>> queries = new ArrayList<>();
    private final Transport transport = new WriteOnlyTransport() {
        @Override
        public CompletionStage<Reply> write(byte[] entry) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Answer> ask(Query query) {
            CompletableFuture<Answer> answer = new CompletableFuture<>();
            queries.add(answer);
            return answer;
        }
    };

    @Test
    void asksOnceMoreIfWillsBecomeDueDuringAQuery() throws IOException {
        try (ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
                Metadata node = new Metadata(
                        null, transport, "node", "node:1", TIMING, new CountingMeters(), scheduler, Host.system())) {
            MetaWillStore wills = (MetaWillStore) node.wills();
            wills.listen(will -> {});

            wills.onDue();
            queries.get(0).complete(NO_WILLS);
            assertThat(queries).hasSize(2);

            queries.get(1).complete(NO_WILLS);
            assertThat(queries).hasSize(2);
        }
    }
}
