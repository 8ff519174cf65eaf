// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver.position;

import java.util.Map;
import org.apache.rocketmq.mqtt.common.internal.collect.Ordered;
import org.apache.rocketmq.mqtt.common.model.StartPoint;

/** Combines log positions at several brokers. */
public final class StartPoints {

    private StartPoints() {}

    /**
     * For each broker of either point, the later log position. Returns {@code first} itself if {@code second} adds
     * nothing, so that most sessions need no object of their own.
     */
    public static StartPoint later(StartPoint first, StartPoint second) {
        StartPoint later = first;
        for (Map.Entry<String, Long> mark : second.marks().entrySet()) {
            Long known = first.marks().get(mark.getKey());
            if (known == null || known < mark.getValue()) {
                later = new StartPoint(Ordered.with(later.marks(), mark.getKey(), mark.getValue()));
            }
        }
        return later;
    }
}
