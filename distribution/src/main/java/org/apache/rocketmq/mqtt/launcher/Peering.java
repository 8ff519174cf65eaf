// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.net.InetSocketAddress;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.NoPeers;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.Network;
import org.apache.rocketmq.mqtt.cs.peer.PeerConnections;
import org.apache.rocketmq.mqtt.cs.peer.PeerSettings;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.apache.rocketmq.mqtt.launcher.process.StartException;
import org.jspecify.annotations.Nullable;

/** The connections to the other gateways of a cluster, if there is one. Only the launcher thread uses it. */
final class Peering implements AutoCloseable {

    private final Settings settings;
    private final @Nullable PeerConnections links;

    Peering(Settings settings, Meters meters, Host host, Network network) {
        this.settings = settings;
        this.links = settings.peers() // a node creates this after the members have answered
                .map(set -> settings.metadata()
                        .nodes()
                        .map(nodes -> nodes.withCurrentAddress(set))
                        .orElse(set))
                .map(set -> new PeerConnections(host, network, set, meters))
                .orElse(null);
        if (links == null) { // dashboards expect this metric also from a single gateway
            var _ = meters.counter("mqtt_peer_requests");
        }
    }

    /**
     * Starts to listen.
     *
     * @return {@code host:port} for other gateways; empty without a cluster
     * @throws StartException with the setting to change, if the address cannot be bound
     */
    String bind(String node) {
        try {
            return links == null ? "" : links.bind(node);
        } catch (GatewayException e) {
            PeerSettings set = settings.peers().orElseThrow();
            throw StartException.isUnbound(e)
                    ? StartException.unbound(settings.listen(), new InetSocketAddress(set.host(), set.port()), e)
                    : e;
        }
    }

    /** Connects to the other gateways from now on. */
    void follow(Nodes nodes) {
        if (links != null) {
            links.follow(nodes);
        }
    }

    Peers peers() {
        return links == null ? new NoPeers() : links;
    }

    @Override
    public void close() {
        if (links != null) {
            links.close();
        }
    }
}
