// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.apache.rocketmq.mqtt.launcher.config.TestSettings.NO_FILES;
import static org.apache.rocketmq.mqtt.launcher.config.TestSettings.faults;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FrontProcessSettingsTest {
    private final Map<String, String> keys = new HashMap<>(Map.of(
            "MQTT_FRONT_LINK_PORT",
            "7002",
            "MQTT_FRONT_SECRET",
            "sixteen characters",
            "MQTT_FRONT_GATEWAYS",
            "127.0.0.1:7002"));

    private FrontProcessSettings front() {
        return FrontProcessSettings.load(NO_FILES, NO_FILES, keys);
    }

    private Settings gateway() {
        return TestSettings.load(NO_FILES, keys);
    }

    @Test
    void frontAndGatewayOfOneConfigurationShareNoPort() {
        keys.putAll(Map.of("MQTT_MQTT_WS_PORT", "8888", "MQTT_AMQP_PORT", "5672"));

        assertThat(front().front().clients().listeners())
                .extracting(Listener::port)
                .containsExactly(1883, 8888);
        assertThat(gateway().listeners()).extracting(Listener::port).containsExactly(5672);
        assertThat(front().admin().address()).isNotEqualTo(gateway().admin().address());
        assertThat(front() + " " + gateway()).doesNotContain("sixteen characters");
    }

    @Test
    void gatewayWithItsOwnConfigurationKeepsItsPortsButNeedsNone() {
        keys.remove("MQTT_FRONT_GATEWAYS");
        assertThat(gateway().listeners()).extracting(Listener::port).containsExactly(1883);

        keys.put("MQTT_MQTT_PORT", "off");
        assertThat(gateway().listeners()).isEmpty();
    }

    @Test
    void linkListensOnTheBindAddressUnlessItHasItsOwn() {
        keys.put("MQTT_BIND_ADDRESS", "127.0.0.1");
        assertThat(gateway().fronts().orElseThrow().address()).isEqualTo(new InetSocketAddress("127.0.0.1", 7002));

        keys.put("MQTT_FRONT_LINK_ADDRESS", "127.0.0.2");
        assertThat(gateway().fronts().orElseThrow().address()).isEqualTo(new InetSocketAddress("127.0.0.2", 7002));
    }

    @ParameterizedTest
    @CsvSource({
        "MQTT_FRONT_GATEWAYS,'',frontGateways: not set",
        "MQTT_FRONT_GATEWAYS,tcp://gateway:7002,such as 127.0.0.1:7002",
        "MQTT_FRONT_GATEWAYS,0.0.0.0:7002,such as 127.0.0.1:7002",
        "MQTT_FRONT_SECRET,'',frontSecret: not set",
        "MQTT_FRONT_SECRET,short,at least 16 characters",
        "MQTT_MQTT_PORT,off,no other listener for MQTT",
        "MQTT_FRONT_TLS_KEY,key.pem,frontTls=true",
        "MQTT_EXPORTER_ADDRESS,0.0.0.0,adminToken"
    })
    void frontRefuses(String variable, String value, String fault) {
        keys.put(variable, value);

        assertThat(faults(this::front)).singleElement().asString().contains(fault);
    }

    @ParameterizedTest
    @CsvSource({"MQTT_FRONT_LINK_PORT,because frontGateways is set", "MQTT_FRONT_SECRET,frontSecret: not set"})
    void gatewayNeeds(String variable, String fault) {
        keys.remove(variable);

        assertThat(faults(this::gateway)).singleElement().asString().contains(fault);
    }
}
