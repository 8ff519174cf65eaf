// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.tls;

import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells which certificates the authorities have revoked. Unlike a trust manager, it ignores whether a list or a
 * certificate has expired. Immutable.
 */
public record RevocationLists(List<X509CRL> lists, List<X509Certificate> trusted) {

    private static final Logger LOG = LoggerFactory.getLogger(RevocationLists.class);

    /** When the newest list in a file was issued; empty if the file has other contents. */
    public static Optional<Instant> issuedAt(byte[] file) {
        try {
            return CertificateFactory.getInstance("X.509").generateCRLs(new ByteArrayInputStream(file)).stream()
                    .map(list -> ((X509CRL) list).getThisUpdate().toInstant())
                    .max(Comparator.naturalOrder());
        } catch (GeneralSecurityException e) {
            LOG.debug("not a revocation list", e);
            return Optional.empty();
        }
    }

    /** Whether a list names a certificate of the chain. As in the JDK, a trusted name and key cannot be revoked. */
    public boolean revokes(List<X509Certificate> chain) {
        return chain.stream()
                .filter(certificate -> !isTrusted(certificate))
                .anyMatch(certificate -> lists.stream()
                        .anyMatch(list -> list.isRevoked(certificate) && haveOneSigner(list, certificate, chain)));
    }

    /** Firmware may still send an intermediate certificate that was issued again with the same key. */
    private boolean isTrusted(X509Certificate certificate) {
        return trusted.stream()
                .anyMatch(each -> each.getSubjectX500Principal().equals(certificate.getSubjectX500Principal())
                        && each.getPublicKey().equals(certificate.getPublicKey()));
    }

    /** An authority with a new key may keep its name, and use the same serial numbers again. */
    private boolean haveOneSigner(X509CRL list, X509Certificate certificate, List<X509Certificate> chain) {
        return Stream.concat(trusted.stream(), chain.stream())
                .filter(issuer -> issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal()))
                .anyMatch(issuer -> hasSignedBoth(issuer, list, certificate));
    }

    private static boolean hasSignedBoth(X509Certificate issuer, X509CRL list, X509Certificate certificate) {
        try {
            certificate.verify(issuer.getPublicKey());
            list.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            LOG.debug("another key of {} has signed the list or the certificate", issuer.getSubjectX500Principal(), e);
            return false;
        }
    }
}
