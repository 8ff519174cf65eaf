// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.net;

import static org.apache.rocketmq.mqtt.cs.Bytes.bytes;
import static org.apache.rocketmq.mqtt.cs.Bytes.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes.connectAs;
import static org.apache.rocketmq.mqtt.cs.Bytes.joined;
import static org.apache.rocketmq.mqtt.cs.Bytes.publish;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.tls.TestAuthority;
import org.apache.rocketmq.mqtt.common.tls.TestIdentity;
import org.apache.rocketmq.mqtt.cs.ConnectQueue;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.TlsSettings;
import org.apache.rocketmq.mqtt.cs.TlsSettings.Clients;
import org.apache.rocketmq.mqtt.cs.codec.Fault;
import org.apache.rocketmq.mqtt.cs.transport.Boundaries;
import org.apache.rocketmq.mqtt.cs.transport.Transports;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** MQTT over TLS, with sockets. */
final class TlsListenerTest extends TlsTestBase {
    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.3", "TLSv1.2"})
    void deliversSmallAndLargeMessages(String protocol) throws Exception {
        try (ServerUnderTest server = new ServerUnderTest(listener(terms), Listener.tcp("tcp", "127.0.0.1", 0))) {
            RawClient reader =
                    server.with(RawClient.encrypted(server.address("tls"), authority.trusting(null), 0, protocol));
            reader.send(connect("reader"));
            assertThat(reader.receive(4)).isEqualTo("20020000");
            reader.subscribe("a", 0);
            RawClient writer = server.with(RawClient.connected(server.address("tcp"), "writer"));
            writer.send(publish("a", "small"), publish("a", "x".repeat(500_000), 1, 7));
            assertThat(writer.receive(4)).isEqualTo("40020007");
            assertThat(reader.receivePublish()).isEqualTo("small");
            assertThat(reader.receivePublish()).hasSize(500_000);
            reader.send(publish("b", "y".repeat(500_000), 1, 8));
            assertThat(reader.receive(4)).isEqualTo("40020008");
            assertThat(server.seen)
                    .extracting(shown -> shown.certificate() == null)
                    .containsOnly(true);
        }
    }

    @Test
    void sendsCloseNotify() throws Exception {
        try (ServerUnderTest server = new ServerUnderTest(listener(terms))) {
            RawClient client = encrypted(server, authority.trusting(null));
            client.send(connect("c"));
            assertThat(client.receive(4)).isEqualTo("20020000");
            client.send(bytes(0xF0, 0)); // not a packet
            assertThat(client.isClosed())
                    .as("with close_notify, or this would throw")
                    .isTrue();
        }
    }

    @Test
    void refusesTls11() throws Exception {
        byte[] body = joined(
                bytes(3, 2),
                new byte[32],
                bytes(0),
                bytes(0, 4, 0xC0, 0x13, 0, 0x2F),
                bytes(1, 0)); // without extensions
        byte[] hello = joined(bytes(0x16, 3, 1, 0, body.length + 4, 1, 0, 0, body.length), body);
        try (ServerUnderTest server = new ServerUnderTest(listener(terms))) {
            RawClient old = server.with(new RawClient(server.address("tls")));
            old.send(hello);
            assertThat(old.receive(7))
                    .as("alert protocol_version")
                    .startsWith("15")
                    .endsWith("0246");
            assertThat(old.isClosed()).isTrue();
            await().until(() -> server.connects("protocol_error") == 1);
            assertThat(server.faults("tls")).isEqualTo(1);
        }
    }

    /** Devices with little memory cannot receive larger ones. */
    @Test
    void sendsSmallRecordsToClientsThatAskForThem() throws Exception {
        byte[] extensions = joined(
                bytes(0, 10, 0, 4, 0, 2, 0, 23), // the curve P-256
                bytes(0, 13, 0, 6, 0, 4, 4, 3, 4, 1), // signatures of ECDSA and RSA with SHA-256
                bytes(0, 1, 0, 1, 1)); // records of 512 bytes
        byte[] body = joined(
                bytes(3, 3),
                new byte[32],
                bytes(0),
                bytes(0, 4, 0xC0, 0x2B, 0xC0, 0x2F),
                bytes(1, 0),
                bytes(0, extensions.length),
                extensions);
        byte[] hello = joined(bytes(0x16, 3, 1, 0, body.length + 4, 1, 0, 0, body.length), body);
        try (ServerUnderTest server = new ServerUnderTest(listener(terms))) {
            RawClient device = server.with(new RawClient(server.address("tls")));
            device.send(hello);
            byte[] header = device.receiveBytes(5);
            assertThat(header[0]).as("handshake").isEqualTo((byte) 0x16);
            assertThat(device.receive((header[3] << 8) | (header[4] & 0xFF)))
                    .as("the answer grants records of 512 bytes")
                    .contains("0001000101");
        }
    }

