// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.publish;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.Nodes;

/** Wakes the connections that wait until the lease of this node is sure, one task for each. Safe for any thread. */
public final class LeaseWaiters {

    /** From the last renewal to the first one at a new leader, on a busy host. */
    private static final long ELECTION_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final Host host;
    private final Nodes nodes;
    private volatile long renewedAtNanos;

    // guarded by this
    private final Set<Runnable> waiting = new LinkedHashSet<>();

    public LeaseWaiters(Host host, Nodes nodes) {
        this.host = host;
        this.renewedAtNanos = host.nanos() - ELECTION_NANOS;
        this.nodes = nodes;
        nodes.onRenewal(this::wakeAll);
    }

    /**
     * Whether the lease is sure, or the members may only be electing a leader. Another node would be no faster then.
     * See {@code MetadataOutageTest#aNewClientWaitsForAnElection}.
     */
    public boolean isSureOrSoon() {
        return nodes.isLeaseSure() || host.nanos() - renewedAtNanos < ELECTION_NANOS;
    }

    /**
     * Returns true if the lease is sure. Otherwise the task runs once, on any thread, when it is worth asking again.
     */
    boolean awaitSure(Runnable task) {
        if (nodes.isLeaseSure()) {
            return true;
        }
        synchronized (this) {
            waiting.add(task);
        }
        // A renewal between the first check and the registration has not seen the task. If it is gone, it was woken.
        // (LeaseWaitersTest#seesARenewalThatComesBeforeTheTaskIsRegistered)
        return nodes.isLeaseSure() && remove(task);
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
        if (nodes.isLeaseSure()) {
            renewedAtNanos = host.nanos();
        }
        List<Runnable> tasks;
        synchronized (this) {
            tasks = List.copyOf(waiting);
        }
        tasks.forEach(this::wake);
    }
}
