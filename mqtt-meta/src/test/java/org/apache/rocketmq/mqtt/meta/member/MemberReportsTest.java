// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.internal.host.ManualHost;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.junit.jupiter.api.Test;

final class MemberReportsTest {

    private static final Duration AGE = Duration.ofSeconds(1);
    private static final MemberReport REPORT = new MemberReport(
            DiskRoom.Level.LOW,
            new DiskDelay(2_500, 2_600, true),
            true,
            Set.of("c:1"),
            Map.of("a:1", Set.of("one", "two")));

    private final ManualHost host = new ManualHost();
    private final Queue<Runnable> requests = new ArrayDeque<>();
    private final MemberReports reports = new MemberReports(requests::add, host);

    private void ask(MemberReports.Network network) {
        reports.ask("a:1", List.of("b:1"), network);
    }

    private void answer(MemberReports.Network network) {
        ask(network);
        requests.remove().run();
    }

    @Test
    void aReportIsAsOldAsItsRequest() {
        answer((member, query) -> {
            host.pass(AGE);
            return MetaCodec.ANSWER.decode(MetaCodec.ANSWER.encode(REPORT.answer()));
        });
        assertThat(reports.notOlderThan(AGE)).isEqualTo(Map.of("b:1", REPORT));

        host.pass(Duration.ofMillis(1));
        assertThat(reports.notOlderThan(AGE)).isEmpty();
    }

    @Test
    void aMemberThatDoesNotAnswerGetsNoFurtherRequest() {
        ask((member, query) -> REPORT.answer());
        ask((member, query) -> REPORT.answer());
        assertThat(requests).hasSize(1);
    }

    @Test
    void forgetsAMemberThatFailsOrIsRemoved() {
        answer((member, query) -> REPORT.answer());
        answer((member, query) -> {
            throw new IOException("refused");
        });
        assertThat(reports.notOlderThan(AGE)).isEmpty();

        answer((member, query) -> REPORT.answer());
        reports.ask("a:1", List.of(), (member, query) -> REPORT.answer());
        assertThat(reports.notOlderThan(AGE)).isEmpty();
    }

    @Test
    void aMemberThatIsStartingMayNotLead() {
        answer((member, query) -> new Answer.BookmarkValues(Map.of()));
        assertThat(reports.notOlderThan(AGE).values())
                .containsExactly(new MemberReport(DiskRoom.Level.AMPLE, DiskDelay.UNKNOWN, false, Set.of(), Map.of()));
    }
}
