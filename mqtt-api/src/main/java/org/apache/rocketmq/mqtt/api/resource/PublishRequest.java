// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.List;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.common.internal.topic.DelayedTopic;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * A message to publish, as users write it: to a topic or to one client.
 *
 * @param payload a text, or a JSON object or list, which is published as JSON
 * @param encoding of the payload, plain or base64; null: plain
 * @param qos null: 1
 */
public record PublishRequest(
        @Nullable String topic,
        @Nullable String client,
        @Nullable JsonElement payload,
        @Nullable String encoding,
        @Nullable Integer qos,
        @Nullable Boolean retain,
        @Nullable Long expirySeconds,
        @Nullable String contentType,
        @Nullable String responseTopic,
        @Nullable String correlationData,
        @Nullable String correlationEncoding,
        @Nullable List<@Nullable UserProperty> userProperties,
        @Nullable Long delaySeconds,
        @Nullable String receipt) {

    private static final String JSON = "application/json";
    private static final long MAX_EXPIRY_SECONDS = 0xFFFF_FFFFL;

    /**
     * @param directTopic first level of the topics for messages to one client
     * @throws ApiException with the value that is not valid
     */
    public Message message(String directTopic, long nowMillis) {
        Message message = new Message(
                        delayed(topicName(directTopic), delaySeconds),
                        content(),
                        qos == null ? Qos.AT_LEAST_ONCE : qos(qos),
                        retain != null && retain,
                        null)
                .with(MessageProperties.withResponse(
                        MessageProperties.of(
                                expiresAt(nowMillis),
                                contentType == null && isJson() ? JSON : contentType,
                                userProperties),
                        responseTopic,
                        correlationData,
                        correlationEncoding));
        return MessageProperties.withReceipt(message, receipt);
    }

    /** @param seconds null: no delay */
    public static TopicName delayed(TopicName topic, @Nullable Long seconds) {
        if (seconds != null && (seconds < 0 || seconds > DelayedTopic.LONGEST_SECONDS)) {
            throw ApiException.invalid("delaySeconds", seconds, "0.." + DelayedTopic.LONGEST_SECONDS);
        }
        return seconds == null
                ? topic
                : Request.parse("topic", DelayedTopic.PREFIX + seconds + '/' + topic, TopicName::new, "a topic");
    }

    private boolean isJson() {
        return payload instanceof JsonObject || payload instanceof JsonArray;
    }

    private Payload content() {
        String text = payload instanceof JsonPrimitive simple
                ? simple.getAsString()
                : isJson() ? String.valueOf(payload) : null;
        return Payloads.decode("payload", text, encoding);
    }

    private TopicName topicName(String directTopic) {
        if (topic != null && client == null) {
            return Request.parse("topic", topic, TopicName::new, "a topic");
        }
        if (client != null && topic == null) {
            return Request.parse("client", client, id -> topicOf(directTopic, new ClientId(id)), "a client id");
        }
        throw ApiException.invalid("topic and client", topic == null ? "both missing" : "both given", "one of them");
    }

    private static TopicName topicOf(String directTopic, ClientId client) {
        String id = Tenant.local(client.value());
        if (id.indexOf('+') >= 0 || id.indexOf('#') >= 0) {
            throw ApiException.invalidText(
                    "client", id, "an id without + and #, which the topic for one client cannot contain");
        }
        return Tenant.of(client).qualify(new TopicName(directTopic + "/p2p/" + id));
    }

    public static Qos qos(int level) {
        if (level < 0 || level > 2) {
            throw ApiException.invalid("qos", level, "0, 1 or 2");
        }
        return Qos.of(level);
    }

    private long expiresAt(long nowMillis) {
        if (expirySeconds == null) {
            return 0;
        }
        if (expirySeconds < 1 || expirySeconds > MAX_EXPIRY_SECONDS) {
            throw ApiException.invalid("expirySeconds", expirySeconds, "1.." + MAX_EXPIRY_SECONDS);
        }
        return nowMillis + expirySeconds * 1_000;
    }
}
