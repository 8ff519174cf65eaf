// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.apache.rocketmq.mqtt.common.file.FileSnapshot;
import org.jspecify.annotations.Nullable;

/**
 * A key manager with one certificate, which can be replaced. Ignores which authorities the other side names. A
 * handshake that has started completes with the previous certificate. Safe for any thread.
 */
public final class ReloadableKeyManager extends X509ExtendedKeyManager {

    private static final AtomicLong LAST_ALIAS = new AtomicLong();

    /** Handshakes that have started may still ask for the previous certificate. */
    private volatile Certificates certificates;

    private record Certificates(KeyPair now, KeyPair before) {}

    /** A certificate chain with its private key, under a unique alias. */
    record KeyPair(String name, List<X509Certificate> chain, PrivateKey key) {
        KeyPair {
            chain = List.copyOf(chain);
        }

        static KeyPair of(FileSnapshot contents, TlsFiles files) {
            List<X509Certificate> chain = Pem.chain(contents, files.certificate(), files.key());
            return new KeyPair(
                    "own-" + LAST_ALIAS.incrementAndGet(), chain, Pem.key(contents, files.key(), chain.get(0)));
        }

        /** Omits the private key. */
        @Override
        public String toString() {
            return name + " " + chain.get(0).getSubjectX500Principal();
        }
    }

    ReloadableKeyManager(KeyPair keyPair) {
        this.certificates = new Certificates(keyPair, keyPair);
    }

    void replace(KeyPair keyPair) {
        certificates = new Certificates(keyPair, certificates.now);
    }

    private @Nullable String name(String... keyTypes) {
        KeyPair now = certificates.now;
        return List.of(keyTypes).contains(now.key.getAlgorithm()) ? now.name : null;
    }

    private @Nullable KeyPair keyPair(@Nullable String name) {
        Certificates current = certificates;
        if (current.now.name.equals(name)) {
            return current.now;
        }
        return current.before.name.equals(name) ? current.before : null;
    }

    @Override
    public @Nullable String chooseEngineClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return name(keyTypes);
    }

    @Override
    public @Nullable String chooseEngineServerAlias(
            String keyType, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return name(keyType);
    }

    @Override
    public @Nullable String chooseClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return name(keyTypes);
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return name(keyType);
    }

    @Override
    public String @Nullable [] getClientAliases(String keyType, Principal @Nullable [] issuers) {
        String name = name(keyType);
        return name == null ? null : new String[] {name};
    }

    @Override
    public String @Nullable [] getServerAliases(String keyType, Principal @Nullable [] issuers) {
        return getClientAliases(keyType, issuers);
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(@Nullable String name) {
        KeyPair keyPair = keyPair(name);
        return keyPair == null ? null : keyPair.chain.toArray(X509Certificate[]::new);
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(@Nullable String name) {
        KeyPair keyPair = keyPair(name);
        return keyPair == null ? null : keyPair.key;
    }
}
