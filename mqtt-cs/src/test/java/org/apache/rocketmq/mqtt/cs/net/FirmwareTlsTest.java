// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import org.apache.rocketmq.mqtt.common.tls.TestAuthority;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.TlsSettings;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Devices with the real Mbed TLS and wolfSSL, and small buffers. */
@Tag("slow")
final class FirmwareTlsTest {

    private static final String SOURCE = "src/test/resources/firmware/device.c";
    private static final String NAME = "mqtt_broker";

    @TempDir
    static Path programs = Path.of("");

    @BeforeAll
    static void build() throws Exception {
        assertThat(run("gcc", SOURCE, "-o", programs.resolve("mbed"), "-lmbedtls", "-lmbedx509", "-lmbedcrypto"))
                .isEmpty();
        assertThat(run("gcc", SOURCE, "-o", programs.resolve("wolf"), "-DWOLF", "-lwolfssl"))
                .isEmpty();
    }

    /** @param fragmentCode 0: the device does not tell the size of its buffer */
    @ParameterizedTest
    @CsvSource({
        "mbed, 12, 0, 1024",
        "mbed, 12, 1, 512",
        "mbed, 12, 3, 2048",
        "wolf, 12, 0, 1024",
        "wolf, 12, 1, 512",
        "wolf, 13, 0, 1024",
        "wolf, 13, 2, 1024"
    })
    void getsThirtyMessagesAtOnce(String library, int version, int fragmentCode, int buffer, @TempDir Path folder)
            throws Exception {
        TestAuthority authority = TestAuthority.in(folder, "root");
        TlsFiles own = authority.issueFor("gateway", NAME);
        TlsFiles device = authority.client("device").write(folder, "device");
        try (ServerUnderTest server = new ServerUnderTest(
                Listener.tcp("tcp", "127.0.0.1", 0),
                Listener.tcp("tls", "127.0.0.1", 0).with(TestSettings.tls(own.certificate(), own.key())),
                Listener.tcp("mtls", "127.0.0.1", 0)
                        .with(SmallDevices.mutual(own, authority, TlsSettings.Library.AUTO)))) {
            SmallDevices.retainMessages(server.address("tcp"));

            for (String listener : new String[] {"tls", "mtls"}) {
                String output = run(
                        programs.resolve(library),
                        server.address(listener).getPort(),
                        version,
                        fragmentCode,
                        buffer,
                        NAME,
                        authority.file(),
                        device.certificate(),
                        device.key(),
                        SmallDevices.ANSWER_BYTES);
                assertThat(output).as(listener).isEqualTo("received " + SmallDevices.ANSWER_BYTES);
            }
        }
    }

    private static String run(Object... words) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        Arrays.stream(words).map(String::valueOf).toList())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
