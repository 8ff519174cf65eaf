// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import java.util.Collection;
import org.apache.rocketmq.mqtt.common.internal.backlog.Unread;
import org.apache.rocketmq.mqtt.common.internal.port.LocalSubscriptions;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.ConnectedClients;
import org.apache.rocketmq.mqtt.cs.deliver.DeliveryReport;
import org.apache.rocketmq.mqtt.cs.session.ConnectionRegistry.ConnectionSlot;
import org.apache.rocketmq.mqtt.cs.session.connection.ConnectedClient;
import org.apache.rocketmq.mqtt.cs.session.publish.PublishRate;
import org.apache.rocketmq.mqtt.cs.session.subscribe.SubscriptionState;
import org.jspecify.annotations.Nullable;

/** Shows the session of an MQTT client to operators. */
record MqttClientView(ConnectionSlot slot, Session session) implements ClientView {
    @Override
    public Person person() {
        return session.client().person();
    }

    @Override
    public ConnectedClients.Connection connection() {
        ConnectedClient client = session.client();
        return new ConnectedClients.Connection(
                client.id(),
                slot.firstEpoch,
                client.isStored(),
                slot.connectedAtMillis,
                person().address(),
                person().user(),
                client.dialect().version(),
                client.keepAliveSeconds(),
                DeliveryReport.inflightCount(session.delivery),
                backlog());
    }

    @Override
    public ConnectedClients.Details details() {
        return new ConnectedClients.Details(
                connection(),
                subscriptions().stream().map(MqttClientView::subscribed).toList(),
                DeliveryReport.inflight(session.delivery),
                DeliveryReport.sentAtMillis(session.delivery),
                DeliveryReport.positions(session.delivery));
    }

    private static ConnectedClients.Subscribed subscribed(SubscriptionState subscription) {
        return new ConnectedClients.Subscribed(
                subscription.filter,
                subscription.wanted.qos(),
                subscription.delivery == null ? -1 : subscription.delivery.backlog(),
                subscription.wanted.options());
    }

    @Override
    public LocalSubscriptions.Traffic traffic() {
        PublishRate published = rate();
        return new LocalSubscriptions.Traffic(
                published == null ? 0 : published.totalMessages(),
                published == null ? 0 : published.totalPayloadBytes(),
                DeliveryReport.sentMessages(session.delivery),
                DeliveryReport.sentPayloadBytes(session.delivery),
                slot.firstEpoch != slot.claim().epoch());
    }

    @Override
    public @Nullable PublishRate rate() {
        return session.publishes.rate();
    }

    @Override
    public long backlog() {
        return session.delivery.backlog();
    }

    @Override
    public Unread unread() {
        return DeliveryReport.unread(session.delivery);
    }

    @Override
    public Collection<SubscriptionState> subscriptions() {
        return session.subscriptions.all();
    }

    @Override
    public @Nullable SubscriptionState subscription(TopicFilter filter) {
        return session.subscriptions.find(filter);
    }
}
