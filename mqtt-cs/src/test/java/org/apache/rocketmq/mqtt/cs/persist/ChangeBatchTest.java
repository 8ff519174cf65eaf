// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.persist;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.rocketmq.mqtt.common.internal.state.RetainedPosition;
import org.apache.rocketmq.mqtt.common.internal.state.SessionField;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionChange.Completed;
import org.apache.rocketmq.mqtt.common.model.SessionChange.Sent;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ChangeBatchTest {

    private static Sent sent(int packetId, long offset) {
        return new Sent(new Delivery(
                packetId, Qos.AT_LEAST_ONCE, false, new Delivery.Queued(new QueueName("q"), "b", offset, offset)));
    }

    @Test
    void omitsAMessageThatIsAcknowledgedBeforeTheWrite() {
        ChangeBatch batch = new ChangeBatch();
        batch.add(sent(1, 1));
        batch.add(sent(2, 2));
        batch.add(new Completed(1));
        assertThat(batch.changes()).containsExactly(sent(2, 2));
    }

    @Test
    void writesTheEndOfAMessageThatTheStoreHas() {
        ChangeBatch batch = new ChangeBatch();
        batch.add(new Completed(1));
        batch.add(sent(1, 2));
        batch.add(new Completed(1));
        assertThat(batch.changes()).containsExactly(new Completed(1));
    }

    @Test
    void keepsAMessageThatIsReleasedWhileItsWriteFails() {
        ChangeBatch failed = new ChangeBatch();
        failed.add(sent(1, 1));
        ChangeBatch later = new ChangeBatch();
        later.add(new SessionChange.Released(1));

        failed.append(later);

        assertThat(SessionState.EMPTY.after(failed.changes()).inflight())
                .containsExactly(sent(1, 1).delivery().release());
    }

    /** Writes fail at random, and the store may have the changes nevertheless. */
    @Test
    void theStoreAlwaysReachesTheSameState() {
        Random random = new Random(7);
        for (int run = 0; run < 500; run++) {
            SessionState store = SessionState.EMPTY;
            Map<Integer, Delivery> inflight = new HashMap<>();
            ChangeBatch next = new ChangeBatch();
            for (int step = 0; step < 200; step++) {
                int packetId = 1 + random.nextInt(4);
                if (inflight.remove(packetId) != null) {
                    next.add(new Completed(packetId));
                } else {
                    Sent sent = sent(packetId, step);
                    inflight.put(packetId, sent.delivery());
                    next.add(sent);
                }
                if (random.nextInt(5) == 0) {
                    ChangeBatch current = next;
                    List<SessionChange> written = current.changes();
                    next = new ChangeBatch();
                    boolean isStored = random.nextBoolean();
                    boolean isAnswered = isStored && random.nextBoolean();
                    if (isStored) {
                        store = store.after(written);
                    }
                    if (!isAnswered) {
                        next.add(sent(9, step));
                        next.add(new Completed(9));
                        current.append(next);
                        next = current;
                    }
                }
            }
            store = store.after(next.changes());
            assertThat(store.inflight()).as("run %d", run).containsExactlyInAnyOrderElementsOf(inflight.values());
        }
    }

    @Test
    void writesTheEndOfAnInheritedMessage() {
        ChangeBatch batch = new ChangeBatch();
        batch.addInherited(sent(1, 1));

        batch.add(new Completed(1));

        assertThat(batch.changes()).containsExactly(new Completed(1));
    }

    @Test
    void aRepeatedSubscriptionKeepsItsFirstStart() {
        ChangeBatch batch = new ChangeBatch();
        batch.add(subscribed(Qos.AT_MOST_ONCE, 100));

        batch.add(subscribed(Qos.AT_LEAST_ONCE, 200));

        assertThat(batch.changes()).containsExactly(subscribed(Qos.AT_LEAST_ONCE, 100));
    }

    private static SessionChange subscribed(Qos qos, long position) {
        return new SessionChange.Subscribed(
                new TopicFilter("a"),
                qos,
                new QueueName("q"),
                StartPoint.EARLIEST.with("b", position),
                SubscriptionOptions.NONE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void removesThePositionOfRetainedMessagesOnlyIfTheStoreMayHaveIt(boolean hasFailedWrite) {
        SessionField field = SessionField.retainedOf(new QueueName("q"));
        ChangeBatch batch = new ChangeBatch();
        batch.addRetained(field.name(), RetainedPosition.UNREAD, true);
        if (hasFailedWrite) {
            batch.append(new ChangeBatch());
        }

        batch.endRetained(field.name());

        assertThat(batch.changes()).isEqualTo(hasFailedWrite ? List.of(field.removal()) : List.of());
    }

    private record Progress(QueueName queue, String broker, long sentUpTo, List<Long> sentAhead)
            implements SessionWriter.QueueProgress {}

    @Test
    void anEndedSubscriptionGetsNoPositionAgain() {
        SessionChange ended = new SessionChange.Unsubscribed(new TopicFilter("a"), new QueueName("q"));
        ChangeBatch batch = new ChangeBatch();
        batch.addProgress(new Progress(new QueueName("q"), "b", 5, List.of()));

        batch.add(ended);

        assertThat(batch.changes()).containsExactly(ended);
    }
}
