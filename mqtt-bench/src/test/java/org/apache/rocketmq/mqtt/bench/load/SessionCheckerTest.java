// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SessionCheckerTest {
    private static SessionChecker connected(boolean clean, boolean... sessionPresent) {
        SessionChecker checker = new SessionChecker("s1", clean);
        for (boolean present : sessionPresent) {
            checker.connected(present);
        }
        return checker;
    }

    @Test
    void acceptsASessionThatIsThereAtEveryConnectButTheFirst() {
        SessionChecker checker = connected(false, false, true, true);
        checker.subscribed("a/+", 1);
        checker.subscribed("a/+", 1);
        assertThat(checker.faults()).isEmpty();
        assertThat(connected(true, false, false).faults()).isEmpty();
    }

    @Test
    void reportsALostSession() {
        assertThat(connected(false, false, true, false).faults())
                .containsExactly("s1 found no session at 1 of 3 connections");
    }

    @Test
    void reportsASessionThatMustNotBeThere() {
        assertThat(connected(false, true).faults()).hasSize(1);
        assertThat(connected(true, false, true).faults()).hasSize(1);
    }

    @Test
    void allowsASessionAtTheFirstConnackAfterAnUnansweredConnect() {
        SessionChecker checker = connected(false);
        checker.failed();
        checker.connected(true);
        assertThat(checker.faults()).isEmpty();
    }

    @Test
    void reportsRefusedSubscriptionsAndViolations() {
        SessionChecker checker = connected(false, false);
        checker.subscribed("a/#", 0x80);
        checker.subscribed("b/#", 0x97);
        checker.violated("PUBACK of packet id 4");
        checker.violated("PUBACK of packet id 5");
        assertThat(checker.faults())
                .containsExactly(
                        "s1: 2 times PUBACK of a packet id",
                        "s1: 1 times subscription refused: a/#",
                        "s1: 1 times subscription refused: b/#");
    }
}
