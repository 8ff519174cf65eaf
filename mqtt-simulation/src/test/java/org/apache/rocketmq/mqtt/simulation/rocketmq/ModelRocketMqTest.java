// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.rocketmq;

import java.nio.file.Path;
import org.junit.jupiter.api.Nested;

/** The contract with the model. */
class ModelRocketMqTest {
    @Nested
    class Version4 extends RocketMqContract {
        Version4() {
            super(Flavour.V4_9, false);
        }

        @Override
        Servers start(Path folder) {
            return new ModelServers(setup);
        }
    }

    @Nested
    class Version5 extends RocketMqContract {
        Version5() {
            super(Flavour.V5, false);
        }

        @Override
        Servers start(Path folder) {
            return new ModelServers(setup);
        }
    }

    @Nested
    class Version551 extends RocketMqContract {
        Version551() {
            super(Flavour.V5_5_1, false);
        }

        @Override
        Servers start(Path folder) {
            return new ModelServers(setup);
        }
    }

    @Nested
    class Version5WithRocksDb extends RocketMqContract {
        Version5WithRocksDb() {
            super(Flavour.V5, true);
        }

        @Override
        Servers start(Path folder) {
            return new ModelServers(setup);
        }
    }
}