    @Test
    void refusesUnencryptedData() throws Exception {
        try (ServerUnderTest server = new ServerUnderTest(listener(terms))) {
            RawClient plain = server.with(new RawClient(server.address("tls")));
            plain.send(connect("c"));
            assertThat(plain.isClosed()).isTrue();
            await().until(() -> server.faults("tls") == 1);
            assertThat(server.seen).isEmpty();
        }
    }

    /** Without a time-out of its own, the handshake has that of the CONNECT. */
    @ParameterizedTest
    @ValueSource(ints = {0, 200})
    void closesAnUnfinishedHandshake(int handshakeMillis) throws Exception {
        TlsSettings tls = new TlsSettings(
                terms.certificate(),
                terms.key(),
                null,
                terms.protocols(),
                terms.ciphers(),
                library,
                terms.reload(),
                terms.listsAuthorities(),
                Duration.ofMillis(handshakeMillis));
        TestSettings hasty = TestSettings.defaults().with(s -> s.connectTimeout = Duration.ofMillis(200));
        try (ServerUnderTest server = new ServerUnderTest(hasty, listener(tls))) {
            RawClient silent = server.with(new RawClient(server.address("tls")));
            RawClient slow = server.with(new RawClient(server.address("tls")));
            slow.send(bytes(0x16, 3, 1, 1, 0, 1));
            RawClient mute = encrypted(server, authority.trusting(null));
            assertThat(silent.isClosed()).isTrue();
            slow.receiveText(); // any alert
            assertThat(mute.isClosed()).isTrue();
            await().until(() -> server.connects("timed_out") == 3);
        }
    }

    /** The letters are the gateway's certificate, the lower and upper intermediates, the root, and a namesake of the lower one. */
    @ParameterizedTest
    @ValueSource(strings = {"gul", "grlu", "gglu", "rulg", "gnlu"})
    void sortsTheChain(String order) throws Exception {
        TestAuthority upper = authority.below("upper");
        String namesake = Files.readString(upper.below("lower").file());
        TestAuthority lower = upper.below("lower");
        TestIdentity own = lower.server("gateway");
        Map<String, String> parts = Map.of(
                "g",
                own.pem(),
                "l",
                Files.readString(lower.file()),
                "u",
                Files.readString(upper.file()),
                "r",
                Files.readString(authority.file()),
                "n",
                namesake);
        TlsSettings unsorted = terms(own);
        Files.writeString(
                unsorted.certificate(),
                order.chars()
                        .mapToObj(each -> parts.get(Character.toString(each)))
                        .collect(Collectors.joining()));

        try (ServerUnderTest server = new ServerUnderTest(listener(unsorted))) {
            assertThat(encrypted(server, authority.trusting(null)).serverName()).isEqualTo("CN=gateway");
        }
    }

    @Test
    void usesANewCertificateForNewConnections() throws Exception {
        try (ServerUnderTest server = new ServerUnderTest(listener(terms))) {
            SSLContext trusting = authority.trusting(null);
            RawClient old = encrypted(server, trusting);
            old.send(connect("old"));
            assertThat(old.receive(4)).isEqualTo("20020000");
            assertThat(old.serverName()).isEqualTo("CN=first");
            terms(authority.server("second"));
            await().until(() -> server.fakes.meters.count("mqtt_tls_reloads", "result", "done") >= 1);
            assertThat(encrypted(server, authority.trusting(null)).serverName()).isEqualTo("CN=second");
            old.ping();
        }
    }

    @Test
    void keepsTheCertificateIfTheNewOneIsInvalid() throws Exception {
        try (ServerUnderTest server = new ServerUnderTest(listener(terms))) {
            Files.writeString(terms.key(), authority.server("other").keyPem());
            await().until(() -> server.fakes.meters.count("mqtt_tls_reloads", "result", "failed") == 1);
            assertThat(encrypted(server, authority.trusting(null)).serverName()).isEqualTo("CN=first");
            Files.delete(terms.key());
            await().until(() -> server.fakes.meters.count("mqtt_tls_reloads", "result", "failed") == 2);
            assertThat(encrypted(server, authority.trusting(null)).serverName()).isEqualTo("CN=first");
            terms(authority.server("third"));
            await().until(() -> server.fakes.meters.count("mqtt_tls_reloads", "result", "done") >= 1);
            assertThat(encrypted(server, authority.trusting(null)).serverName()).isEqualTo("CN=third");
        }
    }

    @Test
    void keepsAValidCertificateIfTheNewOneHasExpired() throws Exception {
        try (ServerUnderTest server = new ServerUnderTest(listener(terms))) {
            terms(authority.server("late", Instant.now().minusSeconds(60)));
            await().until(() -> server.fakes.meters.count("mqtt_tls_reloads", "result", "failed") >= 1);
            assertThat(encrypted(server, authority.trusting(null)).serverName()).isEqualTo("CN=first");
            terms(authority.server("next"));
            await().until(() -> server.fakes.meters.count("mqtt_tls_reloads", "result", "done") == 1);
            assertThat(encrypted(server, authority.trusting(null)).serverName()).isEqualTo("CN=next");
        }
    }

