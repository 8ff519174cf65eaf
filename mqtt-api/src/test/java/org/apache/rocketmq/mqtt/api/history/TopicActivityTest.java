// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Test;

final class TopicActivityTest {

    private long now = 1_000_000;
    private final TopicActivity activity = new TopicActivity(() -> now);

    private void pass(int seconds) {
        now += seconds * 1_000L;
        activity.update();
    }

    private void fill() {
        for (int i = 0; i < 3 * TopicActivity.MAX_TOPICS; i++) {
            activity.add(new TopicName("fleet/" + i + "/state"), null);
        }
    }

    @Test
    void aFirstLevelHasTheRateOfAllItsTopicsEvenIfTheyAreTooMany() {
        fill();
        pass(30);

        assertThat(Objects.requireNonNull(activity.levels("", 10).levels().get("fleet"))
                        .sum())
                .isCloseTo(1_000, Offset.offset(0.01));
        assertThat(activity.lacksTopics("fleet/")).isTrue();
        assertThat(activity.lacksTopics("office/")).isFalse();
    }

    @Test
    void aFilterHasTheRateOfTopicsWithoutRoomOnlyIfItMatchesThemAll() {
        fill();
        pass(30);

        TopicFilter all = new TopicFilter("fleet/#");
        assertThat(activity.rates(all).values().stream()
                                .mapToDouble(rate -> rate)
                                .sum()
                        + activity.rateOfOthers(all).orElseThrow())
                .isCloseTo(1_000, Offset.offset(0.01));
        assertThat(activity.rateOfOthers(new TopicFilter("fleet/+/door"))).hasValue(0);
        assertThat(activity.rateOfOthers(new TopicFilter("office/#"))).isEmpty();
    }

    @Test
    void quietTopicsMakeRoomForNewOnes() {
        fill();
        pass(10);
        pass(60);
        activity.add(new TopicName("commands/pump"), null);
        activity.add(new TopicName("commands/pump-2"), null);
        activity.add(new TopicName("readings"), new ClientId("pump"));

        assertThat(activity.topicsOf(new ClientId("pump"), false, 10)).containsExactly("commands/pump");
        assertThat(activity.topicsOf(new ClientId("pump"), true, 10)).containsExactly("readings");
    }
}
