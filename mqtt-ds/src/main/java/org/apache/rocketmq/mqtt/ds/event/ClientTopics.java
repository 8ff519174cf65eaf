// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.event;

import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Connected;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Connection;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.DeadLetter;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Disconnected;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Granted;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.MessagesExpired;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.NotSubscribed;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Refused;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Subscribed;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Unsubscribed;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SystemTopics;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.RouteTable.RouteListener;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes events of clients to MQTT topics, in the format of EMQX:
 * {@code $SYS/brokers/{gateway}/clients/{client id}/connected}. Only while someone subscribes to them. Any thread.
 */
final class ClientTopics implements EventSink, RouteListener {

    private static final Logger LOG = LoggerFactory.getLogger(ClientTopics.class);

    private static final String SUBSCRIBED = "/subscribed";
    private static final String UNSUBSCRIBED = "/unsubscribed";
    private static final String DEAD_LETTER = "/dead_letter";
    private static final String REFUSED = "/refused";
    static final String RECEIPT = "/receipt";

    private final String self;
    private final SystemMessages messages;
    private final Meters.Counter published;
    private final Meters.Counter failed;
    private final AtomicInteger filters = new AtomicInteger();

    /**
     * Events that go only to filters that end with their name, and the number of these filters. Subscribers of
     * {@code clients/#} expect connects and disconnects only.
     */
    private final Map<String, AtomicInteger> optional = Map.of(
            SUBSCRIBED,
            new AtomicInteger(),
            UNSUBSCRIBED,
            new AtomicInteger(),
            DEAD_LETTER,
            new AtomicInteger(),
            REFUSED,
            new AtomicInteger());

    ClientTopics(String self, SystemMessages messages, Meters meters) {
        this.self = self;
        this.messages = messages;
        this.published = meters.counter("mqtt_client_events", "to", "mqtt");
        this.failed = meters.discard("client_event_refused");
    }

    @Override
    public void added(TopicFilter filter) {
        count(filter.value(), 1);
    }

    @Override
    public void removed(TopicFilter filter) {
        count(filter.value(), -1);
    }

    private void count(String filter, int change) {
        if (SystemTopics.showsClients(filter) && !filter.endsWith(RECEIPT)) {
            filters.addAndGet(change);
            AtomicInteger naming = optional.get(filter.substring(filter.lastIndexOf('/')));
            if (naming != null) {
                naming.addAndGet(change);
            }
        }
    }

    @Override
    public boolean isUsed() {
        return filters.get() > 0;
    }

    @Override
    public CompletionStage<Void> publish(List<ClientEvent> events) {
        return publish(events, self);
    }

    /** @param gateway of the clients */
    CompletionStage<Void> publish(List<ClientEvent> events, String gateway) {
        List<CompletionStage<Void>> stored = new ArrayList<>();
        for (ClientEvent event : events) {
            String suffix = suffix(event.change());
            if (suffix != null && isWanted(suffix)) {
                List<JsonObject> payloads = payloads(event);
                for (int i = 0; i < payloads.size(); i++) {
                    String key = "event-" + EventJson.idOf(event, gateway) + (i == 0 ? "" : "-" + i);
                    stored.add(publish(topicOf(gateway, event.client(), suffix), suffix, payloads.get(i), key));
                }
            }
        }
        return Stages.all(stored);
    }

    private boolean isWanted(String suffix) {
        return optional.getOrDefault(suffix, filters).get() > 0;
    }

    /** The end of the topic; null if the event is not published. */
    private static @Nullable String suffix(ClientEvent.Change change) {
        return switch (change) {
            case Connected _ -> "/connected";
            case Disconnected _ -> "/disconnected";
            case Subscribed _ -> SUBSCRIBED;
            case Unsubscribed _ -> UNSUBSCRIBED;
            case Refused _ -> REFUSED;
            case DeadLetter letter -> {
                // A subscriber that does not acknowledge these events would cause new ones without end.
                String topic = letter.topic().value();
                yield SystemTopics.showsClients(topic) && topic.endsWith(DEAD_LETTER) ? null : DEAD_LETTER;
            }
            case NotSubscribed _, MessagesExpired _ -> null;
        };
    }

    private boolean mayReceive(String filter, String suffix) {
        return SystemTopics.showsClients(filter) && (!optional.containsKey(suffix) || filter.endsWith(suffix));
    }

    /** In the client's tenant. May be too long for a topic. */
    static String topicOf(String gateway, ClientId client, String suffix) {
        String local = Tenant.local(client.value());
        return Tenant.of(client).qualify(SystemTopics.CLIENTS + level(gateway) + "/clients/" + level(local) + suffix);
    }

    private CompletionStage<Void> publish(String topic, String suffix, JsonObject payload, String key) {
        if (TopicName.fault(topic) != null) {
            failed.increment(); // the escaped client id is too long
            return CompletableFuture.completedStage(null);
        }
        return messages.publish(
                        new TopicName(topic),
                        payload.toString(),
                        Qos.AT_LEAST_ONCE,
                        filter -> mayReceive(filter.value(), suffix),
                        key)
                .handle((done, fault) -> {
                    (fault == null ? published : failed).increment();
                    if (fault != null) {
                        LOG.debug("topic={} event is not stored", topic, fault);
                    }
                    return null;
                });
    }

