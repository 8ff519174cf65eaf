// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.peer;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.apache.rocketmq.mqtt.common.port.Peers.Handler;
import org.jspecify.annotations.Nullable;

/**
 * What all connections of a gateway to the others share.
 *
 * @param self name of this gateway
 * @param handlers the handler of each service, by the number of the service
 * @param resolver thread that resolves host names, which blocks
 * @param tls null in a simulation
 * @param allowsPlain whether a gateway of 2.2.0 may still be in the cluster, which has no TLS by default
 */
record LinkContext(
        String self,
        PeerSettings settings,
        PeerMeters meters,
        Map<Integer, Handler> handlers,
        RandomGenerator random,
        EventLoop loop,
        Executor resolver,
        @Nullable PeerTls tls,
        BooleanSupplier allowsPlain) {

    /** Creates the pipeline of each connection; {@code lastHandler} creates its last handler. */
    ChannelInitializer<Channel> pipeline(
            BiConsumer<PeerTls, Channel> addTls, BiFunction<Channel, PeerFrameDecoder, ChannelHandler> lastHandler) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                if (tls != null) {
                    addTls.accept(tls, channel);
                }
                PeerFrameDecoder decoder = new PeerFrameDecoder(meters.bytesIn);
                channel.pipeline().addLast(decoder, lastHandler.apply(channel, decoder));
            }
        };
    }

    /** Whether a connection without TLS has outlived the upgrade. */
    boolean lacksTls(Channel channel) {
        return tls != null && PeerTls.isPlain(channel) && !allowsPlain.getAsBoolean();
    }

    ChannelFuture send(Channel channel, PeerFrame frame) {
        ByteBuf bytes = frame.encode(channel.alloc());
        meters.bytesOut.add(bytes.readableBytes());
        return channel.writeAndFlush(bytes);
    }
}
