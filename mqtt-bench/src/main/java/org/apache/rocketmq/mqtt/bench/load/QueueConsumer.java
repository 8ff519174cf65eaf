// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.impl.AMQImpl;
import com.rabbitmq.client.impl.LongStringHelper;
import com.rabbitmq.client.impl.Method;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;

/**
 * A consumer of AMQP 0-9-1 that acknowledges each message, and writes the acknowledgements of one read together. It skips
 * the properties: the load program shares the processors with the server, and must need little of them. One event loop
 * owns it.
 */
final class QueueConsumer extends ByteToMessageDecoder {
    private static final byte[] PROTOCOL = {'A', 'M', 'Q', 'P', 0, 0, 9, 1};
    private static final int CHANNEL = 1;
    /** Type, channel and size. */
    private static final int FRAME_HEADER = 7;

    private static final int DELIVER = AMQImpl.Basic.INDEX << 16 | AMQImpl.Basic.Deliver.INDEX;
    private static final int ACK = AMQImpl.Basic.INDEX << 16 | AMQImpl.Basic.Ack.INDEX;
    private static final int ACK_BYTES = 13;

    interface Listener {
        void received(Stamp stamp, long bytes, boolean redelivered);
    }

    private final ConnectionFactory login;
    private final String queue;
    private final int prefetch;
    private final Listener listener;
    private final ByteBuf unwritten = Unpooled.buffer();
    private volatile boolean consuming;
    private volatile String failure = "";

    // valid for message
    private long tag;
    private boolean redelivered;
    private long size;
    private long missing;

    QueueConsumer(ConnectionFactory login, String queue, int prefetch, Listener listener) {
        this.login = login;
        this.queue = queue;
        this.prefetch = prefetch;
        this.listener = listener;
    }

    /** For any thread. */
    boolean isConsuming() {
        return consuming;
    }

    /** Why the connection has ended, or empty. For any thread. */
    String failure() {
        return failure;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        var _ = ctx.writeAndFlush(Unpooled.wrappedBuffer(PROTOCOL), ctx.voidPromise());
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) throws IOException {
        while (in.readableBytes() > FRAME_HEADER
                && in.readableBytes() > FRAME_HEADER + in.getUnsignedInt(in.readerIndex() + 3)) {
            int type = in.readByte();
            ByteBuf payload = in.readSlice(in.skipBytes(2).readInt());
            if (in.readUnsignedByte() != AMQP.FRAME_END) {
                throw new IOException("a frame without its end");
            }
            switch (type) {
                case AMQP.FRAME_METHOD -> method(payload);
                case AMQP.FRAME_HEADER -> {
                    size = payload.getLong(4);
                    missing = size;
                }
                case AMQP.FRAME_BODY -> body(payload);
                default -> {}
            }
        }
    }

    private void method(ByteBuf payload) throws IOException {
        if (payload.getInt(0) == DELIVER) {
            payload.skipBytes(5 + payload.getUnsignedByte(4)); // the consumer tag
            tag = payload.readLong();
            redelivered = payload.readBoolean();
        } else {
            answer(AMQImpl.readMethodFrom(new DataInputStream(new ByteBufInputStream(payload))));
        }
    }

    private void answer(Method method) throws IOException {
        switch (method) {
            case AMQP.Connection.Start _ -> {
                String response = "\0" + login.getUsername() + "\0" + login.getPassword();
                send(
                        0,
                        new AMQImpl.Connection.StartOk(
                                Map.of(), "PLAIN", LongStringHelper.asLongString(response), "en_US"));
            }
            case AMQP.Connection.Tune tune -> {
                send(0, new AMQImpl.Connection.TuneOk(CHANNEL, tune.getFrameMax(), 0));
                send(0, new AMQImpl.Connection.Open(login.getVirtualHost(), "", false));
            }
            case AMQP.Connection.OpenOk _ -> send(CHANNEL, new AMQImpl.Channel.Open(""));
            case AMQP.Channel.OpenOk _ -> send(CHANNEL, new AMQImpl.Basic.Qos(0, prefetch, false));
            case AMQP.Basic.QosOk _ ->
                send(CHANNEL, new AMQImpl.Basic.Consume(0, queue, "", false, false, false, false, Map.of()));
            case AMQP.Basic.ConsumeOk _ -> consuming = true;
            default -> throw new IOException(method.toString());
        }
    }

    private void send(int channel, Method method) throws IOException {
        method.toFrame(channel).writeTo(new DataOutputStream(new ByteBufOutputStream(unwritten)));
    }

    private void body(ByteBuf payload) {
        boolean first = missing == size;
        missing -= payload.readableBytes();
        if (first) {
            listener.received(Stamp.read(payload), size, redelivered);
        }
        if (missing == 0) {
            unwritten.writeByte(AMQP.FRAME_METHOD).writeShort(CHANNEL).writeInt(ACK_BYTES);
            unwritten.writeInt(ACK).writeLong(tag).writeBoolean(false).writeByte(AMQP.FRAME_END);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) throws Exception {
        if (unwritten.isReadable()) {
            var _ = ctx.writeAndFlush(
                    ctx.alloc().ioBuffer(unwritten.readableBytes()).writeBytes(unwritten), ctx.voidPromise());
            unwritten.clear();
        }
        super.channelReadComplete(ctx);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) throws Exception {
        super.channelInactive(ctx);
        fail("connection lost");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        fail(cause.toString());
        var _ = ctx.close();
    }

    private void fail(String reason) {
        if (failure.isEmpty()) {
            failure = "a consumer of " + queue + ": " + reason;
        }
    }
}
