// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.stores;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Nodes.Node;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.meta.client.lease.MetaNodes;
import org.apache.rocketmq.mqtt.meta.client.lease.NodeLease;
import org.apache.rocketmq.mqtt.meta.client.lease.Outcome;
import org.apache.rocketmq.mqtt.meta.client.routes.RouteCatchUp;
import org.apache.rocketmq.mqtt.meta.client.routes.RouteReplica;
import org.apache.rocketmq.mqtt.meta.command.Answer.RouteDelta;
import org.apache.rocketmq.mqtt.meta.command.ClusterState;
import org.apache.rocketmq.mqtt.meta.command.Homes;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.RouteRow.Kind;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The routes of all nodes, and the filters that this node adds to them. The node counts its own subscribers. The
 * metadata only stores whether there are any, and keeps a filter for a while after the last one leaves.
 *
 * <p>Safe for any thread. Owns the subscriber counts.
 */
public final class MetaRouteTable implements RouteTable {

    private static final Logger LOG = LoggerFactory.getLogger(MetaRouteTable.class);
    private static final long RETRY_MILLIS = 1_000;

    /** A client may leave 100,000 filters at once, and the commands of others must not wait behind them. */
    private static final int MAX_REMOVING = 1_000;

    private static final int REMOVAL_SLOTS = 4_096;

    private final MetaOperations meta;
    private final RouteReplica replica;
    private final RouteSender sender;
    private final NodeLease lease;
    private final MetaNodes nodes;
    private final RouteCatchUp catchUp;
    private final long graceMillis;
    private final GraceTimer grace;
    private final Scheduler scheduler;

    /** Guarded by itself. Changes are sent while holding this lock, so that they have their order. */
    private final Map<TopicFilter, Route> routes = new HashMap<>();

    /** Filters without subscribers whose removal is not sent yet. Guarded by {@code routes}, like the next field. */
    private final Set<TopicFilter> toRemove = new LinkedHashSet<>();

    private int removing;

    /** When the last removal was sent, for all filters with the same hash. Guarded by {@code routes}. */
    private final long[] removedAtNanos = new long[REMOVAL_SLOTS];

    /** Completes when the metadata has the filters again that it deleted with the lease. Guarded by {@code routes}. */
    private CompletableFuture<Void> restored = CompletableFuture.completedFuture(null);

    /** How often the lease was lost. Guarded by {@code routes}. */
    private int losses;

    /** A filter with subscribers on this node, or in its grace time. Guarded by {@code routes}. */
    private static final class Route {
        final CompletableFuture<Void> added = new CompletableFuture<>();
        int count;
        int graceNumber;
    }

    public MetaRouteTable(
            MetaOperations meta,
            RouteReplica replica,
            NodeLease lease,
            MetaNodes nodes,
            long graceMillis,
            Scheduler scheduler) {
        this.meta = meta;
        this.replica = replica;
        this.lease = lease;
        this.nodes = nodes;
        RouteQuestions questions = new RouteQuestions(meta, replica, nodes, this::ownFilters);
        this.catchUp = new RouteCatchUp(
                () -> lease.isSure()
                        ? questions.askAll()
                        : questions.askAll().thenCompose(done -> requireAllPartitions()),
                meta::isClosed,
                scheduler);
        this.sender = new RouteSender(meta, nodes.self());
        this.graceMillis = graceMillis;
        this.grace = new GraceTimer(graceMillis, scheduler, meta.host()::nanos);
        this.scheduler = scheduler;
        Arrays.fill(removedAtNanos, meta.host().nanos());
        replica.onChanges(questions::summarizeIfCrowded, catchUp::request);
    }

    /** The cluster can begin to use further partitions while this node has no lease. It lacks their routes until its restart. */
    private CompletionStage<Void> requireAllPartitions() {
        return askAboutRun(nodes.self(), NO_RUN).thenAccept(delta -> {
            if (partitionsIn(delta) > lease.partitions()) {
                throw new GatewayException(Category.RETRY, "the cluster uses more metaGroups than this gateway");
            }
        });
    }

