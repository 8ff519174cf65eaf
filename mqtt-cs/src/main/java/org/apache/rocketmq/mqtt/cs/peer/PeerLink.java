// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.peer;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ConnectTimeoutException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.host.HostName;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.Peers.Service;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.apache.rocketmq.mqtt.cs.peer.PeerMeters.Failure;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one connection to another gateway, and connects again after increasing pauses until it is closed. {@link #ask} and
 * {@link #isConnected} are thread-safe; the other methods run on the event loop.
 */
final class PeerLink {

    private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);
    private static final long MIN_PAUSE_MILLIS = 100;
    private static final long MAX_PAUSE_MILLIS = 2_000;

    final String name;
    final PeerAddress address;
    private final HostName hostName;
    private final LinkContext context;
    private final Bootstrap bootstrap;
    private final Consumer<String> onConnected;
    private volatile @Nullable PeerClientHandler connection;
    /** Whether the last attempt found no listener. */
    volatile boolean isRefused;

    private @Nullable Channel channel;
    private long pauseMillis = MIN_PAUSE_MILLIS;
    private boolean closed;
    private boolean isNextPlain;

    /** @param onConnected called with the name of the gateway after each handshake and each silence */
    PeerLink(String name, PeerAddress address, LinkContext context, Bootstrap bootstrap, Consumer<String> onConnected) {
        this.name = name;
        this.address = address;
        this.hostName = new HostName("gateway", address.host(), HostName.Resolver.SYSTEM);
        this.context = context;
        this.bootstrap = bootstrap.handler(context.pipeline(
                this::addTls, (created, decoder) -> new PeerClientHandler(context, this, created, decoder)));
        this.onConnected = onConnected;
    }

    private void addTls(PeerTls tls, Channel created) {
        if (!isNextPlain) {
            tls.addToCaller(created);
        }
    }

    /**
     * A silent connection stays open for the requests without a deadline. But it does not count, so that notifications
     * take the way through RocketMQ.
     * See {@code PeerConnectionsTest#aTakeoverWaitsForASilentGatewayThatHasALease}.
     */
    boolean isConnected() {
        PeerClientHandler current = connection;
        return current != null && !current.isSilent();
    }

    CompletionStage<Payload> ask(Service service, Payload request) {
        PeerClientHandler current = connection;
        return current == null ? unreachable(name, context.meters()) : current.ask(service, request);
    }

    static CompletionStage<Payload> unreachable(String name, PeerMeters meters) {
        meters.failed(Failure.UNREACHABLE);
        String text = "peer=" + name + " cannot be reached";
        return CompletableFuture.failedStage(new GatewayException(Category.RETRY, text, new ConnectException(text)));
    }

    /** Connects, unless the link is closed. */
    void open() {
        InetSocketAddress resolved = address.withoutLookup();
        if (closed) {
            return;
        } else if (resolved != null) {
            connect(resolved);
            return;
        }
        try {
            context.resolver().execute(() -> {
                List<InetAddress> found = hostName.lookUp();
                PortCall.execute(
                        context.loop(),
                        found.isEmpty()
                                ? () -> failed("unknown host")
                                : () -> connect(new InetSocketAddress(found.get(0), address.port())));
            });
        } catch (RejectedExecutionException e) {
            LOG.debug("peer={} not resolved, this gateway stops", name, e);
        }
    }

    private void connect(InetSocketAddress to) {
        // The link can be closed while another thread looks up the host name. close() finds no new channel then, so a
        // connection that we opened now would stay open. (PeerLinkTest#aLinkThatIsClosedDuringALookUpDoesNotConnect)
        if (closed) {
            return;
        }
        ChannelFuture connecting = bootstrap.connect(to);
        channel = connecting.channel();
        connecting.addListener(done -> {
            // A refusal proves that the process has ended, and a takeover then goes on without its answer. After a
            // time-out, which Netty also reports as a ConnectException, the gateway may be cut off and still serve the
            // client. (PeerLinkTest#onlyARefusedConnectionShowsThatAGatewayHasStopped)
            isRefused = done.cause() instanceof ConnectException && !(done.cause() instanceof ConnectTimeoutException);
            if (!done.isSuccess()) {
                failed(String.valueOf(done.cause()));
            }
        });
    }

    private void failed(String reason) {
        LOG.debug("peer={} address={} not connected: {}", name, address, reason);
        isNextPlain = false;
        openLater();
    }

    /** The handshake of the connection is complete. */
    void connected(PeerClientHandler handler) {
        pauseMillis = MIN_PAUSE_MILLIS;
        // With TLS, a channel closes only when its last record is written, so the handshake can still end after
        // close(). The link must not count as connected then.
        // (PeerLinkTest#aLinkThatIsClosedDuringItsHandshakeIsNotUsed)
        if (!closed) {
            connection = handler;
            context.meters().links.up();
            LOG.info("peer={} address={} connected", name, address);
            announce();
        }
    }

    /**
     * Tells the listeners that the gateway can be asked again. A retired link can also end a silence, but it refuses
     * the requests that the listeners would send.
     * See {@code PeerLinkTest#doesNotAnnounceAGatewayWithoutALease}.
     */
    void announce() {
        if (!closed) {
            onConnected.accept(name);
        }
    }

    /** The connection has ended, before or after the handshake. */
    void disconnected(PeerClientHandler handler) {
        // A connection that ends during its handshake was never counted, so the gauge would fall below zero.
        // (PeerLinkTest#aFailedHandshakeDoesNotCountAsALostLink)
        if (connection == handler) {
            connection = null;
            context.meters().links.down();
            LOG.info("peer={} address={} disconnected", name, address);
        }
        // A gateway of 2.2.0 closes a call with TLS. Only the next attempt is plain, because that gateway may be
        // upgraded
        // before a later one. (PeerTlsTest#connectsWithAFormerGatewayInBothDirectionsDuringTheUpgrade)
        isNextPlain = PeerTls.mayHaveCalledFormerRelease(handler.channel)
                && context.allowsPlain().getAsBoolean();
        if (isNextPlain) {
            open();
        } else {
            openLater();
        }
    }

    private void openLater() {
        if (closed || context.loop().isShuttingDown()) {
            return;
        }
        long jitter = pauseMillis / 2;
        long millis = pauseMillis - jitter + context.random().nextLong(jitter + 1);
        Timers.after(context.loop(), millis, this::open);
        pauseMillis = Math.min(pauseMillis * 2, MAX_PAUSE_MILLIS);
    }

    /**
     * The gateway has lost its lease, so the present connection is the last one. Pending requests fail: those without a
     * deadline would otherwise keep a group waiting for a gateway that has lost it.
     * See {@code PeerLinkTest#doesNotConnectAgainToAGatewayWithoutALease}.
     * See {@code PeerConnectionsTest#onlyTakeoversReachAGatewayWithoutALease}.
     */
    void retire() {
        closed = true;
        PeerClientHandler current = connection;
        if (current != null) {
            current.failCalls();
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored")
    void close() {
        closed = true;
        if (channel != null) {
            channel.close();
        }
    }
}
