// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.format;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.ReceiptRequest;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * Reads the MQTT 5.0 properties of one message, which a gateway or any RocketMQ producer has written. Leaves out single
 * values that are not valid, and reports them.
 */
final class Mqtt5PropertyReader {

    /** The longest text or binary value in an MQTT packet, in bytes. */
    private static final int MAX_BYTES = 65_535;

    private static final long MAX_EXPIRY_SECONDS = 4_294_967_295L;

    private static final JsonObject NOTHING = new JsonObject();

    private final MessageExt stored;
    private final JsonObject escaped;
    private final JsonObject inBody;
    private final Consumer<String> faults;
    private final @Nullable ReplyAddress sender; // waits for an answer

    private Mqtt5PropertyReader(MessageExt stored, @Nullable String json, Consumer<String> faults) {
        this.stored = stored;
        this.faults = faults;
        this.escaped = objectIn(
                stored.getProperty(MessageProperties.ESCAPED_PROPERTIES),
                MessageProperties.ESCAPED_PROPERTIES,
                "a JSON object");
        this.inBody = objectIn(json, MessageProperties.PROPERTIES_IN_BODY, "a JSON object at the start of the body");
        this.sender = ReplyAddress.of(stored);
    }

    /**
     * @param json the properties in the body; null if there are none
     * @param faults gets a description of each value that is left out
     */
    static PublishProperties read(MessageExt stored, @Nullable String json, Consumer<String> faults) {
        PublishProperties read = new Mqtt5PropertyReader(stored, json, faults).read();
        return read.equals(PublishProperties.NONE) ? PublishProperties.NONE : read;
    }

    private PublishProperties read() {
        String format = payloadFormat();
        return new PublishProperties(
                "1".equals(format),
                expiresAt(),
                contentType(),
                responseTopic(),
                correlationData(),
                userProperties(),
                format != null,
                receipt(),
                ownExpiresAt());
    }

    private @Nullable Long ownExpiresAt() {
        String own = text(MessageProperties.OWN_EXPIRES_AT);
        if (own == null || !GatewayStamp.isOn(stored)) {
            return null;
        }
        return own.equals("0") ? 0 : number(MessageProperties.OWN_EXPIRES_AT, Long.MAX_VALUE);
    }

    private @Nullable ReceiptRequest receipt() {
        String ofGateway = stored.getProperty(MessageProperties.RECEIPT_OF);
        if (ofGateway != null && GatewayStamp.isOn(stored)) {
            ReceiptRequest request = ReceiptRequest.parse(ofGateway);
            Tenant tenant = Namespaces.tenantOf(stored); // NamespaceOwners checks the ids in the default tenant
            return tenant.isDefault() || tenant.equals(Namespaces.tenantOf(request.messageId())) ? request : null;
        }
        String reference = ReceiptRequest.referenceOf(stored.getProperty(ReceiptRequest.PROPERTY));
        if (reference == null) {
            return null;
        }
        String key = Objects.requireNonNullElseGet(MessageCodec.uniqueKey(stored), stored::getMsgId);
        return new ReceiptRequest(stored.getTopic() + '.' + key.replace(' ', '_'), reference);
    }

    private JsonObject objectIn(@Nullable String json, String name, String expected) {
        if (json == null) {
            return NOTHING;
        }
        try {
            if (JsonParser.parseString(json) instanceof JsonObject object) {
                return object;
            }
        } catch (JsonParseException e) {
            // reported below
        }
        fault(name, json, expected);
        return NOTHING;
    }

    private void fault(String name, String value, String expected) {
        String shown = value.length() <= 100 ? value : value.substring(0, 100) + "...";
        faults.accept(name + ": " + shown + " (expected: " + expected + ")");
    }

    /** A gateway writes a value to one place. So a property beside it is a service's change to its copy, and wins. */
    private @Nullable String text(String name) {
        String plain = stored.getProperty(name);
        if (plain != null) {
            return plain;
        }
        JsonElement element = escaped.has(name) ? escaped.get(name) : inBody.get(name);
        return element != null && element.isJsonPrimitive() ? element.getAsString() : null;
    }

    private @Nullable String payloadFormat() {
        String format = text(MessageProperties.PAYLOAD_FORMAT);
        if (format != null && !format.equals("0") && !format.equals("1")) {
            fault(MessageProperties.PAYLOAD_FORMAT, format, "0 or 1");
            return null;
        }
        return format;
    }

