// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.peer;

import io.netty.channel.Channel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.Future;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.Certificate;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.rocketmq.mqtt.common.internal.tls.SecretIdentity;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Sha256;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.common.tls.TlsIdentity;
import org.apache.rocketmq.mqtt.cs.Network;
import org.jspecify.annotations.Nullable;

/**
 * TLS 1.3 between gateways, and from fronts to gateways. Both sides have a certificate: the operator's, or else the one
 * that derives from the secret. Host names are not checked. A process proves its name with the secret instead, and this
 * proof includes both certificates ({@link #binding}), so that an attacker who has a certificate, but not the secret,
 * cannot relay the connection. Thread-safe.
 *
 * <p>A caller with a derived certificate sends a hash of its key as the server name. So the called side knows which of two
 * secrets to use, and a stranger who calls receives no key against which to test guesses.
 */
public final class PeerTls {

    private static final String PURPOSE = "rocketmq-mqtt link TLS 1";

    /** Fewer than for the metadata, where each host that calls gets the key. They delay the start, once for each secret. */
    private static final int ITERATIONS = 10_000;

    private static final int NAME_BYTES = 16;
    private static final AttributeKey<Future<Channel>> DERIVED_HANDSHAKE =
            AttributeKey.valueOf(PeerTls.class, "derived");

    /** The operator's certificate; null without one. */
    final @Nullable TlsIdentity identity;

    private final boolean callsWithFiles;
    private final SslContext client;
    private final @Nullable SslContext serverWithFiles;

    /** By server name. Empty if only the operator's certificates are accepted. */
    private final Map<String, SslContext> derivedServers = new HashMap<>();

    /**
     * Null for a network in memory.
     *
     * @param own the operator's certificate, if this process calls with it
     * @throws GatewayException FATAL, with the name of the file that is not valid
     */
    public static @Nullable PeerTls of(Network network, String secret, @Nullable TlsFiles own, AlsoAccepted accepted) {
        try {
            return network.isInMemory() ? null : new PeerTls(secret, own, accepted);
        } catch (SSLException | GeneralSecurityException e) {
            throw new GatewayException(Category.FATAL, "TLS inside the cluster: " + e, e);
        }
    }

    private PeerTls(String secret, @Nullable TlsFiles own, AlsoAccepted accepted)
            throws SSLException, GeneralSecurityException {
        TlsFiles files = own == null ? accepted.optionalTls() : own;
        this.callsWithFiles = own != null;
        this.identity = files == null ? null : TlsIdentity.of(files);
        this.serverWithFiles = identity == null
                ? null
                : server(SslContextBuilder.forServer(identity.own()).trustManager(identity.authorities()));
        if (own == null) {
            SecretIdentity derived = accept(secret);
            this.client = client(SslContextBuilder.forClient()
                    .keyManager(derived.key(), derived.certificate())
                    .trustManager(derived.certificate())
                    .serverName(new SNIHostName(nameOf(derived))));
        } else {
            TlsIdentity loaded = Objects.requireNonNull(identity);
            this.client = client(
                    SslContextBuilder.forClient().keyManager(loaded.own()).trustManager(loaded.authorities()));
            if (accepted.optionalTls() != null) {
                accept(secret);
            }
        }
        if (!derivedServers.isEmpty() && !accepted.secret().isEmpty()) {
            accept(accepted.secret());
        }
    }

    private SecretIdentity accept(String secret) throws SSLException, GeneralSecurityException {
        SecretIdentity derived =
                SecretIdentity.derive(PURPOSE, ITERATIONS, secret, List.of(SecretIdentity.dnsName("link")));
        derivedServers.put(
                nameOf(derived),
                server(SslContextBuilder.forServer(derived.key(), derived.certificate())
                        .trustManager(derived.certificate())));
        return derived;
    }

    private static String nameOf(SecretIdentity derived) {
        byte[] hash =
                Sha256.digest().digest(derived.certificate().getPublicKey().getEncoded());
        return HexFormat.of().formatHex(hash, 0, NAME_BYTES);
    }

    private static SslContext client(SslContextBuilder builder) throws SSLException {
        return build(builder.endpointIdentificationAlgorithm(null));
    }

    private static SslContext server(SslContextBuilder builder) throws SSLException {
        return build(builder.clientAuth(ClientAuth.REQUIRE));
    }

    private static SslContext build(SslContextBuilder builder) throws SSLException {
        return builder.sslProvider(SslProvider.JDK).protocols("TLSv1.3").build();
    }

    public void addToCaller(Channel channel) {
        SslHandler handler = client.newHandler(channel.alloc());
        if (!callsWithFiles) {
            channel.attr(DERIVED_HANDSHAKE).set(handler.handshakeFuture());
        }
        channel.pipeline().addLast(handler);
    }

    /** @param acceptsPlain whether a process of 2.2.0 may still call. It cannot if the operator requires certificates */
    public void addToCalled(Channel channel, BooleanSupplier acceptsPlain) {
        channel.pipeline()
                .addLast(
                        derivedServers.isEmpty()
                                ? Objects.requireNonNull(serverWithFiles).newHandler(channel.alloc())
                                : new TlsChoice(derivedServers, serverWithFiles, acceptsPlain));
    }

    /** Whether a call has ended as a process of 2.2.0 ends it, which knows no derived certificates. */
    public static boolean mayHaveCalledFormerRelease(Channel channel) {
        Future<Channel> handshake = channel.attr(DERIVED_HANDSHAKE).get();
        return handshake != null
                && !handshake.isSuccess()
                && (handshake.cause() == null || !isOtherSecret(handshake.cause()));
    }

    public static boolean isPlain(Channel channel) {
        return channel.pipeline().get(SslHandler.class) == null;
    }

    /** Whether one side does not accept the certificate of the other, or does not use TLS. */
    public static boolean isTlsFailure(Throwable fault) {
        return fault instanceof SSLException || fault.getCause() instanceof SSLException;
    }

    /** Whether both sides derive their certificates, but from different secrets. The JDK names an alert only in its text. */
    public static boolean isOtherSecret(Throwable fault) {
        return isTlsFailure(fault) && describe(fault).contains(TlsChoice.UNKNOWN_NAME);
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
