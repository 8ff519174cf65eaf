// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.history;

import java.util.Locale;

/** Times are nanoseconds since the start of the world. */
public final class Times {
    public static final long SECOND = 1_000_000_000L;
    /** The time of an event that has not happened. Adding a duration does not overflow. */
    public static final long NEVER = Long.MAX_VALUE / 4;

    private Times() {}

    public static String text(long time) {
        return time >= NEVER ? "no time" : String.format(Locale.ROOT, "%.3f s", time / (double) SECOND);
    }
}
