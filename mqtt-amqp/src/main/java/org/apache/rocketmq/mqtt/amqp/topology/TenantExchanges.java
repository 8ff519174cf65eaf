// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.topology;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.common.port.RouteTable;

/**
 * Has the {@link Exchanges} of the default tenant, and of each other one from its first use at this gateway until its deletion.
 * Passes each its own notices and requests. Any thread.
 */
public final class TenantExchanges {
    private final Host host;
    private final Bookmarks bookmarks;
    private final PeerSends peerSends;
    private final Router router;
    private final Map<Tenant, Exchanges> inUse = new ConcurrentHashMap<>();

    public TenantExchanges(
            Host host, Bookmarks bookmarks, RouteTable routes, Nodes nodes, Peers peers, Tenants tenants) {
        this.host = host;
        this.bookmarks = bookmarks;
        this.router = new Router(routes, nodes, new ListedBindings());
        this.peerSends = new PeerSends(host, router, peers, this::finishSends);
        routes.listen(new RouteTable.RouteListener() {
            @Override
            public void added(TopicFilter filter) {
                Exchanges changed = Exchanges.isNotice(filter) ? inUse.get(Tenant.of(filter)) : null;
                if (changed != null) {
                    changed.noticeArrived();
                }
                router.listed().count(filter, 1);
                peerSends.routeAdded(filter);
            }

            @Override
            public void removed(TopicFilter filter) {
                router.listed().count(filter, -1);
            }
        });
        tenants.listen(() -> inUse.keySet().removeIf(each -> !each.isDefault() && tenants.find(each) == null));
        var _ = of(Tenant.DEFAULT);
    }

    public Exchanges of(Tenant tenant) {
        Exchanges present = inUse.get(tenant);
        if (present != null) {
            return present;
        }
        Exchanges added =
                inUse.computeIfAbsent(tenant, first -> new Exchanges(first, host, bookmarks, peerSends, router));
        added.refresh(); // only now, so that it misses no notice
        return added;
    }

    /** This gateway has lost its lease, and closes all connections. */
    public void leaseLost() {
        inUse.values().forEach(Exchanges::abandonIfEmpty);
    }

    private CompletionStage<Payload> finishSends(Tenant tenant) {
        Exchanges exchanges = inUse.get(tenant);
        return exchanges == null ? CompletableFuture.completedStage(Payload.EMPTY) : exchanges.finishSends();
    }
}
