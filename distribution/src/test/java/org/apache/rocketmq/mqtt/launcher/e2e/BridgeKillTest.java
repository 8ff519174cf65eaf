// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.compare.Mosquitto;
import org.apache.rocketmq.mqtt.embedded.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A gateway is killed while its bridge carries messages in both directions. */
@Tag("slow")
final class BridgeKillTest {

    private static final int MESSAGES = 1_000;

    private final String in = GatewayUnderTest.fresh() + "/in";
    private final String out = in + "/out";

    @Test
    void losesNothing(@TempDir Path home) throws Exception {
        int adminPort = FreePorts.one();
        Map<String, String> keys = Map.of("MQTT_EXPORTER_PORT", Integer.toString(adminPort));
        try (Mosquitto server = Mosquitto.start("max_queued_messages 0");
                GatewayProcess gateway = new GatewayProcess(home, RocketMqUnderTest.nameServer(), keys);
                Device old = new Device(server.address(), "old", false).subscribe(out)) {
            gateway.start();
            InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), gateway.port());
            save(
                    adminPort,
                    Files.readString(home.resolve("data/node/admin-token")).strip(),
                    server);
            new Device(address, "reader", true).subscribe(in).close();
            Device writer = new Device(address, "writer", false);

            writer.publishNumbers(number -> out, 0, MESSAGES).join();
            old.publishNumbers(number -> in, 0, MESSAGES).join();
            gateway.kill();
            old.publishNumbers(number -> in, MESSAGES, MESSAGES + 100).join();
            gateway.start();

            try (Device reader = new Device(address, "reader", true)) {
                assertThat(BridgeTest.payloadsUpTo(reader, Integer.toString(MESSAGES + 99)).stream()
                                .distinct())
                        .containsExactlyElementsOf(BridgeTest.numbers(0, MESSAGES + 100));
            }
            assertThat(BridgeTest.payloadsUpTo(old, Integer.toString(MESSAGES - 1)).stream()
                            .distinct())
                    .containsExactlyElementsOf(BridgeTest.numbers(0, MESSAGES));
        }
    }

    private void save(int adminPort, String token, Mosquitto server) throws Exception {
        String body = "{'url':'mqtt://127.0.0.1:" + server.address().getPort() + "','filters':['" + out
                + "'],'bridge':{'inbound':['" + in + "']}}";
        assertThat(new RestApi(adminPort, token)
                        .send("PUT", "/forwards/old", body.replace('\'', '"'))
                        .body())
                .contains("\"connected\"");
    }
}
