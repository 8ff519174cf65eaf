// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.util.List;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;

/**
 * Finds the best throughput of messages and of reconnects, and then asks for more: twice as many messages, and all
 * reconnects at once. The server must keep most of its throughput and all its connections, and recover soon.
 */
public record OverloadTest() implements Scenario {
    private static final double LEAST_SHARE = 0.8;
    private static final int MOST_RECOVERY_SECONDS = 10;
    private static final int GIVE_UP_SECONDS = 120;
    private static final double RATE_FACTOR = 1.25;
    private static final int STEP_SECONDS = 5;
    private static final int LATE_MILLIS = 1_000;
    private static final int CALM_SECONDS = 3;
    private static final int CONNECTING_AT_A_TIME = 500;

    /** One device of so many stays connected while the others reconnect, and gets a message each second. */
    private static final int STAYING_ONE_OF = 50;

    @Override
    public void run(Options options, Report report) throws Exception {
        List<String> steps = options.choices("steps", List.of("messages", "reconnects"));
        ServerFigures figures = ServerFigures.of(options);
        try (MqttServers servers = options.servers();
                OverloadDevices devices = new OverloadDevices(servers, options)) {
            devices.connect(0, CONNECTING_AT_A_TIME);
            figures.begin();
            Phases run = new Phases(devices, report, options.on("verbose"));
            if (steps.isEmpty() || steps.contains("messages")) {
                run.messages(options.number("rate"), options.number("warmup"), options.number("seconds"));
            }
            if (steps.isEmpty() || steps.contains("reconnects")) {
                run.reconnects();
            }
            figures.end(report, devices.delivered.sum());
            devices.faults().forEach(report::fault);
        }
    }

    private record Phases(OverloadDevices devices, Report report, boolean isVerbose) {

        void messages(int firstRate, int warmUpSeconds, int seconds) {
            carry("warm-up", firstRate, warmUpSeconds);
            settle();
            double best = 0;
            int misses = 0;
            for (double rate = firstRate; misses < 2; ) { // one miss may be a pause of Java
                double carried = carry("search", rate, STEP_SECONDS);
                best = Math.max(best, carried);
                if (carried >= rate * 0.9) {
                    misses = 0;
                    rate *= RATE_FACTOR;
                } else {
                    misses++;
                    settle();
                }
            }
            double overloaded = carry("twice the best", 2 * best, seconds);
            judge("messages", best, overloaded, recover(devices.size(), best / 2));
        }

        void reconnects() {
            int staying = Math.max(2, devices.size() / STAYING_ONE_OF / 2 * 2);
            double best = 0;
            for (int round = 0; round < 2; round++) {
                best = Math.max(best, reconnect("reconnects in turn", staying, CONNECTING_AT_A_TIME));
                recover(staying, staying);
            }
            double overloaded = reconnect("reconnects at once", staying, devices.size());
            judge("reconnects", best, overloaded, recover(staying, staying));
        }

        /** Returns the deliveries in a second. */
        private double carry(String step, double rate, int seconds) {
            long before = devices.delivered.sum();
            long start = System.nanoTime();
            long longest = 0;
            Pacer load = load(devices.size(), rate);
            try (load) {
                for (int second = 0; second < seconds; second++) {
                    longest = Math.max(longest, watchSecond(step));
                }
            }
            return addRow(step, Math.round(rate), devices.delivered.sum() - before, start, longest);
        }

        /** Returns the devices that have connected and subscribed in a second. */
        private double reconnect(String step, int staying, int atATime) {
            devices.takeLongestMillis();
            Pacer load = load(staying, staying);
            try (load) {
                long start = System.nanoTime();
                devices.breakLinks(staying);
                devices.connect(staying, atATime);
                return addRow(step, atATime, devices.size() - staying, start, devices.takeLongestMillis());
            }
        }

        /** Returns the seconds until no message is late any more, under a load that the server can carry. */
        private int recover(int among, double rate) {
            int seconds = 0;
            Pacer load = load(among, rate);
            try (load) {
                for (int calm = 0; calm < CALM_SECONDS && seconds < GIVE_UP_SECONDS; seconds++) {
                    long before = devices.delivered.sum();
                    boolean isCalm = watchSecond("recovery") < LATE_MILLIS && devices.delivered.sum() > before;
                    calm = isCalm ? calm + 1 : 0;
                }
            }
            settle();
            return seconds - CALM_SECONDS;
        }

        private Pacer load(int among, double rate) {
            return new Pacer(rate, (index, due) -> devices.send(among, index, due));
        }

        /** Returns the longest time of a message in this second. */
        private long watchSecond(String step) {
            long before = devices.delivered.sum();
            Pacer.sleep(1);
            long longest = devices.takeLongestMillis();
            if (isVerbose) {
                System.err.println(
                        step + ": " + (devices.delivered.sum() - before) + " delivered, at most " + longest + " ms");
            }
            return longest;
        }

        private void settle() {
            if (!devices.awaitDelivered()) {
                throw new IllegalStateException("messages do not arrive: " + devices.faults());
            }
            devices.takeLongestMillis();
        }

        private double addRow(String step, long offered, long done, long startNanos, long longestMillis) {
            double perSecond = done * 1e9 / (System.nanoTime() - startNanos);
            var row = Report.map("step", step, "offered", offered, "per_second", Math.round(perSecond));
            row.put("longest_ms", longestMillis);
            row.put("failed_connects", devices.failedConnects.sumThenReset());
            row.put("lost_connections", devices.takeLostConnections());
            report.row("steps", row);
            if (isVerbose) {
                System.err.println(row);
            }
            return perSecond;
        }

        private void judge(String what, double best, double overloaded, int recoverySeconds) {
            report.put(what, "best_per_second", Math.round(best));
            report.put(what, "share_in_overload", overloaded / best);
            report.put(what, "recovery_seconds", recoverySeconds);
            if (overloaded < best * LEAST_SHARE) {
                report.fault(what + ": less than " + Math.round(100 * LEAST_SHARE) + " % of the best throughput");
            }
            if (recoverySeconds > MOST_RECOVERY_SECONDS) {
                report.fault(what + ": no recovery within " + MOST_RECOVERY_SECONDS + " s");
            }
        }
    }
}
