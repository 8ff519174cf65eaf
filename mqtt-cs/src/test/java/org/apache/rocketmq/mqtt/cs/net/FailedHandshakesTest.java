// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.net;

import static org.apache.rocketmq.mqtt.cs.Bytes.bytes;
import static org.apache.rocketmq.mqtt.cs.Bytes.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.apache.rocketmq.mqtt.common.internal.port.RefusalReason;
import org.apache.rocketmq.mqtt.common.internal.port.RefusedConnection;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.tls.TestAuthority;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.TlsSettings;
import org.apache.rocketmq.mqtt.cs.front.Front;
import org.apache.rocketmq.mqtt.cs.front.FrontSettings;
import org.apache.rocketmq.mqtt.cs.link.LinkSecurity;
import org.apache.rocketmq.mqtt.cs.peer.AlsoAccepted;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Operators see why a connection has not reached its CONNECT, at a gateway and at a front. */
@ParameterizedClass
@ValueSource(booleans = {false, true})
final class FailedHandshakesTest {

    private static final byte[] PART_OF_HELLO = bytes(0x16, 3, 1, 1, 0, 1);
    private static final byte[] REQUEST = utf8("GET / HTTP/1.1\r\n\r\n");
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final Duration SHORT = Duration.ofMillis(500);

    @Parameter
    boolean hasFront;

    private final CountingMeters frontMeters = new CountingMeters();
    private TestAuthority authority;
    private TlsFiles files;
    private ServerUnderTest server;
    private Front front;

    @BeforeEach
    void sign(@TempDir Path folder) {
        authority = TestAuthority.in(folder, "root");
        files = authority.server("gateway").write(folder, "gateway");
    }

    private void start(Duration connectTimeout, Duration handshakeTimeout) {
        TlsSettings tls = new TlsSettings(
                files.certificate(),
                files.key(),
                null,
                TlsSettings.PROTOCOLS,
                TlsSettings.CIPHERS,
                TlsSettings.Library.AUTO,
                Duration.ZERO,
                true,
                handshakeTimeout);
        Listener[] listeners = {
            listener("tcp"),
            listener("tls").with(tls),
            listener("ws").withWebSocket("/mqtt"),
            listener("local").withWebSocket("/mqtt").forLocalPages()
        };
        TestSettings settings = TestSettings.defaults().with(s -> s.connectTimeout = connectTimeout);
        server = new ServerUnderTest(settings, listeners);
        LinkSecurity secret = new LinkSecurity("a secret of the fronts", null, AlsoAccepted.NOTHING);
        List<String> gateways =
                List.of("127.0.0.1:" + server.acceptFronts(secret).getPort());
        settings.eventLoops = 1;
        front = Servers.startFront(new FrontSettings(settings.build(), gateways, secret), frontMeters);
        await().until(() -> front.readyGateways() == 1);
    }

    @AfterEach
    void stop() throws IOException {
        front.close();
        server.close();
    }

    private static Listener listener(String name) {
        return Listener.tcp(name, "127.0.0.1", 0);
    }

    private InetSocketAddress address(String listener) {
        return hasFront ? Objects.requireNonNull(front.addresses().get(listener)) : server.address(listener);
    }

    private RawClient send(String listener, byte[]... bytes) throws IOException {
        RawClient client = server.with(new RawClient(address(listener)));
        client.send(bytes);
        return client;
    }

    private long gauge(String name) {
        return (hasFront ? frontMeters : server.fakes.meters).gauge(name);
    }

    private void expect(RefusalReason reason, String detail) {
        await().until(() -> !server.refused.isEmpty());
        RefusedConnection refused = server.refused.remove(0);
        assertThat(refused.detail()).startsWith(detail);
        assertThat(refused.reason()).isEqualTo(reason);
        assertThat(refused.address()).isEqualTo("127.0.0.1");
        assertThat(server.refused).isEmpty();
    }

    @Test
    void namesTheProtocolAtAWrongPort() throws IOException {
        start(LONG, LONG);

        send("tcp", PART_OF_HELLO);
        expect(RefusalReason.PROTOCOL_ERROR, "not MQTT: the client speaks TLS");
        send("tcp", REQUEST);
        expect(RefusalReason.PROTOCOL_ERROR, "not MQTT: the client speaks HTTP");
        send("tls", connect("c"));
        expect(RefusalReason.TLS_FAILED, "not TLS: the client speaks MQTT");
        send("tls", REQUEST);
        expect(RefusalReason.TLS_FAILED, "not TLS: the client speaks HTTP");
        send("ws", connect("c"));
        expect(RefusalReason.PROTOCOL_ERROR, "not HTTP: the client speaks MQTT");
        send("ws", PART_OF_HELLO);
        expect(RefusalReason.PROTOCOL_ERROR, "not HTTP: the client speaks TLS");
    }

