// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.embedded.FreePorts;
import org.apache.rocketmq.mqtt.launcher.FrontMain;
import org.apache.rocketmq.mqtt.launcher.config.FrontProcessSettings;

/** A front in this JVM, with ports for gateways that the test starts. */
final class FrontUnderTest implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofSeconds(40);
    private static final String SECRET = "the secret of a front";
    private static final Path NO_FILES = Path.of("no-such-folder");

    private final List<Integer> linkPorts = List.of(FreePorts.one(), FreePorts.one());
    private final Map<String, String> keys;
    private final FrontMain front;

    /** @param more keys for the front and its gateways, as environment variables */
    FrontUnderTest(Map<String, String> more) {
        keys = new HashMap<>(Map.of(
                "MQTT_FRONT_GATEWAYS",
                linkPorts.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(",")),
                "MQTT_FRONT_SECRET",
                SECRET,
                "MQTT_BIND_ADDRESS",
                "127.0.0.1",
                "MQTT_MQTT_PORT",
                "0",
                "MQTT_FRONT_EXPORTER_PORT",
                "0"));
        keys.putAll(more);
        front = FrontMain.start(FrontProcessSettings.load(NO_FILES, NO_FILES, keys));
    }

    /** @param gateway 0 or 1 */
    Map<String, String> keysOf(int gateway) {
        Map<String, String> all = new HashMap<>(keys);
        all.put("MQTT_FRONT_LINK_PORT", linkPorts.get(gateway).toString());
        all.put("MQTT_NODE_NAME", "gateway-" + gateway);
        return all;
    }

    InetSocketAddress address(String listener) {
        return front.mqttAddress(listener);
    }

    AdminPage page(String path) throws IOException, InterruptedException {
        return AdminPage.get(front.adminAddress().getPort(), path);
    }

    double metric(String beginning) throws IOException, InterruptedException {
        return AdminPage.sum(page("/metrics").text(), beginning);
    }

    void awaitMetric(String beginning, int value) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(metric(beginning)).as(beginning).isEqualTo(value));
    }

    @Override
    public void close() {
        front.close();
    }
}
