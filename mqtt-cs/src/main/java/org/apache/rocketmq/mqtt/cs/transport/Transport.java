// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.transport;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpRequest;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.cs.ConnectQueue;
import org.apache.rocketmq.mqtt.cs.ConnectionOrigin;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.Network;
import org.apache.rocketmq.mqtt.cs.Opening;
import org.apache.rocketmq.mqtt.cs.quic.QuicListener;
import org.jspecify.annotations.Nullable;

/**
 * Adds the handlers between the socket and MQTT to the connections of one listener. From the socket on:
 *
 * <ul>
 *   <li>{@code proxy-decoder}, {@code proxy}: read the PROXY protocol header of a load balancer, then leave
 *   <li>{@code tls-start}, and later {@code http-start}: check the first bytes, then leave
 *   <li>{@code client-hello}: holds the ClientHello until the TLS handshake may start
 *   <li>{@code tls}, {@code tls-result}: TLS and the result of its handshake
 *   <li>{@code tls-records}: keeps the records small
 *   <li>{@code http}, {@code upgrade}: answer the HTTP request, then are replaced by {@code ws-decoder}, {@code
 *       ws-encoder}, {@code ws}
 * </ul>
 *
 * <p>None of them has a time-out: that of the CONNECT covers them all, as {@link Opening} extends it. They report errors of the client as a
 * {@link org.apache.rocketmq.mqtt.cs.codec.Fault} event; the last handler of the pipeline then closes the connection.
 * Immutable.
 */
public record Transport(Listener listener, @Nullable TlsContext tls, int maxPacketSize, Meters meters) {

    QuicListener newQuicListener(Host host, Network network, ServerBootstrap clients) {
        TlsContext context = Objects.requireNonNull(tls);
        return new QuicListener(host, network, meters, context::quic, context::checkAgain, clients);
    }

    /** Whether a connection comes from a load balancer, so that it must begin with a PROXY protocol header. */
    public boolean isFromLoadBalancer(Channel channel) {
        return !listener.balancers().isEmpty()
                && channel.remoteAddress() instanceof InetSocketAddress remote
                && remote.getAddress() != null
                && listener.balancers().stream().anyMatch(network -> network.contains(remote.getAddress()));
    }

    /**
     * Adds the handlers that read the header of a load balancer.
     *
     * @param onOrigin gets the client's address once; if it returns false, nothing more is passed on
     */
    public void addProxyProtocol(ChannelPipeline pipeline, String next, Predicate<ConnectionOrigin> onOrigin) {
        pipeline.addBefore(next, "proxy-decoder", new ProxyProtocolHandler.Decoder());
        pipeline.addBefore(
                next, "proxy", new ProxyProtocolHandler(listener.proxyTrust().takesCertificateNames(), onOrigin));
    }

    /**
     * Notes the listener's tenant in the origin, and adds the handlers for TLS and WebSocket before the named one.
     *
     * @param packets of the protocol that the client speaks
     * @param onForwarded gets the client's address once if the connection {@linkplain #isFromWebProxy is from a web
     *     proxy}; if it returns false, nothing more is passed on
     */
    public void addHandlers(
            ChannelPipeline pipeline,
            String next,
            ConnectQueue queue,
            Supplier<Boundaries> packets,
            Predicate<String> onForwarded) {
        ConnectionOrigin.of(pipeline.channel()).with(listener.tenant()).put(pipeline.channel());
        if (listener.isQuic()) { // QUIC has its own TLS, and no channel before the ClientHello
            Opening.begin(pipeline.channel(), handshakeTimeout());
            Opening.of(pipeline.channel()).reach(Opening.Stage.HANDSHAKE);
        } else if (tls != null) {
            Opening.begin(pipeline.channel(), handshakeTimeout());
            pipeline.addBefore(next, "tls-start", FirstBytes.ofTls());
            pipeline.addBefore(next, "client-hello", new ClientHelloBuffer(queue));
            pipeline.addBefore(next, "tls", tls.newHandler());
            pipeline.addBefore(next, "tls-result", new TlsResultHandler(tls::checkAgain));
            Boundaries boundaries = listener.webSocketPath() == null ? packets.get() : new WebSocketBoundaries();
            pipeline.addBefore(next, "tls-records", new SmallRecords(boundaries));
        } else if (listener.webSocketPath() != null) {
            Opening.begin(pipeline.channel(), Duration.ZERO);
        }
        if (listener.webSocketPath() != null) {
            pipeline.addBefore(next, "http-start", FirstBytes.ofWebSocket());
            pipeline.addBefore(next, WebSocketUpgradeHandler.CODEC, WebSocketUpgradeHandler.newCodec());
            pipeline.addBefore(
                    next,
                    "upgrade",
                    new WebSocketUpgradeHandler(
                            listener, maxPacketSize, request -> admits(pipeline.channel(), request, onForwarded)));
        }
    }

    private Duration handshakeTimeout() {
        return Objects.requireNonNull(listener.tls()).handshakeTimeout();
    }

    /** Whether only the HTTP request of a connection will tell its client's address. */
    public boolean isFromWebProxy(Channel channel) {
        return listener.webSocketPath() != null
                && forwardedFor().isProxy(ConnectionOrigin.of(channel).address());
    }

    private boolean admits(Channel channel, HttpRequest request, Predicate<String> onForwarded) {
        if (!isFromWebProxy(channel)) {
            return true;
        }
        ConnectionOrigin proxy = ConnectionOrigin.of(channel);
        String client =
                forwardedFor().clientOf(proxy.address(), request.headers().getAll(ForwardedFor.HEADER));
        proxy.withAddress(client).put(channel);
        return onForwarded.test(client);
    }

    private ForwardedFor forwardedFor() {
        return new ForwardedFor(listener.proxyTrust().webProxies());
    }
}
