// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.share;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/** Writes and reads the values in calls between gateways, such as a {@link GroupCall}. */
public final class CallFormat {

    private static final int NO_PROPERTIES = 0;
    private static final int PROPERTIES = 1;

    /** Gateways of earlier builds read this as {@link #PROPERTIES}. */
    private static final int PROPERTIES_WITH_FORMAT_0 = 2;

    private CallFormat() {}

    public static void text(DataOutputStream out, String text) throws IOException {
        bytes(out, text.getBytes(StandardCharsets.UTF_8));
    }

    private static void bytes(DataOutputStream out, byte[] bytes) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    private static void optional(DataOutputStream out, byte @Nullable [] bytes) throws IOException {
        out.writeBoolean(bytes != null);
        if (bytes != null) {
            bytes(out, bytes);
        }
    }

    private static byte @Nullable [] utf8(@Nullable String text) {
        return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
    }

    public static void message(DataOutputStream out, Message message) throws IOException {
        text(out, message.topic().value());
        bytes(out, message.payload().bytes());
        out.writeByte(message.qos().level());
        out.writeBoolean(message.retain());
        optional(
                out,
                message.publisher() == null ? null : utf8(message.publisher().value()));
        PublishProperties properties = message.properties();
        boolean hasProperties = !properties.equals(PublishProperties.NONE);
        boolean hasFormat0 = properties.hasPayloadFormat() && !properties.isText();
        out.writeByte(hasFormat0 ? PROPERTIES_WITH_FORMAT_0 : hasProperties ? PROPERTIES : NO_PROPERTIES);
        if (hasProperties) {
            out.writeBoolean(properties.isText());
            out.writeLong(properties.expiresAtMillis());
            optional(out, utf8(properties.contentType()));
            optional(
                    out,
                    properties.responseTopic() == null
                            ? null
                            : utf8(properties.responseTopic().value()));
            optional(
                    out,
                    properties.correlationData() == null
                            ? null
                            : properties.correlationData().bytes());
            out.writeInt(properties.userProperties().size());
            for (UserProperty each : properties.userProperties()) {
                text(out, each.name());
                text(out, each.value());
            }
        }
    }

    public static String text(DataInputStream in) throws IOException {
        return new String(bytes(in), StandardCharsets.UTF_8);
    }

    private static byte[] bytes(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > in.available()) {
            throw new IllegalArgumentException("text of " + length + " bytes (expected: 0.." + in.available() + ")");
        }
        return in.readNBytes(length);
    }

    private static byte @Nullable [] optional(DataInputStream in) throws IOException {
        return in.readBoolean() ? bytes(in) : null;
    }

    private static @Nullable String utf8(byte @Nullable [] bytes) {
        return bytes == null ? null : new String(bytes, StandardCharsets.UTF_8);
    }

    public static Message message(DataInputStream in) throws IOException {
        TopicName topic = new TopicName(text(in));
        Payload payload = Payload.of(bytes(in));
        Qos qos = Qos.of(in.readByte());
        boolean retain = in.readBoolean();
        String publisher = utf8(optional(in));
        Message message = new Message(topic, payload, qos, retain, publisher == null ? null : new ClientId(publisher));
        int kind = in.readByte();
        return kind == NO_PROPERTIES ? message : message.with(properties(in, kind == PROPERTIES_WITH_FORMAT_0));
    }

    private static PublishProperties properties(DataInputStream in, boolean hasFormat0) throws IOException {
        boolean isText = in.readBoolean();
        long expiresAtMillis = in.readLong();
        String contentType = utf8(optional(in));
        String responseTopic = utf8(optional(in));
        byte[] correlationData = optional(in);
        return new PublishProperties(
                isText,
                expiresAtMillis,
                contentType,
                responseTopic == null ? null : new TopicName(responseTopic),
                correlationData == null ? null : Payload.of(correlationData),
                list(in, each -> new UserProperty(text(each), text(each))),
                hasFormat0);
    }

    @FunctionalInterface
    public interface Reader<T> {
        T read(DataInputStream in) throws IOException;
    }

    public static <T> List<T> list(DataInputStream in, Reader<T> reader) throws IOException {
        List<T> all = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            all.add(reader.read(in));
        }
        return all;
    }
}
