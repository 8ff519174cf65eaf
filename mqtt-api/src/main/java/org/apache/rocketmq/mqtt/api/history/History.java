// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.history;

import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.port.ClientEventListeners;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;

/**
 * What recently happened to the clients of this gateway. Safe for any thread.
 *
 * @param storedSessions of sessions that continue after the connection. Those of the others do not displace them, because
 *     such clients subscribe again whenever they connect
 */
public record History(
        ClientHistory events,
        SubscriptionHistory storedSessions,
        SubscriptionHistory otherSessions,
        PositionMoves moves,
        SessionDeletions deletions,
        Denials denials) {

    /** @param clock milliseconds since 1970 */
    public History(Authorizer authorizer, LongSupplier clock) {
        this(
                new ClientHistory(clock),
                new SubscriptionHistory(clock),
                new SubscriptionHistory(clock),
                new PositionMoves(clock),
                new SessionDeletions(clock),
                new Denials(authorizer, clock));
    }

    /** Hides the events and denials that are older than their tenant. */
    public void follow(Tenants tenants) {
        events.follow(tenants);
        denials.follow(tenants);
    }

    public SubscriptionHistory changesOf(boolean isStored) {
        return isStored ? storedSessions : otherSessions;
    }

    /** Remembers events, and passes them on. */
    public ClientEvents before(ClientEvents next) {
        return ClientEventListeners.of(listener(), next);
    }

    private ClientEvents listener() {
        return new ClientEvents() {
            @Override
            public boolean areUsed() {
                return true;
            }

            @Override
            public boolean areSubscriptionsUsed() {
                return false;
            }

            @Override
            public void add(ClientEvent event) {
                events.add(event);
            }

            @Override
            public void notSubscribed(ClientEvent event) {
                events.add(event);
            }

            @Override
            public void messagesExpired(ClientEvent event) {
                events.add(event);
            }

            @Override
            public void subscriptionStarted(ClientId client, boolean isStored, TopicFilter filter, StartPoint from) {
                changesOf(isStored).started(client, filter, from);
            }

            @Override
            public void subscriptionChanged(ClientId client, boolean isStored, TopicFilter filter) {
                changesOf(isStored).changed(client, filter);
            }

            @Override
            public void subscriptionEnded(ClientId client, boolean isStored, TopicFilter filter) {
                changesOf(isStored).ended(client, filter);
            }

            @Override
            public void sessionStarted(ClientId client, StartPoint from) {
                storedSessions.started(client, null, from);
            }

            @Override
            public void denied(Authorizer.Person client, String action, String topic, Qos qos) {
                denials.add(client, action, topic, qos);
            }

            @Override
            public void slowed(ClientId client, String limit) {
                events.slowed(client, limit);
            }
        };
    }
}
