// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;
import org.apache.rocketmq.mqtt.common.internal.port.RefusalReason;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates clients by their TLS certificate. Abstains without a certificate. The TLS handshake has verified it, but a
 * resumed TLS session does not check again whether it has expired. The certificate must contain exactly one name of the
 * configured kind, because with several the client could choose one. The connection ends when the certificate expires.
 * Thread-safe.
 *
 * @param tenantPart of the subject that names the tenant, such as {@code OU}; empty: none
 */
public record X509Authenticator(Name name, As as, String tenantPart, InstantSource clock) implements Authenticator {

    private static final Logger LOG = LoggerFactory.getLogger(X509Authenticator.class);

    /** The kind of name to use, with its number among the subject alternative names (RFC 5280 section 4.2.1.6). */
    public enum Name {
        /** The common name of the subject. */
        CN(-1),
        EMAIL(1),
        DNS(2),
        URI(6);

        private final int alternative;

        Name(int alternative) {
            this.alternative = alternative;
        }
    }

    /** How the name is used. */
    public enum As {
        /** As user name; the client identifier may differ. */
        USER,
        /** As user name and as the only allowed client identifier. */
        CLIENT
    }

    @Override
    public CompletionStage<Verdict> authenticate(Credentials credentials) {
        String named = credentials.certificateName();
        if (named != null) {
            return CompletableFuture.completedStage(verdict(named, credentials));
        }
        X509Certificate certificate = credentials.certificate();
        return CompletableFuture.completedStage(
                certificate == null ? new Abstained() : verdict(certificate, credentials));
    }

    /** A front does not know how its gateways read certificates, so they check here too that the name is enough. */
    private Verdict verdict(String commonName, Credentials credentials) {
        if (name != Name.CN || !tenantPart.isEmpty() || ClientId.fault(commonName) != null) {
            return refused(
                    credentials,
                    RefusalReason.CERTIFICATE_INVALID,
                    "the common name from the load balancer is not valid, or not enough");
        }
        return new Accepted(commonName, as == As.CLIENT ? new ClientId(commonName) : null, null);
    }

    private Verdict verdict(X509Certificate certificate, Credentials credentials) {
        Instant end = certificate.getNotAfter().toInstant();
        if (clock.instant().isAfter(end)) {
            return refused(credentials, RefusalReason.CERTIFICATE_EXPIRED, "expired at " + end);
        }
        List<String> names = namesOf(certificate);
        if (names.size() != 1 || ClientId.fault(names.get(0)) != null) {
            return refused(
                    credentials,
                    RefusalReason.CERTIFICATE_INVALID,
                    names.size() + " names of kind " + name + " (expected: one valid name)");
        }
        String only = names.get(0);
        Accepted login = new Accepted(only, as == As.CLIENT ? new ClientId(only) : null, end);
        return tenantPart.isEmpty() ? login : inTenant(login, certificate, credentials);
    }

    private Verdict inTenant(Accepted login, X509Certificate certificate, Credentials credentials) {
        List<String> tenants;
        try {
            tenants = partsOfSubject(certificate, tenantPart);
        } catch (NamingException e) {
            return refused(credentials, RefusalReason.CERTIFICATE_INVALID, "invalid subject: " + e.getMessage());
        }
        if (tenants.size() > 1 || tenants.contains("")) {
            return refused(
                    credentials,
                    RefusalReason.CERTIFICATE_INVALID,
                    tenants.size() + " parts " + tenantPart + " (expected: at most one, with a text)");
        }
        return tenants.isEmpty() ? login : TenantField.inTenant(login, tenants.get(0));
    }

    private static Verdict refused(Credentials client, RefusalReason reason, String detail) {
        LOG.debug("client={} remote={} certificate refused: {}", client.client(), client.remoteAddress(), detail);
        return reason.verdict();
    }

    private List<String> namesOf(X509Certificate certificate) {
        try {
            return name == Name.CN ? partsOfSubject(certificate, "CN") : alternativeNames(certificate);
        } catch (NamingException | CertificateParsingException e) {
            LOG.debug("certificate with an invalid name", e);
            return List.of();
        }
    }

    /** One part of a subject may contain several names. */
    private static List<String> partsOfSubject(X509Certificate certificate, String type) throws NamingException {
        LdapName subject = new LdapName(certificate.getSubjectX500Principal().getName(X500Principal.RFC2253));
        List<String> names = new ArrayList<>();
        for (Rdn part : subject.getRdns()) {
            Attribute named = part.toAttributes().get(type);
            for (int i = 0; named != null && i < named.size(); i++) {
                names.add(named.get(i) instanceof String text ? text : "");
            }
        }
        return names;
    }

    private List<String> alternativeNames(X509Certificate certificate) throws CertificateParsingException {
        Collection<List<?>> names = certificate.getSubjectAlternativeNames();
        if (names == null) {
            return List.of();
        }
        return names.stream()
                .filter(entry -> entry.get(0) instanceof Integer kind && kind == name.alternative)
                .map(entry -> String.valueOf(entry.get(1)))
                .toList();
    }
}
