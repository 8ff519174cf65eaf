// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.partitions;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.meta.client.stores.MetaRouteTable;

/**
 * The routes of all partitions as one table. A route exists if any partition has it. Reads go through the partitions in ascending order,
 * as sessions do, so they cannot miss the route of one that moves. Safe for any thread.
 */
public final class RoutesOfPartitions implements RouteTable {

    private final Partitions partitions;
    private final MetaRouteTable root;
    private final List<MetaRouteTable> tables;

    public RoutesOfPartitions(Partitions partitions) {
        this.partitions = partitions;
        this.root = partitions.root().routes();
        this.tables = partitions.all().stream().map(PartitionClient::routes).toList();
    }

    @Override
    public RouteTable ofSession(Claim claim) {
        return partitions.of(claim).routes();
    }

    @Override
    public CompletionStage<Void> afterReplacement() {
        return knownToAll();
    }

    @Override
    public CompletionStage<Void> add(TopicFilter filter) {
        return root.add(filter);
    }

    @Override
    public void remove(TopicFilter filter) {
        root.remove(filter);
    }

    @Override
    public void removeForGood(TopicFilter filter) {
        root.removeForGood(filter);
    }

    @Override
    public void match(TopicName topic, Consumer<TopicFilter> found) {
        inEach(found, (table, once) -> table.match(topic, once));
    }

    @Override
    public boolean matchIfKnown(TopicName topic, Consumer<TopicFilter> found) {
        Consumer<TopicFilter> once = once(found);
        return inAll(table -> table.matchIfKnown(topic, once));
    }

    @Override
    public void others(TopicFilter filter, Consumer<String> node) {
        inEach(node, (table, once) -> table.others(filter, once));
    }

    @Override
    public void others(ClientId client, Consumer<String> node) {
        inEach(node, (table, once) -> table.others(client, once));
    }

    @Override
    public void othersOfUnlisted(Consumer<String> node) {
        inEach(node, MetaRouteTable::othersOfUnlisted);
    }

    private <T> void inEach(Consumer<T> found, BiConsumer<MetaRouteTable, Consumer<T>> read) {
        Consumer<T> once = once(found);
        tables.forEach(table -> read.accept(table, once));
    }

    private static <T> Consumer<T> once(Consumer<T> found) {
        Set<T> seen = new HashSet<>();
        return each -> {
            if (seen.add(each)) {
                found.accept(each);
            }
        };
    }

    @Override
    public boolean mayHave(TopicFilter filter) {
        return inAny(table -> table.mayHave(filter));
    }

    @Override
    public boolean hasPeer(ClientId client) {
        return inAny(table -> table.hasPeer(client));
    }

    @Override
    public boolean lists(ClientId client) {
        return inAny(table -> table.lists(client));
    }

    @Override
    public boolean hasSummaries() {
        return inAny(MetaRouteTable::hasSummaries);
    }

    private boolean inAny(Predicate<MetaRouteTable> test) {
        for (MetaRouteTable table : tables) {
            if (test.test(table)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public boolean knows(TopicName topic) {
        return inAll(table -> table.knows(topic));
    }

    @Override
    public boolean knows(TopicFilter filter) {
        return inAll(table -> table.knows(filter));
    }

    @Override
    public boolean knows(ClientId client) {
        return inAll(table -> table.knows(client));
    }

    /** Asks each table, so that all have their questions for the next {@link #catchUp}. */
    private boolean inAll(Predicate<MetaRouteTable> test) {
        boolean passes = true;
        for (MetaRouteTable table : tables) {
            passes &= test.test(table);
        }
        return passes;
    }

    @Override
    public CompletionStage<Boolean> catchUp() {
        return inOrderIfBehind(MetaRouteTable::catchUp);
    }

    @Override
    public CompletionStage<Void> requireLatest() {
        return inOrderIfBehind(table -> table.requireLatest().thenApply(done -> true))
                .thenApply(done -> null);
    }

    /** A move does not wait for a node without a lease. Such a node gets the new routes after it has seen the old ones go. */
    private CompletionStage<Boolean> inOrderIfBehind(Function<MetaRouteTable, CompletionStage<Boolean>> update) {
        Function<PartitionClient, CompletionStage<Boolean>> ofPartition = partition -> update.apply(partition.routes());
        boolean isBehind = !hasAllFilters();
        return partitions
                .inEach(ofPartition) // first, so that silent partitions share one wait
                .thenCompose(all -> isBehind && !all.contains(false)
                        ? partitions.inTurn(ofPartition)
                        : CompletableFuture.completedStage(all))
                .thenApply(all -> !all.contains(false));
    }

    @Override
    public CompletionStage<Void> knownToAll() {
        return Stages.all(tables.stream().map(MetaRouteTable::knownToAll).toList());
    }

    @Override
    public boolean canBeBehind() {
        return true;
    }

    @Override
    public boolean hasAllFilters() {
        return root.hasAllFilters(); // the lease covers all partitions
    }

    @Override
    public long run() {
        return root.run();
    }

    /** Asks only the partitions in use, because the node need not have joined others. */
    @Override
    public CompletionStage<Boolean> hasEnded(String node, long run) {
        return root.askAboutRun(node, run)
                .thenCompose(ofRoot -> !ofRoot.isJoined()
                        ? CompletableFuture.completedStage(true)
                        : new Partitions(partitions
                                        .all()
                                        .subList(1, Math.min(partitions.size(), MetaRouteTable.partitionsIn(ofRoot))))
                                .inEach(partition -> partition.routes().hasEnded(node, run))
                                .thenApply(all -> all.contains(true)));
    }

    @Override
    public void keepFiltersWhile(Predicate<String> mayServeClients) {
        tables.forEach(table -> table.keepFiltersWhile(mayServeClients));
    }

    @Override
    public void listen(RouteListener listener) {
        RouteListener joined = new JoinedListener(listener);
        tables.forEach(table -> table.listen(joined));
    }

    /** Reports a filter when the first partition adds it, and when the last removes it. */
    private static final class JoinedListener implements RouteListener {
        private final RouteListener listener;
        private final Map<TopicFilter, Integer> counts = new HashMap<>();

        JoinedListener(RouteListener listener) {
            this.listener = listener;
        }

        @Override
        public synchronized void added(TopicFilter filter) {
            if (counts.merge(filter, 1, Integer::sum) == 1) {
                listener.added(filter);
            }
        }

        @Override
        public synchronized void removed(TopicFilter filter) {
            if (counts.computeIfPresent(filter, (same, count) -> count == 1 ? null : count - 1) == null) {
                listener.removed(filter);
            }
        }

        @Override
        public synchronized void joined(TopicFilter filter, String node) {
            listener.joined(filter, node);
        }

        @Override
        public synchronized void joined(ClientId client, String node) {
            listener.joined(client, node);
        }
    }
}
