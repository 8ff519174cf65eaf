// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.member.MetaMember;

/** Nodes with a short lease, served by one member in this process. */
final class TestNodes implements AutoCloseable {

    private static final MetaSettings.Timing TIMING =
            new MetaSettings.Timing(Duration.ofDays(1), Duration.ofSeconds(4), Duration.ZERO, 100_000);

    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private record Running(Metadata node, ThreadScheduler scheduler) {
        void close() throws IOException {
            node.close();
            scheduler.close();
        }
    }

    private final MetaMember member;
    private final Map<String, Running> running = new HashMap<>();

    TestNodes(Path directory) throws IOException, InterruptedException {
        member = new MetaMember(MetaSettings.alone(directory).with(TIMING), Host.system());
        member.start(PATIENCE);
    }

    Metadata join(String name) throws IOException, InterruptedException {
        ThreadScheduler scheduler = new ThreadScheduler("test-" + name);
        Metadata node = new Metadata(
                null,
                new LocalTransport(member),
                name,
                name + ".invalid:7001",
                TIMING,
                new CountingMeters(),
                scheduler,
                Host.system());
        running.put(name, new Running(node, scheduler));
        node.start(PATIENCE);
        return node;
    }

    /** Stops all requests of the node. */
    void die(String name) throws IOException {
        Running dead = running.remove(name);
        if (dead != null) {
            dead.close();
        }
    }

    @Override
    public void close() throws IOException {
        for (String name : List.copyOf(running.keySet())) {
            die(name);
        }
        member.close();
    }
}
