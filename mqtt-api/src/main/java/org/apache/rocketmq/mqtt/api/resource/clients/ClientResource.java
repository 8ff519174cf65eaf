// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.clients;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.api.diagnosis.Progress;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.resource.clients.Client.Connected;
import org.apache.rocketmq.mqtt.api.resource.clients.ClientOperations.Details;
import org.apache.rocketmq.mqtt.api.resource.clients.ClientOperations.DisconnectRequest;
import org.apache.rocketmq.mqtt.api.resource.clients.ClientOperations.Ids;
import org.apache.rocketmq.mqtt.api.resource.clients.Groups.GroupView;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogCounter;
import org.apache.rocketmq.mqtt.common.internal.backlog.Count;
import org.apache.rocketmq.mqtt.common.internal.port.LocalSubscriptions.Traffic;
import org.apache.rocketmq.mqtt.common.internal.topic.GroupIds;
import org.apache.rocketmq.mqtt.common.internal.topic.QueueIds;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayFilter;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory.Found;
import org.jspecify.annotations.Nullable;

/** One client: its connection, subscriptions and waiting messages; disconnecting it and deleting its session. */
public record ClientResource(
        ClientDirectory directory,
        ClientOperations operations,
        SessionChanges changes,
        Backlog backlog,
        InflightReader inflight,
        Groups groups) {

    /**
     * Everything about a client.
     *
     * @param behind messages that wait for it
     * @param behindBound null if a part is only estimated
     * @param isComplete false if more messages may wait, or its gateway does not answer
     * @param deadLetters messages that were given up for it; null if RocketMQ does not answer
     * @param traffic of its present connection
     */
    record ClientDetails(
            Client client,
            List<Backlog.Subscription> subscriptions,
            long behind,
            @Nullable String behindBound,
            boolean isComplete,
            @Nullable Long deadLetters,
            @Nullable Traffic traffic,
            List<Unreached> unreached) {}

    /** What is known of a client without its groups and dead letters. */
    private record Own(
            Client client,
            List<Backlog.Subscription> subscriptions,
            Count behind,
            boolean isEstimate,
            @Nullable Traffic traffic,
            List<Unreached> unreached) {}

    record InflightPage(List<InflightReader.InflightMessage> items) {}

    record Changed(String id, boolean wasConnected, boolean hadSession) {}

    public List<Route> routes() {
        return List.of(
                Route.get("/clients/{id}", Role.VIEWER, this::show),
                Route.delete("/clients/{id}", Role.OPERATOR, request -> forget(id(request))),
                Route.delete("/clients/{id}/connection", Role.OPERATOR, this::disconnect),
                Route.get("/clients/{id}/inflight", Role.VIEWER, this::inflight));
    }

    /** Refuses the session of an AMQP queue. Only the queue may change its subscriptions and positions. */
    public static ClientId id(Request request) {
        ClientId id = clientOrQueue(request);
        if (QueueIds.isSession(id)) {
            throw ApiException.invalidText("id", id.value(), "a client; /queues shows and changes a queue");
        }
        return id;
    }

    public static ClientId clientOrQueue(Request request) {
        return Request.parse("id", request.path("id"), ClientId::new, "a client id");
    }

    public CompletionStage<Found> find(ClientId client) {
        return directory
                .find(client)
                .thenApply(found -> found.orElseThrow(() -> ApiException.notFound(
                        "client: " + client + " (expected: one that is connected or has a stored session)")));
    }

    private CompletionStage<ClientDetails> show(Request request) {
        return find(id(request)).thenCompose(this::describe);
    }

    CompletionStage<ClientDetails> describe(Found found) {
        ClientId client = found.entry().client();
        CompletionStage<@Nullable Long> deadLetters = backlog.deadLetters(client);
        return (found.entry().node() == null
                        ? stored(found, List.of())
                        : backlog.patiently(
                                () -> connected(found), own -> own.behind.isOpen() && own.client.connection() != null))
                .thenCompose(own -> groups.withMembers(groupsOf(own.subscriptions))
                        .thenCombine(deadLetters, (running, dead) -> details(own, running, dead)));
    }

    /** What waits for a group waits for its members. */
    private static ClientDetails details(Own own, Groups.Running running, @Nullable Long deadLetters) {
        Count behind = running.byId().values().stream()
                .map(GroupView::count)
                .reduce(own.behind, Count::plus)
                .plus(running.mayLack(groupsOf(own.subscriptions)) ? Count.UNKNOWN : Count.ZERO);
        return new ClientDetails(
                own.client,
                own.subscriptions.stream()
                        .map(each -> withGroup(each, running.byId()))
                        .toList(),
                behind.value(),
                own.isEstimate ? null : behind.bound(),
                !behind.isOpen() && own.unreached.isEmpty(),
                deadLetters,
                own.traffic,
                own.unreached);
    }

    private static Backlog.Subscription withGroup(Backlog.Subscription subscription, Map<String, GroupView> running) {
        GroupView group = groupsOf(List.of(subscription)).stream()
                .findFirst()
                .map(running::get)
                .orElse(null);
        return group == null
                ? subscription
                : new Backlog.Subscription(
                        subscription.filter(),
                        subscription.qos(),
                        group.behind(),
                        group.behindBound(),
                        group.oldestAt());
    }

    static List<String> groupsOf(List<Backlog.Subscription> subscriptions) {
        return subscriptions.stream()
                .flatMap(each -> Stream.ofNullable(GroupIds.of(new TopicFilter(each.filter()))))
                .map(ClientId::value)
                .distinct()
                .toList();
    }

    /** The filters of its subscriptions, without groups and starts of replays; none if the client is not known. */
    public CompletionStage<List<TopicFilter>> filters(ClientId client) {
        return directory.find(client).thenCompose(found -> {
            String gateway = found.map(each -> each.entry().node()).orElse(null);
            CompletionStage<Progress> progress = gateway == null
                    ? CompletableFuture.completedStage(
                            Progress.of(found.map(Found::state).orElse(SessionState.EMPTY)))
                    : operations.progress.ask(gateway, new Ids(List.of(client.value())));
            return progress.thenApply(session -> session.subscriptions().stream()
                    .flatMap(each -> Stream.ofNullable(ReplayFilter.topicsOf(new TopicFilter(each.filter()))))
                    .distinct()
                    .toList());
        });
    }

    /** @param unreached its gateway, which alone knows the subscriptions of a session that is not stored */
    private CompletionStage<Own> stored(Found found, List<Unreached> unreached) {
        boolean lacksSession = !unreached.isEmpty() && !found.entry().isStored();
        return backlog.ofClient(found, BacklogCounter.Effort.STORED)
                .thenApply(count -> new Own(
                        Client.of(found.entry(), null),
                        found.state().subscriptions().entrySet().stream()
                                .sorted(Map.Entry.comparingByKey())
                                .map(each -> Backlog.Subscription.of(
                                        each.getKey(), each.getValue(), count, backlog.queues()))
                                .toList(),
                        lacksSession ? Count.UNKNOWN : count.messages(),
                        false,
                        null,
                        unreached));
    }

    /** The gateway of a connected client knows its exact position; the stored one is some messages old. */
    private CompletionStage<Own> connected(Found found) {
        Ids question = new Ids(List.of(found.entry().client().value()));
        return operations
                .describe
                .askEach(List.of(String.valueOf(found.entry().node())), name -> question)
                .thenCompose(answers -> {
                    Details details = answers.answers().isEmpty()
                            ? null
                            : answers.answers().get(0);
                    Connected connected = details == null ? null : details.connected();
                    if (details == null || connected == null) {
                        return stored(found, answers.unreached());
                    }
                    Client.Connection connection = connected.connection();
                    return CompletableFuture.completedStage(new Own(
                            Client.of(found.entry(), connection),
                            details.subscriptions(),
                            Count.of(
                                    connection.behind(),
                                    Objects.requireNonNullElse(connection.behindBound(), Count.EXACT)),
                            connection.behindBound() == null,
                            details.traffic(),
                            List.of()));
                });
    }

    private CompletionStage<InflightPage> inflight(Request request) {
        return find(id(request)).thenCompose(this::inflight).thenApply(InflightPage::new);
    }

    CompletionStage<List<InflightReader.InflightMessage>> inflight(Found found) {
        ClientDirectory.Entry entry = found.entry();
        return entry.node() == null
                ? inflight.read(
                        found.state().inflight().stream()
                                .limit(ClientOperations.MAX_INFLIGHT)
                                .toList(),
                        Map.of())
                : operations
                        .describe
                        .ask(entry.node(), new Ids(List.of(entry.client().value())))
                        .thenApply(Details::inflight);
    }

    private CompletionStage<Changed> disconnect(Request request) {
        boolean will = request.flag("will", true);
        return find(id(request)).thenCompose(found -> {
            ClientDirectory.Entry entry = found.entry();
            String id = entry.client().value();
            return entry.node() == null
                    ? CompletableFuture.completedStage(new Changed(id, false, entry.isStored()))
                    : operations
                            .disconnect
                            .ask(entry.node(), new DisconnectRequest(List.of(id), will))
                            .thenApply(done -> new Changed(id, done.clients() > 0, entry.isStored()));
        });
    }

    CompletionStage<Changed> forget(ClientId client) {
        return find(client).thenCompose(found -> {
            ClientDirectory.Entry entry = found.entry();
            return changes.delete(entry)
                    .thenApply(done -> new Changed(entry.client().value(), entry.node() != null, entry.isStored()));
        });
    }
}
