// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.nio.file.Path;
import java.util.Optional;

/**
 * What a cluster consists of.
 *
 * @param diskBytes of a {@link SmallDisk} for the commit log of each broker; 0: they use the work folder
 * @param former the distribution on which gateways and members run until they are upgraded
 */
record Setup(
        int gateways,
        int brokers,
        int furtherGroups,
        Replication replication,
        Wiring wiring,
        long diskBytes,
        Optional<Path> former) {

    static Setup plain(int gateways, int brokers) {
        return new Setup(gateways, brokers, 0, Replication.NONE, Wiring.DIRECT, 0, Optional.empty());
    }
}
