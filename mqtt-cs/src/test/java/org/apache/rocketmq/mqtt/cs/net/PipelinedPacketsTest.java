// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.net;

import static org.apache.rocketmq.mqtt.cs.Bytes.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes.disconnect;
import static org.apache.rocketmq.mqtt.cs.Bytes.joined;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubRel;
import static org.apache.rocketmq.mqtt.cs.Bytes.publish;
import static org.apache.rocketmq.mqtt.cs.Bytes.subscribe;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Cause;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Refused;
import org.apache.rocketmq.mqtt.common.tls.TestAuthority;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.cs.Bytes5;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Clients that send all packets at once and close, without waiting for CONNACK (section 3.1.4). */
final class PipelinedPacketsTest {

    private static final byte[] CLOSE = RawWebSocket.frame(0x88, new byte[] {3, (byte) 0xE8});

    @TempDir
    Path folder = Path.of("");

    private TestAuthority authority;
    private ServerUnderTest server;
    /** One client on each event loop. */
    private final List<RawClient> bystanders = new ArrayList<>();

    @BeforeEach
    void start() throws IOException {
        authority = TestAuthority.in(folder, "root");
        TlsFiles files = authority.server("gateway").write(folder, "server");
        server = new ServerUnderTest(
                TestSettings.defaults(),
                Listener.tcp("tcp", "127.0.0.1", 0),
                Listener.tcp("tls", "127.0.0.1", 0).with(TestSettings.tls(files.certificate(), files.key())),
                Listener.tcp("ws", "127.0.0.1", 0).withWebSocket("/mqtt"));
        for (int i = 0; i < 2; i++) {
            bystanders.add(server.with(RawClient.connected(server.address("tcp"), "bystander" + i)));
        }
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
    }

    /** Waits until each event loop has handled the previous packets. */
    private void awaitLoops() throws IOException {
        for (RawClient bystander : bystanders) {
            bystander.ping();
            bystander.ping();
        }
    }

    private RawClient open(String transport) throws IOException {
        return server.with(
                switch (transport) {
                    case "TLSv1.2", "TLSv1.3" ->
                        RawClient.encrypted(server.address("tls"), authority.trusting(null), 0, transport);
                    default -> new RawClient(server.address(transport));
                });
    }

    /** Sends packets at once, and closes the transport. */
    private RawClient sendAndEnd(String transport, boolean half, byte[]... packets) throws IOException {
        RawClient client = open(transport);
        if (transport.equals("ws")) {
            RawWebSocket socket = new RawWebSocket(client);
            socket.send(packets);
            socket.sendRaw(CLOSE);
        } else {
            client.send(packets);
        }
        await().until(() -> server.fakes.logins.size() == 1);
        if (half) {
            client.shutDownOutput();
        } else {
            client.close();
        }
        awaitLoops();
        return client;
    }

    /** The end of a connection is counted before its session is released, and only a released session expires. */
    private void awaitSubscriptionAndExpire(String filter) {
        ClientId sleeper = new ClientId("sleeper");
        await().untilAsserted(() ->
                assertThat(server.fakes.metadata.state(sleeper).subscriptions()).containsKey(new TopicFilter(filter)));
        await().until(() -> {
            server.fakes.metadata.expireAll();
            return server.fakes.metadata.size() == bystanders.size();
        });
    }

