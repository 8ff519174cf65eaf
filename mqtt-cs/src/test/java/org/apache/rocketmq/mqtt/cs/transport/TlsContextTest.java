// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.file.Path;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.tls.TestAuthority;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.cs.TlsSettings;
import org.apache.rocketmq.mqtt.cs.TlsSettings.Clients;
import org.apache.rocketmq.mqtt.cs.TlsSettings.Library;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TlsContextTest {

    /** BoringSSL refuses some certificates of clients that the JDK accepts. */
    @ParameterizedTest
    @CsvSource({
        "AUTO, false, true",
        "AUTO, true, false",
        "BORINGSSL, false, true",
        "BORINGSSL, true, true",
        "JDK, false, false",
        "JDK, true, false"
    })
    @EnabledOnOs(OS.LINUX)
    void usesBoringSsl(Library library, boolean withClientCertificates, boolean expected, @TempDir Path folder) {
        TestAuthority authority = TestAuthority.in(folder, "root");
        TlsFiles files = authority.server("server").write(folder, "server");
        TlsSettings settings = new TlsSettings(
                files.certificate(),
                files.key(),
                withClientCertificates ? new Clients(authority.file(), false, null) : null,
                TlsSettings.PROTOCOLS,
                TlsSettings.CIPHERS,
                library,
                TlsSettings.DEFAULT_RELOAD);
        TlsContext context = new TlsContext(Host.system(), settings, false, new CountingMeters());
        assertThat(context.library()).isEqualTo(expected ? "BoringSSL" : "JDK");
    }
}
