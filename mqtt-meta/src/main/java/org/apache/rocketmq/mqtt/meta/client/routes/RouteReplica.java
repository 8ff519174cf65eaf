// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.routes;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.LeadingSlash;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.RouteLookup;
import org.apache.rocketmq.mqtt.common.port.RouteTable.RouteListener;
import org.apache.rocketmq.mqtt.common.topic.FilterIndex;
import org.apache.rocketmq.mqtt.common.topic.SipHash;
import org.apache.rocketmq.mqtt.meta.command.Answer.RouteDelta;
import org.apache.rocketmq.mqtt.meta.command.RouteRow;
import org.apache.rocketmq.mqtt.meta.command.RouteRow.Kind;
import org.apache.rocketmq.mqtt.meta.command.RouteShapes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's copy of the routes. It <em>lists</em> those of branches without a summary, and its own clients. A listed filter
 * or client takes about a hundred bytes while it is connected, and otherwise little more than its text. Of the other routes
 * it has the shapes and a cache, and assumes that an unknown one exists. See ADR 043.
 *
 * <p>Reads never wait. The {@link RoutePoller} writes, and listeners are called during a change, one at a time.
 */
public final class RouteReplica {

    private static final Logger LOG = LoggerFactory.getLogger(RouteReplica.class);

    /** The most listed routes of a branch, and the size of the cache beside one entry for each route of this node. */
    private static final int MOST_ROUTES = 20_000;

    private final String self;
    private final Meters.Counter assumed;
    private final FilterIndex index = new FilterIndex();
    private final RouteCache cache = new RouteCache();
    private volatile int mostRoutes = MOST_ROUTES;
    private volatile Runnable afterChanges = () -> {};
    private volatile Runnable afterGap = () -> {};

    // changed only while holding the lock of this object
    private final RouteOwners filters;
    private final RouteOwners clients;
    private final RouteSummaries summaries = new RouteSummaries();

    // guarded by this
    private final List<RouteListener> listeners = new ArrayList<>();
    private final CrowdedBranches crowded;
    private @Nullable Unconfirmed unconfirmed;
    private Predicate<String> mayServeClients = node -> false;

    /** Filters that the metadata has deleted. They stay until none of their nodes may serve clients. */
    private final Set<String> kept = new LinkedHashSet<>();

    private final Set<String> keptFor = new HashSet<>();

    /** Whether a snapshot is complete. Before that, other nodes cannot have missed notifications of this node. */
    private boolean isKnown;

    /** The rows from before the snapshot that is being loaded, as far as they have not come again. */
    private record Unconfirmed(RouteOwners filters, RouteOwners clients, Set<RouteRow> ofSummaries) {

        void remove(RouteRow row) {
            if (row.kind().isRoute()) {
                (row.kind() == Kind.FILTER ? filters : clients).set(removalOf(row));
            } else {
                ofSummaries.remove(removalOf(row));
            }
        }

        private static RouteRow removalOf(RouteRow row) {
            return new RouteRow(row.kind(), row.key(), row.owner(), false);
        }
    }

    /** @param node name of this node */
    public RouteReplica(String node, Meters meters, Host host) {
        SipHash hash = new SipHash(host.secrets().nextLong(), host.secrets().nextLong());
        self = node;
        filters = new RouteOwners(Kind.FILTER, node, hash);
        clients = new RouteOwners(Kind.PEER, node, hash);
        crowded = new CrowdedBranches(hash);
        assumed = meters.counter("mqtt_meta_routes_assumed");
    }

    public void limit(int most) {
        mostRoutes = most;
    }

    /** @param afterGap called when missed changes have left {@link #questions} that no caller waits for */
    public void onChanges(Runnable afterChanges, Runnable afterGap) {
        this.afterChanges = afterChanges;
        this.afterGap = afterGap;
    }

    public void match(TopicName topic, Consumer<TopicFilter> found) {
        var _ = match(topic, true, found);
    }

    /**
     * At the moment in which a branch gets its summary, a filter can be found twice.
     *
     * @return false if it has stopped at filters that it may not assume
     */
    public boolean match(TopicName topic, boolean mayAssume, Consumer<TopicFilter> found) {
        if (!summaries.covers(topic)) {
            index.match(topic, found);
            if (!summaries.covers(topic)) {
                return true;
            }
        }
        List<String> matching = summaries.candidatesFor(topic);
        if (!mayAssume && !knowsAll(matching)) {
            return false;
        }
        matching.removeIf(filter -> !mayExist(Kind.FILTER, filter));
        matching.forEach(filter -> found.accept(new TopicFilter(filter)));
        index.match(
                topic,
                listed -> { // last, because a filter is kept before it is removed
                    if (!matching.contains(listed.value())) {
                        found.accept(listed);
                    }
                });
        return true;
    }

    private boolean mayExist(Kind kind, String key) {
        List<String> owners = cache.ownersOf(kind, key);
        if (owners == null) {
            assumed.increment();
        }
        return owners == null || !owners.isEmpty();
    }

