// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.datatypes.MqttTopic;
import com.hivemq.client.mqtt.mqtt5.datatypes.Mqtt5UserProperties;
import com.hivemq.client.mqtt.mqtt5.datatypes.Mqtt5UserProperty;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5PayloadFormatIndicator;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5PublishBuilder;
import io.netty.buffer.ByteBufUtil;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.rocketmq.mqtt.common.internal.PlainText;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/** Converts between messages and the PUBLISH packets of the client library. */
final class HiveMqMessages {
    private static final long LONGEST_EXPIRY_SECONDS = 0xFFFF_FFFFL;

    private HiveMqMessages() {}

    static MqttQos qosOf(Qos qos) {
        return Objects.requireNonNull(MqttQos.fromCode(qos.level()));
    }

    static Mqtt5Publish packetOf(Message message, long nowMillis) {
        PublishProperties properties = message.properties();
        TopicName responseTopic = properties.responseTopic();
        Payload correlationData = properties.correlationData();
        Mqtt5PayloadFormatIndicator format =
                properties.isText() ? Mqtt5PayloadFormatIndicator.UTF_8 : Mqtt5PayloadFormatIndicator.UNSPECIFIED;
        Mqtt5PublishBuilder.Complete packet = Mqtt5Publish.builder()
                .topic(message.topic().value())
                .qos(qosOf(message.qos()))
                .retain(message.retain())
                .payload(ByteBuffer.wrap(message.payload().bytes()))
                .payloadFormatIndicator(properties.hasPayloadFormat() ? format : null)
                .contentType(properties.contentType())
                .responseTopic(responseTopic == null ? null : responseTopic.value())
                .correlationData(correlationData == null ? null : correlationData.bytes())
                .userProperties(Mqtt5UserProperties.of(properties.userProperties().stream()
                        .map(each -> Mqtt5UserProperty.of(each.name(), each.value()))
                        .toList()));
        if (properties.expiresAtMillis() != 0) { // what is left of it [MQTT5-3.3.2-6]
            long seconds = (properties.expiresAtMillis() - nowMillis + 999) / 1_000;
            packet = packet.messageExpiryInterval(Math.max(1, Math.min(seconds, LONGEST_EXPIRY_SECONDS)));
        }
        return packet.build();
    }

    /** @param omitted the name of a user property */
    static Message messageOf(Mqtt5Publish packet, String omitted, long nowMillis) {
        OptionalLong expiry = packet.getMessageExpiryInterval();
        Optional<Mqtt5PayloadFormatIndicator> format = packet.getPayloadFormatIndicator();
        PublishProperties properties = new PublishProperties(
                format.equals(Optional.of(Mqtt5PayloadFormatIndicator.UTF_8)),
                // Servers round down, so a message with 0 seconds has not expired yet.
                expiry.isPresent() ? nowMillis + 1_000 * Math.max(1, expiry.getAsLong()) : 0,
                packet.getContentType().map(Object::toString).orElse(null),
                packet.getResponseTopic().map(HiveMqMessages::topicOf).orElse(null),
                packet.getCorrelationData().map(HiveMqMessages::payloadOf).orElse(null),
                packet.getUserProperties().asList().stream()
                        .map(each -> new UserProperty(
                                each.getName().toString(), each.getValue().toString()))
                        .filter(each -> !each.name().equals(omitted))
                        .toList(),
                format.isPresent());
        return new Message(
                        topicOf(packet.getTopic()),
                        Payload.of(packet.getPayloadAsBytes()),
                        Qos.of(packet.getQos().getCode()),
                        packet.isRetain(),
                        null)
                .with(properties);
    }

    static @Nullable String valueOf(Mqtt5Publish packet, String userProperty) {
        for (Mqtt5UserProperty each : packet.getUserProperties().asList()) {
            if (each.getName().toString().equals(userProperty)) {
                return each.getValue().toString();
            }
        }
        return null;
    }

    /** Other servers accept control characters in topics. */
    static @Nullable String faultOf(Mqtt5Publish packet) {
        String fault = TopicName.fault(packet.getTopic().toString());
        return fault != null
                ? fault
                : packet.getResponseTopic()
                        .map(topic -> TopicName.fault(topic.toString()))
                        .orElse(null);
    }

    private static TopicName topicOf(MqttTopic topic) {
        String name = topic.toString();
        return new TopicName(TopicName.fault(name) == null ? name : PlainText.of(name, '?'));
    }

    private static Payload payloadOf(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return Payload.of(bytes);
    }

    /** The size of the packet of a message in bytes, without a topic alias (MQTT 5.0 section 3.3). */
    static long packetSize(Message message) {
        PublishProperties all = message.properties();
        long properties = (all.hasPayloadFormat() ? 2L : 0) + (all.expiresAtMillis() != 0 ? 5 : 0);
        properties += all.contentType() == null ? 0 : 1 + sizeOf(all.contentType());
        properties +=
                all.responseTopic() == null ? 0 : 1 + sizeOf(all.responseTopic().value());
        properties +=
                all.correlationData() == null ? 0 : 3 + all.correlationData().size();
        for (UserProperty each : all.userProperties()) {
            properties += 1 + sizeOf(each.name()) + sizeOf(each.value());
        }
        long packetId = message.qos() == Qos.AT_MOST_ONCE ? 0 : 2;
        return 1
                + withLength(sizeOf(message.topic().value())
                        + packetId
                        + withLength(properties)
                        + message.payload().size());
    }

    private static int sizeOf(String text) {
        return 2 + ByteBufUtil.utf8Bytes(text);
    }

    private static long withLength(long bytes) {
        return bytes + (bytes < 1 << 7 ? 1 : bytes < 1 << 14 ? 2 : bytes < 1 << 21 ? 3 : 4);
    }
}
