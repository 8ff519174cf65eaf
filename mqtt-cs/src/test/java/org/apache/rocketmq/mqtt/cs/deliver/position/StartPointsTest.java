// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver.position;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.junit.jupiter.api.Test;

final class StartPointsTest {

    private final StartPoint first = new StartPoint(Map.of("a", 5L, "b", 5L));

    @Test
    void hasTheLaterPositionForEachBrokerOfEitherPoint() {
        assertThat(StartPoints.later(first, new StartPoint(Map.of("a", 4L, "b", 6L, "empty", 0L))))
                .isEqualTo(new StartPoint(Map.of("a", 5L, "b", 6L, "empty", 0L)));
    }

    @Test
    void isTheFirstPointIfTheSecondAddsNothing() {
        assertThat(StartPoints.later(first, new StartPoint(Map.of("a", 5L)))).isSameAs(first);
    }
}
