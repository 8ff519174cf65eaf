// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.access.LoginAttempt;
import org.apache.rocketmq.mqtt.common.internal.host.FairQueue;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Meters.Counter;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;

/**
 * Threads that verify passwords or token signatures, which takes too long for an event loop, and the clients that wait
 * for them. A check begins only if a client still waits for it. Thread-safe; results complete outside the lock.
 */
final class VerifierPool<T> implements AutoCloseable {

    /** Which check of a tenant runs next. A full queue refuses the last check of the tenant that has most. */
    enum Order {
        OLDEST_FIRST,
        /** For a queue that can take longer than clients wait: its oldest client is always about to leave. */
        NEWEST_FIRST
    }

    /**
     * @param queued checks that have not begun
     * @param waitingBytes held by the requests of all waiting clients
     * @param runningBytes needed by all running checks; one check may always run
     */
    record Limits(int threads, int queued, long waitingBytes, long runningBytes) {

        /** Below the default limits of pending connections, to leave room for clients that need no check. */
        static final int QUEUED = 4_096;

        static Limits of(int threads) {
            long heap = Runtime.getRuntime().maxMemory();
            return new Limits(threads, QUEUED, heap / 16, heap / 6);
        }
    }

    private final String kind;
    private final Order order;
    private final Limits limits;
    private final ExecutorService executor;
    private final Counter full;

    // Guarded by this.
    private final Map<Object, Check<T>> unfinished = new HashMap<>();
    private final FairQueue<Check<T>> queue = new FairQueue<>(check -> check.tenant);
    private long waitingBytes;
    private long runningBytes;
    private int running;

    private static final class Check<T> {
        final Object key;
        final Tenant tenant;
        final long bytes;
        final Supplier<T> task;
        final Map<Object, Waiter<T>> waiters = new LinkedHashMap<>();
        boolean hasBegun;

        Check(Object key, Tenant tenant, long bytes, Supplier<T> task) {
            this.key = key;
            this.tenant = tenant;
            this.bytes = bytes;
            this.task = task;
        }
    }

    private record Waiter<T>(LoginAttempt attempt, CompletableFuture<T> result) {
        /** Equal for the attempts of one client. */
        Object id() {
            ClientId session = attempt.session();
            return session == null ? result : session;
        }
    }

    /** @param kind {@code password} or {@code token}; part of the names of threads and metrics */
    VerifierPool(Host host, String kind, Order order, Limits limits, Meters meters) {
        this.kind = kind;
        this.order = order;
        this.limits = limits;
        executor = host.newPool("mqtt-" + kind, limits.threads(), limits.threads());
        full = meters.discard(kind + "_queue_full");
        meters.gauge("mqtt_auth_" + kind + "s_waiting", this::queued);
    }

    private synchronized int queued() {
        return queue.size();
    }

    /** Adds a check that no other client shares and that needs little memory. */
    CompletableFuture<T> submit(LoginAttempt attempt, Supplier<T> task) {
        return submit(attempt, new Object(), 0, task);
    }

    /**
     * @param key clients with equal keys share one check
     * @param bytes memory that the task needs
     * @return fails with {@code RETRY} if the client is refused without a check; cancelled if it has left before
     */
    CompletableFuture<T> submit(LoginAttempt attempt, Object key, long bytes, Supplier<T> task) {
        Waiter<T> waiter = new Waiter<>(attempt, new CompletableFuture<>());
        attempt.startWaiting(() -> withdraw(key, waiter));
        List<Waiter<T>> refused = new ArrayList<>();
        synchronized (this) {
            if (!waiter.result().isCancelled()) {
                Check<T> check = unfinished.computeIfAbsent(
                        key, absent -> enqueue(new Check<>(key, attempt.tenant(), bytes, task)));
                join(check, waiter, refused);
                trim(check, waiter, refused);
                startChecks(refused);
            }
        }
        refuse(refused);
        return waiter.result().whenComplete((value, fault) -> attempt.stopWaiting());
    }

    private Check<T> enqueue(Check<T> check) {
        queue.add(check);
        return check;
    }

