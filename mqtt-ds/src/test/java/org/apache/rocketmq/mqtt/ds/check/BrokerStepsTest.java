// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.apache.rocketmq.mqtt.ds.capability.BrokerFacts;
import org.apache.rocketmq.mqtt.ds.capability.LightQueuePull;
import org.apache.rocketmq.mqtt.ds.capability.Requirement;
import org.apache.rocketmq.mqtt.ds.internal.LightQueueBudget;
import org.apache.rocketmq.mqtt.ds.internal.NameBudget;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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
        assertThat(lines(master("enableLmqQuota=true maxLmqConsumeQueueNum=5000")))
                .contains("  maxLmqConsumeQueueNum=20000")
                .anyMatch(line -> line.contains("vm.max_map_count"));
    }

    @Test
    void advisesALargeQuotaOnlyForRocksDb() {
        String quota = "enableLmqQuota=true maxLmqConsumeQueueNum=20000";
        assertThat(lines(master(quota))).isEmpty();
        assertThat(lines(master(quota + " storeType=defaultRocksDB")))
                .contains("  maxLmqConsumeQueueNum=2000000")
                .noneMatch(line -> line.contains("vm.max_map_count"));
    }

    @Test
    void printsTheStepsToRocksDbIfTheReleaseHasThem() {
        assertThat(LightQueueAdvice.toRocksDb(master("combineCQUseRocksdbForLmq=false"))
                        .orElseThrow()
                        .lines())
                .contains(
                        "  rocksdbCQDoubleWriteEnable=true",
                        "  combineCQUseRocksdbForLmq=true",
                        "  useSeparateStorePathForRocksdbCQ=true");
        assertThat(LightQueueAdvice.toRocksDb(master(""))).isEmpty();
        assertThat(LightQueueAdvice.toRocksDb(master("combineCQUseRocksdbForLmq=true rocksdbCQDoubleWriteEnable=true")))
                .isEmpty();
    }

    @Test
    void seesNoRoomAboveTheQuotaOfRocketMq4() {
        BrokerFacts fit = master("maxLmqConsumeQueueNum=100");
        BrokerFacts full =
                new BrokerFacts(fit.server(), "V4_9_7", fit.configuration(), LightQueuePull.TOO_MANY_QUEUES, "");
        assertThat(LightQueueAdvice.row(full, Optional.empty(), 15_000, 0).verdict())
                .isEqualTo("advice");
        assertThat(lines(full)).contains("  maxLmqConsumeQueueNum=20000");
    }

    @ParameterizedTest
    @CsvSource({
        "storeType=default, 7000, ok, 7000 in use",
        "storeType=default, 7200, advice, maxFileLightQueues=15000",
        "storeType=default, 7200, advice, will share buckets when only 6096 are free",
        "storeType=default, 9000, advice, share buckets now",
        "storeType=default, , ok, mqtt_light_queues_used",
        "combineCQUseRocksdbForLmq=true, 7200, advice, in files",
        "storeType=defaultRocksDB, 900000, ok, without a limit",
        "storeType=defaultRocksDB enableLmqQuota=true maxLmqConsumeQueueNum=20000, 10000, advice, at most 18000"
    })
    void warnsBeforeLightQueuesGetScarce(String settings, @Nullable Long count, String verdict, String detail) {
        Report.Row row = LightQueueAdvice.row(master(settings), Optional.ofNullable(count), 15_000, 0);
        assertThat(row.verdict()).isEqualTo(verdict);
        assertThat(row.detail()).contains(detail);
    }

    @ParameterizedTest
    @CsvSource({
        "storeType=defaultRocksDB, 499, 0",
        "storeType=defaultRocksDB, 500, 500",
        "storeType=defaultRocksDB, 9000, 500",
        "storeType=defaultRocksDB enableLmqQuota=true maxLmqConsumeQueueNum=200, 90, 90",
        "storeType=defaultRocksDB enableLmqQuota=true maxLmqConsumeQueueNum=200, 150, 0"
    })
    void wideBucketsTakeTheSecondHalfOfTheNames(String settings, long used, int buckets) {
        assertThat(LightQueueBudget.of(master(settings)).wideBucketsDue(1_000, used))
                .isEqualTo(buckets);
    }

    @ParameterizedTest
    @CsvSource({
        "storeType=defaultRocksDB, maxRocksDbLightQueues=1000",
        "storeType=defaultRocksDB mqttLightQueueIndex=true, without a limit",
        "storeType=default, in files"
    })
    void onlyRocketMqsOwnRocksDbHasABudgetOfNames(String settings, String detail) {
        assertThat(LightQueueAdvice.row(master(settings), Optional.empty(), 15_000, 1_000)
                        .detail())
                .contains(detail);
    }

    @ParameterizedTest
    @CsvSource({
        "storeType=defaultRocksDB, 250, true, true",
        "storeType=defaultRocksDB, 249, true, false",
        "storeType=defaultRocksDB, 900, false, false",
        "storeType=defaultRocksDB enableLmqQuota=true maxLmqConsumeQueueNum=200, 45, true, true",
        "storeType=defaultRocksDB mqttLightQueueIndex=true, 900, true, false",
        "storeType=default, 900, true, false"
    })
    void failsFromAQuarterOfABudgetThatIsNotSet(String settings, long count, boolean isDefault, boolean fails) {
        assertThat(LightQueueAdvice.unchosenBudget(master(settings), count, new NameBudget(1_000, isDefault))
                        .filter(Report.Row::hasFailed)
                        .isPresent())
                .isEqualTo(fails);
    }
}
