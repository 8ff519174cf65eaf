// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.cs.Ports;
import org.apache.rocketmq.mqtt.ds.Gateways;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.apache.rocketmq.mqtt.meta.client.Metadata;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** An extension that wraps the nodes cannot tell which formats the gateways support, so the metadata still does. */
final class WrappedNodesTest {
    private static final List<Nodes> USED = new CopyOnWriteArrayList<>();

    @Configuration(proxyBeanMethods = false)
    public static class Wrapping {
        @Bean
        Wrapper nodes(Metadata metadata) {
            return new Wrapper(metadata.nodes());
        }

        /** The extension can still take its bean by its own type. */
        @Bean
        String observer(Wrapper own, Ports ports, Gateways gateways) {
            USED.addAll(List.of(ports.nodes(), gateways.nodes()));
            return own.self();
        }
    }

    record Wrapper(Nodes nodes) implements Nodes {
        @Override
        public String self() {
            return nodes.self();
        }

        @Override
        public List<Node> living() {
            return nodes.living();
        }

        @Override
        public boolean isLeaseSure() {
            return nodes.isLeaseSure();
        }

        @Override
        public void listen(Runnable changed) {
            nodes.listen(changed);
        }

        @Override
        public CompletionStage<Void> leave() {
            return nodes.leave();
        }
    }

    @ParameterizedTest
    @CsvSource({"none, true", "3, false"})
    void gatewayUsesTheFormatsOfItsCluster(String compatibleWith, boolean hasFleets, @TempDir Path home)
            throws Exception {
        USED.clear();
        Settings settings = Settings.load(
                home.resolve("conf"),
                home,
                TestEnvironment.ofGateway(
                        Map.of("MQTT_EXTENSION", Wrapping.class.getName(), "MQTT_COMPATIBLE_WITH", compatibleWith)));

        try (Gateway gateway = Gateway.start(settings)) {
            assertThat(gateway.mqttAddress()).isNotNull();
            assertThat(USED).hasSize(2).allSatisfy(nodes -> {
                assertThat(nodes.allSupport(Feature.NAMED_QUEUES)).isTrue();
                assertThat(nodes.allSupport(Feature.FLEETS)).isEqualTo(hasFleets);
            });
        }
    }
}
