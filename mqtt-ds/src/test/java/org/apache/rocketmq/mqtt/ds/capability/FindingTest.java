// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.capability;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.rocketmq.mqtt.ds.capability.Finding.Severity;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.event.Level;

final class FindingTest {

    @ParameterizedTest
    @CsvSource({
        "enablePropertyFilter, ADVICE, INFO",
        "allAckInSyncStateSet, ADVICE, WARN",
        "waitForSlave, LOSES, ERROR",
        "enableLmq, NO_LIGHT_QUEUES, ERROR"
    })
    void warnsOnlyIfMessagesAreAtRisk(String key, Severity severity, Level level) {
        BrokerFacts.Server server = new BrokerFacts.Server("cluster", "broker-a", 0L, "127.0.0.1:1");

        assertThat(new Finding(server, key, "false", "true", severity, "").level())
                .isEqualTo(level);
    }
}
