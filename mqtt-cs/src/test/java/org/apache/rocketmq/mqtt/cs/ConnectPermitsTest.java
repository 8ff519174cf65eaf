// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ConnectPermitsTest {

    private final ConnectPermits permits = new ConnectPermits();
    private long nowNanos;

    private void answerAlone(long millis) {
        nowNanos += MILLISECONDS.toNanos(millis);
        permits.onAnswer(MILLISECONDS.toNanos(millis), true, nowNanos);
    }

    /** Each round uses all permits, and returns their number afterwards. */
    private int afterRounds(int rounds, long millis) {
        for (int round = 0; round < rounds; round++) {
            nowNanos += MILLISECONDS.toNanos(millis);
            for (int claim = permits.count(); claim > 0; claim--) {
                permits.onAnswer(MILLISECONDS.toNanos(millis), false, nowNanos);
            }
        }
        return permits.count();
    }

    @Test
    void nearMembersNeedNoFurtherPermits() {
        answerAlone(5);

        assertThat(afterRounds(10, 10)).isEqualTo(ConnectQueue.PERMITS);
    }

    @Test
    void farMembersGetTwiceAsManyWithEachPromptRound() {
        answerAlone(85);

        assertThat(afterRounds(1, 170)).isEqualTo(2 * (ConnectQueue.PERMITS + 1));
        assertThat(afterRounds(2, 170)).isEqualTo(ConnectPermits.MOST);
    }

    @Test
    void oneSlowRoundClosesTheGateAgain() {
        answerAlone(85);
        afterRounds(3, 170);

        assertThat(afterRounds(1, 300)).isEqualTo(ConnectQueue.PERMITS);
    }

    @Test
    void aLongOverloadIsNotTakenForADistance() {
        answerAlone(5);

        assertThat(afterRounds(1_000, 400)).isEqualTo(ConnectQueue.PERMITS);
    }

    @Test
    void noDistanceMakesAnAnswerPromptThatFirmwareWouldNotWaitFor() {
        answerAlone(900);

        assertThat(afterRounds(10, 1_100)).isEqualTo(ConnectQueue.PERMITS);
    }

    @Test
    void aLoneClaimShowsThatTheLeaderHasMovedAway() {
        answerAlone(5);
        afterRounds(100, 170);

        answerAlone(85);

        assertThat(afterRounds(3, 170)).isEqualTo(ConnectPermits.MOST);
    }
}
