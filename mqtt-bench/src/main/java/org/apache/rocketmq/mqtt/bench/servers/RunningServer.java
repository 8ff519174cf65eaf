// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.bench.servers.Launcher.Endpoint;

/** A server of the comparison that accepts clients until it is closed. */
record RunningServer(Column column, Processes processes, Endpoint endpoint) implements AutoCloseable {

    /** By which scenarios find the server and its processes. Each scenario knows only some of the names. */
    Map<String, String> arguments() {
        Map<String, String> arguments = new HashMap<>(endpoint.arguments());
        arguments.put("pid", join(endpoint.pids().stream()));
        if (column.server().usesRocketMq()) {
            Stream<Long> all = processes.all().stream().map(ProcessHandle::pid);
            arguments.put("broker-pid", join(all.filter(pid -> !endpoint.pids().contains(pid))));
        }
        return arguments;
    }

    private static String join(Stream<Long> pids) {
        return pids.map(String::valueOf).collect(Collectors.joining(","));
    }

    @Override
    public void close() throws IOException {
        processes.close();
    }
}
