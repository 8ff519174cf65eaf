// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.transport;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.io.IOException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import org.apache.rocketmq.mqtt.common.file.FileSnapshot;
import org.apache.rocketmq.mqtt.common.file.WatchedFiles;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.tls.Pem;
import org.apache.rocketmq.mqtt.common.tls.TrustStore;
import org.apache.rocketmq.mqtt.cs.TlsSettings;
import org.apache.rocketmq.mqtt.cs.codec.Fault;
import org.apache.rocketmq.mqtt.cs.quic.QuicTls;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificate of a listener and the client certificates that it accepts, loaded from the latest valid files. A
 * change ends only the connections with a revoked certificate.
 *
 * <p>Owns the loaded files. One thread calls {@link #reloadIfChanged}; the other methods are thread-safe.
 */
final class TlsContext {

    private static final Logger LOG = LoggerFactory.getLogger(TlsContext.class);

    /** TLS 1.2 sessions that clients may resume, and for how many seconds. */
    private static final int MAX_SESSIONS = 20_000;

    private static final int SESSION_SECONDS = 3_600;

    private final Host host;
    private final TlsSettings settings;
    private final boolean servesQuic;
    private final WatchedFiles<Loaded> files;
    private final CertifiedConnections connections = new CertifiedConnections();

    /**
     * @param boringSsl null if the JDK encrypts all connections
     * @param quic null if no listener uses QUIC
     */
    private record Loaded(
            SslContext jdk,
            @Nullable SslContext boringSsl,
            @Nullable SslContext quic,
            Set<Integer> suitesOfBoringSsl,
            X509Certificate certificate,
            @Nullable TrustStore trust) {}

    /** @throws GatewayException FATAL if a file is invalid; the message names it */
    TlsContext(Host host, TlsSettings settings, boolean servesQuic, Meters meters) {
        this.host = host;
        this.settings = settings;
        this.servesQuic = servesQuic;
        this.files = new WatchedFiles<>(
                paths(settings),
                false,
                this::load,
                meters.counter("mqtt_tls_reloads", "result", "done"),
                meters.counter("mqtt_tls_reloads", "result", "failed"));
        logCertificate();
    }

    private static List<Path> paths(TlsSettings settings) {
        TlsSettings.Clients clients = settings.clients();
        return Stream.of(
                        settings.certificate(),
                        settings.key(),
                        clients == null ? null : clients.authorities(),
                        settings.revoked())
                .filter(Objects::nonNull)
                .toList();
    }

    /** Creates the handler of one connection. The handler that waits for the login limits the time of the handshake. */
    ChannelHandler newHandler() {
        Loaded loaded = files.current();
        return new TlsLibraryChoice(loaded.jdk, loaded.boringSsl, loaded.suitesOfBoringSsl);
    }

    /** The library that encrypts most connections. */
    String library() {
        return files.current().boringSsl == null ? "JDK" : "BoringSSL";
    }

    SslContext quic() {
        return Objects.requireNonNull(files.current().quic);
    }

    static SslHandler newHandler(SslContext context, ByteBufAllocator allocator) {
        SslHandler handler = context.newHandler(allocator);
        handler.setHandshakeTimeoutMillis(0);
        handler.setCloseNotifyFlushTimeoutMillis(0); // TlsResultHandler has this limit
        handler.setWrapDataSize(0); // SmallRecords decides which writes share a record
        return handler;
    }

    /** Seconds until the certificate expires; negative afterwards. */
    long secondsLeft() {
        return secondsTo(files.current().certificate.getNotAfter().toInstant());
    }

    /** Seconds until a revocation list expires; then all clients of its authority are refused. 0: no list. */
    long secondsOfListsLeft() {
        TrustStore trust = files.current().trust;
        Instant until = trust == null ? null : trust.until();
        return until == null ? 0 : secondsTo(until);
    }

    private long secondsTo(Instant when) {
        return Duration.between(host.instant(), when).toSeconds();
    }

    /** Loads the files if they have changed and are valid. Blocks. */
    void reloadIfChanged() {
        if (files.reloadIfChanged()) {
            logCertificate();
            TrustStore trust = files.current().trust;
            if (trust != null) {
                connections.endRevoked(trust.revocations());
            }
        }
    }

    private void logCertificate() {
        Loaded loaded = files.current();
        X509Certificate certificate = loaded.certificate;
        LOG.info(
                "TLS certificate={} subject={} until={} library={}",
                settings.certificate(),
                certificate.getSubjectX500Principal(),
                certificate.getNotAfter().toInstant(),
                library());
        settings.ciphers().stream()
                .filter(name -> TlsSettings.CBC_CIPHERS.contains(name)
                        && !loaded.jdk.cipherSuites().contains(name))
                .forEach(name ->
                        LOG.warn("{} is not offered (expected: not in jdk.tls.disabledAlgorithms of Java)", name));
        if (!isValid(certificate)) {
            LOG.warn("{}: the certificate is not valid now, clients will refuse it", settings.certificate());
        }
    }

    private boolean isValid(X509Certificate certificate) {
        Instant now = host.instant();
        return !now.isBefore(certificate.getNotBefore().toInstant())
                && !now.isAfter(certificate.getNotAfter().toInstant());
    }

    private boolean hasExpiredList(@Nullable TrustStore trust) {
        Instant until = trust == null ? null : trust.until();
        return until != null && until.isBefore(host.instant());
    }

    /** Checks what can have changed since the handshake of a resumed session, which TLS does not. */
    void checkAgain(Channel client, X509Certificate[] chain) throws CertificateException {
        chain[0].checkValidity();
        if (settings.revoked() == null) {
            return;
        }
        // A handshake keeps the lists with which it began. So the connection is added first, and then checked against
        // the present lists. In the other order, a list that is loaded in between would miss it.
        // (TlsContextTest#refusesAHandshakeThatBeganBeforeTheNewList)
        connections.add(client, List.of(chain));
        TrustStore trust = Objects.requireNonNull(files.current().trust);
        if (trust.revocations().revokes(List.of(chain))) {
            throw new CertificateException(Fault.REVOKED_CERTIFICATE.detail());
        }
        if (hasExpiredList(trust)) {
            trust.manager().checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
        }
    }

    private boolean usesBoringSsl(PrivateKey key) {
        return OpenSsl.isAvailable()
                && (key.getAlgorithm().equals("RSA") || key.getAlgorithm().equals("EC"))
                && switch (settings.library()) {
                    case AUTO -> settings.clients() == null;
                    case BORINGSSL -> true;
                    case JDK -> false;
                };
    }

    private Loaded load(FileSnapshot contents, @Nullable Loaded before) {
        List<X509Certificate> chain = Pem.chain(contents, settings.certificate(), settings.key());
        X509Certificate leaf = chain.get(0);
        PrivateKey key = Pem.key(contents, settings.key(), leaf);
        if (before != null && isValid(before.certificate) && !isValid(leaf)) {
            throw invalid(
                    "is valid from " + leaf.getNotBefore().toInstant() + " to "
                            + leaf.getNotAfter().toInstant() + ", and the one before it is valid now",
                    null);
        }
        TlsSettings.Clients clients = settings.clients();
        TrustStore trust = clients == null ? null : TrustStore.of(contents, clients.authorities(), clients.revoked());
        if (before != null && hasExpiredList(trust) && !hasExpiredList(before.trust)) {
            throw new GatewayException(
                    Category.FATAL, settings.revoked() + ": a list has expired, and those before it are valid now");
        }
        try {
            SslContext jdk = context(SslProvider.JDK, key, chain, trust);
            Set<Integer> suites = TlsLibraryChoice.suitesOfBoringSsl(settings, key);
            SslContext boringSsl =
                    usesBoringSsl(key) && !suites.isEmpty() ? context(SslProvider.OPENSSL, key, chain, trust) : null;
            SslContext quic = servesQuic
                    ? QuicTls.context(key, chain, trust == null ? null : managerOf(trust), clientAuth())
                    : null;
            return new Loaded(jdk, boringSsl, quic, suites, leaf, trust);
        } catch (IOException | RuntimeException e) { // mostly IllegalArgumentException
            throw invalid("cannot be used: " + Causes.of(e), e);
        }
    }

    private SslContext context(
            SslProvider library, PrivateKey key, List<X509Certificate> chain, @Nullable TrustStore trust)
            throws SSLException {
        List<String> ciphers = settings.ciphers().stream()
                .filter(name -> library == SslProvider.JDK || !TlsSettings.CBC_CIPHERS.contains(name))
                .toList();
        SslContextBuilder builder = SslContextBuilder.forServer(key, chain)
                .sslProvider(library)
                .protocols(settings.protocols())
                .ciphers(ciphers, SupportedCipherSuiteFilter.INSTANCE)
                .sessionCacheSize(MAX_SESSIONS)
                .sessionTimeout(SESSION_SECONDS);
        if (trust != null) {
            builder.trustManager(managerOf(trust)).clientAuth(clientAuth());
        }
        return builder.build();
    }

    private TrustManager managerOf(TrustStore trust) {
        return settings.listsAuthorities() ? trust.manager() : new UnlistedAuthorities(trust.manager());
    }

    private ClientAuth clientAuth() {
        TlsSettings.Clients clients = settings.clients();
        if (clients == null) {
            return ClientAuth.NONE;
        }
        return clients.required() ? ClientAuth.REQUIRE : ClientAuth.OPTIONAL;
    }

    private GatewayException invalid(String why, @Nullable Exception cause) {
        return new GatewayException(Category.FATAL, settings.certificate() + ": " + why, cause);
    }
}
