// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.tls.TestAuthority;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.cs.ConformanceRun;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.WholeGateway;
import org.apache.rocketmq.mqtt.cs.front.ObservedFront;
import org.apache.rocketmq.mqtt.cs.net.ObservedQuic;
import org.apache.rocketmq.mqtt.embedded.FreePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The conformance tests of mqtt-cs over TCP, against a gateway with real metadata and the example store. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "elsewhere, bytes on the loopback interface arrive after their write")
final class OwnStoreConformanceTest {

    private static final String SECRET = "the secret of a front";

    private final int linkPort = FreePorts.one();

    @AfterEach
    void forgetGateway() {
        ObservedGateway.STARTED.remove();
    }

    @Test
    void passesAllTestsThatSpeakOnlyMqtt() throws Exception {
        GatewayUnderTest gateway = start(false, Map.of());
        try (gateway) {
            passes(ObservedGateway.STARTED.get());
        }
    }

    @ParameterizedTest(name = "with a move after each packet: {0}")
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void passesThemThroughAFront(boolean moves) throws Exception {
        GatewayUnderTest gateway = start(moves, Map.of());
        ObservedGateway observed = ObservedGateway.STARTED.get();
        try (gateway;
                ObservedFront front =
                        new ObservedFront(observed, "127.0.0.1:" + linkPort, SECRET, observed::hasDepartures)) {
            passes(front);
            assertThat(front.moves() > 0).isEqualTo(moves);
        }
    }

    @Test
    @Tag("slow")
    void passesThemOverQuic(@TempDir Path folder) throws Exception {
        TlsFiles files = TestAuthority.in(folder, "root").server("gateway").write(folder, "gateway");
        GatewayUnderTest gateway = start(
                false,
                Map.of(
                        "MQTT_MQTT_QUIC_PORT",
                        "0",
                        "MQTT_TLS_CERTIFICATE",
                        files.certificate().toString(),
                        "MQTT_TLS_KEY",
                        files.key().toString()));
        try (gateway) {
            ObservedGateway observed = ObservedGateway.STARTED.get();
            passes(new ObservedQuic(observed, observed.server(), "mqtt-quic"));
        }
    }

    private GatewayUnderTest start(boolean moves, Map<String, String> more) throws IOException {
        Map<String, String> environment = new HashMap<>(more);
        environment.putAll(Map.of(
                "MQTT_FRONT_LINK_PORT",
                Integer.toString(linkPort),
                "MQTT_FRONT_SECRET",
                SECRET,
                "MQTT_MOVE_AFTER_EACH_PACKET",
                Boolean.toString(moves),
                "MQTT_EXTENSION",
                ObservedGateway.class.getName(),
                "MQTT_NETTY_WORKER_THREAD_NUM",
                "1",
                "MQTT_STATISTICS",
                "false", // a subscriber of $SYS/# would get figures
                "MQTT_FLAP_CONNECTS",
                "0",
                "MQTT_MAX_TOPIC_LENGTH",
                Integer.toString(TestSettings.CLIENT_LIMITS.maxTopicLength())));
        return ExampleStore.gateway(environment);
    }

    private static void passes(WholeGateway gateway) {
        ConformanceRun.Result result = ConformanceRun.against(gateway);

        assertThat(result.failures()).isEmpty();
        assertThat(result.passed())
                .as("passed, beside %d left out", result.leftOut())
                .isGreaterThan(400);
    }
}
