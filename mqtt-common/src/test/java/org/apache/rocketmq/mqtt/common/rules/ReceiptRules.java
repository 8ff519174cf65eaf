// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.rules;

/** Which receipts a message gets. An outcome is the result of a receipt, and its reason if it has one. */
public final class ReceiptRules {

    private static final String ACKNOWLEDGED = "acknowledged";

    /** Where a message goes. */
    public enum Device {
        /** A session that acknowledges all it gets. */
        PRESENT(ACKNOWLEDGED),
        /** A persistent session that stays away. Its messages expire. */
        ABSENT("expired"),
        UNKNOWN("undelivered no_receiver");

        /** The outcome that must be among the receipts. */
        public final String due;

        Device(String due) {
            this.due = due;
        }

        /** A device may acknowledge after the time for its receipt is over. */
        public boolean allows(String outcome) {
            return outcome.equals(due) || (this == PRESENT && outcome.equals("undelivered timeout"));
        }
    }

    private ReceiptRules() {}

    /** @param hadMessage whether the client had the message, and could have acknowledged it, before the receipt */
    public static boolean isFalse(String result, boolean hadMessage) {
        return result.equals(ACKNOWLEDGED) && !hadMessage;
    }
}
