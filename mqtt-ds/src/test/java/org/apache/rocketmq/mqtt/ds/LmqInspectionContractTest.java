// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import org.apache.rocketmq.mqtt.common.kit.InspectionContract;
import org.apache.rocketmq.mqtt.common.kit.StoreContract;
import org.apache.rocketmq.mqtt.common.port.MessageArchive;
import org.apache.rocketmq.mqtt.common.port.StoredQueues;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("any-index")
final class LmqInspectionContractTest extends InspectionContract {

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
    protected StoredQueues inspector() {
        return server.data().inspector();
    }

    @Override
    protected MessageArchive archive() {
        return server.data().archive();
    }
}
