// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.connection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.method;
import static org.apache.rocketmq.mqtt.cs.Bytes.joined;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.impl.AMQImpl;
import com.rabbitmq.client.impl.AMQImpl.Basic;
import com.rabbitmq.client.impl.AMQImpl.Channel;
import com.rabbitmq.client.impl.AMQImpl.Confirm;
import com.rabbitmq.client.impl.AMQImpl.Connection;
import com.rabbitmq.client.impl.AMQImpl.Queue;
import com.rabbitmq.client.impl.Method;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The client's end of a socket. Its bytes wait while the gateway does not read. */
final class WireClient {
    static final Method TUNE_OK = new Connection.TuneOk(0, 0, 0);
    static final Method OPEN = new Connection.Open("/", "", false);
    static final Method CLOSE = new Connection.Close(200, "", 0, 0);

    final ManualSocket socket;

    /** Of all messages that were {@link #received}. */
    final List<BasicProperties> properties = new ArrayList<>();

    private final Runnable gateway;
    private final ArrayDeque<byte[]> unread = new ArrayDeque<>();

    WireClient(ManualSocket socket, Runnable gateway) {
        this.socket = socket;
        this.gateway = gateway;
    }

    /** The gateway gets these frames with one read. */
    WireClient send(byte[]... frames) {
        unread.add(joined(frames));
        gateway.run();
        return this;
    }

    WireClient send(int channel, Method sent) {
        return send(method(channel, sent));
    }

    /** Returns whether the gateway has read something. */
    boolean transmit() {
        boolean reads = !unread.isEmpty() && socket.isOpen() && socket.config().isAutoRead();
        if (reads) {
            socket.writeInbound(socket.alloc().buffer().writeBytes(unread.remove()));
        }
        return reads;
    }

    WireClient logIn(byte[] start, Method tune) {
        send(
                start,
                method(0, tune),
                method(0, OPEN),
                method(1, new Channel.Open("")),
                method(1, new Confirm.Select(true)));
        assertThat(received()).endsWith("connection.open-ok", "channel.open-ok");
        return this;
    }

    /** Consumes the topics {@code in/#} on channel 1. */
    WireClient consume(int prefetch) {
        send(1, new Queue.Declare(0, "q", false, true, false, false, true, Map.of()));
        send(1, new Queue.Bind(0, "q", "amq.topic", "in.#", true, Map.of()));
        send(1, new Basic.Qos(0, prefetch, false));
        send(1, new Basic.Consume(0, "q", "c", false, false, false, false, Map.of()));
        return expect("basic.qos-ok", "basic.consume-ok");
    }

    /** Checks all frames since the last call. */
    WireClient expect(String... frames) {
        assertThat(received()).containsExactly(frames);
        return this;
    }

    byte[] receivedBytes() {
        gateway.run();
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (ByteBuf next = socket.readOutbound(); next != null; next = socket.readOutbound()) {
            all.writeBytes(ByteBufUtil.getBytes(next));
            next.release();
        }
        return all.toByteArray();
    }

    /** Methods, bodies and heartbeats since the last call, such as {@code basic.ack 1}. */
    List<String> received() {
        List<String> frames = new ArrayList<>();
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(receivedBytes()))) {
            while (in.available() > 0) {
                int type = in.readByte();
                in.skipNBytes(Short.BYTES);
                byte[] payload = in.readNBytes(in.readInt());
                assertThat(in.readUnsignedByte()).isEqualTo(AMQP.FRAME_END);
                DataInputStream fields = new DataInputStream(new ByteArrayInputStream(payload));
                switch (type) {
                    case AMQP.FRAME_METHOD -> frames.add(describe(AMQImpl.readMethodFrom(fields)));
                    case AMQP.FRAME_HEADER -> properties.add((BasicProperties) AMQImpl.readContentHeaderFrom(fields));
                    case AMQP.FRAME_BODY -> frames.add(new String(payload, UTF_8));
                    case AMQP.FRAME_HEARTBEAT -> frames.add("heartbeat");
                    default -> throw new AssertionError("frame type " + type);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return frames;
    }

    private static String describe(Method got) {
        String name = got.protocolMethodName();
        return switch (got) {
            case Connection.Close close -> name + " " + close.getReplyCode();
            case Channel.Close close -> name + " " + close.getReplyCode();
            case Basic.Ack ack -> name + " " + ack.getDeliveryTag() + (ack.getMultiple() ? " multiple" : "");
            case Basic.Nack nack -> name + " " + nack.getDeliveryTag() + (nack.getMultiple() ? " multiple" : "");
            case null, default -> got instanceof Connection.Blocked blocked ? name + " " + blocked.getReason() : name;
        };
    }

    boolean isOpen() {
        return socket.isOpen();
    }

    void setReading(boolean reads) {
        socket.isFull = !reads;
        socket.flush();
        gateway.run();
    }

    /** Breaks the connection. */
    void drop() {
        socket.unsafe().close(socket.unsafe().voidPromise());
        gateway.run();
    }
}
