// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.capability;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BrokerFactsTest {

    @ParameterizedTest
    @CsvSource({
        "V5_4_0, combineCQUseRocksdbForLmq=true, true",
        "V5_5_0, combineCQUseRocksdbForLmq=true, false",
        "V5_3_3, combineCQLoadingCQTypes=defaultRocksDB, true",
        "V5_3_4, combineCQLoadingCQTypes=defaultRocksDB, false",
        "V5_3_3, storeType=defaultRocksDB, false"
    })
    void ignoresKeysForRocksDbThatTheReleaseDoesNotUse(String version, String setting, boolean isInFiles) {
        BrokerFacts facts = new BrokerFacts(
                new BrokerFacts.Server("cluster", "broker-a", 0, "10.0.0.1:10911"),
                version,
                BrokerFacts.configuration("rocksdbCQDoubleWriteEnable=true\n" + setting),
                LightQueuePull.ANSWERED,
                "");

        assertThat(facts.keepsLightQueuesInFiles()).isEqualTo(isInFiles);
    }
}
