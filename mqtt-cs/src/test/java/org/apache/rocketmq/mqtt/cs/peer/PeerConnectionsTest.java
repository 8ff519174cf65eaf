// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.peer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.Peers.Service;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.cs.Network;
import org.apache.rocketmq.mqtt.cs.ObservedNetwork;
import org.apache.rocketmq.mqtt.embedded.FreePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Connections between gateways with errors, time-outs and restarts. */
class PeerConnectionsTest {

    private static final String SECRET = "a secret";
    private static final Payload HELLO = Payload.ofUtf8("hello");

    private final CountingMeters meters = new CountingMeters();
    private final CountingMeters meters2 = new CountingMeters();
    private final FakeNodes view = new FakeNodes("one");
    private final FakeNodes view2 = new FakeNodes("two");
    private final List<AutoCloseable> open = new ArrayList<>();

    private Duration patience = Duration.ofMillis(300);
    private Duration lease = Duration.ZERO;
    private Network network = Network.system();

    private PeerConnections node(String secret, CountingMeters counting) {
        return node(secret, counting, 0);
    }

    private PeerConnections node(String secret, CountingMeters counting, int port) {
        PeerSettings settings = new PeerSettings(
                "127.0.0.1",
                port,
                "127.0.0.1",
                secret,
                patience,
                Duration.ofMillis(1_200),
                Duration.ofMillis(1_500),
                null,
                lease,
                AlsoAccepted.NOTHING);
        PeerConnections node = new PeerConnections(Host.system(), network, settings, counting);
        node.serve(Service.TAKEOVER, (caller, request) -> CompletableFuture.completedStage(request));
        open.add(node);
        return node;
    }

    private static int port(String address) {
        return PeerAddress.parse(address, 0).port();
    }

    private static void assertFails(CompletionStage<Payload> answer, Category category, String words) {
        assertThatThrownBy(() -> answer.toCompletableFuture().get(10, SECONDS))
                .isInstanceOf(ExecutionException.class)
                .hasMessageContaining(words)
                .cause()
                .satisfies(fault ->
                        assertThat(GatewayException.of(fault).category()).isEqualTo(category));
    }

    private RawPeer connect(String address) throws IOException {
        RawPeer peer = new RawPeer("127.0.0.1", address);
        open.add(peer);
        return peer;
    }

    /** Connects and completes the handshake like gateway {@code two}. */
    private RawPeer connectAsTwo(String address) throws IOException {
        RawPeer peer = connect(address);
        peer.completeHandshake("two", "one", SECRET);
        assertThat(peer.receive()).isInstanceOf(PeerFrame.Welcome.class);
        return peer;
    }

    /** Connects the first gateway to the second. */
    private void connect(PeerConnections one, PeerConnections two) {
        one.bind("one");
        view.add("two", two.bind("two"), 1);
        one.follow(view);
        await().until(() -> one.isLinked("two"));
    }

    /** The first gateway calls a socket of the test. */
    private RawPeer acceptCall(PeerConnections one, ServerSocket two) throws IOException {
        view.add("two", "127.0.0.1:" + two.getLocalPort(), 1);
        one.follow(view);
        RawPeer caller = new RawPeer(two.accept());
        open.add(caller);
        return caller;
    }

    @Test
    void refusesAndCountsGatewaysWithAnotherSecret() {
        PeerConnections one = node(SECRET, meters);
        PeerConnections two = node("another secret", meters2);
        one.bind("one");
        view.add("two", two.bind("two"), 1);
        one.follow(view);

        await().until(() -> meters2.count("mqtt_peer_rejected", "reason", "secret") >= 2); // it tries again
        assertThat(meters.count("mqtt_peer_rejected", "reason", "secret")).isPositive();
        assertThat(one.isLinked("two")).isFalse();
        assertThat(meters.gauge("mqtt_peer_links")).isZero();
    }

