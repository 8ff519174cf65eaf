// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.check;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.ds.broker.TrialCalls;
import org.apache.rocketmq.mqtt.ds.capability.AccessRights;
import org.apache.rocketmq.mqtt.ds.capability.BrokerFacts;
import org.apache.rocketmq.mqtt.ds.capability.TrialResult;
import org.apache.rocketmq.mqtt.ds.check.Report.Row;

/**
 * Sends a message through a light queue of a broker and reads it again, as a gateway does. This also shows which rights
 * the user has. Then it deletes the light queue, and the topic if it created one. One thread uses it, and waits for the
 * broker.
 */
final class LightQueueTrial {

    static final String MESSAGE = "a message through a light queue";
    private static final Row NOT_TRIED = Row.unknown(MESSAGE, "not tested: change the settings above first");
    private static final long HOLD_MILLIS = 5_000;

    private final TrialCalls calls;
    private final List<String> nameServers;
    private final String ownTopic;
    private final BrokerFacts master;
    private final List<BrokerFacts> slaves;
    private final String id = UUID.randomUUID().toString().substring(0, 8);
    private final String lightQueue = "%LMQ%mqtt-check-" + id;
    private final List<String> denied = new ArrayList<>();
    private final List<Row> rows = new ArrayList<>();

    /**
     * @param ownTopic internal topic of the gateway; if it exists, the test needs no other topic
     * @param slaves of the same broker
     */
    LightQueueTrial(
            TrialCalls calls, List<String> nameServers, String ownTopic, BrokerFacts master, List<BrokerFacts> slaves) {
        this.calls = calls;
        this.nameServers = List.copyOf(nameServers);
        this.ownTopic = ownTopic;
        this.master = master;
        this.slaves = List.copyOf(slaves);
    }

    /** @param hasLightQueues whether the message can be read again; if not, only the rights are tested */
    List<Row> run(boolean hasLightQueues) {
        boolean isThere = attempt("Get", ownTopic, () -> calls.findTopic(address(), ownTopic))
                .isDone();
        String topic = isThere ? ownTopic : AccessRights.CHECK_TOPICS + id;
        if (isThere
                || attempt("Create", topic, () -> calls.createTopic(address(), topic))
                        .isDone()) {
            try {
                sendAndRead(topic, hasLightQueues);
            } finally {
                if (hasLightQueues) {
                    removeQueue();
                }
                if (!isThere) {
                    removeTopic(topic);
                }
            }
        } else {
            rows.add(NOT_TRIED);
        }
        return rows;
    }

    /** Missing rights, each with the resource and the answer of the broker. */
    List<String> denied() {
        return List.copyOf(denied);
    }

    private String address() {
        return master.server().address();
    }

    private void sendAndRead(String topic, boolean hasLightQueues) {
        byte[] body = ("check " + id).getBytes(StandardCharsets.UTF_8);
        TrialResult sent = attempt("Pub", topic, () -> calls.send(address(), topic, lightQueue, body));
        if (!sent.isDone()) {
            rows.add(Row.failed(MESSAGE, "not stored: " + sent.answer()));
        } else if (hasLightQueues) {
            TrialResult read = attempt("Sub", lightQueue, () -> calls.read(address(), lightQueue, body, HOLD_MILLIS));
            rows.add(
                    read.isDone()
                            ? Row.passed(MESSAGE)
                            : Row.failed(MESSAGE, "stored, but not in the light queue: " + read.answer()));
        } else {
            rows.add(NOT_TRIED);
        }
    }

    private void removeQueue() {
        TrialResult deleted = Answers.to(() -> calls.delete(address(), lightQueue));
        boolean slavesDelete =
                master.release().map(release -> release.major() >= 5).orElse(false);
        if (deleted.isDone() && slavesDelete) { // slaves of RocketMQ 4.9 refuse
            slaves.forEach(slave -> Answers.to(() -> calls.delete(slave.server().address(), lightQueue)));
        }
        if (!deleted.isDone()) {
            rows.add(Row.advice(
                    "the light queue of this check",
                    "could not be deleted, so it stays until its message expires: " + deleted.answer()));
        }
    }

    private void removeTopic(String topic) {
        TrialResult gone = attempt("Delete", topic, () -> calls.delete(address(), topic));
        nameServers.forEach(each -> Answers.to(() -> calls.forget(each, topic)));
        if (!gone.isDone()) {
            rows.add(Row.advice("the topic of this check", topic + " could not be deleted: " + gone.answer()));
        }
    }

    private TrialResult attempt(String right, String topic, Supplier<CompletionStage<TrialResult>> call) {
        TrialResult attempt = Answers.to(call);
        if (attempt.isForbidden()) {
            denied.add(right + " on Topic:" + topic + " (" + attempt.answer() + ")");
        }
        return attempt;
    }
}
