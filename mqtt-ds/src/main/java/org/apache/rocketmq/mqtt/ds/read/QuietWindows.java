// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;

/**
 * Empties the windows of queues that have become quiet, with one timer for all. Messages that stay for long make the
 * pauses of the garbage collector longer. Thread-safe.
 */
final class QuietWindows {

    static final long TICK_MILLIS = 500;

    /** An event loop that is late would have to fetch the messages, and so fall further behind. */
    private static final int TICKS_FOR_LATE_LOOP = 20;

    private final Scheduler scheduler;
    private List<Kept> filled = new ArrayList<>(); // guarded by this

    private record Kept(QueueWindow window, BooleanSupplier isLoopLate) {}

    QuietWindows(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** A window has got messages. It keeps them for at least some time, and as long as further ones follow. */
    void keep(QueueWindow window, long millis, BooleanSupplier isLoopLate) {
        if (window.keepFor((int) (millis / TICK_MILLIS) + 1)) {
            add(List.of(new Kept(window, isLoopLate)));
        }
    }

    private void add(List<Kept> windows) {
        boolean isFirst;
        synchronized (this) {
            isFirst = filled.isEmpty();
            filled.addAll(windows);
        }
        if (isFirst && !windows.isEmpty()) {
            scheduler.after(TICK_MILLIS, this::tick);
        }
    }

    private void tick() {
        List<Kept> windows;
        synchronized (this) {
            windows = filled;
            filled = new ArrayList<>();
        }
        for (Kept each : windows) {
            if (each.isLoopLate.getAsBoolean()) {
                boolean unused = each.window.keepFor(TICKS_FOR_LATE_LOOP);
            }
        }
        windows.removeIf(each -> each.window.clearIfDue());
        add(windows);
    }
}
