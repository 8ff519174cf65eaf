// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.quic;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionCloseEvent;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.ssl.SniCompletionEvent;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.X509Certificate;
import java.util.Objects;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.apache.rocketmq.mqtt.cs.ChainCheck;
import org.apache.rocketmq.mqtt.cs.ConnectionOrigin;
import org.apache.rocketmq.mqtt.cs.Opening;
import org.apache.rocketmq.mqtt.cs.codec.Fault;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the handshake, the stream and the end of one QUIC connection on to its {@link ClientChannel}. Event loop only. */
final class ConnectionHandler extends ChannelInboundHandlerAdapter {

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionHandler.class);

    private final QuicChannel connection;
    private final ClientChannel client;
    private final ChainCheck check;
    private String serverName = "";
    private boolean hasFailed;

    ConnectionHandler(QuicChannel connection, ClientChannel client, ChainCheck check) {
        this.connection = connection;
        this.client = client;
        this.check = check;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        connection.closeFuture().addListener(closed -> client.connectionClosed());
    }

    void attach(QuicStreamChannel stream) {
        if (!hasFailed) {
            client.attach(stream);
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        Opening.of(client).reach(Opening.Stage.LOGIN);
        try {
            ConnectionOrigin known = ConnectionOrigin.of(client);
            new ConnectionOrigin(known.address(), certificate(), serverName, known.tenant()).put(client);
        } catch (CertificateExpiredException e) {
            fail(Fault.EXPIRED_CERTIFICATE + ": " + e.getMessage());
        } catch (CertificateException e) {
            fail(String.valueOf(e.getMessage()));
        }
    }

    /** Returns the verified certificate of the client; null if it sent none. */
    private @Nullable X509Certificate certificate() throws CertificateException {
        try {
            return check.certificateOf(
                    client, Objects.requireNonNull(connection.sslEngine()).getSession());
        } catch (SSLPeerUnverifiedException e) {
            LOG.trace("remote={} shows no certificate", client.remoteAddress(), e);
            return null;
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof SniCompletionEvent name) {
            serverName = Objects.requireNonNullElse(name.hostname(), "");
        } else if (event instanceof QuicConnectionCloseEvent close) {
            if (close.isTlsError()) {
                fail("the client sent the alert " + QuicConnectionCloseEvent.extractTlsError(close.error()));
            }
            client.clientLeft();
        }
    }

    /** The library closes the connection itself if the fault is fatal. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable fault) {
        if (fault instanceof SSLException && !connection.isActive()) {
            fail(String.valueOf(fault.getMessage()));
        } else {
            LOG.debug("remote={} QUIC packet refused: {}", client.remoteAddress(), fault.toString());
        }
    }

    private void fail(String detail) {
        if (!hasFailed && client.isOpen()) {
            hasFailed = true;
            client.pipeline().fireUserEventTriggered(new Fault(Fault.Kind.TLS, detail));
        }
    }
}
