// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.peer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.Peers.Service;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.tls.TestAuthority;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.cs.Network;
import org.apache.rocketmq.mqtt.cs.ObservedNetwork;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Connections between gateways over TLS. */
final class PeerTlsTest {

    private static final String SECRET = "a secret of the cluster";

    @TempDir
    private Path folder;

    private final CountingMeters meters = new CountingMeters();
    private final CountingMeters meters2 = new CountingMeters();
    private final FakeNodes view = new FakeNodes("one");
    private final List<AutoCloseable> open = new ArrayList<>();
    private TestAuthority authority;

    @BeforeEach
    void make() {
        authority = TestAuthority.in(folder, "cluster");
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
    }

    private PeerConnections node(CountingMeters counting, @Nullable TlsFiles tls) {
        return node(Network.system(), counting, tls);
    }

    private PeerConnections node(Network network, CountingMeters counting, @Nullable TlsFiles tls) {
        PeerSettings settings = new PeerSettings(
                "127.0.0.1",
                0,
                "127.0.0.1",
                SECRET,
                Duration.ofSeconds(5),
                Duration.ofSeconds(3),
                Duration.ofSeconds(10),
                tls,
                Duration.ofSeconds(3),
                AlsoAccepted.NOTHING);
        PeerConnections node = new PeerConnections(Host.system(), network, settings, counting);
        node.serve(Service.TAKEOVER, (caller, request) -> CompletableFuture.completedStage(request));
        open.add(node);
        return node;
    }

    /** Starts two gateways; the first calls the second. */
    private PeerConnections calls(@Nullable TlsFiles ones, @Nullable TlsFiles twos) {
        PeerConnections one = node(meters, ones);
        PeerConnections two = node(meters2, twos);
        one.bind("one");
        view.add("two", two.bind("two"), 1);
        one.follow(view);
        return one;
    }

