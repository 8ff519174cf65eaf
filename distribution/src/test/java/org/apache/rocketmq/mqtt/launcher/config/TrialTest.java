// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The settings of a gateway with {@code --embedded}. */
final class TrialTest {

    private static final String LOGIN = "auth=file usersFile=none";

    @TempDir
    private Path home;

    private final Map<String, String> environment = new HashMap<>(Map.of("MQTT_EMBEDDED", "yes"));

    /** @param service lines of that file, separated by blanks; also {@code connect} */
    private Settings load(String service, String connect) throws IOException {
        Files.write(home.resolve("service.conf"), List.of(service.split(" ")));
        Files.write(home.resolve("connect.conf"), List.of(connect.split(" ")));
        return Settings.load(home, home, environment);
    }

    private static List<String> addresses(Settings settings) {
        return settings.listeners().stream()
                .map(each -> each.name() + " " + each.host() + ":" + each.port())
                .toList();
    }

    private static Map<String, String> sources(Settings settings) {
        return settings.effective().entries().stream()
                .filter(entry -> !entry.source().equals("default"))
                .collect(Collectors.toMap(EffectiveSettings.Entry::key, EffectiveSettings.Entry::source));
    }

    private static Listener webSocket(Settings settings) {
        return settings.listeners().stream()
                .filter(each -> each.scheme().equals("ws"))
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", LOGIN})
    void staysLocalWithoutBindAddress(String service) throws IOException {
        Settings settings = load(service, "");

        assertThat(addresses(settings))
                .containsExactly("mqtt 127.0.0.1:1883", "mqtt-ws 127.0.0.1:8888", "amqp 127.0.0.1:5672");
        assertThat(settings.warnings()).isEmpty();
    }

    @Test
    void onlyThePortsOfDevicesFollowBindAddress() throws IOException {
        environment.putAll(Map.of(
                "MQTT_FRONT_LINK_PORT",
                "7002",
                "MQTT_FRONT_SECRET",
                "f".repeat(16),
                "MQTT_CLUSTER_NODES",
                "127.0.0.1",
                "MQTT_CLUSTER_SECRET",
                "c".repeat(32)));

        Settings settings = load(LOGIN, "bindAddress=0.0.0.0");

        assertThat(addresses(settings))
                .containsExactly("mqtt 0.0.0.0:1883", "mqtt-ws 0.0.0.0:8888", "amqp 127.0.0.1:5672");
        assertThat(List.of(
                        settings.admin().address().getHostString(),
                        settings.peers().orElseThrow().host(),
                        settings.fronts().orElseThrow().address().getHostString()))
                .containsOnly("127.0.0.1");
        assertThat(settings.warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "auth=anonymous", "auth=file,ANONYMOUS usersFile=none"})
    void ignoresBindAddressWithoutALoginAndSaysSo(String service) throws IOException {
        Settings settings = load(service, "amqpPort=5673 bindAddress=0.0.0.0");

        assertThat(settings.listeners()).extracting(Listener::host).containsOnly("127.0.0.1");
        assertThat(settings.warnings())
                .singleElement()
                .asString()
                .startsWith(home.resolve("connect.conf") + ":2: bindAddress: 0.0.0.0 is ignored, because")
                .contains("auth=file");
    }

    @Test
    void warnsOfANamedListenerThatIsOpenToAll() throws IOException {
        String lan = "listeners=lan=tcp://0.0.0.0:1884";

        assertThat(load("", lan).warnings())
                .singleElement()
                .asString()
                .contains("lan accepts clients of other hosts without a login");
        assertThat(load(LOGIN, lan).warnings()).isEmpty();
    }

    @Test
    void usesItsOwnRocketMqAndSaysSo() throws IOException {
        environment.put("MQTT_EMBEDDED_NAMESRV_PORT", "19876");

        Settings settings = load("NAMESRV_ADDR=other:9876", "");

        assertThat(settings.store().nameServers()).containsExactly("127.0.0.1:19876");
        assertThat(settings.nameServerTimeout()).isEqualTo(Duration.ofSeconds(60));
        assertThat(settings.warnings()).singleElement().asString().contains("NAMESRV_ADDR: other:9876 is ignored");
    }

    @Test
    void itsWebSocketIsOnlyForLocalPagesWithoutALogin() throws IOException {
        assertThat(webSocket(load("", "")).admitsOnlyLocalPages()).isTrue();
        assertThat(webSocket(load("", "")).isOptional()).isTrue();
        assertThat(webSocket(load(LOGIN, "")).admitsOnlyLocalPages()).isFalse();
    }

    @Test
    void configuredWebSocketIsAsWithoutATrial() throws IOException {
        assertThat(webSocket(load("", "mqttWsPort=8888")))
                .isEqualTo(Listener.tcp("mqtt-ws", "127.0.0.1", 8_888).withWebSocket(Listener.ANY_PATH));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "mqttWsPort=off",
                "mqttPort=8888",
                "listeners=web=ws://127.0.0.1:81",
                "mqttPort=off listeners=plant=tcp://127.0.0.1:1884?tenant=acme"
            })
    void addsNoWebSocketIfTheConfigurationDecides(String connect) throws IOException {
        assertThat(load("", connect).listeners()).extracting(Listener::name).doesNotContain("mqtt-ws");
    }

    @Test
    void settingsNameTheOptionAsTheSourceOfItsValues() throws IOException {
        environment.put("MQTT_MAX_CONN", "7");

        assertThat(sources(load("topicQueues=2", "")))
                .containsEntry("topicQueues", "service.conf")
                .containsEntry("maxConn", "environment")
                .containsEntry("auth", "--embedded")
                .containsEntry("openTopics", "--embedded")
                .containsEntry("bindAddress", "--embedded")
                .containsEntry("NAMESRV_ADDR", "--embedded")
                .containsEntry("nameServerTimeoutMs", "--embedded");
    }

    @Test
    void furtherNodeHasOnlyThePortsOfTheScript() throws IOException {
        environment.putAll(Map.of("MQTT_EMBEDDED_NODE", "2", "MQTT_MQTT_PORT", "1884"));

        Settings settings = load("", "mqttPort=2883");

        assertThat(addresses(settings)).containsExactly("mqtt 127.0.0.1:1884");
        assertThat(sources(settings)).containsEntry("mqttPort", "--nodes");
        assertThat(settings.warnings())
                .singleElement()
                .asString()
                .contains("connect.conf:1: mqttPort: ignored, because --nodes", "MQTT_MQTT_PORT");
    }

    @Test
    void startWithoutAnySettingsMentionsTheTrial() {
        assertThat(TestSettings.faults(() -> Settings.load(home, home, Map.of())))
                .last()
                .asString()
                .endsWith("bin/mqtt.sh start --embedded");
        assertThat(TestSettings.faults(() -> Settings.load(home, home, Map.of("MQTT_USERNAME", "devices"))))
                .noneMatch(fault -> fault.contains("--embedded"));
    }
}