    @Test
    void refusesOtherProtocolVersions() throws IOException {
        String address = node(SECRET, meters).bind("one");
        RawPeer peer = connect(address);
        peer.send(new PeerFrame.Hello(9, "two", "one", peer.nonce));

        assertThat(peer.receive()).isEqualTo(new PeerFrame.Refused(PeerMeters.Rejection.VERSION));
        assertThat(peer.isClosed()).isTrue();
        assertThat(meters.count("mqtt_peer_rejected", "reason", "version")).isOne();
    }

    @Test
    void refusesItsOwnProof() throws Exception {
        network = ObservedNetwork.ofFormerRelease(); // the socket of the test has no TLS
        PeerConnections one = node(SECRET, meters);
        one.bind("one");
        try (ServerSocket mirror = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            RawPeer caller = acceptCall(one, mirror);
            PeerFrame.Hello hello = (PeerFrame.Hello) caller.receive();
            caller.send(new PeerFrame.Challenge(hello.nonce()));
            PeerFrame.Proof proof = (PeerFrame.Proof) caller.receive();
            caller.send(new PeerFrame.Welcome(proof.proof()));

            assertThat(caller.isClosed()).isTrue();
        }
        assertThat(meters.count("mqtt_peer_rejected", "reason", "secret")).isOne();
    }

    @Test
    void refusesTheProofOfAnEarlierConnection() throws Exception {
        String address = node(SECRET, meters).bind("one");
        RawPeer first = connect(address).sendHello("two", "one");
        PeerFrame.Challenge challenge = (PeerFrame.Challenge) first.receive();
        Payload proof =
                new PeerHandshake("two", "one", first.nonce, challenge.nonce(), Payload.EMPTY).callerProof(SECRET);
        RawPeer second = connect(address).send(new PeerFrame.Hello(PeerFrame.VERSION, "two", "one", first.nonce));
        second.receive();
        second.send(new PeerFrame.Proof(proof));

        assertThat(second.receive()).isEqualTo(new PeerFrame.Refused(PeerMeters.Rejection.SECRET));
    }

    @Test
    void closesAConnectionAfterInvalidBytes() throws IOException {
        String address = node(SECRET, meters).bind("one");
        RawPeer browser = connect(address).send("GET / HTTP/1.1\r\n\r\n".getBytes(UTF_8));
        RawPeer early = connect(address).send(new PeerFrame.Request(2, 0, HELLO));

        assertThat(browser.isClosed()).isTrue();
        assertThat(early.isClosed()).isTrue();
        assertThat(meters.count("mqtt_peer_rejected", "reason", "illegible")).isEqualTo(2);
        assertThat(meters.count("mqtt_peer_served")).isZero();
    }

    @Test
    void closesAConnectionWithoutAHandshake() throws IOException {
        assertThat(connect(node(SECRET, meters).bind("one")).isClosed()).isTrue();
        assertThat(meters.count("mqtt_peer_rejected", "reason", "slow")).isOne();
    }

    @Test
    void limitsPendingConnectionsWithoutRefusingGateways() throws IOException {
        String address = node(SECRET, meters).bind("one");
        for (int i = 0; i < 2 * PendingPeers.MAX_PENDING; i++) {
            connect(address);
        }

        connectAsTwo(address);
        assertThat(meters.count("mqtt_peer_rejected", "reason", "crowded"))
                .isGreaterThanOrEqualTo(PendingPeers.MAX_PENDING);
    }

    @Test
    void closesAConnectionAfterALongFrame() throws IOException {
        RawPeer peer = connectAsTwo(node(SECRET, meters).bind("one"));
        peer.send(new byte[] {0x00, 0x20, 0x00, 0x00});

        assertThat(peer.isClosed()).isTrue();
        assertThat(meters.count("mqtt_peer_rejected", "reason", "illegible")).isOne();
    }

