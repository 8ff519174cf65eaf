// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.subscription;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets requests wait for a message. Those that wait on one filter share a watch, and so a light queue. Their number is
 * limited by that of the connections. Safe for any thread.
 */
public final class Waits {
    private static final Logger LOG = LoggerFactory.getLogger(Waits.class);

    private final Host host;
    private final RouteTable routes;
    private final LightQueues queues;
    private final Map<TopicFilter, Watched> byFilter = new ConcurrentHashMap<>();

    private record Waiter(Predicate<Message> isAwaited, CompletableFuture<Optional<Message>> result) {
        /** Takes no later message away from other requests. */
        Optional<Message> giveUp() {
            result.complete(Optional.empty());
            return result.join();
        }
    }

    /** @param waiters the oldest first */
    private record Watched(CompletableFuture<FilterWatch> watch, Queue<Waiter> waiters) {}

    public Waits(RouteTable routes, LightQueues queues, Host host) {
        this.host = host;
        this.routes = routes;
        this.queues = queues;
    }

    /** The result of a request that has caused a message; empty if that has not come in time. */
    public record Outcome<T>(T cause, Optional<Message> message) {}

    /**
     * Waits for the first message that no older request takes.
     *
     * @param cause runs when no message can be missed any more; the time counts from its end
     */
    public <T> CompletionStage<Outcome<T>> await(
            TopicFilter filter, Predicate<Message> isAwaited, Supplier<CompletionStage<T>> cause, Duration timeout) {
        Waiter waiter = new Waiter(isAwaited, new CompletableFuture<>());
        Watched fresh = new Watched(new CompletableFuture<>(), new ConcurrentLinkedQueue<>());
        Watched watched = byFilter.compute(filter, (same, present) -> {
            Watched joined = present == null ? fresh : present;
            joined.waiters.add(waiter);
            return joined;
        });
        if (watched.equals(fresh)) {
            open(filter, fresh);
        }
        return watched.watch
                .thenCompose(open -> cause.get())
                .thenCompose(done -> host.within(timeout, waiter.result)
                        .exceptionally(late -> waiter.giveUp())
                        .thenApply(message -> new Outcome<>(done, message)))
                .whenComplete((outcome, fault) -> leave(filter, watched, waiter));
    }

    private void open(TopicFilter filter, Watched watched) {
        CompletionStage<FilterWatch> _ = FilterWatch.open(
                        filter,
                        routes,
                        queues,
                        stored -> offer(watched, stored.message()),
                        missed -> LOG.warn("filter={} requests that wait have missed {} messages", filter, missed))
                .whenComplete((watch, fault) -> {
                    if (fault == null) {
                        watched.watch.complete(watch);
                    } else {
                        watched.watch.completeExceptionally(fault);
                    }
                });
    }

    private static void offer(Watched watched, Message message) {
        for (Waiter waiter : watched.waiters) {
            if (waiter.isAwaited.test(message) && waiter.result.complete(Optional.of(message))) {
                return;
            }
        }
    }

    private void leave(TopicFilter filter, Watched watched, Waiter waiter) {
        watched.waiters.remove(waiter);
        Watched left = byFilter.computeIfPresent(filter, (same, present) -> present.waiters.isEmpty() ? null : present);
        if (!watched.equals(left)) {
            CompletionStage<Void> _ = watched.watch.thenAcceptAsync(FilterWatch::close); // not inside its listener
        }
    }
}
