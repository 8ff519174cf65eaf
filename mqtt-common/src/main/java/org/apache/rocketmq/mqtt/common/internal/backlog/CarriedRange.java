// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.backlog;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueDefinition;
import org.apache.rocketmq.mqtt.common.internal.state.SessionField;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.Carried;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * Where the {@link Carried} copies of a session are. Their light queue may also have copies of earlier runs, and of runs that
 * were given up. Those are never delivered.
 *
 * @param from the log position of the first copy
 * @param to the log position behind the last copy
 */
public record CarriedRange(QueueName queue, String broker, long run, long from, long to) {
    private static final SessionField FIELD = SessionField.CARRIED;
    private static final String RUN = "run";
    private static final String FROM = "from";

    /** Precedes the name of the broker. */
    private static final String TO = "to ";

    /** Null if the session has no copies. */
    public static @Nullable CarriedRange in(SessionState state, ClientId client) {
        Map<String, Long> values = FIELD.valuesIn(state);
        for (Map.Entry<String, Long> each : values.entrySet()) {
            if (each.getKey().startsWith(TO)) {
                return new CarriedRange(
                        LmqNames.ofCarriedQueue(client),
                        each.getKey().substring(TO.length()),
                        Objects.requireNonNull(values.get(RUN)),
                        Objects.requireNonNull(values.get(FROM)),
                        each.getValue());
            }
        }
        return null;
    }

    /** Replaces any earlier range. The session continues at the log position {@code next}. */
    public List<SessionChange> changes(long next) {
        List<SessionChange> changes = new ArrayList<>(removal());
        changes.addAll(List.of(
                FIELD.put(RUN, run),
                FIELD.put(FROM, from),
                FIELD.put(TO + broker, to),
                new SessionChange.Moved(queue, broker, next)));
        return changes;
    }

    /** The copies in flight stay in flight. */
    public List<SessionChange> removal() {
        return List.of(
                FIELD.removal(),
                new SessionChange.Unsubscribed(new TopicFilter(FIELD.name().value()), queue));
    }

    /** The log position of the first copy that was not sent. */
    public long nextIn(SessionState state) {
        return Math.max(
                from, state.positions().getOrDefault(queue, StartPoint.EARLIEST).at(broker));
    }

    public boolean includes(StoredMessage stored) {
        Carried carried = stored.carried();
        return carried != null && carried.run() == run && stored.commitLogOffset() < to;
    }

    /** Lets a count leave out what is behind the range, or at other brokers. */
    public UnreadQueue narrow(UnreadQueue all) {
        return all.withGaps(
                List.of(new QueueDefinition.Gap(new TopicFilter("#"), StartPoint.EARLIEST.with(broker, to), null)));
    }
}
