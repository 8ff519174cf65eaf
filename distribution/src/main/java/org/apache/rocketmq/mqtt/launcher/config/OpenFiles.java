// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.Optional;

/**
 * How many connections the limit of open files allows. Above it, the server cannot even refuse a connection.
 *
 * @param limit of this process
 */
record OpenFiles(long limit) {

    /** For libraries, logs and sockets of a gateway without clients. */
    private static final int OWN = 150;
    /** For metadata files, brokers and other gateways. */
    private static final int GROWTH = 350;

    static OpenFiles ofProcess() {
        return new OpenFiles(
                ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                        ? unix.getMaxFileDescriptorCount()
                        : Long.MAX_VALUE);
    }

    /** The number of connections that are possible, up to the wanted number. */
    int connections(int wanted) {
        long free = Math.max(limit - OWN, 2);
        return (int) Math.min(wanted, free - Math.min(free / 2, GROWTH));
    }

    /** @param needed number of connections from which on there is no warning; at most the wanted number */
    Optional<String> warning(int wanted, int needed) {
        int possible = connections(wanted);
        return possible >= needed
                ? Optional.empty()
                : Optional.of("maxConn: " + wanted + ", but this process may open " + limit + " files: it takes "
                        + possible + " connections (expected: ulimit -n " + ((long) wanted + OWN + GROWTH)
                        + ", in a systemd unit LimitNOFILE, or a smaller maxConn)");
    }
}
