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
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.compare.Mosquitto;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.cs.Network;
import org.apache.rocketmq.mqtt.cs.bridge.RemoteClient;
import org.apache.rocketmq.mqtt.cs.bridge.SocketClient;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The bridge's client and mosquitto. */
@Tag("slow")
final class RealRemoteClientTest extends RemoteClientContract {
    private final Mosquitto server;

    RealRemoteClientTest() throws IOException {
        server = Mosquitto.start("max_queued_messages 0");
    }

    @Override
    RemoteClient client() {
        return new SocketClient(Host.system(), Network.system(), 1 << 20);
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
                .noneMatch(thread -> thread.getName().startsWith("mqtt-bridge")));
    }

    @Test
    void triesEachVersionIfAServerClosesWithoutAnAnswer() throws IOException {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Peer peer = peerOf(other);
            for (int level : List.of(5, 0x84, 4)) {
                try (Socket socket = other.accept()) {
                    assertThat(levelOfConnect(socket)).isEqualTo(level);
                }
            }

            assertThat(result(peer.end)).contains("without an answer", "mqtts://");
        }
    }

    private Peer peerOf(ServerSocket other) {
        return new Peer(bridge("bridge", "a"), URI.create("mqtt://127.0.0.1:" + other.getLocalPort()));
    }

    private static int levelOfConnect(Socket socket) throws IOException {
        InputStream in = socket.getInputStream();
        return in.readNBytes(in.readNBytes(2)[1])[6] & 0xFF;
    }

    private static void send(Socket socket, String hex) throws IOException {
        socket.getOutputStream().write(HexFormat.of().parseHex(hex.replace(" ", "")));
    }

    private static void expect(Socket socket, String hex) throws IOException {
        byte[] expected = HexFormat.of().parseHex(hex.replace(" ", ""));
        assertThat(socket.getInputStream().readNBytes(expected.length)).isEqualTo(expected);
    }

    @Test
    void followsTheLimitsOfTheConnAck() throws IOException {
        try (ServerSocket cloud = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Peer peer = peerOf(cloud);
            try (Socket socket = cloud.accept()) {
                assertThat(levelOfConnect(socket)).isEqualTo(5);
                send(socket, "20 0f 0000 0c 210001 2401 2500 1100000e10");
                assertThat(result(peer.hasSession)).isFalse();

                CompletableFuture<?> first =
                        peer.connection.publish(message("a", "1", true)).toCompletableFuture();
                CompletionStage<Optional<String>> second = peer.connection.publish(message("a", "2", false));
                expect(socket, "32 07 000161 0001 00 31");
                send(socket, "40 03 0001 97");
                expect(socket, "32 07 000161 0002 00 32");
                send(socket, "40 03 0002 87");

                assertThat(result(second)).contains("the server answered: not authorized");
                assertThat(first).isCompletedExceptionally();
                assertThat(peer.connection.terms().echoes()).isEqualTo(RemoteClient.Echoes.MAYBE);
                assertThat(peer.connection.terms().limits().toString()).contains("no retained messages", "3600 s");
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
    void worksWithAServerThatHasOnlyMqtt311() throws IOException {
        try (ServerSocket former = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Peer peer = peerOf(former);
            for (int level : List.of(5, 0x84)) {
                try (Socket socket = former.accept()) {
                    assertThat(levelOfConnect(socket)).isEqualTo(level);
                    send(socket, "20 02 0001"); // [MQTT-3.1.2-2]
                }
            }
            try (Socket socket = former.accept()) {
                assertThat(levelOfConnect(socket)).isEqualTo(4);
                send(socket, "20 02 0100  32 06 000161 0007 78");

                assertThat(peer.payloadsUpTo("x")).hasSize(1);
                assertThat(peer.connection.terms().echoes()).isEqualTo(RemoteClient.Echoes.ALWAYS);
                peer.acknowledgements.get(0).run();
                CompletionStage<List<String>> problems = peer.connection.subscribe(RemoteClient.Retained.NONE);
                expect(socket, "40 02 0007  82 06 0001 000161 01");
                send(socket, "90 03 0001 01");
                assertThat(result(problems)).isEmpty();
            }
        }
    }
}
