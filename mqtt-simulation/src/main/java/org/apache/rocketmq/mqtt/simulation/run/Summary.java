// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.simulation.checks.Finding;

/** Adds up the outcomes of many seeds. */
final class Summary {
    private static final int SEEDS_SHOWN = 12;
    private static final int EXAMPLES_SHOWN = 4;
    private static final Duration PROGRESS_INTERVAL = Duration.ofMinutes(1);

    private final SortedMap<String, List<Long>> seedsByKind = new TreeMap<>();
    private final SortedMap<String, Long> counts = new TreeMap<>();
    private final Map<String, List<Long>> examples = new HashMap<>();
    private Duration simulated = Duration.ZERO;
    private long seeds;
    private long failed;
    private Duration simulatedAtProgress = Duration.ZERO;
    private Duration elapsedAtProgress = Duration.ZERO;

    /** @param findings those of the outcome that count */
    void add(long seed, Outcome outcome, List<Finding> findings) {
        seeds++;
        failed += findings.isEmpty() ? 0 : 1;
        simulated = simulated.plus(outcome.simulated());
        outcome.counts().forEach((name, count) -> counts.merge(name, count, Long::sum));
        outcome.counts().keySet().stream()
                .filter(name -> name.contains(" excused: "))
                .map(name -> examples.computeIfAbsent(name, first -> new ArrayList<>()))
                .filter(known -> known.size() < EXAMPLES_SHOWN)
                .forEach(known -> known.add(seed));
        findings.stream()
                .map(Finding::kind)
                .distinct()
                .forEach(kind -> seedsByKind
                        .computeIfAbsent(kind, first -> new ArrayList<>())
                        .add(seed));
    }

    boolean hasFindings() {
        return failed > 0;
    }

    /** Prints one line a minute, with the speed since the line before. */
    void printProgress(PrintWriter out, Duration elapsed) {
        Duration interval = elapsed.minus(elapsedAtProgress);
        if (interval.compareTo(PROGRESS_INTERVAL) < 0) {
            return;
        }
        out.printf(
                Locale.ROOT,
                "so far %d seeds, %d with findings; now %.0f simulated seconds a second%n",
                seeds,
                failed,
                (double) simulated.minus(simulatedAtProgress).toNanos() / interval.toNanos());
        simulatedAtProgress = simulated;
        elapsedAtProgress = elapsed;
    }

    void printCounts(PrintWriter out) {
        counts.forEach((name, count) -> out.printf(
                Locale.ROOT,
                "%,14d  %s%s%n",
                count,
                name,
                examples.containsKey(name) ? ", seeds " + examples.get(name) : ""));
    }

    void print(PrintWriter out, Duration elapsed) {
        seedsByKind.forEach((kind, failing) -> out.printf(
                Locale.ROOT,
                "%6d  %-24s %s%n",
                failing.size(),
                kind,
                failing.stream().limit(SEEDS_SHOWN).map(String::valueOf).collect(Collectors.joining(","))));
        out.printf(
                Locale.ROOT,
                "%d seeds, %d with findings; %d faults; %d old seeds; %d simulated seconds in %.1f s, %.0f a second%n",
                seeds,
                failed,
                counts.getOrDefault("faults", 0L),
                counts.getOrDefault(Run.OLD_SEEDS, 0L),
                simulated.toSeconds(),
                elapsed.toMillis() / 1e3,
                (double) simulated.toNanos() / elapsed.toNanos());
    }
}
