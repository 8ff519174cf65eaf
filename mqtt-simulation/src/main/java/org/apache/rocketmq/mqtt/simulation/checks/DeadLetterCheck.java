// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;

import org.apache.rocketmq.mqtt.simulation.history.Delivery;
import org.apache.rocketmq.mqtt.simulation.history.History;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Profile;

/** A message that an AMQP consumer rejects becomes a dead letter. Otherwise only one that a live device ignores does. */
record DeadLetterCheck(History history, Excuses excuses, Verdict verdict) {
    void run() {
        for (Message message : history.messages) {
            if (message.deliveries.stream()
                    .anyMatch(delivery -> delivery.isRejected() && delivery.acknowledged != NEVER)) {
                verdict.await(
                        "dead-letter-missing",
                        message.hasDeadLetter,
                        () -> excuses.notResent(message),
                        () -> message + " was rejected, but is no dead letter");
            } else {
                verdict.check(
                        "false-dead-letter",
                        !message.hasDeadLetter || message.deliveries.stream().anyMatch(DeadLetterCheck::isIgnored),
                        () -> message + " became a dead letter, but no client has ignored or rejected it");
            }
        }
    }

    private static boolean isIgnored(Delivery delivery) {
        return delivery.qos == 1
                && delivery.connection.client.protocol() == Profile.Protocol.MQTT3
                && delivery.connection.stalls.stream()
                        .anyMatch(stall -> stall.reads() && stall.from() <= delivery.at && delivery.at <= stall.to());
    }
}
