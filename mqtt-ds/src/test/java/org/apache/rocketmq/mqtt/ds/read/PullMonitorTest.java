// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.rocketmq.mqtt.ds.read.PullMonitor.Next;
import org.apache.rocketmq.mqtt.ds.read.PullMonitor.Pull;
import org.junit.jupiter.api.Test;

final class PullMonitorTest {

    private static final long MILLI = 1_000_000;

    private final PullMonitor monitor = new PullMonitor();

    @Test
    void replacesAPullSomeTimeAfterTheOldestUnreadArrival() {
        Pull pull = monitor.begin();
        assertThat(monitor.arrived(100, true, 0)).isEqualTo(Next.PULL);
        assertThat(monitor.arrived(200, true, 250 * MILLI))
                .as("reading already")
                .isEqualTo(Next.NOTHING);

        assertThat(monitor.planCheck(250 * MILLI)).isEqualTo(50);
        assertThat(monitor.planCheck(250 * MILLI)).as("planned already").isEqualTo(-1);
        assertThat(monitor.replaceOverdue(299 * MILLI)).isFalse();
        assertThat(monitor.replaceOverdue(300 * MILLI)).isTrue();
        assertThat(monitor.end(pull)).as("the result is ignored").isFalse();
    }

    @Test
    void doesNotReplaceAPullThatHasReturned() {
        Pull pull = monitor.begin();
        monitor.arrived(100, true, 0);

        assertThat(monitor.end(pull)).isTrue();

        assertThat(monitor.planCheck(0)).isEqualTo(-1);
        assertThat(monitor.replaceOverdue(1_000 * MILLI)).isFalse();
        assertThat(monitor.cancel()).isFalse();
    }

    @Test
    void ignoresArrivalsThatAreReadAlready() {
        monitor.begin();
        monitor.readTo(100, 0);

        assertThat(monitor.arrived(100, true, 0)).isEqualTo(Next.NOTHING);

        assertThat(monitor.planCheck(1_000 * MILLI)).isEqualTo(-1);
    }

    @Test
    void returnsHowLongTheOldestArrivalWaited() {
        assertThat(monitor.readTo(50, 0)).isEqualTo(-1);
        monitor.arrived(100, true, 10);
        monitor.arrived(200, true, 20);
        assertThat(monitor.readTo(100, 30)).isEqualTo(20);
        assertThat(monitor.isAnyUnread()).as("the message at 200").isTrue();
        assertThat(monitor.readTo(200, 45)).isEqualTo(15);
        assertThat(monitor.isAnyUnread()).isFalse();
    }

    @Test
    void doublesTheLimitWithEachReplacedPull() {
        monitor.begin();
        monitor.arrived(100, true, 0);
        assertThat(monitor.replaceOverdue(300 * MILLI)).isTrue();
        monitor.begin();
        assertThat(monitor.planCheck(300 * MILLI)).isEqualTo(600);
        assertThat(monitor.replaceOverdue(900 * MILLI)).isTrue();
        monitor.begin();
        assertThat(monitor.planCheck(900 * MILLI)).isEqualTo(1_200);

        monitor.readTo(100, 0);
        monitor.arrived(200, true, 0);

        assertThat(monitor.replaceOverdue(299 * MILLI)).isFalse();
        assertThat(monitor.replaceOverdue(300 * MILLI)).isTrue();
    }

    @Test
    void aNewMessageDoesNotWaitForTheLateCheckOfAnEarlierOne() {
        monitor.begin();
        monitor.arrived(100, true, 0);
        monitor.replaceOverdue(300 * MILLI);
        monitor.begin();
        monitor.replaceOverdue(900 * MILLI);
        monitor.begin();
        assertThat(monitor.planCheck(900 * MILLI)).isEqualTo(1_200);

        monitor.readTo(100, 1_000 * MILLI);
        monitor.arrived(200, true, 1_000 * MILLI);

        assertThat(monitor.planCheck(1_000 * MILLI)).isEqualTo(300);
        assertThat(monitor.planCheck(1_100 * MILLI)).as("planned already").isEqualTo(-1);
    }

    @Test
    void finallyWaitsLongerThanAHeldPullTakes() {
        monitor.begin();
        monitor.arrived(100, true, 0);
        long now = 0;
        for (int i = 0; i < 10; i++) {
            now += monitor.planCheck(now) * MILLI;
            assertThat(monitor.replaceOverdue(now)).isTrue();
            monitor.begin();
        }
        assertThat(monitor.planCheck(now))
                .as("30 s, and 8 s until the request times out")
                .isGreaterThan(38_000);
    }

    @Test
    void anArrivalWithoutAPositionIsNeverOverdue() {
        monitor.begin();

        assertThat(monitor.arrived(ArrivalListener.UNKNOWN, true, 0)).isEqualTo(Next.PULL);

        assertThat(monitor.planCheck(1_000 * MILLI)).isEqualTo(-1);
    }

    @Test
    void nothingIsOverdueAfterClear() {
        monitor.begin();
        monitor.arrived(100, true, 0);

        monitor.clear();

        assertThat(monitor.replaceOverdue(1_000 * MILLI)).isFalse();
    }

    @Test
    void pausesWhileSubscribersGetMessagesFromMemory() {
        assertThat(monitor.arrived(100, false, 0)).isEqualTo(Next.PAUSE);
        assertThat(monitor.arrived(200, false, 0)).isEqualTo(Next.NOTHING);
        assertThat(monitor.endPause(250 * MILLI)).isTrue();
        assertThat(monitor.endPause(250 * MILLI)).as("there is no other pause").isFalse();
        monitor.begin();
        assertThat(monitor.planCheck(250 * MILLI))
                .as("the pause does not count")
                .isEqualTo(300);

        monitor.readTo(200, 251 * MILLI);

        assertThat(monitor.pause()).isTrue();
    }

    @Test
    void anUrgentArrivalEndsThePause() {
        monitor.arrived(100, false, 0);
        assertThat(monitor.arrived(200, true, 0)).isEqualTo(Next.PULL);
        monitor.begin();
        monitor.readTo(100, 0);
        assertThat(monitor.pause()).as("the message at 200 is urgent").isFalse();
        monitor.readTo(200, 0);
        assertThat(monitor.pause()).as("others may come as it did").isFalse();
    }
}
