// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.Optional;
import org.apache.rocketmq.mqtt.common.runtime.HostProcess;

/**
 * How many connections the limit of open files allows. Above it, the server cannot even refuse a connection.
 *
 * @param limit of this process
 * @param ofBroker files that a broker in the same process may need; otherwise 0
 */
record OpenFiles(long limit, long ofBroker) {

    /** For libraries, logs and sockets of a gateway without clients. */
    private static final int OWN = 150;
    /** For metadata files, brokers and other gateways. */
    private static final int GROWTH = 350;

    /** For a broker's commit log, ordinary queues and clients. */
    private static final int BESIDE_LIGHT_QUEUES = 2_000;

    static OpenFiles ofProcess(int lightQueues) {
        return new OpenFiles(
                ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                        ? unix.getMaxFileDescriptorCount()
                        : Long.MAX_VALUE,
                HostProcess.isBroker() ? lightQueues + BESIDE_LIGHT_QUEUES : 0);
    }

    /** The number of connections that are possible, up to the wanted number. */
    int connections(int wanted) {
        long share = Math.max(limit - ofBroker, limit / 8); // a small site needs only few of its light queues
        long free = Math.max(share - OWN, 2);
        return (int) Math.min(wanted, free - Math.min(free / 2, GROWTH));
    }

    /** @param needed number of connections from which on there is no warning; at most the wanted number */
    Optional<String> warning(int wanted, int needed) {
        int possible = connections(wanted);
        return possible >= needed
                ? Optional.empty()
                : Optional.of("maxConn: " + wanted + ", but this process may open " + limit + " files"
                        + (ofBroker == 0 ? "" : ", and its broker needs " + ofBroker + " (maxFileLightQueues)")
                        + ": it takes "
                        + possible + " connections (expected: ulimit -n " + ((long) wanted + OWN + GROWTH + ofBroker)
                        + ", in a systemd unit LimitNOFILE, or a smaller maxConn)");
    }
}
