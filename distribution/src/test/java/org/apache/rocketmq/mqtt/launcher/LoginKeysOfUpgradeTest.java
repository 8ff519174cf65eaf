// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.file.FormerFolder;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.apache.rocketmq.mqtt.launcher.process.StartException;
import org.apache.rocketmq.mqtt.meta.member.MemberFiles;
import org.apache.rocketmq.mqtt.meta.state.DataFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A gateway with {@code auth=jwt} starts on the data of earlier releases. No RocketMQ answers. */
final class LoginKeysOfUpgradeTest {

    private static final int CONFIGURATION = 2;

    @TempDir
    private Path home;

    @ParameterizedTest
    @ValueSource(strings = {"a5cdf23", "7b9975c0"})
    void demandsTheKeysAndLeavesTheWayBackOpen(String release) throws IOException {
        FormerFolder.unpack("/former/data-of-" + release + ".zip", home);

        StartException refused = endOfStart(Map.of());

        assertThat(refused).hasMessageContainingAll("jwtAudience: not set", "loginRulesField: not set");
        assertThat(refused.exitStatus()).isEqualTo(CONFIGURATION);
        assertThat(MemberFiles.formatIn(home.resolve("data/meta"))).isLessThan(DataFormat.NEWEST);

        assertGetsAsFarAsRocketMq(Map.of("MQTT_JWT_AUDIENCE", "none", "MQTT_LOGIN_RULES_FIELD", "none"));
    }

    @Test
    void aNewInstallationNeedsNoKeyAtAnyStart() {
        assertGetsAsFarAsRocketMq(Map.of());
        assertGetsAsFarAsRocketMq(Map.of());
    }

    private void assertGetsAsFarAsRocketMq(Map<String, String> keys) {
        assertThat(endOfStart(keys)).hasMessageContaining("name server 127.0.0.1:1: does not answer");
    }

    private StartException endOfStart(Map<String, String> keys) {
        Map<String, String> environment = new HashMap<>(Map.of(
                "MQTT_AUTH", "jwt",
                "MQTT_JWT_SECRET", "a secret of this test and of no other",
                "MQTT_BIND_ADDRESS", "127.0.0.1",
                "MQTT_MQTT_PORT", "0",
                "MQTT_EXPORTER_PORT", "0",
                "MQTT_NAMESRV_ADDR", "127.0.0.1:1",
                "MQTT_NAME_SERVER_TIMEOUT_MS", "200"));
        environment.putAll(keys);
        Settings settings = Settings.load(home.resolve("no-conf"), home, environment);
        return assertThatExceptionOfType(StartException.class)
                .isThrownBy(() -> Gateway.start(settings).close())
                .actual();
    }
}
