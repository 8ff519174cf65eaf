// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Network;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.tls.TestAuthority;
import org.apache.rocketmq.mqtt.common.tls.TestIdentity;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.Bytes5;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.TlsSettings;
import org.apache.rocketmq.mqtt.cs.front.Front;
import org.apache.rocketmq.mqtt.cs.front.FrontSettings;
import org.apache.rocketmq.mqtt.cs.link.LinkSecurity;
import org.apache.rocketmq.mqtt.cs.peer.AlsoAccepted;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An MQTT server without listeners of its own, behind a front. */
final class ServerBehindFrontTest {
    private static final LinkSecurity SECRET = new LinkSecurity("a secret of the fronts", null, AlsoAccepted.NOTHING);
    private static final Listener TCP = Listener.tcp("mqtt", "127.0.0.1", 0);

    private final CountingMeters meters = new CountingMeters();

    private Front front(ServerUnderTest server, Listener listener) {
        TestSettings settings = TestSettings.defaults();
        settings.eventLoops = 2;
        settings.listeners = List.of(listener);
        List<String> gateways =
                List.of("127.0.0.1:" + server.acceptFronts(SECRET).getPort());
        return Servers.startFront(new FrontSettings(settings.build(), gateways, SECRET), meters);
    }

    private static InetSocketAddress addressOf(Front front) {
        return front.addresses().values().iterator().next();
    }

    @Test
    void deliversLargeMessagesAndWills() throws Exception {
        try (ServerUnderTest server = new ServerUnderTest();
                Front front = front(server, TCP)) {
            RawClient subscriber = server.with(RawClient.connected(addressOf(front), "subscriber"));
            subscriber.subscribe("t/a", 0);
            RawClient publisher = server.with(new RawClient(addressOf(front)));
            String large = "x".repeat(500_000);

            publisher.send(Bytes.connectWithWill("publisher", "t/a", "gone"), Bytes.publish("t/a", large));
            publisher.shutDownOutput();

            assertThat(publisher.receive(5)).isEqualTo("20020000");
            assertThat(subscriber.receivePublish()).isEqualTo(large);
            assertThat(subscriber.receivePublish()).isEqualTo("gone");
        }
    }

    @Test
    void getsTheOriginThroughProxyProtocolTlsAndWebSocket(@TempDir Path folder) throws Exception {
        TestAuthority authority = TestAuthority.in(folder, "root");
        TlsFiles files = authority.server("front").write(folder, "front");
        TlsSettings tls = TestSettings.tls(
                files.certificate(),
                files.key(),
                new TlsSettings.Clients(authority.file(), true, null),
                TlsSettings.Library.AUTO,
                Duration.ZERO);
        Listener listener = TCP.with(tls).withWebSocket("/mqtt").withBalancers(List.of(Network.parse("127.0.0.0/8")));
        TestIdentity device = authority.client("device");
        try (ServerUnderTest server = new ServerUnderTest();
                Front front = front(server, listener)) {
            RawClient plain = server.with(new RawClient(addressOf(front)));
            plain.send(Bytes.utf8("PROXY TCP4 192.0.2.7 192.0.2.1 4000 443\r\n"));
            RawWebSocket client = new RawWebSocket(plain.encrypt(addressOf(front), authority.trusting(device)));

            client.send(Bytes.connect("c"), Bytes.disconnect());

            assertThat(client.receive(4)).isEqualTo("20020000");
            client.expectClose(1000);
            assertThat(server.seen.get(0).remoteAddress()).isEqualTo("192.0.2.7");
            assertThat(server.seen.get(0).certificate()).isEqualTo(device.certificate());
        }
    }

