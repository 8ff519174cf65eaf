// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.chart;

import java.time.Duration;
import java.util.Locale;

/** How far a chart looks back, and the time between its points. */
public enum Period {
    HOUR(Duration.ofHours(1), Duration.ofSeconds(10)),
    DAY(Duration.ofDays(1), Duration.ofMinutes(2)),
    WEEK(Duration.ofDays(7), Duration.ofMinutes(15));

    public final long stepMillis;
    public final int points;

    Period(Duration length, Duration step) {
        stepMillis = step.toMillis();
        points = (int) length.dividedBy(step);
    }

    /** The start of the step that includes a time. */
    public long stepOf(long millis) {
        return millis - Math.floorMod(millis, stepMillis);
    }

    /** The first step of a chart that ends at a time. */
    public long firstStep(long nowMillis) {
        return stepOf(nowMillis) - (points - 1) * stepMillis;
    }

    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