    private static void assertAnswers(PeerConnections caller, String called) throws Exception {
        await().until(() -> caller.isLinked(called));
        assertThat(caller.ask(called, Service.TAKEOVER, Payload.ofUtf8("confidential"))
                        .toCompletableFuture()
                        .get()
                        .utf8())
                .isEqualTo("confidential");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void encryptsWithoutCertificates(boolean isUpgraded) throws Exception {
        ObservedNetwork network = ObservedNetwork.withTls();
        PeerConnections one = node(network, meters, null);
        one.bind("one");
        view.isUpgraded = isUpgraded;
        view.add("two", node(meters2, null).bind("two"), 1);
        one.follow(view);

        assertAnswers(one, "two");
        assertThat(network.written()).isNotEmpty().doesNotContain("confidential");
    }

    @Test
    void connectsWithAFormerGatewayInBothDirectionsDuringTheUpgrade() throws Exception {
        PeerConnections one = node(meters, null);
        PeerConnections former = node(ObservedNetwork.ofFormerRelease(), meters2, null);
        FakeNodes viewOfFormer = new FakeNodes("former");
        view.isUpgraded = false;
        viewOfFormer.add("one", one.bind("one"), 1);
        view.add("former", former.bind("former"), 1);
        one.follow(view);
        former.follow(viewOfFormer);
        assertAnswers(one, "former");
        assertAnswers(former, "one");

        view.isUpgraded = true;

        // one for each connection that exists, and one for the next call of the former gateway
        await().until(() -> meters.count("mqtt_peer_rejected", "reason", "tls") >= 3);
        await().until(() -> !one.isLinked("former") && !former.isLinked("one"));
    }

    @Test
    void neverCallsWithoutTlsAfterTheUpgrade() {
        ObservedNetwork network = ObservedNetwork.withTls();
        PeerConnections one = node(network, meters, null);
        one.bind("first-gateway");
        view.add(
                "former", node(ObservedNetwork.ofFormerRelease(), meters2, null).bind("former"), 1);
        one.follow(view);

        await().until(() -> meters2.count("mqtt_peer_rejected", "reason", "illegible") >= 3);
        assertThat(network.written()).doesNotContain("first-gateway");
    }

    @Test
    void refusesOwnCertificatesOnOnlyOneSide() {
        PeerConnections one = calls(authority.issue("one"), null);

        await().until(() -> meters.count("mqtt_peer_rejected", "reason", "tls") >= 1
                && meters2.count("mqtt_peer_rejected", "reason", "tls") >= 1);
        assertThat(one.isLinked("two")).isFalse();
    }

    @Test
    void acceptsCertificatesOfTheAuthorityForAnyHost() throws Exception {
        PeerConnections one = calls(authority.issue("one"), authority.issueFor("two", "two.example"));

        await().until(() -> one.isLinked("two"));
        Payload large = Payload.of(new byte[PeerFrame.MAX_BYTES]);
        assertThat(one.ask("two", Service.TAKEOVER, large)
                        .toCompletableFuture()
                        .get(20, TimeUnit.SECONDS)
                        .size())
                .isEqualTo(PeerFrame.MAX_BYTES);
    }

    @Test
    void refusesACallerWithACertificateOfAnotherAuthority() throws Exception {
        TlsFiles twos = authority.issue("two");
        TlsFiles foreign = TestAuthority.in(folder, "elsewhere").issue("one");
        PeerConnections one = calls(new TlsFiles(foreign.certificate(), foreign.key(), twos.trust()), twos);

        await().until(() -> meters2.count("mqtt_peer_rejected", "reason", "tls") >= 2); // it tries again
        assertThat(one.isLinked("two")).isFalse();
        PeerConnections three = node(new CountingMeters(), authority.issue("three"));
        three.bind("three");
        FakeNodes viewOfThree = new FakeNodes("three");
        viewOfThree.add("two", view.living().get(0).peerAddress(), 1);
        three.follow(viewOfThree);
        await().until(() -> three.isLinked("two"));
    }

    @Test
    void refusesToCallAGatewayWithACertificateOfAnotherAuthority() {
        TlsFiles ones = authority.issue("one");
        TlsFiles foreign = TestAuthority.in(folder, "elsewhere").issue("two");
        PeerConnections one = calls(ones, new TlsFiles(foreign.certificate(), foreign.key(), ones.trust()));

        await().until(() -> meters.count("mqtt_peer_rejected", "reason", "tls") >= 1);
        assertThat(one.isLinked("two")).isFalse();
    }

    @Test
    void refusesConnectionsWithoutItsCertificates() throws IOException {
        PeerConnections one = calls(null, authority.issue("two"));

        await().until(() -> meters2.count("mqtt_peer_rejected", "reason", "tls") >= 1);
        assertThat(one.isLinked("two")).isFalse();
        RawPeer web = new RawPeer("127.0.0.1", view.living().get(0).peerAddress());
        open.add(web);
        assertThat(web.send("GET / HTTP/1.1\r\n\r\n".getBytes(UTF_8)).isClosed())
                .isTrue();
    }

    @Test
    void sendsNothingWithoutTls() throws Exception {
        PeerConnections one = node(meters, authority.issue("one"));
        one.bind("one");
        try (ServerSocket clear = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            view.add("two", "127.0.0.1:" + clear.getLocalPort(), 1);
            one.follow(view);
            try (Socket called = clear.accept()) {
                assertThat(called.getInputStream().read())
                        .as("a record of a TLS handshake")
                        .isEqualTo(0x16);
            }
        }
    }

    @Test
    void closesAnUnfinishedTlsHandshake() throws IOException {
        PeerSettings hasty = new PeerSettings(
                "127.0.0.1",
                0,
                "127.0.0.1",
                SECRET,
                Duration.ofSeconds(1),
                Duration.ofSeconds(3),
                Duration.ofMillis(500),
                authority.issue("one"),
                Duration.ofSeconds(3),
                AlsoAccepted.NOTHING);
        PeerConnections node = new PeerConnections(Host.system(), Network.system(), hasty, meters);
        open.add(node);
        RawPeer mute = new RawPeer("127.0.0.1", node.bind("one"));
        open.add(mute);

        assertThat(mute.isClosed()).isTrue();
        assertThat(meters.count("mqtt_peer_rejected", "reason", "slow")).isOne();
    }

    /** An attacker with a certificate relays the handshake: both sides see different certificates. */
    @Test
    void bindsTheProofToTheCertificates() {
        Payload nonce = Payload.of(new byte[PeerFrame.NONCE_BYTES]);
        Payload seenByOne = Payload.ofUtf8("certificates of one and the man in the middle");
        Payload seenByTwo = Payload.ofUtf8("certificates of the man in the middle and two");

        assertThat(new PeerHandshake("one", "two", nonce, nonce, seenByOne)
                        .callerProof(SECRET)
                        .bytes())
                .isNotEqualTo(new PeerHandshake("one", "two", nonce, nonce, seenByTwo)
                        .callerProof(SECRET)
                        .bytes());
    }

    @Test
    void usesNewCertificatesWithoutARestart() throws IOException {
        TlsFiles ones = authority.issue("one");
        TlsFiles twos = authority.issue("two").withCheckInterval(Duration.ofMillis(200));
        TlsFiles next = TestAuthority.in(folder, "next").issue("next");
        PeerConnections one = calls(ones, twos);
        await().until(() -> one.isLinked("two"));
        Files.copy(next.trust(), twos.trust(), StandardCopyOption.REPLACE_EXISTING);
        PeerConnections three = node(new CountingMeters(), new TlsFiles(next.certificate(), next.key(), twos.trust()));
        three.bind("three");
        FakeNodes viewOfThree = new FakeNodes("three");
        viewOfThree.add("two", view.living().get(0).peerAddress(), 1);
        three.follow(viewOfThree);
        Files.copy(next.key(), twos.key(), StandardCopyOption.REPLACE_EXISTING);
        Files.copy(next.certificate(), twos.certificate(), StandardCopyOption.REPLACE_EXISTING);

        await().atMost(Duration.ofSeconds(40)).until(() -> three.isLinked("two"));
        assertThat(one.isLinked("two"))
                .as("connections that stand are left alone")
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true", "false,false"})
    void acceptsTheOtherSecretAndOptionalTlsDuringAChange(boolean callerHasTls, boolean calledHasTls) throws Exception {
        TlsFiles files = authority.issue("two");
        PeerSettings changed = new PeerSettings(
                        "127.0.0.1", 0, "127.0.0.1", "the new secret", calledHasTls ? files : null)
                .with(new AlsoAccepted(SECRET, files));
        PeerConnections two = new PeerConnections(Host.system(), Network.system(), changed, meters2);
        open.add(two);
        two.serve(Service.TAKEOVER, (caller, request) -> CompletableFuture.completedStage(Payload.ofUtf8(caller)));
        PeerConnections one = node(meters, callerHasTls ? authority.issue("one") : null);
        one.bind("one");
        view.add("two", two.bind("two"), 1);
        one.follow(view);

        await().until(() -> one.isLinked("two"));
        assertThat(one.ask("two", Service.TAKEOVER, Payload.EMPTY)
                        .toCompletableFuture()
                        .get()
                        .utf8())
                .isEqualTo("one");
    }

    @Test
    void namesAnInvalidFile() {
        TlsFiles files = authority.issue("one");

        assertThatThrownBy(() -> node(meters, new TlsFiles(files.key(), files.key(), files.trust())))
                .isInstanceOf(GatewayException.class)
                .hasMessageContaining(files.key().toString());
    }
}
