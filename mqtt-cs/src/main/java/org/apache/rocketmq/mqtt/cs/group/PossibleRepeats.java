// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.QueueDefinition;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * The messages that a former holder of a named queue may have delivered without recording them. Immutable.
 *
 * @param before the ends of the logs when this session began; null if the last session recorded all
 * @param startMillis when this session began
 * @param overlapUntilMillis a holder that was cut off may deliver the messages that are stored until then; 0 if none was
 */
record PossibleRepeats(@Nullable StartPoint before, long startMillis, long overlapUntilMillis) {
    static final PossibleRepeats NONE = new PossibleRepeats(null, 0, 0);

    /** The clock of a broker may be so far ahead. */
    private static final long CLOCK_MARGIN_MILLIS = 10_000;

    /** A holder that is cut off stops before its lease ends. This is the default of nodeLeaseMs. */
    private static final long LEASE_MILLIS = 10_000;

    private static final String OVERLAP = QueueDefinition.IN_USE + "-until/";

    /** @param isAlone whether no other gateway has a lease */
    static PossibleRepeats after(SessionState stored, StartPoint now, long nowMillis, boolean isAlone) {
        boolean isUnrecorded = stored.subscriptions().containsKey(QueueDefinition.IN_USE);
        long earlier = marksIn(stored).stream()
                .mapToLong(mark -> Long.parseLong(mark.value().substring(OVERLAP.length())))
                .max()
                .orElse(0);
        long latest = isUnrecorded && !isAlone ? nowMillis + LEASE_MILLIS + CLOCK_MARGIN_MILLIS : 0;
        return new PossibleRepeats(isUnrecorded ? now : null, nowMillis, Math.max(earlier, latest));
    }

    static List<TopicFilter> marksIn(SessionState stored) {
        return stored.subscriptions().keySet().stream()
                .filter(each -> each.value().startsWith(OVERLAP))
                .toList();
    }

    /** The overlap is stored, because it can outlast this session. */
    List<TopicFilter> marks() {
        return overlapUntilMillis == 0 ? List.of() : List.of(new TopicFilter(OVERLAP + overlapUntilMillis));
    }

    boolean includes(Delivery.Queued source, long storedAtMillis) {
        if (storedAtMillis < overlapUntilMillis) {
            return true;
        } else if (before == null) {
            return false;
        }
        long end = before.marks().getOrDefault(source.broker(), StartPoint.UNKNOWN);
        return end == StartPoint.UNKNOWN ? storedAtMillis <= startMillis + CLOCK_MARGIN_MILLIS : source.place() < end;
    }
}
