// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.rocketmq.mqtt.ds.capability.BrokerFacts;
import org.apache.rocketmq.mqtt.ds.capability.LightQueuePull;
import org.apache.rocketmq.mqtt.ds.capability.Requirement;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class BrokerStepsTest {

    private static final String FIT =
            "enableLmq=true enableMultiDispatch=true enablePropertyFilter=true messageIndexEnable=true ";

    private static BrokerFacts master(String settings) {
        return new BrokerFacts(
                new BrokerFacts.Server("cluster", "broker-a", 0, "10.0.0.1:10911"),
                "V5_5_0",
                BrokerFacts.configuration((FIT + settings).replace(' ', '\n')),
                LightQueuePull.ANSWERED,
                "");
    }

    private static List<String> lines(BrokerFacts facts) {
        return BrokerSteps.settings(facts, Requirement.checkAll(facts), "names")
                .map(Report.Step::lines)
                .orElse(List.of());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "brokerPermission=4",
                "indexFileReadEnable=false",
                "duplicationEnable=true",
                "enableDLegerCommitLog=true",
                "fileReservedTime=1"
            })
    void printsNoCommandThatCouldHarmOtherApplications(String setting) {
        assertThat(Requirement.checkAll(master(setting))).hasSize(1);
        assertThat(lines(master(setting))).isEmpty();
    }

    @Test
    void opensAClosedBrokerOnlyForReading() {
        assertThat(lines(master("brokerPermission=0"))).contains("  brokerPermission=4");
    }

    @Test
    void namesTheCostOfMoreLightQueues() {
        assertThat(lines(master("enableLmqQuota=true maxLmqConsumeQueueNum=20000")))
                .contains("  maxLmqConsumeQueueNum=2000000")
                .anyMatch(line -> line.contains("vm.max_map_count"));
    }
}
