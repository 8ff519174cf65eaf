// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.meta;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Requests and answers between a gateway and a member, in place of gRPC: a number, a word and bytes. */
final class Frames {

    static final String DONE = "DONE";

    interface Receiver {
        void accept(int id, String kind, byte[] content);
    }

    private Frames() {}

    static void write(Channel channel, int id, String kind, byte[] content) {
        int length = Integer.BYTES + 1 + kind.length() + content.length;
        ByteBuf frame = Unpooled.buffer(Integer.BYTES + length)
                .writeInt(length)
                .writeInt(id)
                .writeByte(kind.length());
        frame.writeCharSequence(kind, StandardCharsets.US_ASCII);
        var _ = channel.writeAndFlush(frame.writeBytes(content));
    }

    static void answer(Channel channel, int id, byte @Nullable [] answer, @Nullable Throwable fault) {
        if (answer == null) {
            write(channel, id, "FAILED", String.valueOf(fault).getBytes(StandardCharsets.UTF_8));
        } else {
            write(channel, id, DONE, answer);
        }
    }

    static void read(Channel channel, Receiver receiver) {
        channel.pipeline()
                .addLast(new LengthFieldBasedFrameDecoder(Integer.MAX_VALUE, 0, Integer.BYTES, 0, Integer.BYTES))
                .addLast(new SimpleChannelInboundHandler<ByteBuf>() {
                    @Override
                    protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) {
                        int id = frame.readInt();
                        String kind = frame.readCharSequence(frame.readByte(), StandardCharsets.US_ASCII)
                                .toString();
                        receiver.accept(id, kind, ByteBufUtil.getBytes(frame));
                    }

                    @Override
                    public void exceptionCaught(ChannelHandlerContext context, Throwable fault) {
                        if (fault instanceof IOException) {
                            var _ = context.close();
                        } else {
                            context.fireExceptionCaught(fault);
                        }
                    }
                });
    }
}
