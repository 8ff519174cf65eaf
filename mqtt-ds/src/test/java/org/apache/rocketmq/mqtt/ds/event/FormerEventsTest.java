// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.event;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.file.FormerList;
import org.apache.rocketmq.mqtt.common.internal.port.Receipts.Outcome;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.DeadLetter;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Disconnected;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Granted;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Refused;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Subscribed;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Unsubscribed;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.ReceiptRequest;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.junit.jupiter.api.Test;

/** Readers of the events of an earlier build find each property, with the same value. Further properties are allowed. */
final class FormerEventsTest {

    private static final Tenant ACME = new Tenant("acme");
    private static final TopicFilter FILTER = new TopicFilter("a/+");
    private static final List<ClientEvent> EVENTS = List.of(
            Events.connected("c", 1),
            Events.takenOver("c", 2),
            Events.of("c", 3, new Disconnected(Events.CONNECTION, "protocol_error", "a detail", null)),
            Events.of(
                    "c",
                    4,
                    new Subscribed(List.of(new Granted(FILTER, Qos.AT_LEAST_ONCE, SubscriptionOptions.NONE)), "user")),
            Events.of("c", 5, new Unsubscribed(List.of(FILTER), "user")),
            Events.of("c", 6, new DeadLetter(new TopicName("a/b"), Qos.AT_LEAST_ONCE, "why")),
            Events.of("c", 7, new Refused("192.0.2.1", "not_authorized", "a detail", 2)),
            Events.connected(ACME.qualify("c"), 8));
    private static final List<Outcome> OUTCOMES = List.of(
            Outcome.ACKNOWLEDGED,
            Outcome.SENT,
            Outcome.EXPIRED,
            Outcome.NO_RECEIVER,
            Outcome.TOO_LARGE,
            Outcome.DEAD_LETTER,
            Outcome.SESSION_ENDED,
            Outcome.TIMEOUT,
            Outcome.refused(135));

    @Test
    void formatsAreKept() throws Exception {
        FormerList.assertKept("events.txt", offered());
    }

    static List<String> offered() throws ReflectiveOperationException {
        List<String> lines = new ArrayList<>();
        for (ClientEvent event : EVENTS) {
            add(
                    event.sequence() + " RocketMQ " + EventJson.typeOf(event),
                    JsonParser.parseString(EventJson.write(event, "g")),
                    lines);
            Object suffix = ofClientTopics("suffix", ClientEvent.Change.class, event.change());
            for (Object payload : (List<?>) ofClientTopics("payloads", ClientEvent.class, event)) {
                add(event.sequence() + " MQTT " + suffix, (JsonObject) payload, lines);
            }
        }
        OUTCOMES.forEach(outcome -> addReceipt("a/b", "c", outcome, lines));
        addReceipt(ACME.qualify("a/b"), ACME.qualify("c"), Outcome.ACKNOWLEDGED, lines);
        return lines.stream().distinct().toList();
    }

    private static void addReceipt(String topic, String client, Outcome outcome, List<String> lines) {
        Message about = new Message(new TopicName(topic), Payload.EMPTY, Qos.AT_LEAST_ONCE, false, null)
                .with(PublishProperties.NONE.withReceipt(new ReceiptRequest("m", "r")));
        Message receipt = ReceiptJson.of(about, new ClientId(client), outcome, Events.TIME, "g");
        add(receipt.topic().value(), JsonParser.parseString(receipt.payload().utf8()), lines);
    }

    /** By reflection, because this class also records the list with an earlier build, in which the methods are private. */
    private static <T> Object ofClientTopics(String name, Class<T> type, T argument)
            throws ReflectiveOperationException {
        Method method = ClientTopics.class.getDeclaredMethod(name, type);
        method.setAccessible(true);
        return method.invoke(null, argument);
    }

    private static void add(String path, JsonElement json, List<String> lines) {
        if (json.isJsonObject()) {
            json.getAsJsonObject().asMap().forEach((name, value) -> add(path + " " + name, value, lines));
        } else if (json.isJsonArray()) {
            json.getAsJsonArray().forEach(item -> add(path + "[]", item, lines));
        } else {
            lines.add(path + " " + json);
        }
    }
}
