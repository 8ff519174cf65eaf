// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.common.internal.port.SessionRoutes;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.cs.SessionOwner;
import org.apache.rocketmq.mqtt.cs.deliver.SessionDelivery;
import org.apache.rocketmq.mqtt.cs.persist.SessionWriter;
import org.apache.rocketmq.mqtt.cs.session.connection.ClientConnection;
import org.apache.rocketmq.mqtt.cs.session.connection.ConnectedClient;

/** What the subscriptions of one client use of their session and their gateway. Event loop only. */
record SubscriptionContext(
        ClientConnection connection,
        SessionOwner owner,
        EventLoopServices loop,
        SessionDelivery delivery,
        SessionWriter writer,
        SessionEvents events,
        Claim claim) {

    LightQueues queues() {
        return loop.node().ports().queues();
    }

    RouteTable routes() {
        return loop.node().ports().routes();
    }

    /** Where the session adds and removes its routes. */
    RouteTable ownRoutes() {
        return SessionRoutes.of(routes(), claim);
    }

    SubscribeChecks checks() {
        return loop.node().subscribeChecks();
    }

    SessionMeters meters() {
        return loop.node().meters();
    }

    Quotas quotas() {
        return loop.node().devices().quotas();
    }

    ConnectedClient client() {
        return connection.client();
    }
}
