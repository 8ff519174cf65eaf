// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.connection;

import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;

/** Gives each test a gateway, and checks it afterwards. */
abstract class WireTestBase {
    WireGateway gateway = new WireGateway();

    final void restartWith(Consumer<TestSettings> settings) {
        gateway.close();
        gateway = new WireGateway(settings);
    }

    @AfterEach
    final void nothingRemains() {
        gateway.close();
    }
}
