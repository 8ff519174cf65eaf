// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.subscribe;

import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.port.DevicePorts;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.Ports;
import org.apache.rocketmq.mqtt.cs.SessionOwner;
import org.apache.rocketmq.mqtt.cs.deliver.SessionDelivery;
import org.apache.rocketmq.mqtt.cs.group.GroupServices;
import org.apache.rocketmq.mqtt.cs.group.SharedGroups;
import org.apache.rocketmq.mqtt.cs.persist.SessionWriter;
import org.apache.rocketmq.mqtt.cs.session.connection.ClientConnection;
import org.apache.rocketmq.mqtt.cs.session.connection.ConnectedClient;

/** What the subscriptions of one client use of their session and their gateway. Event loop only. */
public record SubscriptionContext(
        ClientConnection connection,
        SessionOwner owner,
        Shared node,
        Supplier<GroupServices> forGroups,
        SessionDelivery delivery,
        SessionWriter writer,
        SubscriptionEvents events,
        Claim claim) {

    /** What the subscriptions of all clients of a gateway share. Safe for any thread. */
    public record Shared(
            Host host,
            ConnectSettings settings,
            Ports ports,
            DevicePorts devices,
            SharedGroups groups,
            SubscribeChecks checks,
            SubscriptionMeters meters) {}

    LightQueues queues() {
        return node.ports().queues();
    }

    RouteTable routes() {
        return node.ports().routes();
    }

    /** Where the session adds and removes its routes. */
    RouteTable ownRoutes() {
        return routes().ofSession(claim);
    }

    SubscribeChecks checks() {
        return node.checks();
    }

    SubscriptionMeters meters() {
        return node.meters();
    }

    Quotas quotas() {
        return node.devices().quotas();
    }

    ConnectedClient client() {
        return connection.client();
    }
}
