// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import org.apache.rocketmq.mqtt.cs.LogText;

/**
 * A group as the gateway that holds its session sees it.
 *
 * @param members on all gateways
 * @param unfinished messages that members have, or wait for, and have not acknowledged
 * @param backlog messages behind these in the group's light queue
 * @param oldestMillis age of the oldest unfinished message; 0 if there is none
 */
public record GroupStatus(GroupName name, int members, int unfinished, long backlog, long oldestMillis) {

    /** A line for the page {@code /status}. */
    public String text() {
        return "group " + LogText.of(name.toString()) + " members=" + members + " unfinished=" + unfinished
                + " backlog=" + backlog + " oldest=" + oldestMillis + "ms";
    }
}
