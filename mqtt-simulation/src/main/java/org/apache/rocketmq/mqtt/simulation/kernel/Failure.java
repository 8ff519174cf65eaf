// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.kernel;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Something that must not happen in a run, with the time of the world. */
public record Failure(
        long nanos, String kind, String text, @Nullable Throwable cause) {
    public static final String UNCAUGHT = "uncaught";
    public static final String ERROR_LOG = "error-log";
    public static final String FOREIGN_THREAD = "foreign-thread";
    public static final String LIVELOCK = "livelock";

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT, "%.3f s %s: %s%s", nanos / 1e9, kind, text, cause == null ? "" : ": " + cause);
    }
}