    private long expiresAt() {
        long at = number(MessageProperties.EXPIRES_AT, Long.MAX_VALUE);
        if (at > 0) {
            return at;
        }
        long seconds = number(MessageProperties.EXPIRY_SECONDS, MAX_EXPIRY_SECONDS);
        if (seconds > 0) {
            return stored.getStoreTimestamp() + seconds * 1_000;
        }
        long wait = sender == null ? 0 : number(MessageConst.PROPERTY_MESSAGE_TTL, MAX_EXPIRY_SECONDS);
        return wait == 0 ? 0 : stored.getStoreTimestamp() + wait;
    }

    /** @return 0 if there is no valid number */
    private long number(String name, long max) {
        String text = text(name);
        if (text == null) {
            return 0;
        }
        try {
            long number = Long.parseLong(text);
            if (number > 0 && number <= max) {
                return number;
            }
        } catch (NumberFormatException e) {
            // reported below
        }
        fault(name, text, "1.." + max);
        return 0;
    }

    private @Nullable String contentType() {
        String type = text(MessageProperties.CONTENT_TYPE);
        if (type == null || isMqttText(type)) {
            return type;
        }
        fault(MessageProperties.CONTENT_TYPE, type, "text of at most " + MAX_BYTES + " UTF-8 bytes");
        return null;
    }

    private @Nullable TopicName responseTopic() {
        String topic = text(MessageProperties.RESPONSE_TOPIC);
        if (topic != null && TopicName.fault(topic) == null && Tenant.faultOfLocal(topic) == null) {
            return new TopicName(topic);
        }
        if (topic != null) {
            fault(
                    MessageProperties.RESPONSE_TOPIC,
                    topic,
                    "a topic name without wildcards"
                            + (topic.contains(Tenant.MARK) ? " and without " + Tenant.MARK : ""));
        }
        return sender == null ? null : sender.topic();
    }

    private @Nullable Payload correlationData() {
        String encoded = text(MessageProperties.CORRELATION);
        if (encoded == null) {
            return sender == null ? null : Payload.ofUtf8(sender.request());
        }
        try {
            byte[] data = Base64.getDecoder().decode(encoded);
            if (data.length <= MAX_BYTES) {
                return Payload.of(data);
            }
        } catch (IllegalArgumentException e) {
            // reported below
        }
        fault(MessageProperties.CORRELATION, encoded, "Base64 of at most " + MAX_BYTES + " bytes");
        return null;
    }

    private List<UserProperty> userProperties() {
        JsonElement pairs = inBody.get(MessageProperties.USER_PROPERTIES);
        String json = stored.getProperty(MessageProperties.USER_PROPERTIES);
        if (pairs == null && json == null) {
            return List.of();
        }
        try {
            if ((json == null ? pairs : JsonParser.parseString(json)) instanceof JsonArray array) {
                return userProperties(array);
            }
        } catch (JsonParseException e) {
            // reported below
        }
        fault(MessageProperties.USER_PROPERTIES, String.valueOf(json), "a JSON array of pairs, [[\"name\",\"value\"]]");
        return List.of();
    }

    private List<UserProperty> userProperties(JsonArray pairs) {
        List<UserProperty> properties = new ArrayList<>(pairs.size());
        for (JsonElement each : pairs) {
            if (each instanceof JsonArray pair
                    && pair.size() == 2
                    && isMqttText(pair.get(0))
                    && isMqttText(pair.get(1))) {
                properties.add(
                        new UserProperty(pair.get(0).getAsString(), pair.get(1).getAsString()));
            } else {
                fault(MessageProperties.USER_PROPERTIES, each.toString(), "a pair of texts, [\"name\",\"value\"]");
            }
        }
        return properties;
    }

    private static boolean isMqttText(JsonElement element) {
        return element.isJsonPrimitive() && isMqttText(element.getAsString());
    }

    /** Whether a packet can contain the text (MQTT 5.0 section 1.5.4). */
    private static boolean isMqttText(String text) {
        return text.indexOf(0) < 0
                && StandardCharsets.UTF_8.newEncoder().canEncode(text)
                && (text.length() <= MAX_BYTES / 3 || text.getBytes(StandardCharsets.UTF_8).length <= MAX_BYTES);
    }
}
