// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.Collection;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Change;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Connected;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Connection;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Disconnected;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Successor;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.cs.session.connection.ClientConnection;
import org.apache.rocketmq.mqtt.cs.session.connection.ConnectedClient;
import org.apache.rocketmq.mqtt.cs.session.connection.DisconnectReason;
import org.apache.rocketmq.mqtt.cs.session.connection.Ticket;
import org.apache.rocketmq.mqtt.cs.session.subscribe.SubscriptionEvents;
import org.apache.rocketmq.mqtt.cs.session.subscribe.SubscriptionState;

/** Reports what happens to one session. Creates no events while they are not used. Event loop only. */
final class SessionEvents {

    /** The metadata may report a client at another node slightly before that node knows it. */
    private static final Duration BEFORE_LOOKUP = Duration.ofMillis(100);

    final SubscriptionEvents ofSubscriptions;

    private final ClientConnection connection;
    private final SessionOwnership ownership;
    private final NodeServices node;
    private final ClientEvents events;

    SessionEvents(ClientConnection connection, SessionOwnership ownership, NodeServices node) {
        this.connection = connection;
        this.ownership = ownership;
        this.node = node;
        this.events = node.ports().events();
        this.ofSubscriptions = new SubscriptionEvents(connection, events, node.meters().subscriptions, this::event);
    }

    void arrived(Ticket.Events earlier) {
        count(1);
        node.events().continueAfter(earlier, ownership.slot());
    }

    void left() {
        count(-1);
    }

    private void count(int change) {
        if (connection.client().isStored()) {
            node.events().stored.add(change);
        }
    }

    void connected() {
        count(1);
        if (events.areUsed()) {
            add(new Connected(describeConnection()));
        }
    }

    void disconnected(DisconnectReason reason, String detail, Collection<SubscriptionState> subscriptions) {
        count(-1);
        if (!events.areUsed()) {
            return;
        }
        for (SubscriptionState subscription : subscriptions) {
            if (subscription.isDelivering()) { // a stored session keeps it, even without the SUBACK
                ofSubscriptions.subscribedBeforeEnd(subscription);
            }
        }
        Successor successor = reason == DisconnectReason.TAKEN_OVER ? ownership.slot().successor : null;
        if (successor == null || successor.gateway().isEmpty()) {
            Successor here = successor == null
                    ? null
                    : new Successor(node.ports().nodes().self(), successor.address());
            add(new Disconnected(describeConnection(), reason.tag(), detail, here));
            return;
        }
        ClientEvent event = event(new Disconnected(describeConnection(), reason.tag(), detail, successor));
        Future<?> _ =
                connection.schedule(() -> node.events().addWithAddress(event, successor.gateway()), BEFORE_LOOKUP);
    }

    /** @param from the first messages that the client gets if they are sent to it */
    void storedSessionStarted(StartPoint from) {
        if (events.areUsed()) {
            events.sessionStarted(connection.client().id(), from);
        }
    }

    private void add(Change change) {
        events.add(event(change));
    }

    private ClientEvent event(Change change) {
        return node.events().event(ownership.slot(), change);
    }

    private Connection describeConnection() {
        ConnectedClient client = connection.client();
        long longestExpirySeconds = node.settings().sessionExpiry().toSeconds();
        return new Connection(
                client.person().user(),
                client.person().address(),
                ownership.slot().localPort(),
                client.dialect().version(),
                client.keepAliveSeconds(),
                ownership.cleanStart,
                ownership.expirySeconds == ClaimRequest.LONGEST ? longestExpirySeconds : ownership.expirySeconds,
                ownership.slot().connectedAtMillis);
    }
}
