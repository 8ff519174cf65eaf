// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;
import static org.apache.rocketmq.mqtt.simulation.history.Times.SECOND;

import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.History;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Profile;

/** A message that an AMQP consumer or the receiver of a forward rejects becomes a dead letter. Otherwise only one that a live device ignores does. */
record DeadLetterCheck(History history, Excuses excuses, Verdict verdict) {
    void run() {
        for (Message message : history.messages) {
            if (message.isRefusedByForward
                    || message.deliveries.stream()
                            .anyMatch(delivery -> delivery.isRejected() && delivery.acknowledged != NEVER)) {
                verdict.await(
                        "dead-letter-missing",
                        message.hasDeadLetter,
                        () -> excuses.losses().notResent(message),
                        () -> message + " was rejected, but is no dead letter");
            } else {
                verdict.check(
                        "false-dead-letter",
                        !message.hasDeadLetter
                                || history.connections.stream()
                                        .anyMatch(connection -> mayHaveIgnored(connection, message)),
                        () -> message + " became a dead letter, but no client has ignored or rejected it");
            }
        }
    }

    /** A device that still pings is alive, even if it does not read. */
    private boolean mayHaveIgnored(Connection connection, Message message) {
        return connection.client.protocol() == Profile.Protocol.MQTT3
                && connection.session != null
                && connection.session.subscriptions.stream().anyMatch(subscription -> subscription.matches(message))
                && connection.stalls.stream()
                        .anyMatch(stall -> stall.to() - Math.max(stall.from(), message.sent)
                                        >= excuses.limits().retryInterval().toNanos()
                                && (stall.reads()
                                        || connection.requests.stream()
                                                .anyMatch(request -> request.sent > stall.from()
                                                        && request.sent < stall.to() - SECOND / 10)));
    }
}
