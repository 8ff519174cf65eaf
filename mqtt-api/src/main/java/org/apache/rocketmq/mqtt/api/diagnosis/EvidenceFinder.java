// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.diagnosis;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.LostGateways;
import org.apache.rocketmq.mqtt.api.cluster.Operation;
import org.apache.rocketmq.mqtt.api.diagnosis.Evidence.Change;
import org.apache.rocketmq.mqtt.api.diagnosis.Evidence.Connection;
import org.apache.rocketmq.mqtt.api.diagnosis.Evidence.Move;
import org.apache.rocketmq.mqtt.api.history.History;
import org.apache.rocketmq.mqtt.api.history.Omissions;
import org.apache.rocketmq.mqtt.api.history.SubscriptionHistory;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Disconnected;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Omission;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.MessageArchive.Found;

/** Asks all gateways what they remember of a client and a message. */
public final class EvidenceFinder {

    private final History history;
    private final Omissions omissions;
    private final LostGateways lost;
    private final Operation<Question, Evidence> evidence;

    /**
     * A client and a message.
     *
     * @param isStored whether the session of the client continues after the connection
     * @param position log position of the message at the broker
     */
    record Question(
            String client,
            boolean isStored,
            String topic,
            Qos qos,
            String broker,
            long position,
            long storedAtMillis) {}

    public EvidenceFinder(History history, Omissions omissions, GatewayCalls calls) {
        this.history = history;
        this.omissions = omissions;
        lost = calls.lost();
        evidence = calls.defineSync("history.evidence", Question.class, Evidence.class, this::find);
    }

    /** An operator has deleted a session. */
    public void sessionDeleted(ClientId client) {
        history.deletions().add(client);
    }

    CompletionStage<Evidence> find(ClientId client, boolean isStored, Found message) {
        Question question = new Question(
                client.value(),
                isStored,
                message.message().topic().value(),
                message.message().qos(),
                message.broker(),
                message.position(),
                message.storedAtMillis());
        return evidence.askLiving(question).thenApply(answers -> {
            Evidence all = answers.answers().stream().reduce(Evidence.NONE, Evidence::plus);
            return all.since(answers.unreached().isEmpty() ? Instant.ofEpochMilli(lost.latestMillis()) : Instant.MAX);
        });
    }

    private Evidence find(Question question) {
        ClientId client = new ClientId(question.client);
        SubscriptionHistory changes = history.changesOf(question.isStored);
        Map<String, Omission> omitted = new HashMap<>();
        omissions
                .find(client, question.broker, question.position, question.qos)
                .forEach((queue, why) -> omitted.put(queue.value(), why));
        Map<String, Move> moves = new HashMap<>();
        history.moves()
                .find(client, question.broker, question.position)
                .forEach((queue, move) ->
                        moves.put(queue.value(), new Move(Instant.ofEpochMilli(move.atMillis()), move.isSkipped())));
        List<SubscriptionHistory.Change> ofClient = changes.of(client);
        return new Evidence(
                changes(ofClient, question),
                changedFilters(ofClient, question.storedAtMillis),
                Instant.ofEpochMilli(changes.sinceMillis()),
                connections(client, question.storedAtMillis),
                Instant.ofEpochMilli(history.events().sinceMillis()),
                omitted,
                moves,
                Instant.ofEpochMilli(
                        Math.max(omissions.sinceMillis(), history.moves().sinceMillis())),
                null,
                new BackgroundFinder(history, omissions).find(question));
    }

    private static List<Change> changes(List<SubscriptionHistory.Change> changes, Question question) {
        TopicName topic = new TopicName(question.topic);
        return changes.stream()
                .filter(each -> !each.isOfOptions())
                .filter(each -> each.filter() == null || each.filter().matches(topic))
                .map(each -> new Change(
                        each.filter() == null ? null : each.filter().value(),
                        each.from() == null ? null : each.from().at(question.broker),
                        Instant.ofEpochMilli(each.atMillis())))
                .toList();
    }

    private static List<String> changedFilters(List<SubscriptionHistory.Change> changes, long sinceMillis) {
        return changes.stream()
                .filter(each -> each.isOfOptions() && each.atMillis() >= sinceMillis)
                .map(each -> Objects.requireNonNull(each.filter()).value())
                .distinct()
                .toList();
    }

    /** Those that ended after a time. */
    private List<Connection> connections(ClientId client, long afterMillis) {
        List<Connection> ended = new ArrayList<>();
        for (ClientEvent event : history.events().of(client)) {
            if (event.change() instanceof Disconnected end && event.atMillis() >= afterMillis) {
                ended.add(new Connection(
                        Instant.ofEpochMilli(end.connection().connectedAtMillis()),
                        Instant.ofEpochMilli(event.atMillis()),
                        !end.connection().cleanStart()));
            }
        }
        return ended;
    }
}
