// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.rocketmq.mqtt.api.diagnosis.Evidence.Change;
import org.apache.rocketmq.mqtt.api.diagnosis.Evidence.Connection;
import org.apache.rocketmq.mqtt.api.diagnosis.Explanation.Verdict;
import org.apache.rocketmq.mqtt.api.history.Denials.Denial;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.MessageArchive.Found;
import org.junit.jupiter.api.Test;

/** The message was stored at second 10, at the log position 100. */
final class PastDeliveryTest {

    private static final ClientId CLIENT = new ClientId("c");
    private static final Found MESSAGE = new Found(
            new Message(new TopicName("a/1"), Payload.ofUtf8("x"), Qos.AT_LEAST_ONCE, false, null),
            "b",
            100,
            10_000,
            Set.of(),
            true);

    private static Verdict withoutSubscription(Change... changes) {
        return new PastDelivery(MESSAGE, evidence(List.of(changes), List.of()))
                .withoutSubscription(CLIENT)
                .verdict();
    }

    private static Verdict withoutSession(Connection... connections) {
        return new PastDelivery(MESSAGE, evidence(List.of(), List.of(connections)))
                .withoutSession(CLIENT)
                .verdict();
    }

    private static Evidence evidence(List<Change> changes, List<Connection> connections) {
        return new Evidence(
                changes,
                List.of(),
                Instant.EPOCH,
                connections,
                Instant.EPOCH,
                Map.of(),
                Map.of(),
                Instant.EPOCH,
                Map.of(),
                Background.NONE);
    }

    private static Instant at(long second) {
        return Instant.ofEpochSecond(second);
    }

    @Test
    void aFormerSubscriptionMayHaveReceivedTheMessage() {
        Change before = new Change("a/#", 99L, at(9));
        Change after = new Change("a/#", 101L, at(11));

        assertThat(withoutSubscription()).isEqualTo(Verdict.NO_SUBSCRIPTION);
        assertThat(withoutSubscription(before)).isEqualTo(Verdict.UNKNOWN);
        assertThat(withoutSubscription(after)).isEqualTo(Verdict.NO_SUBSCRIPTION);
        assertThat(withoutSubscription(before, new Change("a/#", null, at(9)))).isEqualTo(Verdict.NO_SUBSCRIPTION);
        assertThat(withoutSubscription(after, new Change("a/#", null, at(12)))).isEqualTo(Verdict.NO_SUBSCRIPTION);
        assertThat(withoutSubscription(new Change("a/#", null, at(11))))
                .as("its start is forgotten")
                .isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void aFormerSessionMayHaveReceivedTheMessage() {
        assertThat(withoutSession()).isEqualTo(Verdict.WAS_AWAY);
        assertThat(withoutSession(new Connection(at(9), at(11), false))).isEqualTo(Verdict.UNKNOWN);
        assertThat(withoutSession(new Connection(at(11), at(12), false)))
                .as("a clean start")
                .isEqualTo(Verdict.WAS_AWAY);
        assertThat(withoutSession(new Connection(at(11), at(12), true)))
                .as("it may have continued a session that has ended since")
                .isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void namesTheRuleThatDeniedASubscription() {
        Denial denial = new Denial("c", at(9), "subscribe", "a/#", "acl.conf:3: deny both topic=a/#", 1);
        Background denied = new Background(List.of(), List.of(denial), List.of(), List.of(), Instant.EPOCH, true);
        PastDelivery past = new PastDelivery(
                MESSAGE,
                new Evidence(
                        List.of(),
                        List.of(),
                        Instant.EPOCH,
                        List.of(),
                        Instant.EPOCH,
                        Map.of(),
                        Map.of(),
                        Instant.EPOCH,
                        Map.of(),
                        denied));

        assertThat(new Causes(past, null)
                        .ofSubscriber(past.withoutSubscription(CLIENT))
                        .text())
                .endsWith("a/# was denied at 1970-01-01T00:00:09Z (acl.conf:3: deny both topic=a/#).");
    }

    @Test
    void doesNotTakeWhatIsForgottenForProof() {
        Evidence late = evidence(List.of(), List.of()).since(at(11));

        assertThat(new PastDelivery(MESSAGE, late).withoutSession(CLIENT).verdict())
                .isEqualTo(Verdict.UNKNOWN);
    }
}
