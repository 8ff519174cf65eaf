// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.common.internal.access.MemoryAccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.apache.rocketmq.mqtt.common.process.Outcome;
import org.apache.rocketmq.mqtt.cs.auth.AuthenticatorChain;
import org.apache.rocketmq.mqtt.embedded.FreePorts;
import org.apache.rocketmq.mqtt.launcher.config.FrontProcessSettings;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.apache.rocketmq.mqtt.launcher.meters.PrometheusMeters;
import org.apache.rocketmq.mqtt.launcher.process.StartException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class FrontStartTest {
    private static final Path NO_FILES = Path.of("no-such-folder");

    private final Map<String, String> keys = new HashMap<>(Map.of(
            "MQTT_FRONT_GATEWAYS",
            FreePorts.address(),
            "MQTT_FRONT_SECRET",
            "sixteen characters",
            "MQTT_BIND_ADDRESS",
            "127.0.0.1",
            "MQTT_MQTT_PORT",
            "0",
            "MQTT_FRONT_EXPORTER_PORT",
            "0"));

    @ParameterizedTest
    @ValueSource(strings = {"MQTT_MQTT_PORT", "MQTT_MQTT_WS_PORT", "MQTT_FRONT_EXPORTER_PORT"})
    void portInUseNamesItsKey(String variable) throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            keys.put(variable, Integer.toString(taken.getLocalPort()));

            assertThatThrownBy(() -> FrontMain.start(FrontProcessSettings.load(NO_FILES, NO_FILES, keys)))
                    .isInstanceOfSatisfying(
                            StartException.class,
                            e -> assertThat(e.exitStatus()).isEqualTo(3))
                    .hasMessageContaining("a free port; set " + variable);
        }
    }

    @Test
    @Tag("slow")
    void scriptRunsAFrontWithoutSpringRocketMqAndMetadata(@TempDir Path folder) throws Exception {
        Installation installed = Installation.in(folder);
        String script = "home/bin/front.sh";
        keys.put("MQTT_FRONT_JAVA_OPTS", "-Xmx64m -XX:TieredStopAtLevel=1 -verbose:class");
        try {
            assertThat(installed.run(script, keys, "start").output())
                    .contains("ready: front tcp://127.0.0.1:", "WARN no gateway is ready yet");
            assertThat(installed.run(script, keys, "ready")).isEqualTo(new Outcome(1, "no gateway is ready\n"));
        } finally {
            installed.run(script, keys, "stop");
        }

        assertThat(installed.run(script, keys, "status")).isEqualTo(new Outcome(3, "front: not running\n"));
        assertThat(Files.readAllLines(installed.home().resolve("logs/front.out")))
                .anyMatch(line -> line.contains("FrontMain"))
                .noneMatch(Pattern.compile(" org.(springframework|rocksdb|apache.(ratis|rocketmq.remoting))")
                        .asPredicate());
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1,true", "::1,true", "192.0.2.1,false"})
    void trialWithoutPasswordsStaysOnItsHost(String address, boolean isAccepted) {
        keys.putAll(Map.of("MQTT_EMBEDDED", "yes", "MQTT_FRONT_LINK_PORT", "0"));
        try (PrometheusMeters meters = new PrometheusMeters();
                AuthenticatorChain chain = AccessControl.authenticators(
                        Settings.load(NO_FILES, NO_FILES, keys).access(),
                        new MemoryAccessStore().newFeed(),
                        Tenants.none(),
                        names -> {},
                        meters,
                        Host.system())) {
            Authenticator.Verdict verdict = chain.authenticate(
                            new Authenticator.Credentials(new ClientId("device"), null, null, address))
                    .toCompletableFuture()
                    .join();

            assertThat(verdict instanceof Authenticator.Accepted).isEqualTo(isAccepted);
        }
    }
}
