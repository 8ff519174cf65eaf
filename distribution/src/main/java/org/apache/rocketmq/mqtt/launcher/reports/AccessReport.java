// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.reports;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.GatewayReport;
import org.apache.rocketmq.mqtt.api.report.AccessSource;
import org.apache.rocketmq.mqtt.common.internal.access.StoredRuleText;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.tls.Pem;
import org.apache.rocketmq.mqtt.cs.TlsSettings;
import org.apache.rocketmq.mqtt.cs.access.LoginAuthorizer;
import org.apache.rocketmq.mqtt.cs.access.RuleAuthorizer;
import org.apache.rocketmq.mqtt.cs.access.RuleListing;
import org.apache.rocketmq.mqtt.cs.access.TenantAuthorizer;
import org.apache.rocketmq.mqtt.cs.auth.AuthenticatorChain;
import org.apache.rocketmq.mqtt.launcher.config.AccessSettings;
import org.apache.rocketmq.mqtt.launcher.config.EffectiveSettings.CertificateFile;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.apache.rocketmq.mqtt.launcher.storage.StorageHealth;
import org.apache.rocketmq.mqtt.launcher.users.FileUsers;
import org.jspecify.annotations.Nullable;

/**
 * Describes who may use this gateway for the REST API. Reads the files of certificates for each request, as they can
 * be replaced at any time.
 *
 * @param users null without {@code auth=file}
 */
