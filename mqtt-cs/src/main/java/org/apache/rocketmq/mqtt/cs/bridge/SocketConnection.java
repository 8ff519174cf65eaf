// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.apache.rocketmq.mqtt.common.http.Urls;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.state.Bridge;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.LogText;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.codec.Dialect;
import org.apache.rocketmq.mqtt.cs.codec.ReasonCode;
import org.jspecify.annotations.Nullable;

/**
 * One connection to the other server, with the first version of MQTT that the server accepts. It has a thread of its own,
 * so look-ups of names and handshakes delay no event loop. That thread owns the state; the methods hand over.
 */
@SuppressWarnings("FutureReturnValueIgnored") // each failure closes the socket, which ends the connection
final class SocketConnection implements RemoteClient.Connection {
    private static final int PORT = 1883;
    private static final int TLS_PORT = 8883;
    private static final int CONNECT_SECONDS = 10;
    /** For an address that is not the last one of its name. */
    private static final int EARLY_CONNECT_MILLIS = 4_000;

    private static final long AT_ONCE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Netty's native transport begins its texts so. */
    private static final Pattern SYSTEM_CALL = Pattern.compile("^\\w+\\(\\.\\.\\) failed[^:]*: ");

    private final SocketClient client;
    private final URI url;
    private final Bridge bridge;
    private final boolean isForRetained;
    private final RemoteClient.Listener listener;
    private final EventLoop loop;
    private final AtomicLong receivedBytes = new AtomicLong();

    /** The addresses of the server's name that have not failed. The first one is in use. */
    private final Deque<InetAddress> addresses = new ArrayDeque<>();

    private @Nullable Attempt attempt;
    private volatile RemoteClient.Terms terms = RemoteClient.Terms.FULL;
    private boolean isClosing;
    private boolean endsSession;

    SocketConnection(
            SocketClient client, URI url, Bridge bridge, RemoteClient.Purpose purpose, RemoteClient.Listener listener) {
        this.client = client;
        this.url = url;
        this.bridge = bridge;
        this.isForRetained = purpose == RemoteClient.Purpose.RETAINED;
        this.listener = listener;
        this.loop = client.network.newLoops(1, "mqtt-bridge").next();
    }

    void open() {
        loop.execute(() -> new Attempt(Dialect.V5, isForRetained).start());
    }

    /** One socket. */
    private final class Attempt extends SimpleChannelInboundHandler<ServerPacket> {
        private final ClientPackets packets;
        private final boolean isClean;
        private final Channel channel = client.network.newSocket();
        private final LinkWatch link = new LinkWatch(client.host::nanos, receivedBytes);
        private final InboundAcks acks = new InboundAcks(channel, link);
        private @Nullable ClientRequests requests;
        private @Nullable String failure;
        private boolean blamesMessage;
        private boolean mayLackVersion;
        private boolean hasSocket;
        private boolean isReset;
        private long askedAt;

        /** A server that closes the connection before this time has probably refused a message. */
        private long blamesUntil;

        private long roundTripNanos;

        Attempt(Dialect dialect, boolean isClean) {
            this.packets = new ClientPackets(dialect);
            this.isClean = isClean;
        }

        void start() {
            attempt = this;
            loop.register(channel);
            channel.closeFuture().addListener(closed -> loop.execute(this::ended)); // after the report of the cause
            try {
                connect();
            } catch (IOException
                    | GeneralSecurityException
                    | RuntimeException
                    | LinkageError e) { // the loop would only log it
                fail(e);
            }
        }

