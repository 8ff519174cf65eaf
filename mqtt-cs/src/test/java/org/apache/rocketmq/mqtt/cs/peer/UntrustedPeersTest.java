// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.Peers.Service;
import org.apache.rocketmq.mqtt.cs.Network;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Connections from a host that does not know the cluster secret. */
final class UntrustedPeersTest {

    private static final String SECRET = "a secret of the cluster";

    private final CountingMeters meters = new CountingMeters();
    private final AtomicInteger served = new AtomicInteger();
    private final List<AutoCloseable> open = new ArrayList<>();
    private String address;

    @BeforeEach
    void bind() {
        PeerSettings settings = new PeerSettings(
                "0.0.0.0",
                0,
                "127.0.0.1",
                SECRET,
                Duration.ofSeconds(1),
                Duration.ofSeconds(20),
                Duration.ofSeconds(20),
                null,
                Duration.ofSeconds(20),
                AlsoAccepted.NOTHING);
        PeerConnections node = new PeerConnections(Host.system(), Network.system(), settings, meters);
        node.serve(Service.TAKEOVER, (caller, request) -> {
            served.incrementAndGet();
            return CompletableFuture.completedStage(request);
        });
        open.add(node);
        address = node.bind("one");
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
    }

    private RawPeer connect(String from) throws IOException {
        RawPeer peer = new RawPeer(from, address);
        open.add(peer);
        return peer;
    }

    private RawPeer connect() throws IOException {
        return connect("127.0.0.1");
    }

    private void assertRejected(RawPeer peer, String reason) throws IOException {
        assertThat(peer.isClosed()).isTrue();
        assertThat(meters.count("mqtt_peer_rejected", "reason", reason)).isPositive();
        assertThat(served).hasValue(0);
    }

    @Test
    void sendsNothingDerivedFromTheSecretToAStranger() throws IOException {
        RawPeer peer = connect().sendHello("two", "one");

        assertThat(peer.receive()).isInstanceOf(PeerFrame.Challenge.class);
        peer.send(new PeerFrame.Proof(Payload.of(new byte[PeerFrame.PROOF_BYTES])));
        assertThat(peer.receive()).isEqualTo(new PeerFrame.Refused(PeerMeters.Rejection.SECRET));
        assertRejected(peer, "secret");
    }

    @Test
    void usesANewNonceForEachConnection() throws IOException {
        PeerFrame first = connect().sendHello("two", "one").receive();
        PeerFrame second = connect().sendHello("two", "one").receive();

        assertThat(((PeerFrame.Challenge) first).nonce().bytes())
                .isNotEqualTo(((PeerFrame.Challenge) second).nonce().bytes());
    }

    @Test
    void refusesTheProofOfAnotherName() throws IOException {
        RawPeer peer = connect().sendHello("two", "one");
        PeerFrame.Challenge challenge = (PeerFrame.Challenge) peer.receive();
        Payload ofThree =
                new PeerHandshake("three", "one", peer.nonce, challenge.nonce(), Payload.EMPTY).callerProof(SECRET);

        peer.send(new PeerFrame.Proof(ofThree));

        assertThat(peer.receive()).isEqualTo(new PeerFrame.Refused(PeerMeters.Rejection.SECRET));
    }

    @Test
    void refusesCallsForAnotherGateway() throws IOException {
        assertThat(connect().sendHello("two", "three").receive())
                .isEqualTo(new PeerFrame.Refused(PeerMeters.Rejection.NAME));
        assertThat(connect().sendHello("one", "one").receive())
                .isEqualTo(new PeerFrame.Refused(PeerMeters.Rejection.NAME));
    }

    @Test
    void refusesSkippedAndRepeatedSteps() throws IOException {
        Payload some = Payload.of(new byte[PeerFrame.PROOF_BYTES]);
        assertRejected(connect().send(new PeerFrame.Proof(some)), "illegible");
        assertRejected(connect().send(new PeerFrame.Welcome(some)), "illegible");
        assertRejected(connect().send(new PeerFrame.Ping()), "illegible");
        RawPeer twice = connect().sendHello("two", "one");
        twice.receive();
        assertRejected(twice.sendHello("two", "one"), "illegible");
        RawPeer early = connect().sendHello("two", "one");
        early.receive();
        assertRejected(early.send(new PeerFrame.Request(Service.TAKEOVER.number(), 0, some)), "illegible");
    }

    /** The limit is 1 KB until the handshake is complete. */
    @Test
    void refusesLongFramesBeforeTheHandshake() throws IOException {
        assertRejected(connect().send((byte) 0, (byte) 0, (byte) 0x04, (byte) 0x01), "illegible");
        assertRejected(connect().send((byte) 0xFF, (byte) 0xFF, (byte) 0xFF, (byte) 0xFF), "illegible");
        assertRejected(connect().send((byte) 0, (byte) 0, (byte) 0, (byte) 0), "illegible");
    }

    @Test
    void refusesNamesThatCouldForgeLogLines() throws IOException {
        assertRejected(connect().sendHello("two\nERROR all is lost", "one"), "illegible");
        assertRejected(connect().sendHello("two\u2028three", "one"), "illegible");
        assertRejected(connect().sendHello("two three", "one"), "illegible");
        assertRejected(connect().sendHello("", "one"), "illegible");
    }

    /** The gateway completes its handshake slowly. */
    @Test
    void manyConnectionsOfOneHostDoNotCloseThoseOfAnother() throws IOException {
        RawPeer far = connect("127.0.0.2").sendHello("two", "one");
        PeerFrame.Challenge challenge = (PeerFrame.Challenge) far.receive();
        for (int i = 0; i < 3 * PendingPeers.MAX_PENDING; i++) {
            connect("127.0.0.1");
        }
        await().until(() -> meters.count("mqtt_peer_rejected", "reason", "crowded") >= 2 * PendingPeers.MAX_PENDING);

        far.send(new PeerFrame.Proof(
                new PeerHandshake("two", "one", far.nonce, challenge.nonce(), Payload.EMPTY).callerProof(SECRET)));

        assertThat(far.receive()).isInstanceOf(PeerFrame.Welcome.class);
    }

    @Test
    void acceptsAGatewayBesideManyStrangers() throws IOException {
        for (int i = 0; i < PendingPeers.MAX_PENDING; i++) {
            connect();
        }
        RawPeer node = connect();

        node.completeHandshake("two", "one", SECRET);

        assertThat(node.receive()).isInstanceOf(PeerFrame.Welcome.class);
    }
}
