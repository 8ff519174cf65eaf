// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Starts one kind of server without data, on free ports of 127.0.0.1. */
@FunctionalInterface
interface Launcher {

    /** Returns when clients can connect. */
    Endpoint start(Processes processes) throws IOException;

    /**
     * A server that runs.
     *
     * @param port for MQTT, or of the name server
     * @param pids of the processes that do the work of an MQTT server, without RocketMQ; none for a name server
     * @param arguments by which the clients of a scenario find it, by their names
     */
    record Endpoint(int port, List<Long> pids, Map<String, String> arguments) {

        Endpoint(int port, long pid) {
            this(port, List.of(pid), Map.of("port", "" + port));
        }

        static Endpoint ofNameServer(int port) {
            return new Endpoint(port, List.of(), Map.of("namesrv", "127.0.0.1:" + port));
        }

        Endpoint with(String name, String value) {
            Map<String, String> all = new HashMap<>(arguments);
            all.put(name, value);
            return new Endpoint(port, pids, all);
        }

        boolean speaksMqtt() {
            return !pids.isEmpty();
        }
    }
}
