// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LastStreamsTest {
    private int remaining = 1_200;
    private int rounds;
    private int hurriedAfter;

    @ParameterizedTest
    @CsvSource({
        "100, 500, 0, 12, true",
        "50, 500, 10, 12, true",
        "0, 500, 1, 4, true",
        "0, 0, 1, 2, false",
        "1, 1, 10, 18, false"
    })
    void hurriesOnlyIfThePaceIsTooSlow(int paced, int hurried, int roundOfHurry, int lastRound, boolean allLeave) {
        boolean haveLeft = LastStreams.haveLeft(
                remaining, () -> round(hurriedAfter == 0 ? paced : hurried), () -> hurriedAfter = rounds, () -> false);

        assertThat(haveLeft).isEqualTo(allLeave);
        assertThat(hurriedAfter).isEqualTo(roundOfHurry);
        assertThat(rounds).isEqualTo(lastRound);
    }

    @Test
    void oneSlowRoundCausesNoHurry() {
        boolean haveLeft = LastStreams.haveLeft(
                remaining, () -> round(rounds == 10 ? 10 : 100), () -> hurriedAfter = rounds, () -> false);

        assertThat(haveLeft).isTrue();
        assertThat(hurriedAfter).isZero();
    }

    @Test
    void waitsForASessionThatTakesLongToPark() {
        assertThat(LastStreams.haveLeft(remaining, () -> round(rounds < 5 ? 0 : remaining), () -> {}, () -> true))
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({"0, 10, 0", "60, 10, 0", "70, 10, 5", "600, 10, 120", "600, 1, 270", "600, 0, 10"})
    void usesTheStopTimeoutOnlyWhileStreamsLeave(int stopSeconds, int leaving, int expectedRounds) {
        Duration extension = LastStreams.extension(Duration.ofSeconds(stopSeconds), Duration.ofSeconds(10));

        LastStreams.awaitWhileLeaving(remaining, () -> round(leaving), extension);

        assertThat(rounds).isEqualTo(expectedRounds);
    }

    private int round(int leaving) {
        rounds++;
        remaining = Math.max(0, remaining - leaving);
        return remaining;
    }
}