    /** Does not use the cache, because other nodes may assume the filter. */
    public boolean has(TopicFilter filter) {
        return filters.has(filter.value())
                || (summaries.covers(Kind.FILTER, filter.value()) && summaries.hasShapeOf(filter.value()));
    }

    public boolean hasPeer(ClientId client) {
        return clients.has(client.value())
                || (summaries.covers(Kind.PEER, client.value()) && mayExist(Kind.PEER, client.value()));
    }

    /** @return false if the nodes are not known */
    public boolean others(TopicFilter filter, Consumer<String> node) {
        return others(Kind.FILTER, filter.value(), node);
    }

    /** @return false if the nodes are not known */
    public boolean others(ClientId client, Consumer<String> node) {
        return others(Kind.PEER, client.value(), node);
    }

    private boolean others(Kind kind, String key, Consumer<String> node) {
        if (!summaries.covers(kind, key)) {
            listed(kind).others(key, node);
            if (!summaries.covers(kind, key)) {
                return true;
            }
        }
        List<String> owners = cache.ownersOf(kind, key);
        if (owners == null) {
            return false;
        }
        for (String owner : owners) {
            if (filters.isOther(owner)) {
                node.accept(owner);
            }
        }
        return true;
    }

    private RouteOwners listed(Kind kind) {
        return kind == Kind.FILTER ? filters : clients;
    }

    public boolean hasSummaries() {
        return !summaries.isEmpty();
    }

    /** See {@link RouteLookup#knows(TopicName)}. */
    public boolean knows(TopicName topic) {
        if (summaries.isEmpty()) {
            return true;
        }
        ClientId addressee = topic.addressee();
        boolean knowsAddressee = addressee == null || knows(Kind.PEER, addressee.value());
        return (!summaries.covers(topic) || knowsAll(summaries.candidatesFor(topic))) && knowsAddressee;
    }

    /** Asks for each filter that is not known. */
    private boolean knowsAll(List<String> candidates) {
        boolean knowsAll = true;
        for (String filter : candidates) {
            knowsAll &= cache.knows(Kind.FILTER, filter);
        }
        return knowsAll;
    }

    public boolean knows(Kind kind, String key) {
        return !summaries.covers(kind, key) || cache.knows(kind, key);
    }

    public boolean lists(ClientId client) {
        return clients.has(client.value());
    }

    public List<RouteCache.Entry> questions() {
        return cache.questions();
    }

    /** Not done with an answer, because the callers that wait for it must still find it. */
    public void makeRoom(int ownFilters) {
        cache.shrinkTo((long) mostRoutes + ownFilters + clients.ownRows());
    }

    /** To be called when the changes have reached the revision of the rows. */
    public void answer(List<RouteCache.Entry> questions, List<RouteRow> rows) {
        Map<String, List<RouteRow>> byKey = rows.stream().collect(Collectors.groupingBy(RouteRow::key));
        for (RouteCache.Entry question : questions) {
            cache.answer(
                    question,
                    byKey.getOrDefault(question.key, List.of()).stream()
                            .filter(row -> row.kind() == question.kind)
                            .map(RouteRow::owner)
                            .toList());
            if (question.isRepeated) {
                makeUpFor(question);
            }
        }
    }

    /** Does what the missed changes of a key would have done. */
    private synchronized void makeUpFor(RouteCache.Entry answered) {
        List<String> owners = cache.ownersOf(answered.kind, answered.key);
        if (owners != null) {
            owners.forEach(owner -> listOrReport(new RouteRow(answered.kind, answered.key, owner, true)));
        }
    }

    /** A branch of which too many routes are listed; null if there is none. */
    public synchronized @Nullable String crowdedBranch() {
        return crowded.first(summaries::has);
    }

    public synchronized void listen(RouteListener listener) {
        listeners.add(listener);
        filters.forEachKey(filter -> call(listener, told -> told.added(new TopicFilter(filter))));
        summaries.forEachShape(shape -> call(listener, told -> told.added(forListeners(shape))));
    }

    public synchronized void keepFiltersWhile(Predicate<String> test) {
        mayServeClients = test;
    }

    /**
     * Applies changes or a page of a snapshot. Changes may come between two pages.
     *
     * @param isFirst whether the answer was requested without a cursor
     */
    void apply(RouteDelta delta, boolean isFirst) {
        applyRows(delta, isFirst);
        if (delta.isSnapshot() && delta.next() == null && !cache.questions().isEmpty()) {
            afterGap.run();
        }
        afterChanges.run();
    }