    @Test
    void sendsTheLargestRequestAndRefusesLongerOnes() throws Exception {
        PeerConnections one = node(SECRET, meters);
        connect(one, node(SECRET, meters2));

        assertFails(
                one.ask("two", Service.TAKEOVER, Payload.of(new byte[PeerFrame.MAX_BYTES + 1])),
                Category.REFUSED,
                "expected: at most");
        assertThat(one.ask("two", Service.TAKEOVER, Payload.of(new byte[PeerFrame.MAX_BYTES]))
                        .toCompletableFuture()
                        .get(10, SECONDS)
                        .size())
                .isEqualTo(PeerFrame.MAX_BYTES);
        assertThat(meters.count("mqtt_peer_bytes_out")).isGreaterThan(PeerFrame.MAX_BYTES);
        assertThat(meters.count("mqtt_peer_bytes_in")).isGreaterThan(PeerFrame.MAX_BYTES);
    }

    @Test
    void unansweredRequestsFailAndTheConnectionStays() {
        PeerConnections one = node(SECRET, meters);
        PeerConnections two = node(SECRET, meters2);
        two.serve(Service.FIGURES, (caller, request) -> new CompletableFuture<>());
        connect(one, two);

        assertFails(one.ask("two", Service.FIGURES, HELLO), Category.RETRY, "no answer in time");
        assertThat(meters.count("mqtt_peer_failed", "reason", "late")).isOne();
        assertThat(one.isLinked("two")).isTrue();
    }

    @Test
    void limitsPendingRequestsUntilTheyFail() {
        PeerConnections one = node(SECRET, meters);
        PeerConnections two = node(SECRET, meters2);
        two.serve(Service.FIGURES, (caller, request) -> new CompletableFuture<>());
        connect(one, two);

        Payload large = Payload.of(new byte[PeerFrame.MAX_BYTES]);
        List<CompletionStage<Payload>> asked = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            asked.add(one.ask("two", Service.FIGURES, large));
        }

