// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogCount;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogCounter;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogCounter.Effort;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogLimits;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogQuery;
import org.apache.rocketmq.mqtt.common.internal.backlog.Count;
import org.apache.rocketmq.mqtt.common.internal.backlog.UnreadQueue;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.queue.MessageRule;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueuePosition;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.ds.TestGateways.Gateway;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts backlogs at a real broker. */
@Tag("any-index")
final class BacklogCountTest {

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

    @Test
    void countsBurstsOverlapsAndLifetimesExactly() throws Exception {
        UnreadQueue all = subscribe("/#");
        UnreadQueue half = subscribe("/0");
        for (boolean inBursts : List.of(true, false)) {
            publish(100, inBursts, 1, 0);
            publish(40, inBursts, 0, 0);
            publish(20, inBursts, 1, 1);
        }
        publish(2, false, 1, 0);
        MessageRule away = MessageRule.whileAway(Qos.AT_LEAST_ONCE);

        await().atMost(30, SECONDS).untilAsserted(() -> {
            BacklogCount count = count(Effort.STORED, all.and(away), half.and(away));
            assertThat(count.messages()).isEqualTo(Count.exactly(202));
            assertThat(count.of(half.queue()).messages()).isEqualTo(Count.exactly(101));
            assertThat(count(Effort.STORED, all).messages()).isEqualTo(Count.exactly(282));
        });
    }

    @Test
    void readsTheMessagesOfBurstsIfARuleNeedsThem() throws Exception {
        UnreadQueue all = subscribe("/#");
        publish(200, true, 1, 0);
        await().atMost(30, SECONDS)
                .until(() -> count(Effort.STORED, all).messages().equals(Count.exactly(200)));

        MessageRule odd = MessageRule.taking(head -> head.topic().value().endsWith("/1"));

        await().atMost(30, SECONDS)
                .untilAsserted(
                        () -> assertThat(count(Effort.STORED, all.and(odd)).messages())
                                .isEqualTo(Count.exactly(100)));
    }

    @Test
    void eachCountOfALongBacklogGetsFurther() throws Exception {
        UnreadQueue all = subscribe("/#");
        publish(600, false, 1, 0);

        Count first = count(Effort.FIRST_LOOK, all).messages();

        assertThat(first.bound()).isEqualTo(Count.AT_LEAST);
        assertThat(first.atLeast()).isLessThanOrEqualTo(32L * Effort.FIRST_LOOK.pulls);
        await().atMost(30, SECONDS)
                .until(() -> count(Effort.FIRST_LOOK, all).messages().equals(Count.exactly(600)));
    }

    private UnreadQueue subscribe(String levels) throws Exception {
        TopicFilter filter = new TopicFilter(parent + levels);
        done(gateway.routes.add(filter));
        LightQueues queues = gateway.server.queues();
        return UnreadQueue.of(queues.queueOf(filter), filter, QueuePosition.at(done(queues.startPoint(filter))));
    }

    private static BacklogCount count(Effort effort, UnreadQueue... queues) throws Exception {
        BacklogQuery query = new BacklogQuery(List.of(queues), BacklogLimits.NONE, true, System.currentTimeMillis());
        return done(BacklogCounter.of(gateway.server.inspector()).count(query, effort));
    }

    /** Only messages with a publisher form bursts. */
    private void publish(int count, boolean inBursts, int qos, long expiresAtMillis) throws Exception {
        done(Stages.all(IntStream.range(0, count)
                .mapToObj(i -> new Message(
                                new TopicName(parent + "/" + i % 2),
                                Payload.ofUtf8("m"),
                                Qos.of(qos),
                                false,
                                inBursts ? new ClientId(parent) : null)
                        .with(new PublishProperties(false, expiresAtMillis, null, null, null, List.of())))
                .map(gateway.server.store()::append)
                .toList()));
    }

    private static <T> T done(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(30, SECONDS);
    }
}
