// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the certificates of an authority whose revocation list has expired, and asks another trust manager about all
 * others. The JDK would accept them for 15 further minutes, and then not tell the reason. Immutable.
 */
final class ListExpiryCheck extends X509ExtendedTrustManager {

    private final X509ExtendedTrustManager manager;
    private final Set<X509Certificate> trusted;
    private final Map<X500Principal, Instant> expiries;
    private final InstantSource clock;

    /** @param expiries of the latest list of each authority */
    ListExpiryCheck(
            X509ExtendedTrustManager manager,
            Set<X509Certificate> trusted,
            Map<X500Principal, Instant> expiries,
            InstantSource clock) {
        this.manager = manager;
        this.trusted = trusted;
        this.expiries = expiries;
        this.clock = clock;
    }

    /** As in the JDK, a trusted certificate and those above it need no list. */
    private void checkLists(X509Certificate[] chain) throws CertificateException {
        for (int i = 0; i < chain.length && !trusted.contains(chain[i]); i++) {
            X500Principal issuer = chain[i].getIssuerX500Principal();
            Instant expiry = expiries.get(issuer);
            if (expiry != null && expiry.isBefore(clock.instant())) {
                throw new CertificateException("the revocation list of " + issuer + " expired at " + expiry);
            }
        }
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return manager.getAcceptedIssuers();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        checkLists(chain);
        manager.checkClientTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, @Nullable Socket socket)
            throws CertificateException {
        checkLists(chain);
        manager.checkClientTrusted(chain, type, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, @Nullable SSLEngine engine)
            throws CertificateException {
        checkLists(chain);
        manager.checkClientTrusted(chain, type, engine);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        checkLists(chain);
        manager.checkServerTrusted(chain, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, @Nullable Socket socket)
            throws CertificateException {
        checkLists(chain);
        manager.checkServerTrusted(chain, type, socket);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, @Nullable SSLEngine engine)
            throws CertificateException {
        checkLists(chain);
        manager.checkServerTrusted(chain, type, engine);
    }
}
