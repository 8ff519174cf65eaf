// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.rules;

/** What a shared group does with a message that a member has got. */
public final class GroupRules {

    private GroupRules() {}

    /**
     * Whether it goes to another member if this one leaves without acknowledging it. If not, it stays with the member's
     * session and ends with it, and no one may get it a second time [MQTT5-4.8.2-4, MQTT5-4.8.2-5].
     */
    public static boolean givesOutAgain(int qos) {
        return qos < 2;
    }
}
