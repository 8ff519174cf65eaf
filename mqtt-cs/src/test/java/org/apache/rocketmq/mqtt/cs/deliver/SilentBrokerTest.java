// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.cs.deliver.memory.Absence;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Broker "x" has not told the end of its log before the CONNACK. Its clock is behind, so its messages look old. */
final class SilentBrokerTest {
    private static final StartPoint SILENT = new StartPoint(Map.of("x", StartPoint.UNKNOWN));
    private static final StartPoint ANSWER = new StartPoint(Map.of("x", 200L));
    private static final StoredMessage NEW = new StoredMessage(ScriptedSession.message("a", "m", 0), 0, 200, 0);

    private final ScriptedSession session = new ScriptedSession();

    @AfterEach
    void close() {
        session.close();
    }

    private Absence absence() {
        session.brokers.told = SILENT;
        session.brokers.answer = CompletableFuture.completedFuture(SILENT);
        Absence absence = session.absence();
        session.brokers.answer = new CompletableFuture<>();
        return absence;
    }

    @Test
    void aLateAnswerEndsTheAbsenceWithoutAFurtherRequest() {
        Absence absence = absence();
        session.brokers.told = ANSWER;

        absence.learnEnd("x");

        assertThat(absence.mayInclude(NEW, "x")).isFalse();
        assertThat(session.brokers.questions).isOne();
    }

    @Test
    void itsMessagesCauseOneFurtherRequest() {
        Absence absence = absence();
        absence.learnEnd("x");
        absence.learnEnd("x");
        assertThat(absence.mayInclude(NEW, "x")).isTrue();
        assertThat(session.brokers.questions).isEqualTo(2);

        Objects.requireNonNull(session.brokers.answer).complete(ANSWER);

        assertThat(absence.mayInclude(NEW, "x")).isFalse();
    }

    @Test
    void onlyASubscriptionThatDecidesOnAMessageAsksAgain() {
        Absence absence = absence();
        session.resume("a", 1, session.brokers.recentPoint(), absence);
        assertThat(absence.mayInclude(NEW, "x")).isTrue();
        assertThat(session.brokers.questions).isOne();

        session.queue("a", "x").storeAndRead("m", 0);

        assertThat(session.brokers.questions).isEqualTo(2);
    }

    @Test
    void nothingIsCertainlyNewAtABrokerWithoutAnEnd() {
        Absence absence = absence();

        assertThat(absence.mayEndBehind(200, "x")).isTrue();
        assertThat(absence.mayEndBehind(200, "unknown to this gateway")).isTrue();
    }
}
