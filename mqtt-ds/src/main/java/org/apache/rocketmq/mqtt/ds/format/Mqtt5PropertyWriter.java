// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.format;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.jspecify.annotations.Nullable;

/** Adds the MQTT 5.0 properties of one message to its RocketMQ properties, and collects those that do not fit. */
final class Mqtt5PropertyWriter {

    /**
     * UTF-8 bytes of all properties, without the names of light queues and their offsets (up to 20,100 bytes), the digest
     * and what brokers add. RocketMQ allows 32,767 bytes.
     */
    private static final int MOST_BYTES = 11_500;

    private static final byte[] NOTHING = {};

    private final Map<String, String> properties;
    private final JsonObject others = new JsonObject();
    private int room;

    private Mqtt5PropertyWriter(Map<String, String> properties) {
        this.properties = properties;
        this.room = MOST_BYTES;
        properties.forEach((name, value) -> room -= size(name, value));
        String topic = properties.get(MessageProperties.TOPIC);
        room -= topic == null ? 0 : size(MessageConst.PROPERTY_KEYS, topic); // the key in compaction topics
    }

    /** @param to has all other properties already, but not the names of light queues
     *  @return a JSON object for the body with the properties that do not fit; empty if there are none
     */
    static byte[] write(PublishProperties from, Map<String, String> to) {
        if (from.equals(PublishProperties.NONE)) {
            return NOTHING;
        }
        Mqtt5PropertyWriter writer = new Mqtt5PropertyWriter(to);
        writer.write(from);
        return writer.others.size() == 0 ? NOTHING : writer.others.toString().getBytes(StandardCharsets.UTF_8);
    }

    private void write(PublishProperties from) {
        if (from.expiresAtMillis() != 0) {
            put(MessageProperties.EXPIRES_AT, Long.toString(from.expiresAtMillis()));
        }
        Long own = from.ownExpiresAtMillis();
        if (own != null) {
            put(MessageProperties.OWN_EXPIRES_AT, own.toString());
        }
        if (from.hasPayloadFormat()) {
            put(MessageProperties.PAYLOAD_FORMAT, from.isText() ? "1" : "0");
        }
        if (from.contentType() != null) {
            put(MessageProperties.CONTENT_TYPE, from.contentType());
        }
        if (from.responseTopic() != null) {
            put(MessageProperties.RESPONSE_TOPIC, from.responseTopic().value());
        }
        Payload correlation = from.correlationData();
        if (correlation != null) {
            put(MessageProperties.CORRELATION, Base64.getEncoder().encodeToString(correlation.bytes()));
        }
        if (!from.userProperties().isEmpty()) {
            JsonArray pairs = new JsonArray();
            from.userProperties().forEach(each -> pairs.add(pair(each)));
            if (!fits(MessageProperties.USER_PROPERTIES, pairs.toString())) {
                others.add(MessageProperties.USER_PROPERTIES, pairs);
            }
        }
        addCopies(from, correlation == null ? null : keyOf(correlation.bytes()));
    }

    /** For searches and filters of services. They are left out if there is no room. */
    private void addCopies(PublishProperties from, @Nullable String key) {
        boolean unused = key != null && fits(MessageConst.PROPERTY_KEYS, key);
        for (UserProperty each : from.userProperties()) {
            if (PlainNames.isFree(each.name()) && !properties.containsKey(each.name())) {
                unused = fits(each.name(), each.value());
            }
        }
    }

    private static JsonArray pair(UserProperty property) {
        JsonArray pair = new JsonArray(2);
        pair.add(property.name());
        pair.add(property.value());
        return pair;
    }

    private void put(String name, String value) {
        if (!fits(name, value)) {
            others.addProperty(name, value);
        }
    }

    /** Adds a property if RocketMQ can hold it. Control characters separate properties, and empty ones disappear. */
    private boolean fits(String name, String value) {
        if (value.isEmpty() || value.length() > room || value.chars().anyMatch(Character::isISOControl)) {
            return false;
        }
        int size = size(name, value);
        if (size > room) {
            return false;
        }
        room -= size;
        properties.put(name, value);
        return true;
    }

    private static int size(String name, String value) {
        return name.length() + value.getBytes(StandardCharsets.UTF_8).length + 2;
    }

    /** The correlation data as a key by which RocketMQ finds the message; null if it is not printable. */
    private static @Nullable String keyOf(byte[] correlation) {
        for (byte b : correlation) {
            if (b <= ' ' || b == 0x7F) { // RocketMQ separates keys by spaces
                return null;
            }
        }
        return new String(correlation, StandardCharsets.US_ASCII);
    }
}
