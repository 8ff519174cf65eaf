// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.check;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.ds.StoreSettings;
import org.apache.rocketmq.mqtt.ds.broker.trial.TrialCalls;
import org.apache.rocketmq.mqtt.ds.broker.trial.TrialMessages;
import org.apache.rocketmq.mqtt.ds.capability.AccessRights;
import org.apache.rocketmq.mqtt.ds.capability.BrokerFacts;
import org.apache.rocketmq.mqtt.ds.capability.Requirement;
import org.apache.rocketmq.mqtt.ds.capability.SendSupport;
import org.apache.rocketmq.mqtt.ds.capability.TrialResult;
import org.apache.rocketmq.mqtt.ds.check.Report.Row;
import org.apache.rocketmq.mqtt.ds.check.TrialRows.Request;

/**
 * Sends each kind of request of a gateway to a master or slave. At a master it stores messages and reads them again, and
 * then deletes its light queue and its topic. One thread uses it, and waits for the broker.
 */
final class BrokerTrial {

    private static final String MESSAGE = "a message through a light queue";
    private static final String CREATION = "new topics";
    private static final Row NOT_TRIED = Row.unknown(MESSAGE, "not tested: change the settings above first");

    private final TrialCalls calls;
    private final List<String> nameServers;
    private final StoreSettings settings;
    private final BrokerFacts facts;
    private final List<BrokerFacts> slaves;
    private final String address;
    private final String id;
    private final String lightQueue;
    private final TrialRows rows = new TrialRows();

    /** @param slaves of the same broker */
    BrokerTrial(
            TrialCalls calls,
            List<String> nameServers,
            StoreSettings settings,
            BrokerFacts facts,
            List<BrokerFacts> slaves) {
        this.calls = calls;
        this.id = calls.newId();
        this.lightQueue = "%LMQ%mqtt-check-" + id;
        this.nameServers = List.copyOf(nameServers);
        this.settings = settings;
        this.facts = facts;
        this.slaves = List.copyOf(slaves);
        this.address = facts.server().address();
    }

    /** @param hasLightQueues whether a message can be read again; if not, only the rights are tested */
    TrialRows run(boolean hasLightQueues) {
        try {
            if (facts.server().isMaster()) {
                askAboutBroker();
                tryNamedTopics();
                tryInTopic(hasLightQueues);
            } else {
                rows.want(
                        "the end of the commit log",
                        "gateways cannot see how far this slave is",
                        onCluster(calls::runtimeInfo));
            }
        } catch (GatewayException e) {
            rows.add(Row.failed("an answer to each request", String.valueOf(e.getMessage())));
        }
        return rows;
    }

    private void askAboutBroker() {
        rows.need("the end of the commit log", onCluster(calls::runtimeInfo));
        if (isAtLeast(5, 0, 0)) {
            rows.need("the state of replication", onCluster(calls::replicationStatus));
        }
        if (facts.isOn("enableControllerMode")) {
            rows.need("the terms of the masters", onCluster(calls::epochs));
        }
        if (isAtLeast(5, 5, 0)) {
            rows.want("the number of light queues", "gateways estimate it", onCluster(calls::lightQueueCount));
        }
        String replies = facts.server().cluster() + "_REPLY_TOPIC";
        rows.want(
                "answers to requests of services",
                "devices cannot answer",
                on("Pub", replies, () -> calls.mayReply(address, replies)));
    }

    /** Services consume these topics, so nothing is stored there. */
    private void tryNamedTopics() {
        Stream<String> listed = settings.topicAccess().open().stream()
                .filter(name -> !name.endsWith("*"))
                .sorted();
        List<Request> requests = new ArrayList<>();
        settings.ownTopics().forEach(topic -> requests.add(on("Pub", topic, () -> calls.maySend(address, topic))));
        settings.ownTopics().forEach(topic -> requests.add(on("Sub", topic, () -> calls.mayRead(address, topic))));
        rows.need("access to the gateway's topics", requests.toArray(Request[]::new));
        listed.forEach(topic -> {
            rows.need("reading the topic " + topic, on("Sub", topic, () -> calls.mayRead(address, topic)));
            rows.want(
                    "writing the topic " + topic,
                    "devices cannot publish there",
                    on("Pub", topic, () -> calls.maySend(address, topic)));
        });
    }

