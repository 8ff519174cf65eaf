// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.event;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.time.Instant;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Connected;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Connection;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.DeadLetter;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Disconnected;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.MessagesExpired;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.NotSubscribed;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Refused;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Subscribed;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Unsubscribed;
import org.apache.rocketmq.mqtt.common.model.Tenant;

/** The JSON text of an event in the events topic: see docs/guides/events.md. It has local names. */
final class EventJson {

    private EventJson() {}

    /** The value of {@code type}, which is also the tag of the message. */
    static String typeOf(ClientEvent event) {
        return switch (event.change()) {
            case Connected _ -> "connected";
            case Disconnected _ -> "disconnected";
            case Subscribed _ -> "subscribed";
            case Refused _ -> "refused";
            case Unsubscribed _ -> "unsubscribed";
            case DeadLetter _ -> "deadLetter";
            case NotSubscribed _, MessagesExpired _ ->
                throw new IllegalArgumentException("not for publication: " + event);
        };
    }

    /** Unique in the cluster, also without an epoch. */
    static String idOf(ClientEvent event, String gateway) {
        return event.change() instanceof Refused ? event.id() + "-" + gateway : event.id();
    }

    /** @param gateway that reports the event */
    static String write(ClientEvent event, String gateway) {
        JsonObject json = new JsonObject();
        json.addProperty("id", idOf(event, gateway));
        json.addProperty("type", typeOf(event));
        json.addProperty("client", Tenant.local(event.client().value()));
        add(json, Tenant.of(event.client()));
        json.addProperty("epoch", event.epoch());
        json.addProperty("sequence", event.sequence());
        json.addProperty("time", time(event.atMillis()));
        json.addProperty("gateway", gateway);
        switch (event.change()) {
            case Connected connected -> add(json, connected.connection());
            case Disconnected disconnected -> add(json, disconnected);
            case Subscribed subscribed -> add(json, subscribed);
            case Unsubscribed unsubscribed -> {
                JsonArray filters = new JsonArray();
                unsubscribed.filters().forEach(filter -> filters.add(Tenant.local(filter.value())));
                json.add("filters", filters);
            }
            case DeadLetter letter -> {
                json.addProperty("topic", Tenant.local(letter.topic().value()));
                json.addProperty("qos", letter.qos().level());
                json.addProperty("reason", letter.reason());
            }
            case Refused refused -> {
                json.addProperty("address", refused.address());
                add(json, refused);
            }
            case NotSubscribed _, MessagesExpired _ -> {}
        }
        return json.toString();
    }

    static void add(JsonObject json, Tenant tenant) {
        if (!tenant.isDefault()) {
            json.addProperty("tenant", tenant.name());
        }
    }

    static void add(JsonObject json, Refused event) {
        json.addProperty("reason", event.reason());
        if (!event.detail().isEmpty()) {
            json.addProperty("detail", Tenant.localIn(event.detail()));
        }
        json.addProperty("count", event.count());
    }

    private static void add(JsonObject json, Disconnected event) {
        json.addProperty("reason", event.reason());
        if (!event.detail().isEmpty()) {
            json.addProperty("detail", Tenant.localIn(event.detail()));
        }
        if (event.successor() != null) {
            JsonObject successor = new JsonObject();
            successor.addProperty("gateway", event.successor().gateway());
            if (!event.successor().address().isEmpty()) {
                successor.addProperty("address", event.successor().address());
            }
            json.add("takenOverBy", successor);
        }
        add(json, event.connection());
    }

    private static void add(JsonObject json, Connection connection) {
        json.addProperty("user", Tenant.local(connection.user()));
        json.addProperty("address", connection.address());
        json.addProperty("port", connection.port());
        json.addProperty("protocol", connection.protocol());
        json.addProperty("keepAliveSeconds", connection.keepAliveSeconds());
        json.addProperty("cleanStart", connection.cleanStart());
        json.addProperty("sessionExpirySeconds", connection.expirySeconds());
        json.addProperty("connectedAt", time(connection.connectedAtMillis()));
    }

    private static void add(JsonObject json, Subscribed event) {
        JsonArray subscriptions = new JsonArray();
        event.subscriptions().forEach(each -> {
            JsonObject subscription = new JsonObject();
            subscription.addProperty("filter", Tenant.local(each.filter().value()));
            subscription.addProperty("qos", each.qos().level());
            subscriptions.add(subscription);
        });
        json.add("subscriptions", subscriptions);
    }

    private static String time(long millis) {
        return Instant.ofEpochMilli(millis).toString();
    }
}
