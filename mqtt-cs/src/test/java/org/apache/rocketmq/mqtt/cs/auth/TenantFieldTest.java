// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import com.nimbusds.jwt.JWTClaimsSet;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.Set;
import javax.security.auth.x500.X500Principal;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.port.RefusalReason;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Accepted;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Credentials;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Refused;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Verdict;
import org.apache.rocketmq.mqtt.cs.auth.JwtSettings.From;
import org.apache.rocketmq.mqtt.cs.auth.JwtSettings.MissingUser;
import org.apache.rocketmq.mqtt.cs.auth.X509Authenticator.As;
import org.apache.rocketmq.mqtt.cs.auth.X509Authenticator.Name;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tokens, HTTP answers and certificates name the tenant. */
final class TenantFieldTest {
    private static final Credentials AT_ACME =
            new Credentials(new ClientId("c"), "anna", null, "192.0.2.1", null, new Tenant("acme"));

    private static String describe(Verdict verdict) {
        return verdict instanceof Accepted login
                ? login.tenant() + " " + login.user()
                : RefusalReason.of((Refused) verdict).tag();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "org | 'org':'beta' | beta anna",
                "org | 'org':'beta','acl':[] | beta anna",
                "`` | 'org':'beta' | default anna",
                "org | 'other':1 | default anna",
                "org | 'org':'default' | default anna",
                "org | 'org':'Beta Inc' | unknown_tenant",
                "org | 'org':['beta'] | unknown_tenant"
            })
    void onlyTheConfiguredFieldNamesTheTenant(String field, String members, String expected) throws ParseException {
        String json = ("{'result':'allow','sub':'anna'," + members + "}").replace('\'', '"');
        JwtSettings settings = new JwtSettings(
                From.PASSWORD,
                Set.of(),
                "",
                null,
                null,
                Duration.ZERO,
                "",
                "",
                "sub",
                "",
                false,
                1,
                "acl",
                MissingUser.REFUSE,
                field);

        Verdict ofToken = new JwtClaims(Host.system(), settings).verdict(JWTClaimsSet.parse(json), null, Instant.EPOCH);
        Verdict ofService = HttpAuthJson.verdict(
                json.getBytes(StandardCharsets.UTF_8),
                AT_ACME,
                new LoginRuleReader(Host.system(), "acl"),
                new TenantField(field));

        assertThat(describe(ofToken)).isEqualTo(expected);
        assertThat(describe(ofService)).isEqualTo(expected);
    }

    @Test
    void theServiceLearnsTheTenantOfTheEntrance() {
        assertThat(HttpAuthJson.request(AT_ACME)).contains("\"tenant\":\"acme\"");
        assertThat(HttpAuthJson.request(TestCredentials.by("c", "anna", "p"))).doesNotContain("tenant");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "OU | CN=car,OU=acme,O=beta | acme car",
                "O | CN=car,OU=acme,O=beta | beta car",
                "'' | CN=car,OU=acme,O=beta | default car",
                "OU | CN=car,O=beta | default car",
                "OU | CN=car,OU=acme,OU=beta | certificate_invalid",
                "O | CN=car,O=Beta Inc | unknown_tenant"
            })
    void aPartOfTheSubjectNamesTheTenant(String part, String subject, String expected) {
        X509Certificate certificate = mock(X509Certificate.class);
        when(certificate.getSubjectX500Principal()).thenReturn(new X500Principal(subject));
        when(certificate.getNotAfter()).thenReturn(Date.from(Instant.EPOCH));
        X509Authenticator names = new X509Authenticator(Name.CN, As.USER, part, () -> Instant.EPOCH);

        assertThat(describe(TestCredentials.verdict(names, TestCredentials.by("c", certificate))))
                .isEqualTo(expected);
    }
}
