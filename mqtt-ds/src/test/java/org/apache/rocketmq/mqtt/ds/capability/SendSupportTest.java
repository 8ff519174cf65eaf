// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.capability;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SendSupportTest {

    private static final Map<String, String> ORDERED = Map.of(
            "sendMessageThreadPoolNums", "1",
            "sendThreadPoolQueueCapacity", "1000000",
            "osPageCacheBusyTimeOutMills", "10000000",
            "brokerFastFailureEnable", "false",
            "maxMessageSize", "4194304");

    @Test
    void aBrokerWithOneThreadKeepsTheOrderIfItRefusesNothing() {
        assertThat(with("maxMessageSize", "4194304").keepsOrder()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "sendMessageThreadPoolNums, 2",
        "sendThreadPoolQueueCapacity, 10000",
        "osPageCacheBusyTimeOutMills, 1000",
        "brokerFastFailureEnable, true",
        "transientStorePoolEnable, true",
        "enableLmqQuota, true",
        "enableDLegerCommitLog, true"
    })
    void anyOtherBrokerMayChangeTheOrder(String setting, String value) {
        assertThat(with(setting, value).keepsOrder()).isFalse();
    }

    @Test
    void batchesAreNotLargerThanAMessage() {
        assertThat(with("maxMessageSize", "65536").largestBatch()).isEqualTo(65_536);
        assertThat(with("maxMessageSize", "4194304").largestBatch()).isEqualTo(131_072);
        assertThat(with("enableDLegerCommitLog", "true").largestBatch()).isZero();
    }

    @Test
    void nothingIsAssumedWithoutTheConfiguration() {
        assertThat(SendSupport.of(facts(Map.of()))).isEqualTo(SendSupport.UNKNOWN);
    }

    @Test
    void largestBodyLeavesRoomForProperties() {
        assertThat(with("maxMessageSize", "1048576").largestBody()).isEqualTo(1_014_784);
        assertThat(SendSupport.UNKNOWN.largestBody()).isEqualTo(4_160_512);
    }

    private static SendSupport with(String setting, String value) {
        Map<String, String> configuration = new HashMap<>(ORDERED);
        configuration.put(setting, value);
        return SendSupport.of(facts(configuration));
    }

    private static BrokerFacts facts(Map<String, String> configuration) {
        return new BrokerFacts(
                new BrokerFacts.Server("cluster", "broker-a", 0, "127.0.0.1:10911"),
                "V5_5_0",
                configuration,
                LightQueuePull.ANSWERED,
                "");
    }
}