    /** Each filter of a packet has a message of its own. */
    private static List<JsonObject> payloads(ClientEvent event) {
        return switch (event.change()) {
            case Subscribed change ->
                change.subscriptions().stream()
                        .map(each -> ofSubscription(event, change.user(), each))
                        .toList();
            case Unsubscribed change ->
                change.filters().stream()
                        .map(each -> ofFilter(event, change.user(), each))
                        .toList();
            case DeadLetter letter -> {
                JsonObject json = ofTopic(event, letter.topic().value());
                json.addProperty("qos", letter.qos().level());
                json.addProperty("reason", letter.reason());
                yield List.of(json);
            }
            case Connected _, Disconnected _, Refused _ -> List.of(ofConnection(event));
            case NotSubscribed _, MessagesExpired _ -> List.of();
        };
    }

    private static JsonObject ofSubscription(ClientEvent event, String user, Granted granted) {
        JsonObject options = new JsonObject();
        options.addProperty("qos", granted.qos().level());
        options.addProperty("nl", granted.options().noLocal() ? 1 : 0);
        options.addProperty("rap", granted.options().retainAsPublished() ? 1 : 0);
        JsonObject json = ofFilter(event, user, granted.filter());
        json.add("subopts", options);
        return json;
    }

    private static JsonObject ofFilter(ClientEvent event, String user, TopicFilter filter) {
        JsonObject json = ofTopic(event, filter.value());
        json.addProperty("username", Tenant.local(user));
        return json;
    }

    private static JsonObject ofTopic(ClientEvent event, String topic) {
        JsonObject json = new JsonObject();
        json.addProperty("clientid", Tenant.local(event.client().value()));
        json.addProperty("protocol", "mqtt");
        json.addProperty("topic", Tenant.local(topic));
        json.addProperty("ts", event.atMillis());
        json.addProperty("epoch", event.epoch());
        json.addProperty("sequence", event.sequence());
        return json;
    }

    private static JsonObject ofConnection(ClientEvent event) {
        JsonObject json = new JsonObject();
        if (event.change() instanceof Connected connected) {
            add(json, event, connected.connection());
            json.addProperty("keepalive", connected.connection().keepAliveSeconds());
            json.addProperty("clean_start", connected.connection().cleanStart());
            json.addProperty("expiry_interval", connected.connection().expirySeconds());
        } else if (event.change() instanceof Disconnected disconnected) {
            add(json, event, disconnected.connection());
            json.addProperty("reason", reason(disconnected));
            json.addProperty("disconnected_at", event.atMillis());
        } else if (event.change() instanceof Refused refused) {
            json.addProperty("clientid", Tenant.local(event.client().value()));
            json.addProperty("ipaddress", refused.address());
            json.addProperty("protocol", "mqtt");
            json.addProperty("ts", event.atMillis());
            EventJson.add(json, refused);
        }
        return json;
    }

    private static void add(JsonObject json, ClientEvent event, Connection connection) {
        boolean isVersion31 = connection.protocol().equals("3.1");
        json.addProperty("clientid", Tenant.local(event.client().value()));
        json.addProperty("username", Tenant.local(connection.user()));
        json.addProperty("ipaddress", connection.address());
        json.addProperty("sockport", connection.port());
        boolean isAmqp = connection.protocol().startsWith("AMQP");
        json.addProperty("protocol", isAmqp ? "amqp" : "mqtt");
        json.addProperty("proto_name", isAmqp ? "AMQP" : isVersion31 ? "MQIsdp" : "MQTT");
        json.addProperty(
                "proto_ver",
                isAmqp ? 0 : isVersion31 ? 3 : connection.protocol().startsWith("5") ? 5 : 4);
        json.addProperty("connected_at", connection.connectedAtMillis());
        json.addProperty("ts", event.atMillis());
        json.addProperty("epoch", event.epoch());
        json.addProperty("sequence", event.sequence());
    }

    /** The reason as EMQX names it. Reasons that only this gateway has keep their names. */
    private static String reason(Disconnected event) {
        return switch (event.reason()) {
            case "disconnect", "disconnect_with_will" -> "normal";
            case "keep_alive" -> "keepalive_timeout";
            case "taken_over" -> "takenover";
            case "connection_lost" -> "tcp_closed";
            case "dismissed", "dismissed_without_will", "session_changed" -> "kicked";
            default -> event.reason();
        };
    }

    /** Replaces characters that have a meaning in topics by {@code %XX}, as in a URL. */
    private static String level(String name) {
        StringBuilder level = new StringBuilder(name.length());
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (c == '/' || c == '+' || c == '#' || c == '%') {
                level.append('%').append(Integer.toHexString(c).toUpperCase(Locale.ROOT));
            } else {
                level.append(c);
            }
        }
        return level.toString();
    }
}
