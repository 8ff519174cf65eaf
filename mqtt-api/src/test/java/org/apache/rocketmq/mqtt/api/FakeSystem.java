// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.diagnosis.Group;
import org.apache.rocketmq.mqtt.api.report.SystemSource;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogCounter;
import org.apache.rocketmq.mqtt.common.internal.backlog.Count;
import org.apache.rocketmq.mqtt.common.internal.backlog.Unread;
import org.apache.rocketmq.mqtt.common.internal.port.LocalSubscriptions;
import org.apache.rocketmq.mqtt.common.internal.port.TopicDecisions;
import org.apache.rocketmq.mqtt.common.internal.topic.TopicLevels;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.ConnectedClients;
import org.jspecify.annotations.Nullable;

/** The state of a gateway, its brokers and its shared groups, which a test sets. */
final class FakeSystem implements SystemSource, LocalSubscriptions {

    private final FakeClients clients;
    private final Map<ClientId, List<TopicFilter>> subscribed = new ConcurrentHashMap<>();
    private final Instant startedAt = Instant.now();

    volatile SystemSource.@Nullable OwnStore store;
    final FakeTopicDecisions topics = new FakeTopicDecisions();
    volatile String brokerState = "ok";
    volatile List<Group> groups = List.of();
    volatile List<String> filters = List.of();
    /** By client id. For other clients, the estimate is right. */
    final Map<String, Unread> unread = new ConcurrentHashMap<>();

    FakeSystem(FakeClients clients) {
        this.clients = clients;
    }

    @Override
    public Optional<TopicDecisions> topics() {
        return Optional.of(topics);
    }

    @Override
    public Counters counters() {
        return new Counters(startedAt, 0, 0, 4, 10, 0);
    }

    @Override
    public Machine machine() {
        return new Machine(1 << 20, 1 << 30, 0, 2, 30);
    }

    @Override
    public List<Broker> brokers() {
        return List.of(new Broker("a", "192.0.2.5:10911", "5.5.0", brokerState, List.of("lightQueues"), 9L, 15_000L));
    }

    @Override
    public List<SystemSource.Finding> findings() {
        return List.of(new SystemSource.Finding("a", "advice", "enablePropertyFilter", "false", "true", "reads more"));
    }

    @Override
    public SystemSource.@Nullable OwnStore store() {
        return store;
    }

    @Override
    public Webhook webhook() {
        return new Webhook("https://example.com", 0, 3, 0, null);
    }

    @Override
    public CompletionStage<List<Member>> members() {
        return CompletableFuture.completedStage(List.of(new Member("192.0.2.9:25000", "leader", 0)));
    }

    @Override
    public long countClients() {
        return clients.count();
    }

    @Override
    public CompletionStage<List<Group>> groups(Predicate<String> isWanted) {
        return CompletableFuture.completedStage(
                groups.stream().filter(each -> isWanted.test(each.id())).toList());
    }

    @Override
    public CompletionStage<Map<ClientId, Unread>> unread(Collection<ClientId> ids) {
        return clients.find(ids)
                .thenApply(found -> found.stream()
                        .collect(Collectors.toMap(
                                ConnectedClients.Connection::client,
                                each -> unread.getOrDefault(each.client().value(), exactly(each.behind())))));
    }

    static Unread exactly(long messages) {
        return Unread.of(Count.exactly(messages));
    }

    /** All connected clients of its tenant. */
    @Override
    public CompletionStage<List<ConnectedClients.Connection>> members(ClientId group, int most) {
        return clients.behind(most)
                .thenApply(all -> all.stream()
                        .filter(each -> Tenant.of(each.client()).equals(Tenant.of(group)))
                        .toList());
    }

    @Override
    public CompletionStage<List<ConnectedClients.Subscriber>> search(
            Predicate<ClientId> isSearched, Predicate<TopicFilter> isWanted, int mostClients) {
        return CompletableFuture.completedStage(subscribed.keySet().stream()
                .filter(isSearched)
                .sorted()
                .map(client -> subscribed.getOrDefault(client, List.of()).stream()
                        .filter(isWanted)
                        .map(filter -> new ConnectedClients.Subscriber(client, filter, Qos.AT_LEAST_ONCE))
                        .toList())
                .filter(found -> !found.isEmpty())
                .limit(mostClients)
                .flatMap(List::stream)
                .toList());
    }

    void subscribe(String client, String... topicFilters) {
        subscribed.put(
                new ClientId(client),
                Stream.of(topicFilters).map(TopicFilter::new).toList());
    }

    @Override
    public CompletionStage<Optional<Traffic>> traffic(ClientId client) {
        return CompletableFuture.completedStage(Optional.of(new Traffic(1_234, 56_000, 7, 89, false)));
    }

    @Override
    public CompletionStage<TopicLevels> levels(String prefix, int most) {
        TopicLevels levels = new TopicLevels(prefix, most);
        filters.forEach(filter -> levels.add(filter, 1));
        return CompletableFuture.completedStage(levels);
    }

    @Override
    public CompletionStage<Long> backlog(BacklogCounter counter) {
        return CompletableFuture.completedStage(3 * clients.count());
    }
}
