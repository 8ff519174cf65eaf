// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.compare.Mosquitto;
import org.apache.rocketmq.mqtt.common.internal.Host;
import org.apache.rocketmq.mqtt.cs.bridge.HiveMqClient;
import org.apache.rocketmq.mqtt.cs.bridge.RemoteClient;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** HiveMQ's client and mosquitto. */
final class RealRemoteClientTest extends RemoteClientContract {
    private final Mosquitto server;

    RealRemoteClientTest() throws IOException {
        server = Mosquitto.start("max_queued_messages 0");
    }

    @BeforeAll
    static void needsMosquitto() {
        assumeTrue(Mosquitto.program().isPresent(), Mosquitto.MISSING);
    }

    @Override
    RemoteClient client() {
        return new HiveMqClient(Host.system(), 1 << 20);
    }

    @Override
    URI url() {
        return URI.create("mqtt://127.0.0.1:" + server.address().getPort());
    }

    @Override
    void await(BooleanSupplier condition) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofMillis(5))
                .until(condition::getAsBoolean);
    }

    @Override
    void killServer() {
        server.kill();
    }

    @Override
    void stopServer() {
        server.close();
        await(() -> Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().equals("mqtt-bridge")));
    }

    @Test
    void refusesAServerWithoutMqtt5ByName() throws IOException {
        try (ServerSocket former = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Peer peer = new Peer(bridge("bridge", "a"), URI.create("mqtt://127.0.0.1:" + former.getLocalPort()));
            try (Socket socket = former.accept()) {
                assertThat(socket.getInputStream().read()).isEqualTo(0x10);
                socket.getOutputStream().write(new byte[] {0x20, 2, 0, 1}); // [MQTT-3.1.2-2]

                assertThat(result(peer.end)).contains("only MQTT 3.1.1");
            }
        }
    }
}
