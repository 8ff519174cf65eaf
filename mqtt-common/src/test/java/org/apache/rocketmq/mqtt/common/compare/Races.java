// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Runs seeded programs whose clients act at the same time. Their messages have many valid orders, so each program checks
 * final states and causal order. The run on mosquitto shows that the check does not demand too much.
 */
public final class Races {

    /** Without it, many round trips take 40 ms. */
    public static final String MOSQUITTO_SETTING = "set_tcp_nodelay true";

    private static final List<Kind> KINDS = List.of(
            new Kind("reactions", ReactionRace::run),
            new Kind("writers", WritersRace::run),
            new Kind("short-wakes", ShortWakeRace::run),
            new Kind("retained-list", RetainedListRace::run),
            new Kind("short-connections", ShortConnectionsRace::run));

    /** More would let the programs wait for each other instead of racing. */
    private static final int LANES = 5;

    private record Kind(String name, Script script) {}

    /** Throws if a packet is missing or wrong. */
    private interface Script {
        void run(RaceRun run) throws IOException;
    }

    private Races() {}

    /**
     * Returns a line for each failed run. Consecutive seeds have different kinds of programs.
     *
     * @param progress gets these lines at once, from any thread
     */
    public static List<String> compare(Campaign.Servers servers, long firstSeed, int count, Consumer<String> progress) {
        ExecutorService threads = Executors.newFixedThreadPool(LANES);
        try {
            List<CompletableFuture<List<String>>> pending = IntStream.range(0, count)
                    .mapToObj(index -> CompletableFuture.supplyAsync(
                            () -> runOnBoth(servers, firstSeed + index, progress), threads))
                    .toList();
            return pending.stream()
                    .flatMap(failures -> failures.join().stream())
                    .toList();
        } finally {
            threads.shutdownNow();
        }
    }

    private static List<String> runOnBoth(Campaign.Servers servers, long seed, Consumer<String> progress) {
        List<String> failures = new ArrayList<>();
        runOn("mosquitto", List.of(servers.mosquitto()), seed, failures);
        runOn("the gateway", servers.gateways(), seed, failures);
        failures.forEach(progress);
        return failures;
    }

    private static void runOn(String server, List<InetSocketAddress> nodes, long seed, List<String> failures) {
        Kind kind = KINDS.get(Math.floorMod(seed, KINDS.size()));
        RaceRun run = new RaceRun(nodes, seed);
        try (run) {
            kind.script().run(run);
        } catch (IOException e) {
            failures.add(
                    "seed %d on %s, %s %s: %s".formatted(seed, server, kind.name(), run.choices(), e.getMessage()));
        }
    }
}