        private void connect() throws IOException, GeneralSecurityException {
            boolean hasTls = url.getScheme().equals("mqtts");
            String name = Objects.requireNonNull(Urls.hostOf(url)).replaceAll("[\\[\\]]", "");
            int port = Urls.portOf(url) >= 0 ? Urls.portOf(url) : hasTls ? TLS_PORT : PORT;
            if (addresses.isEmpty()) {
                addresses.addAll(List.of(InetAddress.getAllByName(name)));
            }
            InetSocketAddress address = new InetSocketAddress(addresses.element(), port);
            if (addresses.size() > 1) {
                channel.config().setConnectTimeoutMillis(EARLY_CONNECT_MILLIS);
            }
            channel.pipeline().addLast(link);
            if (hasTls) {
                channel.pipeline()
                        .addLast(ServerTrust.contextFor(name, bridge.credentials())
                                .newHandler(channel.alloc(), name, port));
            }
            channel.pipeline()
                    .addLast(new ServerPacketDecoder(client.host, packets.dialect(), client.maxPacketSize), this);
            channel.connect(address).addListener(connected -> {
                if (!connected.isSuccess()) {
                    fail(connected.cause());
                }
            });
            loop.schedule(
                    () -> {
                        if (requests == null) {
                            mayLackVersion = false; // an old server answers or closes
                            fail("no answer within " + CONNECT_SECONDS + " seconds");
                        }
                    },
                    CONNECT_SECONDS,
                    TimeUnit.SECONDS);
        }

        /** Each bridge asks for a stored session. If the server loses it, it may have lost retained messages too. */
        @Override
        public void channelActive(ChannelHandlerContext context) {
            hasSocket = true;
            askedAt = client.host.nanos();
            client.network.limitUnsent(channel, LinkWatch.PIECE_BYTES);
            mayLackVersion = !client.hadMqtt5(url);
            channel.writeAndFlush(packets.connect(bridge, isClean ? 0 : ServerLimits.SESSION_EXPIRY.toSeconds()));
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ServerPacket packet) {
            if (failure != null) {
                return;
            }
            if (requests == null && packet instanceof ServerPacket.ConnAck answer) {
                answered(answer);
            } else if (packet instanceof ServerPacket.Disconnect end) {
                blamesMessage = end.reason().blamesMessage();
                if (requests != null && end.reason().isTemporary()) {
                    requests.refuseAll(end.reason());
                }
                fail("the server has closed the connection: " + end.reason());
            } else if (requests != null && packet instanceof ServerPacket.Publish message) {
                received(message);
            } else if (requests == null || !requests.answered(packet)) {
                fail("the server has sent a packet that the bridge does not expect");
            }
        }

        private void answered(ServerPacket.ConnAck answer) {
            mayLackVersion = answer.reason().code() == ReasonCode.UNSUPPORTED_PROTOCOL_VERSION;
            if (answer.reason().code() != ReasonCode.SUCCESS) {
                fail("the server refuses the connection: " + answer.reason());
                return;
            }
            if (packets.dialect().isMqtt5()) {
                client.hasMqtt5(url);
            }
            ServerLimits limits = new ServerLimits(packets.dialect(), answer.properties());
            ClientRequests open = new ClientRequests(channel, packets, limits, client.host, this::blameEndSoon);
            requests = open;
            roundTripNanos = client.host.nanos() - askedAt;
            blameEndSoon();
            terms = limits.terms(bridge);
            loop.scheduleAtFixedRate(
                    () -> keepAlive(open), limits.pingSeconds(), limits.pingSeconds(), TimeUnit.SECONDS);
            loop.scheduleWithFixedDelay(
                    () -> checkAnswers(open), LostAnswers.CHECK_SECONDS, LostAnswers.CHECK_SECONDS, TimeUnit.SECONDS);
            if (isClosing) {
                disconnect();
            } else {
                listener.connected(answer.hasSession());
            }
        }

        private void blameEndSoon() {
            blamesUntil = client.host.nanos() + roundTripNanos + AT_ONCE_NANOS;
        }

        /** While the bridge does not read, the answer may wait in its own socket. */
        private void checkAnswers(ClientRequests open) {
            if (!isClosing && channel.isActive() && channel.config().isAutoRead() && open.hasLostAnswer()) {
                fail(
                        "an acknowledgement of the server is overdue; mosquitto drops some while max_queued_messages packets wait");
            }
        }

        private void abort(String reason) {
            link.discardUnsentAtClose();
            fail(reason);
        }

        private void keepAlive(ClientRequests open) {
            if (link.isDead(open.oldestBytes())) {
                abort("the link is silent");
            } else if (!isClosing) {
                open.ping();
            }
        }

