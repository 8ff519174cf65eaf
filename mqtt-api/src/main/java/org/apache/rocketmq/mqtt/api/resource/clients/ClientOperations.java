// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.clients;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.Operation;
import org.apache.rocketmq.mqtt.api.diagnosis.Progress;
import org.apache.rocketmq.mqtt.api.http.Scope;
import org.apache.rocketmq.mqtt.api.resource.clients.Client.Connected;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogCount;
import org.apache.rocketmq.mqtt.common.internal.backlog.Count;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.port.LocalSubscriptions;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.ConnectedClients;
import org.apache.rocketmq.mqtt.common.port.ConnectedClients.Search;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a gateway answers about its connected clients, and does with them, for itself and for other gateways. */
public final class ClientOperations {

    /** A session can have 65,535 messages in flight. Each shown one is read from a broker. */
    static final int MAX_INFLIGHT = 100;

    private static final Logger LOG = LoggerFactory.getLogger(ClientOperations.class);
    private static final int FURTHER_CANDIDATES = 100;

    public final Operation<Ids, Connections> find;
    final Operation<SearchRequest, Connections> search;
    final Operation<Ids, Details> describe;
    public final Operation<Ids, Progress> progress;
    final Operation<DisconnectRequest, Disconnected> disconnect;
    public final Operation<Most, Connections> behind;
    public final Operation<RankRequest, Connections> rank;
    public final Operation<TopicRequest, Subscribers> subscribers;

    private final Supplier<ConnectedClients> clients;
    private final Supplier<LocalSubscriptions> subscriptions;
    private final Backlog backlog;
    private final String gateway;
    private final InflightReader inflight;

    public record Ids(List<String> ids) {}

    /** @param tenant null: all */
    record SearchRequest(
            @Nullable String user,
            @Nullable String address,
            String after,
            int most,
            @Nullable String tenant) {}

    public record Connections(List<Connected> connections) {}

    /**
     * @param connected null if the client is not connected to the gateway that was asked
     * @param traffic null in the same case
     */
    record Details(
            @Nullable Connected connected,
            List<Backlog.Subscription> subscriptions,
            List<InflightReader.InflightMessage> inflight,
            LocalSubscriptions.@Nullable Traffic traffic) {}

    public record RankRequest(String prefix, int most) {}

    record DisconnectRequest(List<String> ids, boolean will) {}

    record Disconnected(int clients) {}

    public record Most(int most) {}

    public record TopicRequest(String topic, int most) {}

    public record Subscribers(List<Subscriber> items) {}

    public record Subscriber(String client, String filter, int qos, String gateway) {}

    /** @param clients the clients of this gateway; fails while the gateway starts */
    public ClientOperations(
            GatewayCalls calls,
            Supplier<ConnectedClients> clients,
            Supplier<LocalSubscriptions> subscriptions,
            Backlog backlog) {
        this.subscriptions = subscriptions;
        this.backlog = backlog;
        this.clients = clients;
        this.gateway = calls.nodes().self();
        this.inflight = new InflightReader(backlog.queues());
        find = calls.define("clients.find", Ids.class, Connections.class, this::find);
        search = calls.define("clients.search", SearchRequest.class, Connections.class, this::search);
        describe = calls.define("clients.describe", Ids.class, Details.class, this::describe);
        progress = calls.define("clients.progress", Ids.class, Progress.class, this::progress);
        disconnect = calls.define("clients.disconnect", DisconnectRequest.class, Disconnected.class, this::disconnect);
        behind = calls.define(
                "clients.behind", Most.class, Connections.class, request -> rank(new RankRequest("", request.most())));
        rank = calls.define("clients.rank", RankRequest.class, Connections.class, this::rank);
        subscribers = calls.define("clients.subscribers", TopicRequest.class, Subscribers.class, this::subscribers);
    }

    private CompletionStage<Connections> find(Ids request) {
        return connections(
                clients.get().find(request.ids().stream().map(ClientId::new).toList()));
    }

    private CompletionStage<Connections> search(SearchRequest request) {
        Scope scope = Scope.of(request.tenant());
        return connections(clients.get()
                .search(
                        new Search(request.user(), request.address()),
                        request.after(),
                        scope.isCluster() ? request.most() : Integer.MAX_VALUE)
                .thenApply(all -> all.stream()
                        .filter(each -> scope.has(each.client().value()))
                        .limit(request.most())
                        .toList()));
    }