    /** An earlier attempt of the same client is refused, or it could take the new connection over. */
    private void join(Check<T> check, Waiter<T> waiter, List<Waiter<T>> refused) {
        waitingBytes += waiter.attempt().weight();
        Waiter<T> earlier = check.waiters.put(waiter.id(), waiter);
        if (earlier != null) {
            waitingBytes -= earlier.attempt().weight();
            refused.add(earlier);
        }
    }

    /** Restores the limits after a client has joined a check. Only the limit of bytes refuses a renewal. */
    private void trim(Check<T> joined, Waiter<T> newcomer, List<Waiter<T>> refused) {
        boolean isRenewal = newcomer.attempt().equals(LoginAttempt.RENEWAL);
        while (joined.waiters.containsKey(newcomer.id())
                && (waitingBytes > limits.waitingBytes() || (queue.size() > limits.queued() && !isRenewal))) {
            Check<T> last = queue.isEmpty()
                    ? joined
                    : order == Order.OLDEST_FIRST
                            ? queue.longest().getLast()
                            : queue.longest().getFirst();
            Waiter<T> waiter = last.waiters.values().iterator().next();
            if (waiter.attempt().equals(LoginAttempt.RENEWAL) && waitingBytes <= limits.waitingBytes()) {
                last = joined;
                waiter = newcomer;
            }
            remove(last, waiter);
            refused.add(waiter);
            full.increment();
        }
    }

    private void remove(Check<T> check, Waiter<T> waiter) {
        if (check.waiters.remove(waiter.id(), waiter)) {
            waitingBytes -= waiter.attempt().weight();
            if (check.waiters.isEmpty() && !check.hasBegun) {
                queue.drop(check);
                unfinished.remove(check.key);
            }
        }
    }

    /** A check that has begun still gives its result, so that a wrong guess is counted. */
    private void withdraw(Object key, Waiter<T> waiter) {
        synchronized (this) {
            Check<T> check = unfinished.get(key);
            if (check != null) {
                if (check.hasBegun) {
                    return;
                }
                remove(check, waiter);
            }
        }
        waiter.result().cancel(false);
    }

    private void startChecks(List<Waiter<T>> refused) {
        while (running < limits.threads() && !queue.isEmpty() && !executor.isShutdown()) {
            Check<T> next = order == Order.OLDEST_FIRST
                    ? queue.next().getFirst()
                    : queue.next().getLast();
            if (running > 0 && runningBytes + next.bytes > limits.runningBytes()) {
                return;
            }
            for (Waiter<T> waiter : List.copyOf(next.waiters.values())) {
                if (waiter.attempt().isBanned()) { // or a long queue would allow many more guesses
                    remove(next, waiter);
                    refused.add(waiter);
                }
            }
            if (!next.waiters.isEmpty()) {
                queue.served(next);
                next.hasBegun = true;
                running++;
                runningBytes += next.bytes;
                executor.execute(() -> run(next));
            }
        }
    }

    private void run(Check<T> check) {
        CompletableFuture<T> outcome = CompletableFuture.supplyAsync(check.task, Runnable::run);
        List<Waiter<T>> refused = new ArrayList<>();
        List<Waiter<T>> served;
        synchronized (this) {
            served = List.copyOf(check.waiters.values());
            served.forEach(waiter -> remove(check, waiter));
            unfinished.remove(check.key);
            running--;
            runningBytes -= check.bytes;
            startChecks(refused);
        }
        for (Waiter<T> waiter : served) { // passes an exception of the task on too
            CompletableFuture<T> _ = waiter.result().completeAsync(outcome::join, Runnable::run);
        }
        refuse(refused);
    }

    private void refuse(List<Waiter<T>> refused) {
        for (Waiter<T> waiter : refused) {
            String text =
                    kind + " not checked: too many clients wait, the address is banned, or the client tries again";
            waiter.result().completeExceptionally(new GatewayException(Category.RETRY, text));
        }
    }

    @Override
    public synchronized void close() {
        executor.shutdownNow();
    }
}
