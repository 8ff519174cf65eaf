// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.bench.load.Timings.Phase;

/**
 * Lets connected clients work for {@code --warmup} and then for {@code --seconds}, and reports the rates, the latency and the
 * server's figures of the latter. Belongs to the thread of the scenario.
 */
record TimedLoad(Options options, LoadClients clients, ServerFigures figures, Report report) {

    private record Counts(long sent, long acknowledged, long received) {

        static Counts of(Phase... phases) {
            return new Counts(
                    sum(phases, Phase::sendLag), sum(phases, Phase::acknowledged), sum(phases, Phase::endToEnd));
        }

        private static long sum(Phase[] phases, Function<Phase, Latencies> kind) {
            return Stream.of(phases).map(kind).mapToLong(Latencies::count).sum();
        }

        Counts minus(Counts earlier) {
            return new Counts(sent - earlier.sent, acknowledged - earlier.acknowledged, received - earlier.received);
        }
    }

    /**
     * Sends {@code --rate} messages a second. The topics take turns.
     *
     * @param inARow messages to one topic that are due together
     * @return deliveries per second
     */
    double atRate(int inARow) throws IOException {
        AtomicLong turns = new AtomicLong();
        Pacer.Tick tick = (index, dueNanos) -> {
            long turn = turns.getAndIncrement();
            for (int i = 0; i < inARow; i++) {
                clients.send(turn, dueNanos);
            }
        };
        double turnsPerSecond = (double) options.number("rate") / inARow;
        long start = System.nanoTime();
        Pacer.run(turnsPerSecond, start, start + options.nanos("warmup"), tick);
        figures.begin(); // no message is due meanwhile, because the server works for its metrics
        long publishedBefore = clients.published();
        long from = System.nanoTime();
        Phase phase = clients.timings().begin(from);
        Pacer.run(turnsPerSecond, from, from + options.nanos("seconds"), tick);
        clients.awaitSent(options.number("drain"));
        clients.awaitDelivered(options.number("drain"), report);
        return describe(Counts.of(phase), phase, publishedBefore);
    }

    /** Sends as fast as the window allows. */
    void within(DeliveryWindow window) throws IOException {
        long start = System.nanoTime();
        long from = start + options.nanos("warmup");
        long end = from + options.nanos("seconds");
        Phase before = clients.timings().begin(start);
        Phase phase = clients.timings().begin(from);
        window.publishUntil(end);
        // By their time, not by that of the message: at a slow server, one window of messages outlasts the test.
        Pacer.parkUntil(from);
        Counts atFirst = Counts.of(before, phase);
        figures.begin();
        long publishedBefore = clients.published();
        Pacer.parkUntil(end);
        Counts counts = Counts.of(before, phase).minus(atFirst);
        clients.awaitDelivered(options.number("drain"), report);
        describe(counts, phase, publishedBefore);
    }

    private double describe(Counts counts, Phase phase, long publishedBefore) throws IOException {
        double seconds = options.number("seconds");
        report.put("rate", "sent_per_second", counts.sent() / seconds);
        report.put("rate", "acknowledged_per_second", counts.acknowledged() / seconds);
        report.put("rate", "received_per_second", counts.received() / seconds);
        phase.describe(report);
        figures.end(report, clients.published() - publishedBefore);
        return counts.received() / seconds;
    }
}
