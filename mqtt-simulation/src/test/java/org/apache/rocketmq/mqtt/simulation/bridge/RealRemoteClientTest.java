// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.HexFormat;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.compare.Mosquitto;
import org.apache.rocketmq.mqtt.common.internal.Host;
import org.apache.rocketmq.mqtt.cs.bridge.HiveMqClient;
import org.apache.rocketmq.mqtt.cs.bridge.RemoteClient;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** HiveMQ's client and mosquitto. */
@Tag("slow")
final class RealRemoteClientTest extends RemoteClientContract {
    private final Mosquitto server;

    RealRemoteClientTest() throws IOException {
        server = Mosquitto.start("max_queued_messages 0");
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
    void namesTheVersionIfAServerClosesWithoutAnAnswer() throws IOException {
        try (ServerSocket former = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Peer peer = new Peer(bridge("bridge", "a"), URI.create("mqtt://127.0.0.1:" + former.getLocalPort()));
            try (Socket socket = former.accept()) {
                assertThat(socket.getInputStream().read()).isEqualTo(0x10);
                socket.shutdownOutput();

                assertThat(result(peer.end)).contains("expected: MQTT 5.0");
            }
        }
    }

    /** The server sends a packet with the id 1 and a valid one in the same segment as its CONNACK. */
    @ParameterizedTest
    @CsvSource({
        "00012b 0001 00, ?, the topic",
        "0000 0001 00, ?, the topic",
        "000261ff 0001 00, a?, the topic",
        "00026100 0001 00, a?, the topic",
        "000161 0001 0408000123, a, Response Topic",
        "000161 0001 03080000, a, Response Topic",
        "000161 0001 020102, a, identifier 1 ",
        "000161 0001 0401010101, a, identifier 1 ",
        "000161 0001 03020000, a, identifier 2 ",
        "000161 0001 04030001ff, a, identifier 3 ",
        "000161 0001 020b00, a, identifier 11 ",
        "000161 0001 03230001, a, identifier 35 ",
        "000161 0001 06260001000000, a, identifier 38 ",
        "000161 0001 02ff00, a, identifier 255 ",
        "000161 0001 7f, a, longer than the packet"
    })
    void passesOnAndAcknowledgesAPacketThatIsNotValid(String head, String topic, String fault) throws IOException {
        String body = head.replace(" ", "") + "78";
        String packets = "2003000000" + "32" + HexFormat.of().toHexDigits((byte) (body.length() / 2)) + body + "3207"
                + "00016100020079";
        try (ServerSocket lax = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Peer peer = new Peer(bridge("bridge", "a"), URI.create("mqtt://127.0.0.1:" + lax.getLocalPort()));
            try (Socket socket = lax.accept()) {
                InputStream in = socket.getInputStream();
                in.skipNBytes(in.readNBytes(2)[1]);
                socket.getOutputStream().write(HexFormat.of().parseHex(packets));

                assertThat(peer.payloadsUpTo("y")).containsExactly("x", "y");
                assertThat(peer.messages.get(0).topic().value()).isEqualTo(topic);
                assertThat(peer.messages.get(0).properties().userProperties()).isEmpty();
                assertThat(peer.faults).singleElement().asString().contains(fault);
                peer.acknowledgements.forEach(Runnable::run);
                assertThat(HexFormat.of().formatHex(in.readNBytes(8))).isEqualTo("40020001" + "40020002");
            }
        }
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
