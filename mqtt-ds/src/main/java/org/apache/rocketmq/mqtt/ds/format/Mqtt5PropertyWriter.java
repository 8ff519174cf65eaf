// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.format;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.jspecify.annotations.Nullable;

/** Adds the MQTT 5.0 properties of one message to its RocketMQ properties, and collects those that do not fit. */
final class Mqtt5PropertyWriter {

    /**
     * UTF-8 bytes of all properties, without the names of light queues and their offsets (up to 20,100 bytes), the digest
     * and what brokers add. RocketMQ allows 32,767 bytes.
     */
    private static final int BYTES_BESIDE_QUEUES = 11_500;

    /** The same for a message without light queues. The rest is also for what consumers add when they try it again. */
    private static final int BYTES_WITHOUT_QUEUES = 30_000;

    /** For each light queue: separators, its offset, and the name of its bucket. */
    private static final int BYTES_BESIDE_NAME = 64;

    /** They are small, and are added when the others are written. */
    private static final Set<String> NOT_COUNTED =
            Set.of(MessageProperties.DIGEST, MessageProperties.PROPERTIES_IN_BODY);

    private static final Pattern CONTROL = Pattern.compile("\\p{Cc}");

    private static final byte[] NOTHING = {};

    private final Map<String, String> properties;
    private final boolean isForServices;
    private final JsonObject escaped = new JsonObject();
    private final JsonObject inBody = new JsonObject();
    private int used;
    private int limit;

    private Mqtt5PropertyWriter(Map<String, String> properties, boolean isForServices) {
        this.properties = properties;
        this.isForServices = isForServices;
        this.used = size(properties);
        this.limit = isForServices ? BYTES_WITHOUT_QUEUES : BYTES_BESIDE_QUEUES;
    }

    /**
     * @param to has all other properties already, but not the names of light queues
     * @param isForServices see {@link MessageCodec#encodeForServices}
     * @return a JSON object for the body with the properties that do not fit; empty if there are none
     */
    static byte[] write(PublishProperties from, Map<String, String> to, boolean isForServices) {
        if (from.equals(PublishProperties.NONE)) {
            return NOTHING;
        }
        Mqtt5PropertyWriter writer = new Mqtt5PropertyWriter(to, isForServices);
        writer.write(from);
        return writer.inBody.isEmpty() ? NOTHING : textOf(writer.inBody).getBytes(StandardCharsets.UTF_8);
    }

    /** Whether the properties of an encoded message leave room for light queues that fit an ordinary message. */
    static boolean leavesRoomFor(List<QueueName> queues, Map<String, String> properties) {
        int size = size(properties);
        return size <= BYTES_BESIDE_QUEUES
                || size
                                + queues.stream()
                                        .mapToInt(each -> each.value().length() + BYTES_BESIDE_NAME)
                                        .sum()
                        <= BYTES_WITHOUT_QUEUES;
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
            if (!fits(MessageProperties.USER_PROPERTIES, textOf(pairs))) {
                inBody.add(MessageProperties.USER_PROPERTIES, pairs);
            }
        }
        if (!escaped.isEmpty() && !fits(MessageProperties.ESCAPED_PROPERTIES, textOf(escaped))) {
            inBody.asMap().putAll(escaped.asMap());
        }
        addCopies(from, correlation == null ? null : keyOf(correlation.bytes()));
    }

    /** For searches and filters of services. They are left out if there is no room, and never displace light queues. */
    private void addCopies(PublishProperties from, @Nullable String key) {
        limit = Math.min(limit, used <= BYTES_BESIDE_QUEUES ? BYTES_BESIDE_QUEUES : used + BYTES_BESIDE_QUEUES);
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
            (isForServices && needsEscape(value) ? escaped : inBody).addProperty(name, value);
        }
    }

    /** RocketMQ drops empty values, and separates properties by control characters. Its proxy refuses all of these. */
    private static boolean needsEscape(String value) {
        for (int i = 0; i < value.length(); i++) {
            if (Character.isISOControl(value.charAt(i))) {
                return true;
            }
        }
        return value.isEmpty();
    }

    /** Gson escapes only the control characters below the space. */
    private static String textOf(JsonElement json) {
        String text = json.toString();
        return !needsEscape(text)
                ? text
                : CONTROL.matcher(text)
                        .replaceAll(found -> "\\\\u"
                                + HexFormat.of().toHexDigits(found.group().charAt(0)));
    }

    /** Adds a property if RocketMQ can hold it. */
    private boolean fits(String name, String value) {
        if (used + value.length() > limit || needsEscape(value)) {
            return false;
        }
        int size = size(name, value);
        if (used + size > limit) {
            return false;
        }
        used += size;
        properties.put(name, value);
        return true;
    }

    private static int size(Map<String, String> properties) {
        String topic = properties.get(MessageProperties.TOPIC);
        int size = topic == null ? 0 : size(MessageConst.PROPERTY_KEYS, topic); // the key in compaction topics
        for (Map.Entry<String, String> each : properties.entrySet()) {
            size += NOT_COUNTED.contains(each.getKey()) ? 0 : size(each.getKey(), each.getValue());
        }
        return size;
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
