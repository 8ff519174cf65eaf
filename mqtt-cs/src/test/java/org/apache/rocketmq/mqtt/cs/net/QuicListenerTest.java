// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.rocketmq.mqtt.common.internal.access.MemoryAccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.TenantEntry;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Cause;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Refused;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.tls.TestAuthority;
import org.apache.rocketmq.mqtt.common.tls.TestIdentity;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.cs.BadLink;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.Bytes5;
import org.apache.rocketmq.mqtt.cs.ChainCheck;
import org.apache.rocketmq.mqtt.cs.ConnectionLimits;
import org.apache.rocketmq.mqtt.cs.ConnectionOrigin;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.Network;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.TlsSettings;
import org.apache.rocketmq.mqtt.cs.auth.AnonymousAuthenticator;
import org.apache.rocketmq.mqtt.cs.codec.Fault;
import org.apache.rocketmq.mqtt.cs.front.Front;
import org.apache.rocketmq.mqtt.cs.front.FrontSettings;
import org.apache.rocketmq.mqtt.cs.guard.TestLoad;
import org.apache.rocketmq.mqtt.cs.link.LinkSecurity;
import org.apache.rocketmq.mqtt.cs.peer.AlsoAccepted;
import org.apache.rocketmq.mqtt.cs.quic.QuicListener;
import org.apache.rocketmq.mqtt.cs.quic.QuicTls;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tech.kwik.core.QuicClientConnection;
import tech.kwik.core.QuicStream;
import tech.kwik.core.impl.QuicClientConnectionImpl;
import tech.kwik.core.impl.TransportParameters;

@EnabledOnOs(value = OS.LINUX, disabledReason = "the native library is shipped for Linux only")
final class QuicListenerTest {
    private static final Listener TCP = Listener.tcp("tcp", "127.0.0.1", 0);
    private static final String LARGE = "x".repeat(500_000);

    @TempDir
    Path folder;

    private TestAuthority authority;
    private TlsFiles files;

    @BeforeEach
    void sign() {
        authority = TestAuthority.in(folder, "root");
        files = authority.server("first").write(folder, "server");
    }

    private Listener quic(int port, TlsSettings.Clients clients) {
        return Listener.quic(
                "quic",
                "127.0.0.1",
                port,
                TestSettings.tls(
                        files.certificate(), files.key(), clients, TlsSettings.Library.AUTO, Duration.ofMillis(20)));
    }

    private ServerUnderTest server() {
        return new ServerUnderTest(quic(0, null), TCP);
    }

    private static KwikClient open(ServerUnderTest server) throws IOException {
        return server.with(new KwikClient(server.address("quic")));
    }

    private static RawClient watcher(ServerUnderTest server) throws IOException {
        RawClient watcher = server.with(RawClient.connected(server.address("tcp"), "watcher"));
        watcher.subscribe("t/a", 0);
        return watcher;
    }

    @Test
    void carriesLargeMessagesAndWillsAtAGateway() throws Exception {
        try (ServerUnderTest server = server()) {
            carriesLargeMessagesAndWills(server.address("quic"));
        }
    }

    @Test
    void carriesLargeMessagesAndWillsAtAFront() throws Exception {
        try (ServerUnderTest server = new ServerUnderTest();
                Front front = front(server, quic(0, null))) {
            carriesLargeMessagesAndWills(front.addresses().get("quic"));
        }
    }

    private static Front front(ServerUnderTest server, Listener listener) {
        LinkSecurity secret = new LinkSecurity("a secret of the fronts", null, AlsoAccepted.NOTHING);
        TestSettings clients = TestSettings.defaults();
        clients.eventLoops = 2;
        clients.listeners = List.of(listener);
        List<String> gateways =
                List.of("127.0.0.1:" + server.acceptFronts(secret).getPort());
        return Servers.startFront(new FrontSettings(clients.build(), gateways, secret), new CountingMeters());
    }

