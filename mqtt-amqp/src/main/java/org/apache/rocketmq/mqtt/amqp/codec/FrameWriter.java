// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.codec;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.impl.ContentHeaderPropertyWriter;
import com.rabbitmq.client.impl.Method;
import com.rabbitmq.client.impl.MethodArgumentWriter;
import com.rabbitmq.client.impl.ValueWriter;
import io.netty.channel.Channel;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.memory.ClientOutput;
import org.jspecify.annotations.Nullable;

/** Writes the frames of one connection, and flushes them together after the present task. Event loop only. */
public final class FrameWriter {
    /** As in the specification. The library's constant is twice as large. */
    public static final int MIN_FRAME_SIZE = 4_096;

    /** Frames share a buffer of the socket until they have so many bytes. */
    private static final int BATCH_BYTES = 8 << 10;

    private final Channel socket;
    private final FrameBuffer frames = new FrameBuffer();
    private final DataOutputStream fields = new DataOutputStream(frames);
    private int maxPayload = MIN_FRAME_SIZE - FrameDecoder.FRAME_OVERHEAD;

    /** Null until the connection is open. */
    private @Nullable ClientOutput output;

    private boolean willFlush;
    private boolean hasWritten;

    public FrameWriter(Channel socket) {
        this.socket = socket;
    }

    public void tune(int frameSize) {
        maxPayload = frameSize - FrameDecoder.FRAME_OVERHEAD;
    }

    public void use(ClientOutput ofSocket) {
        output = ofSocket;
    }

    public boolean isWritable() {
        return socket.isWritable();
    }

    /** Whether a frame was written since the last call. */
    public boolean takeActivity() {
        boolean result = hasWritten;
        hasWritten = false;
        return result;
    }

    /** Tells a client of another version which one the gateway speaks. */
    public void sendProtocolHeader() {
        frames.write(
                ByteBuffer.allocate(Long.BYTES)
                        .putLong(FrameDecoder.PROTOCOL_HEADER)
                        .array(),
                0,
                Long.BYTES);
        added();
    }

    /** Whether the socket is idle because a large message waits for memory or for a broker. */
    public boolean isDelayed() {
        return output != null && output.isDelayed();
    }

    public void sendHeartbeat() {
        if (output != null && output.isDelayed()) {
            output.writeBetweenPieces(socket.alloc()
                    .ioBuffer(FrameDecoder.FRAME_OVERHEAD)
                    .writeByte(AMQP.FRAME_HEARTBEAT)
                    .writeShort(0)
                    .writeInt(0)
                    .writeByte(AMQP.FRAME_END));
            hasWritten = true;
            return;
        }
        frames.beginFrame(AMQP.FRAME_HEARTBEAT, 0);
        frames.endFrame();
        added();
    }

    public void send(int channel, Method method) {
        var _ = send(channel, method, null, Payload.EMPTY.bytes());
    }

    /** Returns false, and sends nothing, if the properties do not fit into a frame: AMQP cannot split them. */
    public boolean send(int channel, Method method, AMQP.@Nullable BasicProperties properties, byte[] body) {
        if (!addHead(channel, method, properties, body.length)) {
            return false;
        }
        addBody(channel, body);
        added();
        return true;
    }

    /** Like {@link #send}, for a stored message. A large body is not copied, but framed as the socket takes it. */
    public boolean deliver(
            int channel, Method method, AMQP.BasicProperties properties, Message message, Delivery.Queued source) {
        ClientOutput pieces = Objects.requireNonNull(output);
        if (!pieces.isLarge(message.payload().size())) {
            return send(channel, method, properties, message.payload().bytes());
        }
        if (!addHead(channel, method, properties, message.payload().size())) {
            return false;
        }
        pieces.writeLarge(frames.take(socket.alloc()), message, source, (out, body, from, length) -> {
            for (int at = from; at < from + length; at += maxPayload) {
                int size = Math.min(maxPayload, from + length - at);
                out.writeByte(AMQP.FRAME_BODY).writeShort(channel).writeInt(size);
                out.writeBytes(body, at, size).writeByte(AMQP.FRAME_END);
            }
        });
        added();
        return true;
    }

    private boolean addHead(int channel, Method method, AMQP.@Nullable BasicProperties properties, int bodySize) {
        int complete = frames.size();
        try {
            addMethod(channel, method);
            if (properties != null && addHeader(channel, properties, bodySize) > maxPayload) {
                return false;
            }
            complete = frames.size();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            frames.truncate(complete);
        }
        return true;
    }

    private void addMethod(int channel, Method method) throws IOException {
        frames.beginFrame(AMQP.FRAME_METHOD, channel);
        fields.writeInt((method.protocolClassId() << Short.SIZE) | method.protocolMethodId());
        MethodArgumentWriter arguments = new MethodArgumentWriter(new ValueWriter(fields));
        method.writeArgumentsTo(arguments);
        arguments.flush();
        frames.endFrame();
    }

    /** Returns the length of the frame's payload. */
    private int addHeader(int channel, AMQP.BasicProperties properties, int bodySize) throws IOException {
        frames.beginFrame(AMQP.FRAME_HEADER, channel);
        fields.writeShort(properties.getClassId());
        fields.writeShort(0);
        fields.writeLong(bodySize);
        properties.writePropertiesTo(new ContentHeaderPropertyWriter(fields));
        return frames.endFrame();
    }

    private void addBody(int channel, byte[] body) {
        for (int at = 0; at < body.length; at += maxPayload) {
            frames.beginFrame(AMQP.FRAME_BODY, channel);
            frames.write(body, at, Math.min(maxPayload, body.length - at));
            frames.endFrame();
        }
    }

    private void added() {
        hasWritten = true;
        if (frames.size() >= Math.min(BATCH_BYTES, socket.bytesBeforeUnwritable())) {
            write();
        }
        if (!willFlush) {
            willFlush = true;
            PortCall.execute(socket.eventLoop(), this::flush);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the void promise reports to exceptionCaught
    private void write() {
        while (frames.size() > 0) { // a write can cause events that add frames
            socket.write(frames.take(socket.alloc()), socket.voidPromise());
        }
    }

    private void flush() {
        willFlush = false;
        write();
        frames.clear();
        socket.flush();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // channelInactive reports the end
    public void close() {
        flush();
        socket.close();
    }
}
