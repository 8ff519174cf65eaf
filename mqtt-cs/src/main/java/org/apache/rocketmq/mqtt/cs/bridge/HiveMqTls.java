// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import com.hivemq.client.mqtt.MqttClientSslConfig;
import com.hivemq.client.mqtt.MqttClientSslConfigBuilder;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import org.apache.rocketmq.mqtt.common.internal.Bridge;

/** Gives the certificates of a bridge to the client library, which also checks the name of the server. */
final class HiveMqTls {
    private static final char[] NO_PASSWORD = {};

    private HiveMqTls() {}

    static MqttClientSslConfig of(Bridge.Credentials credentials) throws GeneralSecurityException, IOException {
        MqttClientSslConfigBuilder tls = MqttClientSslConfig.builder();
        if (!credentials.trusted().isEmpty()) {
            KeyStore store = emptyStore();
            for (X509Certificate each : credentials.trustedCertificates()) {
                store.setCertificateEntry("trusted-" + store.size(), each);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            tls = tls.trustManagerFactory(trust);
        }
        if (!credentials.certificate().isEmpty()) {
            KeyStore store = emptyStore();
            store.setKeyEntry(
                    "own",
                    credentials.privateKey(),
                    NO_PASSWORD,
                    credentials.chain().toArray(X509Certificate[]::new));
            KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(store, NO_PASSWORD);
            tls = tls.keyManagerFactory(keys);
        }
        return tls.build();
    }

    /** Unlike PKCS12, this type derives no key from a password, and accepts any chain. It is never written. */
    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        return store;
    }
}
