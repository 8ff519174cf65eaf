// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.junit.jupiter.api.Test;

class DelayedCheckerTest {
    private boolean hadFault;
    private final DelayedChecker checker = new DelayedChecker((from, to) -> hadFault);

    /** Sent at 0 with a delay of 5 s, and acknowledged at 1 s. */
    private void message(long number, long... arrivalsMillis) {
        checker.sent(number, 5, 0);
        checker.answered(number, true, TimeUnit.SECONDS.toNanos(1));
        for (long millis : arrivalsMillis) {
            checker.arrived(number, TimeUnit.MILLISECONDS.toNanos(millis));
        }
    }

    private void cancel(long number, DelayedChecker.Cancel result) {
        checker.cancelling(number);
        checker.cancelled(number, result);
    }

    private List<String> found() {
        return checker.findings().stream().map(Finding::what).toList();
    }

    @Test
    void passesWhenEachMessageIsPublishedOrMayBeCancelled() {
        message(1, 5_000);
        message(2);
        cancel(2, DelayedChecker.Cancel.DONE);
        message(3, 5_200);
        cancel(3, DelayedChecker.Cancel.TOO_LATE);
        message(4);
        cancel(4, DelayedChecker.Cancel.UNKNOWN);
        message(5, 5_100);
        cancel(5, DelayedChecker.Cancel.UNKNOWN);
        Report report = new Report("faults");
        checker.describe("delayed", report);
        assertThat(report.faults()).isEmpty();
        assertThat(checker.isComplete()).isTrue();
        assertThat(checker.lateness().percentile(100)).isBetween(199_000L, 201_000L);
    }

    @Test
    void failsWithoutMessages() {
        Report report = new Report("faults");
        checker.describe("delayed", report);
        assertThat(report.faults()).hasSize(2).allMatch(fault -> fault.contains("nothing was checked"));
    }

    @Test
    void findsAMissingMessageAlsoAfterACancelThatWasTooLate() {
        message(1);
        message(2);
        cancel(2, DelayedChecker.Cancel.TOO_LATE);
        assertThat(found()).containsExactly(DelayedChecker.MISSING, DelayedChecker.MISSING);
        assertThat(checker.isComplete()).isFalse();
    }

    @Test
    void noFaultExcusesAnEarlyRepeatedOrCancelledMessage() {
        hadFault = true;
        message(1, 4_900);
        message(2, 5_000, 9_000);
        message(3, 5_000);
        cancel(3, DelayedChecker.Cancel.DONE);
        assertThat(found()).containsExactly(DelayedChecker.EARLY, DelayedChecker.TWICE, DelayedChecker.CANCELLED);
    }

    @Test
    void onlyAFaultExcusesALateMessage() {
        message(1, 15_900);
        message(2, 16_100);
        assertThat(found()).containsExactly(DelayedChecker.LATE);
        hadFault = true;
        assertThat(found()).isEmpty();
        assertThat(checker.lateness().count()).isZero();
    }

    @Test
    void findsAMessageThatNobodySentAndOneWithoutAnAnswer() {
        checker.arrived(1, 0);
        checker.sent(2, 5, 0);
        assertThat(found()).containsExactly(DelayedChecker.UNKNOWN, DelayedChecker.UNANSWERED);
    }
}
