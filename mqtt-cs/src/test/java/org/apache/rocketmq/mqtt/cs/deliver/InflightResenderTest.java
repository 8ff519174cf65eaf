// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.state.SessionField;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Receiver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The last connection has left one message in flight at broker "x". */
final class InflightResenderTest {
    private final ScriptedSession session = new ScriptedSession();
    private final ScriptedSession.Queue queue = session.queue("a", "x");
    private final Delivery old = inFlight(1, queue, "old");

    @AfterEach
    void close() {
        session.close();
    }

    private static Delivery inFlight(int packetId, ScriptedSession.Queue queue, String payload) {
        long position = queue.storeUnannounced(ScriptedSession.message("a", payload, 1));
        return new Delivery(
                packetId, Qos.AT_LEAST_ONCE, false, new Delivery.Queued(queue.name(), queue.broker, 0, position));
    }

    private void resume(Delivery... deliveries) {
        session.subscribe("a", 1);
        session.delivery.resume(List.of(deliveries));
    }

    private void failReads(GatewayException.Category category) {
        session.brokers.reads.put("x", CompletableFuture.failedFuture(new GatewayException(category, "no message")));
    }

    @Test
    void aMessageThatCannotBeReadYetHoldsUpOnlyItsBroker_MQTT_4_6_0_5() {
        failReads(GatewayException.Category.RETRY);
        resume(old, inFlight(2, session.queue("a", "y"), "elsewhere"));
        queue.storeAndRead("new", 1);
        assertThat(session.received()).containsExactly("elsewhere");

        session.brokers.reads.clear();
        session.pass(Duration.ofSeconds(1));

        assertThat(session.received()).containsExactly("old", "new");
    }

    @Test
    void aMessageThatTheBrokerRefusesHoldsUpNoNewOne() {
        failReads(GatewayException.Category.REFUSED);
        resume(old);

        queue.storeAndRead("new", 1);

        assertThat(session.received()).containsExactly("new");
    }

    @Test
    void aMessageThatIsAcknowledgedWhileItIsReadIsNotSentAgain() {
        CompletableFuture<Optional<StoredMessage>> read = new CompletableFuture<>();
        session.brokers.reads.put("x", read);
        resume(old);

        session.delivery.pubAck(1);
        read.complete(Optional.of(queue.entries.get(0)));

        assertThat(session.received()).isEmpty();
    }

    @Test
    void anAcknowledgedMessageThatCannotBeReadHoldsUpNoNewOne() {
        failReads(GatewayException.Category.RETRY);
        resume(old);

        session.delivery.pubAck(1);
        queue.storeAndRead("new", 1);

        assertThat(session.received()).containsExactly("new");
    }

    @Test
    void waitsForAFullSocketAndStaysBeforeNewMessages() {
        session.client.isWritable = false;
        resume(old);
        queue.storeAndRead("new", 1);
        assertThat(session.received()).isEmpty();

        session.client.isWritable = true;
        session.delivery.writabilityChanged();

        assertThat(session.received()).containsExactly("old", "new");
    }

    @Test
    void aMessageThatIsNotSentAgainYetTakesNoRoomOfMqtt5() {
        failReads(GatewayException.Category.RETRY);
        resume(old);

        IntStream.range(0, 2 * ScriptedSession.WINDOW)
                .forEach(i -> session.queue("a", "y").storeAndRead("new", 1));

        assertThat(session.received()).hasSize(ScriptedSession.WINDOW);
    }

    @Test
    void aGroupGetsAllItsMessagesAlthoughItIsNotWritable() {
        try (ScriptedSession group = new ScriptedSession(Receiver.ofNamedQueue(ScriptedSession.CLIENT, 2))) {
            group.client.isWritable = false;

            group.delivery.resume(List.of(inFlight(1, group.queue("a", "x"), "old")));

            assertThat(group.received()).containsExactly("old");
        }
    }

    @Test
    void aGroupGetsNoPubRelForAMessageThatIsLost() {
        try (ScriptedSession group = new ScriptedSession(Receiver.ofNamedQueue(ScriptedSession.CLIENT, 2))) {
            group.delivery.resume(List.of(new Delivery(1, Qos.EXACTLY_ONCE, false, old.source())));
            group.writer.completeFlushes();

            assertThat(group.received()).isEmpty();
            assertThat(group.delivery.inFlight(1)).isNull();
        }
    }

    @Test
    void reportsTheEndOnlyWhenTheSocketHasTakenAll() {
        AtomicBoolean isSent = new AtomicBoolean();
        session.client.isWritable = false;
        session.delivery.resume(List.of(old), () -> isSent.set(true));
        assertThat(isSent).isFalse();

        session.client.isWritable = true;
        session.delivery.writabilityChanged();

        assertThat(isSent).isTrue();
    }

    @Test
    void aPubRelThatIsAnsweredDuringAProbeIsNotSent() {
        session.delivery.resumeReleases(SessionState.EMPTY.after(List.of(
                new SessionChange.Sent(released(1)),
                SessionField.UNANSWERED_RELEASE.put("id", 1),
                SessionField.UNANSWERED_RELEASE.put("alone", 1))));
        resume(released(1), released(2), released(3));

        session.delivery.pubComp(2);
        session.delivery.pubComp(1);

        assertThat(session.received()).containsExactly("PUBREL 1", "PUBREL 3");
    }

    private Delivery released(int packetId) {
        return new Delivery(packetId, Qos.EXACTLY_ONCE, true, old.source());
    }
}
