// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.messages;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.http.Scope;
import org.apache.rocketmq.mqtt.api.resource.MessageView;
import org.apache.rocketmq.mqtt.api.resource.clients.ClientOperations;
import org.apache.rocketmq.mqtt.api.resource.clients.ClientOperations.Most;
import org.apache.rocketmq.mqtt.api.resource.clients.ClientOperations.Subscriber;
import org.apache.rocketmq.mqtt.api.resource.clients.ClientOperations.TopicRequest;
import org.apache.rocketmq.mqtt.api.resource.clients.GroupFindings;
import org.apache.rocketmq.mqtt.api.resource.clients.Groups;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.MessageArchive;
import org.apache.rocketmq.mqtt.common.port.MessageArchive.Found;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.jspecify.annotations.Nullable;

/** Stored messages, who receives those of a topic, and who is behind. */
public record MessageResource(
        MessageArchive archive,
        RouteTable routeTable,
        ClientOperations operations,
        Groups groups,
        Timetable delayed,
        Host host) {

    /** Brokers index a new message a little later. */
    static final Duration INDEX_LAG = Duration.ofMillis(500);

    /** @param rocketMqTopic null unless a search by topic has found the message there */
    record StoredMessage(
            String id,
            String broker,
            @Nullable String rocketMqTopic,
            Instant storedAt,
            boolean retain,
            MessageView message) {}

    record SubscriberPage(
            List<Subscriber> items, List<String> filters, boolean isComplete, List<Unreached> unreached) {}

    /** @param isGroup true for a shared group; null for a client */
    record TopClient(
            String client,
            long value,
            @Nullable String valueBound,
            String gateway,
            @Nullable Boolean isGroup) {}

    record TopPage(List<TopClient> items, List<Unreached> unreached) {}

    public List<Route> routes() {
        return List.of(
                Route.get("/messages/{id}", Role.VIEWER, this::message),
                Route.get("/subscribers", Role.VIEWER, this::subscribers),
                Route.get("/top/behind", Role.VIEWER, this::behind));
    }

    /** Looks twice, because a new message is not in the index at once. */
    CompletionStage<Optional<Found>> find(String id, Scope scope) {
        return Request.parse("id", id, archive::find, "the id of a message")
                .thenCompose(found -> found.isPresent()
                        ? CompletableFuture.completedStage(found)
                        : host.delay(INDEX_LAG).thenCompose(later -> archive.find(id)))
                .thenApply(found ->
                        found.filter(each -> scope.has(each.message().topic().value())));
    }

    private CompletionStage<StoredMessage> message(Request request) {
        String id = request.path("id");
        boolean showsPayload = request.caller().role().includes(Role.OPERATOR);
        return find(id, request.scope())
                .thenCompose(found -> found.isEmpty()
                        ? dueAt(id).<StoredMessage>thenApply(due -> {
                            throw notStored(id, due);
                        })
                        : CompletableFuture.completedStage(view(id, found.get(), showsPayload)));
    }

    private static StoredMessage view(String id, Found stored, boolean showsPayload) {
        return new StoredMessage(
                id,
                stored.broker(),
                null,
                Instant.ofEpochMilli(stored.storedAtMillis()),
                stored.message().retain(),
                MessageView.of(stored.message(), showsPayload));
    }

    /** Empty unless the message is delayed and still waits. */
    CompletionStage<Optional<Instant>> dueAt(String id) {
        return delayed.find(id).thenApply(found -> found.map(entry -> Instant.ofEpochMilli(entry.dueAtMillis())));
    }

    private static ApiException notStored(String id, Optional<Instant> dueAt) {
        return ApiException.notFound("message: " + id
                + dueAt.map(time -> " is delayed until " + time + " (expected: a published one; see /delayed)")
                        .orElse(" (expected: one that is stored and not deleted)"));
    }

    private CompletionStage<SubscriberPage> subscribers(Request request) {
        TopicName topic = Request.parse("topic", request.required("topic"), TopicName::new, "a topic");
        int limit = request.limit();
        return routeTable.require(topic).thenCompose(known -> subscribers(topic, limit));
    }

    private CompletionStage<SubscriberPage> subscribers(TopicName topic, int limit) {
        List<String> filters = new ArrayList<>();
        routeTable.match(topic, filter -> filters.add(filter.value()));
        return operations
                .subscribers
                .askLiving(new TopicRequest(topic.value(), limit + 1))
                .thenApply(answers -> {
                    List<Subscriber> all = answers.answers().stream()
                            .flatMap(answer -> answer.items().stream())
                            .sorted(Comparator.comparing(Subscriber::client))
                            .toList();
                    return new SubscriberPage(
                            all.subList(0, Math.min(limit, all.size())),
                            filters,
                            all.size() <= limit && answers.unreached().isEmpty(),
                            answers.unreached());
                });
    }

    private CompletionStage<TopPage> behind(Request request) {
        int limit = request.limit();
        Scope scope = request.scope();
        return (scope.isCluster()
                        ? operations.behind.askLiving(new Most(limit))
                        : operations.rank.askLiving(
                                new ClientOperations.RankRequest(scope.tenant().qualify(""), limit)))
                .thenCombine(groups.withMembers(null), (answers, running) -> {
                    Stream<TopClient> shared = running.byId().values().stream()
                            .filter(group -> scope.has(group.id()) && GroupFindings.isBehind(group, host))
                            .map(group -> new TopClient(
                                    group.id(),
                                    group.waiting(),
                                    group.behindBound(),
                                    String.valueOf(group.gateway()),
                                    true));
                    Stream<TopClient> clients = answers.answers().stream()
                            .flatMap(answer -> answer.connections().stream())
                            .map(each -> new TopClient(
                                    each.client(),
                                    each.connection().behind(),
                                    each.connection().behindBound(),
                                    each.connection().gateway(),
                                    null));
                    List<TopClient> top = Stream.concat(clients, shared)
                            .sorted(Comparator.comparingLong(TopClient::value).reversed())
                            .limit(limit)
                            .toList();
                    return new TopPage(top, answers.unreached());
                });
    }
}
