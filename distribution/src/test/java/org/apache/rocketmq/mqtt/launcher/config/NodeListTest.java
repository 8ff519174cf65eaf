// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.rocketmq.mqtt.cs.peer.PeerSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NodeListTest {

    private static final String SECRET = "a secret for the test of a node.";

    @TempDir
    private Path home;

    @Test
    void entriesGetTheDefaultPort() {
        Settings settings = load(Map.of("MQTT_CLUSTER_NODES", "LocalHost, 127.0.0.2:9000, [::1]"));

        assertThat(settings.metadata().members()).containsExactly("localhost:8081", "127.0.0.2:9000", "[::1]:8081");
        assertThat(settings.peers()).isPresent();
        assertThat(settings.metadata().toString()).doesNotContain(SECRET);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "MQTT_META_ADDR | 127.0.0.1:8081 | only one of the two",
                "MQTT_MEMBERS_ADDRESS | 127.0.0.1:8081 | only one of the two",
                "MQTT_CLUSTER_SECRET | '' | because clusterNodes is set",
                "MQTT_CLUSTER_SECRET | a secret for the test of a node | (secret) (expected: at least 32 characters",
                "MQTT_CLUSTER_SECRET | secret | or 32 with clusterNodes",
                "MQTT_CLUSTER_SECRET | change-me-to-the-output-of-that-command | a public secret from an example",
                "MQTT_META_GROUPS | 127.0.0.1:8084 | true, because clusterNodes and metaGroups",
                "MQTT_CLUSTER_NODES | 127.0.0.1,127.0.0.1:8081 | each once",
                "MQTT_CLUSTER_NODES | 127.0.0.1,,127.0.0.2 | host or host:port",
                "MQTT_CLUSTER_NODES | 0.0.0.0 | host or host:port"
            })
    void refusesWhatDoesNotFit(String variable, String value, String expected) {
        assertThat(TestSettings.faults(() -> load(Map.of(variable, value))))
                .singleElement()
                .asString()
                .contains(expected);
    }

    @ParameterizedTest
    @CsvSource({"'', 127.0.0.1", "a.example, before"})
    void findsThePeerAddressAgainUnlessItIsSet(String peerAddress, String expected) {
        Settings settings = load(Map.of("MQTT_PEER_ADDRESS", peerAddress));
        PeerSettings early = settings.peers().orElseThrow().withAdvertised("before");

        assertThat(settings.metadata().nodes().orElseThrow().withCurrentAddress(early))
                .isEqualTo(early.withAdvertised(expected));
    }

    /** It would begin a group of its own in the folder of the node. */
    @Test
    void separateMemberDoesNotStartWithTheConfigurationOfANode() {
        Map<String, String> ofNode = with(Map.of("MQTT_SELF_ADDRESS", "127.0.0.1:8081"));

        assertThat(TestSettings.faults(() -> MemberSettings.load(TestSettings.NO_FILES, home, ofNode)))
                .singleElement()
                .asString()
                .contains("mqtt.sh starts a node");
    }

    private Settings load(Map<String, String> environment) {
        return TestSettings.load(home, with(environment));
    }

    private static Map<String, String> with(Map<String, String> environment) {
        Map<String, String> all =
                new HashMap<>(Map.of("MQTT_CLUSTER_NODES", "127.0.0.1", "MQTT_CLUSTER_SECRET", SECRET));
        all.putAll(environment);
        return all;
    }
}
