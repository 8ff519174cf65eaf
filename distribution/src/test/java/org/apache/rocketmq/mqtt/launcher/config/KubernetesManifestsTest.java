// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.apache.rocketmq.mqtt.launcher.config.Manifests.at;
import static org.apache.rocketmq.mqtt.launcher.config.Manifests.text;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The plain manifests fit the programs. {@code src/test/kubernetes/check.py} runs them. */
final class KubernetesManifestsTest {

    private static final Path NO_FILES = Path.of("no-such-folder");

    @Test
    void nodeFindsItselfInTheList() throws IOException {
        Settings settings = Settings.load(
                NO_FILES, NO_FILES, Manifests.shipped("three-nodes").environment("mqtt-node"));
        NodeList nodes = settings.metadata().nodes().orElseThrow();

        assertThat(settings.warnings()).isEmpty();
        assertThat(nodes.addresses()).hasSize(3).contains(nodes.self().orElseThrow());
    }

    @Test
    void separateMembersGatewaysAndFrontsFitTogether() throws IOException {
        Manifests manifests = Manifests.shipped("separate-members");
        Configuration member = ConfigurationReader.read(NO_FILES, manifests.environment("mqtt-meta"));
        Settings gateway = Settings.load(NO_FILES, NO_FILES, manifests.environment("mqtt-gateway"));
        FrontProcessSettings front = FrontProcessSettings.load(NO_FILES, NO_FILES, manifests.environment("mqtt-front"));
        LinkSettings link = gateway.fronts().orElseThrow();

        assertThat(member.warnings()).isEmpty();
        assertThat(gateway.warnings()).isEmpty();
        assertThat(member.get(MetaKeys.MEMBERS_ADDRESS)).hasSize(3).contains(member.get(MetaKeys.SELF));
        assertThat(gateway.metadata().members()).isEqualTo(member.get(MetaKeys.MEMBERS_ADDRESS));
        assertThat(gateway.metadata().secret().orElseThrow().own()).isEqualTo(member.get(ClusterKeys.SECRET));
        assertThat(gateway.metadata().nodeName()).isEqualTo("mqtt-gateway-0");
        assertThat(front.front().gateways())
                .containsExactly("mqtt-gateway:" + link.address().getPort());
        assertThat(front.front().security()).isEqualTo(link.security());
    }

    /** The volumes and the stored group of earlier installations depend on these names. */
    @Test
    void separateMembersKeepTheirAddressesAndVolumes() throws IOException {
        Manifests manifests = Manifests.shipped("separate-members");

        assertThat(manifests.environment("mqtt-meta")).containsEntry("MQTT_SELF_ADDRESS", "mqtt-meta-0.mqtt-meta:8081");
        assertThat(at(manifests.find("StatefulSet", "mqtt-meta"), "spec/volumeClaimTemplates"))
                .hasToString(
                        "[{'metadata':{'name':'data'},'spec':{'accessModes':['ReadWriteOnce'],'resources':{'requests':{'storage':'10Gi'}}}}]"
                                .replace('\'', '"'));
    }

    @ParameterizedTest
    @ValueSource(strings = {"three-nodes", "separate-members"})
    void applyingThemReplacesNoSecret(String layout) throws IOException {
        assertThat(Manifests.shipped(layout).all("Secret")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"three-nodes", "separate-members"})
    void podsAreRestrictedAndGetEnoughTimeToStop(String layout) throws IOException {
        Manifests manifests = Manifests.shipped(layout);

        assertThat(manifests.all("StatefulSet")).isNotEmpty().allSatisfy(set -> {
            JsonObject pod = at(set, "spec/template/spec").getAsJsonObject();
            Map<String, String> environment = manifests.environment(text(set, "metadata/name"));
            int script = Integer.parseInt(environment.getOrDefault("MQTT_STOP_TIMEOUT", ""));
            int program = Integer.parseInt(environment.getOrDefault("MQTT_CLOSE_TIMEOUT_MS", "")) / 1_000;
            List<JsonElement> containers =
                    new ArrayList<>(pod.getAsJsonArray("containers").asList());
            if (pod.has("initContainers")) {
                containers.addAll(pod.getAsJsonArray("initContainers").asList());
            }

            assertThat(at(pod, "terminationGracePeriodSeconds").getAsInt()).isGreaterThan(5 + script);
            assertThat(script).isGreaterThanOrEqualTo(program + 10);
            assertThat(text(pod, "securityContext/runAsNonRoot")).isEqualTo("true");
            assertThat(text(pod, "securityContext/seccompProfile/type")).isEqualTo("RuntimeDefault");
            assertThat(containers).allSatisfy(container -> {
                assertThat(text(container, "securityContext/allowPrivilegeEscalation"))
                        .isEqualTo("false");
                assertThat(text(container, "securityContext/readOnlyRootFilesystem"))
                        .isEqualTo("true");
                assertThat(text(container, "securityContext/capabilities/drop/0"))
                        .isEqualTo("ALL");
            });
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"three-nodes", "separate-members"})
    void serviceKeepsTheAddressesOfClients(String layout) throws IOException {
        assertThat(text(Manifests.shipped(layout).find("Service", "mqtt"), "spec/externalTrafficPolicy"))
                .isEqualTo("Local");
    }

    @Test
    void initContainerNamesAnExistingClass() throws IOException, ReflectiveOperationException {
        String script = text(
                Manifests.shipped("separate-members").find("StatefulSet", "mqtt-gateway"),
                "spec/template/spec/initContainers/1/command/2");

        assertThat(Class.forName(names("(org\\.apache\\.\\S+)", script).get(0))).hasDeclaredMethods("main");
    }

    @Test
    void adapterDerivesTheMetricsOfTheAutoscalerFromThoseOfGateways() throws IOException {
        String adapter = Files.readString(Path.of("monitoring/prometheus-adapter.yml"));
        String offered = Files.readString(Path.of("../docs/reference/metrics.md"));
        JsonObject autoscaler = Manifests.shipped("separate-members").find("HorizontalPodAutoscaler", "mqtt-gateway");

        assertThat(at(autoscaler, "spec/metrics").getAsJsonArray().asList())
                .extracting(metric -> text(metric, "pods/metric/name"))
                .isNotEmpty()
                .isEqualTo(names("as: (\\w+)", adapter));
        assertThat(names("(mqtt_\\w+)\\{", adapter)).isNotEmpty().isSubsetOf(names("`(mqtt_\\w+)`", offered));
    }

    private static List<String> names(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(found -> found.group(1))
                .toList();
    }
}