    /** The estimates choose the candidates. There are more than asked for, because a count may be much lower. */
    private CompletionStage<Connections> rank(RankRequest request) {
        return connections(clients.get()
                        .behind(Integer.MAX_VALUE)
                        .thenApply(all -> all.stream()
                                .filter(each -> each.client().value().startsWith(request.prefix()))
                                .limit(request.most() + (long) FURTHER_CANDIDATES)
                                .toList()))
                .thenApply(counted -> new Connections(counted.connections().stream()
                        .filter(each -> each.connection().behind() > 0
                                || Count.AT_LEAST.equals(each.connection().behindBound()))
                        .sorted(Comparator.comparingLong(
                                        (Connected each) -> each.connection().behind())
                                .reversed())
                        .limit(request.most())
                        .toList()));
    }

    /** Adds the counts of the waiting messages. */
    CompletionStage<Connections> connections(CompletionStage<List<ConnectedClients.Connection>> found) {
        return found.thenCompose(all -> count(all)
                .thenApply(counts -> new Connections(all.stream()
                        .map(each -> connected(each, counts.get(each.client())))
                        .toList())));
    }

    private Connected connected(ConnectedClients.Connection connection, @Nullable BacklogCount count) {
        return Connected.of(gateway, connection, count == null ? null : count.messages());
    }

    /** A client that has just left has no count. */
    private CompletionStage<Map<ClientId, BacklogCount>> count(List<ConnectedClients.Connection> connections) {
        List<ClientId> ids =
                connections.stream().map(ConnectedClients.Connection::client).toList();
        return Stages.invoke(() -> subscriptions.get().unread(ids))
                .exceptionally(fault -> {
                    LOG.debug("the waiting messages of connected clients are only estimated", fault);
                    return Map.of();
                })
                .thenCompose(unread -> {
                    Map<ClientId, BacklogCount> counts = new ConcurrentHashMap<>();
                    List<CompletionStage<Void>> counting = ids.stream()
                            .flatMap(id -> Stream.ofNullable(unread.get(id))
                                    .map(each -> backlog.count(each).thenAccept(count -> counts.put(id, count))))
                            .toList();
                    return Stages.all(counting).thenApply(done -> counts);
                });
    }

    private CompletionStage<Details> describe(Ids request) {
        ClientId client = new ClientId(request.ids().get(0));
        return clients.get().describe(client).thenCompose(found -> {
            if (found.isEmpty()) {
                return CompletableFuture.completedStage(new Details(null, List.of(), List.of(), null));
            }
            ConnectedClients.Details details = found.get();
            List<Delivery> shown =
                    details.inflight().stream().limit(MAX_INFLIGHT).toList();
            CompletionStage<List<InflightReader.InflightMessage>> read = inflight.read(shown, details.sentAtMillis());
            CompletionStage<Map<ClientId, BacklogCount>> counting = count(List.of(details.connection()));
            return traffic(client)
                    .thenCompose(traffic -> read.thenCombine(
                            counting,
                            (messages, counts) -> new Details(
                                    connected(details.connection(), counts.get(client)),
                                    details.subscriptions().stream()
                                            .map(each -> subscription(each, counts.get(client)))
                                            .toList(),
                                    messages,
                                    traffic.orElse(null))));
        });
    }

    /** Empty as the counts of {@link #count} are. */
    private CompletionStage<Optional<LocalSubscriptions.Traffic>> traffic(ClientId client) {
        return Stages.invoke(() -> subscriptions.get().traffic(client)).exceptionally(fault -> {
            LOG.debug("the messages of a connection are not counted", fault);
            return Optional.empty();
        });
    }

    private CompletionStage<Progress> progress(Ids request) {
        return clients.get()
                .describe(new ClientId(request.ids().get(0)))
                .thenApply(found -> found.map(Progress::of).orElseGet(() -> Progress.of(SessionState.EMPTY)));
    }

    private Backlog.Subscription subscription(ConnectedClients.Subscribed subscribed, @Nullable BacklogCount count) {
        if (count != null) {
            return Backlog.Subscription.of(subscribed.filter(), subscribed.qos(), count, backlog.queues());
        }
        Long estimate = subscribed.behind() < 0 ? null : subscribed.behind();
        return new Backlog.Subscription(
                subscribed.filter().value(), subscribed.qos().level(), estimate, null, null);
    }

    private CompletionStage<Disconnected> disconnect(DisconnectRequest request) {
        ConnectedClients here = clients.get();
        int disconnected = (int) request.ids().stream()
                .filter(id -> here.disconnect(new ClientId(id), request.will()))
                .count();
        return CompletableFuture.completedStage(new Disconnected(disconnected));
    }

    private CompletionStage<Subscribers> subscribers(TopicRequest request) {
        return clients.get()
                .subscribers(new TopicName(request.topic()), request.most())
                .thenApply(found -> new Subscribers(found.stream()
                        .map(each -> new Subscriber(
                                each.client().value(),
                                each.filter().value(),
                                each.qos().level(),
                                gateway))
                        .toList()));
    }
}
