// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import org.apache.rocketmq.mqtt.common.kit.ResumptionContract;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("any-index")
final class LmqResumptionContractTest extends ResumptionContract {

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
    protected Subject subject() {
        return server.subject();
    }
}
