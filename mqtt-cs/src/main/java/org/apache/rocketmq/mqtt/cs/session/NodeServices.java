// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.port.DevicePorts;
import org.apache.rocketmq.mqtt.common.internal.store.PublishStore;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.Observation;
import org.apache.rocketmq.mqtt.cs.Ports;
import org.apache.rocketmq.mqtt.cs.access.AutoSubscriptions;
import org.apache.rocketmq.mqtt.cs.access.LateChecks;
import org.apache.rocketmq.mqtt.cs.access.Permissions;
import org.apache.rocketmq.mqtt.cs.deliver.DeliveryMeters;
import org.apache.rocketmq.mqtt.cs.group.SharedGroups;
import org.apache.rocketmq.mqtt.cs.guard.ConnectionLimiter;
import org.apache.rocketmq.mqtt.cs.guard.OverloadMonitor;
import org.apache.rocketmq.mqtt.cs.guard.TenantRates;
import org.apache.rocketmq.mqtt.cs.memory.MessageCache;
import org.apache.rocketmq.mqtt.cs.queue.QueueRequests;
import org.apache.rocketmq.mqtt.cs.session.publish.LeaseWaiters;
import org.apache.rocketmq.mqtt.cs.session.publish.PublishServices;
import org.apache.rocketmq.mqtt.cs.session.subscribe.SubscribeChecks;
import org.apache.rocketmq.mqtt.cs.session.subscribe.SubscriptionContext;
import org.apache.rocketmq.mqtt.cs.session.subscribe.SubscriptionMemory;

/** What the sessions of a node share. Safe for any thread. */
public record NodeServices(
        Host host,
        ConnectSettings settings,
        Ports ports,
        DevicePorts devices,
        AutoSubscriptions autoSubscriptions,
        PublishStore store,
        Permissions permissions,
        SessionMeters meters,
        DeliveryMeters deliveryMeters,
        MessageCache cache,
        ConnectionRegistry registry,
        SharedGroups groups,
        Takeovers takeovers,
        WillPublisher wills,
        LeaseWaiters leaseWaiters,
        PendingWrites pendingWrites,
        ConnectionLimiter connectionLimiter,
        OverloadMonitor overload,
        SubscriptionContext.Shared subscriptions,
        PublishServices publishing,
        Succession succession,
        ReservedIds reservedIds,
        SessionSurvey survey,
        Rechecks rechecks,
        NodeEvents events,
        Observation observer,
        TenantRates rates) {

    public static NodeServices of(
            Host host,
            ConnectSettings settings,
            Ports ports,
            DevicePorts devices,
            AutoSubscriptions autoSubscriptions) {
        SessionMeters meters = new SessionMeters(host, ports.meters());
        PendingWrites pendingWrites = new PendingWrites(meters.writeFailed, host::nanos);
        OverloadMonitor overload = new OverloadMonitor(host, settings.overload(), ports.meters());
        SessionSurvey survey = new SessionSurvey(host);
        Observation observer = new Observation();
        ConnectionLimiter connectionLimiter =
                new ConnectionLimiter(host, settings, ports.meters(), overload::rejectsClients, observer);
        PublishStore store = new PublishStore(
                overload.measure(ports.store()),
                ports.retainedOrder(),
                devices,
                ports.pauses(),
                ports.meters(),
                settings.hasStatistics(),
                host);
        ports.retainedOrder()
                .connect(ports.peers(), ports.nodes(), ports.meters().counter("mqtt_retained_order_given_up"));
        ConnectionRegistry registry = new ConnectionRegistry(host);
        ports.sessions().onLoss(registry::disconnectAll);
        Permissions permissions = new Permissions(
                host, settings.clientLimits(), ports.authorizer(), devices.replies(), ports.events(), ports.meters());
        LateChecks lateChecks = new LateChecks(permissions, ports.authenticator(), devices.tenants(), ports.meters());
        WillPublisher wills =
                new WillPublisher(host, store, lateChecks, ports, registry, pendingWrites, meters.willFailed);
        Takeovers takeovers = new Takeovers(host, ports, registry, wills, settings.takeoverTimeout());
        ports.routes().listen(takeovers);
        SubscribeChecks subscribeChecks = new SubscribeChecks(
                permissions,
                settings.maxSubscriptionsPerClient(),
                new SubscriptionMemory(Runtime.getRuntime().maxMemory() / 2));
        SharedGroups groups =
                new SharedGroups(ports.peers(), ports.nodes(), ports.meters(), QueueRequests::withSession);
        LeaseWaiters leaseWaiters = new LeaseWaiters(host, ports.nodes());
        return new NodeServices(
                host,
                settings,
                ports,
                devices,
                autoSubscriptions,
                store,
                permissions,
                meters,
                new DeliveryMeters(host, ports.meters()),
                new MessageCache(ports.memory(), ports.queues(), devices.replays(), ports.retained(), ports.meters()),
                registry,
                groups,
                takeovers,
                wills,
                leaseWaiters,
                pendingWrites,
                connectionLimiter,
                overload,
                new SubscriptionContext.Shared(
                        host, settings, ports, devices, groups, subscribeChecks, meters.subscriptions),
                new PublishServices(settings, ports, store, permissions, leaseWaiters, meters.publishes, observer),
                new Succession(ports, registry, permissions, subscribeChecks, lateChecks),
                new ReservedIds(ports.authenticator(), ports.authorizer(), permissions),
                survey,
                Rechecks.of(registry, lateChecks, survey, devices.tenants()),
                new NodeEvents(host, ports, registry),
                observer,
                new TenantRates(host, devices.quotas(), devices.tenants()));
    }

    SubscribeChecks subscribeChecks() {
        return subscriptions.checks();
    }

    SessionStore sessions() {
        return ports.sessions();
    }

    /** Whether large sessions are being parked, and the metadata can take them. */
    public boolean isParking() {
        return meters.largeParks.get() > 0 && ports.nodes().isLeaseSure();
    }

    /** Whether a new client should wait for its claim, and not try another node. */
    public boolean expectsMetadata() {
        return leaseWaiters.isSureOrSoon();
    }
}