    /** Uses the internal topic of the gateway if it exists, and otherwise the one that proves the right to create. */
    private void tryInTopic(boolean hasLightQueues) {
        List<String> missing = missingTopics();
        String temporary = AccessRights.CHECK_TOPICS + id;
        Request creation = on("Create", temporary, () -> calls.createTopic(address, temporary));
        boolean hasOwn = !missing.contains(settings.dispatchTopic());
        boolean isCreated = missing.isEmpty()
                ? settings.autoCreateTopics()
                        && rows.want(CREATION, "new first levels use " + settings.defaultParentTopic(), creation)
                : rows.need(CREATION, creation);
        try {
            if (hasOwn || isCreated) {
                tryMessages(hasOwn ? settings.dispatchTopic() : temporary, hasLightQueues);
            } else {
                rows.add(NOT_TRIED);
            }
        } finally {
            if (isCreated) {
                delete("the topic of this check", temporary);
                nameServers.forEach(each -> Answers.to(() -> calls.forget(each, temporary)));
            }
        }
    }

    private List<String> missingTopics() {
        List<String> missing = new ArrayList<>();
        rows.need(
                "look-ups of topics",
                settings.ownTopics().stream()
                        .map(topic -> on(
                                "Get",
                                topic,
                                () -> calls.findTopic(address, topic).thenApply(found -> {
                                    if (!found.isDone()) {
                                        missing.add(topic);
                                    }
                                    return found.isForbidden() ? found : TrialResult.done();
                                })))
                        .toArray(Request[]::new));
        return missing;
    }

    private void tryMessages(String topic, boolean hasLightQueues) {
        TrialMessages messages = calls.messages(address, topic, lightQueue);
        Request send = on("Pub", topic, messages::send);
        if (!hasLightQueues) {
            rows.need("a message in a topic", send);
            rows.add(NOT_TRIED);
            return;
        }
        try {
            if (rows.need(MESSAGE, send, on("Sub", lightQueue, messages::readLightQueue))) {
                readInAllWays(topic, messages);
            }
        } finally {
            if (delete("the light queue of this check", lightQueue) && isAtLeast(5, 0, 0)) { // slaves of 4.9 refuse
                slaves.forEach(
                        slave -> Answers.to(() -> calls.delete(slave.server().address(), lightQueue)));
            }
        }
    }

    private void readInAllWays(String topic, TrialMessages messages) {
        rows.need("the message in its topic", on("Sub", topic, messages::readTopic));
        rows.need("the message by its log position", on("Get", topic, messages::readByPosition));
        if (facts.isOn("enablePropertyFilter")) {
            rows.need("the message by a property", on("Sub", topic, messages::readByProperty));
        }
        rows.need(
                "offsets in queues",
                on("Get", lightQueue, messages::findEnd),
                on("Get", lightQueue, messages::findEntries),
                on("Get", topic, messages::findByTime));
        if (isAtLeast(5, 5, 0)) {
            rows.want(
                    "the ends of many queues",
                    "a returning fleet costs more requests",
                    new Request("Get on Group:" + AccessRights.CONSUMER_GROUP, messages::findManyEnds));
        }
        if (SendSupport.of(facts).largestBatch() > 0) {
            rows.need(
                    "a batch of messages",
                    on("Pub", topic, messages::sendBatch),
                    on("Sub", topic, messages::readTopic));
        }
        if (Requirement.KEY_INDEX.check(facts).isEmpty()) { // after the batch, which the broker has indexed later
            rows.need("the message by its key", on("Get", topic, messages::readByKey));
        }
        if (isAtLeast(5, 0, 0)) {
            rows.want(
                    "the type of a topic",
                    "gateways send no batches",
                    on("Get", topic, () -> calls.topicType(address, topic)));
        }
        if (isAtLeast(5, 3, 2)) {
            rows.need("the progress of sends", on("Pub", topic, () -> calls.recall(address, topic)));
        }
    }

    private boolean delete(String what, String topic) {
        TrialResult gone = rows.run(on("Delete", topic, () -> calls.delete(address, topic)));
        if (!gone.isDone()) {
            rows.add(Row.advice(what, topic + " could not be deleted: " + gone.answer()));
        }
        return gone.isDone();
    }

    private boolean isAtLeast(int major, int minor, int patch) {
        return facts.release()
                .filter(release -> !release.isBefore(major, minor, patch))
                .isPresent();
    }

    private Request onCluster(Function<String, CompletionStage<TrialResult>> call) {
        return new Request("Get on Cluster:" + facts.server().cluster(), () -> call.apply(address));
    }

    private static Request on(String right, String topic, Supplier<CompletionStage<TrialResult>> call) {
        return new Request(right + " on Topic:" + topic, call);
    }
}
