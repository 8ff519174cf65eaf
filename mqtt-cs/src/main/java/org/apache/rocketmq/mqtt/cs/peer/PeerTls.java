// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.peer;

import io.netty.channel.Channel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.Certificate;
import java.util.Objects;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Sha256;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.common.tls.TlsIdentity;
import org.jspecify.annotations.Nullable;

/**
 * TLS 1.3 between gateways; both sides have a certificate. Host names are not checked. A gateway proves its name with the
 * cluster secret instead, and this proof includes both certificates ({@link #binding}), so that an attacker who has a
 * certificate, but not the secret, cannot relay the connection. Thread-safe.
 */
public final class PeerTls {

    final TlsIdentity identity;
    private final SslContext client;
    private final SslContext server;
    private final boolean callsWithTls;
    private final boolean isOptional;

    /**
     * Null if no connection uses TLS.
     *
     * @throws GatewayException FATAL, with the name of the file that is not valid
     */
    public static @Nullable PeerTls of(@Nullable TlsFiles own, AlsoAccepted accepted) {
        TlsFiles files = own == null ? accepted.optionalTls() : own;
        return files == null ? null : new PeerTls(files, own != null, accepted.optionalTls() != null);
    }

    private PeerTls(TlsFiles files, boolean callsWithTls, boolean isOptional) {
        this.callsWithTls = callsWithTls;
        this.isOptional = isOptional;
        this.identity = TlsIdentity.of(files);
        try {
            this.client = common(SslContextBuilder.forClient().keyManager(identity.own()))
                    .endpointIdentificationAlgorithm(null)
                    .build();
            this.server = common(SslContextBuilder.forServer(identity.own()))
                    .clientAuth(ClientAuth.REQUIRE)
                    .build();
        } catch (SSLException e) {
            throw new GatewayException(Category.FATAL, "TLS between gateways: " + e.getMessage(), e);
        }
    }

    private SslContextBuilder common(SslContextBuilder builder) {
        return builder.trustManager(identity.authorities())
                .sslProvider(SslProvider.JDK)
                .protocols("TLSv1.3");
    }

    public void addTo(Channel channel, boolean isCaller) {
        if (!isCaller) {
            channel.pipeline()
                    .addLast(isOptional ? new OptionalSslHandler(server) : server.newHandler(channel.alloc()));
        } else if (callsWithTls) {
            channel.pipeline().addLast(client.newHandler(channel.alloc()));
        }
    }

    /** Whether one side does not accept the certificate of the other, or does not use TLS. */
    public static boolean isTlsFailure(Throwable fault) {
        return fault instanceof SSLException || fault.getCause() instanceof SSLException;
    }

    /** Returns the reason without the received bytes, which Netty's message contains. */
    public static String describe(Throwable fault) {
        Throwable cause = fault instanceof SSLException || fault.getCause() == null ? fault : fault.getCause();
        return cause instanceof NotSslRecordException ? "not TLS" : String.valueOf(cause.getMessage());
    }

    /** Returns a hash of both certificates, which is the same on both sides. Empty without TLS. */
    public static Payload binding(Channel channel, boolean isCaller) {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        if (tls == null) {
            return Payload.EMPTY;
        }
        try {
            SSLSession session = tls.engine().getSession();
            Certificate own = Objects.requireNonNull(session.getLocalCertificates())[0];
            Certificate other = session.getPeerCertificates()[0];
            MessageDigest digest = Sha256.digest();
            digest.update((isCaller ? own : other).getEncoded());
            byte[] caller = digest.digest();
            digest.update(caller);
            return Payload.of(digest.digest((isCaller ? other : own).getEncoded()));
        } catch (SSLPeerUnverifiedException e) {
            throw new IllegalStateException("no certificate from the peer", e);
        } catch (GeneralSecurityException e) {
            throw new GatewayException(
                    Category.FATAL, "certificates of a connection cannot be hashed: " + e.getMessage(), e);
        }
    }
}
