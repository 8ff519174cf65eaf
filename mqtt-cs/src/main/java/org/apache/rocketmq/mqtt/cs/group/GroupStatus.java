// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import org.apache.rocketmq.mqtt.common.internal.backlog.Count;
import org.apache.rocketmq.mqtt.cs.LogText;

/**
 * A group as the gateway that holds its session sees it.
 *
 * @param members on all gateways
 * @param unfinished messages that members have, or wait for, and have not acknowledged
 * @param estimate of the backlog, for the rate of arrivals
 * @param waiting messages behind the unfinished ones
 * @param oldestMillis age of the oldest unfinished message; 0 if there is none
 */
public record GroupStatus(
        GroupName name,
        int members,
        int unfinished,
        long estimate,
        Count waiting,
        long oldestMillis,
        double arrivingPerSecond,
        double finishedPerSecond) {

    /** The rates follow a change within about so many seconds. */
    private static final int SMOOTHING = 10;

    static GroupStatus idle(GroupName name) {
        return new GroupStatus(name, 0, 0, 0, Count.UNKNOWN, 0, 0, 0);
    }

    /** @param finished messages in the second since this status */
    GroupStatus next(
            int nowMembers,
            int nowUnfinished,
            long nowEstimate,
            Count nowBacklog,
            long nowOldestMillis,
            long finished) {
        long grown =
                members == 0 ? 0 : nowUnfinished + nowEstimate - unfinished - estimate; // not what waited for a member
        return new GroupStatus(
                name,
                nowMembers,
                nowUnfinished,
                nowEstimate,
                nowBacklog,
                nowOldestMillis,
                smoothed(arrivingPerSecond, finished + grown),
                smoothed(finishedPerSecond, finished));
    }

    GroupStatus withoutArrivals() {
        return new GroupStatus(name, members, unfinished, estimate, waiting, oldestMillis, 0, finishedPerSecond);
    }

    /** Takes the result of a recent count at the brokers if the memory lacks messages. */
    GroupStatus completedBy(Count counted) {
        return waiting.isOpen() && (!counted.isOpen() || counted.atLeast() > waiting.atLeast())
                ? new GroupStatus(
                        name,
                        members,
                        unfinished,
                        estimate,
                        counted,
                        oldestMillis,
                        arrivingPerSecond,
                        finishedPerSecond)
                : this;
    }

    private static double smoothed(double average, long latest) {
        return Math.max(0, average + (latest - average) / SMOOTHING);
    }

    /** A line for the page {@code /status}. */
    public String text() {
        return "group " + LogText.of(name.toString()) + " members=" + members + " unfinished=" + unfinished + " backlog"
                + relation() + waiting.value() + " oldest=" + oldestMillis + "ms";
    }

    private String relation() {
        if (waiting.isExact()) {
            return "=";
        }
        return waiting.isOpen() ? ">=" : "<=";
    }
}
