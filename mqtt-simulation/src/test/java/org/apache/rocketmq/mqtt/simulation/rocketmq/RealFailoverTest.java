// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.rocketmq;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

@Tag("slow")
final class RealFailoverTest extends FailoverContract {
    @Override
    Servers start(Path folder) throws IOException {
        return new RealServers(SETUP, folder);
    }
}
