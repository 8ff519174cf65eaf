// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Compares many programs at a time, each in a lane, and shrinks those that fail. Owns the threads of the lanes. */
public final class Campaign implements AutoCloseable {

    /** While a program shrinks, most of the time would go into waiting for what is missing. */
    private static final Duration SHRINKING_PATIENCE = Duration.ofSeconds(3);

    private static final int PROGRESS_STEP = 500;

    /** @param gateways of one cluster */
    public record Servers(InetSocketAddress mosquitto, List<InetSocketAddress> gateways) {}

    /**
     * What a campaign has found.
     *
     * @param programs how many were compared
     * @param known in how many programs each listed difference has occurred
     * @param failures the programs with other differences
     */
    public record Result(int programs, long deliveries, Map<KnownDifference, Integer> known, List<Failure> failures) {}

    /** A program with a difference that is not listed. */
    public static final class Failure {
        private static final int MOST_LINES = 8;

        private final int index;
        private final Outcome outcome;

        private Failure(int index, Outcome outcome) {
            this.index = index;
            this.outcome = outcome;
        }

        /** The position of the program in its campaign. */
        public int index() {
            return index;
        }

        public String firstDifference() {
            return outcome.differences().get(0).toString();
        }

        /** The program, its differences, and the command that repeats it. */
        public String describe(int gateways) {
            StringBuilder text = new StringBuilder(outcome.program().listing());
            outcome.differences().stream()
                    .limit(MOST_LINES)
                    .forEach(difference -> text.append("  ").append(difference).append('\n'));
            String program = outcome.program().steps().isEmpty()
                    ? "|"
                    : outcome.program().toString();
            String option = gateways == 1 ? "" : " --gateways " + gateways;
            return text + "  mqtt-bench/differences.sh" + option + " --program '" + program + "'\n";
        }
    }

    private final BlockingQueue<Lane> idle = new LinkedBlockingQueue<>();
    private final ExecutorService threads;
    private final Duration patience;

    /** @param patience how long a client waits for a packet before it counts as missing */
    public Campaign(Servers servers, int lanes, Duration patience) {
        this.patience = patience;
        this.threads = Executors.newFixedThreadPool(lanes);
        IntStream.range(0, lanes).forEach(number -> idle.add(new Lane(servers, number)));
    }

    /**
     * Begins no more programs when the given number of them has failed.
     *
     * @param progress gets lines for people, from any thread
     */
    public Result compare(int count, IntFunction<Program> programs, int maxFailures, Consumer<String> progress) {
        AtomicInteger failed = new AtomicInteger();
        AtomicInteger done = new AtomicInteger();
        List<CompletableFuture<Optional<Outcome>>> pending = IntStream.range(0, count)
                .mapToObj(index -> inLane(lane -> {
                    if (failed.get() >= maxFailures) {
                        return Optional.<Outcome>empty();
                    }
                    Outcome outcome = lane.compare(programs.apply(index), patience, true);
                    if (!outcome.differences().isEmpty()) {
                        failed.incrementAndGet();
                        progress.accept("program " + index + ": " + new Failure(index, outcome).firstDifference());
                    }
                    int finished = done.incrementAndGet();
                    if (finished % PROGRESS_STEP == 0) {
                        progress.accept(finished + " of " + count + " programs, " + failed + " failed");
                    }
                    return Optional.of(outcome);
                }))
                .toList();
        Map<KnownDifference, Integer> known = new EnumMap<>(KnownDifference.class);
        Stream.of(KnownDifference.values()).forEach(difference -> known.put(difference, 0));
        List<Failure> failures = new ArrayList<>();
        int compared = 0;
        long deliveries = 0;
        for (int index = 0; index < count; index++) {
            Outcome outcome = pending.get(index).join().orElse(null);
            if (outcome != null) {
                compared++;
                deliveries += outcome.deliveries();
                outcome.known().forEach(difference -> known.merge(difference, 1, Integer::sum));
                if (!outcome.differences().isEmpty()) {
                    failures.add(new Failure(index, outcome));
                }
            }
        }
        return new Result(compared, deliveries, known, failures);
    }

    /** Makes some of the failed programs as small as possible. It prefers different kinds of differences. */
    public List<Failure> shrink(List<Failure> failures, int count) {
        Map<String, Integer> seen = new HashMap<>();
        Map<Failure, Integer> rank = new HashMap<>();
        failures.forEach(failure -> rank.put(failure, seen.merge(failure.outcome.kind(), 1, Integer::sum)));
        List<CompletableFuture<Failure>> pending = failures.stream()
                .sorted(Comparator.comparing(rank::get))
                .limit(count)
                .map(failure -> CompletableFuture.supplyAsync(() -> shrink(failure), task -> new Thread(task).start()))
                .toList();
        return pending.stream().map(CompletableFuture::join).toList();
    }

    private Failure shrink(Failure failure) {
        Shrinker shrinker = new Shrinker(failure.outcome, programs -> {
            List<CompletableFuture<Outcome>> pending = programs.stream()
                    .map(program -> inLane(lane -> lane.compare(program, SHRINKING_PATIENCE, false)))
                    .toList();
            return pending.stream().map(CompletableFuture::join).toList();
        });
        return new Failure(failure.index, shrinker.shrink());
    }

    private interface Work<T> {
        T apply(Lane lane) throws IOException;
    }

    private <T> CompletableFuture<T> inLane(Work<T> work) {
        return CompletableFuture.supplyAsync(
                () -> {
                    Lane lane = idle.remove(); // there are as many lanes as threads
                    try {
                        return work.apply(lane);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    } finally {
                        idle.add(lane);
                    }
                },
                threads);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
