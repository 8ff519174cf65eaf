// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.process.Jvm;
import org.apache.rocketmq.mqtt.common.tls.TestAuthority;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.net.RawClient;
import org.apache.rocketmq.mqtt.cs.net.TestServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a process that lacks the native library of QUIC. */
final class WithoutQuicTest {
    private static final String QUIC_IS_ON = "now with a port for QUIC";

    @Test
    void loadsNothingWhileOffAndServesTcpWithAWarningWhenOn(@TempDir Path folder) throws Exception {
        TestAuthority.in(folder, "root").server("gateway").write(folder, "gateway");
        String classPath = Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> !entry.contains("netty-codec-native-quic"))
                .collect(Collectors.joining(File.pathSeparator));
        Process process = new ProcessBuilder(
                        Jvm.JAVA,
                        "-verbose:class",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        classPath,
                        Program.class.getName(),
                        folder.toString())
                .redirectErrorStream(true)
                .start();

        List<String> lines = process.inputReader(StandardCharsets.UTF_8).lines().toList();

        List<String> own =
                lines.stream().filter(line -> !line.contains("[class,load")).toList();
        assertThat(process.waitFor()).as("%s", own).isZero();
        assertThat(lines.subList(0, lines.indexOf(QUIC_IS_ON)))
                .anyMatch(line -> line.contains(".cs.transport.TlsContext "))
                .noneMatch(line -> line.contains(".quic."));
        assertThat(own)
                .containsSubsequence("[mqtt, mqtt-tls] 20020000", QUIC_IS_ON, "[mqtt] 20020000")
                .anyMatch(line ->
                        line.contains("the listener mqtt-quic is off: the native library of QUIC cannot be loaded on "))
                .anyMatch(line -> line.contains("there is no other listener for MQTT, and the native library of QUIC"));
    }

    static final class Program {
        private Program() {}

        public static void main(String[] arguments) throws IOException {
            Path home = Path.of(arguments[0]);
            serve(load(home, "0", "MQTT_MQTT_TLS_PORT"));
            System.out.println(QUIC_IS_ON);
            serve(load(home, "0", "MQTT_MQTT_QUIC_PORT"));
            TestSettings.faults(() -> load(home, "off", "MQTT_MQTT_QUIC_PORT")).forEach(System.out::println);
        }

        private static Settings load(Path home, String tcpPort, String otherPort) {
            return TestSettings.load(
                    home,
                    Map.of(
                            "MQTT_BIND_ADDRESS",
                            "127.0.0.1",
                            "MQTT_MQTT_PORT",
                            tcpPort,
                            otherPort,
                            "0",
                            "MQTT_TLS_CERTIFICATE",
                            "gateway.pem",
                            "MQTT_TLS_KEY",
                            "gateway.key"));
        }

        private static void serve(Settings settings) throws IOException {
            settings.warnings().forEach(System.out::println);
            try (TestServer server = new TestServer(settings.connect(), new FakePorts().ports())) {
                server.start();
                try (RawClient client = new RawClient(server.address())) {
                    client.send(Bytes.connect("c"));
                    System.out.println(server.mqtt.addresses().keySet() + " " + client.receive(4));
                }
            }
        }
    }
}
