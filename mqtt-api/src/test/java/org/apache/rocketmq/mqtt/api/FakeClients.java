// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.internal.access.RulesOfClients;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.QueuePosition;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.ConnectedClients;
import org.apache.rocketmq.mqtt.common.port.LoginRules;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;

/** The connected clients of one gateway in memory. All subscribe to {@code a/#}, and have three waiting messages. */
final class FakeClients implements ConnectedClients, RulesOfClients {

    private static final TopicFilter FILTER = new TopicFilter("a/#");

    private final FakeDirectory directory;
    private final String gateway;
    private final TreeMap<String, Connection> connections = new TreeMap<>();
    final Map<QueueName, StartPoint> moved = new ConcurrentHashMap<>();
    private final TreeMap<String, Boolean> wills = new TreeMap<>();
    final Map<QueueName, QueuePosition> positions = new ConcurrentHashMap<>();
    /** Clients whose sessions this gateway has moved or deleted. */
    final List<String> changed = new CopyOnWriteArrayList<>();

    volatile boolean failsToMove;
    volatile SubscriptionOptions options = SubscriptionOptions.NONE;
    /** The one with packet id 1 was sent at second 7. */
    volatile List<Delivery> inflight = List.of();

    FakeClients(FakeDirectory directory, String gateway) {
        this.directory = directory;
        this.gateway = gateway;
    }

    void connect(String client, String user) {
        connect(client, user, true, 1_000);
    }

    synchronized void connect(String client, String user, boolean isStored, long atMillis) {
        long epoch = directory.connect(client, gateway, isStored);
        connections.put(
                client,
                new Connection(new ClientId(client), epoch, isStored, atMillis, "192.0.2.1", user, "5.0", 60, 1, 3));
    }

    synchronized void connectWithAmqp(String client) {
        long epoch = directory.connect(client, gateway, false);
        connections.put(
                client,
                new Connection(new ClientId(client), epoch, false, 1_000, "192.0.2.1", "erp", "AMQP 0-9-1", 60, 5, 0));
    }

    /** Whether the will of a disconnected client was to be published. */
    synchronized Optional<Boolean> publishedWill(String client) {
        return Optional.ofNullable(wills.get(client));
    }

    @Override
    public synchronized long count() {
        return connections.size();
    }

    @Override
    public synchronized CompletionStage<List<Connection>> find(Collection<ClientId> clients) {
        return found(connections.values().stream()
                .filter(each -> clients.contains(each.client()))
                .toList());
    }

    private static CompletionStage<List<Connection>> found(List<Connection> connections) {
        return CompletableFuture.completedStage(connections);
    }

    @Override
    public synchronized CompletionStage<List<Connection>> search(Search search, String after, int most) {
        return found(connections.tailMap(after, false).values().stream()
                .filter(each -> search.user() == null || search.user().equals(each.user()))
                .filter(each -> search.address() == null || search.address().equals(each.address()))
                .limit(most)
                .toList());
    }

    @Override
    public synchronized CompletionStage<Optional<Details>> describe(ClientId client) {
        return CompletableFuture.completedStage(Optional.ofNullable(connections.get(client.value()))
                .map(connection -> new Details(
                        connection,
                        List.of(new Subscribed(FILTER, Qos.AT_LEAST_ONCE, 3, options)),
                        inflight,
                        Map.of(1, 7_000L),
                        positions)));
    }

    @Override
    public synchronized CompletionStage<List<Connection>> behind(int most) {
        return found(connections.values().stream().limit(most).toList());
    }

    /** A client with a longer id sends more messages, and fewer bytes. */
    @Override
    public synchronized CompletionStage<List<Publisher>> publishers() {
        return CompletableFuture.completedStage(connections.values().stream()
                .map(Connection::client)
                .map(client -> new Publisher(
                        client,
                        client.value().length(),
                        1_000.0 / client.value().length()))
                .toList());
    }

    @Override
    public synchronized CompletionStage<List<Subscriber>> subscribers(TopicName topic, int most) {
        return CompletableFuture.completedStage(connections.values().stream()
                .filter(each -> FILTER.matches(topic))
                .map(each -> new Subscriber(each.client(), FILTER, Qos.AT_LEAST_ONCE))
                .toList());
    }

    @Override
    public synchronized boolean disconnect(ClientId client, boolean publishesWill) {
        wills.put(client.value(), publishesWill);
        return connections.remove(client.value()) != null;
    }

    @Override
    public void drain(BooleanSupplier isWanted) {
        throw new UnsupportedOperationException();
    }

    @Override
    public synchronized CompletionStage<Void> move(
            ClientId client, Map<QueueName, StartPoint> positions, long expirySeconds) {
        changed.add(client.value());
        if (failsToMove) {
            return CompletableFuture.failedStage(new GatewayException(GatewayException.Category.RETRY, "too slow"));
        }
        moved.putAll(positions);
        return CompletableFuture.completedStage(null);
    }

    @Override
    public synchronized CompletionStage<Void> forget(ClientId client) {
        connections.remove(client.value());
        changed.add(client.value());
        directory.forget(client);
        return CompletableFuture.completedStage(null);
    }

    @Override
    public LoginRules rulesOf(ClientId client) {
        return LoginRules.NONE;
    }

    /** Any denial ends all subscriptions. */
    @Override
    public synchronized CompletionStage<Preview> preview(Draft draft, Executor thread) {
        List<Loss> all = connections.values().stream()
                .filter(each -> Tenant.of(each.client()).equals(draft.tenant()))
                .map(each -> new Loss(each.client().value(), each.user(), "subscribe", FILTER.value(), true))
                .toList();
        List<Loss> lost = draft.text().contains("deny") ? all : List.of();
        return CompletableFuture.completedStage(new Preview(all.size(), 0, lost.size(), lost, List.of()));
    }
}
