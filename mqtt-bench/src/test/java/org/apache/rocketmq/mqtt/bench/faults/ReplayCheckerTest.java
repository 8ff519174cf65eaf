// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;
import org.junit.jupiter.api.Test;

class ReplayCheckerTest {
    private static final int QOS_1 = 0;
    private static final int QOS_2 = 1;

    private final Set<Stamp> storedTwice = new HashSet<>();
    private long faultAt = -1;
    private final ReplayChecker checker = new ReplayChecker(
            List.of(1, 2), (qos, from, to) -> from <= faultAt && faultAt <= to, storedTwice::contains);

    private static Stamp message(int flow, int sequence) {
        return new Stamp(1, flow, sequence, sequence * 10L);
    }

    private void store(int flow, int from, int to) {
        for (int i = from; i < to; i++) {
            checker.published(message(flow, i));
            checker.acknowledged(message(flow, i));
        }
    }

    private void read(ReplayChecker.Kind kind, int flow, int... sequences) {
        ReplayChecker.Reader reader = checker.addReader("r", kind);
        IntStream.of(sequences).forEach(sequence -> reader.arrived(message(flow, sequence)));
    }

    private List<String> found() {
        return checker.findings().stream().map(Finding::what).toList();
    }

    @Test
    void passesOnlyWhenEachKindOfReaderHasRead() {
        store(QOS_2, 0, 3);
        Report unread = new Report("faults");
        checker.describe("replay", unread);
        assertThat(unread.faults()).hasSize(3).allMatch(fault -> fault.contains("nothing was checked"));
        Stream.of(ReplayChecker.Kind.values()).forEach(kind -> read(kind, QOS_2, 0, 1, 2));
        Report report = new Report("faults");
        checker.describe("replay", report);
        assertThat(report.faults()).isEmpty();
        assertThat(report.number("replay", "", "delivered_late")).isEqualTo(3);
        assertThat(checker.isComplete()).isTrue();
    }

    @Test
    void findsAGapAtTheBeginningInTheMiddleAndAtTheEnd() {
        store(QOS_1, 0, 3);
        read(ReplayChecker.Kind.LATE, QOS_1, 1, 2);
        read(ReplayChecker.Kind.POSITION, QOS_1, 0, 2);
        read(ReplayChecker.Kind.SESSION, QOS_1, 0, 1);
        assertThat(checker.isComplete()).isFalse();
        Report report = new Report("faults");
        checker.describe("replay", report);
        assertThat(report.faults()).containsExactly("replay: 3 " + ReplayChecker.GAP);
    }

    @Test
    void onlyALateReaderMayLackNewerMessages() {
        store(QOS_1, 0, 1);
        read(ReplayChecker.Kind.LATE, QOS_1, 0);
        read(ReplayChecker.Kind.POSITION, QOS_1, 0);
        store(QOS_1, 1, 2);
        assertThat(found()).containsExactly(ReplayChecker.GAP);
    }

    @Test
    void aRefusedMessageMayArriveOrNot() {
        checker.published(message(QOS_1, 0));
        assertThat(checker.isComplete()).isFalse();
        checker.refused();
        read(ReplayChecker.Kind.POSITION, QOS_1, 0);
        read(ReplayChecker.Kind.POSITION, QOS_1);
        assertThat(found()).isEmpty();
        assertThat(checker.isComplete()).isTrue();
    }

    @Test
    void aRepeatAtQos1NeedsASessionOrASecondCopy() {
        store(QOS_1, 0, 2);
        read(ReplayChecker.Kind.SESSION, QOS_1, 0, 1, 0, 1);
        read(ReplayChecker.Kind.POSITION, QOS_1, 0, 1, 0);
        assertThat(found()).containsExactly(ReplayChecker.REPEAT);
        storedTwice.add(message(QOS_1, 0));
        assertThat(found()).isEmpty();
    }

    @Test
    void nothingExcusesARepeatAtQos2() {
        store(QOS_2, 0, 1);
        storedTwice.add(message(QOS_2, 0));
        read(ReplayChecker.Kind.SESSION, QOS_2, 0, 0);
        assertThat(found()).containsExactly(ReplayChecker.REPEAT);
    }

    @Test
    void aFaultExcusesOnlyTheOrderOfMessagesAroundIt() {
        store(QOS_2, 0, 4);
        faultAt = 15;
        read(ReplayChecker.Kind.LATE, QOS_2, 2, 3, 0, 1);
        assertThat(found()).isEmpty();
        read(ReplayChecker.Kind.LATE, QOS_2, 2, 3, 1, 0);
        assertThat(found()).containsExactly(ReplayChecker.REORDER);
    }

    @Test
    void findsAMessageThatNobodyPublished() {
        read(ReplayChecker.Kind.POSITION, QOS_1, 0);
        assertThat(found()).containsExactly(ReplayChecker.UNKNOWN);
    }
}
