// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Change;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Connected;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Connection;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Disconnected;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Granted;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.NotSubscribed;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Subscribed;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Successor;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Unsubscribed;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.RetryStore;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.Gauge;
import org.apache.rocketmq.mqtt.cs.Ports;
import org.apache.rocketmq.mqtt.cs.codec.ReasonCode;
import org.apache.rocketmq.mqtt.cs.event.ClientAddresses;
import org.apache.rocketmq.mqtt.cs.event.DeadLetterReporter;
import org.apache.rocketmq.mqtt.cs.session.ConnectionRegistry.ConnectionSlot;
import org.apache.rocketmq.mqtt.cs.session.PendingSubscribe.Request;

/**
 * Reports what happens to the clients of this node. Keeps no state per session, and creates no events while they are not
 * used. The methods with a session must be called on its event loop.
 */
final class SessionEvents {

    /** The metadata may report a client at another node slightly before that node knows it. */
    private static final Duration BEFORE_LOOKUP = Duration.ofMillis(100);

    private final ClientEvents events;
    private final ConnectionRegistry registry;
    private final ClientAddresses addresses;
    private final String self;
    private final long longestExpirySeconds;
    private final AtomicLong sequence = new AtomicLong();
    private final Gauge stored;

    SessionEvents(Ports ports, ConnectionRegistry registry, ConnectSettings settings) {
        this.events = ports.events();
        this.registry = registry;
        this.addresses = new ClientAddresses(ports.peers(), this::addressOf);
        this.self = ports.nodes().self();
        this.longestExpirySeconds = settings.sessionExpiry().toSeconds();
        Meters meters = ports.meters();
        this.stored = new Gauge(meters, "mqtt_connections_stored");
    }

    private String addressOf(ClientId client) {
        ConnectionSlot slot = registry.find(client);
        return slot == null ? "" : slot.address();
    }

    void connected(SessionHandler session) {
        if (session.client.isStored()) {
            stored.up();
        }
        if (events.areUsed()) {
            add(session, new Connected(connection(session)));
        }
    }

    void disconnected(SessionHandler session, DisconnectReason reason, String detail) {
        if (session.client.isStored()) {
            stored.down();
        }
        if (!events.areUsed()) {
            return;
        }
        for (SubscriptionState subscription : session.subscriptions.subscriptions.values()) {
            if (subscription.isDelivering()) { // a stored session keeps it, even without the SUBACK
                subscribedBeforeEnd(session, subscription);
            }
        }
        Successor successor = reason == DisconnectReason.TAKEN_OVER ? session.ownership.slot().successor : null;
        if (successor == null || successor.gateway().isEmpty()) {
            Successor here = successor == null ? null : new Successor(self, successor.address());
            add(session, new Disconnected(connection(session), reason.tag(), detail, here));
            return;
        }
        ClientEvent event = event(session, new Disconnected(connection(session), reason.tag(), detail, successor));
        Future<?> unused = session.schedule(() -> addWithAddress(event, successor.gateway()), BEFORE_LOOKUP);
    }

    private void addWithAddress(ClientEvent event, String gateway) {
        Disconnected change = (Disconnected) event.change();
        CompletionStage<Void> unused = addresses
                .find(event.client(), gateway)
                .thenAccept(address -> events.add(new ClientEvent(
                        event.client(),
                        event.epoch(),
                        event.sequence(),
                        event.atMillis(),
                        new Disconnected(
                                change.connection(),
                                change.reason(),
                                change.detail(),
                                new Successor(gateway, address)))));
    }

