// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.rocketmq.mqtt.launcher.Gateway;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/** Provides the {@link GatewayUnderTest} that all tests of the JVM share. */
public final class GatewayExtension implements ParameterResolver {

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == GatewayUnderTest.class;
    }

    @Override
    public GatewayUnderTest resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return context.getRoot()
                .getStore(ExtensionContext.Namespace.GLOBAL)
                .computeIfAbsent(
                        GatewayUnderTest.class,
                        key -> GatewayUnderTest.beside(RocketMqUnderTest.nameServer()),
                        GatewayUnderTest.class);
    }

    /** Settings with free ports and without authentication. */
    static Gateway start(String nameServer, Path home, Map<String, String> more) {
        Map<String, String> environment = new HashMap<>(Map.of(
                "MQTT_NAMESRV_ADDR", nameServer,
                "MQTT_AUTH", "anonymous",
                "MQTT_BIND_ADDRESS", "127.0.0.1",
                "MQTT_MQTT_PORT", "0",
                "MQTT_MAX_TOPIC_LENGTH", "65535",
                "MQTT_MAX_NUMBERED_TOPICS", "1000", // each test has a topic of its own
                "MQTT_EXPORTER_PORT", "0"));
        environment.putAll(RocketMqUnderTest.gatewayKeys());
        environment.putAll(more);
        return Gateway.start(Settings.load(home.resolve("no-conf"), home, environment));
    }
}
