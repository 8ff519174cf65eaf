// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.spi.ToolProvider;
import org.apache.rocketmq.mqtt.common.process.Outcome;
import org.apache.rocketmq.mqtt.launcher.config.ConfigurationException;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.apache.rocketmq.mqtt.launcher.e2e.ExampleStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The key {@code storeClass}, as an operator meets it. */
final class StorePluginTest {

    private static final Map<String, String> EXAMPLE = Map.of("MQTT_STORE_CLASS", ExampleStore.NAME);

    @Test
    @Tag("slow")
    void theScriptChecksAndStartsAStoreFromExt(@TempDir Path folder) throws Exception {
        Installation installed = Installation.in(folder);
        Path jar = Files.createDirectory(installed.home().resolve("ext")).resolve("store.jar");
        assertThat(ToolProvider.findFirst("jar")
                        .orElseThrow()
                        .run(System.out, System.err, "cf", jar.toString(), "-C", ExampleStore.CLASSES.toString(), "."))
                .isZero();

        Outcome checked = installed.run(Installation.GATEWAY, EXAMPLE, "check");
        assertThat(checked.output()).contains("MemoryStore accepts its parameters");
        assertThat(checked.exitCode()).isZero();
        Map<String, String> inCluster = Map.of(
                "MQTT_STORE_CLASS",
                ExampleStore.NAME,
                "MQTT_META_ADDR",
                "127.0.0.1:1",
                "MQTT_CLUSTER_SECRET",
                "a-secret-that-is-long-enough-for-a-cluster");
        assertThat(installed.run(Installation.GATEWAY, inCluster, "check").output())
                .contains("serves only one gateway");
        try {
            assertThat(installed.run(Installation.GATEWAY, EXAMPLE, "start").output())
                    .contains("ready: ", "store " + ExampleStore.NAME);
        } finally {
            installed.run(Installation.GATEWAY, EXAMPLE, "stop");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "MQTT_STORE_CLASS, org.example.Missing, not found",
        "MQTT_STORE_CLASS, java.lang.String, is not a",
        "MQTT_STORE_PLUGIN_FILE, missing, docs/guides/stores.md",
        "MQTT_EMBEDDED, yes, without --embedded",
        "MQTT_CLIENT_EVENTS, true, needs RocketMQ",
        "MQTT_WAIT_FOR_SLAVE, true, needs RocketMQ",
        "MQTT_WEBHOOK_URL, http://127.0.0.1:1/, needs RocketMQ"
    })
    void refusesWhatCannotWork(String key, String value, String reason, @TempDir Path home) {
        assertThatThrownBy(() -> StorePlugin.create(settings(home, key, value)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(reason);
    }

    @Test
    void warnsOfKeysForRocketMq(@TempDir Path home) {
        assertThat(settings(home, "MQTT_TOPIC_QUEUES", "8").warnings())
                .contains("environment: MQTT_TOPIC_QUEUES: has no effect, because storeClass replaces RocketMQ");
    }

    private static Settings settings(Path home, String key, String value) {
        Map<String, String> environment = TestEnvironment.ofGateway(EXAMPLE);
        environment.put(key, value);
        return Settings.load(home.resolve("conf"), home, environment);
    }
}