    private synchronized void applyRows(RouteDelta delta, boolean isFirst) {
        if (delta.isSnapshot() && isFirst) {
            unconfirmed = new Unconfirmed(filters.copy(), clients.copy(), summaries.removals());
        }
        Unconfirmed former = unconfirmed;
        for (RouteRow row : delta.rows()) {
            if (!row.kind().isRoute()) {
                setInSummary(row);
            } else if (delta.isSnapshot()) {
                set(row);
            } else {
                follow(row);
            }
            if (former != null) {
                former.remove(row);
            }
        }
        if (former != null && delta.isSnapshot() && delta.next() == null) {
            endSnapshot(former);
        }
        if (keptFor.removeIf(mayServeClients.negate()) && keptFor.isEmpty()) {
            kept.forEach(filter -> set(new RouteRow(Kind.FILTER, filter, RouteOwners.KEPT, false)));
            kept.clear();
        }
    }

    private void endSnapshot(Unconfirmed former) {
        former.ofSummaries().forEach(this::setInSummary);
        // An own client may have connected to another node meanwhile.
        cache.askAgain(isKnown && summaries.has(RouteShapes.CLIENTS) ? clients.own() : List.of());
        unconfirmed = null;
        isKnown = true;
        former.filters().forEachRemoval(this::set);
        former.clients().forEachRemoval(this::set);
        dropSummarized();
    }

    private void follow(RouteRow row) {
        keepIfNeeded(row);
        cache.change(row);
        listOrReport(row);
    }

    /** During a snapshot, all routes are listed: metadata from a backup may lack a summary that this node has. */
    private void listOrReport(RouteRow row) {
        if (!row.isPresent() || unconfirmed != null || isListed(row)) {
            set(row);
        } else if (filters.isOther(row.owner())) {
            joined(row.kind(), row.key(), row.owner());
        }
    }

    private boolean isListed(RouteRow row) {
        return !summaries.covers(row.kind(), row.key())
                || row.owner().equals(row.kind() == Kind.PEER ? self : RouteOwners.KEPT);
    }

    /** Listeners get a shape like a filter, so that they still know which first levels are subscribed. */
    private void setInSummary(RouteRow row) {
        if (!summaries.set(row)) {
            return;
        }
        if (row.kind() == Kind.SHAPE) {
            report(forListeners(row.key()), row.isPresent());
        } else if (unconfirmed == null) {
            dropSummarized();
        }
    }

    /**
     * A shape has lost the level behind a {@link LeadingSlash}, which names the RocketMQ topic. So it stands for any
     * such level. See {@code LeadingSlashStoriesTest#aServiceReachesAFilterThatOtherGatewaysKnowOnlyByItsShape}.
     */
    private static TopicFilter forListeners(String shape) {
        return new TopicFilter(
                LeadingSlash.isIn(shape) ? Tenant.of(shape).qualify(withAnyLevel(Tenant.local(shape))) : shape);
    }

    private static String withAnyLevel(String local) {
        return local.charAt(1) == '#' ? local : "/+" + local.substring(2);
    }

    private void dropSummarized() {
        if (!summaries.isEmpty()) {
            Consumer<RouteRow> drop = removal -> {
                if (!isListed(removal)) {
                    set(removal);
                }
            };
            filters.forEachRemoval(drop);
            clients.forEachRemoval(drop);
        }
    }

    private void keepIfNeeded(RouteRow row) {
        if (!row.isPresent()
                && row.kind() == Kind.FILTER
                && filters.isOther(row.owner())
                && mayServeClients.test(row.owner())) {
            keptFor.add(row.owner());
            kept.add(row.key());
            set(new RouteRow(Kind.FILTER, row.key(), RouteOwners.KEPT, true));
        }
    }

    private void set(RouteRow row) {
        RouteOwners.Change change = listed(row.kind()).set(row);
        if (change == RouteOwners.Change.NONE) {
            return;
        }
        crowded.count(row, mostRoutes);
        if (change == RouteOwners.Change.KEYS && row.kind() == Kind.FILTER) {
            change(new TopicFilter(row.key()), row.isPresent());
        }
        if (isKnown && row.isPresent() && filters.isOther(row.owner())) {
            joined(row.kind(), row.key(), row.owner());
        }
    }

    private void joined(Kind kind, String key, String node) {
        call(listener -> {
            if (kind == Kind.FILTER) {
                listener.joined(new TopicFilter(key), node);
            } else {
                listener.joined(new ClientId(key), node);
            }
        });
    }

    private void change(TopicFilter filter, boolean wanted) {
        if (wanted) {
            index.add(filter);
        } else {
            index.remove(filter);
        }
        report(filter, wanted);
    }

    private void report(TopicFilter filter, boolean isAdded) {
        call(isAdded ? listener -> listener.added(filter) : listener -> listener.removed(filter));
    }

    private void call(Consumer<RouteListener> event) {
        listeners.forEach(listener -> call(listener, event));
    }

    /** Calls a listener. A listener that throws must not affect the others or the index. */
    private static void call(RouteListener listener, Consumer<RouteListener> event) {
        try {
            event.accept(listener);
        } catch (RuntimeException e) {
            LOG.error("route listener failed listener={}", listener, e);
        }
    }
}
