// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Meters.Counter;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;

/**
 * Waits until each node has the routes up to a revision, or has lost its lease. One request is in transit; callers that
 * arrive meanwhile share the next one. Safe for any thread.
 */
final class RouteBarrier {

    /** How long the leader holds one request. */
    private static final int WAIT_MILLIS = 1_000;

    private final Transport transport;
    private final long mostRequests;
    private final Counter late;
    private final Scheduler scheduler;

    // guarded by this
    private List<CompletableFuture<Void>> waiting = new ArrayList<>();
    private long highest;
    private boolean isSending;

    RouteBarrier(Transport transport, long leaseMillis, Meters meters, Scheduler scheduler) {
        this.transport = transport;
        this.mostRequests = 2 * leaseMillis / WAIT_MILLIS + 2; // a new leader starts the leases again
        this.scheduler = scheduler;
        this.late = meters.counter("mqtt_meta_barrier_late");
    }

    /** Fails with category RETRY if the leader has not confirmed the barrier within about two leases. */
    CompletionStage<Void> passed(long revision) {
        CompletableFuture<Void> passed = new CompletableFuture<>();
        boolean begins;
        synchronized (this) {
            waiting.add(passed);
            highest = Math.max(highest, revision);
            begins = !isSending;
            isSending = true;
        }
        if (begins) {
            next();
        }
        return passed;
    }

    private void next() {
        List<CompletableFuture<Void>> group;
        long revision;
        synchronized (this) {
            group = waiting;
            revision = highest;
            waiting = new ArrayList<>();
            isSending = !group.isEmpty();
            if (!isSending) {
                return;
            }
        }
        ask(group, revision, 1);
    }

    /** Repeats the same revision, because a slow node might never reach one that keeps growing. */
    private void ask(List<CompletableFuture<Void>> group, long revision, int number) {
        CompletionStage<Boolean> unused = transport
                .barrier(revision, WAIT_MILLIS)
                .whenComplete((reached, fault) -> {
                    if (fault == null && reached) {
                        next();
                        group.forEach(passed -> passed.complete(null));
                    } else if (number < mostRequests) {
                        if (number == 1) {
                            late.increment();
                        }
                        scheduler.after(
                                fault == null ? 0 : RoutePoller.RETRY_MILLIS, () -> ask(group, revision, number + 1));
                    } else {
                        next();
                        GatewayException failure = new GatewayException(
                                Category.RETRY,
                                "not all gateways have confirmed the route"
                                        + (fault == null ? "" : ": " + GatewayException.plainText(fault)));
                        group.forEach(passed -> passed.completeExceptionally(failure));
                    }
                });
    }
}