    private static void carriesLargeMessagesAndWills(InetSocketAddress address) throws IOException {
        try (KwikClient subscriber = new KwikClient(address).login(Bytes.connect("subscriber"))) {
            subscriber.subscribe("t/a", 0);
            try (KwikClient publisher = new KwikClient(address).login(Bytes.connectWithWill("p", "t/a", "gone"))) {
                publisher.send(Bytes.publish("t/a", LARGE));
                subscriber.expect(Bytes.publish("t/a", LARGE));
            }
            subscriber.expect(Bytes.publish("t/a", "gone"));
            subscriber.send(Bytes.pingReq(), Bytes.disconnect());
            assertThat(subscriber.in.readAllBytes()).isEqualTo(Bytes.bytes(0xD0, 0));
        }
    }

    @ParameterizedTest(name = "with a spare connection ID: {0}")
    @ValueSource(booleans = {false, true})
    void aChangeOfAddressCausesNoWillAndNoRepeat(boolean isPlanned) throws Exception {
        try (ServerUnderTest server = server();
                UdpRelay relay = new UdpRelay(server.address("quic"));
                KwikClient car = new KwikClient(relay.address()).login(Bytes.connectWithWill("car", "t/a", "gone"))) {
            RawClient watcher = watcher(server);
            car.subscribe("t/b", 0);

            for (int i = 1; i <= 12; i++) {
                relay.changeAddress("127.0.0." + (1 + i / 2)); // every second change is one of the port only
                if (isPlanned) {
                    await().until(() -> car.connection.nextDestinationConnectionId() != null);
                }
                watcher.send(Bytes.publish("t/b", "down " + i)); // is lost on its way to the former address
                watcher.ping();
                car.send(Bytes.publish("t/a", "up " + i));

                assertThat(watcher.receivePublish()).isEqualTo("up " + i);
                car.expect(Bytes.publish("t/b", "down " + i));
                if (isPlanned) { // only now, because a packet must not retire its own ID (RFC 9000, 19.16)
                    car.connection.retireDestinationConnectionId(i - 1);
                    car.ping(); // Kwik sends that frame with its next data
                }
                long changes = i;
                await().until(() -> server.fakes.meters.count("mqtt_quic_address_changes") >= changes);
            }

            car.ping();
            watcher.ping();
            assertThat(server.seen).hasSize(2);
        }
    }

