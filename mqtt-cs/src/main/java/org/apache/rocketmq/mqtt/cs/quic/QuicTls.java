// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.quic;

import io.netty.handler.codec.quic.Quic;
import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** Loads the native library of QUIC, and creates its TLS contexts. Thread-safe. */
public final class QuicTls {

    private QuicTls() {}

    /** Why this platform has no QUIC; empty if it has. */
    public static Optional<String> whyUnavailable() {
        return Optional.ofNullable(Quic.unavailabilityCause())
                .map(cause -> "the native library of QUIC cannot be loaded on " + System.getProperty("os.name") + " "
                        + System.getProperty("os.arch") + ": " + cause.getMessage()
                        + " (expected: Linux with glibc on x86-64 or ARM64)");
    }

    /**
     * @param trust null if clients have no certificates
     * @throws IllegalArgumentException if QUIC cannot use the key
     */
    public static SslContext context(
            PrivateKey key, List<X509Certificate> chain, @Nullable TrustManager trust, ClientAuth clients) {
        whyUnavailable().ifPresent(why -> {
            throw new IllegalStateException(why);
        });
        if (!key.getAlgorithm().equals("RSA") && !key.getAlgorithm().equals("EC")) {
            throw new IllegalArgumentException("key: " + key.getAlgorithm() + " (expected: RSA or EC, for QUIC)");
        }
        QuicSslContextBuilder builder = QuicSslContextBuilder.forServer(
                        key, null, chain.toArray(X509Certificate[]::new))
                .applicationProtocols("mqtt")
                .earlyData(false) // a recorded CONNECT or PUBLISH could be replayed
                .clientAuth(clients);
        if (trust != null) {
            builder.trustManager(trust);
        }
        // Netty reports the server name only if a first context selects a second one. Both must check clients.
        QuicSslContext second = builder.build();
        return builder.sni(name -> second).build();
    }
}
