// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.compare.Action.Option;
import org.apache.rocketmq.mqtt.common.compare.Action.Verb;

/** Compares one program after the other under the same topics, and cleans up after each. One thread uses it at a time. */
final class Lane {

    /** Longer than the gateway waits before it reads again what it has delivered from memory. */
    private static final Duration LINGER = Duration.ofMillis(600);

    private static final Duration LONG_PATIENCE = Duration.ofSeconds(30);

    /** mosquitto's default; the gateway's is higher. */
    static final int MAX_INFLIGHT = 20;

    private final Campaign.Servers servers;
    private final int number;

    /** Grows when a clean-up fails, since its topics may still have retained messages. */
    private int generation;

    private boolean used;

    Lane(Campaign.Servers servers, int number) {
        this.servers = servers;
        this.number = number;
    }

    /** @param counts whether known differences are counted, which needs more runs on mosquitto */
    Outcome compare(Program program, Duration patience, boolean counts) throws IOException {
        if (!used) {
            removeRetained();
        }
        Corrections corrections = new Corrections(EnumSet.allOf(KnownDifference.class));
        Trace expected;
        List<String> crowded;
        try (Run run = onMosquitto(corrections)) {
            expected = run.execute(program, Duration.ZERO);
            crowded = program.clients().stream()
                    .filter(client -> run.mostWithheld(client) >= MAX_INFLIGHT)
                    .toList();
            cleanUp(run, program);
        }
        if (!crowded.isEmpty()) { // a server may choose which messages fill the window
            return compare(withoutWithholding(program, crowded), patience, counts);
        }
        if (expected.timeout != null) {
            throw new IOException("mosquitto did not answer: " + expected.timeout + " in " + program);
        }
        Set<KnownDifference> known = EnumSet.noneOf(KnownDifference.class);
        for (KnownDifference difference : corrections.made()) {
            if (counts && (!difference.changesPackets || matters(difference, program, expected))) {
                known.add(difference);
            }
        }
        Corrections none = new Corrections(Set.of());
        try (Run run = new Run(servers.gateways(), newNames(), none, expected, patience)) {
            Trace actual = run.execute(program, LINGER);
            Stream.of(KnownDifference.values())
                    .filter(difference -> !corrections.aside(difference).equals(none.aside(difference)))
                    .forEach(known::add);
            List<Difference> differences = new ArrayList<>(Difference.between(expected, actual));
            if (!cleanUp(run, program)) {
                differences.add(new Difference("no answer", "clean-up", "the end of sessions and retained messages"));
            }
            long deliveries = actual.connections.values().stream()
                    .mapToLong(Trace::deliveries)
                    .sum();
            return new Outcome(program, differences, known, deliveries);
        }
    }

    private static Program withoutWithholding(Program program, List<String> clients) {
        return program.map(
                step -> clients.contains(step.client()) && step.has(Verb.WITHHOLD) ? List.of() : step.actions());
    }

    /** Whether mosquitto has another result without one correction. */
    private boolean matters(KnownDifference difference, Program program, Trace corrected) throws IOException {
        try (Run run = onMosquitto(new Corrections(EnumSet.complementOf(EnumSet.of(difference))))) {
            Trace plain = run.execute(program, Duration.ZERO);
            cleanUp(run, program);
            return !Difference.between(corrected, plain).isEmpty();
        }
    }

    private Run onMosquitto(Corrections corrections) throws IOException {
        return new Run(List.of(servers.mosquitto()), newNames(), corrections, null, LONG_PATIENCE);
    }

    private boolean cleanUp(Run run, Program program) throws IOException {
        boolean done = run.cleanUp(program.steps().stream()
                .flatMap(step -> step.actions().stream())
                .filter(action -> action.has(Option.RETAIN))
                .map(Action::topic)
                .distinct()
                .toList());
        generation += done ? 0 : 1;
        return done;
    }

    /** An earlier campaign may have been interrupted. This also makes the gateway create its RocketMQ topics. */
    private void removeRetained() throws IOException {
        try (Run run = new Run(servers.gateways(), newNames(), new Corrections(Set.of()), new Trace(), LONG_PATIENCE)) {
            used = run.cleanUp(Program.TOPICS);
        }
        if (!used) {
            throw new IOException("the gateway at " + servers.gateways().get(0) + " does not accept messages");
        }
    }

    private Namespace newNames() {
        long run = ThreadLocalRandom.current().nextLong(Long.MAX_VALUE);
        return new Namespace("lane-" + number + "-" + generation, Long.toString(run, Character.MAX_RADIX));
    }
}
