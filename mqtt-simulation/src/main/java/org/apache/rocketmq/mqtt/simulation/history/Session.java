// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.history;

import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;

import java.util.ArrayList;
import java.util.List;

/** A session as its client sees it. */
public final class Session {
    public final Profile client;
    public final List<Connection> connections = new ArrayList<>();
    public final List<Subscription> subscriptions = new ArrayList<>();
    public final List<Delivery> deliveries = new ArrayList<>();
    public long ended = NEVER;

    Session(Profile client) {
        this.client = client;
    }

    public void attach(Connection connection) {
        connections.add(connection);
        connection.session = this;
    }

    public Subscription subscribe(String filter, int qos, Connection connection, long now) {
        Subscription subscription = new Subscription(this, filter, qos, connection, now);
        subscriptions.add(subscription);
        return subscription;
    }

    public boolean hasReplay() {
        return subscriptions.stream().anyMatch(subscription -> subscription.type == Subscription.Type.REPLAY);
    }

    public void add(Delivery delivery) {
        deliveries.add(delivery);
        delivery.message.deliveries.add(delivery);
    }
}
