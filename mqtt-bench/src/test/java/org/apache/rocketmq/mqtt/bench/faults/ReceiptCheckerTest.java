// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.apache.rocketmq.mqtt.common.rules.ReceiptRules;
import org.junit.jupiter.api.Test;

class ReceiptCheckerTest {
    private final ReceiptChecker checker = new ReceiptChecker();

    private void send(String reference, ReceiptRules.Device device) {
        checker.sent(reference, device, 0);
        checker.answered(reference, true);
    }

    private void deliver(String reference) {
        send(reference, ReceiptRules.Device.PRESENT);
        assertThat(checker.delivered(reference)).isTrue();
    }

    private List<String> found() {
        return checker.findings().stream().map(Finding::what).toList();
    }

    @Test
    void passesWithRepeatedReceiptsAndOneOfTheDeadline() {
        deliver("a");
        checker.receipt("a", "undelivered", "timeout", 1);
        checker.receipt("a", "acknowledged", "", 2);
        checker.receipt("a", "acknowledged", "", 3);
        send("b", ReceiptRules.Device.ABSENT);
        checker.receipt("b", "expired", "", 4);
        send("c", ReceiptRules.Device.UNKNOWN);
        checker.receipt("c", "undelivered", "no_receiver", 5);
        checker.sent("refused", ReceiptRules.Device.PRESENT, 6);
        checker.answered("refused", false);
        Report report = new Report("faults");
        checker.describe("receipts", report);
        assertThat(report.faults()).isEmpty();
        assertThat(checker.isComplete()).isTrue();
    }

    @Test
    void failsWithoutCommands() {
        Report report = new Report("faults");
        checker.describe("receipts", report);
        assertThat(report.faults()).hasSize(3).allMatch(fault -> fault.contains("nothing was checked"));
    }

    @Test
    void findsAMissingReceipt() {
        Stream.of(ReceiptRules.Device.values()).forEach(device -> send(device.name(), device));
        assertThat(found()).hasSize(3).containsOnly(ReceiptChecker.MISSING);
        assertThat(checker.isComplete()).isFalse();
    }

    @Test
    void theReceiptOfTheDeadlineDoesNotReplaceAcknowledged() {
        deliver("a");
        checker.receipt("a", "undelivered", "timeout", 1);
        assertThat(found()).containsExactly(ReceiptChecker.LACKING);
    }

    @Test
    void findsAcknowledgedBeforeTheDeviceHasTheCommand() {
        send("a", ReceiptRules.Device.PRESENT);
        checker.receipt("a", "acknowledged", "", 1);
        assertThat(checker.delivered("a")).isTrue();
        assertThat(found()).containsExactly(ReceiptChecker.FALSE);
    }

    @Test
    void findsAcknowledgedOfADeviceThatStaysAway() {
        send("a", ReceiptRules.Device.ABSENT);
        assertThat(checker.delivered("a")).isFalse();
        checker.receipt("a", "expired", "", 1);
        checker.receipt("a", "acknowledged", "", 2);
        assertThat(found()).containsExactly(ReceiptChecker.FALSE);
    }

    @Test
    void findsNoReceiverForADeviceWithASession() {
        deliver("a");
        checker.receipt("a", "undelivered", "no_receiver", 1);
        checker.receipt("a", "acknowledged", "", 2);
        assertThat(found()).containsExactly(ReceiptChecker.WRONG);
    }

    @Test
    void findsAReceiptWithoutACommandAndACommandWithoutAnAnswer() {
        checker.receipt("a", "expired", "", 1);
        checker.sent("b", ReceiptRules.Device.PRESENT, 2);
        assertThat(found()).containsExactly(ReceiptChecker.UNKNOWN, ReceiptChecker.UNANSWERED);
    }
}
