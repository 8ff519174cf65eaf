// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.apache.rocketmq.mqtt.launcher.config.Manifests.at;
import static org.apache.rocketmq.mqtt.launcher.config.Manifests.text;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.process.Outcome;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Renders the chart without a cluster. Skipped without {@code helm}. */
@Tag("slow")
final class HelmChartTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            nameServers=                       | nameServers: not set
            replicas=2                         | replicas: 2 (expected: at least 3
            replica=4                          | replica
            config.maxCon=5                    | config.maxCon: unknown key
            config.jwtSecret=x                 | config.jwtSecret: belongs in the secret
            config.metaAddr=a:1                | the chart sets it
            config.mqttTlsPort=8883            | there is no certificate
            config.mqttPort=off                | at least one port for MQTT
            config.mqttWsPort=0                | config.mqttWsPort: 0
            secrets.adminToken=short           | secrets.adminToken: too short
            secrets.clusterSecret=more-than-sixteen-letters | at least 32 characters
            secrets.secretKey=a,existingSecret=b | set together with existingSecret
            autoscaler.enabled=true            | with front.enabled=true
            members.separate=true,members.imageTag=1.9.0 | gateways first
            """)
    void mistakeIsNamed(String values, String message) throws Exception {
        Outcome outcome = Manifests.helm("--set", "nameServers=one:9876", "--set", values);

        assertThat(outcome.exitCode()).isNotZero();
        assertThat(outcome.output()).contains(message);
    }

    @Test
    void eachInstallationGetsItsOwnSecrets() throws Exception {
        JsonElement first = generatedSecret();
        JsonElement second = generatedSecret();

        assertThat(List.of("clusterSecret", "frontSecret", "adminToken", "secretKey"))
                .flatMap(key -> List.of(text(first, key), text(second, key)))
                .doesNotHaveDuplicates();
    }

    private static JsonElement generatedSecret() throws Exception {
        return at(Manifests.rendered("--set", "nameServers=one:9876").find("Secret", "mqtt-secrets"), "data");
    }

    @Test
    void podsReadOnlyTheSecretsOfTheValuesButAllOfAnExistingSecret() throws Exception {
        assertThat(nodes("secrets.jwtSecret=a")).contains("MQTT_JWT_SECRET");
        assertThat(nodes("secrets.webhookToken=a"))
                .contains("MQTT_WEBHOOK_TOKEN", "MQTT_USERNAME", "MQTT_SECRET_KEY")
                .doesNotContain("MQTT_JWT_SECRET");
        assertThat(nodes("existingSecret=own")).contains("MQTT_JWT_SECRET", "MQTT_WEBHOOK_TOKEN");
    }

    private static String nodes(String values) throws Exception {
        return Manifests.rendered("--set", "nameServers=one:9876", "--set", values)
                .find("StatefulSet", "mqtt-node")
                .toString();
    }

    @Test
    void gatewayBehindFrontsIsReadyOnlyAfterCachedNamesHaveExpired() throws Exception {
        Manifests manifests = Manifests.rendered("--values", Manifests.ALL_OPTIONS);

        for (String set : List.of("mqtt-node", "mqtt-gateway")) {
            JsonElement probe =
                    at(manifests.find("StatefulSet", set), "spec/template/spec/containers/0/readinessProbe");
            assertThat(at(probe, "initialDelaySeconds").getAsInt()).as(set).isGreaterThan(30);
        }
        assertThat(nodes("front.enabled=false")).doesNotContain("initialDelaySeconds");
    }

    @Test
    void keysReachThePodsAndOpenTheirPorts() throws Exception {
        Manifests manifests = Manifests.rendered("--values", Manifests.ALL_OPTIONS);
        Map<String, String> front = manifests.environment("mqtt-front");

        assertThat(ConfigurationReader.read(Path.of("no-such-folder"), front).warnings())
                .isEmpty();
        assertThat(front)
                .containsEntry("MQTT_MQTT_PORT", "off")
                .containsEntry("MQTT_MAX_DELAYED_MESSAGES", "2000000")
                .containsEntry("MQTT_AUTO_SUBSCRIBE", "$$(POD_NAME)/%c")
                .containsEntry("MQTT_PROXY_FROM", "10.0.0.0/28");
        assertThat(manifests.environment("mqtt-node"))
                .containsEntry("MQTT_LISTENERS", "services=amqps://0.0.0.0:5673?client=none")
                .doesNotContainKeys("MQTT_PROXY_FROM", "MQTT_MQTT_TLS_PORT");
        assertThat(ports(manifests.find("Service", "mqtt"), "spec/ports"))
                .containsExactlyInAnyOrder("1884", "8443", "8883", "14567")
                .isEqualTo(ports(manifests.find("NetworkPolicy", "mqtt-front"), "spec/ingress/0/ports"));
        assertThat(ports(manifests.find("Service", "mqtt-internal"), "spec/ports"))
                .containsExactly("9090", "5672", "5673");
        assertThat(text(manifests.find("HorizontalPodAutoscaler", "mqtt-gateway"), "spec/minReplicas"))
                .as("five gateways, of which three are nodes")
                .isEqualTo("2");
    }

    private static List<String> ports(JsonElement object, String path) {
        return at(object, path).getAsJsonArray().asList().stream()
                .map(port -> text(port, "port"))
                .toList();
    }

    @Test
    void membersRequireDifferentHostsAndPreferOrRequireDifferentZones() throws Exception {
        assertThat(nodes("pods.labels.team=devices"))
                .containsPattern("requiredDuring[^]]*kubernetes.io/hostname")
                .contains("devices");
        assertThat(nodes("pods.oneMemberPerHost=false"))
                .contains("topology.kubernetes.io/zone")
                .doesNotContain("requiredDuring");
        assertThat(nodes("pods.oneMemberPerZone=true"))
                .containsPattern("requiredDuring[^]]*topology.kubernetes.io/zone");
    }
}
