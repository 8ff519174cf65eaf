// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.tls;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sorts certificates as TLS needs them. People join the files of their authority in any order, and some twice. */
final class ChainOrder {

    private static final Logger LOG = LoggerFactory.getLogger(ChainOrder.class);

    private ChainOrder() {}

    /** Returns a certificate, its issuer, the issuer of that one, and so on. Leaves out all others. */
    static List<X509Certificate> from(X509Certificate first, List<X509Certificate> all) {
        Set<X509Certificate> unused = new LinkedHashSet<>(all);
        List<X509Certificate> chain = new ArrayList<>();
        for (List<X509Certificate> next = List.of(first); !next.isEmpty(); ) {
            X509Certificate last = next.get(0);
            chain.add(last);
            unused.remove(last);
            List<X509Certificate> named = unused.stream()
                    .filter(each -> each.getSubjectX500Principal().equals(last.getIssuerX500Principal()))
                    .toList();
            // An authority can keep its name when it gets a new key.
            List<X509Certificate> signers =
                    named.stream().filter(each -> hasSigned(each, last)).toList();
            next = signers.isEmpty() ? named : signers;
        }
        return chain;
    }

    private static boolean hasSigned(X509Certificate issuer, X509Certificate certificate) {
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            LOG.debug("{} was signed by another key", certificate.getSubjectX500Principal(), e);
            return false;
        }
    }
}
