// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.tls;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertStore;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CRL;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import javax.net.ssl.CertPathTrustManagerParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.security.auth.x500.X500Principal;
import org.apache.rocketmq.mqtt.common.file.FileSnapshot;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Trusted authorities and their revocation lists. Without revocation lists, every certificate of a trusted authority is
 * accepted. With them, a certificate is refused if its authority has no list or an expired one. Never fetches anything
 * over the network. Immutable.
 *
 * @param manager trust manager; safe for any thread
 * @param until when the first authority has no valid revocation list any longer, which may be past; null without lists
 */
public record TrustStore(
        X509ExtendedTrustManager manager, @Nullable Instant until, RevocationLists revocations) {

    private static final Logger LOG = LoggerFactory.getLogger(TrustStore.class);

    /** The accepted clock difference to the issuer of a list, the same as in the JDK. */
    private static final Duration MAX_CLOCK_DIFFERENCE = Duration.ofMinutes(15);

    /**
     * @param authorities PEM file with the certificates of the authorities
     * @param revoked file with their revocation lists, PEM or DER; null if there are none
     * @throws GatewayException FATAL, with the name of the file that is not valid
     */
    public static TrustStore of(FileSnapshot contents, Path authorities, @Nullable Path revoked) {
        List<X509Certificate> trusted = Pem.certificates(contents, authorities);
        List<X509CRL> lists = revoked == null ? List.of() : Pem.revocationLists(contents, revoked);
        if (revoked != null) {
            lists.forEach(list -> check(list, revoked, trusted, authorities));
            warnAboutMissingLists(trusted, lists, revoked);
        }
        Map<X500Principal, Instant> expiries = lists.stream()
                .collect(Collectors.toMap(
                        X509CRL::getIssuerX500Principal,
                        list -> list.getNextUpdate().toInstant(),
                        BinaryOperator.maxBy(Instant::compareTo)));
        expiries.forEach((issuer, expiry) -> {
            if (expiry.isBefore(Instant.now())) { // the list stays, because without any list nothing would be checked
                LOG.error(
                        "{}: the list of {} expired at {}: it refuses all certificates of that authority",
                        revoked,
                        issuer,
                        expiry);
            }
        });
        try {
            X509ExtendedTrustManager manager = manager(trusted, lists);
            RevocationLists revocations = new RevocationLists(lists, trusted);
            return lists.isEmpty()
                    ? new TrustStore(manager, null, revocations)
                    : new TrustStore(
                            new ListExpiryCheck(manager, Set.copyOf(trusted), expiries, Instant::now),
                            Collections.min(expiries.values()),
                            revocations);
        } catch (GeneralSecurityException e) {
            throw new GatewayException(Category.FATAL, authorities + ": cannot be trusted: " + e.getMessage(), e);
        }
    }

    private static X509ExtendedTrustManager manager(List<X509Certificate> trusted, List<X509CRL> lists)
            throws GeneralSecurityException {
        Set<TrustAnchor> anchors =
                trusted.stream().map(each -> new TrustAnchor(each, null)).collect(Collectors.toSet());
        PKIXBuilderParameters parameters = new PKIXBuilderParameters(anchors, new X509CertSelector());
        // uses only these lists, unless a system property enables other sources
        parameters.setRevocationEnabled(!lists.isEmpty());
        parameters.addCertStore(CertStore.getInstance("Collection", new CollectionCertStoreParameters(lists)));
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(new CertPathTrustManagerParameters(parameters));
        for (TrustManager each : factory.getTrustManagers()) {
            if (each instanceof X509ExtendedTrustManager manager) {
                return manager;
            }
        }
        throw new GatewayException(Category.FATAL, "this Java has no trust manager for X.509");
    }

    private static void check(X509CRL list, Path file, List<X509Certificate> trusted, Path authorities) {
        Instant now = Instant.now();
        Date next = list.getNextUpdate();
        String subject = ": the list of " + list.getIssuerX500Principal();
        if (next == null) {
            throw invalid(file, subject + " has no expiry time (expected: a nextUpdate)");
        }

        Instant from = list.getThisUpdate().toInstant();
        if (from.isAfter(now.plus(MAX_CLOCK_DIFFERENCE))) {
            throw invalid(file, subject + " is not valid before " + from);
        }
        List<X509Certificate> issuers = trusted.stream()
                .filter(each -> each.getSubjectX500Principal().equals(list.getIssuerX500Principal()))
                .toList();
        if (!issuers.isEmpty() && issuers.stream().noneMatch(each -> signed(each, list))) {
            throw invalid(file, subject + " is not signed by that authority of " + authorities);
        }
    }

    private static boolean signed(X509Certificate issuer, X509CRL list) {
        try {
            list.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            LOG.debug("the list of {} was signed by another key", list.getIssuerX500Principal(), e);
            return false;
        }
    }

    private static void warnAboutMissingLists(List<X509Certificate> trusted, List<X509CRL> lists, Path revoked) {
        trusted.stream()
                .map(X509Certificate::getSubjectX500Principal)
                .filter(name -> lists.stream()
                        .noneMatch(list -> list.getIssuerX500Principal().equals(name)))
                .forEach(name -> LOG.warn(
                        "{}: no revocation list of {}: certificates that it issued are refused", revoked, name));
    }

    private static GatewayException invalid(Path file, String what) {
        return new GatewayException(Category.FATAL, file + what);
    }
}
