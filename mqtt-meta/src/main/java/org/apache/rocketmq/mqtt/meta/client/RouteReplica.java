// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.internal.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.RouteTable.RouteListener;
import org.apache.rocketmq.mqtt.common.topic.FilterIndex;
import org.apache.rocketmq.mqtt.common.topic.SipHash;
import org.apache.rocketmq.mqtt.meta.command.Answer.RouteDelta;
import org.apache.rocketmq.mqtt.meta.command.RouteRow;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's copy of all routes. Reads never wait. The {@link RoutePoller} writes, and listeners are called during a
 * change, one at a time. A filter or client takes about a hundred bytes while it is connected, and otherwise
 * little more than its text.
 */
final class RouteReplica {

    private static final Logger LOG = LoggerFactory.getLogger(RouteReplica.class);

    private final FilterIndex index = new FilterIndex();

    // changed only while holding the lock of this object
    private final RouteOwners filters;
    private final RouteOwners clients;

    // guarded by this
    private final List<RouteListener> listeners = new ArrayList<>();
    private @Nullable Unconfirmed unconfirmed;
    private Predicate<String> mayServeClients = node -> false;

    /** Filters that the metadata has deleted. They stay until none of their nodes may serve clients. */
    private final Set<String> kept = new LinkedHashSet<>();

    private final Set<String> keptFor = new HashSet<>();

    /** Whether a snapshot is complete. Before that, other nodes cannot have missed notifications of this node. */
    private boolean isKnown;

    /** The routes from before the snapshot that is being loaded, as far as they have not come again. */
    private record Unconfirmed(RouteOwners filters, RouteOwners clients) {
        void remove(RouteRow row) {
            (row.kind() == RouteRow.Kind.FILTER ? filters : clients)
                    .set(new RouteRow(row.kind(), row.key(), row.owner(), false));
        }
    }

    /** @param node name of this node */
    RouteReplica(String node, Host host) {

        SipHash hash = new SipHash(host.secrets().nextLong(), host.secrets().nextLong());
        filters = new RouteOwners(RouteRow.Kind.FILTER, node, hash);
        clients = new RouteOwners(RouteRow.Kind.PEER, node, hash);
    }

    void match(TopicName topic, Consumer<TopicFilter> found) {
        index.match(topic, found);
    }

    boolean has(TopicFilter filter) {
        return filters.has(filter.value());
    }

    boolean hasPeer(ClientId client) {
        return clients.has(client.value());
    }

    void others(TopicFilter filter, Consumer<String> node) {
        filters.others(filter.value(), node);
    }

    void others(ClientId client, Consumer<String> node) {
        clients.others(client.value(), node);
    }

    synchronized void listen(RouteListener listener) {
        listeners.add(listener);
        filters.forEachKey(filter -> call(listener, told -> told.added(new TopicFilter(filter))));
    }

    synchronized void keepFiltersWhile(Predicate<String> test) {
        mayServeClients = test;
    }

    /**
     * Applies changes or a page of a snapshot. Changes may come between two pages.
     *
     * @param isFirst whether the answer was requested without a cursor
     */
    synchronized void apply(RouteDelta delta, boolean isFirst) {
        if (delta.isSnapshot() && isFirst) {
            unconfirmed = new Unconfirmed(filters.copy(), clients.copy());
        }
        Unconfirmed former = unconfirmed;
        for (RouteRow row : delta.rows()) {
            keepIfNeeded(row);
            set(row);
            if (former != null) {
                former.remove(row);
            }
        }
        if (former != null && delta.isSnapshot() && delta.next() == null) {
            unconfirmed = null;
            isKnown = true;
            former.filters().forEachRemoval(this::set);
            former.clients().forEachRemoval(this::set);
        }
        if (keptFor.removeIf(mayServeClients.negate()) && keptFor.isEmpty()) {
            kept.forEach(filter -> set(new RouteRow(RouteRow.Kind.FILTER, filter, RouteOwners.KEPT, false)));
            kept.clear();
        }
    }

    private void keepIfNeeded(RouteRow row) {
        if (!row.isPresent()
                && row.kind() == RouteRow.Kind.FILTER
                && filters.isOther(row.owner())
                && mayServeClients.test(row.owner())) {
            keptFor.add(row.owner());
            kept.add(row.key());
            set(new RouteRow(RouteRow.Kind.FILTER, row.key(), RouteOwners.KEPT, true));
        }
    }

    private void set(RouteRow row) {
        boolean isFilter = row.kind() == RouteRow.Kind.FILTER;
        RouteOwners.Change change = (isFilter ? filters : clients).set(row);
        if (change == RouteOwners.Change.KEYS && isFilter) {
            change(new TopicFilter(row.key()), row.isPresent());
        }
        if (isKnown && row.isPresent() && change != RouteOwners.Change.NONE && filters.isOther(row.owner())) {
            call(listener -> {
                if (isFilter) {
                    listener.joined(new TopicFilter(row.key()), row.owner());
                } else {
                    listener.joined(new ClientId(row.key()), row.owner());
                }
            });
        }
    }

    private void change(TopicFilter filter, boolean wanted) {
        if (wanted) {
            index.add(filter);
            call(listener -> listener.added(filter));
        } else {
            index.remove(filter);
            call(listener -> listener.removed(filter));
        }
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
