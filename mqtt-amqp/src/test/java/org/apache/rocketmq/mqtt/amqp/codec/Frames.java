// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.rocketmq.mqtt.cs.Bytes.joined;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.impl.AMQImpl.Basic;
import com.rabbitmq.client.impl.AMQImpl.Connection;
import com.rabbitmq.client.impl.LongStringHelper;
import com.rabbitmq.client.impl.Method;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Map;

/** The bytes that clients send, written without the gateway's code. */
public final class Frames {
    private Frames() {}

    public static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits.replace(" ", ""));
    }

    public static byte[] greeting() {
        return hex("414d5150 00000901");
    }

    public static byte[] frame(int type, int channel, byte[] payload) {
        return ByteBuffer.allocate(payload.length + 8)
                .put((byte) type)
                .putShort((short) channel)
                .putInt(payload.length)
                .put(payload)
                .put((byte) AMQP.FRAME_END)
                .array();
    }

    public static byte[] heartbeat() {
        return frame(AMQP.FRAME_HEARTBEAT, 0, new byte[0]);
    }

    public static byte[] method(int channel, Method method) {
        try {
            return frame(AMQP.FRAME_METHOD, channel, method.toFrame(channel).getPayload());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static byte[] header(int channel, long bodySize) {
        return header(channel, bodySize, new BasicProperties());
    }

    public static byte[] header(int channel, long bodySize, BasicProperties properties) {
        try {
            return frame(
                    AMQP.FRAME_HEADER,
                    channel,
                    properties.toFrame(channel, bodySize).getPayload());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static byte[] body(int channel, String text) {
        return frame(AMQP.FRAME_BODY, channel, text.getBytes(UTF_8));
    }

    /** To the topic {@code out/1}. */
    public static byte[] publishMethod(int channel) {
        return method(channel, new Basic.Publish(0, "amq.topic", "out.1", false, false));
    }

    public static byte[] publish(int channel, String text) {
        return joined(publishMethod(channel), header(channel, text.length()), body(channel, text));
    }

    /** Of the user {@code ann}, with RabbitMQ's extensions. */
    public static byte[] startOk() {
        return startOk("PLAIN", "\0ann\0secret".getBytes(UTF_8));
    }

    public static byte[] startOk(String mechanism, byte[] response) {
        Map<String, Object> capabilities = Map.of("connection.blocked", true, "authentication_failure_close", true);
        return method(
                0,
                new Connection.StartOk(
                        Map.of("capabilities", capabilities),
                        mechanism,
                        LongStringHelper.asLongString(response),
                        "en_US"));
    }

    /** Of an anonymous client. */
    public static byte[] startOk(Map<String, Object> properties) {
        return method(0, new Connection.StartOk(properties, "ANONYMOUS", LongStringHelper.asLongString(""), "en_US"));
    }

    /** A table with further tables ({@code F}) or arrays ({@code A}), one inside the other. */
    public static byte[] nested(char type, int depth) {
        ByteBuffer table = ByteBuffer.allocate(type == 'F' ? 4 + 6 * depth : 5 + 5 * depth);
        for (int level = 0; level < depth; level++) {
            table.putInt(table.remaining() - 4);
            if (type == 'F' || level == 0) {
                table.put((byte) 0);
            }
            table.put((byte) type);
        }
        return table.array();
    }

    /** A message on channel 1 with this table as its headers, and no body. */
    public static byte[] withHeaders(byte[] table) {
        return joined(
                publishMethod(1), frame(AMQP.FRAME_HEADER, 1, joined(hex("003c 0000 0000000000000000 2000"), table)));
    }
}
