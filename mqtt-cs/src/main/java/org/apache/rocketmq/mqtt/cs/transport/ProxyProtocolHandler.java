// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.ProtocolDetectionState;
import io.netty.handler.codec.haproxy.HAProxyCommand;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.netty.handler.codec.haproxy.HAProxyProtocolException;
import io.netty.handler.codec.haproxy.HAProxyProxiedProtocol;
import io.netty.handler.codec.haproxy.HAProxySSLTLV;
import io.netty.handler.codec.haproxy.HAProxyTLV;
import io.netty.util.ReferenceCountUtil;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.internal.codec.PlainText;
import org.apache.rocketmq.mqtt.common.model.Network;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.cs.ConnectionOrigin;
import org.apache.rocketmq.mqtt.cs.codec.Fault;

/**
 * Reads the header of the PROXY protocol, version 1 or 2, in which a load balancer names the client's address, then
 * leaves the pipeline. For a health check ({@code LOCAL}) or an unknown client ({@code UNKNOWN}, Unix sockets) the
 * address of the balancer is used.
 *
 * <p>Event loop only. Passes nothing on if the header is invalid or the connection is rejected.
 */
final class ProxyProtocolHandler extends ChannelInboundHandlerAdapter {

    private static final int MAX_SERVER_NAME = 255;

    private final boolean takesCertificateNames;
    private final Predicate<ConnectionOrigin> onOrigin;
    private boolean failed;

    ProxyProtocolHandler(boolean takesCertificateNames, Predicate<ConnectionOrigin> onOrigin) {
        this.takesCertificateNames = takesCertificateNames;
        this.onOrigin = onOrigin;
    }

    /** Netty's decoder would wait for the end of the line; this one refuses other data at once. */
    static final class Decoder extends HAProxyMessageDecoder {
        private boolean started;

        Decoder() {
            super(2_048); // most bytes of optional fields in a header of version 2
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) throws Exception {
            if (!started && message instanceof ByteBuf bytes) {
                started = true;
                if (detectProtocol(bytes).state() == ProtocolDetectionState.INVALID) {
                    bytes.release();
                    throw new HAProxyProtocolException("no PROXY header (expected from a load balancer)");
                }
            }
            super.channelRead(ctx, message);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        try {
            if (!failed && message instanceof HAProxyMessage header) {
                accept(ctx, header);
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    private void accept(ChannelHandlerContext ctx, HAProxyMessage header) {
        boolean isHealthCheck = header.command() == HAProxyCommand.LOCAL;
        HAProxyProxiedProtocol protocol = isHealthCheck ? HAProxyProxiedProtocol.UNKNOWN : header.proxiedProtocol();
        switch (protocol) {
            case TCP4, TCP6 -> {
                InetAddress source = Network.addressOf(String.valueOf(header.sourceAddress()));
                if (source != null) {
                    useAddress(ctx, source.getHostAddress(), header);
                } else {
                    fail(ctx, "no source address in the PROXY header");
                }
            }
            case UNKNOWN, UNIX_STREAM ->
                useAddress(ctx, ConnectionOrigin.of(ctx.channel()).address(), header);
            case UDP4, UDP6, UNIX_DGRAM -> fail(ctx, "PROXY header for " + protocol + " (expected: TCP)");
        }
    }

    /** A balancer that ends TLS can pass on the server name. */
    private static String serverNameIn(HAProxyMessage header) {
        return header.tlvs().stream()
                .filter(field -> field.type() == HAProxyTLV.Type.PP2_TYPE_AUTHORITY
                        && field.content().readableBytes() <= MAX_SERVER_NAME)
                .map(field -> field.content().toString(StandardCharsets.US_ASCII))
                .findFirst()
                .orElse("");
    }

    /** The common name of a certificate that the balancer has verified; empty if there is none. */
    private static String certificateNameIn(HAProxyMessage header) {
        List<String> names = header.tlvs().stream()
                .filter(field -> field instanceof HAProxySSLTLV tls && hasVerifiedCertificate(tls))
                .flatMap(field -> ((HAProxySSLTLV) field).encapsulatedTLVs().stream())
                .filter(field -> field.type() == HAProxyTLV.Type.PP2_TYPE_SSL_CN)
                .map(field -> Objects.requireNonNullElse(PlainText.ofUtf8(ByteBufUtil.getBytes(field.content())), ""))
                .toList();
        return names.size() == 1 ? names.get(0) : "";
    }

    /** The result of the verification is 0 also for a client without a certificate. */
    private static boolean hasVerifiedCertificate(HAProxySSLTLV tls) {
        return tls.isPP2ClientSSL() && (tls.isPP2ClientCertConn() || tls.isPP2ClientCertSess()) && tls.verify() == 0;
    }

    private void useAddress(ChannelHandlerContext ctx, String address, HAProxyMessage header) {
        String name = takesCertificateNames ? certificateNameIn(header) : "";
        if (onOrigin.test(new ConnectionOrigin(
                address, null, serverNameIn(header), Tenant.DEFAULT, name, takesCertificateNames))) {
            ctx.pipeline().remove(this);
        } else {
            failed = true;
        }
    }

    private void fail(ChannelHandlerContext ctx, String reason) {
        failed = true;
        ctx.fireUserEventTriggered(new Fault(Fault.Kind.PROXY_HEADER, reason));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (!(cause instanceof DecoderException)) {
            ctx.fireExceptionCaught(cause);
        } else if (!failed) {
            fail(ctx, String.valueOf(cause.getMessage()));
        }
    }
}