    /** With the cluster state. */
    public CompletionStage<RouteDelta> askAboutRun(String node, long run) {
        return meta.askAboutRun(node, run, ClusterState.UNKNOWN.revision());
    }

    public static int partitionsIn(RouteDelta delta) {
        return Homes.partitionsIn(Objects.requireNonNull(delta.clusterState()).features());
    }

    private int ownFilters() {
        synchronized (routes) {
            return routes.size();
        }
    }

    @Override
    public CompletionStage<Void> add(TopicFilter filter) {
        Route begun;
        CompletionStage<Void> sent;
        synchronized (routes) {
            Route known = routes.get(filter);
            if (known != null) {
                known.count++;
                return known.added.thenCompose(done -> restored());
            }
            begun = new Route();
            begun.count = 1;
            routes.put(filter, begun);
            sent = sender.add(filter);
        }
        completeWith(sent, filter, begun);
        return begun.added.thenCompose(done -> restored());
    }

    /** A filter is also deleted if the lease ends while it waits for the other nodes. */
    private CompletionStage<Void> restored() {
        synchronized (routes) {
            return restored;
        }
    }

    private void completeWith(CompletionStage<Void> sent, TopicFilter filter, Route begun) {
        CompletionStage<Void> _ = sent.whenComplete((done, fault) -> {
            if (fault == null) {
                begun.added.complete(null);
            } else {
                synchronized (routes) { // ends the counts of all subscribers that waited for the filter
                    if (routes.remove(filter, begun)) {
                        sendRemove(filter);
                    }
                }
                begun.added.completeExceptionally(fault);
            }
        });
    }

    /**
     * Lets the command of a caller add those filters that this node lacks. They have no subscriber then, so they stay for
     * the grace time, in which {@link #add} needs no command.
     *
     * @param command sends the filters, which may be none; completes when this node's replica has them
     * @return its result. Only {@link #add} waits for the other nodes, which can take as long as a lease
     */
    public <T> CompletionStage<T> addWith(
            List<TopicFilter> filters, Function<List<TopicFilter>, CompletionStage<T>> command) {
        Map<TopicFilter, Route> begun = new LinkedHashMap<>();
        CompletionStage<T> sent;
        synchronized (routes) {
            int characters = 0;
            for (TopicFilter filter : filters) {
                if (graceMillis > 0 && characters < RouteSender.CHARACTERS && !routes.containsKey(filter)) {
                    begun.put(filter, new Route());
                    characters += filter.value().length();
                }
            }
            sent = command.apply(List.copyOf(begun.keySet()));
            routes.putAll(begun);
        }
        if (!begun.isEmpty()) {
            CompletionStage<Void> _ = sent.thenCompose(done -> meta.knownToAll())
                    .whenComplete((known, fault) -> answered(begun, fault == null));
        }
        return sent;
    }

    /**
     * Records the routes that a claim has added to the metadata. Adds a route again if this node may have removed it
     * after the claim.
     *
     * @param sinceNanos before the claim was sent
     */
    public void adopt(List<TopicFilter> filters, Outcome claim, long sinceNanos) {
        Map<TopicFilter, Route> begun = new LinkedHashMap<>();
        List<CompletionStage<Void>> added = new ArrayList<>(1);
        synchronized (routes) {
            for (TopicFilter filter : filters) {
                if (!routes.containsKey(filter)) {
                    begun.put(filter, new Route());
                    if (removedAtNanos[slotOf(filter)] - sinceNanos >= 0) {
                        added.add(sender.add(filter));
                    }
                }
            }
            routes.putAll(begun);
        }
        if (!begun.isEmpty()) {
            added.add(meta.knownToAll(CompletableFuture.completedStage(claim)));
            CompletionStage<Void> _ = Stages.all(added).whenComplete((known, fault) -> answered(begun, fault == null));
        }
    }

