// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;
import static org.apache.rocketmq.mqtt.simulation.history.Times.SECOND;

import java.util.List;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.History;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Times;

/** Consumers of RocketMQ find each acknowledged message, those of QoS 2 and wills once, and delayed ones at their time. */
record StoreCheck(History history, Excuses excuses, Verdict verdict) {
    void run() {
        for (Message message : history.messages) {
            if (message.origin != Message.Origin.SERVICE && !message.empty) {
                check(message);
            }
        }
    }

    private void check(Message message) {
        if (message.acknowledged != NEVER) {
            verdict.await(
                    "not-stored",
                    message.copies() > 0,
                    () -> excuses.losses().notStored(message),
                    () -> message + " was acknowledged, but no broker has it");
        } else if (message.isDirect()) {
            unacknowledged(message);
        }
        if (message.qos == 2 || (!message.isDirect() && message.attempts.size() == 1)) {
            verdict.check(
                    message.origin == Message.Origin.WILL ? "will-twice" : "stored-twice",
                    message.copies() <= 1,
                    () -> excuses.repeats().storedTwice(message),
                    () -> message + " was stored at "
                            + message.stored.stream().map(Times::text).toList());
        }
        long stored = message.firstStored();
        if (message.delaySeconds > 0 && stored != NEVER) {
            Supplier<String> sentence = () -> message + " had a delay of " + message.delaySeconds
                    + " s and was published at " + Times.text(stored);
            verdict.check(
                    "delayed-early",
                    stored > message.due() - SECOND,
                    () -> excuses.causes().clocks(message.sent, stored),
                    sentence);
            verdict.check(
                    "delayed-late",
                    stored < message.acknowledged + (message.delaySeconds + 2) * SECOND,
                    () -> excuses.forWait(message.due(), stored, List.of())
                            .delays()
                            .lateTimer(message.due(), stored)
                            .or(() -> excuses.causes().clocks(message.sent, stored)),
                    sentence);
        }
    }
    /** A packet takes effect even if it gets no answer, or the connection ends right after it. */
    private void unacknowledged(Message message) {
        Connection connection = message.attempts.get(0).connection();
        if (connection.heard > message.sent
                || connection.end == Connection.End.DISCONNECTED
                || (connection.end == Connection.End.CLOSED && !connection.mayBeOvertaken())) {
            verdict.await(
                    "publish-ignored",
                    !message.stored.isEmpty(),
                    () -> excuses.losses().ignored(message, connection),
                    () -> message + " reached its gateway, but no broker stored it");
        }
    }
}
