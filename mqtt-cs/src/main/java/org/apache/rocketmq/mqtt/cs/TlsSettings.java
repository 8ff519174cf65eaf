// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * TLS settings of a listener.
 *
 * @param certificate PEM file with the certificate chain, without the root
 * @param key PEM file with the private key, PKCS#8
 * @param clients which client certificates are accepted; null: the server does not request one
 * @param protocols some of {@link #PROTOCOLS}, at least one
 * @param ciphers some of {@link #CIPHERS} and {@link #CBC_CIPHERS}, at least one
 * @param library what encrypts the connections
 * @param reload how often the files are checked for changes; zero: never
 * @param listsAuthorities whether the request for a client certificate names the accepted authorities
 * @param handshakeTimeout from accepting a connection to the end of its handshake, after which the time for the CONNECT
 *     begins; zero: that time includes the handshake
 */
public record TlsSettings(
        Path certificate,
        Path key,
        @Nullable Clients clients,
        List<String> protocols,
        List<String> ciphers,
        Library library,
        Duration reload,
        boolean listsAuthorities,
        Duration handshakeTimeout) {

    /** Supported protocol versions. Older ones are insecure. */
    public static final List<String> PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");

    /** Default cipher suites, preferred ones first. Those of TLS 1.2 have forward secrecy and authenticate. */
    public static final List<String> CIPHERS = List.of(
            "TLS_AES_128_GCM_SHA256",
            "TLS_AES_256_GCM_SHA384",
            "TLS_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256");

    /** Suites of TLS 1.2 for old devices, offered only on request. The last four have no forward secrecy. */
    public static final List<String> CBC_CIPHERS = List.of(
            "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256",
            "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA384",
            "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA384",
            "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA",
            "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA",
            "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA",
            "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA",
            "TLS_RSA_WITH_AES_128_CBC_SHA256",
            "TLS_RSA_WITH_AES_256_CBC_SHA256",
            "TLS_RSA_WITH_AES_128_CBC_SHA",
            "TLS_RSA_WITH_AES_256_CBC_SHA");

    /** What encrypts the connections of clients. */
    public enum Library {
        /** {@link #BORINGSSL}, unless clients can have certificates. */
        AUTO,
        /**
         * BoringSSL, whose handshakes are much faster than those of the JDK. Clients are refused if their certificate has an
         * Ed25519, P-521 or RSA-PSS key.
         */
        BORINGSSL,
        JDK
    }

    /**
     * Which client certificates are accepted.
     *
     * @param authorities PEM file with the certificate authorities
     * @param required whether the server refuses clients without a certificate
     * @param revoked file with the revocation lists of these authorities, PEM or DER; null: none
     */
    public record Clients(
            Path authorities, boolean required, @Nullable Path revoked) {}

    /** File with the revocation lists of the clients' authorities; null: none. */
    public @Nullable Path revoked() {
        return clients == null ? null : clients.revoked();
    }
}
