// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.ds.send.BrokerChoice;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class BrokerChoiceTest {

    private static int hash(BrokerChoice choice, String topic, @Nullable String publisher) {
        return choice.hashOf(new TopicName(topic), publisher == null ? null : new ClientId(publisher));
    }

    @Test
    void keepsAllTopicsAndPublishersOfAFirstLevelTogether() {
        assertThat(hash(BrokerChoice.FIRST_LEVEL, "a/1", "one"))
                .isEqualTo(hash(BrokerChoice.FIRST_LEVEL, "a/2/x", "other"))
                .isEqualTo(hash(BrokerChoice.FIRST_LEVEL, "a", null))
                .isNotEqualTo(hash(BrokerChoice.FIRST_LEVEL, "b/1", "one"));
    }

    @Test
    void keepsAllTopicsOfAPublisherTogether() {
        assertThat(hash(BrokerChoice.PUBLISHER, "a/1", "one"))
                .isEqualTo(hash(BrokerChoice.PUBLISHER, "b/2", "one"))
                .isNotEqualTo(hash(BrokerChoice.PUBLISHER, "a/1", "other"));
    }

    @Test
    void choosesByTopicLikeEarlierReleases() {
        assertThat(hash(BrokerChoice.TOPIC, "a/1", "one")).isEqualTo("a/1".hashCode());
    }
}
