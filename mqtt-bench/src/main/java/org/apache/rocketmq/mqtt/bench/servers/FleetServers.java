// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Options.UsageException;
import org.apache.rocketmq.mqtt.bench.load.ServerFigures;

/** The servers of a mixed fleet. One thread at a time uses them; any thread may ask for the nodes. */
public interface FleetServers extends AutoCloseable {
    /** A process that speaks MQTT. */
    record Node(String name, InetSocketAddress address, ServerFigures figures) {}

    /** Returns when clients can connect. The logs of servers that it starts stay in a new folder in {@code work}. */
    static FleetServers start(Options options, Path work) throws IOException, UsageException {
        if (options.get("user").isEmpty() != options.get("password").isEmpty()) {
            throw new UsageException("--user and --password: only one is given (expected: both or none)");
        }
        return options.get("addresses").isEmpty() ? StartedServers.start(options, work) : new GivenNodes(options);
    }

    List<Node> nodes();

    /** Empty if the backend uses only MQTT. */
    Optional<String> nameServer();

    boolean areGateways();

    /** Whether the processes and metrics of the nodes are known. */
    boolean haveFigures();

    /** Of all known processes since their start. */
    Duration processorTime();

    /** @throws IOException if a process has ended that was not killed */
    void requireAlive() throws IOException;

    /** Returns when the node with this index is dead. */
    void kill(int node) throws IOException, InterruptedException;

    /** Returns when the killed node is ready again. */
    void restart(int node) throws IOException, InterruptedException;

    @Override
    void close() throws IOException;
}
