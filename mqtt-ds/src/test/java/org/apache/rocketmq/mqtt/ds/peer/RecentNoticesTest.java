// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.peer;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener;
import org.junit.jupiter.api.Test;

final class RecentNoticesTest {

    private static final QueueName QUEUE = new QueueName("%LMQ%a");
    private static final long SECOND = 1_000_000_000;

    private final RecentNotices recent = new RecentNotices();

    @Test
    void keepsTheHighestPositionPerBroker() {
        recent.add(new ArrivalNotice(QUEUE, "a", 5), 0);
        recent.add(new ArrivalNotice(QUEUE, "a", 3), 1);
        recent.add(new ArrivalNotice(QUEUE, "b", 1), 2);
        recent.add(new ArrivalNotice(QUEUE, "a", ArrivalListener.UNKNOWN), 3);
        assertThat(recent.of(QUEUE, 4))
                .containsExactlyInAnyOrder(
                        new ArrivalNotice(QUEUE, "a", 5),
                        new ArrivalNotice(QUEUE, "b", 1),
                        new ArrivalNotice(QUEUE, "a", ArrivalListener.UNKNOWN));
    }

    @Test
    void forgetsOldNoticesAndTheLeastRecentQueues() {
        recent.add(new ArrivalNotice(QUEUE, "a", 5), 0);
        assertThat(recent.of(QUEUE, RecentNotices.AGE_SECONDS * SECOND)).isEmpty();
        for (int i = 0; i < RecentNotices.MOST; i++) {
            recent.add(new ArrivalNotice(new QueueName("%LMQ%q" + i), "a", i), 1);
        }
        assertThat(recent.of(QUEUE, 1)).isEmpty();
        assertThat(recent.forgotten(1)).isEqualTo(new ArrivalNotice(QUEUE, "a", 5));
        assertThat(recent.forgotten(RecentNotices.AGE_SECONDS * SECOND)).isNull();
    }
}
