// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;

/**
 * Empties the windows of queues that have become quiet, with one timer for all. Thread-safe.
 */
final class QuietWindows {

    static final long TICK_MILLIS = 500;

    private final Scheduler scheduler;
    private List<QueueWindow> filled = new ArrayList<>(); // guarded by this

    QuietWindows(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** A window has got messages. It keeps them for at least some time, and as long as further ones follow. */
    void keep(QueueWindow window, long millis) {
        if (window.keepFor((int) (millis / TICK_MILLIS) + 1)) {
            add(List.of(window));
        }
    }

    private void add(List<QueueWindow> windows) {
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
        List<QueueWindow> windows;
        synchronized (this) {
            windows = filled;
            filled = new ArrayList<>();
        }
        windows.removeIf(QueueWindow::clearIfDue);
        add(windows);
    }
}
