// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.state;

import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.runtime.Sha256;

/**
 * A field of a stored session beyond its subscriptions, positions and messages: numbers by key. It is stored as the
 * position of a queue that does not exist, with its keys in place of brokers, so each release and each store keeps it.
 * Only this class knows that. A new field needs a constant, and a place in {@link #FIXED}.
 */
public record SessionField(QueueName name) {
    /**
     * The gateways that were still sending messages of QoS 2 when a connection ended: their incarnations, by their
     * names.
     */
    public static final SessionField UNFINISHED_SENDS = named("$unfinished-sends");

    /**
     * The copies in the retry queue that the next connection skips. A connection can end before it knows their log
     * positions, so they are counted by fingerprint.
     */
    public static final SessionField UNWANTED_COPIES = named("$unwanted-copies");

    /**
     * A flag until the client connects for the first time. Then it is told that no session is present: many clients
     * subscribe only in that case.
     */
    public static final SessionField NEVER_CONNECTED = named("$never-connected");

    /** The packet id that is reserved for an expected message of QoS 2 to the client. */
    public static final SessionField RESERVED_ID = named("$reserved-id");

    /** The repeated PUBREL at which the last connection has ended, and how often the client has closed at it. */
    public static final SessionField UNANSWERED_RELEASE = named("$unanswered-release");

    /** The packet ids that the client may still hold, although no PUBREL follows. */
    public static final SessionField RETIRED_IDS = named("$retired-ids");

    /** Where the copies of an old backlog are: see {@code CarriedRange}. */
    public static final SessionField CARRIED = named("$carried");

    private static final Set<SessionField> FIXED = Set.of(
            UNFINISHED_SENDS, UNWANTED_COPIES, NEVER_CONNECTED, RESERVED_ID, UNANSWERED_RELEASE, RETIRED_IDS, CARRIED);

    private static final String RETAINED = "$retained-";
    private static final String LOST = "$lost-";

    /** Precedes each key, because the position in an old stored session can also have the names of brokers. */
    private static final String KEY = "#";

    private static SessionField named(String name) {
        return new SessionField(new QueueName(name));
    }

    /** The {@link RetainedPosition} of the subscription to a queue. */
    public static SessionField retainedOf(QueueName queue) {
        return named(RETAINED + digestOf(queue));
    }

    /** How far the session had read a queue in the part of a log that a broker has lost. */
    public static SessionField lostOf(QueueName queue) {
        return named(LOST + digestOf(queue));
    }

    public static boolean isLost(QueueName name) {
        return name.value().startsWith(LOST);
    }

    private static String digestOf(QueueName queue) {
        return HexFormat.of().formatHex(Sha256.of(queue.value()), 0, 16);
    }

    /** False for the position of a real queue. */
    public static boolean isField(QueueName name) {
        return isRetained(name) || isLost(name) || FIXED.contains(new SessionField(name));
    }

    public static boolean isRetained(QueueName name) {
        return name.value().startsWith(RETAINED);
    }

    public static Stream<SessionField> allIn(SessionState state) {
        return state.positions().keySet().stream().filter(SessionField::isField).map(SessionField::new);
    }

    public boolean isIn(SessionState state) {
        return state.positions().containsKey(name);
    }

    public Map<String, Long> valuesIn(SessionState state) {
        Map<String, Long> values = new LinkedHashMap<>();
        state.positions().getOrDefault(name, StartPoint.EARLIEST).marks().forEach((key, value) -> {
            if (key.startsWith(KEY)) {
                values.put(key.substring(KEY.length()), value);
            }
        });
        return values;
    }

    public SessionChange put(String key, long value) {
        return new SessionChange.Moved(name, KEY + key, value);
    }

    /** The numbers that {@link #putAbove} has added to the value of a key. */
    public List<Long> aboveIn(SessionState state, String key) {
        return state.sentAhead().getOrDefault(name, Map.of()).getOrDefault(KEY + key, List.of());
    }

    /** Replaces the further numbers of a key. They ascend, and none is below its value. */
    public SessionChange putAbove(String key, List<Long> values) {
        return new SessionChange.SentAhead(name, KEY + key, values);
    }

    /** Adds the field without a value. */
    public SessionChange flag() {
        return new SessionChange.Moved(name, "", 0);
    }

    public boolean isPutBy(SessionChange change) {
        return change instanceof SessionChange.Moved moved && moved.queue().equals(name);
    }

    public SessionChange removal() {
        return new SessionChange.Unsubscribed(new TopicFilter(name.value()), name);
    }
}