    static LongStream seeds() {
        return LongStream.range(0, Long.getLong("seeds", 2)).map(n -> Long.getLong("seed", 1) + n);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void continuesOverALinkWithGapsAndNewAddresses(long seed) throws Exception {
        try (ServerUnderTest server = server();
                BadLink link = new BadLink(seed);
                UdpRelay relay = new UdpRelay(server.address("quic"));
                KwikClient car = new KwikClient(relay.address()).login(Bytes.connectWithWill("car", "t/a", "gone"))) {
            RawClient office = watcher(server);
            car.subscribe("t/b", 0);
            relay.link = link;
            Random random = new Random(seed);
            AtomicLong moves = new AtomicLong();
            for (int round = 1; round <= 5; round++) {
                String host = "127.0.0." + (1 + round / 2);
                CompletableFuture<Void> gap = link.gap(() -> {
                    relay.changeAddress(host);
                    moves.incrementAndGet();
                });
                List<byte[]> commands = new ArrayList<>();
                do {
                    commands.add(Bytes.publish("t/b", commands.size() + "x".repeat(1 << random.nextInt(14))));
                    office.send(commands.get(commands.size() - 1));
                } while (random.nextInt(20) > 0);
                String state = round + "x".repeat(random.nextInt(20_000));
                car.send(Bytes.publish("t/a", state));
                gap.get();
                car.send(retained("t/a", "round " + round));

                assertThat(office.receivePublish()).isEqualTo(state);
                assertThat(office.receivePublish()).isEqualTo("round " + round);
                car.expect(Bytes.joined(commands.toArray(byte[][]::new)));
                await().until(() -> server.fakes.meters.count("mqtt_quic_address_changes") >= moves.get());
            }

            car.subscribe("t/a", 0);
            car.expect(retained("t/a", "round 5"));
            assertThat(server.seen).hasSize(2);
        }
    }

    /** The library gives up such an address, and takes its next packet for a violation of the protocol. */
    @Test
    void aClientThatHasMissedTheCheckOfItsNewAddressIsClosedWhenItIsHeardAgain() throws Exception {
        try (ServerUnderTest server = server();
                UdpRelay relay = new UdpRelay(server.address("quic"));
                KwikClient car = new KwikClient(relay.address()).login(Bytes.connectWithWill("car", "t/a", "gone"))) {
            RawClient office = watcher(server);
            relay.losses.set(Integer.MAX_VALUE);
            relay.changeAddress("127.0.0.2");
            car.send(Bytes.publish("t/a", "moved")); // Kwik repeats it, because it gets no answer

            assertThat(office.receivePublish()).isEqualTo("moved");
            assertThat(office.receivePublish()).isEqualTo("gone");
        }
    }

    @Test
    void closesAtTheLastAddressThatTheLibraryRemembers() throws Exception {
        try (ServerUnderTest server = server();
                UdpRelay relay = new UdpRelay(server.address("quic"));
                KwikClient car = new KwikClient(relay.address()).login(Bytes.connectWithWill("car", "t/a", "gone"))) {
            RawClient office = watcher(server);
            for (int moves = 1; moves < 128; moves++) {
                relay.changeAddress("127.0.1." + moves);
                car.send(Bytes.publish("t/a", "moved"));
                assertThat(office.receivePublish()).isEqualTo("moved");
                long expected = moves;
                await().until(() -> server.fakes.meters.count("mqtt_quic_address_changes") >= expected);
            }

            assertThat(office.receivePublish()).isEqualTo("gone");
        }
    }

    private static byte[] retained(String topic, String payload) {
        byte[] packet = Bytes.publish(topic, payload);
        packet[0] |= 1;
        return packet;
    }

    @Test
    void validatesTheAddressFirstAndGrantsOneStream() throws Exception {
        try (ServerUnderTest server = server();
                UdpRelay relay = new UdpRelay(server.address("quic"));
                KwikClient client = new KwikClient(relay.address())) {
            TransportParameters granted = client.connection.getPeerTransportParameters();

            assertThat(relay.answers.get(0) >> 4).as("a Retry packet").isEqualTo(0xF);
            assertThat(granted.getInitialMaxStreamsBidi()).isOne();
            assertThat(granted.getInitialMaxStreamsUni()).isZero();
            assertThat(granted.getMaxIdleTimeout())
                    .as("beyond the longest keep alive")
                    .isGreaterThan(65_535 * 1_500L);
        }
    }

    /** The clients run at the same time, because a repeat takes up to a second. */
    @Test
    void aLoginSurvivesTheLossOfAnyDatagram() throws Exception {
        try (ServerUnderTest server = server()) {
            List<FutureTask<Void>> logins = new ArrayList<>();
            for (int n = 1; n <= 6; n++) {
                logins.add(startLogin(server, Set.of(n)));
                logins.add(startLogin(server, Set.of(-n)));
            }

            for (FutureTask<Void> login : logins) {
                login.get();
            }
            assertThat(server.seen).hasSameSizeAs(logins);
        }
    }

    private static FutureTask<Void> startLogin(ServerUnderTest server, Set<Integer> lost) {
        FutureTask<Void> login = new FutureTask<>(() -> {
            try (UdpRelay relay = new UdpRelay(server.address("quic"), lost);
                    KwikClient client = new KwikClient(relay.address())) {
                client.login(Bytes.connect("lost " + lost)).ping();
                return null;
            } catch (IOException | AssertionError e) {
                throw new AssertionError("lost datagrams: " + lost, e);
            }
        });
        new Thread(login).start();
        return login;
    }

    @Test
    void ticketsAllowNoEarlyData() throws Exception {
        try (ServerUnderTest server = server()) {
            KwikClient first = open(server).login(Bytes.connect("first"));
            await().until(() -> !first.connection.getNewSessionTickets().isEmpty());
            QuicClientConnectionImpl second = (QuicClientConnectionImpl) KwikClient.builder(server.address("quic"))
                    .sessionTicket(first.connection.getNewSessionTickets().get(0))
                    .build();
            server.with(second::close);

            QuicStream stream = second.connect(
                            List.of(new QuicClientConnection.StreamEarlyData(Bytes.connect("second"), false)))
                    .get(0);

            assertThat(second.getEarlyDataStatus()).isNotEqualTo(QuicClientConnectionImpl.EarlyDataStatus.Accepted);
            assertThat(stream.getInputStream().readNBytes(4)).isEqualTo(Bytes.bytes(0x20, 2, 0, 0));
        }
    }

    @Test
    void repeatsTheLastPacketBeforeItCloses() throws Exception {
        try (ServerUnderTest server = server();
                UdpRelay relay = new UdpRelay(server.address("quic"));
                KwikClient client = new KwikClient(relay.address())) {
            await().until(() -> !client.connection.getNewSessionTickets().isEmpty());
            relay.losses.set(3);

            client.send(Bytes.connect("MQTT", 9, 2, 0, Bytes.text("c")));

            assertThat(client.in.readAllBytes()).isEqualTo(Bytes.bytes(0x20, 2, 0, 1));
        }
    }

    @Test
    void aStopReachesTheClientAndFreesThePort() throws Exception {
        try (ServerUnderTest server = server()) {
            KwikClient client = open(server);
            client.send(Bytes5.connect("c"));
            client.expect(Bytes.bytes(0x20));
            client.in.skipNBytes(client.in.readUnsignedByte());

            CompletableFuture<Void> stopped = CompletableFuture.runAsync(server::stop, Thread::startVirtualThread);
            byte[] last = client.in.readAllBytes();
            assertThatThrownBy(() -> open(server)).isInstanceOf(IOException.class);
            client.close();
            stopped.join();

            assertThat(new byte[] {last[0], last[2]}).isEqualTo(Bytes.bytes(0xE0, 0x8B));
            new DatagramSocket(server.address("quic")).close();
        }
    }

    @Test
    void aPausedClientCannotSendMoreThanItsWindow() throws Exception {
        try (ServerUnderTest server = server()) {
            RawClient watcher = watcher(server);
            KwikClient client = open(server);
            server.fakes.claims.shut();
            FutureTask<Void> sent = new FutureTask<>(() -> {
                client.send(Bytes.connect("c"), Bytes.publish("t/a", LARGE));
                return null;
            });
            new Thread(sent).start();

            await().until(() -> client.connection.getStats().dataBytesSent() >= 32 << 10);
            watcher.ping();
            assertThat(client.connection.getStats().dataBytesSent()).isLessThan(64 << 10);
            assertThat(sent).isNotDone();

            server.fakes.claims.open();
            assertThat(watcher.receivePublish()).isEqualTo(LARGE);
            sent.get();
        }
    }

    @Test
    void readsTheDisconnectOfAPausedClientThatHasClosed() throws Exception {
        try (ServerUnderTest server = server()) {
            RawClient watcher = watcher(server);
            KwikClient client = open(server);
            String payload = "x".repeat(10_000);
            byte[] all = Bytes.joined(
                    Bytes.connectWithWill("c", "t/a", "gone"), Bytes.publish("t/a", payload), Bytes.disconnect());
            server.fakes.claims.shut();

            client.send(all);
            await().until(() -> server.fakes.claims.size() == 1);
            client.awaitSent(all.length);
            client.close();
            await().until(() -> server.channels().stream().anyMatch(each -> ((DuplexChannel) each).isInputShutdown()));
            server.fakes.claims.open();

            assertThat(watcher.receivePublish()).isEqualTo(payload);
            await().until(() -> server.channels().size() == 1);
            assertThat(server.fakes.store.appended()).hasSize(1);
        }
    }

    @Test
    void theLimitOfConnectionsCoversHandshakes() throws Exception {
        try (ServerUnderTest server =
                new ServerUnderTest(TestSettings.defaults().with(s -> s.maxConnections = 1), quic(0, null))) {
            KwikClient first = open(server);

            assertThatThrownBy(() -> open(server)).hasMessageContaining("transport error 2");

            assertThat(server.fakes.meters.count("mqtt_discard", "reason", "too_many_connections"))
                    .isPositive();
            first.login(Bytes.connect("first"));
        }
    }

    @Test
    void failedLoginsBanTheAddress() throws Exception {
        ConnectionLimits usual = TestSettings.CONNECTION_LIMITS;
        ConnectionLimits.Ban failures = new ConnectionLimits.Ban(1, Duration.ofHours(1), Duration.ofHours(1));
        try (ServerUnderTest server = new ServerUnderTest(
                TestSettings.defaults()
                        .with(s -> s.connectionLimits =
                                new ConnectionLimits(0, 0, usual.perAddress(), usual.flapping(), failures)),
                fakes -> fakes.authenticator =
                        credentials -> CompletableFuture.completedStage(new Refused(Cause.BAD_CREDENTIALS)),
                quic(0, null))) {
            assertRefused(server, 4);
            assertRefused(server, 4);

            assertRefused(server, 3);
            assertThat(server.fakes.meters.discarded("address_fails")).isOne();
        }
    }

    @Test
    void anOverloadedGatewayRefusesOnlyNewClients() throws Exception {
        try (ServerUnderTest server = server()) {
            watcher(server);
            // This thread measures the load, so the load stays while it waits.
            var acceptor = server.channels().get(0).parent().eventLoop();
            KwikClient present = open(server).login(Bytes.connect("present"));
            CountDownLatch end = new CountDownLatch(1);
            Future<Void> overload = acceptor.submit(() -> {
                TestLoad.REFUSING.applyTo(server.overload());
                end.await();
                TestLoad.NORMAL.applyTo(server.overload());
                return null;
            });
            try {
                await().until(server.overload()::rejectsClients);

                assertRefused(server, 3);
                assertThat(server.fakes.meters.discarded("overloaded")).isOne();
                present.ping();
            } finally {
                end.countDown();
            }
            overload.get();
            open(server).login(Bytes.connect("later"));
        }
    }

    private static void assertRefused(ServerUnderTest server, int code) throws IOException {
        KwikClient client = open(server);
        client.send(Bytes.connectAs("refused", "user", "password"));
        assertThat(client.in.readAllBytes()).isEqualTo(Bytes.bytes(0x20, 2, 0, code));
    }

    @ParameterizedTest(name = "by the server name: {0}")
    @ValueSource(booleans = {false, true})
    void theListenerOrTheServerNameLeadsIntoATenant(boolean isByName) throws Exception {
        Tenant acme = new Tenant("acme");
        Tenants tenants = Tenants.of(new MemoryAccessStore().newFeed());
        List<String> names = isByName ? List.of("localhost") : List.of();
        assertThat(tenants.replace(acme, null, new TenantEntry(acme, TenantEntry.State.ACTIVE, 1, names)))
                .isCompletedWithValue(true);
        try (ServerUnderTest server = new ServerUnderTest(
                TestSettings.defaults(),
                fakes -> {
                    fakes.tenants = tenants;
                    fakes.authenticator = new AnonymousAuthenticator();
                },
                quic(0, null).with(isByName ? Tenant.DEFAULT : acme))) {
            KwikClient client = open(server).login(Bytes.connect("c"));

            client.send(Bytes.publish("t/a", "m", 1, 7));

            client.expect(Bytes.bytes(0x40, 2, 0, 7));
            assertThat(server.fakes.store.appended())
                    .extracting(message -> message.topic().value())
                    .containsExactly(acme.qualify("t/a"));
        }
    }

    @Test
    void acceptsOnlyClientsWithACertificateOfItsAuthority() throws Exception {
        TestIdentity device = authority.client("device");
        try (ServerUnderTest server =
                new ServerUnderTest(quic(0, new TlsSettings.Clients(authority.file(), true, null)))) {
            showing(server, device).login(Bytes.connect("c"));

            assertThat(server.seen.get(0).certificate()).isEqualTo(device.certificate());
            assertThat(server.seen.get(0).remoteAddress()).isEqualTo("127.0.0.1");

            TestIdentity stranger =
                    TestAuthority.in(folder.resolve("other"), "root").client("device");
            assertThatThrownBy(() -> showing(server, stranger).login(Bytes.connect("s")))
                    .isInstanceOf(IOException.class);
            assertThatThrownBy(() -> open(server).login(Bytes.connect("n"))).isInstanceOf(IOException.class);
            await().until(() -> server.faults("tls") >= 2);
            assertThat(server.seen).hasSize(1);
        }
    }

    @Test
    void aNewListEndsTheConnectionsOfItsCertificatesAtAGateway() throws Exception {
        try (ServerUnderTest server = new ServerUnderTest(withRevocationList())) {
            aNewListEndsTheConnectionsOfItsCertificates(server.address("quic"));
        }
    }

    @Test
    void aNewListEndsTheConnectionsOfItsCertificatesAtAFront() throws Exception {
        try (ServerUnderTest server = new ServerUnderTest();
                Front front = front(server, withRevocationList())) {
            aNewListEndsTheConnectionsOfItsCertificates(front.addresses().get("quic"));
        }
    }

    private Listener withRevocationList() {
        return quic(0, new TlsSettings.Clients(authority.file(), true, authority.revoke("root")));
    }

    private void aNewListEndsTheConnectionsOfItsCertificates(InetSocketAddress address) throws IOException {
        TestIdentity lost = authority.client("lost");
        try (KwikClient thief = showing(address, lost).login(Bytes.connectWithWill("thief", "t/a", "gone"));
                KwikClient device = showing(address, authority.client("device")).login(Bytes.connect("device"))) {
            device.subscribe("t/a", 0);

            authority.revoke("root", lost);

            device.expect(Bytes.publish("t/a", "gone"));
            assertThat(thief.in.readAllBytes()).isEmpty();
            device.ping();
        }
    }

    /** The relay loses all answers but the Retry, so the client never finishes its handshake. */
    @Test
    void aSlowHandshakeHasItsOwnTimeOutAndIsListed() throws Exception {
        TlsSettings tls = new TlsSettings(
                files.certificate(),
                files.key(),
                null,
                TlsSettings.PROTOCOLS,
                TlsSettings.CIPHERS,
                TlsSettings.Library.AUTO,
                Duration.ZERO,
                true,
                Duration.ofMillis(300));
        TestSettings settings = TestSettings.defaults().with(s -> s.connectTimeout = Duration.ofMillis(200));
        Set<Integer> lost = IntStream.rangeClosed(-1_000, -2).boxed().collect(Collectors.toSet());
        try (ServerUnderTest server = new ServerUnderTest(settings, Listener.quic("quic", "127.0.0.1", 0, tls));
                UdpRelay relay = new UdpRelay(server.address("quic"), lost)) {
            FutureTask<KwikClient> handshake = new FutureTask<>(() -> new KwikClient(relay.address()));
            server.with(() -> handshake.cancel(true));
            new Thread(handshake).start();

            await().until(() -> !server.refused.isEmpty());
            assertThat(server.refused.get(0).detail())
                    .isEqualTo("the TLS handshake has timed out (limit: tlsHandshakeTimeoutMs)");
        }
    }

    /** The check after the handshake is the only one that a resumed session passes. */
    @Test
    void checksTheChainOfAClientAfterItsHandshake() throws Exception {
        TestIdentity device = authority.client("device");
        TestIdentity gateway = authority.server("gateway");
        SslContext tls = QuicTls.context(
                gateway.key(),
                List.of(gateway.certificate()),
                InsecureTrustManagerFactory.INSTANCE.getTrustManagers()[0],
                ClientAuth.REQUIRE);
        ChainCheck check = (_, chain) -> {
            throw new CertificateException("no valid list for " + chain[0].getSubjectX500Principal());
        };
        CompletableFuture<Fault> fault = new CompletableFuture<>();
        EventLoopGroup loops = Network.system().newLoops(1, "quic");
        ServerBootstrap clients = new ServerBootstrap().group(loops).childHandler(new ChannelInboundHandlerAdapter() {
            @Override
            public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
                if (event instanceof Fault found) {
                    fault.complete(found);
                    var _ = ctx.close();
                }
            }
        });
        QuicListener listener =
                new QuicListener(Host.system(), Network.system(), new CountingMeters(), () -> tls, check, clients);
        try {
            InetSocketAddress address = listener.bind(new InetSocketAddress("127.0.0.1", 0), loop -> loop);

            assertThatThrownBy(() -> new KwikClient(KwikClient.builder(address)
                                    .clientCertificate(device.certificate())
                                    .clientCertificateKey(device.key()))
                            .login(Bytes.connect("c")))
                    .isInstanceOf(IOException.class);

            assertThat(fault).isCompletedWithValue(new Fault(Fault.Kind.TLS, "no valid list for CN=device"));
        } finally {
            listener.close();
            loops.shutdownGracefully(0, 0, TimeUnit.SECONDS).sync();
        }
    }

