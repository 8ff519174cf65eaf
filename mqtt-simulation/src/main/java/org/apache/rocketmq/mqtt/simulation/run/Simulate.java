// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.PrimitiveIterator;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.simulation.checks.Finding;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.faults.Family;
import org.apache.rocketmq.mqtt.simulation.faults.Fault;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code mqtt-simulation/simulate.sh}. */
@Command(
        name = "simulate.sh",
        sortOptions = false,
        usageHelpWidth = 120,
        description = "Runs a cluster in simulated time, with faults, and checks its guarantees.",
        footer = "Exit codes: 0 nothing found, 1 findings, 2 wrong arguments, 3 failure of this command.",
        exitCodeOnExecutionException = 3)
public final class Simulate implements Callable<Integer> {
    private static final int DEFAULT_SEEDS = 100;
    private static final long RANDOM_SEEDS = 1_000_000_000_000L;
    private static final int FINDINGS_SHOWN = 3;

    @Option(
            names = "--seed",
            split = ",",
            paramLabel = "N",
            description = "These seeds; with --seeds or --minutes, the first one. Default: new ones.")
    List<Long> named = new ArrayList<>();

    @Option(names = "--seeds", paramLabel = "N", description = "How many seeds. Default: 100.")
    @Nullable
    Long count;

    @Option(names = "--minutes", paramLabel = "N", description = "Begins no seed after this time.")
    @Nullable
    Double minutes;

    @Option(names = "--first", description = "Stops at the first seed with a finding.")
    boolean stopsAtFirst;

    @Option(
            names = "--kind",
            paramLabel = "REGEX",
            description = "Counts only findings whose kind or text has a match.")
    Pattern wanted = Pattern.compile("");

    @Option(
            names = "--faults",
            split = ",",
            paramLabel = "FAMILY",
            description = "Only these: ${COMPLETION-CANDIDATES}.")
    @Nullable
    List<Family> families;

    @Option(names = "--no-faults", description = "A healthy cluster.")
    boolean isHealthy;

    @Option(names = "--plain", description = "One broker of RocketMQ 5 without a slave, and default settings.")
    boolean isPlain;

    @Option(
            names = "--groups",
            paramLabel = "WHEN",
            description = "Further groups of the metadata: ${COMPLETION-CANDIDATES}. Default: by the seed.")
    Plans.@Nullable Groups groups;

    @Option(
            names = "--age",
            paramLabel = "AGE",
            description =
                    "${COMPLETION-CANDIDATES}. The offsets, epochs and clocks of an old cluster start just below powers of two. Default: by the seed.")
    Plans.@Nullable Start start;

    @Option(
            names = "--shrink",
            paramLabel = "RUNS",
            description =
                    "Runs for shortening the story of the first failing seed; 0: none. Default: 150, with --log 0.")
    @Nullable
    Integer shrinkRuns;

    @Option(
            names = "--log",
            arity = "0..1",
            fallbackValue = "INFO",
            paramLabel = "LEVEL",
            description =
                    "Prints steps and the logs of all processes; with --shrink, of the short story. Levels: warn, info, debug, trace.")
    @Nullable
    Level level;

    @Option(names = "--counts", description = "Prints what was judged, and the counters of the gateways.")
    boolean showsCounts;

    @Option(names = "--help", usageHelp = true, description = "Prints this text.")
    boolean needsHelp;

    private final Host host = Host.system();
    private final PrintWriter out;

    private Simulate(PrintWriter out) {
        this.out = out;
    }

    public static void main(String[] args) {
        System.exit(execute(new PrintWriter(System.out, true, StandardCharsets.UTF_8), args));
    }

    static int execute(PrintWriter out, String... args) {
        return new CommandLine(new Simulate(out))
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setOut(out)
                .setErr(out)
                .execute(args);
    }

    @Override
    public Integer call() {
        if ((count != null && count <= 0) || (minutes != null && !(minutes > 0)) || (isSeries() && named.size() > 1)) {
            out.println("--seeds, --minutes (expected: more than 0, and at most one --seed)");
            return CommandLine.ExitCode.USAGE;
        }
        Summary summary = new Summary();
        Runnable story = () -> {};
        long begin = host.nanos();
        PrimitiveIterator.OfLong seeds = seeds().iterator();
        do {
            Plan<Variant> plan = Plans.of(
                    seeds.nextLong(),
                    isPlain ? Variant.plain() : null,
                    isHealthy ? List.of() : families,
                    groups,
                    start);
            Outcome outcome = shrinkRuns() > 0 ? Run.of(plan) : runWithLog(plan);
            List<Finding> findings = report(plan, outcome);
            if (!findings.isEmpty() && !summary.hasFindings() && shrinkRuns() > 0) {
                story = () -> tellStory(plan, findings.get(0).kind());
            }
            summary.add(plan.seed(), outcome, findings);
            summary.printProgress(out, Duration.ofNanos(host.nanos() - begin));
        } while (seeds.hasNext()
                && !(stopsAtFirst && summary.hasFindings())
                && (minutes == null || host.nanos() - begin < minutes * 60e9));
        if (showsCounts) {
            summary.printCounts(out);
        }
        summary.print(out, Duration.ofNanos(host.nanos() - begin));
        story.run();
        return summary.hasFindings() ? 1 : 0;
    }

    private boolean isSeries() {
        return named.isEmpty() || count != null || minutes != null;
    }

    private LongStream seeds() {
        if (!isSeries()) {
            return named.stream().mapToLong(Long::longValue);
        }
        long first = named.isEmpty() ? host.random().nextLong(RANDOM_SEEDS) : named.get(0);
        out.println("first seed " + first);
        return LongStream.iterate(first, seed -> seed + 1)
                .limit(Objects.requireNonNullElse(count, minutes == null ? DEFAULT_SEEDS : Long.MAX_VALUE));
    }

    private int shrinkRuns() {
        return Objects.requireNonNullElse(shrinkRuns, level == null ? Plans.SHRINK_RUNS : 0);
    }

    private Outcome runWithLog(Plan<Variant> plan) {
        Level shown = level;
        return shown == null ? Run.of(plan) : Run.of(plan, world -> world.logTo(out::println, shown));
    }

    /** Prints the first findings of each kind, and returns all that count. */
    private List<Finding> report(Plan<Variant> plan, Outcome outcome) {
        List<Finding> findings = outcome.findings().stream()
                .filter(each ->
                        wanted.matcher(each.kind() + ": " + each.sentence()).find())
                .toList();
        if (!isSeries()) {
            out.print(plan.withSteps(plan.steps().stream()
                            .filter(Fault.class::isInstance)
                            .toList())
                    .story());
            out.printf("trace %016x%n", outcome.traceHash());
        }
        print(plan.seed(), findings, isSeries() ? 1 : FINDINGS_SHOWN);
        return findings;
    }

    private void print(long seed, List<Finding> findings, int most) {
        findings.stream()
                .collect(Collectors.groupingBy(Finding::kind, TreeMap::new, Collectors.toList()))
                .forEach((kind, all) -> all.stream()
                        .limit(most)
                        .forEach(each -> out.println(
                                "seed " + seed + " " + kind + " (" + all.size() + "): " + each.sentence())));
    }

    private void tellStory(Plan<Variant> plan, String kind) {
        out.println("shortening the " + plan.steps().size() + " steps of seed " + plan.seed());
        Plan<Variant> shortest = Plans.shrink(plan, kind, shrinkRuns());
        Outcome outcome = runWithLog(shortest);
        out.print(shortest.story());
        print(plan.seed(), outcome.findings(), FINDINGS_SHOWN);
    }
}
