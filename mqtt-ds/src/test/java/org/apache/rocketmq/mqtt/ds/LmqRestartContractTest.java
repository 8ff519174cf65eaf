// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import org.apache.rocketmq.mqtt.common.kit.RestartContract;
import org.apache.rocketmq.mqtt.common.kit.StoreContract;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("any-index")
final class LmqRestartContractTest extends RestartContract {

    private static TestDataServer server;

    @BeforeAll
    static void start() {
        server = new TestDataServer();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Override
    protected StoreContract.Subject subject() {
        return server.subject();
    }

    @Override
    protected void restart() {
        server.restart();
    }
}
