// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.state.Bridge;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.cs.Network;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The test plays a server of MQTT 5.0. */
final class SocketConnectionTest implements RemoteClient.Listener {
    private static final Bridge BRIDGE = new Bridge(
            List.of(),
            List.of(),
            "",
            "",
            Qos.AT_LEAST_ONCE,
            true,
            new ClientId("b"),
            Bridge.Credentials.NONE,
            false,
            false);

    private final CompletableFuture<Boolean> connected = new CompletableFuture<>();
    private final CompletableFuture<Boolean> blamed = new CompletableFuture<>();

    @ParameterizedTest
    @CsvSource({
        "closes, '', false, true",
        "resets, '', true, true",
        "finds the packet malformed, e0028100, false, true",
        "shuts down, e0028b00, false, false",
        "gives the session to another client, e0028e00, false, false"
    })
    void aServerThatEndsTheConnectionAtItsFirstMessageBlamesItUnlessItHasAnotherReason(
            String what, String lastPacket, boolean resets, boolean blames) throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            RemoteClient.Connection connection = new SocketClient(Host.system(), Network.system(), 1 << 20)
                    .connect(
                            URI.create("mqtt://127.0.0.1:" + server.getLocalPort()),
                            BRIDGE,
                            RemoteClient.Purpose.MESSAGES,
                            this);
            try (Socket socket = server.accept()) {
                skipPacket(socket);
                socket.getOutputStream().write(HexFormat.of().parseHex("2003000000"));
                connected.get(30, TimeUnit.SECONDS);
                var _ = connection.publish(
                        new Message(new TopicName("a"), Payload.ofUtf8("1"), Qos.AT_LEAST_ONCE, false, null));
                skipPacket(socket);
                socket.getOutputStream().write(HexFormat.of().parseHex(lastPacket));
                socket.setSoLinger(resets, 0);
            }
        }

        assertThat(blamed.get(30, TimeUnit.SECONDS)).as(what).isEqualTo(blames);
    }

    private static void skipPacket(Socket socket) throws IOException {
        InputStream in = socket.getInputStream();
        in.skipNBytes(in.readNBytes(2)[1]);
    }

    @Override
    public void connected(boolean hasSession) {
        connected.complete(hasSession);
    }

    @Override
    public void received(Message message, @Nullable String fault, Runnable done) {
        done.run();
    }

    @Override
    public void ended(String reason, boolean blamesMessage) {
        blamed.complete(blamesMessage);
    }
}
