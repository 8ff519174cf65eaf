// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.model;

import java.util.HashMap;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.internal.collect.Ordered;

/**
 * Where a subscription starts to read. Queue entries have the order of the commit log, so one offset is a valid start
 * for every light queue of a broker.
 *
 * @param marks commit log offset in bytes, by broker name
 */
public record StartPoint(Map<String, Long> marks) {

    /** The start of every queue. */
    public static final StartPoint EARLIEST = new StartPoint(Map.of());

    /** The offset for a broker that has not told the end of its log: greater than all others. */
    public static final long UNKNOWN = Long.MAX_VALUE;

    public StartPoint {
        marks = Ordered.copyOf(marks);
    }

    /** The commit log offset for a broker; 0 if the broker was not known when the start point was made. */
    public long at(String broker) {
        return marks.getOrDefault(broker, 0L);
    }

    /** Returns a copy with another offset for one broker. */
    public StartPoint with(String broker, long mark) {
        Map<String, Long> changed = new HashMap<>(marks);
        changed.put(broker, mark);
        return new StartPoint(changed);
    }
}
