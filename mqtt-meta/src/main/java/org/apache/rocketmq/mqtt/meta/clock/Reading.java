// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.clock;

/**
 * A member's report, which it has made at an unknown moment between the question and the answer. Both are times of
 * {@link ClusterClock#elapsed}.
 */
record Reading(ClockReport report, long askedAt, long answeredAt) {

    /** Bounds for the origin of a clock: what it showed when {@link ClusterClock#elapsed} was 0. */
    record Range(long least, long most) {
        long nearest(long origin) {
            return Math.clamp(origin, least, most);
        }

        boolean isNear(long origin) {
            return Math.abs(origin - nearest(origin)) <= ClusterClock.TOLERANCE_MILLIS;
        }
    }

    Range ofSystem() {
        return rangeOf(report.systemMillis());
    }

    Range ofCluster() {
        return rangeOf(report.clusterMillis());
    }

    private Range rangeOf(long millis) {
        return new Range(millis - answeredAt, millis - askedAt);
    }
}
