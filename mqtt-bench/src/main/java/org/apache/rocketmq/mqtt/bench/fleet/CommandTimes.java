// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.fleet;

import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.bench.load.Latencies;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.jspecify.annotations.Nullable;

/** How long commands take from the backend to connected devices on fast links. Safe for any thread. */
final class CommandTimes {
    private static final int ALLOWED_P99_MILLIS = 100;

    private final Latencies during = new Latencies();
    private final Latencies outside = new Latencies();
    private Latencies interval = new Latencies();
    private boolean isJudged = true;
    private @Nullable Long rolloutBegin;
    private @Nullable Long rolloutEnd;

    /** Crashes stop commands for seconds, so their times are only reported. */
    synchronized void allowAnyTime() {
        isJudged = false;
    }

    synchronized void rolloutBegins(long nanos) {
        rolloutBegin = nanos;
    }

    synchronized void rolloutEnds(long nanos) {
        rolloutEnd = nanos;
    }

    synchronized boolean isDuringRollout(long nanos) {
        return rolloutBegin != null && nanos - rolloutBegin >= 0 && (rolloutEnd == null || nanos - rolloutEnd < 0);
    }

    synchronized void record(long sentNanos, long arrivedNanos) {
        (isDuringRollout(sentNanos) ? during : outside).record(arrivedNanos - sentNanos);
        interval.record(arrivedNanos - sentNanos);
    }

    /** The times since the last call. */
    synchronized Latencies takeInterval() {
        Latencies taken = interval;
        interval = new Latencies();
        return taken;
    }

    synchronized void describe(Report report) {
        report.latency("commands during the roll-out", during);
        report.latency("other commands", outside);
        if (rolloutBegin != null && rolloutEnd != null) {
            report.put("fleet", "rollout_seconds", TimeUnit.NANOSECONDS.toSeconds(rolloutEnd - rolloutBegin));
        }
        long p99 = during.percentile(99) / 1_000;
        if (!isJudged) {
            report.note("the times of commands are not judged in a run with kills");
        } else if (during.count() == 0) {
            report.fault("no command was measured during the roll-out");
        } else if (p99 >= ALLOWED_P99_MILLIS) {
            report.fault(
                    "p99 of commands during the roll-out: " + p99 + " ms (expected: < " + ALLOWED_P99_MILLIS + ")");
        }
    }
}
