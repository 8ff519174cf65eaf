// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend.topic;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ServiceTopicsTest {

    @ParameterizedTest
    @CsvSource({
        ", other, clientId, false",
        ", other, __SHARDINGKEY, true",
        ", other, TIMER_DELIVER_MS, true",
        ", other, REAL_TOPIC, true",
        ", other, TIMER_DELIVER_MS MAX_OFFSET, false",
        ", other, __SHARDINGKEY CONSUME_START_TIME, false",
        ", demo, __SHARDINGKEY, false",
        "other, other, clientId, true",
        "third, other, __SHARDINGKEY, false"
    })
    void routesFromOtherTopicsOnlyWhatIsMeantForDevices(
            String feedTopic, String topic, String properties, boolean isRouted) {
        ServiceTopics topics = new ServiceTopics(
                new ParentTopics("default", Set.of(), Set.of(), () -> true),
                feedTopic == null ? Set.of() : Set.of(feedTopic),
                stored -> true);
        MessageExt message = new MessageExt();
        message.setTopic(topic);
        message.putUserProperty("originMqttTopic", "demo/door");
        for (String name : properties.split(" ", -1)) {
            MessageAccessor.putProperty(message, name, "1");
        }

        assertThat(topics.isRoutedOutsideItsParent(message)).isEqualTo(isRouted);
    }
}
