// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.topic.AmqpProperty;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;

/**
 * The end of an MQTT 5.0 PUBLISH, which is the same for all receivers of a message: its properties, except the expiry,
 * and its payload. Event loop only.
 */
public final class PublishTail implements SharedBytes {

    private final ByteBuf bytes;

    public PublishTail(Message message, ByteBufAllocator allocator) {
        bytes = allocator.directBuffer(
                sizeOfProperties(message.properties()) + message.payload().size());
        write(bytes, message);
    }

    static int sizeOfProperties(PublishProperties properties) {
        int size = properties.hasPayloadFormat() ? 2 : 0;
        if (properties.contentType() != null) {
            size += 3 + ByteBufUtil.utf8Bytes(properties.contentType());
        }
        if (properties.responseTopic() != null) {
            size += 3 + ByteBufUtil.utf8Bytes(properties.responseTopic().value());
        }
        if (properties.correlationData() != null) {
            size += 3 + properties.correlationData().size();
        }
        for (UserProperty each : AmqpProperty.removeFrom(properties.userProperties())) {
            size += 5 + ByteBufUtil.utf8Bytes(each.name()) + ByteBufUtil.utf8Bytes(each.value());
        }
        return size;
    }

    /** Writes the properties and the payload unchanged [MQTT5-3.3.2-4] [MQTT5-3.3.2-15] [MQTT5-3.3.2-16] [MQTT5-3.3.2-20]. */
    static void write(ByteBuf out, Message message) {
        writeProperties(out, message.properties());
        out.writeBytes(message.payload().bytes());
    }

    static void writeProperties(ByteBuf out, PublishProperties properties) {
        writeProperties(out, properties, AmqpProperty.removeFrom(properties.userProperties()));
    }

    /** Writes all but the expiry, with the given user properties. */
    public static void writeProperties(ByteBuf out, PublishProperties properties, List<UserProperty> pairs) {
        if (properties.hasPayloadFormat()) {
            out.writeByte(Property.PAYLOAD_FORMAT.identifier).writeBoolean(properties.isText());
        }
        if (properties.contentType() != null) {
            out.writeByte(Property.CONTENT_TYPE.identifier);
            FixedHeader.writeText(out, properties.contentType());
        }
        if (properties.responseTopic() != null) {
            out.writeByte(Property.RESPONSE_TOPIC.identifier);
            FixedHeader.writeText(out, properties.responseTopic().value());
        }
        if (properties.correlationData() != null) {
            out.writeByte(Property.CORRELATION_DATA.identifier)
                    .writeShort(properties.correlationData().size())
                    .writeBytes(properties.correlationData().bytes());
        }
        for (UserProperty each : pairs) {
            // all, in their order [MQTT5-3.3.2-17] [MQTT5-3.3.2-18]
            out.writeByte(Property.USER_PROPERTY.identifier);
            FixedHeader.writeText(out, each.name());
            FixedHeader.writeText(out, each.value());
        }
    }

    @Override
    public int size() {
        return bytes.writerIndex();
    }

    ByteBuf share() {
        return bytes.retainedDuplicate();
    }

    ByteBuf copyTo(ByteBuf out) {
        return out.writeBytes(bytes, 0, size());
    }

    @Override
    public void release() {
        bytes.release();
    }
}
