// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.apache.rocketmq.mqtt.common.internal.state.Bridge;
import org.apache.rocketmq.mqtt.common.internal.tls.CertifiedNames;

/**
 * Checks the certificate of the other server, and tells how to make one that names its host. The JDK checks the chain and the
 * name, except a name with an underscore, as in Docker Compose. Immutable.
 */
final class ServerTrust extends X509ExtendedTrustManager {
    private static final int DNS_NAME = 2;

    private final X509ExtendedTrustManager jdk;
    private final String host;

    private ServerTrust(X509ExtendedTrustManager jdk, String host) {
        this.jdk = jdk;
        this.host = host;
    }

    /** The context for connections to one host. */
    static SslContext contextFor(String host, Bridge.Credentials own) throws IOException, GeneralSecurityException {
        SslContextBuilder tls = SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .endpointIdentificationAlgorithm(hasUnderscore(host) ? null : "HTTPS")
                .trustManager(new ServerTrust(trustOf(own), host));
        if (!own.certificate().isEmpty()) {
            tls.keyManager(own.privateKey(), own.chain());
        }
        return tls.build();
    }

    private static X509ExtendedTrustManager trustOf(Bridge.Credentials own)
            throws IOException, GeneralSecurityException {
        KeyStore trusted = null; // those that Java trusts
        if (!own.trusted().isEmpty()) {
            trusted = KeyStore.getInstance(KeyStore.getDefaultType());
            trusted.load(null, null);
            for (X509Certificate each : own.trustedCertificates()) {
                trusted.setCertificateEntry(Integer.toString(trusted.size()), each);
            }
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(trusted);
        return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    }

    private static boolean hasUnderscore(String host) {
        return host.indexOf('_') >= 0;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        try {
            jdk.checkServerTrusted(chain, authType, engine);
        } catch (CertificateException refusal) {
            jdk.checkServerTrusted(chain, authType); // throws if the fault is in the chain
            throw refusal.getCause() == null ? lacksName() : refusal; // a weak algorithm comes with a cause
        }
        if (hasUnderscore(host) && namesIn(chain[0]).stream().noneMatch(name -> CertifiedNames.covers(name, host))) {
            throw lacksName();
        }
    }

    /** As for other hosts, the common name counts only in a certificate without DNS names. */
    private static List<String> namesIn(X509Certificate certificate) throws CertificateException {
        List<String> names =
                Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), List.<List<?>>of()).stream()
                        .filter(name -> name.get(0).equals(DNS_NAME))
                        .map(name -> (String) name.get(1))
                        .toList();
        try {
            return !names.isEmpty()
                    ? names
                    : new LdapName(certificate.getSubjectX500Principal().getName())
                            .getRdns().stream()
                                    .filter(part -> part.getType().equalsIgnoreCase("CN"))
                                    .map(part -> String.valueOf(part.getValue()))
                                    .toList();
        } catch (InvalidNameException e) {
            throw new CertificateException("the subject of the server's certificate cannot be read", e);
        }
    }

    /** Has no cause, because operators see only the innermost text. */
    private CertificateException lacksName() {
        boolean isAddress = NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host);
        return new CertificateException("the server's certificate does not name " + host
                + " (expected: one that is made with openssl req -addext subjectAltName="
                + (isAddress ? "IP:" + host + "; a common name cannot be an address)" : "DNS:" + host + ")"));
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return jdk.getAcceptedIssuers();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw unused();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        throw unused();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw unused();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        throw unused();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        throw unused();
    }

    private static CertificateException unused() {
        return new CertificateException("a bridge checks only servers, and only in an SSLEngine");
    }
}
