// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.command;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;

/**
 * Divides the state of a large session into one part for each filter, one for each queue, and the rest. Each is a state
 * of its own, so a change can be applied to the parts that it names. The names of parts are stored in keys.
 */
public final class SessionParts {
    // Both must be the same on all members.
    private static final int MOST_FILTERS_OF_WHOLE = 256;
    private static final int MOST_CHARACTERS_OF_WHOLE = 32 << 10;

    private static final String FILTER = "f";
    private static final String QUEUE = "q";

    private SessionParts() {}

    /** Whether a session with these filters is stored in parts. */
    public static boolean areNeededFor(Collection<TopicFilter> filters) {
        return filters.size() > MOST_FILTERS_OF_WHOLE
                || filters.stream().mapToInt(filter -> filter.value().length()).sum() > MOST_CHARACTERS_OF_WHOLE;
    }

    public static String nameOf(QueueName queue) {
        return QUEUE + queue.value();
    }

    public static String nameOf(TopicFilter filter) {
        return FILTER + filter.value();
    }

    /** The parts that a change reads or writes; none if it concerns only the rest. */
    public static List<String> namesIn(SessionChange change) {
        return switch (change) {
            case SessionChange.Subscribed subscribed ->
                List.of(nameOf(subscribed.filter()), nameOf(subscribed.queue()));
            case SessionChange.Unsubscribed unsubscribed ->
                List.of(nameOf(unsubscribed.filter()), nameOf(unsubscribed.queue()));
            case SessionChange.Moved moved -> List.of(nameOf(moved.queue()));
            case SessionChange.SentAhead ahead -> List.of(nameOf(ahead.queue()));
            case SessionChange.ReachedOffset reached -> List.of(nameOf(reached.queue()));
            case SessionChange.SawEntry saw -> List.of(nameOf(saw.queue()));
            case SessionChange.Sent _,
                    SessionChange.Taken _,
                    SessionChange.Released _,
                    SessionChange.Completed _,
                    SessionChange.Received _,
                    SessionChange.Forgotten _,
                    SessionChange.ExpiresAfter _ -> List.of();
        };
    }

    public static List<String> namesIn(SessionState state) {
        return Stream.concat(
                        state.subscriptions().keySet().stream().map(SessionParts::nameOf),
                        state.positions().keySet().stream().map(SessionParts::nameOf))
                .toList();
    }

    /** Equals {@link SessionState#EMPTY} if the state has no such part. */
    public static SessionState part(SessionState state, String name) {
        if (name.startsWith(FILTER)) {
            TopicFilter filter = new TopicFilter(name.substring(FILTER.length()));
            return new SessionState(
                    only(filter, state.subscriptions()), Map.of(), List.of(), Map.of(), only(filter, state.options()));
        }
        QueueName queue = new QueueName(name.substring(QUEUE.length()));
        return new SessionState(
                Map.of(),
                only(queue, state.positions()),
                List.of(),
                Map.of(),
                Map.of(),
                only(queue, state.sentAhead()),
                only(queue, state.offsets()),
                only(queue, state.knownEntries()));
    }

    private static <K, V> Map<K, V> only(K key, Map<K, V> all) {
        V value = all.get(key);
        return value == null ? Map.of() : Map.of(key, value);
    }

    /** The unfinished messages in both directions. */
    public static SessionState rest(SessionState state) {
        return new SessionState(Map.of(), Map.of(), state.inflight(), state.received());
    }

    public static SessionState join(SessionState rest, List<SessionState> parts) {
        return new SessionState(
                all(parts, SessionState::subscriptions),
                all(parts, SessionState::positions),
                rest.inflight(),
                rest.received(),
                all(parts, SessionState::options),
                all(parts, SessionState::sentAhead),
                all(parts, SessionState::offsets),
                all(parts, SessionState::knownEntries));
    }

    private static <K, V> Map<K, V> all(List<SessionState> parts, Function<SessionState, Map<K, V>> component) {
        Map<K, V> all = new LinkedHashMap<>();
        parts.forEach(part -> all.putAll(component.apply(part)));
        return all;
    }
}
