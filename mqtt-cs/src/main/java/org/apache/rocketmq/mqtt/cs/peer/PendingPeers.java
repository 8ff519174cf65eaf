// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.peer;

import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.host.FairShares;

/**
 * The incoming connections: those that have not completed the handshake, and one from each gateway. If too many are
 * pending, closes the oldest one of the address that has most of them. A gateway completes the handshake at once, so
 * connections of other hosts cannot keep it out. Event loop only.
 */
public final class PendingPeers {

    static final int MAX_PENDING = 64;

    private final Consumer<String> onCrowded;
    private final Set<Channel> pending = new LinkedHashSet<>();
    /** The connection of each gateway, by name. */
    private final Map<String, Channel> accepted = new HashMap<>();

    /** @param onCrowded gets the address of each connection that is closed to make room */
    public PendingPeers(Consumer<String> onCrowded) {
        this.onCrowded = onCrowded;
    }

    @SuppressWarnings("FutureReturnValueIgnored")
    public void add(Channel channel) {
        pending.add(channel);
        // If we refused the new connection, idle connections of one host could keep all gateways out. If we closed the
        // oldest of all, that host could end the handshake of a distant gateway.
        // (UntrustedPeersTest#acceptsAGatewayBesideManyStrangers)
        // (UntrustedPeersTest#manyConnectionsOfOneHostDoNotCloseThoseOfAnother)
        if (pending.size() > MAX_PENDING) {
            Channel closed =
                    FairShares.largest(pending, PendingPeers::addressOf).get(0);
            pending.remove(closed);
            onCrowded.accept(addressOf(closed));
            closed.close();
        }
    }

    private static String addressOf(Channel channel) {
        return channel.remoteAddress() instanceof InetSocketAddress remote ? remote.getHostString() : "closed";
    }

    public void remove(Channel channel) {
        pending.remove(channel);
        // By channel and not by name: a gateway's old connection ends after its new connection has taken the name.
        // (PeerServerHandlerTest#eachNewConnectionOfAGatewayClosesTheOneBefore)
        accepted.values().remove(channel);
    }

    /**
     * The handshake is complete. A gateway connects again only after it has given up its previous connection, so that
     * connection is closed. A request that is still on its way there could otherwise arrive after later requests.
     * See {@code PeerConnectionsTest#aNewConnectionOfAGatewayReplacesTheOldOne}.
     */
    @SuppressWarnings("FutureReturnValueIgnored")
    void accept(String caller, Channel channel) {
        pending.remove(channel);
        Channel previous = accepted.put(caller, channel);
        if (previous != null) {
            previous.close();
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored")
    void closeAll() {
        List.copyOf(pending).forEach(Channel::close);
        List.copyOf(accepted.values()).forEach(Channel::close);
    }
}
