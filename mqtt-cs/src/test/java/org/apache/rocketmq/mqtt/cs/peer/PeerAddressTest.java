// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.Peers.Service;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.Network;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The addresses that gateways bind, advertise and call. */
class PeerAddressTest {

    private static final String SECRET = "a secret";

    private final CountingMeters meters = new CountingMeters();
    private final FakeNodes view = new FakeNodes("one");
    private final List<PeerConnections> open = new ArrayList<>();

    private PeerConnections node() {
        return node(0);
    }

    private PeerConnections node(int port) {
        PeerConnections node = new PeerConnections(
                Host.system(),
                Network.system(),
                new PeerSettings("127.0.0.1", port, "127.0.0.1", SECRET, null),
                meters);
        open.add(node);
        return node;
    }

    private static int port(String address) {
        return PeerAddress.parse(address, 0).port();
    }

    private static void assertUnreachable(CompletionStage<Payload> answer) {
        assertThatThrownBy(() -> answer.toCompletableFuture().join()).hasMessageContaining("cannot be reached");
    }

    @AfterEach
    void close() {
        open.forEach(PeerConnections::close);
    }

    @Test
    void doesNotConnectToItselfOrWithoutAValidAddress() {
        PeerConnections one = node();
        view.add("one", one.bind("one"), 1);
        view.add("two", "", 1);
        view.add("three", "nonsense", 1);
        one.follow(view);

        assertUnreachable(one.ask("two", Service.TAKEOVER, Payload.EMPTY));
        assertUnreachable(one.ask("three", Service.TAKEOVER, Payload.EMPTY));
        assertUnreachable(one.ask("one", Service.TAKEOVER, Payload.EMPTY));
    }

    @Test
    void resolvesHostNames() {
        PeerConnections one = node();
        PeerConnections two = node();
        one.bind("one");
        view.add("two", "localhost:" + port(two.bind("two")), 1);
        one.follow(view);

        await().until(() -> one.isLinked("two"));
    }

    @Test
    void doesNotAdvertiseTheWildcardAddress() {
        PeerConnections node = new PeerConnections(
                Host.system(), Network.system(), new PeerSettings("0.0.0.0", 0, "gateway-2", SECRET, null), meters);
        open.add(node);

        assertThat(node.bind("two")).matches("gateway-2:\\d+");
    }

    @Test
    void namesAPortThatIsInUse() {
        String address = node().bind("one");

        assertThatThrownBy(() -> node(port(address)).bind("two"))
                .isInstanceOf(GatewayException.class)
                .hasMessageContaining("127.0.0.1:" + port(address));
    }

    @Test
    void hidesTheSecret() {
        assertThat(new PeerSettings("", 0, "[::1]:7001", SECRET, null).toString())
                .doesNotContain(SECRET);
    }

    @Test
    void refusesACallForAnotherName() {
        PeerConnections one = node();
        PeerConnections two = node();
        one.bind("one");
        view.add("three", two.bind("two"), 1);
        one.follow(view);

        await().until(() -> meters.count("mqtt_peer_rejected", "reason", "name") > 0);
        assertThat(one.isLinked("three")).isFalse();
    }
}