    private static int slotOf(TopicFilter filter) {
        return Math.floorMod(filter.value().hashCode(), REMOVAL_SLOTS);
    }

    /** The failure may concern only the caller. Then other subscribers that wait for the filters must not fail. */
    private void answered(Map<TopicFilter, Route> begun, boolean areAdded) {
        begun.forEach((filter, route) -> {
            if (areAdded) {
                route.added.complete(null);
                return;
            }
            CompletionStage<Void> sent;
            synchronized (routes) {
                if (route.count == 0) {
                    endGrace(filter, route, 0);
                    return;
                }
                sent = sender.add(filter);
            }
            completeWith(sent, filter, route);
        });
        if (areAdded) {
            grace.add(() -> begun.forEach((filter, route) -> endGrace(filter, route, 0)));
        }
    }

    /** An unknown filter only causes a warning, because the caller must be able to close its session. */
    @Override
    public void remove(TopicFilter filter) {
        remove(filter, graceMillis > 0);
    }

    @Override
    public void removeForGood(TopicFilter filter) {
        remove(filter, false);
    }

    @Override
    public RouteTable ofSession(Claim claim) {
        return this;
    }

    @Override
    public CompletionStage<Void> afterReplacement() {
        return CompletableFuture.completedStage(null); // one log has both changes
    }

    private void remove(TopicFilter filter, boolean hasGrace) {
        synchronized (routes) {
            Route known = routes.get(filter);
            if (known == null || known.count == 0) {
                LOG.warn("route removed more often than added filter={}", filter);
                return;
            }
            known.count--;
            if (known.count > 0) {
                return;
            }
            int number = ++known.graceNumber;
            if (hasGrace) {
                grace.add(() -> endGrace(filter, known, number));
            } else {
                endGrace(filter, known, number);
            }
        }
    }

    private void endGrace(TopicFilter filter, Route known, int number) {
        synchronized (routes) {
            if (known.count == 0 && known.graceNumber == number && routes.remove(filter, known)) {
                sendRemove(filter);
            }
        }
    }

    /** The caller must hold the lock of {@code routes}. */
    private void sendRemove(TopicFilter filter) {
        if (removing >= MAX_REMOVING) {
            toRemove.add(filter);
            return;
        }
        removing++;
        removedAtNanos[slotOf(filter)] = meta.host().nanos();
        CompletionStage<Void> _ = sender.remove(filter).whenComplete((done, fault) -> {
            if (fault != null && !meta.isClosed()) {
                LOG.debug("route not removed, will be retried filter={}", filter, fault);
                scheduler.after(RETRY_MILLIS, () -> retryRemove(filter));
            }
            synchronized (routes) {
                if (--removing == MAX_REMOVING / 2 && !toRemove.isEmpty() && !meta.isClosed()) {
                    scheduler.after(0, this::removeMore);
                }
            }
        });
    }

    private void removeMore() {
        synchronized (routes) {
            while (removing < MAX_REMOVING && !toRemove.isEmpty()) {
                TopicFilter filter = toRemove.iterator().next();
                toRemove.remove(filter);
                retryRemove(filter);
            }
        }
    }

    private void retryRemove(TopicFilter filter) {
        synchronized (routes) {
            if (!routes.containsKey(filter)) {
                sendRemove(filter);
            }
        }
    }

    /** The metadata has deleted the filters of this node, so their next subscribers wait for {@link #addAllAgain}. */
    public void lost() {
        synchronized (routes) {
            losses++;
            Arrays.fill(removedAtNanos, meta.host().nanos());
            if (restored.isDone()) {
                restored = new CompletableFuture<>();
            }
        }
    }

    /** Adds all filters again after this node lost its lease, because the metadata has deleted them. */
    public void addAllAgain() {
        synchronized (routes) {
            addAgain(List.copyOf(routes.keySet()), losses);
        }
    }

