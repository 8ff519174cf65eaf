// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.cs.peer.PeerSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ClusterSettingsTest {

    private static final Path NO_FILES = Path.of("no-such-folder");
    private static final Path HOME = Path.of("/home");
    private static final String SECRET = "sixteen-or-more!";
    private static final Map<String, String> ONE_OF_MANY = Map.of(
            "MQTT_AUTH", "anonymous",
            "MQTT_META_ADDR", "127.0.0.1:8081",
            "MQTT_CLUSTER_SECRET", SECRET);

    @Test
    void singleGatewayHasNoPeers() {
        Settings alone = Settings.load(NO_FILES, HOME, Map.of("MQTT_AUTH", "anonymous"));

        assertThat(alone.peers()).isEmpty();
        assertThat(alone.store().notifyRetryTopic()).isEqualTo("MQTT_NOTIFY_RETRY");
        assertThat(alone.store().sweepInterval()).isEqualTo(Duration.ofSeconds(30));
        assertThat(alone.connect().drainPerSecond()).isEqualTo(2_000);
    }

    @Test
    void clusterNeedsASecret() {
        assertThat(faults(Map.of("MQTT_CLUSTER_SECRET", "")))
                .containsExactly(NO_FILES.resolve("service.conf")
                        + ": clusterSecret: not set (expected: at least 16 characters, the same for all gateways, because metaAddr is set)."
                        + " Add the line clusterSecret=SECRET to conf/service.conf, the same on all hosts."
                        + " For SECRET, take the output of: openssl rand -hex 32");
    }

    @Test
    void secretIsLongAndNeverShown() {
        assertThat(faults(Map.of("MQTT_CLUSTER_SECRET", "fifteen letters")))
                .containsExactly(
                        "environment: MQTT_CLUSTER_SECRET: (secret) (expected: at least 16 characters, or 32 with clusterNodes)");
        assertThat(load(Map.of())).asString().doesNotContain(SECRET);
        assertThat(peers(Map.of()).secret()).isEqualTo(SECRET);
    }

    @ParameterizedTest
    @CsvSource({
        "'',127.0.0.1",
        "gateway-1,gateway-1",
        "gateway-1.example.com:7101,gateway-1.example.com:7101",
        "[2001:db8::1]:7001,[2001:db8::1]:7001",
        "2001:db8::1,[2001:db8::1]",
        "[2001:db8::1],[2001:db8::1]",
    })
    void advertisesItsAddress(String set, String advertised) {
        PeerSettings peers = peers(Map.of("MQTT_PEER_ADDRESS", set, "MQTT_CS_RPC_PORT", "7002"));

        assertThat(peers.advertised()).isEqualTo(advertised);
        assertThat(peers.port()).isEqualTo(7_002);
    }

    @Test
    void advertisesASingleBindAddress() {
        assertThat(peers(Map.of("MQTT_PEER_BIND_ADDRESS", "127.0.0.2", "MQTT_META_ADDR", "127.0.0.1:1"))
                        .advertised())
                .isEqualTo("127.0.0.2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0:7001", "[::]", "a:0", "a:70000", "a b", "a:", "::", "http://a:1"})
    void unreachablePeerAddressIsRefused(String said) {
        assertThat(faults(Map.of("MQTT_PEER_ADDRESS", said)))
                .containsExactly("environment: MQTT_PEER_ADDRESS: " + said
                        + " (expected: host:port or host, as others reach it; or empty)");
    }

    @Test
    void listensOnAnAddressOfItsHost() {
        assertThat(faults(Map.of("MQTT_PEER_BIND_ADDRESS", "no.such.host.invalid")))
                .singleElement()
                .asString()
                .contains(
                        "MQTT_PEER_BIND_ADDRESS: no.such.host.invalid (expected: an address of this host, or a name for one)");
    }

    @Test
    void intervalsAndTopicComeFromTheConfiguration() {
        Settings settings = load(Map.of(
                "MQTT_SWEEP_INTERVAL_MS", "2000",
                "MQTT_DRAIN_PER_SECOND", "10",
                "MQTT_EVENT_NOTIFY_RETRY_TOPIC", "NEWS"));

        assertThat(settings.store().sweepInterval()).isEqualTo(Duration.ofSeconds(2));
        assertThat(settings.connect().drainPerSecond()).isEqualTo(10);
        assertThat(settings.store().notifyRetryTopic()).isEqualTo("NEWS");
    }

    private static PeerSettings peers(Map<String, String> environment) {
        return load(environment).peers().orElseThrow();
    }

    private static List<String> faults(Map<String, String> environment) {
        return TestSettings.faults(() -> load(environment));
    }

    private static Settings load(Map<String, String> environment) {
        Map<String, String> all = new HashMap<>(ONE_OF_MANY);
        all.putAll(environment);
        return Settings.load(NO_FILES, HOME, all);
    }
}
