// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.channel.ChannelHandler;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.EventExecutor;
import java.util.Collection;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.backlog.Count;
import org.apache.rocketmq.mqtt.common.internal.backlog.Unread;
import org.apache.rocketmq.mqtt.common.internal.port.LocalSubscriptions;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.ConnectedClients;
import org.apache.rocketmq.mqtt.cs.session.publish.PublishRate;
import org.apache.rocketmq.mqtt.cs.session.subscribe.SubscriptionState;
import org.jspecify.annotations.Nullable;

/** What operators see of a connected client, in any protocol. Its event loop only, except for {@link #person}. */
interface ClientView {
    /** Of a connection of another protocol than MQTT. */
    AttributeKey<ClientView> OF_SERVICE = AttributeKey.valueOf(ClientView.class, "service");

    /** The handler of an MQTT session, which keeps no view in memory. Any thread. */
    interface Source extends ChannelHandler {
        ClientView view();

        EventExecutor executor();
    }

    Person person();

    /** As the access rules see the client. */
    default Person login() {
        return person();
    }

    ConnectedClients.Connection connection();

    ConnectedClients.Details details();

    LocalSubscriptions.Traffic traffic();

    /** Null until the client publishes. */
    @Nullable
    PublishRate rate();

    /** A quick estimate of {@link #unread}. */
    default long backlog() {
        return 0;
    }

    /** Messages that wait for the client alone. */
    default Unread unread() {
        return Unread.of(Count.ZERO);
    }

    default Collection<SubscriptionState> subscriptions() {
        return List.of();
    }

    default @Nullable SubscriptionState subscription(TopicFilter filter) {
        return null;
    }
}
