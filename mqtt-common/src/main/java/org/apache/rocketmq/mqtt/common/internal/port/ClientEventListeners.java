// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.port;

import java.util.List;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;

/** Passes each event to all listeners, in their order. Safe for any thread. */
public record ClientEventListeners(List<ClientEvents> listeners) implements ClientEvents {

    public static ClientEventListeners of(ClientEvents... listeners) {
        return new ClientEventListeners(List.of(listeners));
    }

    @Override
    public boolean areUsed() {
        return listeners.stream().anyMatch(ClientEvents::areUsed);
    }

    @Override
    public boolean areSubscriptionsUsed() {
        return listeners.stream().anyMatch(ClientEvents::areSubscriptionsUsed);
    }

    @Override
    public void add(ClientEvent event) {
        listeners.forEach(listener -> listener.add(event));
    }

    @Override
    public void notSubscribed(ClientEvent event) {
        listeners.forEach(listener -> listener.notSubscribed(event));
    }

    @Override
    public void messagesExpired(ClientEvent event) {
        listeners.forEach(listener -> listener.messagesExpired(event));
    }

    @Override
    public void subscriptionStarted(ClientId client, boolean isStored, TopicFilter filter, StartPoint from) {
        listeners.forEach(listener -> listener.subscriptionStarted(client, isStored, filter, from));
    }

    @Override
    public void subscriptionStarted(ClientId client, TopicFilter filter, StartPoint from) {
        listeners.forEach(listener -> listener.subscriptionStarted(client, filter, from));
    }

    @Override
    public void subscriptionChanged(ClientId client, boolean isStored, TopicFilter filter) {
        listeners.forEach(listener -> listener.subscriptionChanged(client, isStored, filter));
    }

    @Override
    public void subscriptionEnded(ClientId client, boolean isStored, TopicFilter filter) {
        listeners.forEach(listener -> listener.subscriptionEnded(client, isStored, filter));
    }

    @Override
    public void sessionStarted(ClientId client, StartPoint from) {
        listeners.forEach(listener -> listener.sessionStarted(client, from));
    }

    @Override
    public void denied(Authorizer.Person client, String action, String topic, Qos qos) {
        listeners.forEach(listener -> listener.denied(client, action, topic, qos));
    }

    @Override
    public void slowed(ClientId client, String limit) {
        listeners.forEach(listener -> listener.slowed(client, limit));
    }
}
