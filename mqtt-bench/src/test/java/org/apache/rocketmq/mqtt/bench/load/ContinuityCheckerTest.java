// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.rocketmq.mqtt.bench.load.ContinuityChecker.Notice;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ContinuityCheckerTest {

    private final ContinuityChecker checker = new ContinuityChecker();

    /** Three messages are published, and these arrive. */
    private void deliver(int qos, int... sequences) {
        int flow = checker.deliveries.addFlow(qos, true);
        DeliveryChecker.Receiver receiver = checker.deliveries.addReceiver("a", true);
        receiver.allow(flow, 2);
        receiver.expect(flow, true);
        for (int i = 0; i < 3; i++) {
            checker.deliveries.acknowledged(flow, checker.deliveries.next(flow, i));
        }
        for (int sequence : sequences) {
            receiver.arrived(flow, sequence, qos, false);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void acceptsEachMessageOnceAndInOrder(int qos) {
        deliver(qos, 0, 1, 2);

        assertThat(checker.faults()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void findsALoss(int qos) {
        deliver(qos, 0, 1);

        assertThat(checker.counts()).containsEntry("lost", 1L);
        assertThat(checker.faults()).anyMatch(fault -> fault.contains("a from message 2"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void findsARepeat(int qos) {
        deliver(qos, 0, 1, 1, 2);

        assertThat(checker.counts()).containsEntry("repeated", 1L);
        assertThat(checker.faults()).anyMatch(fault -> fault.contains("repeated messages"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void findsAChangedOrder(int qos) {
        deliver(qos, 0, 2, 1);

        assertThat(checker.counts()).containsEntry("out_of_order", 1L);
        assertThat(checker.faults()).anyMatch(fault -> fault.contains("after a later one"));
    }

    @Test
    void aClosedConnectionHasOneWillAndOneEvent() {
        checker.dropped("a");
        checker.arrived(Notice.WILL, "a");
        checker.arrived(Notice.WILL, "a");

        assertThat(checker.faults())
                .containsExactly(
                        "1 false wills, for example a",
                        "1 offline events of closed connections missing, for example a");
    }

    @Test
    void findsWhatAnOrdinaryRestartCauses() {
        checker.disconnected("a", "closed");
        checker.arrived(Notice.WILL, "b");
        checker.arrived(Notice.OFFLINE_EVENT, "c");

        assertThat(checker.counts())
                .containsEntry("disconnects", 1)
                .containsEntry("wills", 1)
                .containsEntry("offline_events", 1);
        assertThat(checker.faults())
                .containsExactly(
                        "1 connections ended (closed), for example a",
                        "1 false offline events, for example c",
                        "1 false wills, for example b");
    }
}
