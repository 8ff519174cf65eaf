// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The connection of a session with the filter "a" moves to another gateway. */
final class DeliveryMoveTest {
    private final ScriptedSession session = new ScriptedSession();
    private final QueueSubscription subscription = session.subscribe("a", 2);
    private final ScriptedSession.Queue queue = session.queue("a", "x");
    private final DeliveryMove move = new DeliveryMove(session.delivery);

    @AfterEach
    void close() {
        session.close();
    }

    @Test
    void isNotQuietWhileAMessageWaitsForItsRecord() {
        queue.storeAndRead("m", 2);
        move.pause();
        assertThat(move.isQuiet()).isFalse();

        session.writer.completeFlushes();

        assertThat(move.isQuiet()).isTrue();
        assertThat(session.received()).containsExactly("m");
    }

    @Test
    void aCleanSessionTakesItsMessagesInFlightAlong() {
        session.writer.isStored = false;
        queue.storeAndRead("m", 1);

        assertThat(move.stop()).filteredOn(SessionChange.Sent.class::isInstance).hasSize(1);
    }

    @Test
    void skipsALiveMessageThatTheLastGatewayHasSentAsRetained() {
        subscription.awaitConfirmation();
        subscription.prefetched(5);
        subscription.confirmed();
        move.stop();
        try (ScriptedSession next = new ScriptedSession()) {
            next.subscribe("a", 2);
            new DeliveryMove(next.delivery).arrive(List.of(), move.memory(), next.fakes.metadata);
            for (long revision : List.of(5L, 6L)) {
                Payload payload = Payload.ofUtf8("revision " + revision);
                next.queue("a", "x")
                        .storeUnannounced(new Message(new TopicName("a"), payload, Qos.AT_MOST_ONCE, true, null)
                                .withRevision(revision));
            }

            next.queue("a", "x").read();

            assertThat(next.received()).containsExactly("revision 6");
        }
    }
}
