// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.StoredQueues;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Looks into a dead-letter queue of a real broker. */
@Tag("any-index")
final class StoredQueuesTest {

    private final TestGateways gateways = new TestGateways();
    private final DataServer server = gateways.start("one").server;
    private final StoredQueues stored = server.inspector();
    private final ClientId client = new ClientId("client-" + UUID.randomUUID());
    private final QueueName queue = stored.deadLetterQueueOf(client);

    @AfterEach
    void close() {
        gateways.close();
    }

    private static <T> T get(CompletionStage<T> result) throws Exception {
        return result.toCompletableFuture().get(30, SECONDS);
    }

    private void buryThree(int bytes) throws Exception {
        Message message = new Message(new TopicName("a"), Payload.of(new byte[bytes]), Qos.AT_LEAST_ONCE, false, null);
        for (int i = 0; i < 3; i++) {
            get(server.retries().bury(client, message, "late"));
        }
        await().atMost(30, SECONDS)
                .until(() -> get(stored.waiting(queue, StartPoint.EARLIEST)).messages() == 3);
    }

    @Test
    void tellsThatThereAreMoreMessages() throws Exception {
        buryThree(1);
        StoredQueues.Recent all = get(stored.since(queue, 0, 3));
        StoredQueues.Entry last = all.entries().get(0);

        assertThat(all.isComplete()).isTrue();
        assertThat(get(stored.since(queue, 0, 2)).isComplete()).isFalse();
        assertThat(get(stored.since(queue, last.storedAtMillis() + 1, 2)).isComplete())
                .isTrue();
        assertThat(get(stored.count(queue, last.broker(), 0, last.position()))).isEqualTo(2);
    }

    @Test
    void aTimeAfterAllMessagesIsBehindThoseOfOtherGatewaysToo() throws Exception {
        StoredQueues elsewhere = gateways.start("two").server.inspector();
        buryThree(1);

        for (long millis : List.of(Long.MAX_VALUE, System.currentTimeMillis() + 60_000)) {
            StartPoint end = get(elsewhere.startAt(queue, millis));
            assertThat(get(stored.waiting(queue, end)).messages()).isZero();
        }
    }

    @Test
    void tellsThatThereAreMoreBytes() throws Exception {
        buryThree(3 << 20);

        assertThat(get(stored.since(queue, 0, 200)).isComplete()).isFalse();
    }
}
