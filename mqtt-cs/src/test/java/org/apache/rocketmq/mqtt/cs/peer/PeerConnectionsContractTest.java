// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.peer;

import static org.awaitility.Awaitility.await;

import java.util.HashMap;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.common.port.Peers.Handler;
import org.apache.rocketmq.mqtt.common.port.Peers.Service;
import org.apache.rocketmq.mqtt.common.port.PeersContract;
import org.apache.rocketmq.mqtt.cs.Network;
import org.junit.jupiter.api.AfterEach;

/** Tests {@link PeerConnections} with the contract of {@link Peers}. */
class PeerConnectionsContractTest extends PeersContract {

    private final Map<String, PeerConnections> nodes = new HashMap<>();
    private final Map<String, String> addresses = new HashMap<>();
    private final Map<String, FakeNodes> views = new HashMap<>();

    @Override
    protected Peers join(String name, Handler takeovers) {
        PeerConnections node = new PeerConnections(
                Host.system(),
                Network.system(),
                new PeerSettings("127.0.0.1", 0, "127.0.0.1", "a secret", null),
                new CountingMeters());
        node.serve(Service.TAKEOVER, takeovers);
        String address = node.bind(name);
        FakeNodes view = new FakeNodes(name);
        nodes.put(name, node);
        views.put(name, view);
        addresses.put(name, address);
        views.values().forEach(each -> addresses.forEach((other, where) -> each.add(other, where, 1)));
        node.follow(view);
        return node;
    }

    @Override
    protected void cut(String one, String other) {
        view(one).add(other, "", 1);
        view(other).add(one, "", 1);
        await().until(() -> !node(one).isLinked(other) && !node(other).isLinked(one));
    }

    @Override
    protected void mend(String one, String other) {
        view(one).add(other, addresses.getOrDefault(other, ""), 1);
        view(other).add(one, addresses.getOrDefault(one, ""), 1);
    }

    @Override
    protected void awaitLink(Peers from, String to) {
        await().until(() -> from.isLinked(to));
    }

    private FakeNodes view(String name) {
        return views.computeIfAbsent(name, FakeNodes::new);
    }

    private PeerConnections node(String name) {
        PeerConnections node = nodes.get(name);
        if (node == null) {
            throw new IllegalArgumentException("node: " + name);
        }
        return node;
    }

    @AfterEach
    void close() {
        nodes.values().forEach(PeerConnections::close);
    }
}
