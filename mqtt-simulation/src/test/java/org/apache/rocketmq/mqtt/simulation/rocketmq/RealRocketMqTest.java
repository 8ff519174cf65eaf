// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.rocketmq;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** The contract with the releases of RocketMQ. */
class RealRocketMqTest {
    @Nested
    @Tag("slow")
    class Version4 extends RocketMqContract {
        Version4() {
            super(Flavour.V4_9, false);
        }

        @Override
        Servers start(Path folder) throws IOException {
            return new RealServers(setup, folder);
        }
    }

    @Nested
    class Version5 extends RocketMqContract {
        Version5() {
            super(Flavour.V5_5_1, false);
        }

        @Override
        Servers start(Path folder) throws IOException {
            return new RealServers(setup, folder);
        }
    }

    @Nested
    @Tag("slow")
    class Version5WithRocksDb extends RocketMqContract {
        Version5WithRocksDb() {
            super(Flavour.V5_5_1, true);
        }

        @Override
        Servers start(Path folder) throws IOException {
            return new RealServers(setup, folder);
        }
    }
}