    private List<String> stored() {
        return server.fakes.store.appended().stream()
                .map(message -> message.payload().utf8())
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "tcp, false",
        "tcp, true",
        "TLSv1.3, false",
        "TLSv1.3, true",
        "TLSv1.2, false",
        "TLSv1.2, true",
        "ws, false",
        "ws, true"
    })
    void storesWhatCameBeforeTheClientWasLetIn(String transport, boolean half) throws Exception {
        server.fakes.logins.shut();
        sendAndEnd(
                transport,
                half,
                connect("sensor"),
                publish("a", "0"),
                publish("a", "1", 1, 1),
                publish("a", "2", 2, 2),
                pubRel(2),
                publish("a", "another 2", 2, 3),
                disconnect());
        server.fakes.logins.open();

        await().until(() -> server.fakes.store.appended().size() == 4);
        assertThat(stored()).containsExactly("0", "1", "2", "another 2");
        await().until(() -> server.fakes.meters.count("mqtt_disconnects", "reason", "disconnect") == 1);
    }

    @Test
    void storesAllMessagesOfABurst() throws Exception {
        server.fakes.logins.shut();
        byte[][] burst =
                IntStream.range(0, 5_000).mapToObj(i -> publish("a", "m" + i)).toArray(byte[][]::new);
        sendAndEnd("tcp", false, connect("sensor"), joined(burst)); // without DISCONNECT
        server.fakes.logins.open();

        await().until(() -> server.fakes.store.appended().size() == 5_000);
        await().until(() -> server.fakes.meters.count("mqtt_disconnects", "reason", "connection_lost") == 1);
    }

    @Test
    void storesNothingOfARefusedClient() throws Exception {
        server.fakes.authenticator =
                credentials -> CompletableFuture.completedStage(new Refused(Cause.BAD_CREDENTIALS));
        server.fakes.logins.shut();
        RawClient client = sendAndEnd("tcp", true, connect("stranger"), publish("a", "m", 1, 1), disconnect());
        server.fakes.logins.open();

        assertThat(client.receive(4)).isEqualTo("20020004");
        assertThat(client.isClosed()).isTrue();
        assertThat(stored()).isEmpty();
    }

    @Test
    void answersAHalfClosedConnection() throws Exception {
        server.fakes.logins.shut();
        RawClient client = sendAndEnd("tcp", true, connect("sensor"), publish("a", "m", 1, 1), subscribe(2, "b", 1));
        server.fakes.logins.open();

        assertThat(client.receive(13)).isEqualTo("20020000" + "40020001" + "9003000201");
        assertThat(client.isClosed()).isTrue();
    }

    /** The gateway does not read while the client sends its last packets, and its next write fails. */
    @ParameterizedTest
    @CsvSource({"tcp, true", "tcp, false", "TLSv1.3, true", "TLSv1.3, false"})
    void keepsTheOrderOfPacketsBeforeAReset(String transport, boolean disconnects) throws Exception {
        RawClient client = open(transport);
        client.send(connect("MQTT", 4, 0x04, 0, text("sleeper"), text("status"), text("will")));
        assertThat(client.receive(4)).isEqualTo("20020000");
        server.fakes.routeAdds.shut();
        List<String> messages =
                new ArrayList<>(IntStream.range(0, 200).mapToObj(i -> "m" + i).toList());
        client.send(
                subscribe(1, "a", 0),
                joined(messages.stream().map(payload -> publish("a", payload)).toArray(byte[][]::new)));
        await().until(() -> server.fakes.routeAdds.size() == 1);
        client.send(publish("a", "last"), disconnects ? disconnect() : new byte[0]);
        awaitLoops();
        client.reset();
        server.fakes.routeAdds.open();

        messages.addAll(disconnects ? List.of("last") : List.of("last", "will"));
        String reason = disconnects ? "disconnect" : "connection_lost";
        await().until(() -> server.fakes.meters.count("mqtt_disconnects", "reason", reason) == 1);
        await().untilAsserted(() -> assertThat(stored()).isEqualTo(messages));
        awaitSubscriptionAndExpire("a");
    }

    @Test
    void aClientOverTheReceiveMaximumCanGoOnWritingAndReadsTheReason() throws Exception {
        RawClient client = open("tcp");
        client.send(Bytes5.connect("flood"));
        int most = TestSettings.defaults().receiveMaximum;
        client.send(IntStream.rangeClosed(1, most + 1)
                .mapToObj(id -> Bytes5.publish("a", "", 2, id))
                .toArray(byte[][]::new));
        await().until(() -> server.faults("receive_maximum") == 1);
        int id = 0;
        for (int type = client.receiveByte(); type != 0xE0; type = client.receiveByte()) {
            client.receiveBytes(client.receiveByte());
            if (id < 100) {
                client.send(pubRel(++id));
            }
        }
        assertThat(client.receiveBytes(client.receiveByte())[0]).isEqualTo((byte) 0x93);
        assertThat(client.isClosed()).isTrue();
    }

    @Test
    void keepsTheSubscriptionOfAPersistentSession() throws Exception {
        server.fakes.logins.shut();
        server.fakes.writes.shut();
        sendAndEnd(
                "tcp",
                false,
                connect("MQTT", 4, 0, 0, text("sleeper")),
                subscribe(1, "a/#", 1),
                publish("b", "m", 2, 2),
                disconnect());
        server.fakes.logins.open();
        await().until(() -> server.fakes.writes.size() > 0);
        server.fakes.writes.open();

        await().until(() -> server.fakes.meters.count("mqtt_disconnects", "reason", "disconnect") == 1);
        await().untilAsserted(() -> assertThat(stored()).containsExactly("m"));
        awaitSubscriptionAndExpire("a/#");
    }
}
