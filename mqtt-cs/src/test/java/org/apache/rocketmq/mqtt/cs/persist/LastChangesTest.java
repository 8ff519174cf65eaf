// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.persist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.internal.state.SessionField;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.junit.jupiter.api.Test;

/** The format of the last changes of a session, and how long a gateway keeps them. */
final class LastChangesTest {

    private static final QueueName QUEUE = new QueueName("q");
    private static final TopicFilter FILTER = new TopicFilter("é/+");

    private final UnwrittenChanges unwritten = new UnwrittenChanges(32 << 20);

    private static SessionChange held(int bytes) {
        Message message = new Message(new TopicName("t"), Payload.of(new byte[bytes]), Qos.EXACTLY_ONCE, true, null);
        return new SessionChange.Sent(new Delivery(2, Qos.EXACTLY_ONCE, true, new Delivery.Held(message)));
    }

    @Test
    void decodesEveryChangeThatIsHandedOver() {
        LastChanges last = new LastChanges(
                1L << 40,
                List.of(
                        new SessionChange.Subscribed(
                                FILTER,
                                Qos.EXACTLY_ONCE,
                                QUEUE,
                                new StartPoint(Map.of("a", 1L, "b", StartPoint.UNKNOWN)),
                                new SubscriptionOptions(true, false, 70_000)),
                        new SessionChange.Unsubscribed(FILTER, QUEUE),
                        new SessionChange.Moved(QUEUE, "b", 5),
                        new SessionChange.SentAhead(QUEUE, "b", List.of(5L, 1L << 40)),
                        new SessionChange.Sent(new Delivery(
                                65_535, Qos.AT_LEAST_ONCE, false, new Delivery.Queued(QUEUE, "b", -64, 9))),
                        held(3),
                        new SessionChange.Released(65_534),
                        new SessionChange.Completed(65_533),
                        new SessionChange.Received(65_532, "key"),
                        new SessionChange.Forgotten(65_531)));

        LastChanges read = LastChanges.decode(last.encode());

        assertThat(read).usingRecursiveComparison().isEqualTo(last);
        assertThat(read.of(1L << 40)).hasSize(10);
        assertThat(read.of(7)).isEmpty();
        assertThat(last.changes().stream().map(Object::getClass).distinct())
                .as("all but Taken, ExpiresAfter, ReachedOffset and SawEntry")
                .hasSize(SessionChange.class.getPermittedSubclasses().length - 4);
    }

    @Test
    void readsAnEmptyAnswerAndRefusesOthers() {
        byte[] valid = new LastChanges(1, List.of(held(3))).encode().bytes();

        assertThat(LastChanges.decode(Payload.EMPTY).changes()).isEmpty();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> LastChanges.decode(Payload.of(Arrays.copyOf(valid, valid.length - 1))));
        assertThatIllegalArgumentException().isThrownBy(() -> LastChanges.decode(Payload.of(new byte[] {2})));
    }

    private void end(String client, SessionChange change) {
        Claim claim = new Claim(new ClientId(client), 1);
        unwritten.claimed(claim);
        unwritten.closed(claim, List.of(change));
        unwritten.ended(claim);
    }

    private List<SessionChange> kept(String client) {
        return unwritten
                .before(new Claim(new ClientId(client), 2))
                .toCompletableFuture()
                .join()
                .of(1);
    }

    @Test
    void keepsChangesAfterTheEndOfTheirClaim() {
        end("c", held(1));
        assertThat(kept("c")).hasSize(1);
        assertThat(kept("d")).isEmpty();
    }

    @Test
    void forgetsTheOldestChangesAtTheLimit() {
        SessionChange large = held(1 << 20);
        for (int i = 0; i < 40; i++) {
            end("c" + i, large);
        }

        assertThat(kept("c0")).isEmpty();
        assertThat(kept("c20")).hasSize(1);
        assertThat(kept("c39")).hasSize(1);
    }

    @Test
    void theNextClaimDoesNotInheritOffsetsOrAnExpiry() {
        SessionChange moved = new SessionChange.Moved(QUEUE, "b", 5);
        SessionChange offset = new SessionChange.ReachedOffset(QUEUE, "b", 3);

        assertThat(LastChanges.ofEnd(1, List.of(moved, offset, new SessionChange.ExpiresAfter(60)))
                        .changes())
                .containsExactly(moved);
        assertThat(LastChanges.ofEnd(1, List.of(moved, LastChanges.SESSION_ENDS))
                        .changes())
                .containsExactly(LastChanges.SESSION_ENDS);
    }

    @Test
    void anotherClaimInheritsOnlyTheUnfinishedSends_MQTT_4_3_3_2() {
        SessionChange unfinished = new SessionChange.Moved(SessionField.UNFINISHED_SENDS.name(), "gateway", 5);

        assertThat(new LastChanges(1, List.of(held(1), unfinished)).of(2)).containsExactly(unfinished);
    }
}
