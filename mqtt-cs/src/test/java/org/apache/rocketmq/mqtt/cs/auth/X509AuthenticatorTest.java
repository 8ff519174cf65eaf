// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import static org.apache.rocketmq.mqtt.cs.auth.TestCredentials.ABSTAINED;
import static org.apache.rocketmq.mqtt.cs.auth.TestCredentials.NOT_AUTHORIZED;
import static org.apache.rocketmq.mqtt.cs.auth.TestCredentials.by;
import static org.apache.rocketmq.mqtt.cs.auth.TestCredentials.verdict;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Accepted;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Credentials;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Verdict;
import org.apache.rocketmq.mqtt.cs.auth.X509Authenticator.As;
import org.apache.rocketmq.mqtt.cs.auth.X509Authenticator.Name;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class X509AuthenticatorTest {

    private static final Instant END = Instant.parse("9999-12-31T23:59:59Z");

    private final X509Certificate certificate = mock(X509Certificate.class);

    private Verdict commonName(String subject, As as) {
        when(certificate.getSubjectX500Principal()).thenReturn(new X500Principal(subject));
        when(certificate.getNotAfter()).thenReturn(Date.from(END));
        return verdict(new X509Authenticator(Name.CN, as, "", Host.system()), by("c", certificate));
    }

    private Verdict alternative(Name name, List<List<?>> names) throws CertificateParsingException {
        when(certificate.getSubjectAlternativeNames()).thenReturn(names);
        when(certificate.getNotAfter()).thenReturn(Date.from(END));
        return verdict(new X509Authenticator(name, As.USER, "", Host.system()), by("c", certificate));
    }

    @Test
    void acceptsTheNameFromALoadBalancerOnlyIfItIsEnough() {
        Credentials named = new Credentials(new ClientId("c"), null, null, "192.0.2.1", null, Tenant.DEFAULT, "pump");

        assertThat(verdict(new X509Authenticator(Name.CN, As.CLIENT, "", Host.system()), named))
                .isEqualTo(new Accepted("pump", new ClientId("pump"), null));
        assertThat(verdict(new X509Authenticator(Name.DNS, As.USER, "", Host.system()), named))
                .isEqualTo(NOT_AUTHORIZED);
        assertThat(verdict(new X509Authenticator(Name.CN, As.USER, "OU", Host.system()), named))
                .isEqualTo(NOT_AUTHORIZED);
    }

    @Test
    void abstainsWithoutACertificate() {
        assertThat(verdict(new X509Authenticator(Name.CN, As.USER, "", Host.system()), by("c", "u", "p")))
                .isEqualTo(ABSTAINED);
    }

    @Test
    void usesTheCommonNameAsUserUntilTheCertificateExpires() {
        assertThat(commonName("O=Fleet,CN=device-1", As.USER)).isEqualTo(new Accepted("device-1", null, END));
    }

    @Test
    void usesTheNameAsClientIdIfConfigured() {
        assertThat(commonName("CN=device-1,O=Fleet", As.CLIENT))
                .isEqualTo(new Accepted("device-1", new ClientId("device-1"), END));
    }

    /** A resumed TLS session does not check the certificate again. */
    @Test
    void refusesAnExpiredCertificate() {
        when(certificate.getSubjectX500Principal()).thenReturn(new X500Principal("CN=device-1"));
        when(certificate.getNotAfter()).thenReturn(Date.from(END));

        assertThat(verdict(new X509Authenticator(Name.CN, As.USER, "", () -> END.plusSeconds(1)), by("c", certificate)))
                .isEqualTo(NOT_AUTHORIZED);
        assertThat(verdict(new X509Authenticator(Name.CN, As.USER, "", () -> END), by("c", certificate)))
                .isEqualTo(new Accepted("device-1", null, END));
    }

    @ParameterizedTest
    @ValueSource(strings = {"O=Fleet", "CN=a,CN=b", "CN=a,OU=x,CN=b", "OU=x+CN=a,CN=b", "CN="})
    void refusesNoNameAndSeveralNames(String subject) {
        assertThat(commonName(subject, As.USER)).isEqualTo(NOT_AUTHORIZED);
    }

    /** A name may contain commas and plus signs, in any notation. Binary values are not names. */
    @Test
    void readsNamesWithSpecialCharacters() {
        assertThat(commonName("CN=\"a,CN=b\"", As.USER)).isEqualTo(new Accepted("a,CN=b", null, END));
        assertThat(commonName("CN=a\\+CN\\=b", As.USER)).isEqualTo(new Accepted("a+CN=b", null, END));
        assertThat(commonName("cn=D\\C3\\A4+2.5.4.5=7", As.USER)).isEqualTo(new Accepted("Dä", null, END));
        assertThat(commonName("CN=a\\00b", As.USER)).isEqualTo(NOT_AUTHORIZED);
        assertThat(commonName("CN=#0403616263", As.USER)).as("an octet string").isEqualTo(NOT_AUTHORIZED);
    }

    @Test
    void readsSubjectsWithSeveralAttributesInOnePart() {
        assertThat(commonName("OU=x+CN=a", As.USER)).isEqualTo(new Accepted("a", null, END));
    }

    @Test
    void usesTheAlternativeNameOfTheConfiguredKind() throws CertificateParsingException {
        List<List<?>> names = List.of(List.of(1, "d@example.org"), List.of(2, "d.example.org"), List.of(6, "urn:d"));

        assertThat(alternative(Name.EMAIL, names)).isEqualTo(new Accepted("d@example.org", null, END));
        assertThat(alternative(Name.DNS, names)).isEqualTo(new Accepted("d.example.org", null, END));
        assertThat(alternative(Name.URI, names)).isEqualTo(new Accepted("urn:d", null, END));
    }

    @Test
    void refusesInvalidAlternativeNames() throws CertificateParsingException {
        assertThat(alternative(Name.DNS, List.of(List.of(6, "urn:d")))).isEqualTo(NOT_AUTHORIZED);
        assertThat(alternative(Name.DNS, List.of(List.of(2, "a"), List.of(2, "b"))))
                .isEqualTo(NOT_AUTHORIZED);
        assertThat(alternative(Name.DNS, List.of(List.of(2, "")))).isEqualTo(NOT_AUTHORIZED);
        assertThat(alternative(Name.DNS, List.of(List.of(2, "a\u0000b")))).isEqualTo(NOT_AUTHORIZED);
    }

    @Test
    void refusesACertificateWithoutAlternativeNames() throws CertificateParsingException {
        when(certificate.getSubjectAlternativeNames()).thenReturn(null);
        when(certificate.getNotAfter()).thenReturn(Date.from(END));

        assertThat(verdict(new X509Authenticator(Name.DNS, As.USER, "", Host.system()), by("c", certificate)))
                .isEqualTo(NOT_AUTHORIZED);
    }

    @Test
    void refusesInvalidNames() throws CertificateParsingException {
        when(certificate.getSubjectAlternativeNames()).thenThrow(new CertificateParsingException("bad"));
        when(certificate.getNotAfter()).thenReturn(Date.from(END));

        assertThat(verdict(new X509Authenticator(Name.DNS, As.USER, "", Host.system()), by("c", certificate)))
                .isEqualTo(NOT_AUTHORIZED);
    }
}
