// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import java.net.URI;
import org.apache.rocketmq.mqtt.common.internal.Bridge;
import org.apache.rocketmq.mqtt.common.internal.Host;

/**
 * The real {@link RemoteClient}.
 *
 * @param maxPacketSize larger messages are dropped
 */
public record HiveMqClient(Host host, int maxPacketSize) implements RemoteClient {
    @Override
    public Connection connect(URI url, Bridge bridge, Purpose purpose, Listener listener) {
        HiveMqConnection connection = new HiveMqConnection(host, bridge, listener, purpose == Purpose.RETAINED);
        connection.open(url, maxPacketSize);
        return connection;
    }
}
