// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.util.concurrent.EventExecutor;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.LeaseRenewals;
import org.apache.rocketmq.mqtt.common.port.Nodes;

/** Wakes the connections that wait until the lease of this node is sure, one task for each. Safe for any thread. */
final class LeaseWaiters {

    /** The nodes of a plug-in do not tell of renewals. */
    private static final long POLL_MILLIS = 100;

    private final Nodes nodes;

    // guarded by this
    private final Set<Runnable> waiting = new LinkedHashSet<>();

    LeaseWaiters(Nodes nodes) {
        this.nodes = nodes;
        if (nodes instanceof LeaseRenewals renewals) {
            renewals.onRenewal(this::wakeAll);
        }
    }

    /** Whether the lease is sure. If not, the task runs once, on any thread, when it is worth asking again. */
    boolean isSureOrWakes(Runnable task, EventExecutor loop) {
        if (nodes.isLeaseSure()) {
            return true;
        }
        synchronized (this) {
            if (waiting.add(task) && !(nodes instanceof LeaseRenewals)) {
                Future<?> unused = loop.schedule(() -> wake(task), POLL_MILLIS, TimeUnit.MILLISECONDS);
            }
        }
        return nodes.isLeaseSure() && remove(task); // a renewal may have come in between
    }

    synchronized boolean remove(Runnable task) {
        return waiting.remove(task);
    }

    private void wake(Runnable task) {
        if (remove(task)) {
            task.run();
        }
    }

    private void wakeAll() {
        List<Runnable> tasks;
        synchronized (this) {
            tasks = List.copyOf(waiting);
        }
        tasks.forEach(this::wake);
    }
}
