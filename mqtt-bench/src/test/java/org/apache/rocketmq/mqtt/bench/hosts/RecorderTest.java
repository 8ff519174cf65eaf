// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.hosts;

import static org.apache.rocketmq.mqtt.bench.hosts.History.NEVER;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.rocketmq.mqtt.bench.hosts.History.Message;
import org.apache.rocketmq.mqtt.bench.hosts.History.Visit;
import org.junit.jupiter.api.Test;

final class RecorderTest {
    private double now;
    private final Recorder recorder = new Recorder(() -> now);

    private History take(double begun) {
        return recorder.take(HostFault.NONE, new Roles(1, 2, 3), begun, now);
    }

    @Test
    void aCopyThatArrivesDuringALaterFaultIsInItsHistory() {
        int message = recorder.made(1, 2, 2);
        recorder.acknowledged(message);
        recorder.arrived(message, 2);
        assertThat(take(0).messages()).hasSize(1);
        assertThat(take(0).messages()).isEmpty();

        now = 105;
        recorder.arrived(message, 2);

        assertThat(take(100).messages()).containsExactly(new Message(1, 2, 2, -100, -100, List.of(-100.0, 5.0)));
    }

    @Test
    void aConnectionIsInEachHistoryUntilItsDeviceHasAnother() {
        int visit = recorder.connecting(7, 1);
        recorder.accepted(visit);
        take(0);
        assertThat(take(0).visits()).containsExactly(new Visit(7, 1, 0, 0, NEVER, "", NEVER));

        now = 3;
        recorder.willArrived(visit);
        now = 4;
        recorder.willArrived(visit);
        recorder.ended(visit, "closed");
        recorder.connecting(7, 2);

        Visit next = new Visit(7, 2, 4, NEVER, NEVER, "", NEVER);
        assertThat(take(0).visits()).containsExactly(new Visit(7, 1, 0, 0, 4, "closed", 3), next);
        assertThat(take(0).visits()).containsExactly(next);
        assertThat(recorder.latestDisconnect(1)).isEqualTo(4);
    }

    @Test
    void aCommandThatRocketMqHasNotAcknowledgedIsNotAwaited() {
        int command = recorder.made(History.SERVICE, 2, 1);
        assertThat(recorder.areMessagesDone(NEVER)).isFalse();

        recorder.withdrawn(command);
        assertThat(recorder.areMessagesDone(NEVER)).isTrue();
        recorder.arrived(command, 2);

        assertThat(take(0).messages()).isEmpty();
    }

    @Test
    void aMessageAtAnotherDeviceIsAViolationAndNoArrival() {
        recorder.arrived(recorder.made(1, 2, 1), 3);

        History history = take(0);

        assertThat(history.violations()).hasSize(1);
        assertThat(history.messages().get(0).arrivals()).isEmpty();
    }
}
