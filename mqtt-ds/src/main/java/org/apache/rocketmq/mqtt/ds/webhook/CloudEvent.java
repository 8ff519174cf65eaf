// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.webhook;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;

/**
 * An event of CloudEvents 1.0, or a batch of events, as an HTTP request has it.
 *
 * @param id the same if the event is sent again
 * @param globalId also differs from those of other clusters, which count their events in the same way
 * @param millis when the event happened
 * @param headers the attributes, in the binary mode
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record CloudEvent(
        String id, String globalId, long millis, String contentType, Map<String, String> headers, byte[] body) {

    static final String CONTENT_TYPE = "application/cloudevents+json; charset=utf-8";

    private static final int HASH_DIGITS = 16;

    /**
     * @param stored body of a message in the events topic
     * @param tenant whose namespace has the message. Its services can write any body, so that does not decide
     * @throws GatewayException REFUSED if it is not an event of a gateway
     */
    static CloudEvent of(byte[] stored, long storedAtMillis, Tenant tenant) {
        String text = new String(stored, StandardCharsets.UTF_8);
        try {
            JsonObject data = JsonParser.parseString(text).getAsJsonObject();
            JsonObject event = new JsonObject();
            String id = field(data, "id").getAsString();
            event.addProperty("specversion", "1.0");
            event.addProperty("id", id);
            event.addProperty("source", "/gateways/" + field(data, "gateway").getAsString());
            String type = field(data, "type").getAsString();
            boolean isReceipt = type.equals("receipt") || type.equals("clientReceipt");
            event.addProperty("type", "org.apache.rocketmq.mqtt." + (isReceipt ? "" : "client.") + type + ".v1");
            event.addProperty(
                    "subject", field(data, isReceipt ? "message" : "client").getAsString());
            event.addProperty("time", field(data, "time").getAsString());
            event.addProperty("datacontenttype", "application/json");
            if (!isReceipt) {
                // integers of CloudEvents have only 32 bits; this text has the order of the events
                event.addProperty(
                        "sequence",
                        "%019d-%019d"
                                .formatted(
                                        field(data, "epoch").getAsLong(),
                                        field(data, "sequence").getAsLong()));
            }
            data.remove("tenant");
            if (!tenant.isDefault()) {
                event.addProperty("tenant", tenant.name());
                data.addProperty("tenant", tenant.name());
            }
            event.add("data", data);
            String globalId = id + "-" + LmqNames.sha256(tenant.name() + text).substring(0, HASH_DIGITS);
            return new CloudEvent(
                    id,
                    globalId,
                    storedAtMillis,
                    CONTENT_TYPE,
                    Map.of(),
                    event.toString().getBytes(StandardCharsets.UTF_8));
        } catch (JsonParseException | IllegalStateException | NumberFormatException e) {
            throw new GatewayException(Category.REFUSED, "not an event of a gateway: " + text, e);
        }
    }

    private static JsonPrimitive field(JsonObject data, String name) {
        if (data.get(name) instanceof JsonPrimitive value) {
            return value;
        }
        throw new IllegalStateException("field " + name + " is missing");
    }
}
