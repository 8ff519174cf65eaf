// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.connection;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.cs.PortCall;

/**
 * Ends the claims and publishes the wills of broken connections, {@value #AT_ONCE} at a time. A whole fleet can lose its
 * links together, and the requests of connected clients would wait behind it. A client that returns before its turn takes
 * its old claim over, with the will. See {@code BrokenLinksTest#endsOnlySomeClaimsAtATimeAndPublishesAllWills}.
 *
 * <p>Owns the waiting ends, one for each connection. Event loop only; lives as long as the loop.
 */
public final class BrokenLinks {

    static final int AT_ONCE = 64;

    /**
     * A will that takes longer may have a topic that cannot be stored, and must not hold the others back.
     * See {@code BrokenLinksTest#willsThatCannotBeStoredDoNotHoldTheOthersBack}.
     */
    static final Duration SLOW = Duration.ofSeconds(2);

    private final EventExecutor loop;
    private final ArrayDeque<End> waiting = new ArrayDeque<>();

    /** The oldest first. */
    private final Set<End> running = new LinkedHashSet<>();

    /** Each waiting task tells one session that its connection is broken. */
    private final ArrayDeque<Runnable> unnoticed = new ArrayDeque<>();

    /** In this iteration of the event loop. */
    private int noticed;

    private boolean isCheckPlanned;
    private boolean isClosed;

    private static final class End {
        final Supplier<CompletionStage<Void>> write;
        final CompletableFuture<Void> done = new CompletableFuture<>();
        long begunAtNanos;

        End(Supplier<CompletionStage<Void>> write) {
            this.write = write;
        }
    }

    public BrokenLinks(EventExecutor loop) {
        this.loop = loop;
    }

    /**
     * Tells a session that its input has ended. Thousands would take a second, so the loop serves other sockets in
     * between. See {@code BrokenLinksTest#anIterationOfTheEventLoopEndsOnlySomeSessions}.
     */
    public void notice(Runnable end) {
        unnoticed.add(end);
        noticeSome();
    }

    private void noticeSome() {
        while (!unnoticed.isEmpty() && (noticed < AT_ONCE || loop.isShuttingDown())) {
            if (noticed++ == 0 && !loop.isShuttingDown()) {
                Future<?> _ = loop.schedule(this::beginIteration, 0, TimeUnit.NANOSECONDS);
            }
            unnoticed.remove().run();
        }
    }

    private void beginIteration() {
        noticed = 0;
        noticeSome();
    }

    /** @param write is called on the event loop, at once or later */
    public CompletionStage<Void> add(Supplier<CompletionStage<Void>> write) {
        End end = new End(write);
        waiting.add(end);
        startWaiting();
        return end.done;
    }

    /** The gateway stops, and has no connected clients any longer. */
    public void close() {
        isClosed = true;
        startWaiting();
    }

    private void startWaiting() {
        while (!waiting.isEmpty() && makeRoom()) {
            start(waiting.remove());
        }
        if (!waiting.isEmpty() && !isCheckPlanned && !loop.isShuttingDown()) {
            isCheckPlanned = true;
            Runnable check = () -> {
                isCheckPlanned = false;
                startWaiting();
            };
            var _ = loop.schedule(check, nanosUntilSlow(), TimeUnit.NANOSECONDS);
        }
    }

    private boolean makeRoom() {
        if (running.size() >= AT_ONCE && nanosUntilSlow() <= 0) {
            running.remove(running.iterator().next());
        }
        return isClosed || running.size() < AT_ONCE;
    }

    private long nanosUntilSlow() {
        return running.iterator().next().begunAtNanos
                + SLOW.toNanos()
                - loop.ticker().nanoTime();
    }

    private void start(End end) {
        end.begunAtNanos = loop.ticker().nanoTime();
        running.add(end);
        CompletionStage<Void> _ = Stages.invoke(end.write).whenComplete((nothing, fault) -> {
            PortCall.execute(loop, () -> {
                running.remove(end);
                startWaiting();
            });
            Stages.complete(end.done, fault);
        });
    }
}
