// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.meta;

import io.netty.channel.ChannelFuture;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.apache.rocketmq.mqtt.meta.client.MemberLink;
import org.apache.rocketmq.mqtt.simulation.net.Sockets;

/** A gateway's connections to one member. Like the real ones, they end when a request has no answer for 10 s. */
final class SimLink implements MemberLink {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Sockets sockets;
    private final InetSocketAddress member;

    /** By whether they carry queries. */
    private final Map<Boolean, Connection> connections = new TreeMap<>();

    private int requests;
    private boolean isClosed;

    SimLink(Sockets sockets, InetSocketAddress member) {
        this.sockets = sockets;
        this.member = member;
    }

    @Override
    public CompletionStage<ByteBuffer> send(Kind kind, byte[] request) {
        if (isClosed) {
            return CompletableFuture.failedStage(new IOException("closed"));
        }
        Connection connection = connections.compute(
                kind == Kind.QUERY, (lane, known) -> known == null || known.hasEnded ? new Connection() : known);
        return connection.send(++requests, kind, request);
    }

    private final class Connection {

        private final NavigableMap<Integer, CompletableFuture<ByteBuffer>> open = new TreeMap<>();
        private final ChannelFuture connected =
                sockets.connect(member, channel -> Frames.read(channel, this::answered));

        private boolean hasEnded;

        Connection() {
            connected.channel().closeFuture().addListener(closed -> end());
        }

        CompletionStage<ByteBuffer> send(int id, Kind kind, byte[] request) {
            CompletableFuture<ByteBuffer> answer = new CompletableFuture<>();
            open.put(id, answer);
            Future<?> timer = sockets.process().host().after(TIMEOUT, this::end);
            connected.addListener(done -> {
                if (done.isSuccess()) {
                    Frames.write(connected.channel(), id, kind.name(), request);
                } else {
                    end();
                }
            });
            return answer.whenComplete((content, fault) -> timer.cancel(false));
        }

        private void answered(int id, String kind, byte[] content) {
            CompletableFuture<ByteBuffer> answer = open.remove(id);
            if (answer != null && kind.equals(Frames.DONE)) {
                answer.complete(ByteBuffer.wrap(content));
            } else if (answer != null) {
                answer.completeExceptionally(new IOException(new String(content, StandardCharsets.UTF_8)));
            }
        }

        void end() {
            hasEnded = true;
            var _ = connected.channel().close();
            while (!open.isEmpty()) {
                open.pollFirstEntry().getValue().completeExceptionally(new IOException("no connection"));
            }
        }
    }

    @Override
    public void close() {
        isClosed = true;
        connections.values().forEach(Connection::end);
    }

    @Override
    public String toString() {
        return member.getHostString() + ":" + member.getPort();
    }
}