        assertFails(asked.get(7), Category.RETRY, "too many pending requests");
        assertThat(meters.count("mqtt_peer_failed", "reason", "full")).isOne();
        assertFails(asked.get(0), Category.RETRY, "in time");
        await().untilAsserted(() -> assertFails(one.ask("two", Service.FIGURES, large), Category.RETRY, "in time"));
    }

    /** For example a stopped process: its sockets stay open. */
    @Test
    void closesTheConnectionToASilentGateway() throws Exception {
        network = ObservedNetwork.ofFormerRelease(); // the socket of the test has no TLS
        PeerConnections one = node(SECRET, meters);
        one.bind("one");
        try (ServerSocket frozen = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            welcome(one, frozen);

            CompletionStage<Payload> takeover = one.ask("two", Service.TAKEOVER, HELLO);
            assertFails(one.ask("two", Service.FIGURES, HELLO), Category.RETRY, "in time");
            assertFails(takeover, Category.RETRY, "connection lost");
            assertThat(one.hasStopped("two")).isFalse();
            await().until(() -> !one.isLinked("two"));
            assertThat(meters.count("mqtt_peer_rejected", "reason", "silent")).isOne();
            assertFails(one.ask("two", Service.TAKEOVER, HELLO), Category.RETRY, "cannot be reached");
        }
    }

    @Test
    void closesTheConnectionOfASilentCaller() throws IOException {
        assertThat(connectAsTwo(node(SECRET, meters).bind("one")).isClosed()).isTrue();
        assertThat(meters.count("mqtt_peer_rejected", "reason", "silent")).isOne();
    }

    @Test
    void keepsIdleConnections() {
        PeerConnections one = node(SECRET, meters);
        connect(one, node(SECRET, meters2));
        long before = meters.count("mqtt_peer_bytes_in");

        await().until(() -> meters.count("mqtt_peer_bytes_in") >= before + 5 * 5); // five answers to pings
        assertThat(one.isLinked("two")).isTrue();
        assertThat(meters.count("mqtt_peer_rejected", "reason", "silent")).isZero();
        assertThat(meters2.count("mqtt_peer_rejected", "reason", "silent")).isZero();
    }

    @Test
    void aNewConnectionOfAGatewayReplacesTheOldOne() throws IOException {
        String address = node(SECRET, meters).bind("one");
        RawPeer previous = connectAsTwo(address);
        RawPeer current = connectAsTwo(address);

        assertThat(previous.isClosed()).isTrue();
        assertThat(current.send(new PeerFrame.Ping()).receive()).isEqualTo(new PeerFrame.Pong());
    }

    @Test
    void connectsToTheNewAddressOfAGatewayAndFailsPendingRequests() {
        patience = Duration.ofSeconds(30);
        PeerConnections one = node(SECRET, meters);
        PeerConnections two = node(SECRET, meters2);
        two.serve(Service.FIGURES, (caller, request) -> new CompletableFuture<>());
        List<String> linked = new CopyOnWriteArrayList<>();
        one.onLink(linked::add);
        one.bind("one");
        view.add("two", two.bind("two"), 1);
        one.follow(view);
        await().until(() -> one.isLinked("two"));
        CompletionStage<Payload> lost = one.ask("two", Service.FIGURES, HELLO);

        two.close();
        assertFails(lost, Category.RETRY, "connection lost");
        PeerConnections again = node(SECRET, meters2);
        view.add("two", again.bind("two"), 2);

        await().untilAsserted(() -> assertThat(linked).containsExactly("two", "two"));
        assertThat(meters.gauge("mqtt_peer_links")).isOne();
        assertThat(one.ask("two", Service.TAKEOVER, HELLO).toCompletableFuture().join())
                .extracting(Payload::utf8)
                .isEqualTo("hello");
    }

    @Test
    void connectsAgainAfterBothGatewaysRestart() {
        PeerConnections one = node(SECRET, meters, FreePorts.one());
        PeerConnections two = node(SECRET, meters2, FreePorts.one());
        String address = one.bind("one");
        String address2 = two.bind("two");
        view.add("two", address2, 1);
        view2.add("one", address, 1);
        one.follow(view);
        two.follow(view2);
        await().until(() -> one.isLinked("two") && two.isLinked("one"));
        one.close();
        await().until(() -> !two.isLinked("one"));
        two.close();

        PeerConnections oneAgain = node(SECRET, meters, port(address));
        PeerConnections twoAgain = node(SECRET, meters2, port(address2));
        oneAgain.bind("one");
        oneAgain.follow(view);
        twoAgain.bind("two");
        twoAgain.follow(view2);

        await().until(() -> oneAgain.isLinked("two") && twoAgain.isLinked("one"));
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
    }

    @Test
    void knowsThatAGatewayHasStoppedWhenItsPortIsClosed() {
        PeerConnections one = node(SECRET, meters);
        PeerConnections two = node(SECRET, meters2);
        connect(one, two);
        assertThat(one.hasStopped("two")).isFalse();

        two.close();

        await().until(() -> one.hasStopped("two"));
    }

    @Test
    void onlyAnAnswerIsARemoteRefusal() {
        PeerConnections one = node(SECRET, meters);
        PeerConnections two = node(SECRET, meters2);
        two.serve(Service.GROUPS, (caller, request) -> new CompletableFuture<>());
        connect(one, two);
        CompletionStage<Payload> pending = one.ask("two", Service.GROUPS, HELLO);

        assertThat(isRefused(one.ask("two", Service.LATER_CONNECTION, HELLO))).isTrue();
        view.remove("two");
        assertThat(isRefused(pending)).isFalse();
        assertThat(isRefused(one.ask("three", Service.GROUPS, HELLO))).isFalse();
    }

    private static boolean isRefused(CompletionStage<Payload> failing) {
        return failing.handle((answer, fault) -> GatewayException.of(fault).isRemoteRefusal())
                .toCompletableFuture()
                .join();
    }

    @Test
    void onlyTakeoversReachAGatewayWithoutALease() {
        PeerConnections one = node(SECRET, meters);
        PeerConnections two = node(SECRET, meters2);
        two.serve(Service.GROUPS, (caller, request) -> new CompletableFuture<>());
        connect(one, two);
        CompletionStage<Payload> pending = one.ask("two", Service.GROUPS, HELLO);

        view.remove("two");

        assertFails(pending, Category.RETRY, "connection lost");
        assertThat(one.withoutLease()).containsExactly("two");
        assertFails(one.ask("two", Service.GROUPS, HELLO), Category.RETRY, "cannot be reached");
        assertThat(one.ask("two", Service.TAKEOVER, HELLO)
                        .toCompletableFuture()
                        .join()
                        .utf8())
                .isEqualTo(HELLO.utf8());
        two.close();
        await().until(() -> one.withoutLease().isEmpty());
    }

    @Test
    void aTakeoverWaitsForASilentGatewayThatHasALease() throws Exception {
        network = ObservedNetwork.ofFormerRelease(); // the socket of the test has no TLS
        lease = Duration.ofMinutes(10);
        PeerConnections one = node(SECRET, meters);
        one.bind("one");
        try (ServerSocket frozen = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            RawPeer caller = welcome(one, frozen);
            await().until(() -> !one.isLinked("two"));
            CompletionStage<Payload> takeover = one.ask("two", Service.TAKEOVER, HELLO);
            assertFails(one.ask("two", Service.FIGURES, HELLO), Category.RETRY, "cannot be reached");

            PeerFrame frame = caller.receive();
            while (frame instanceof PeerFrame.Ping) {
                frame = caller.receive();
            }
            caller.send(new PeerFrame.Answer(((PeerFrame.Request) frame).number(), true, HELLO));

            assertThat(takeover.toCompletableFuture().join().utf8()).isEqualTo(HELLO.utf8());
        }
    }

    private RawPeer welcome(PeerConnections one, ServerSocket frozen) throws IOException {
        RawPeer caller = acceptCall(one, frozen);
        PeerFrame.Hello hello = (PeerFrame.Hello) caller.receive();
        caller.send(new PeerFrame.Challenge(caller.nonce));
        caller.receive();
        PeerHandshake handshake = new PeerHandshake("one", "two", hello.nonce(), caller.nonce, Payload.EMPTY);
        caller.send(new PeerFrame.Welcome(handshake.calledProof(SECRET)));
        await().until(() -> one.isLinked("two"));
        return caller;
    }

    @Test
    void aGatewayWithANewLeaseIsNoLongerListedAsWithoutALease() {
        lease = Duration.ofMinutes(10);
        PeerConnections one = node(SECRET, meters);
        connect(one, node(SECRET, meters2));
        view.remove("two");
        await().until(() -> one.withoutLease().contains("two"));

        view.add("two", node(SECRET, meters2).bind("two"), 2);

        await().until(() -> one.isLinked("two"));
        assertThat(one.withoutLease()).isEmpty();
    }

    @Test
    void aGatewayThatStartsAgainAtItsAddressDoesNotCountAsStopped() {
        network = new RefusesOnce();
        PeerConnections one = node(SECRET, meters);
        one.bind("one");
        String address = node(SECRET, meters2).bind("two");
        view.add("two", address, 1);
        one.follow(view);
        await().until(() -> one.hasStopped("two"));

        view.add("two", address, 2);

        await().until(() -> !one.hasStopped("two"));
    }

    /** The first attempt to connect is refused, and the later attempts get no result. */
    private static final class RefusesOnce implements Network {
        private final AtomicInteger attempts = new AtomicInteger();

        @Override
        public EventLoopGroup newLoops(int threads, String name) {
            return Network.system().newLoops(threads, name);
        }

        @Override
        public ServerChannel newServerSocket() {
            return Network.system().newServerSocket();
        }

        @Override
        public Channel newSocket() {
            Channel socket = Network.system().newSocket();
            socket.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
                @Override
                public void connect(
                        ChannelHandlerContext ctx, SocketAddress to, SocketAddress from, ChannelPromise promise) {
                    if (attempts.getAndIncrement() == 0) {
                        promise.tryFailure(new ConnectException("refused"));
                    }
                }
            });
            return socket;
        }
    }

    @Test
    void aListenerThatFailsDoesNotAffectTheOthers() {
        PeerConnections one = node(SECRET, meters);
        List<String> linked = new CopyOnWriteArrayList<>();
        one.onLink(name -> {
            throw new IllegalStateException("a fault in a listener");
        });
        one.onLink(linked::add);

        connect(one, node(SECRET, meters2));

        await().until(() -> linked.contains("two"));
    }
}