    /** A device without TLS sends its CONNECT, with its password, to the TLS port. */
    @Test
    void doesNotLogUnencryptedData() {
        List<Object> events = new ArrayList<>();
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.pipeline().addLast("next", new ChannelInboundHandlerAdapter() {
            @Override
            public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
                events.add(event);
            }
        });
        Listener listener = listener(terms);
        try (Transports transports = new Transports(Host.system(), List.of(listener), 1 << 20, new CountingMeters())) {
            transports
                    .of(listener)
                    .addHandlers(
                            channel.pipeline(),
                            "next",
                            new ConnectQueue(channel.eventLoop(), change -> {}),
                            Boundaries::ofMqtt,
                            address -> true);
        }
        channel.writeInbound(Unpooled.copiedBuffer(connectAs("c", "user", "password")));
        assertThat(events)
                .containsExactly(new Fault(
                        Fault.Kind.TLS, "not TLS: the client speaks MQTT, which this listener does not expect"));
        channel.finishAndReleaseAll();
    }

    @Test
    void closesTheConnectionWhenTheClientClosesTls() throws Exception {
        try (ServerUnderTest server = new ServerUnderTest(listener(terms))) {
            RawClient client = encrypted(server, authority.trusting(null));
            client.send(connect("c"));
            assertThat(client.receive(4)).isEqualTo("20020000");
            client.close();
            await().until(() -> server.fakes.meters.count("mqtt_disconnects", "reason", "connection_lost") == 1);
        }
    }

    @Test
    void doesNotStartWithoutItsFiles() throws Exception {
        Path missing = folder.resolve("missing.pem");
        refused(TestSettings.tls(missing, terms.key()), missing + ": cannot be read");
        refused(TestSettings.tls(terms.certificate(), missing), missing + ": cannot be read");
        refused(with(new Clients(missing, true, null)), missing + ": cannot be read");
        refused(TestSettings.tls(terms.key(), terms.key()), terms.key() + ": contains no certificate");
        refused(
                TestSettings.tls(terms.certificate(), terms.certificate()),
                terms.certificate() + ": contains no private key");
        Path other = authority.server("x").write(folder, "other").key();
        refused(TestSettings.tls(terms.certificate(), other), other + ": not the key of its certificate, CN=first");

        refused(with(new Clients(authority.file(), true, terms.key())), terms.key() + ": contains no revocation list");
    }

    private static void refused(TlsSettings terms, String message) {
        TestServer server = new TestServer(
                TestSettings.defaults()
                        .with(s -> s.listeners = List.of(listener(terms)))
                        .build(),
                new FakePorts().ports());
        assertThatThrownBy(server::start)
                .isInstanceOf(GatewayException.class)
                .hasMessageStartingWith(message)
                .extracting(fault -> ((GatewayException) fault).category())
                .isEqualTo(GatewayException.Category.FATAL);
    }

    @Test
    void offersCbcSuitesOnlyOnRequestAndLast() throws Exception {
        TlsSettings withCbc = new TlsSettings(
                terms.certificate(),
                terms.key(),
                null,
                terms.protocols(),
                Stream.concat(TlsSettings.CIPHERS.stream(), TlsSettings.CBC_CIPHERS.stream())
                        .toList(),
                library,
                terms.reload(),
                terms.listsAuthorities(),
                terms.handshakeTimeout());
        String cbc = "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256";
        String gcm = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256";
        try (ServerUnderTest server = new ServerUnderTest(
                listener(terms), Listener.tcp("old", "127.0.0.1", 0).with(withCbc))) {
            assertThat(agreedSuite(server.address("old"), cbc)).isEqualTo(cbc);
            assertThat(agreedSuite(server.address("old"), cbc, gcm)).isEqualTo(gcm);
            assertThat(agreedSuite(server.address("old"), "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256", cbc))
                    .as("the better suite needs another kind of key")
                    .isEqualTo(cbc);
            assertThatThrownBy(() -> agreedSuite(server.address("tls"), cbc)).isInstanceOf(IOException.class);
        }
    }

    private String agreedSuite(InetSocketAddress server, String... offered) throws IOException {
        try (SSLSocket socket = (SSLSocket)
                authority.trusting(null).getSocketFactory().createSocket(server.getAddress(), server.getPort())) {
            socket.setSoTimeout(20_000);
            socket.setEnabledCipherSuites(offered);
            socket.getOutputStream().write(connect("modem"));
            assertThat(socket.getInputStream().readNBytes(4)).containsExactly(0x20, 2, 0, 0);
            return socket.getSession().getCipherSuite();
        }
    }
}
