// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Overridden;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The metadata fails while the retained messages of the filter "#" are read. */
final class RetainedQueryTest {
    private final ScriptedSession session = new ScriptedSession();
    private QueueSubscription subscription = session.subscribe("#", 1);
    private final ScriptedSession.Queue queue = session.queue("#", "x");
    private int reads;

    @AfterEach
    void close() {
        session.close();
    }

    /** @param pages how many reads succeed. The list has two pages */
    private void sendRetained(int pages) {
        Payload wholePage = Payload.of(new byte[RetainedSender.MAX_PAGE_BYTES]);
        for (String topic : List.of("a", "b")) {
            assertThat(session.fakes.metadata.put(
                            new Message(new TopicName(topic), wholePage, Qos.AT_MOST_ONCE, true, null),
                            new RetainedStore.Origin.Backend(1, false)))
                    .isCompleted();
        }
        RetainedSender.Prefetch prefetch = session.delivery.prefetchRetained(Overridden.of(
                RetainedStore.class,
                session.fakes.metadata,
                "find",
                find -> ++reads <= pages
                        ? session.fakes.metadata.find((TopicFilter) find[0], (TopicName) find[1], (int) find[2])
                        : CompletableFuture.failedStage(
                                new GatewayException(GatewayException.Category.RETRY, "away"))));
        prefetch.add(subscription, new TopicFilter("#"));
        prefetch.start(prefetch::send);
        session.run();
    }

    private void storeLive(String payload) {
        queue.storeUnannounced(ScriptedSession.message("c", payload, 1));
        queue.read();
    }

    @Test
    void liveMessagesGoOnIfALaterPageCannotBeRead() {
        sendRetained(1);

        storeLive("live");

        assertThat(session.received()).hasSize(2).endsWith("live");
    }

    @Test
    void theEndOfASubscriptionEndsThePauseOfItsFailedRead() {
        sendRetained(0);
        session.delivery.unsubscribe(subscription);
        subscription = session.subscribe("#", 1);
        int before = reads;

        sendRetained(0);

        assertThat(reads - before).as("the reads before and after the SUBACK").isEqualTo(2);
    }

    @Test
    void aPageIsReadOnlyWhenTheWindowHasRoom() {
        IntStream.range(0, ScriptedSession.WINDOW).forEach(i -> storeLive("fills"));
        sendRetained(0);
        assertThat(reads).as("the read before the SUBACK").isOne();

        session.delivery.pubAck(1);
        session.run();

        assertThat(reads).isEqualTo(2);
    }
}
