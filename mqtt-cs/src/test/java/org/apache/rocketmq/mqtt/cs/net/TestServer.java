// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.net;

import java.net.InetSocketAddress;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.port.DevicePorts;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.Network;
import org.apache.rocketmq.mqtt.cs.Ports;
import org.apache.rocketmq.mqtt.cs.access.AutoSubscriptions;

/** An {@link MqttServer} on real sockets, with event loops of its own. */
public final class TestServer implements AutoCloseable {
    public final MqttServer mqtt;
    private final ClientLoops loops;

    public TestServer(ConnectSettings settings, Ports ports) {
        this(settings, ports, DevicePorts.NONE);
    }

    TestServer(ConnectSettings settings, Ports ports, DevicePorts devices) {
        loops = new ClientLoops(Host.system(), Network.system(), settings);
        mqtt = new MqttServer(settings, ports, loops, devices, AutoSubscriptions.NONE);
    }

    public void start() {
        mqtt.start();
    }

    public InetSocketAddress address() {
        return mqtt.address();
    }

    @Override
    public void close() {
        try (loops) {
            mqtt.close();
        }
    }
}
