// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.mapping;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.rabbitmq.client.AMQP.BasicProperties;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.common.internal.topic.AmqpProperty;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.MqttText;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/** The logins and messages of the service SDK of ApsaraMQ for MQTT, {@code com.alibaba.mqtt:server-sdk}. */
public final class ApsaraMapping {

    private static final String USER_PROPERTIES = "mqtt5UserProperty";
    private static final Pattern BASE64 =
            Pattern.compile("([A-Za-z0-9+/]{4}){1,250}([A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?");
    private static final Pattern SECONDS = Pattern.compile("[0-9]{1,9}");

    /** Four texts of this length, with three bytes for each character, fit into a frame of 128 KiB. */
    private static final int MAX_TEXT = 10_000;

    private ApsaraMapping() {}

    /** The access key in a user name of the SDK, Base64 of {@code 0:INSTANCE:KEY}. Other names stay as they are. */
    public static String userOf(String sent) {
        if (!BASE64.matcher(sent).matches()) {
            return sent;
        }
        String[] parts = new String(Base64.getDecoder().decode(sent), UTF_8).split(":", 3);
        return parts.length == 3 && parts[0].equals("0") && MqttText.fault(parts[2]) == null ? parts[2] : sent;
    }

    /**
     * The binding of a queue that has the name of a parent topic.
     *
     * @throws IllegalArgumentException for other names
     */
    public static TopicFilter filterOf(String parentTopic) {
        if (TopicName.fault(parentTopic) != null || parentTopic.contains("/") || parentTopic.startsWith("$")) {
            throw new IllegalArgumentException("not a parent topic (expected: the first level of MQTT topics)");
        }
        return new TopicFilter(parentTopic + "/#");
    }

    /**
     * Converts a published message. Its routing key is an MQTT topic.
     *
     * @throws IllegalArgumentException if the topic or a property is not valid
     */
    public static Message toMessage(AmqpMessage sent, ClientId publisher, long nowMillis) {
        BasicProperties from = sent.properties();
        String seconds = from.getExpiration();
        if (seconds != null && !SECONDS.matcher(seconds).matches()) {
            throw new IllegalArgumentException("invalid expiry interval (expected: seconds, with at most 9 digits)");
        }
        Object pairs = Headers.of(from).get(USER_PROPERTIES);
        PublishProperties properties = new PublishProperties(
                false,
                seconds == null ? 0 : nowMillis + Long.parseLong(seconds) * 1_000,
                from.getContentType() == null ? null : checked("content type", from.getContentType()),
                null,
                null,
                pairs == null ? List.of() : AmqpProperty.removeFrom(userPropertiesIn(pairs.toString())));
        return new Message(
                Addresses.deviceTopic(sent.routingKey()),
                Payload.of(sent.body()),
                Qos.AT_LEAST_ONCE,
                false,
                publisher,
                0,
                properties);
    }

    /**
     * Converts any message for a consumer.
     *
     * @param id the same for each delivery of the message; a short string
     */
    public static AmqpMessage toAmqp(Message message, String id, long storedAtMillis, long nowMillis) {
        PublishProperties from = message.properties();
        String parent = message.topic().firstLevel();
        Map<String, Object> headers = new HashMap<>();
        headers.put("bornTime", Long.toString(storedAtMillis));
        headers.put("mqttParentTopic", parent);
        headers.put("mqttSecondTopic", message.topic().value().substring(parent.length()));
        if (message.publisher() != null) {
            headers.put(Headers.CLIENT_ID, message.publisher().value());
        }
        List<UserProperty> users = AmqpProperty.removeFrom(from.userProperties());
        if (!users.isEmpty()) {
            headers.put(USER_PROPERTIES, jsonOf(users));
        }
        headers.values().removeIf(text -> text.toString().length() > MAX_TEXT);
        BasicProperties.Builder to = new BasicProperties.Builder().messageId(id).headers(headers);
        if (from.contentType() != null && ShortStrings.fits(from.contentType())) {
            to.contentType(from.contentType());
        }
        if (from.expiresAtMillis() != 0) {
            to.expiration(Long.toString(Math.max(0, from.expiresAtMillis() - nowMillis + 999) / 1_000));
        }
        String key = ShortStrings.truncate(message.topic().value());
        return new AmqpMessage(key, key, to.build(), message.payload().bytes());
    }

    private static String jsonOf(List<UserProperty> properties) {
        JsonArray pairs = new JsonArray();
        for (UserProperty each : properties) {
            JsonObject pair = new JsonObject();
            pair.addProperty("key", each.name());
            pair.addProperty("value", each.value());
            pairs.add(pair);
        }
        return pairs.toString();
    }

    private static List<UserProperty> userPropertiesIn(String json) {
        try {
            if (JsonParser.parseString(json) instanceof JsonArray pairs) {
                return pairs.asList().stream()
                        .map(pair -> new UserProperty(textIn(pair, "key"), textIn(pair, "value")))
                        .toList();
            }
        } catch (JsonParseException e) {
            throw invalidPairs(e);
        }
        throw invalidPairs(null);
    }

    private static String textIn(JsonElement pair, String name) {
        if (pair instanceof JsonObject object
                && object.has(name)
                && object.get(name).isJsonPrimitive()) {
            return checked(USER_PROPERTIES, object.get(name).getAsString());
        }
        throw invalidPairs(null);
    }

    private static IllegalArgumentException invalidPairs(@Nullable Throwable cause) {
        return new IllegalArgumentException(
                "invalid " + USER_PROPERTIES + " (expected: a JSON array of objects with key and value)", cause);
    }

    private static String checked(String name, String text) {
        String fault = MqttText.fault(text);
        if (fault != null) {
            throw new IllegalArgumentException(name + ": " + fault);
        }
        return text;
    }
}
