// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.quic;

import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DatagramPacket;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionPathStats;
import io.netty.handler.codec.quic.QuicPathEvent;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets one connection continue at a new address of its client. The QUIC library repeats what it has sent to a former
 * address only when the client acknowledges a later packet to that address, which never arrives. So this class keeps the
 * last datagram for each address, and sends it to the new one. If that has no effect, it closes the connection.
 *
 * <p>Event loop only.
 */
final class ClientPaths extends ChannelInboundHandlerAdapter {

    private static final Logger LOG = LoggerFactory.getLogger(ClientPaths.class);

    /** The library remembers as many addresses of a client as it accepts connection IDs, and ignores further ones. */
    static final int MAX_ADDRESSES = 128;

    private static final int KEPT_DATAGRAMS = 8;
    private static final Duration FIRST_PAUSE = Duration.ofMillis(200);

    /** The pauses double, so these cover 14 minutes without a network. */
    private static final int REPEATS = 12;

    /** After so many repeats, the library should have nothing left to send to a former address. */
    private static final int PATIENCE = 3;

    private static final byte[] NOTHING = {};

    /** @param probed packets to former addresses that the library has repeated because a timer ended */
    private record Counts(long received, long probed, long lost) {}

    private final QuicChannel connection;
    private final SentDatagrams socket;
    private final ClosingConnections closing;
    private final Meters.Counter addressChanges;

    /** The address that was not used for longest comes first. */
    private final Map<InetSocketAddress, byte[]> lastDatagrams = new LinkedHashMap<>(2, 1, true);

    private @Nullable Future<?> nextRepeat;

    /** A late packet from a former address can make Netty send another datagram there, which would replace the right one. */
    private List<byte[]> beforeMove = List.of();

    ClientPaths(
            QuicChannel connection, SentDatagrams socket, ClosingConnections closing, Meters.Counter addressChanges) {
        this.connection = connection;
        this.socket = socket;
        this.closing = closing;
        this.addressChanges = addressChanges;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        add((InetSocketAddress) Objects.requireNonNull(connection.remoteSocketAddress()));
        connection.closeFuture().addListener(closed -> {
            Timers.cancel(nextRepeat);
            socket.moving.remove(this);
            lastDatagrams.keySet().forEach(address -> socket.forget(address, this));
        });
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof QuicPathEvent.New && connection.isOpen()) {
            socket.moving.add(this);
            beforeMove = List.copyOf(lastDatagrams.values());
        } else if (event instanceof QuicPathEvent.PeerMigrated path) { // the client has proven its address
            InetSocketAddress present = known(path.remote());
            addressChanges.increment();
            LOG.debug("a client continues at {}", present);
            add(present);
            Timers.cancel(nextRepeat);
            if (statistics(connection).size() < MAX_ADDRESSES) {
                repeat(present, 0, counts());
            } else {
                close(present, "it could not change its address again");
            }
        }
        ctx.fireUserEventTriggered(event);
    }

    /** Netty 4.2 reports the port of an event with its two bytes swapped. */
    private InetSocketAddress known(InetSocketAddress reported) {
        return lastDatagrams.containsKey(reported)
                ? reported
                : new InetSocketAddress(reported.getAddress(), Character.reverseBytes((char) reported.getPort()));
    }

    private void add(InetSocketAddress address) {
        if (connection.isOpen() && lastDatagrams.putIfAbsent(address, NOTHING) == null) {
            socket.watch(address, this);
            if (lastDatagrams.size() > KEPT_DATAGRAMS) {
                InetSocketAddress eldest = lastDatagrams.keySet().iterator().next();
                lastDatagrams.remove(eldest);
                socket.forget(eldest, this);
            }
        }
    }

    /** Netty gives a datagram the address object of its connection, which tells connections at one address apart. */
    @SuppressWarnings("ReferenceEquality")
    boolean keepIfOwn(DatagramPacket datagram) {
        if (datagram.recipient() != connection.remoteSocketAddress()) {
            return false;
        }
        add(datagram.recipient());
        lastDatagrams.replace(datagram.recipient(), ByteBufUtil.getBytes(datagram.content()));
        return true;
    }

    private void repeat(InetSocketAddress present, int done, Counts before) {
        Counts now = counts();
        Counts base = done <= PATIENCE || now.lost != before.lost ? now : before;
        if (now.received > base.received && now.probed > base.probed) {
            close(present, "it does not get what was sent to its former address");
            return;
        }
        Set<byte[]> stranded = Collections.newSetFromMap(new IdentityHashMap<>());
        stranded.addAll(beforeMove);
        stranded.addAll(lastDatagrams.values());
        stranded.removeIf(datagram -> datagram.length == 0);
        stranded.remove(lastDatagrams.get(present));
        stranded.forEach(datagram -> socket.repeat(datagram, present));
        if (done < REPEATS && connection.isOpen()) {
            nextRepeat = connection
                    .eventLoop()
                    .schedule(
                            () -> repeat(present, done + 1, base), FIRST_PAUSE.toNanos() << done, TimeUnit.NANOSECONDS);
        }
    }

    private void close(InetSocketAddress present, String reason) {
        LOG.info("remote={} is closed: {}", present, reason);
        closing.close(connection);
    }

    private Counts counts() {
        long received = 0;
        long probed = 0;
        long lost = 0;
        for (QuicConnectionPathStats path : statistics(connection)) {
            if (path.active()) {
                received = path.recv();
            } else {
                probed += path.retrans();
                lost += path.lost();
            }
        }
        return new Counts(received, probed, lost);
    }

    /** On the event loop, they are ready at once. */
    static List<QuicConnectionPathStats> statistics(QuicChannel connection) {
        List<QuicConnectionPathStats> paths = new ArrayList<>();
        QuicConnectionPathStats path;
        while ((path = connection.collectPathStats(paths.size()).getNow()) != null) {
            paths.add(path);
        }
        return paths;
    }
}
