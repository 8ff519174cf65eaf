// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.webhook;

import com.google.gson.JsonArray;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.common.internal.codec.PlainText;
import org.apache.rocketmq.mqtt.common.internal.forward.ForwardTarget.Item;
import org.apache.rocketmq.mqtt.common.internal.topic.AmqpProperty;
import org.apache.rocketmq.mqtt.common.internal.topic.TenantMessages;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.runtime.Sha256;

/** Writes the messages of a forward in the content modes of CloudEvents 1.0: see docs/guides/forwarding.md. */
record MessageEvents(String forward) {
    private static final String BATCH_TYPE = "application/cloudevents-batch+json; charset=utf-8";
    private static final String TYPE = "org.apache.rocketmq.mqtt.message.v1";
    private static final String EVENT_TYPES = "application/cloudevents";

    /** Many servers take only 8 KB of headers. */
    private static final int MANY_HEADER_BYTES = 4 << 10;
    /** JSON allows them in a string, but an attribute of CloudEvents does not. */
    private static final Pattern CONTROL = Pattern.compile("[\\x7F-\\x9F]");

    CloudEvent batch(List<Item> items) {
        return json(items, true);
    }

    /** @param cause the message that the receiver has refused */
    CloudEvent emptyBatch(Item cause) {
        return event(cause, BATCH_TYPE, Map.of(), "[]".getBytes(StandardCharsets.UTF_8));
    }

    CloudEvent structured(Item item) {
        return json(List.of(item), false);
    }

    CloudEvent binary(Item item) {
        String type = EventData.of(item.message()).type();
        // With such a type, receivers would take the attributes from the payload, which the device has written.
        boolean isEventType = type.regionMatches(true, 0, EVENT_TYPES, 0, EVENT_TYPES.length());
        return isEventType ? binaryAsBytes(item) : binary(item, type);
    }

    /** With a type that no receiver parses. */
    CloudEvent binaryAsBytes(Item item) {
        return binary(item, EventData.BYTES);
    }

    private CloudEvent binary(Item item, String sent) {
        Map<String, String> headers = new LinkedHashMap<>();
        attributes(item, sent).forEach((name, value) -> headers.put("ce-" + name, percentEncoded(value.toString())));
        return event(item, sent, headers, item.message().payload().bytes());
    }

    boolean hasLargeHeaders(Item item) {
        return binary(item).headers().toString().length() > MANY_HEADER_BYTES;
    }

    /** HTTP Protocol Binding for CloudEvents 1.0.2, section 3.1.3.2. */
    private static String percentEncoded(String value) {
        StringBuilder encoded = new StringBuilder(value.length());
        for (byte each : value.getBytes(StandardCharsets.UTF_8)) {
            if (each > ' ' && each <= '~' && each != '"' && each != '%') {
                encoded.append((char) each);
            } else {
                encoded.append('%').append(HexFormat.of().withUpperCase().toHexDigits(each));
            }
        }
        return encoded.toString();
    }

    private CloudEvent json(List<Item> items, boolean isBatch) {
        StringWriter text = new StringWriter();
        try (JsonWriter out = new JsonWriter(text)) {
            if (isBatch) {
                out.beginArray();
            }
            for (Item item : items) {
                write(out, item);
            }
            if (isBatch) {
                out.endArray();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("writing to memory", e);
        }
        return event(
                items.get(0),
                isBatch ? BATCH_TYPE : CloudEvent.CONTENT_TYPE,
                Map.of(),
                text.toString().getBytes(StandardCharsets.UTF_8));
    }

    private static CloudEvent event(Item first, String type, Map<String, String> headers, byte[] body) {
        MessageDigest digest = Sha256.digest();
        headers.values().forEach(value -> digest.update(value.getBytes(StandardCharsets.UTF_8)));
        String globalId = HexFormat.of().formatHex(digest.digest(body), 0, 16);
        return new CloudEvent(idOf(first), globalId, first.storedAtMillis(), type, headers, body);
    }

    private static String idOf(Item item) {
        return item.broker() + '-' + item.position();
    }

    private void write(JsonWriter out, Item item) throws IOException {
        EventData data = EventData.of(item.message());
        out.beginObject();
        for (Map.Entry<String, Object> each : attributes(item, data.type()).entrySet()) {
            out.name(each.getKey());
            if (each.getValue() instanceof String text) {
                out.value(text);
            } else {
                out.jsonValue(each.getValue().toString());
            }
        }
        data.writeTo(out);
        out.endObject();
    }

    /** All but the type of the data. The values are strings, integers and booleans. */
    private Map<String, Object> attributes(Item item, String dataType) {
        Message message = TenantMessages.local(item.message());
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("specversion", "1.0");
        all.put("id", idOf(item));
        all.put("source", "/forwards/" + Tenant.local(forward));
        all.put("type", TYPE);
        all.put("subject", plain(message.topic().value()));
        all.put("time", Instant.ofEpochMilli(item.storedAtMillis()).toString());
        if (message.publisher() != null) {
            all.put("mqttclient", plain(message.publisher().value()));
        }
        if (message.user() != null) {
            all.put("mqttusername", plain(message.user()));
        }
        all.put("mqttqos", message.qos().level());
        all.put("mqttretain", message.retain());
        PublishProperties properties = message.properties();
        String declared = properties.contentType();
        if (declared != null && !declared.isEmpty() && !declared.equals(dataType)) {
            all.put("mqttcontenttype", plain(declared));
        }
        if (properties.responseTopic() != null) {
            all.put("mqttresponsetopic", plain(properties.responseTopic().value()));
        }
        if (properties.correlationData() != null) {
            all.put(
                    "mqttcorrelation",
                    Base64.getEncoder()
                            .encodeToString(properties.correlationData().bytes()));
        }
        List<PublishProperties.UserProperty> shown = AmqpProperty.removeFrom(properties.userProperties());
        if (!shown.isEmpty()) {
            all.put("mqttuserproperties", textOf(shown));
        }
        return all;
    }

    private static String plain(String text) {
        return PlainText.of(text, '\uFFFD');
    }

    /** Attributes cannot be lists. */
    private static String textOf(List<PublishProperties.UserProperty> properties) {
        JsonArray pairs = new JsonArray();
        for (PublishProperties.UserProperty each : properties) {
            JsonArray pair = new JsonArray(2);
            pair.add(each.name());
            pair.add(each.value());
            pairs.add(pair);
        }
        return CONTROL.matcher(pairs.toString())
                .replaceAll(
                        found -> "\\\\u00" + Integer.toHexString(found.group().charAt(0)));
    }
}