    @Test
    void aNewRevocationListEndsTheConnectionsOfItsCertificates(@TempDir Path folder) throws Exception {
        TestAuthority authority = TestAuthority.in(folder, "root");
        TlsFiles files = authority.server("front").write(folder, "front");
        TlsSettings tls = TestSettings.tls(
                files.certificate(),
                files.key(),
                new TlsSettings.Clients(authority.file(), true, authority.revoke("root")),
                TlsSettings.Library.AUTO,
                Duration.ofMillis(20));
        TestIdentity lost = authority.client("lost");
        try (ServerUnderTest server = new ServerUnderTest();
                Front front = front(server, TCP.with(tls))) {
            RawClient thief = server.with(RawClient.encrypted(addressOf(front), authority.trusting(lost), 0));
            thief.send(Bytes.connectWithWill("thief", "t/a", "gone"));
            assertThat(thief.receive(4)).isEqualTo("20020000");
            RawClient device = server.with(
                    RawClient.encrypted(addressOf(front), authority.trusting(authority.client("device")), 0));
            device.send(Bytes.connect("device"));
            assertThat(device.receive(4)).isEqualTo("20020000");
            device.subscribe("t/a", 0);

            authority.revoke("root", lost);

            assertThat(thief.isClosed()).isTrue();
            assertThat(device.receivePublish())
                    .as("the gateway has ended the session")
                    .isEqualTo("gone");
            device.ping();
        }
    }

    @Test
    void eachPacketHasItsOwnWebSocketFrame() throws Exception {
        try (ServerUnderTest server = new ServerUnderTest();
                Front front = front(server, TCP.withWebSocket("/mqtt"))) {
            RawWebSocket client = new RawWebSocket(server.with(new RawClient(addressOf(front))));

            client.send(Bytes.connect("c"), Bytes.pingReq(), Bytes.pingReq());

            for (String packet : List.of("20020000", "d000", "d000")) {
                assertThat(client.receiveFrame().payload()).asHexString().isEqualToIgnoringCase(packet);
            }
        }
    }

    @Test
    void aSessionOutlastsADrain() throws Exception {
        TestSettings settings = TestSettings.defaults();
        settings.maxConnections = 1;
        try (ServerUnderTest server = new ServerUnderTest(settings);
                Front front = front(server, TCP)) {
            RawClient client = server.with(RawClient.connected(addressOf(front), "c"));
            client.subscribe("t/a", 0);
            AtomicBoolean draining = new AtomicBoolean(true);
            server.drainWhile(draining::get);
            await().until(() -> meters.gauge("mqtt_front_waiting") == 1);

            client.send(Bytes.publish("t/a", "kept"));
            client.ping();
            draining.set(false);

            assertThat(client.receivePublish()).isEqualTo("kept");
            client.send(Bytes.publish("t/a", "no second PINGRESP"));
            assertThat(client.receivePublish()).isEqualTo("no second PINGRESP");
            client.send(Bytes.disconnect());
            assertThat(client.isClosed()).isTrue();
        }
    }

    @Test
    void aHalfClosedClientWithoutCreditGetsTheCloseFrame() throws Exception {
        try (ServerUnderTest server = new ServerUnderTest();
                Front front = front(server, TCP.withWebSocket("/mqtt"))) {
            RawClient socket = server.with(new RawClient(addressOf(front)));
            RawWebSocket client = new RawWebSocket(socket);

            client.send(Bytes.connect("c"), Bytes.publish("t/a", "x".repeat(500_000)));
            socket.shutDownOutput();

            assertThat(client.receive(4)).isEqualTo("20020000");
            client.expectClose(1000);
        }
    }

    @Test
    void afterItsTimeOutAStopStillMovesSessionsAndShutsDownTheOthers() throws Exception {
        TestSettings settings = TestSettings.defaults();
        settings.closeTimeout = Duration.ofSeconds(1);
        try (ServerUnderTest server = new ServerUnderTest(settings, TCP);
                Front front = front(server, TCP)) {
            server.with(RawClient.connected(addressOf(front), "a"));
            server.with(RawClient.connected(addressOf(front), "b"));
            RawClient direct = server.with(RawClient.connected(server.address("mqtt"), "direct"));
            server.fakes.appends.shut();
            direct.send(Bytes.publish("t/a", "unanswered", 1, 1));
            await().until(() -> server.fakes.appends.size() == 1);
            server.fakes.releases.shut();
            Thread stop = new Thread(server::stop);
            stop.start();

            assertThat(direct.isClosed()).isTrue(); // at the time-out
            server.fakes.releases.carryOut(0);

            await().until(() -> meters.gauge("mqtt_front_waiting") == 1);
            await().until(() -> server.fakes.meters.count("mqtt_disconnects", "reason", "shutdown") == 2);
            server.fakes.appends.open();
            server.fakes.releases.open();
            stop.join();
            Stream.of("a", "b").map(ClientId::new).forEach(server.fakes.metadata::patiencePasses);
        }
    }

