// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.history;

import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Connected;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.DeadLetter;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Disconnected;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.MessagesExpired;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.NotSubscribed;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Refused;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Subscribed;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Successor;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Unsubscribed;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TraceStep;
import org.apache.rocketmq.mqtt.common.model.TraceStep.Kind;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
import org.apache.rocketmq.mqtt.common.port.Tracer;

/** Tells traces what happens to clients. Safe for any thread. */
public record TracedEvents(Tracer tracer) implements ClientEvents {

    @Override
    public boolean areUsed() {
        return tracer.isActive();
    }

    @Override
    public void add(ClientEvent event) {
        if (tracer.isActive()) {
            trace(event);
        }
    }

    private void trace(ClientEvent event) {
        ClientId client = event.client();
        switch (event.change()) {
            case Connected connected -> {
                ClientEvent.Connection connection = connected.connection();
                tracer.add(TraceStep.of(
                        Kind.CONNECTED,
                        client,
                        (connection.protocol().startsWith("AMQP") ? "" : "MQTT ") + connection.protocol() + ", from "
                                + connection.address()));
            }
            case Disconnected disconnected ->
                tracer.add(TraceStep.of(Kind.DISCONNECTED, client, reasonOf(disconnected)));
            case Subscribed subscribed ->
                subscribed
                        .subscriptions()
                        .forEach(each -> tracer.add(TraceStep.of(
                                Kind.SUBSCRIBED, client, each.filter().value(), each.qos(), "")));
            case Unsubscribed unsubscribed ->
                unsubscribed
                        .filters()
                        .forEach(each -> tracer.add(TraceStep.of(Kind.UNSUBSCRIBED, client, each.value(), null, "")));
            case DeadLetter letter ->
                tracer.add(
                        TraceStep.of(Kind.DEAD_LETTER, client, letter.topic().value(), letter.qos(), letter.reason()));
            case NotSubscribed _, MessagesExpired _, Refused _ -> {}
        }
    }

    @Override
    public void notSubscribed(ClientEvent event) {
        if (tracer.isActive() && event.change() instanceof NotSubscribed change) {
            tracer.add(TraceStep.of(
                    Kind.NOT_SUBSCRIBED, event.client(), change.filter().value(), null, ""));
        }
    }

    private static String reasonOf(Disconnected change) {
        Successor successor = change.successor();
        String detail =
                successor == null ? change.detail() : "by " + successor.address() + " at " + successor.gateway();
        return detail.isEmpty() ? change.reason() : change.reason() + ": " + detail;
    }

    @Override
    public void denied(Authorizer.Person client, String action, String topic, Qos qos) {
        if (tracer.isActive()) {
            tracer.add(TraceStep.of(Kind.DENIED, client.client(), topic, qos, action));
        }
    }
}