    /** To be called with the SUBACK. Leaves out subscriptions that have ended: see {@link #subscribedBeforeEnd}. */
    void subscribed(SessionHandler session, PendingSubscribe packet) {
        reportFailures(session, packet);
        if (session.hasEnded()) {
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
        reportGranted(session, granted);
    }

    /** Reports a subscription that ends before its SUBACK, so that its start does not follow its end. */
    void subscribedBeforeEnd(SessionHandler session, SubscriptionState subscription) {
        Request request = subscription.unreported;
        if (request != null) {
            reportGranted(session, List.of(request));
        }
    }

    private void reportGranted(SessionHandler session, List<Request> requests) {
        reportStarts(session, requests);
        if (!requests.isEmpty() && events.areSubscriptionsUsed()) {
            List<Granted> granted = requests.stream()
                    .map(request ->
                            new Granted(request.wanted.filter(), request.wanted.qos(), request.wanted.options()))
                    .toList();
            add(session, new Subscribed(granted, session.client.person().user()));
        }
    }

    /** The client is not to blame for these, so an operator must know. */
    private void reportFailures(SessionHandler session, PendingSubscribe packet) {
        for (Request request : packet.requests) {
            if (request.code == ReasonCode.UNSPECIFIED_ERROR) {
                notSubscribed(session, request);
            }
        }
    }

    void notSubscribed(SessionHandler session, Request request) {
        session.node.meters().subscriptionsFailed.increment();
        if (events.areUsed()) {
            events.notSubscribed(event(session, new NotSubscribed(request.wanted.filter())));
        }
    }

    private void reportStarts(SessionHandler session, List<Request> requests) {
        if (!events.areUsed()) {
            return;
        }
        for (Request request : requests) {
            SubscriptionState subscription = request.subscription;
            if (request.isNew && subscription != null && subscription.delivery != null) {
                events.subscriptionStarted(
                        session.client.id(),
                        session.client.isStored(),
                        subscription.filter,
                        subscription.delivery.start());
            }
        }
    }

    /** Most clients repeat their subscriptions unchanged, which is not reported. */
    void replaced(SessionHandler session, Subscription before, Subscription after) {
        boolean isChanged = before.qos() != after.qos()
                || before.options().noLocal() != after.options().noLocal();
        if (isChanged && events.areUsed()) {
            events.subscriptionChanged(session.client.id(), session.client.isStored(), after.filter());
        }
    }

    /** @param codes reason codes of the UNSUBACK, one for each filter */
    void unsubscribed(SessionHandler session, List<TopicFilter> filters, List<Integer> codes) {
        if (!events.areUsed()) {
            return;
        }
        List<TopicFilter> ended = new ArrayList<>(filters.size());
        for (int i = 0; i < filters.size(); i++) {
            if (codes.get(i) == ReasonCode.SUCCESS) {
                ended.add(filters.get(i));
            }
        }
        ended.forEach(each -> events.subscriptionEnded(session.client.id(), session.client.isStored(), each));
        if (!ended.isEmpty() && events.areSubscriptionsUsed()) {
            add(session, new Unsubscribed(ended, session.client.person().user()));
        }
    }

    /** @param from the first messages that the client gets if they are sent to it */
    void storedSessionStarted(SessionHandler session, StartPoint from) {
        if (events.areUsed()) {
            events.sessionStarted(session.client.id(), from);
        }
    }

    /** The same store, which also reports dead letters. */
    RetryStore reporting(RetryStore store) {
        return new DeadLetterReporter(store, (client, letter) -> {
            ConnectionSlot slot = events.areUsed() ? registry.find(client) : null;
            if (slot != null) {
                events.add(event(slot, letter));
            }
        });
    }

    private void add(SessionHandler session, Change change) {
        events.add(event(session, change));
    }

    private ClientEvent event(SessionHandler session, Change change) {
        return event(session.ownership.slot(), change);
    }

    private ClientEvent event(ConnectionSlot slot, Change change) {
        return new ClientEvent(
                slot.claim().client(),
                slot.claim().epoch(),
                sequence.incrementAndGet(),
                System.currentTimeMillis(),
                change);
    }

    private Connection connection(SessionHandler session) {
        ConnectedClient client = session.client;
        SessionOwnership ownership = session.ownership;
        return new Connection(
                client.person().user(),
                client.person().address(),
                session.channel.localAddress() instanceof InetSocketAddress local ? local.getPort() : 0,
                client.dialect().version(),
                client.keepAliveSeconds(),
                ownership.cleanStart,
                ownership.expirySeconds == ClaimRequest.LONGEST ? longestExpirySeconds : ownership.expirySeconds,
                ownership.slot().connectedAtMillis);
    }
}
