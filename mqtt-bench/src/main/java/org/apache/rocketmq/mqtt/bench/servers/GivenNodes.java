// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.bench.faults.Wait;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Options.UsageException;
import org.apache.rocketmq.mqtt.bench.load.ServerFigures;
import org.apache.rocketmq.mqtt.bench.load.Shell;

/** Nodes that the user has started, and the user's commands that kill and start them. */
final class GivenNodes implements FleetServers {
    private static final Pattern ADDRESS = Pattern.compile("(.+):(\\d{1,5})");
    private static final int LAST_PORT = 65_535;

    private final Options options;
    private final List<Node> nodes = new ArrayList<>();

    GivenNodes(Options options) throws UsageException {
        this.options = options;
        for (String name : List.of("server", "gateways", "nodes", "heap", "rocketmq")) {
            if (!options.hasDefaultValue(name)) {
                throw new UsageException("--" + name + ": not with --addresses, whose nodes run already");
            }
        }
        for (String name : List.of("kill-command", "start-command")) {
            if (options.on("kill") == options.get(name).isEmpty()) {
                throw new UsageException(
                        "--kill and --" + name + ": only one is given (expected with --addresses: both or none)");
            }
        }
        for (String address : options.list("addresses")) {
            Matcher parts = ADDRESS.matcher(address);
            if (!parts.matches() || Integer.parseInt(parts.group(2)) > LAST_PORT) {
                throw new UsageException("--addresses: " + address + " (expected: host:port)");
            }
            nodes.add(new Node(
                    "node-" + (nodes.size() + 1),
                    new InetSocketAddress(parts.group(1), Integer.parseInt(parts.group(2))),
                    new ServerFigures(null, Pattern.compile(""), 0)));
        }
    }

    @Override
    public List<Node> nodes() {
        return List.copyOf(nodes);
    }

    @Override
    public Optional<String> nameServer() {
        return Optional.of(options.get("namesrv")).filter(address -> !address.isEmpty());
    }

    @Override
    public boolean areGateways() {
        return true;
    }

    @Override
    public boolean haveFigures() {
        return false;
    }

    @Override
    public Duration processorTime() {
        return Duration.ZERO;
    }

    @Override
    public void requireAlive() {
        // The devices report a node that ends.
    }

    @Override
    public void kill(int node) throws IOException, InterruptedException {
        run("kill-command", node);
        InetSocketAddress address = nodes.get(node).address();
        Wait.until(address + " refuses connections after --kill-command", () -> !Processes.accepts(address));
    }

    @Override
    public void restart(int node) throws IOException, InterruptedException {
        run("start-command", node);
        InetSocketAddress address = nodes.get(node).address();
        Wait.within(
                Processes.START_SECONDS,
                address + " accepts connections after --start-command",
                1,
                () -> Processes.accepts(address));
    }

    private void run(String command, int node) throws IOException, InterruptedException {
        Shell.run(options.get(command)
                .replace("%d", Integer.toString(node + 1))
                .replace("%h", nodes.get(node).address().getHostString()));
    }

    @Override
    public void close() {
        // The nodes belong to the user.
    }
}
