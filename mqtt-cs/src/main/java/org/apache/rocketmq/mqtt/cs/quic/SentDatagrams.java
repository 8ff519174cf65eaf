// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.quic;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DatagramPacket;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Shows each datagram that leaves one UDP socket to the {@link ClientPaths} of its recipient. Event loop only. */
@SuppressWarnings("FutureReturnValueIgnored") // a datagram may be lost
final class SentDatagrams extends ChannelOutboundHandlerAdapter {

    /** The connections that are about to send to an address that they do not watch yet. */
    final Set<ClientPaths> moving = new HashSet<>();

    /** A client can have several connections at one address. */
    private final Map<InetSocketAddress, List<ClientPaths>> watchers = new HashMap<>();

    private @Nullable ChannelHandlerContext context;

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
    }

    void watch(InetSocketAddress address, ClientPaths paths) {
        watchers.computeIfAbsent(address, first -> new ArrayList<>(1)).add(paths);
    }

    void forget(InetSocketAddress address, ClientPaths paths) {
        watchers.computeIfPresent(address, (same, all) -> all.remove(paths) && all.isEmpty() ? null : all);
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (message instanceof DatagramPacket datagram) {
            show(datagram);
        }
        ctx.write(message, promise);
    }

    private void show(DatagramPacket datagram) {
        for (ClientPaths paths : watchers.getOrDefault(datagram.recipient(), List.of())) {
            if (paths.keepIfOwn(datagram)) {
                return;
            }
        }
        moving.removeIf(paths -> paths.keepIfOwn(datagram));
    }

    /** Sends past this handler, because a repeat is not the last datagram of its new recipient. */
    void repeat(byte[] datagram, InetSocketAddress to) {
        Objects.requireNonNull(context).writeAndFlush(new DatagramPacket(Unpooled.wrappedBuffer(datagram), to));
    }
}
