// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Skipped;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Unwanted;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.SharedQueue;
import org.apache.rocketmq.mqtt.ds.TestGateways.Gateway;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A command lies between many messages that its subscriber does not get, at a real broker. */
@Tag("any-index")
final class SkippedBacklogTest {

    private static final int BEFORE = 3_000;
    private static final TestGateways GATEWAYS = new TestGateways();
    private static Gateway gateway;

    private final String parent = "t" + UUID.randomUUID().toString().replace("-", "");

    @BeforeAll
    static void start() {
        gateway = GATEWAYS.start("a");
    }

    @AfterAll
    static void stop() {
        GATEWAYS.close();
    }

    @ParameterizedTest
    @CsvSource({"false, 0, 0", "false, 1, 1", "true, 0, 0", "true, 1, 1"})
    void findsTheCommandWithFewPulls(boolean inBursts, int qos, long expiresAtMillis) throws Exception {
        TopicFilter filter = new TopicFilter(parent + "/#");
        LightQueues queues = gateway.server.queues();
        done(gateway.routes.add(filter));
        StartPoint from = done(queues.startPoint(filter));
        publish(BEFORE, inBursts, qos, expiresAtMillis);
        publish(1, false, 1, 0);
        publish(300, inBursts, qos, expiresAtMillis);
        long pullsBefore = pulls();

        CompletableFuture<SharedQueue> opened = new CompletableFuture<>();
        CompletionStage<SharedQueue> skipping = opened.whenComplete((queue, fault) -> queue.expectSkips());
        try (LightQueues.Interest interest =
                queues.resume(queues.queueOf(filter), from, Map.of(), opened::complete, Runnable::run)) {
            SharedQueue queue = done(skipping);
            await().atMost(20, SECONDS).until(() -> queue.unreadFrom() == Long.MAX_VALUE);
            Unwanted unwanted =
                    new Unwanted(Long.MAX_VALUE, Long.MAX_VALUE, Qos.AT_LEAST_ONCE, System.currentTimeMillis(), 0);
            Skipped skipped = done(queue.skip(0, done(interest.endOffset(queue.broker())), unwanted));

            StoredMessage command =
                    done(queue.fetch(skipped.entries(), 1)).messages().get(0);
            assertThat(command.message()).usingRecursiveComparison().isEqualTo(message(0, false, 1, 0));
            assertThat(qos == 0 ? skipped.missed() : skipped.expired()).isEqualTo(BEFORE);
            assertThat(pulls() - pullsBefore).isLessThan(BEFORE / 32 / 2);
            assertThat(done(queue.locate(command.commitLogOffset()))).isEqualTo(command.offset());
        }
    }

    private static long pulls() {
        return gateway.meters.count("mqtt_pulls", "kind", "laggard")
                + gateway.meters.count("mqtt_pulls_found", "kind", "tail");
    }

    private void publish(int count, boolean inBursts, int qos, long expiresAtMillis) throws Exception {
        int together = Math.min(count, inBursts ? 300 : 10);
        for (int sent = 0; sent < count; sent += together) {
            done(Stages.all(IntStream.range(0, together)
                    .mapToObj(i -> gateway.server.store().append(message(i, inBursts, qos, expiresAtMillis)))
                    .toList()));
        }
    }

    /** Only messages with a publisher form bursts. */
    private Message message(int number, boolean inBursts, int qos, long expiresAtMillis) {
        TopicName topic = new TopicName(parent + "/" + (inBursts ? number % 2 : 0));
        return new Message(topic, Payload.ofUtf8("m"), Qos.of(qos), false, inBursts ? new ClientId(parent) : null)
                .with(new PublishProperties(false, expiresAtMillis, null, null, null, List.of()));
    }

    private static <T> T done(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(30, SECONDS);
    }
}
