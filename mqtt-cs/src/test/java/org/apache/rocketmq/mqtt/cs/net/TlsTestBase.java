// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.net;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import org.apache.rocketmq.mqtt.common.tls.TestAuthority;
import org.apache.rocketmq.mqtt.common.tls.TestIdentity;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.TlsSettings;
import org.apache.rocketmq.mqtt.cs.TlsSettings.Clients;
import org.apache.rocketmq.mqtt.cs.TlsSettings.Library;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** TLS settings and clients for tests, which run once for each library that encrypts connections. */
@ParameterizedClass
@EnumSource(
        value = Library.class,
        names = {"BORINGSSL", "JDK"})
abstract class TlsTestBase {
    private static final Duration SOON = Duration.ofMillis(20);

    @TempDir
    Path folder = Path.of("");

    @Parameter
    Library library = Library.AUTO;

    TestAuthority authority;
    TlsSettings terms;

    @BeforeEach
    void sign() {
        authority = TestAuthority.in(folder, "root");
        terms = terms(authority.server("first"));
    }

    /** Settings with certificate files that several tests share. */
    TlsSettings terms(TestIdentity server) {
        TlsFiles files = server.write(folder, "server");
        return terms(files.certificate(), files.key(), null);
    }

    TlsSettings terms(Path certificate, Path key, @Nullable Clients clients) {
        return TestSettings.tls(certificate, key, clients, library, SOON);
    }

    TlsSettings with(Clients clients) {
        return terms(terms.certificate(), terms.key(), clients);
    }

    static Listener listener(TlsSettings terms) {
        return Listener.tcp("tls", "127.0.0.1", 0).with(terms);
    }

    static RawClient encrypted(ServerUnderTest server, SSLContext context) throws IOException {
        return server.with(RawClient.encrypted(server.address("tls"), context, 0));
    }
}
