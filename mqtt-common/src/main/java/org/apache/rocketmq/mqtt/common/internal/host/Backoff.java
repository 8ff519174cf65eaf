// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.host;

/** Pauses that double after each failure, up to a limit. The caller counts the failures. */
public record Backoff(long firstMillis, long longestMillis) {

    /** @param earlierFailures since the last success, without the one that this pause follows. The count may wrap around */
    public long pauseMillis(int earlierFailures) {
        boolean overflows = earlierFailures < 0 || earlierFailures >= Long.numberOfLeadingZeros(firstMillis);
        return overflows ? longestMillis : Math.min(firstMillis << earlierFailures, longestMillis);
    }
}
