// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import java.io.IOException;
import org.apache.rocketmq.mqtt.bench.servers.Launcher.Endpoint;

/** A server of the comparison that accepts clients until it is closed. */
record RunningServer(Column column, Processes processes, Endpoint endpoint) implements AutoCloseable {

    @Override
    public void close() throws IOException {
        processes.close();
    }
}
