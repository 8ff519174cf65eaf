// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.rocketmq.mqtt.common.internal.collect.Ordered;
import org.apache.rocketmq.mqtt.common.internal.state.SessionField;
import org.apache.rocketmq.mqtt.common.model.FormerPlace;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.jspecify.annotations.Nullable;

/**
 * How far a subscription had come when brokers lost the ends of their logs. Gateways store those messages again, and the
 * subscription skips the ones that it has passed at their {@link FormerPlace}s [MQTT-4.3.3-2]. Its position cannot tell
 * that once it has moved on in the new log, so a stored session keeps this too. Immutable.
 *
 * @param untilMillis no restored message is stored later, by the clock of a broker
 */
record LostProgress(Map<String, Reached> byBroker, long untilMillis) {
    /** Gateways restore messages within seconds. This leaves room for one that is cut off, and for wrong clocks. */
    private static final Duration KEPT = Duration.ofDays(1);
    /** No broker has this name. */
    private static final String UNTIL = "";

    /** The position at the time of the loss, and the messages that were sent beyond it, in ascending order. */
    record Reached(long next, List<Long> ahead) {}

    /** Null if the session has none for this queue. */
    static @Nullable LostProgress storedIn(SessionState state, QueueName queue) {
        SessionField field = SessionField.lostOf(queue);
        Map<String, Long> values = field.valuesIn(state);
        Long until = values.remove(UNTIL);
        Map<String, Reached> byBroker = new LinkedHashMap<>();
        values.forEach((broker, next) -> byBroker.put(broker, new Reached(next, field.aboveIn(state, broker))));
        return until == null ? null : new LostProgress(byBroker, until);
    }

    static LostProgress after(@Nullable LostProgress before, String broker, Reached reached, long nowMillis) {
        return new LostProgress(
                Ordered.with(before == null ? Map.of() : before.byBroker, broker, reached),
                nowMillis + KEPT.toMillis());
    }

    /** What a session has to store after a loss at one broker. */
    List<SessionChange> changes(QueueName queue, String broker) {
        SessionField field = SessionField.lostOf(queue);
        Reached reached = Objects.requireNonNull(byBroker.get(broker));
        return List.of(
                field.put(broker, reached.next), field.putAbove(broker, reached.ahead), field.put(UNTIL, untilMillis));
    }

    /** Whether this is of the same loss. A later loss has a higher position, or further messages beyond it. */
    boolean covers(String broker, Reached other) {
        Reached own = byBroker.get(broker);
        return own != null
                && (other.next < own.next || (other.next == own.next && other.ahead.size() <= own.ahead.size()));
    }

    boolean hasPassed(FormerPlace place) {
        Reached reached = byBroker.get(place.broker());
        return reached != null
                && (place.isPassedAt(reached.next) || Collections.binarySearch(reached.ahead, place.position()) >= 0);
    }
}
