// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.apache.rocketmq.mqtt.launcher.config.ConfigurationException;
import org.apache.rocketmq.mqtt.launcher.process.StartException;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Plug-ins that were compiled against internal types of 2.2.0. Their sources are in {@code src/test/former/plugins}. */
final class PluginLinksTest {

    @TempDir
    private Path home;

    private static final String INTERNALS = "internals-of-2.2.0.jar";

    @ParameterizedTest
    @CsvSource({
        "plugin.Narrow$ReplacesWills, willStore, plugin.Narrow$ReplacesWills$1, WillStore.isDueHere",
        "plugin.Narrow$WrapsSessions, sessionStore, plugin.Narrow$Wrapper, SessionStore.park",
        "plugin.WrapsByName, sessionStore, plugin.Narrow$Wrapper, SessionStore.park"
    })
    void aNarrowStoreStopsTheStart(String extension, String bean, String store, String method) throws IOException {
        assertThat(refusalOf("MQTT_EXTENSION", extension))
                .contains("bean " + bean + ": class " + store + " was compiled against another release, and lacks ")
                .contains(method, "remove the class, or add them and compile it against this release");
    }

    @ParameterizedTest
    @ValueSource(strings = {"plugin.TakesStalls", "plugin.ScansForBeans"})
    void anExtensionWithADeletedTypeStopsTheStart(String extension) throws IOException {
        assertThat(refusalOf("MQTT_EXTENSION", extension))
                .contains("uses what this release does not have: org.apache.rocketmq.mqtt.common.runtime.Stalls (")
                .contains("docs/start/installation.md");
    }

    @Test
    void aCallThatWouldFailAtTheFirstLoginStopsTheStart() throws IOException {
        assertThat(refusalOf("MQTT_AUTH", "plugin.LateCalls"))
                .startsWith("class plugin.LateCalls: uses what this release does not have:"
                        + " org.apache.rocketmq.mqtt.common.port.LoneNode,"
                        + " org.apache.rocketmq.mqtt.common.tls.TlsFiles.lookEvery (");
    }

    /** The command {@code check} calls this method. */
    @Test
    void theFaultsAreFoundWithoutAStart() throws IOException {
        try (RecordedJar _ = new RecordedJar(INTERNALS)) {
            assertThatThrownBy(() -> Plugin.find("plugin.Narrow$WrapsSessions", Object.class))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContaining("bean sessionStore: ");
            assertThatThrownBy(() -> Plugin.find("plugin.LateCalls", Authenticator.class))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContaining("LoneNode");
        }
    }

    @Test
    void aCompleteWrapperGetsTheClaimWithItsOwner() throws Exception {
        try (RecordedJar jar = new RecordedJar(INTERNALS);
                Gateway gateway = jar.start(home, Map.of("MQTT_EXTENSION", "plugin.WrapsWithProxy"));
                MqttClient client = new MqttClient(
                        "tcp://127.0.0.1:" + gateway.mqttAddress().getPort(), "device", new MemoryPersistence())) {
            client.connect();
            client.disconnect();

            Collection<?> calls = (Collection<?>)
                    jar.load("plugin.WrapsWithProxy").getField("CALLS").get(null);
            assertThat(List.<Object>copyOf(calls)).contains("claim/4");
        }
    }

    private String refusalOf(String key, String className) throws IOException {
        try (RecordedJar jar = new RecordedJar(INTERNALS)) {
            StartException refused = catchThrowableOfType(
                    StartException.class,
                    () -> jar.start(home, Map.of(key, className)).close());
            assertThat(refused.exitStatus()).as(refused.getMessage()).isEqualTo(2);
            return String.valueOf(refused.getMessage());
        }
    }
}
