// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import java.net.URI;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.state.Bridge;
import org.apache.rocketmq.mqtt.cs.Network;

/** The real {@link RemoteClient}. Safe for any thread. */
public final class SocketClient implements RemoteClient {
    private static final int MOST_SERVERS = 1_000;

    final Host host;
    final Network network;

    /** Larger messages are dropped. */
    final int maxPacketSize;

    /** If one of these closes a connection without an answer, the version of MQTT is not the reason. */
    private final Set<URI> withMqtt5 = ConcurrentHashMap.newKeySet();

    public SocketClient(Host host, Network network, int maxPacketSize) {
        this.host = host;
        this.network = network;
        this.maxPacketSize = maxPacketSize;
    }

    @Override
    public Connection connect(URI url, Bridge bridge, Purpose purpose, Listener listener) {
        SocketConnection connection = new SocketConnection(this, url, bridge, purpose, listener);
        connection.open();
        return connection;
    }

    boolean hadMqtt5(URI url) {
        return withMqtt5.contains(url);
    }

    void hasMqtt5(URI url) {
        if (withMqtt5.size() >= MOST_SERVERS) {
            withMqtt5.clear();
        }
        withMqtt5.add(url);
    }
}
