// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.capability;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.ds.capability.Finding.Severity;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequirementTest {

    private static final String FIT = """
            enableLmq=true
            enableMultiDispatch=true
            enablePropertyFilter=true
            messageIndexEnable=true
            maxLmqConsumeQueueNum=2000000
            brokerPermission=6
            slaveReadEnable=true
            """;

    private static BrokerFacts facts(long id, String version, String settings, LightQueuePull pull) {
        BrokerFacts.Server server = new BrokerFacts.Server("DefaultCluster", "broker-a", id, "10.0.0.1:10911");
        Map<String, String> configuration = new HashMap<>(BrokerFacts.configuration(FIT));
        configuration.putAll(BrokerFacts.configuration(settings));
        return new BrokerFacts(server, version, configuration, pull, "");
    }

    private static List<Finding> check(String version, String settings) {
        return Requirement.checkAll(facts(0, version, settings, LightQueuePull.ANSWERED));
    }

    @ParameterizedTest
    @CsvSource({
        "V5_5_0, metricsExporterType=PROM metricsOtelCardinalityLimit=250, metricsOtelCardinalityLimit=250",
        "V5_5_0, metricsExporterType=DISABLE metricsOtelCardinalityLimit=250, ''",
        "V5_5_0, metricsExporterType=PROM metricsOtelCardinalityLimit=50000, ''",
        "V5_5_0, metricsExporterType=LOG metricsOtelCardinalityLimit=50000 storeType=defaultRocksDB, metricsOtelCardinalityLimit=50000",
        "V5_5_1, rocksdbCQDoubleWriteEnable=true combineCQUseRocksdbForLmq=true rocksdbCQSelectiveDoubleWriteEnable=true, rocksdbCQSelectiveDoubleWriteEnable=true",
        "V5_5_0, rocksdbCQDoubleWriteEnable=true combineCQUseRocksdbForLmq=true rocksdbCQSelectiveDoubleWriteEnable=true, ''",
        "V5_5_1, rocksdbCQDoubleWriteEnable=true rocksdbCQSelectiveDoubleWriteEnable=true, ''"
    })
    void namesASettingThatHarmsOnlyTogetherWithOthers(String version, String settings, String named) {
        assertThat(check(version, settings.replace(' ', '\n')).stream()
                        .map(finding -> finding.key() + "=" + finding.found())
                        .collect(Collectors.joining(" ")))
                .isEqualTo(named);
    }

    @ParameterizedTest
    @CsvSource(
            nullValues = "-",
            value = {
                // Light queues and dispatch, in any release
                "V4_9_7, enableLmq=false, enableLmq, NO_LIGHT_QUEUES",
                "V5_5_0, enableLmq=false, enableLmq, NO_LIGHT_QUEUES",
                "V4_9_7, enableMultiDispatch=false, enableMultiDispatch, NO_LIGHT_QUEUES",
                "V5_5_0, enableMultiDispatch=false, enableMultiDispatch, NO_LIGHT_QUEUES",
                // DLedger: light queues in 4.9.4 to 4.9.8 only
                "V4_9_3, enableDLegerCommitLog=true, enableDLegerCommitLog, NO_LIGHT_QUEUES",
                "V4_9_4, enableDLegerCommitLog=true, -, -",
                "V4_9_8, enableDLegerCommitLog=true, -, -",
                "V5_2_0, enableDLegerCommitLog=true, enableDLegerCommitLog, NO_LIGHT_QUEUES",
                "V5_5_0, enableDLegerCommitLog=true, enableDLegerCommitLog, NO_LIGHT_QUEUES",
                // RocksDB: light queues from 5.3.2 on
                "V5_2_0, storeType=defaultRocksDB, storeType, NO_LIGHT_QUEUES",
                "V5_3_1, storeType=defaultRocksDB, storeType, NO_LIGHT_QUEUES",
                "V5_3_2, storeType=defaultRocksDB, -, -",
                "V5_5_0, storeType=defaultRocksDB, -, -",
                // The limit of light queues: always in 4.9, by a quota later
                "V4_9_7, maxLmqConsumeQueueNum=20000, -, -",
                "V4_9_7, maxLmqConsumeQueueNum=19999, maxLmqConsumeQueueNum, ADVICE",
                "V5_5_0, maxLmqConsumeQueueNum=19999, -, -",
                // Releases
                "V4_9_2, , version, NO_LIGHT_QUEUES",
                "V4_9_3, , -, -",
                "V5_0_0, , version, LOSES",
                "V5_1_4, , version, LOSES",
                "V5_2_0, , -, -",
                // The rest
                "V5_5_0, brokerPermission=2, brokerPermission, NO_LIGHT_QUEUES",
                "V5_5_0, brokerPermission=4, brokerPermission, ADVICE",
                "V5_5_0, messageIndexEnable=false, messageIndexEnable, ADVICE",
                "V5_5_0, duplicationEnable=true, duplicationEnable, ADVICE",
                "V5_5_0, indexFileReadEnable=false, indexFileReadEnable, ADVICE",
                "V5_5_0, enablePropertyFilter=false, enablePropertyFilter, ADVICE",
                "V5_5_0, enableControllerMode=true, allAckInSyncStateSet, ADVICE",
                "V5_5_0, allAckInSyncStateSet=false, -, -",
                "V5_5_0, slaveReadEnable=false, -, -",
                "V5_5_0, fileReservedTime=47, fileReservedTime, ADVICE",
                "V5_5_0, fileReservedTime=48, -, -",
                "V5_5_0, messageStorePlugIn=org.apache.rocketmq.tieredstore.TieredMessageStore, messageStorePlugIn, ADVICE",
                "V5_5_0, messageStorePlugIn=, -, -",
            })
    void findsUnmetRequirements(String version, String setting, String key, Severity severity) {
        List<Finding> findings = check(version, setting == null ? "" : setting);

        if (key == null) {
            assertThat(findings).isEmpty();
        } else {
            assertThat(findings).singleElement().satisfies(finding -> {
                assertThat(finding.key()).isEqualTo(key);
                assertThat(finding.severity()).isEqualTo(severity);
                assertThat(finding.isOfLosingRelease()).isEqualTo(version.matches("V5_[01]_.*"));
            });
        }
    }

    @Test
    void findsThatABrokerWithDefaultSettingsHasNoLightQueues() {
        List<Finding> findings =
                check("V5_5_0", "enableLmq=false\nenableMultiDispatch=false\nenablePropertyFilter=false");

        assertThat(Finding.allowDelivery(findings)).isFalse();
        assertThat(findings)
                .extracting(Finding::key)
                .containsExactly("enableLmq", "enableMultiDispatch", "enablePropertyFilter");
        assertThat(findings.get(0).text())
                .isEqualTo("broker=broker-a@10.0.0.1:10911 enableLmq=false (expected: true):"
                        + " devices receive no messages that this broker stores;"
                        + " bin/mqtt.sh check prints how to change it so that consumer groups keep their positions");
        assertThat(findings.get(1).text()).endsWith("devices receive no messages that this broker stores");
    }

    @Test
    void findsThatLightQueuesWereEnabledWithoutARestart() {
        List<Finding> findings = Requirement.checkAll(facts(0, "V5_5_0", "", LightQueuePull.NO_SUCH_TOPIC));

        assertThat(findings).singleElement().satisfies(finding -> {
            assertThat(finding.key()).isEqualTo("enableLmq");
            assertThat(finding.expected()).contains("when the broker starts");
        });
    }

    @Test
    void findsThatABrokerHasTooManyLightQueues() {
        List<Finding> findings =
                Requirement.checkAll(facts(0, "V4_9_7", "maxLmqConsumeQueueNum=50", LightQueuePull.TOO_MANY_QUEUES));

        assertThat(findings).singleElement().satisfies(finding -> {
            assertThat(finding.found()).isEqualTo("50");
            assertThat(finding.severity()).isEqualTo(Severity.NO_LIGHT_QUEUES);
        });
    }

    @Test
    void reportsASlaveWithoutLightQueuesAsAdvice() {
        List<Finding> findings = Requirement.checkAll(facts(1, "V5_5_0", "enableLmq=false", LightQueuePull.UNKNOWN));

        assertThat(findings).extracting(Finding::severity).containsExactly(Severity.ADVICE);
    }

    @Test
    void acceptsAControllerModeThatKeepsMessages() {
        assertThat(check("V5_5_0", "enableControllerMode=true\nallAckInSyncStateSet=true"))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"enableDLegerCommitLog=true", "duplicationEnable=true"})
    void neverExpectsThatReplicationIsSwitchedOff(String setting) {
        assertThat(check("V5_5_0", setting))
                .extracting(Finding::expected)
                .containsExactly("other brokers for the topics of devices");
    }

    @Test
    void findsThatASlaveOfRocketMq5RefusesPulls() {
        assertThat(Requirement.checkAll(facts(1, "V5_5_0", "slaveReadEnable=false", LightQueuePull.UNKNOWN)))
                .extracting(Finding::key)
                .containsExactly("slaveReadEnable");
        assertThat(Requirement.checkAll(facts(1, "V4_9_7", "slaveReadEnable=false", LightQueuePull.ANSWERED)))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "V4_9_7, brokerRole=SYNC_MASTER, true",
        "V4_9_7, brokerRole=ASYNC_MASTER, false",
        "V4_9_7, enableDLegerCommitLog=true dLegerPeers=n0-a:1;n1-b:1;n2-c:1, true",
        "V5_5_0, enableDLegerCommitLog=true dLegerPeers=n0-a:1;n1-b:1, true",
        "V4_9_7, brokerRole=SYNC_MASTER enableDLegerCommitLog=true dLegerPeers=n0-a:1, false",
        "V5_5_0, brokerRole=SYNC_MASTER inSyncReplicas=1, false",
        "V5_5_0, brokerRole=SYNC_MASTER inSyncReplicas=2, true",
        "V5_5_0, brokerRole=ASYNC_MASTER inSyncReplicas=2, false",
        "V5_5_0, brokerRole=SYNC_MASTER inSyncReplicas=2 enableAutoInSyncReplicas=true minInSyncReplicas=1, false",
        "V5_5_0, brokerRole=SYNC_MASTER inSyncReplicas=2 enableControllerMode=true allAckInSyncStateSet=true, false"
    })
    void knowsWhetherAMasterWaitsForASlave(String version, String settings, boolean waits) {
        assertThat(facts(0, version, settings.replace(' ', '\n'), LightQueuePull.ANSWERED)
                        .waitsForSlave())
                .isEqualTo(waits);
    }

    @Test
    void findsNothingWithoutFacts() {
        BrokerFacts.Server server = new BrokerFacts.Server("DefaultCluster", "broker-a", 0, "10.0.0.1:10911");

        assertThat(Requirement.checkAll(new BrokerFacts(server, "", Map.of(), LightQueuePull.UNKNOWN, "")))
                .isEmpty();
    }
}
