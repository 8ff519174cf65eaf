// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.history;

import org.apache.rocketmq.mqtt.common.rules.ReceiptRules;

/** What the cluster reported about a message and one client. */
public record Receipt(String client, String result, long at) {
    public boolean isAcknowledged() {
        return result.equals(ReceiptRules.Device.PRESENT.due);
    }
}
