// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ShrinkerTest {
    private record Pause(Duration at, int seconds) implements Step {
        @Override
        public List<Step> simpler() {
            return seconds > 1 ? List.of(new Pause(at, seconds / 2)) : List.of();
        }

        @Override
        public String toString() {
            return "pause for " + seconds + " s";
        }
    }

    private final Plan<String> plan = new Plan<>(
            7,
            "plain",
            IntStream.range(0, 100)
                    .<Step>mapToObj(i -> new Pause(Duration.ofSeconds(99 - i), 64))
                    .toList());

    @Test
    void keepsOnlyTheStepsThatTheFailureNeedsInTheirMildestForm() {
        Plan<String> shrunk = Shrinker.shrink(plan, tried -> pauses(tried, 13, 1) && pauses(tried, 71, 5), 100);

        assertThat(shrunk.story().lines())
                .containsExactly("seed 7: plain", "  13.000 s  pause for 1 s", "  71.000 s  pause for 8 s");
    }

    @Test
    void stopsAfterTheAllowedRuns() {
        List<Plan<String>> runs = new ArrayList<>();

        Plan<String> shrunk = Shrinker.shrink(plan, tried -> runs.add(tried) && pauses(tried, 13, 1), 3);

        assertThat(runs).hasSize(3);
        assertThat(pauses(shrunk, 13, 1)).isTrue();
    }

    private static boolean pauses(Plan<String> plan, int at, int atLeast) {
        return plan.steps().stream()
                .anyMatch(step -> step.at().toSeconds() == at && ((Pause) step).seconds() >= atLeast);
    }
}
