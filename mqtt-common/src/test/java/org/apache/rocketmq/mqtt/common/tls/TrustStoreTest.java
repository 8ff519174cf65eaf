// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.apache.rocketmq.mqtt.common.file.FileSnapshot;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TrustStoreTest {

    private final Instant tomorrow = Instant.now().plus(Duration.ofDays(1)).truncatedTo(ChronoUnit.SECONDS);

    @TempDir
    private Path folder;

    private TestAuthority authority;
    private TestIdentity good;
    private TestIdentity bad;

    @BeforeEach
    void make() {
        authority = TestAuthority.in(folder, "authority");
        good = authority.client("good");
        bad = authority.client("bad");
    }

    private TrustStore trust(Path authorities, Path lists) {
        return TrustStore.of(new FileSnapshot(List.of(authorities, lists)), authorities, lists);
    }

    private static void believes(TrustStore trust, TestIdentity client) {
        assertThatCode(() -> ask(trust, client)).doesNotThrowAnyException();
    }

    private static void refuses(TrustStore trust, TestIdentity client, String why) {
        assertThatThrownBy(() -> ask(trust, client))
                .isInstanceOf(CertificateException.class)
                .hasMessageContaining(why);
    }

    private static void ask(TrustStore trust, TestIdentity client) throws CertificateException {
        trust.manager().checkClientTrusted(new X509Certificate[] {client.certificate()}, "EC");
    }

    @Test
    void refusesARevokedCertificate() throws IOException {
        Path pem = authority.revoke("authority", tomorrow, bad);
        Path der = Files.write(folder.resolve("list.crl"), authority.revocationList(tomorrow, bad));
        for (Path each : List.of(pem, der)) {
            TrustStore trust = trust(authority.file(), each);
            believes(trust, good);
            refuses(trust, bad, "revoked");
            assertThat(trust.until()).isEqualTo(tomorrow);
        }
        TrustStore trusting = TrustStore.of(new FileSnapshot(List.of(authority.file())), authority.file(), null);
        believes(trusting, bad);
        assertThat(trusting.until()).isNull();
    }

    @Test
    void aCertificateIsNotRevokedBecauseItsListHasExpired() {
        Path late = authority.revoke("late", Instant.now().minusSeconds(60), bad);
        RevocationLists lists = trust(authority.file(), late).revocations();

        assertThat(lists.revokes(List.of(good.certificate()))).isFalse();
        assertThat(lists.revokes(List.of(bad.certificate()))).isTrue();
    }

    @Test
    void theListOfAnotherKeyWithTheSameNameRevokesNothing() throws IOException {
        TestAuthority renewed = TestAuthority.in(folder.resolve("renewed"), "authority");
        Path list = renewed.revoke("renewed", good); // the same name and serial number

        assertThat(trust(join(authority.file(), renewed.file()), list)
                        .revocations()
                        .revokes(List.of(good.certificate())))
                .isFalse();
    }

    @Test
    void aSupersededCertificateOfATrustedIntermediateRevokesNoDevice() throws Exception {
        TestAuthority factory = authority.below("factory");
        TestIdentity inFirmware = authority.issueAgain(factory);
        List<X509Certificate> chain = List.of(factory.client("device").certificate(), inFirmware.certificate());
        Path list = authority.revoke("authority", inFirmware);

        assertThat(trust(join(authority.file(), factory.file()), list)
                        .revocations()
                        .revokes(chain))
                .isFalse();
        assertThat(trust(authority.file(), list).revocations().revokes(chain)).isTrue();
    }

    @Test
    void emptyListRevokesNothing() {
        believes(trust(authority.file(), authority.revoke("authority")), bad);
    }

    /** Without a list of the authority, it is unknown whether a certificate has been revoked. */
    @Test
    void refusesCertificatesOfAnAuthorityWithoutAList() throws IOException {
        TestAuthority other = TestAuthority.in(folder, "other");
        Path both = Files.writeString(
                folder.resolve("both.pem"), Files.readString(authority.file()) + Files.readString(other.file()));
        Path list = authority.revoke("authority");
        believes(trust(both, list), good);
        refuses(trust(both, list), other.client("stranger"), "revocation status");
        Path lists = Files.writeString(
                folder.resolve("lists.pem"),
                Files.readString(list) + Files.readString(other.revoke("other", other.client("x"))));
        believes(trust(both, lists), other.client("stranger"));
        believes(trust(both, lists), good);
    }

    @Test
    void anExpiredListRefusesOnlyItsAuthority() throws IOException {
        Instant expiry = Instant.now().minusSeconds(60).truncatedTo(ChronoUnit.SECONDS);
        Path late = authority.revoke("late", expiry);
        TrustStore alone = trust(authority.file(), late);
        refuses(alone, good, "the revocation list of CN=authority expired at " + expiry);
        assertThat(alone.until()).isEqualTo(expiry);

        TestAuthority other = TestAuthority.in(folder, "other");
        TrustStore both = trust(join(authority.file(), other.file()), join(late, other.revoke("other")));
        refuses(both, good, "expired at");
        believes(both, other.client("stranger"));
    }

    @Test
    void anExpiredListBesideItsSuccessorHasNoEffect() throws IOException {
        Path late = authority.revoke("late", Instant.now().minus(Duration.ofDays(1)));
        TrustStore trust = trust(authority.file(), join(late, authority.revoke("next", tomorrow, bad)));

        believes(trust, good);
        refuses(trust, bad, "revoked");
        assertThat(trust.until()).isEqualTo(tomorrow);
    }

    private Path join(Path first, Path second) throws IOException {
        return Files.writeString(
                Files.createTempFile(folder, "both", ".pem"), Files.readString(first) + Files.readString(second));
    }

    @Test
    void reportsTheInvalidList() throws IOException {
        TestAuthority namesake = TestAuthority.in(folder.resolve("elsewhere"), "authority");
        assertWrong(namesake.revoke("forged"), "the list of CN=authority is not signed by that authority of ");
        assertWrong(authority.file(), "contains no revocation list");
        assertWrong(
                Files.write(folder.resolve("damaged"), new byte[] {0x30, 0x01}), "not a revocation list, PEM or DER");
        assertWrong(
                Files.writeString(folder.resolve("half"), "-----BEGIN X509 CRL-----\nMIIB"),
                "the X509 CRL block has no end");
        assertThatThrownBy(() -> trust(authority.file(), folder.resolve("none")))
                .isInstanceOf(GatewayException.class)
                .hasMessageStartingWith(folder.resolve("none") + ": cannot be read");
    }

    private void assertWrong(Path list, String why) {
        assertThatThrownBy(() -> trust(authority.file(), list))
                .isInstanceOf(GatewayException.class)
                .hasMessageStartingWith(list + ": " + why)
                .extracting(fault -> ((GatewayException) fault).category())
                .isEqualTo(GatewayException.Category.FATAL);
    }
}