    private String answerToPage(String listener, String... origin) throws IOException {
        String[] headers = Stream.concat(
                        Stream.of("Sec-WebSocket-Protocol: mqtt"),
                        Stream.of(origin).map(each -> "Origin: " + each))
                .toArray(String[]::new);
        return RawWebSocket.receiveResponse(send(listener, RawWebSocket.request("/mqtt", headers)));
    }

    @Test
    void listenerForLocalPagesNamesAnotherPage() throws IOException {
        start(LONG, LONG);

        for (String foreign : List.of(
                "https://example.org", "http://localhost.example.org", "http://127.0.0.1.example.org:80", "null")) {
            assertThat(answerToPage("local", foreign)).startsWith("HTTP/1.1 403 ");
            String named = foreign.replace("null", "a file or a sandbox");
            expect(RefusalReason.PROTOCOL_ERROR, "request refused: a page from " + named + " (expected: ");
        }
        for (String local : List.of("http://localhost:3000", "https://127.0.0.1", "http://[::1]:80")) {
            assertThat(answerToPage("local", local)).startsWith("HTTP/1.1 101 ");
        }
        assertThat(answerToPage("local")).as("no browser").startsWith("HTTP/1.1 101 ");
        assertThat(answerToPage("ws", "https://example.org")).startsWith("HTTP/1.1 101 ");
    }

    @Test
    void listsAClientThatLeavesItsHandshakeButNoHealthCheck() throws IOException {
        start(LONG, LONG);
        send("tls").close();
        send("ws").close();
        await().until(() -> gauge("mqtt_connections_open") == 0);

        send("tls", PART_OF_HELLO).close();

        expect(RefusalReason.TLS_FAILED, "the client has closed the connection during the TLS handshake");
    }

    @Test
    void explainsWhyTheLibrariesDidNotAgree(@TempDir Path folder) throws IOException {
        start(LONG, LONG);

        failHandshake(
                TestAuthority.in(folder, "other"), socket -> socket.setEnabledProtocols(new String[] {"TLSv1.2"}));
        expect(RefusalReason.TLS_FAILED, "the client does not trust the server's certificate (");
        failHandshake(
                authority,
                socket -> socket.setEnabledCipherSuites(new String[] {"TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA"}));
        expect(RefusalReason.TLS_FAILED, "the client has no suite of tlsCiphers (");
    }

    /** Keeps the socket open, because a close with unread bytes would reset the connection and lose the alert. */
    private void failHandshake(TestAuthority trusted, Consumer<SSLSocket> limit) throws IOException {
        InetSocketAddress tls = address("tls");
        try (Socket plain = new Socket(tls.getAddress(), tls.getPort())) {
            SSLSocket socket = (SSLSocket)
                    trusted.trusting(null).getSocketFactory().createSocket(plain, "localhost", tls.getPort(), false);
            limit.accept(socket);
            assertThatIOException().isThrownBy(socket::startHandshake);
            await().until(() -> !server.refused.isEmpty());
        }
    }

    @Test
    void listsEachTimeOutButThatOfASilentConnection() throws IOException {
        start(SHORT, SHORT.plusMillis(100));
        for (RawClient silent : List.of(send("tcp"), send("tls"), send("ws"))) {
            assertThat(silent.isClosed()).isTrue();
        }

        send("tls", PART_OF_HELLO);
        expect(RefusalReason.TLS_FAILED, "the TLS handshake has timed out (limit: tlsHandshakeTimeoutMs)");
        send("ws", utf8("GET /mq"));
        expect(RefusalReason.PROTOCOL_ERROR, "the client has not logged in in time");
        send("tcp", bytes(0x10, 20, 0));
        expect(RefusalReason.PROTOCOL_ERROR, "the client has not logged in in time");
    }

    @Test
    void aSlowDeviceGivesUpItsPendingPlaceAndThenConnects() throws IOException {
        start(Duration.ofSeconds(2), LONG);
        RawClient slow = send("tls");
        await().until(() -> gauge("mqtt_connections_open") == 1);
        await().until(() -> gauge("mqtt_connects_pending") == 0);

        RawClient device = slow.encrypt(address("tls"), authority.trusting(null));
        device.send(connect("c"));

        assertThat(device.receive(4)).isEqualTo("20020000");
        assertThat(server.refused).isEmpty();
    }
}
