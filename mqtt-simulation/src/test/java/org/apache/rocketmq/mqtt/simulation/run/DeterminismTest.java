// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.event.Level;

/**
 * Compares trace hashes with a second JVM that has other identity hashes, processors, heap, language and time zone.
 * {@code -Dsimulation.otherJdk=FOLDER} gives it another JDK too.
 *
 * <p>If this fails, run the seed twice with {@code --log trace}, which prints each task and the bytes of each write. The
 * first line with another time, thread or content is close to the cause. The addresses in the names of tasks always differ.
 */
@Tag("slow")
final class DeterminismTest {
    private static final List<Long> SEEDS = List.of(1L, 2L, 3L, 4L, 5L, 6L);

    /** Each seed follows other seeds in the second JVM, so that static state shows too. */
    @Test
    void aSeedHasTheSameTraceInAnotherJvm() throws Exception {
        List<Long> reversed = SEEDS.stream().sorted(Comparator.reverseOrder()).toList();
        Process other = new ProcessBuilder(
                        Path.of(
                                        System.getProperty("simulation.otherJdk", System.getProperty("java.home")),
                                        "bin",
                                        "java")
                                .toString(),
                        "-XX:+UnlockExperimentalVMOptions",
                        "-XX:hashCode=3",
                        "-XX:ActiveProcessorCount=7",
                        "-Xmx300m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Duser.timezone=Asia/Shanghai",
                        "-Duser.language=de",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Simulate.class.getName(),
                        "--shrink=0",
                        "--seed=" + reversed.stream().map(String::valueOf).collect(Collectors.joining(",")))
                .redirectErrorStream(true)
                .start();
        try {
            List<String> traces = new ArrayList<>();
            SEEDS.forEach(seed -> traces.add(0, traceOf(seed)));
            String output = new String(other.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

            assertThat(output.lines().filter(line -> line.startsWith("trace ")))
                    .as("%s", output)
                    .doesNotHaveDuplicates()
                    .containsExactlyElementsOf(traces);
        } finally {
            other.destroyForcibly();
        }
    }

    @Test
    void aSeedRepeatsWithItsLogSwitchedOn() {
        List<String> log = new ArrayList<>();

        Outcome quiet = Run.of(Plans.of(7, null, null));
        Outcome logged = Run.of(Plans.of(7, null, null), world -> world.logTo(log::add, Level.DEBUG));

        assertThat(logged.traceHash()).isEqualTo(quiet.traceHash());
        assertThat(log).isNotEmpty();
    }

    private static String traceOf(long seed) {
        return String.format("trace %016x", Run.of(Plans.of(seed, null, null)).traceHash());
    }
}
