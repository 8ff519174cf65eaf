// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.subscribe;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Change;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Granted;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.MessagesExpired;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.NotSubscribed;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Subscribed;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Unsubscribed;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
import org.apache.rocketmq.mqtt.cs.codec.ReasonCode;
import org.apache.rocketmq.mqtt.cs.session.connection.ClientConnection;
import org.apache.rocketmq.mqtt.cs.session.subscribe.PendingSubscribe.Request;

/** Reports what happens to the subscriptions of one session. Creates no events while they are not used. Event loop only. */
public record SubscriptionEvents(
        ClientConnection connection,
        ClientEvents events,
        SubscriptionMeters meters,
        Function<Change, ClientEvent> toEvent) {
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
    public void subscribedBeforeEnd(SubscriptionState subscription) {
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
            events.add(toEvent.apply(
                    new Subscribed(granted, connection.client().person().user())));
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
        meters.failed.increment();
        if (events.areUsed()) {
            events.notSubscribed(toEvent.apply(new NotSubscribed(request.wanted.filter())));
        }
    }

    public void messagesExpired(MessagesExpired expired) {
        if (events.areUsed()) {
            events.messagesExpired(toEvent.apply(expired));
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
            events.add(toEvent.apply(
                    new Unsubscribed(ended, connection.client().person().user())));
        }
    }
}
