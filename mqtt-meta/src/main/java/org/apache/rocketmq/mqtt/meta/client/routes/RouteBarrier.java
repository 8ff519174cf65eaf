// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.routes;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.mqtt.common.internal.host.SharedRequest;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Meters.Counter;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.meta.client.lease.Transport;

/**
 * Waits until each node has the routes up to a revision, or has lost its lease. One request is in transit; callers that
 * arrive meanwhile share the next one. Safe for any thread.
 */
public final class RouteBarrier {

    /** How long the leader holds one request. */
    private static final int WAIT_MILLIS = 1_000;

    private final Transport transport;
    private final long mostRequests;
    private final Counter late;
    private final Scheduler scheduler;

    private final AtomicLong highest = new AtomicLong();
    private final SharedRequest<Void> requests = new SharedRequest<>(this::ask);

    public RouteBarrier(Transport transport, long leaseMillis, Meters meters, Scheduler scheduler) {
        this.transport = transport;
        this.mostRequests = 2 * leaseMillis / WAIT_MILLIS + 2; // a new leader starts the leases again
        this.scheduler = scheduler;
        this.late = meters.counter("mqtt_meta_barrier_late");
    }

    /** Fails with category RETRY if the leader has not confirmed the barrier within about two leases. */
    public CompletionStage<Void> passed(long revision) {
        highest.accumulateAndGet(revision, Math::max);
        return requests.send();
    }

    private CompletionStage<Void> ask() {
        CompletableFuture<Void> passed = new CompletableFuture<>();
        ask(passed, highest.get(), 1);
        return passed;
    }

    /** Repeats the same revision, because a slow node might never reach one that keeps growing. */
    private void ask(CompletableFuture<Void> passed, long revision, int number) {
        CompletionStage<Boolean> _ = transport.barrier(revision, WAIT_MILLIS).whenComplete((reached, fault) -> {
            if (fault == null && reached) {
                passed.complete(null);
            } else if (number < mostRequests) {
                if (number == 1) {
                    late.increment();
                }
                scheduler.after(fault == null ? 0 : RoutePoller.RETRY_MILLIS, () -> ask(passed, revision, number + 1));
            } else {
                passed.completeExceptionally(new GatewayException(
                        Category.RETRY,
                        "not all gateways have confirmed the route"
                                + (fault == null ? "" : ": " + GatewayException.plainText(fault))));
            }
        });
    }
}
