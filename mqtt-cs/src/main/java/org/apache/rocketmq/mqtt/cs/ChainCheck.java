// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import io.netty.channel.Channel;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/** Checks the certificates of a client after its handshake, because a resumed session has not. */
@FunctionalInterface
public interface ChainCheck {
    /** @param client gets a {@code Fault} event if a certificate is revoked later */
    void run(Channel client, X509Certificate[] chain) throws CertificateException;

    /**
     * Checks the chain of a session, and returns the client's own certificate.
     *
     * @throws SSLPeerUnverifiedException if the client has sent none
     */
    default X509Certificate certificateOf(Channel client, SSLSession session)
            throws SSLPeerUnverifiedException, CertificateException {
        Certificate[] shown = session.getPeerCertificates();
        X509Certificate[] chain = Arrays.copyOf(shown, shown.length, X509Certificate[].class);
        run(client, chain);
        return chain[0];
    }
}
