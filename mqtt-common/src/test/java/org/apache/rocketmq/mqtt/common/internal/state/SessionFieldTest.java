// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import java.util.List;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.junit.jupiter.api.Test;

final class SessionFieldTest {
    private static final QueueName QUEUE = new QueueName("queue");

    @Test
    void fieldsAreStoredAsEarlierReleasesReadThem() {
        assertThat(SessionField.UNFINISHED_SENDS.put("gateway", 7))
                .isEqualTo(moved("$unfinished-sends", "#gateway", 7));
        assertThat(SessionField.UNWANTED_COPIES.put("copy", 2)).isEqualTo(moved("$unwanted-copies", "#copy", 2));
        assertThat(SessionField.NEVER_CONNECTED.flag()).isEqualTo(moved("$never-connected", "", 0));
    }

    @Test
    void brokersThatAnEarlierReleaseHasAddedAreNoKeys() {
        SessionState state = SessionState.EMPTY.after(
                List.of(SessionField.UNWANTED_COPIES.put("copy", 2), moved("$unwanted-copies", "broker", 9)));

        assertThat(SessionField.UNWANTED_COPIES.valuesIn(state)).containsExactly(entry("copy", 2L));
    }

    @Test
    void removingAllFieldsLeavesThePositionsOfQueues() {
        SessionState state = SessionState.EMPTY.after(List.of(
                moved(QUEUE.value(), "broker", 9),
                SessionField.UNFINISHED_SENDS.put("gateway", 7),
                SessionField.NEVER_CONNECTED.flag(),
                SessionField.retainedOf(QUEUE).put("a/b", 3)));
        assertThat(RetainedPosition.allIn(state).values())
                .containsExactly(new RetainedPosition(new TopicName("a/b"), 3));

        SessionState emptied =
                state.after(SessionField.allIn(state).map(SessionField::removal).toList());

        assertThat(emptied.positions()).containsOnlyKeys(QUEUE);
    }

    private static SessionChange moved(String queue, String broker, long value) {
        return new SessionChange.Moved(new QueueName(queue), broker, value);
    }
}