    @Test
    void theOriginHasTheServerNameAndTheTenantOfTheListener() throws Exception {
        Tenant tenant = new Tenant("acme");
        try (ServerUnderTest server = new ServerUnderTest(quic(0, null).with(tenant))) {
            open(server);

            await().until(() -> !server.channels().isEmpty());
            await().untilAsserted(() -> assertThat(
                            ConnectionOrigin.of(server.channels().get(0)))
                    .isEqualTo(new ConnectionOrigin("127.0.0.1", null, "localhost", tenant)));
        }
    }

    private static KwikClient showing(ServerUnderTest server, TestIdentity identity) throws IOException {
        return server.with(showing(server.address("quic"), identity));
    }

    private static KwikClient showing(InetSocketAddress address, TestIdentity identity) throws IOException {
        return new KwikClient(KwikClient.builder(address)
                .clientCertificate(identity.certificate())
                .clientCertificateKey(identity.key()));
    }

    @Test
    void newConnectionsGetAReplacedCertificate() throws Exception {
        try (ServerUnderTest server = server()) {
            KwikClient before = open(server).login(Bytes.connect("before"));

            authority.server("second").write(folder, "server");
            await().until(() -> server.fakes.meters.count("mqtt_tls_reloads", "result", "done") > 0);

            assertThat(open(server).serverName()).isEqualTo("CN=second");
            assertThat(before.serverName()).isEqualTo("CN=first");
            before.ping();
        }
    }

    @Test
    void refusesOtherProtocolsAndSurvivesBrokenDatagrams() throws Exception {
        try (ServerUnderTest server = server();
                DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            InetSocketAddress address = server.address("quic");
            for (byte[] bytes :
                    List.of(Bytes.bytes(0xC0, 0, 0, 0, 1, 0, 0, 0, 0), Bytes.bytes(0x40), new byte[1_500])) {
                socket.send(new DatagramPacket(bytes, bytes.length, address));
            }

            assertThatThrownBy(() -> new KwikClient(KwikClient.builder(address).applicationProtocol("h3")))
                    .isInstanceOf(IOException.class);

            open(server).login(Bytes.connect("c"));
            await().until(() -> server.fakes.meters.count("mqtt_discard", "reason", "quic_datagram") > 0);
        }
    }

    @Test
    void aSecondServerCannotTakeThePort() throws Exception {
        try (ServerUnderTest server = server()) {
            Listener same = quic(server.address("quic").getPort(), null);

            assertThatThrownBy(() -> new ServerUnderTest(same))
                    .hasMessageContaining("cannot listen on")
                    .hasCauseInstanceOf(BindException.class);
        }
    }
}
