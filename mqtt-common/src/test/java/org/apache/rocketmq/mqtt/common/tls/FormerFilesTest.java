// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.mqtt.common.file.WatchedFile;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The deprecated types for files and certificates behave as plug-ins of a5cdf23 expect. */
@SuppressWarnings("deprecation")
final class FormerFilesTest {

    @Test
    void watchedFileUsesAChangeAtTheSecondLook(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("number"), "1");
        AtomicInteger good = new AtomicInteger();
        AtomicInteger bad = new AtomicInteger();
        WatchedFile<Integer> number = WatchedFile.open(
                file,
                content -> Integer.valueOf(new String(content, StandardCharsets.UTF_8)),
                new WatchedFile.Reloads(amount -> good.incrementAndGet(), amount -> bad.incrementAndGet()));

        Files.writeString(file, "2");
        number.look();
        assertThat(number.current()).isEqualTo(1);
        number.look();
        Files.writeString(file, "no number");
        number.look();
        number.look();

        assertThat(number.current()).isEqualTo(2);
        assertThat(good).hasValue(1);
        assertThat(bad).hasValue(1);
    }

    @Test
    void fileWatchReportsAMissingFileOnceAndKeepsItsValue(@TempDir Path folder) throws IOException {
        TestAuthority authority = TestAuthority.in(folder, "authority");
        Path file = authority.issue("node").certificate();
        List<String> errors = new ArrayList<>();
        FileWatch<List<X509Certificate>> watch =
                new FileWatch<>(List.of(file), (contents, before) -> Pem.certificates(contents, file), errors::add);
        List<X509Certificate> first = watch.current();

        Files.delete(file);
        assertThat(watch.look()).isFalse();
        assertThat(watch.look()).isFalse();
        assertThat(watch.current()).isEqualTo(first);
        assertThat(errors).singleElement().asString().startsWith(file + ": cannot be read");
        assertThatThrownBy(() -> FileContents.of(List.of(file))).isInstanceOf(GatewayException.class);

        authority.issue("node");
        assertThat(watch.look()).isTrue();
        assertThat(watch.current()).isNotEqualTo(first);
    }

    @Test
    void identityAndTrustAcceptOnlyTheirAuthority(@TempDir Path folder) throws CertificateException {
        TlsFiles files = TestAuthority.in(folder, "authority").issue("node");
        Identity identity = Identity.of(files);
        Identity stranger = Identity.of(TestAuthority.in(folder, "other").issue("stranger"));
        Trust trust = Trust.of(FileContents.of(List.of(files.trust())), files.trust(), null);

        identity.authorities().checkClientTrusted(shown(identity), "EC");
        trust.manager().checkClientTrusted(shown(identity), "EC");
        assertThatThrownBy(() -> identity.authorities().checkClientTrusted(shown(stranger), "EC"))
                .isInstanceOf(CertificateException.class);
        assertThatThrownBy(() -> trust.manager().checkClientTrusted(shown(stranger), "EC"))
                .isInstanceOf(CertificateException.class);
    }

    private static X509Certificate[] shown(Identity identity) {
        OwnCertificate own = identity.own();
        return Objects.requireNonNull(own.getCertificateChain(own.chooseEngineServerAlias("EC", null, null)));
    }
}
