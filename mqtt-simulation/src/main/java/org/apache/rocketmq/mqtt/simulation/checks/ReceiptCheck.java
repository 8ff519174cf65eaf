// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;

import org.apache.rocketmq.mqtt.common.rules.ReceiptRules;
import org.apache.rocketmq.mqtt.simulation.history.Delivery;
import org.apache.rocketmq.mqtt.simulation.history.History;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Receipt;

/** The sender gets a receipt when a client acknowledges its message, and no receipt says what did not happen. */
record ReceiptCheck(History history, Excuses excuses, Verdict verdict) {
    void run() {
        history.messages.stream().filter(message -> message.wantsReceipt).forEach(this::check);
    }

    private void check(Message message) {
        if (message.isPrivate()
                && message.acknowledged != NEVER
                && history.connections.stream().noneMatch(each -> message.topic.endsWith("/" + each.client.name()))) {
            verdict.await(
                    "receipt-missing",
                    !message.receipts.isEmpty(),
                    () -> excuses.causes().destroyed(message),
                    () -> message + " has neither a receiver nor a receipt");
        }
        for (Delivery delivery : message.deliveries) {
            if (delivery.isConfirmed()) {
                verdict.await(
                        "receipt-missing",
                        message.receipts.stream().anyMatch(receipt -> confirms(receipt, delivery)),
                        () -> excuses.losses().lostReceipt(delivery),
                        () -> delivery + " and was acknowledged, but its receipts are " + message.receipts);
            }
        }
        for (Receipt receipt : message.receipts) {
            boolean had = message.deliveries.stream()
                    .anyMatch(delivery -> confirms(receipt, delivery) && delivery.acknowledged < receipt.at());
            verdict.check(
                    "false-receipt",
                    !ReceiptRules.isFalse(receipt.result(), had),
                    () -> message + " has a receipt of " + receipt.client() + ", which had not acknowledged it");
        }
    }

    private static boolean confirms(Receipt receipt, Delivery delivery) {
        return receipt.isAcknowledged() && receipt.client().equals(delivery.connection.client.name());
    }
}