    @Test
    void anAttemptThatWasGivenUpDoesNotTakeOverTheNextOne() throws Exception {
        try (ServerUnderTest server = new ServerUnderTest();
                Front front = front(server, TCP)) {
            server.fakes.claims.shut();
            RawClient givenUp = server.with(new RawClient(addressOf(front)));
            givenUp.send(Bytes.connect("c"));
            await().until(() -> server.fakes.claims.size() == 1);
            givenUp.shutDownOutput();
            await().until(() -> server.fakes.meters.count("mqtt_connects", "result", "connection_lost") == 1);

            RawClient next = server.with(new RawClient(addressOf(front)));
            next.send(Bytes.connect("c"));
            await().until(() -> meters.gauge("mqtt_front_waiting") == 1);
            RawClient other = server.with(new RawClient(addressOf(front)));
            other.send(Bytes.connect("other"));
            await().until(() -> server.fakes.claims.size() == 2);
            server.fakes.claims.carryOut(1);
            assertThat(other.receive(4)).isEqualTo("20020000");
            assertThat(server.fakes.claims.size()).isOne();
            server.fakes.claims.open();

            next.send(Bytes.pingReq());
            assertThat(next.receive(6)).isEqualTo("20020000" + "d000");
        }
    }

    @Test
    void aNewClientWaitsForTheEndOfADrain() throws Exception {
        try (ServerUnderTest server = new ServerUnderTest();
                Front front = front(server, TCP)) {
            await().until(() -> front.readyGateways() == 1);
            AtomicBoolean draining = new AtomicBoolean(true);
            server.drainWhile(draining::get);

            RawClient client = server.with(new RawClient(addressOf(front)));
            client.send(Bytes.connect("c"));
            await().until(() -> front.readyGateways() == 0 && meters.gauge("mqtt_front_waiting") == 1);
            draining.set(false);

            assertThat(client.receive(4)).isEqualTo("20020000");
        }
    }

    @Test
    void aStoppingFrontLetsTheGatewayTellItsClients() throws Exception {
        try (ServerUnderTest server = new ServerUnderTest()) {
            RawClient client;
            try (Front front = front(server, TCP)) {
                client = server.with(new RawClient(addressOf(front)));
                client.send(Bytes5.connect("c", Bytes5.maximumPacketSize(20)));
                assertThat(client.receive(5)).isEqualTo("2003000000");
            }

            assertThat(client.receive(3)).matches("e00.8b");
        }
    }

    @Test
    void theNextGatewayPublishesTheWillOfAClientThatHasWaitedTooLong() throws Exception {
        TestSettings settings = TestSettings.defaults();
        settings.moveTimeout = Duration.ofMillis(1);
        settings.willDelay = Duration.ZERO;
        try (ServerUnderTest server = new ServerUnderTest(settings);
                Front front = front(server, TCP)) {
            RawClient client = server.with(new RawClient(addressOf(front)));
            client.send(Bytes.connect(
                    "MQTT",
                    4,
                    Bytes5.CLEAN_START | Bytes5.WILL | Bytes5.WILL_RETAIN,
                    0,
                    Bytes.text("c"),
                    Bytes.text("t/a"),
                    Bytes.text("gone")));
            assertThat(client.receive(4)).isEqualTo("20020000");
            AtomicBoolean draining = new AtomicBoolean(true);
            server.drainWhile(draining::get);
            assertThat(client.isClosed()).isTrue();

            draining.set(false);

            RawClient watcher = server.with(RawClient.connected(addressOf(front), "watcher"));
            watcher.subscribe("t/a", 0);
            assertThat(watcher.receive(11)).endsWith(HexFormat.of().formatHex(Bytes.utf8("gone")));
        }
    }
}
