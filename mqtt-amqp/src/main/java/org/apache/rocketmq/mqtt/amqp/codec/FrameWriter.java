// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.codec;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.impl.ContentHeaderPropertyWriter;
import com.rabbitmq.client.impl.Method;
import com.rabbitmq.client.impl.MethodArgumentWriter;
import com.rabbitmq.client.impl.ValueWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.channel.Channel;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.jspecify.annotations.Nullable;

/** Writes the frames of one connection, and flushes them together after the present task. Event loop only. */
public final class FrameWriter {
    /** As in the specification. The library's constant is twice as large. */
    public static final int MIN_FRAME_SIZE = 4_096;

    /** Enough for the method and the properties of most messages. */
    private static final int USUAL_SIZE = 384;

    private final Channel socket;
    private int maxPayload = MIN_FRAME_SIZE - FrameDecoder.FRAME_OVERHEAD;
    private boolean willFlush;
    private boolean hasWritten;

    public FrameWriter(Channel socket) {
        this.socket = socket;
    }

    public void tune(int frameSize) {
        maxPayload = frameSize - FrameDecoder.FRAME_OVERHEAD;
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
        write(socket.alloc().buffer(Long.BYTES).writeLong(FrameDecoder.PROTOCOL_HEADER));
    }

    public void sendHeartbeat() {
        ByteBuf out = socket.alloc().buffer(FrameDecoder.FRAME_OVERHEAD);
        endFrame(out, beginFrame(out, AMQP.FRAME_HEARTBEAT, 0));
        write(out);
    }

    public void send(int channel, Method method) {
        boolean unused = send(channel, method, null, Payload.EMPTY.bytes());
    }

    /** Returns false, and sends nothing, if the properties do not fit into a frame: AMQP cannot split them. */
    public boolean send(int channel, Method method, AMQP.@Nullable BasicProperties properties, byte[] body) {
        ByteBuf out = socket.alloc().buffer(USUAL_SIZE + body.length);
        try {
            DataOutputStream fields = new DataOutputStream(new ByteBufOutputStream(out));
            int start = beginFrame(out, AMQP.FRAME_METHOD, channel);
            out.writeShort(method.protocolClassId()).writeShort(method.protocolMethodId());
            MethodArgumentWriter arguments = new MethodArgumentWriter(new ValueWriter(fields));
            method.writeArgumentsTo(arguments);
            arguments.flush();
            endFrame(out, start);
            if (properties != null) {
                start = beginFrame(out, AMQP.FRAME_HEADER, channel);
                out.writeShort(properties.getClassId()).writeShort(0).writeLong(body.length);
                properties.writePropertiesTo(new ContentHeaderPropertyWriter(fields));
                if (out.writerIndex() - start > maxPayload) {
                    return false;
                }
                endFrame(out, start);
                addBody(out, channel, body);
            }
            write(out.retain());
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            out.release();
        }
    }

    private void addBody(ByteBuf out, int channel, byte[] body) {
        for (int at = 0; at < body.length; at += maxPayload) {
            int start = beginFrame(out, AMQP.FRAME_BODY, channel);
            out.writeBytes(body, at, Math.min(maxPayload, body.length - at));
            endFrame(out, start);
        }
    }

    /** Returns where the payload begins. */
    private static int beginFrame(ByteBuf out, int type, int channel) {
        return out.writeByte(type).writeShort(channel).writeInt(0).writerIndex();
    }

    private static void endFrame(ByteBuf out, int start) {
        out.setInt(start - Integer.BYTES, out.writerIndex() - start).writeByte(AMQP.FRAME_END);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the void promise reports to exceptionCaught
    private void write(ByteBuf frames) {
        hasWritten = true;
        socket.write(frames, socket.voidPromise());
        if (!willFlush) {
            willFlush = true;
            PortCall.execute(socket.eventLoop(), () -> {
                willFlush = false;
                socket.flush();
            });
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // channelInactive reports the end
    public void close() {
        socket.flush().close();
    }
}