public record AccessReport(
        Settings configured,
        Authorizer authorizer,
        GatewayState stage,
        StorageHealth storage,
        @Nullable FileUsers users)
        implements AccessSource {

    private static final Duration EXPIRES_SOON = Duration.ofDays(14);

    /** A bundle of public authorities has more than a hundred. */
    private static final int SHOWN_OF_FILE = 10;

    public static AccessReport of(
            Settings settings,
            Authorizer authorizer,
            GatewayState stage,
            StorageHealth storage,
            Optional<AuthenticatorChain> authenticators) {
        FileUsers users = settings.access().methods().stream()
                .filter(AccessSettings.Users.class::isInstance)
                .map(method -> new FileUsers(
                        ((AccessSettings.Users) method).settings().file(),
                        () -> authenticators.flatMap(AuthenticatorChain::usersOfFile)))
                .findFirst()
                .orElse(null);
        return new AccessReport(settings, authorizer, stage, storage, users);
    }

    @Override
    public List<String> authentication() {
        return configured.effective().entries().stream()
                .filter(entry -> entry.key().equals("auth"))
                .flatMap(entry -> Stream.of(entry.value().strip().split("\\s*,\\s*", -1)))
                .toList();
    }

    @Override
    public List<AccessSource.Listener> listeners() {
        List<String> urls = stage.urls(); // in the same order, with the ports that were chosen
        var open = configured.listeners().stream()
                .filter(listener -> !listener.isOptional() || stage.isOpen(listener.name()))
                .toList();
        List<AccessSource.Listener> all = new ArrayList<>();
        for (int i = 0; i < urls.size(); i++) {
            var listener = open.get(i);
            TlsSettings.Clients clients =
                    listener.tls() == null ? null : listener.tls().clients();
            all.add(new AccessSource.Listener(
                    listener.name(),
                    urls.get(i),
                    clients == null ? "none" : clients.required() ? "required" : "optional",
                    !listener.balancers().isEmpty(),
                    listener.tenant().isDefault() ? null : listener.tenant().name()));
        }
        return all;
    }

    private Stream<CertificateFile> files() {
        Stream<CertificateFile> ofListeners = configured.listeners().stream()
                .flatMap(listener -> Stream.ofNullable(listener.tls()))
                .flatMap(tls -> Stream.concat(
                        Stream.of(new CertificateFile("tlsCertificate", tls.certificate(), false)),
                        Stream.ofNullable(tls.clients())
                                .map(clients -> new CertificateFile("tlsClientCa", clients.authorities(), true))));
        return Stream.concat(ofListeners, configured.effective().certificates().stream())
                .distinct();
    }

    @Override
    public List<Certificate> certificates() {
        return files().flatMap(file -> read(file).stream().limit(SHOWN_OF_FILE)).toList();
    }

    /** The one that decides first: a chain ends with its first certificate, and trust with its last authority. */
    private static List<Certificate> read(CertificateFile source) {
        String file = source.file().toString();
        Comparator<X509Certificate> byEnd =
                Comparator.comparing(each -> each.getNotAfter().toInstant());
        try {
            return Pem.certificates(source.file()).stream()
                    .sorted(source.hasAuthorities() ? byEnd.reversed() : byEnd)
                    .map(each -> new Certificate(
                            source.use(),
                            file,
                            each.getSubjectX500Principal().getName(),
                            each.getNotAfter().toInstant(),
                            null))
                    .toList();
        } catch (GatewayException e) {
            return List.of(new Certificate(source.use(), file, null, null, e.getMessage()));
        }
    }

    @Override
    public List<Setting> settings() {
        return new SettingsInEffect(configured, authorizer, storage, listeners()).list();
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public Rules rules(Tenant tenant) {
        if (authorizer instanceof RuleAuthorizer own) {
            boolean allowsOtherwise = own.allowsOtherwise(tenant);
            if (!own.hasRules(tenant) && allowsOtherwise) {
                return new Rules("none", null, true, List.of());
            }
            return new Rules(
                    "file",
                    configured
                            .acl()
                            .file()
                            .filter(file -> tenant.isDefault())
                            .map(Object::toString)
                            .orElse(RuleAuthorizer.STORED),
                    allowsOtherwise,
                    listings(own, tenant)
                            .flatMap(listing -> rules(listing, line -> true))
                            .toList());
        }
        return authorizer == Authorizer.OPEN
                ? new Rules("none", null, true, List.of())
                : new Rules("plugin", authorizer.getClass().getName(), false, List.of());
    }

    private static Stream<RuleListing> listings(RuleAuthorizer rules, Tenant tenant) {
        return tenant.isDefault()
                ? Stream.of(rules.storedListing(Tenant.DEFAULT), rules.listing())
                : Stream.of(rules.storedListing(tenant));
    }

    @Override
    public void checkRules(String text) {
        var _ = RuleAuthorizer.checkStored(text);
    }

    @Override
    public String textOfRules(Tenant tenant, String value) {
        return authorizer instanceof RuleAuthorizer own ? own.textOf(tenant, value) : StoredRuleText.withoutMark(value);
    }

    @Override
    public Map<String, String> fileDigests() {
        Map<String, String> digests = new HashMap<>();
        if (users != null) {
            digests.put("usersFile", users.digest());
        }
        if (authorizer instanceof RuleAuthorizer own) {
            List<String> texts =
                    own.listing().rules().stream().map(RuleListing.Line::text).toList();
            digests.put("aclFile or aclDefault", texts.hashCode() + " " + own.allowsOtherwise(Tenant.DEFAULT));
        }
        return digests;
    }

    private static Stream<Rule> rules(RuleListing listing, IntPredicate isWanted) {
        Map<Integer, String> warnings = listing.warnings().stream()
                .collect(Collectors.toMap(
                        RuleListing.Line::number, RuleListing.Line::text, (one, two) -> one + "; " + two));
        return listing.rules().stream()
                .filter(line -> isWanted.test(line.number()))
                .map(line -> new Rule(
                        line.number(),
                        line.text(),
                        warnings.get(line.number()),
                        listing.source().equals(RuleAuthorizer.STORED)));
    }

    @Override
    public @Nullable String loginRuleFor(Person client, String action, String topic, Qos qos) {
        RuleAuthorizer.Match match =
                new LoginAuthorizer(authorizer).decisive(client, action, TenantAuthorizer.local(client, topic), qos);
        return match == null ? null : match.toString();
    }

    @Override
    public @Nullable Rule ruleFor(Person client, String action, String topic, Qos qos) {
        if (!(authorizer instanceof RuleAuthorizer own)) {
            return null;
        }
        RuleAuthorizer.Match match = own.decisive(client, action, TenantAuthorizer.local(client, topic), qos);
        return match == null
                ? null
                : listings(own, client.tenant())
                        .filter(listing -> listing.source().equals(match.source()))
                        .flatMap(listing -> rules(listing, line -> line == match.line()))
                        .findFirst()
                        .orElse(null);
    }

    public Stream<GatewayReport.Warning> warnings(Instant now) {
        Instant soon = now.plus(EXPIRES_SOON);
        Stream<GatewayReport.Warning> ofCertificates = files().map(
                        file -> read(file).get(0))
                .filter(each -> each.expiresAt() == null || each.expiresAt().isBefore(soon))
                .map(each -> new GatewayReport.Warning(
                        "certificate",
                        each.use() + ": "
                                + Objects.requireNonNullElse(
                                        each.problem(), each.file() + " is valid until " + each.expiresAt())));
        Stream<String> ofRules = authorizer instanceof RuleAuthorizer own
                ? listings(own, Tenant.DEFAULT)
                        .flatMap(listing -> listing.warningTexts().stream())
                        .limit(3)
                : Stream.empty();
        return Stream.concat(ofCertificates, ofRules.map(text -> new GatewayReport.Warning("rules", text)));
    }
}
