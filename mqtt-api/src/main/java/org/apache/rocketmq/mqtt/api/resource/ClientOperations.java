// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.cluster.Operation;
import org.apache.rocketmq.mqtt.api.diagnosis.Progress;
import org.apache.rocketmq.mqtt.api.resource.Client.Connected;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.ConnectedClients;
import org.apache.rocketmq.mqtt.common.port.ConnectedClients.Search;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.jspecify.annotations.Nullable;

/** What a gateway answers about its connected clients, and does with them, for itself and for other gateways. */
public final class ClientOperations {

    /** A session can have 65,535 messages in flight. Each shown one is read from a broker. */
    static final int MAX_INFLIGHT = 100;

    final Operation<Ids, Connections> find;
    final Operation<SearchRequest, Connections> search;
    final Operation<Ids, Details> describe;
    final Operation<Ids, Progress> progress;
    final Operation<DisconnectRequest, Disconnected> disconnect;
    final Operation<Most, Connections> behind;
    final Operation<TopicRequest, Subscribers> subscribers;

    private final Supplier<ConnectedClients> clients;
    private final String gateway;
    private final InflightReader inflight;

    record Ids(List<String> ids) {}

    record SearchRequest(@Nullable String user, @Nullable String address, String after, int most) {}

    record Connections(List<Connected> connections) {}

    /** @param connected null if the client is not connected to the gateway that was asked */
    record Details(
            @Nullable Connected connected,
            List<Subscription> subscriptions,
            List<InflightReader.InflightMessage> inflight) {}

    /** @param behind null for a shared subscription */
    record Subscription(String filter, int qos, @Nullable Long behind) {}

    record DisconnectRequest(List<String> ids, boolean will) {}

    record Disconnected(int clients) {}

    record Most(int most) {}

    record TopicRequest(String topic, int most) {}

    record Subscribers(List<Subscriber> items) {}

    record Subscriber(String client, String filter, int qos, String gateway) {}

    /** @param clients the clients of this gateway; fails while the gateway starts */
    public ClientOperations(GatewayCalls calls, Supplier<ConnectedClients> clients, LightQueues queues) {
        this.clients = clients;
        this.gateway = calls.nodes().self();
        this.inflight = new InflightReader(queues);
        find = calls.define("clients.find", Ids.class, Connections.class, this::find);
        search = calls.define("clients.search", SearchRequest.class, Connections.class, this::search);
        describe = calls.define("clients.describe", Ids.class, Details.class, this::describe);
        progress = calls.define("clients.progress", Ids.class, Progress.class, this::progress);
        disconnect = calls.define("clients.disconnect", DisconnectRequest.class, Disconnected.class, this::disconnect);
        behind = calls.define(
                "clients.behind",
                Most.class,
                Connections.class,
                request -> connections(clients.get().behind(request.most())));
        subscribers = calls.define("clients.subscribers", TopicRequest.class, Subscribers.class, this::subscribers);
    }

    private CompletionStage<Connections> find(Ids request) {
        return connections(
                clients.get().find(request.ids().stream().map(ClientId::new).toList()));
    }

    private CompletionStage<Connections> search(SearchRequest request) {
        return connections(
                clients.get().search(new Search(request.user(), request.address()), request.after(), request.most()));
    }

    private CompletionStage<Connections> connections(CompletionStage<List<ConnectedClients.Connection>> found) {
        return found.thenApply(all -> new Connections(
                all.stream().map(each -> Connected.of(gateway, each)).toList()));
    }

    private CompletionStage<Details> describe(Ids request) {
        return clients.get().describe(new ClientId(request.ids().get(0))).thenCompose(found -> {
            if (found.isEmpty()) {
                return CompletableFuture.completedStage(new Details(null, List.of(), List.of()));
            }
            ConnectedClients.Details details = found.get();
            List<Delivery> shown =
                    details.inflight().stream().limit(MAX_INFLIGHT).toList();
            return inflight.read(shown, details.sentAtMillis())
                    .thenApply(messages -> new Details(
                            Connected.of(gateway, details.connection()),
                            details.subscriptions().stream()
                                    .map(ClientOperations::subscription)
                                    .toList(),
                            messages));
        });
    }

    private CompletionStage<Progress> progress(Ids request) {
        return clients.get()
                .describe(new ClientId(request.ids().get(0)))
                .thenApply(found -> found.map(Progress::of).orElseGet(() -> Progress.of(SessionState.EMPTY)));
    }

    private static Subscription subscription(ConnectedClients.Subscribed subscribed) {
        return new Subscription(
                subscribed.filter().value(),
                subscribed.qos().level(),
                subscribed.behind() < 0 ? null : subscribed.behind());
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