        private void received(ServerPacket.Publish packet) {
            if (isClosing) {
                return;
            }
            Message message = packet.message();
            Runnable done = acks.add(packet.id(), message.weight());
            if (isForRetained && !message.retain()) {
                done.run();
            } else if (packet.isTooLarge()) {
                listener.dropped("topic=" + LogText.of(message.topic().value()) + " was not stored: " + packet.fault());
                done.run();
            } else {
                listener.received(message, packet.fault(), () -> PortCall.execute(loop, done));
            }
        }

        /** Waits for the server to close, because a close with unread bytes can lose the last packets. */
        void disconnect() {
            if (requests != null) {
                requests.stop();
                acks.stop();
                channel.writeAndFlush(packets.disconnect(endsSession));
                loop.schedule(() -> abort("the bridge has closed its connection"), 3, TimeUnit.SECONDS);
            }
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            if (requests != null) {
                requests.proceed();
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable fault) {
            fail(fault);
        }

        private void fail(Throwable fault) {
            boolean isOfTls = Stages.causesOf(fault).anyMatch(SSLException.class::isInstance);
            mayLackVersion &= !isOfTls;
            isReset |= failure == null && !isOfTls && fault instanceof IOException;
            fail((isOfTls ? "TLS: " : "")
                    + LogText.of(SYSTEM_CALL
                            .matcher(GatewayException.plainText(fault))
                            .replaceFirst("")));
        }

        private void fail(String reason) {
            failure = failure == null ? reason : failure;
            link.close();
            channel.close();
        }

        private void ended() {
            Dialect dialect = packets.dialect();
            if (!hasSocket && addresses.size() > 1 && !isClosing) {
                addresses.remove();
                new Attempt(dialect, isClean).start();
            } else if (requests == null && mayLackVersion && dialect != Dialect.V3_1_1) {
                // With the bit for bridges, new messages would look like retained ones.
                new Attempt(dialect.isMqtt5() && !isClean ? Dialect.V3_1_1_BRIDGE : Dialect.V3_1_1, isClean).start();
            } else if (requests != null && endsSession && !dialect.isMqtt5() && !isClean) {
                new Attempt(dialect, true).start(); // [MQTT-3.1.2-6]
            } else {
                loop.parent().shutdownGracefully(0, 0, TimeUnit.SECONDS);
                String closed = "the server has closed the connection"
                        + (requests == null ? " without an answer (expected: MQTT, and mqtts:// for TLS)" : "");
                // MQTT 3.1.1 refuses a message by closing the connection. So does mosquitto if it finds
                // a packet of MQTT 5.0 malformed. The next connection begins with that message.
                blamesMessage |= requests != null
                        && (failure == null || isReset)
                        && !isClosing
                        && client.host.nanos() - blamesUntil < 0;
                listener.ended(Objects.requireNonNullElse(failure, closed), blamesMessage);
            }
        }
    }

    @Override
    public RemoteClient.Terms terms() {
        return terms;
    }

    @Override
    public CompletionStage<List<String>> subscribe(RemoteClient.Retained retained) {
        CompletableFuture<List<String>> problems = new CompletableFuture<>();
        request(open -> {
            open.subscribe(bridge, bridge.retain() ? retained : RemoteClient.Retained.NONE, !isForRetained)
                    .thenAccept(problems::complete);
            if (!isForRetained) {
                bridge.former().forEach(open::unsubscribe);
            }
        });
        return problems;
    }

    @Override
    public CompletionStage<Optional<String>> publish(Message message) {
        CompletableFuture<Optional<String>> refusal = new CompletableFuture<>();
        request(open -> open.publish(message, refusal));
        return refusal;
    }

    @Override
    public void withdrawUnsent() {
        request(ClientRequests::withdrawUnsent);
    }

    @Override
    public long receivedBytes() {
        return receivedBytes.get();
    }

    private void request(Consumer<ClientRequests> request) {
        PortCall.execute(loop, () -> {
            if (attempt != null && attempt.requests != null && !isClosing) {
                request.accept(attempt.requests);
            }
        });
    }

    @Override
    public void close(boolean withSession) {
        PortCall.execute(loop, () -> {
            if (!isClosing) {
                isClosing = true;
                endsSession = withSession;
                Objects.requireNonNull(attempt).disconnect();
            }
        });
    }
}
