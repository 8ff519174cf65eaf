// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Change;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Connected;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Connection;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Disconnected;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Granted;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.MessagesExpired;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.NotSubscribed;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Subscribed;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Successor;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Unsubscribed;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.cs.codec.ReasonCode;
import org.apache.rocketmq.mqtt.cs.session.PendingSubscribe.Request;
import org.apache.rocketmq.mqtt.cs.session.connection.ClientConnection;
import org.apache.rocketmq.mqtt.cs.session.connection.ConnectedClient;
import org.apache.rocketmq.mqtt.cs.session.connection.DisconnectReason;
import org.apache.rocketmq.mqtt.cs.session.connection.Ticket;

/** Reports what happens to one session. Creates no events while they are not used. Event loop only. */
final class SessionEvents {

    /** The metadata may report a client at another node slightly before that node knows it. */
    private static final Duration BEFORE_LOOKUP = Duration.ofMillis(100);

    private final ClientConnection connection;
    private final SessionOwnership ownership;
    private final NodeServices node;
    private final ClientEvents events;

    SessionEvents(ClientConnection connection, SessionOwnership ownership, NodeServices node) {
        this.connection = connection;
        this.ownership = ownership;
        this.node = node;
        this.events = node.ports().events();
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
                subscribedBeforeEnd(subscription);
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
        Future<?> unused =
                connection.schedule(() -> node.events().addWithAddress(event, successor.gateway()), BEFORE_LOOKUP);
    }

    /** To be called with the SUBACK. Leaves out subscriptions that have ended: see {@link #subscribedBeforeEnd}. */
    void subscribed(PendingSubscribe packet) {
        reportFailures(packet);
        if (connection.hasEnded()) {
            return;
        }
        List<Request> granted = new ArrayList<>(packet.requests.size());
        for (Request request : packet.requests) {
            SubscriptionState subscription = request.subscription;
            if (subscription == null) {
                continue;
            }
            if (subscription.unreported == request) {
                subscription.unreported = null;
            }
            if (!subscription.ended && !ReasonCode.isError(request.code)) {
                granted.add(request);
            }
        }
        reportGranted(granted);
    }

    /** Reports a subscription that ends before its SUBACK, so that its start does not follow its end. */
    void subscribedBeforeEnd(SubscriptionState subscription) {
        Request request = subscription.unreported;
        if (request != null) {
            reportGranted(List.of(request));
        }
    }

    private void reportGranted(List<Request> requests) {
        reportStarts(requests);
        if (!requests.isEmpty() && events.areSubscriptionsUsed()) {
            List<Granted> granted = requests.stream()
                    .map(request ->
                            new Granted(request.wanted.filter(), request.wanted.qos(), request.wanted.options()))
                    .toList();
            add(new Subscribed(granted, connection.client().person().user()));
        }
    }

    /** The client is not to blame for these, so an operator must know. */
    private void reportFailures(PendingSubscribe packet) {
        for (Request request : packet.requests) {
            if (request.code == ReasonCode.UNSPECIFIED_ERROR) {
                notSubscribed(request);
            }
        }
    }

    void notSubscribed(Request request) {
        node.meters().subscriptionsFailed.increment();
        if (events.areUsed()) {
            events.notSubscribed(event(new NotSubscribed(request.wanted.filter())));
        }
    }

    void messagesExpired(MessagesExpired expired) {
        if (events.areUsed()) {
            events.messagesExpired(event(expired));
        }
    }

    private void reportStarts(List<Request> requests) {
        if (!events.areUsed()) {
            return;
        }
        for (Request request : requests) {
            SubscriptionState subscription = request.subscription;
            if (request.isNew && subscription != null && subscription.delivery != null) {
                events.subscriptionStarted(
                        connection.client().id(),
                        connection.client().isStored(),
                        subscription.filter,
                        subscription.delivery.start());
            }
        }
    }

    /** Also for a resumed session, so that the gateways know all clients that may have got messages of the group. */
    void joinsGroup(TopicFilter shared) {
        if (events.areUsed()) {
            events.subscriptionStarted(
                    connection.client().id(), connection.client().isStored(), shared, StartPoint.EARLIEST);
        }
    }

    /** Most clients repeat their subscriptions unchanged, which is not reported. */
    void replaced(Subscription before, Subscription after) {
        boolean isChanged = before.qos() != after.qos()
                || before.options().noLocal() != after.options().noLocal();
        if (isChanged && events.areUsed()) {
            events.subscriptionChanged(
                    connection.client().id(), connection.client().isStored(), after.filter());
        }
    }

    /** @param codes reason codes of the UNSUBACK, one for each filter */
    void unsubscribed(List<TopicFilter> filters, List<Integer> codes) {
        if (!events.areUsed()) {
            return;
        }
        List<TopicFilter> ended = new ArrayList<>(filters.size());
        for (int i = 0; i < filters.size(); i++) {
            if (codes.get(i) == ReasonCode.SUCCESS) {
                ended.add(filters.get(i));
            }
        }
        ended.forEach(each -> events.subscriptionEnded(
                connection.client().id(), connection.client().isStored(), each));
        if (!ended.isEmpty() && events.areSubscriptionsUsed()) {
            add(new Unsubscribed(ended, connection.client().person().user()));
        }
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
