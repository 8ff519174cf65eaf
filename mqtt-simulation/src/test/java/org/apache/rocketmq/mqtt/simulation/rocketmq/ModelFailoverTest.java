// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.rocketmq;

import java.nio.file.Path;

final class ModelFailoverTest extends FailoverContract {
    @Override
    Servers start(Path folder) {
        return new ModelServers(SETUP);
    }
}
