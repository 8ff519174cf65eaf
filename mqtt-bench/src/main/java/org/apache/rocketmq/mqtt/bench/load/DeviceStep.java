// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.util.IntSummaryStatistics;
import java.util.Map;
import java.util.PrimitiveIterator;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * One step of {@link DevicesTest}: hands out the numbers of its devices, and counts their results. Safe for any thread.
 */
final class DeviceStep {
    static final int NONE = Integer.MIN_VALUE;

    private static final long TELL_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final String name;
    private final PrimitiveIterator.OfInt waiting;
    private final int total;
    private final long startNanos = System.nanoTime();
    private final Map<String, IntSummaryStatistics> faults = new TreeMap<>();
    private final Map<String, Integer> retries = new TreeMap<>();
    private long toldNanos = startNanos;
    private int succeeded;
    private int ended;
    private boolean isOver;

    /** @param total how many numbers there are */
    DeviceStep(String name, IntStream numbers, int total) {
        this.name = name;
        this.waiting = numbers.iterator();
        this.total = total;
    }

    /** The next number, or {@link #NONE}. The caller must report its end. */
    synchronized int next() {
        return !isOver && waiting.hasNext() ? waiting.nextInt() : NONE;
    }

    synchronized void ended(boolean isSuccess) {
        ended++;
        succeeded += isSuccess ? 1 : 0;
    }

    synchronized void fault(int device, String what) {
        faults.computeIfAbsent(what, key -> new IntSummaryStatistics()).accept(device);
    }

    /** A connection has failed or ended, and its client makes another. */
    synchronized void retried(String reason) {
        retries.merge(reason, 1, Integer::sum);
    }

    /** Returns when all have ended, or when none has succeeded for so many seconds. */
    void await(int patienceSeconds, Report report) {
        boolean _ = Pacer.await(patienceSeconds, this::tellProgress, this::hasEnded);
        describe(report);
    }

    private synchronized boolean hasEnded() {
        return ended == total;
    }

    /** A step of a large fleet takes minutes. The standard output is left to the report. */
    private synchronized long tellProgress() {
        if (System.nanoTime() - toldNanos >= TELL_NANOS) {
            toldNanos = System.nanoTime();
            System.err.println(name + ": " + succeeded + " of " + total + " after " + Math.round(seconds()) + " s");
        }
        return succeeded;
    }

    private double seconds() {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    private synchronized void describe(Report report) {
        isOver = true;
        double seconds = seconds();
        Map<String, Object> row = Report.map("step", name, "wanted", total, "succeeded", succeeded);
        row.putAll(Report.map("seconds", seconds, "per_second", succeeded / seconds));
        report.row("steps", row);
        retries.forEach((reason, times) -> report.note(name + ": " + times + " connections were repeated: " + reason));
        faults.forEach((what, devices) -> report.fault(name + ": " + what + ": " + devices.getCount() + " times"
                + (devices.getMin() < 0 ? "" : ", devices " + devices.getMin() + " to " + devices.getMax())));
        if (ended < total) {
            report.fault(name + ": given up without progress; " + (total - ended) + " are left");
        }
    }
}
