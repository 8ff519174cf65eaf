// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.guard;

import java.util.Locale;
import org.apache.rocketmq.mqtt.cs.OverloadSettings;

/** A measurement that shows whether the node is overloaded. */
enum OverloadSignal {
    /** Buffer memory in use, in percent of the JVM's direct memory. */
    DIRECT_MEMORY("%", 1),
    /** Heap in use after a garbage collection, in percent. */
    HEAP("%", 1),
    /** Delay of the event loops, in milliseconds. A short pause of the whole process is no overload. */
    LOOP_LAG("ms", 10),
    /** Time that the brokers take to acknowledge a message, in milliseconds. */
    STORE_LATENCY("ms", 10);

    /** Value of the metric's tag. */
    final String tag = name().toLowerCase(Locale.ROOT);

    final String unit;
    /** Number of consecutive samples above a threshold that raise the {@link OverloadState.Level}. */
    final int samplesToRise;

    OverloadSignal(String unit, int samplesToRise) {
        this.unit = unit;
        this.samplesToRise = samplesToRise;
    }

    /** Value from which publishers are slowed; 0: this signal is ignored. */
    long throttleFrom(OverloadSettings settings) {
        return switch (this) {
            case DIRECT_MEMORY -> settings.directMemoryPercent();
            case HEAP -> settings.heapPercent();
            case LOOP_LAG -> settings.loopLag().toMillis();
            case STORE_LATENCY -> settings.storeLatency().toMillis();
        };
    }

    /** Value from which new clients are rejected. Only for memory: otherwise they wait in the {@code ConnectQueue}. */
    long rejectFrom(OverloadSettings settings) {
        return switch (this) {
            case DIRECT_MEMORY, HEAP -> (throttleFrom(settings) + 100) / 2;
            case LOOP_LAG, STORE_LATENCY -> Long.MAX_VALUE;
        };
    }

    /** Value below which the {@link OverloadState.Level} falls. */
    long recoverBelow(OverloadSettings settings) {
        return switch (this) {
            case DIRECT_MEMORY, HEAP -> throttleFrom(settings) * 9 / 10;
            case LOOP_LAG, STORE_LATENCY -> throttleFrom(settings) / 2;
        };
    }
}