    private void addAgain(List<TopicFilter> filters, int loss) {
        synchronized (routes) {
            List<TopicFilter> wanted =
                    filters.stream().filter(routes::containsKey).toList();
            Map<TopicFilter, CompletableFuture<Void>> added = new LinkedHashMap<>();
            wanted.forEach(filter -> added.put(filter, sender.add(filter).toCompletableFuture()));
            CompletionStage<Void> _ = CompletableFuture.allOf(added.values().toArray(CompletableFuture<?>[]::new))
                    .whenComplete((done, fault) -> {
                        if (fault == null) {
                            addedAgain(loss);
                        } else if (!meta.isClosed()) {
                            List<TopicFilter> failed = wanted.stream()
                                    .filter(filter -> Objects.requireNonNull(added.get(filter))
                                            .isCompletedExceptionally())
                                    .toList();
                            LOG.warn("routes not added again, will be retried count={}", failed.size(), fault);
                            scheduler.after(RETRY_MILLIS, () -> addAgain(failed, loss));
                        }
                    });
        }
    }

    private void addedAgain(int loss) {
        CompletableFuture<Void> awaited;
        synchronized (routes) {
            if (loss != losses) {
                return;
            }
            awaited = restored;
            restored = CompletableFuture.completedFuture(null);
        }
        awaited.complete(null);
    }

    @Override
    public boolean canBeBehind() {
        return !lease.isKept();
    }

    @Override
    public boolean hasAllFilters() {
        return lease.isSureWithRoutes();
    }

    @Override
    public CompletionStage<Boolean> catchUp() {
        return catchUp.request();
    }

    @Override
    public CompletionStage<Void> requireLatest() {
        return catchUp.require();
    }

    @Override
    public CompletionStage<Void> knownToAll() {
        return requireLatest().thenCompose(done -> meta.knownToAll());
    }

    @Override
    public long run() {
        return lease.runWithRoutes();
    }

    @Override
    public CompletionStage<Boolean> hasEnded(String node, long run) {
        return meta.askAboutRun(node, run, Query.RouteChanges.NO_CLUSTER_STATE).thenApply(delta -> !delta.isJoined());
    }

    @Override
    public void keepFiltersWhile(Predicate<String> mayServeClients) {
        replica.keepFiltersWhile(mayServeClients);
    }

    @Override
    public void match(TopicName topic, Consumer<TopicFilter> found) {
        replica.match(topic, found);
    }

    @Override
    public boolean mayHave(TopicFilter filter) {
        return replica.has(filter);
    }

    @Override
    public boolean hasPeer(ClientId client) {
        return replica.hasPeer(client);
    }

    @Override
    public void others(TopicFilter filter, Consumer<String> node) {
        if (!replica.others(filter, node)) {
            allOthers(node);
        }
    }

    @Override
    public void others(ClientId client, Consumer<String> node) {
        if (!replica.others(client, node)) {
            allOthers(node);
        }
    }

    @Override
    public void othersOfUnlisted(Consumer<String> node) {
        if (replica.hasSummaries()) {
            allOthers(node);
        }
    }

    private void allOthers(Consumer<String> node) {
        for (Node each : nodes.living()) {
            if (!each.name().equals(nodes.self())) {
                node.accept(each.name());
            }
        }
    }

    @Override
    public boolean hasSummaries() {
        return replica.hasSummaries();
    }

    @Override
    public boolean knows(TopicName topic) {
        return replica.knows(topic);
    }

    @Override
    public boolean matchIfKnown(TopicName topic, Consumer<TopicFilter> found) {
        return replica.match(topic, false, found);
    }

    @Override
    public boolean knows(TopicFilter filter) {
        return replica.knows(Kind.FILTER, filter.value());
    }

    @Override
    public boolean knows(ClientId client) {
        return replica.knows(Kind.PEER, client.value());
    }

    @Override
    public boolean lists(ClientId client) {
        return replica.lists(client);
    }

    @Override
    public void listen(RouteListener listener) {
        replica.listen(listener);
    }
}
