// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.PooledByteBufAllocator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.Network;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.front.Front;
import org.apache.rocketmq.mqtt.cs.front.FrontSettings;

/** Servers on free ports of 127.0.0.1, with the other modules in memory. Nothing may remain when they are closed. */
final class Servers {

    final FakePorts fakes = new FakePorts();
    private final List<AutoCloseable> open = new ArrayList<>();
    private final long memoryBefore = PooledByteBufAllocator.DEFAULT.pinnedDirectMemory();

    MqttServer start(TestSettings settings) {
        TestServer server = new TestServer(
                settings.with(s -> {
                            s.listeners = List.of(Listener.tcp("mqtt", "127.0.0.1", 0));
                            s.eventLoops = 2;
                        })
                        .build(),
                fakes.ports());
        server.start();
        return with(server).mqtt;
    }

    /** Connects a client. */
    RawClient client(MqttServer server, String clientId) throws IOException {
        return with(RawClient.connected(server.address(), clientId));
    }

    /** Opens a connection without sending anything. */
    RawClient openConnection(MqttServer server) throws IOException {
        return with(new RawClient(server.address()));
    }

    /** Closes the resource at the end of the test. */
    <T extends AutoCloseable> T with(T opened) {
        open.add(opened);
        return opened;
    }

    /** Returns the growth of buffer memory in bytes. */
    long memory() {
        return PooledByteBufAllocator.DEFAULT.pinnedDirectMemory() - memoryBefore;
    }

    long connections() {
        return fakes.meters.gauge("mqtt_connections_open");
    }

    long pending() {
        return fakes.meters.gauge("mqtt_connects_pending");
    }

    void close() throws Exception {
        for (int i = open.size() - 1; i >= 0; i--) {
            open.get(i).close();
        }
        await().until(() -> connections() == 0 && pending() == 0);
        await().until(() -> memory() <= 0);
        assertThat(fakes.routes.isEmpty()).isTrue();
        assertThat(fakes.metadata.size()).isZero();
        assertThat(fakes.store.watchedQueues()).isZero();
        assertThat(fakes.meters.gauge("mqtt_connections")).isZero();
    }

    /** The caller closes it. */
    static Front startFront(FrontSettings settings, Meters meters) {
        Front front = new Front(Host.system(), Network.system(), settings, meters);
        front.start();
        return front;
    }
}
