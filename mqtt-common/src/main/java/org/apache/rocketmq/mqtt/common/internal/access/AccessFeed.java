// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.access;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.common.internal.host.SharedRequest;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the log of the {@link AccessStore} to the followers in this gateway, one write after the other, and knows
 * whether they are up to date. Safe for any thread.
 */
public final class AccessFeed {
    /** The interval in which the owner calls {@link #catchUp}. */
    public static final long CHECK_MILLIS = 1_000;

    /** An answer of the store confirms the followers for so long, counted from the question. It outlasts an election. */
    public static final Duration CONFIRMED_FOR = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(AccessFeed.class);

    private final AccessStore store;
    private final Executor thread;
    private final LongSupplier nanos;
    private final LogThrottle failures;
    private final List<Position> positions = new CopyOnWriteArrayList<>();
    private volatile long confirmedUntil;
    private volatile long revision = -1;
    private volatile boolean isClosed;

    private final SharedRequest<Void> rounds = new SharedRequest<>(this::read);

    /** Keeps something that depends on the rows of one kind. Calls do not overlap, and a failed one is repeated. */
    public interface Follower {
        /** Any row may have changed: this is the first call, or the log has a gap. */
        CompletionStage<Void> reload();

        CompletionStage<Void> apply(AccessStore.Write write);
    }

    private static final class Position {
        final String kind;
        final Follower follower;
        volatile boolean isLoaded;

        Position(String kind, Follower follower) {
            this.kind = kind;
            this.follower = follower;
        }
    }

    /** @param thread runs the followers, which may take a while to parse their rows */
    public AccessFeed(AccessStore store, Executor thread, LongSupplier nanos) {
        this.store = store;
        this.thread = thread;
        this.nanos = nanos;
        failures = LogThrottle.everyTenSeconds(nanos);
        confirmedUntil = nanos.getAsLong();
        store.listen(this::check);
    }

    public AccessStore store() {
        return store;
    }

    Executor thread() {
        return thread;
    }

    public void follow(String kind, Follower follower) {
        positions.add(new Position(kind, follower));
        check();
    }

    /** The last write that all followers have finished. */
    public long revision() {
        return revision;
    }

    /** False before the followers are loaded, and while this gateway may have missed a revocation. */
    public boolean isCurrent() {
        return confirmedUntil - nanos.getAsLong() > 0 && positions.stream().allMatch(each -> each.isLoaded);
    }

    /** Completes at once unless this gateway was cut off. */
    public CompletionStage<Void> whenCurrent() {
        return isCurrent() ? CompletableFuture.completedStage(null) : catchUp();
    }

    /** Like {@link #catchUp}, but only logs a failure. */
    public void check() {
        if (!isClosed) {
            var _ = catchUp();
        }
    }

    /** Ends the checks before the store closes, so that a planned stop logs no failure. */
    public void close() {
        isClosed = true;
    }

    /** Completes when the followers have all writes that were acknowledged before this call. */
    public CompletionStage<Void> catchUp() {
        return rounds.send();
    }

    private CompletionStage<Void> read() {
        long began = nanos.getAsLong();
        return CompletableFuture.completedStage(Long.MAX_VALUE)
                .thenCompose(this::readUpTo)
                .whenComplete((done, fault) -> {
                    if (fault == null) {
                        confirmedUntil = began + CONFIRMED_FOR.toNanos();
                    } else if (!isClosed && failures.isDue()) {
                        LOG.warn("changes of users, rules and tokens cannot be read: {}", fault.toString());
                    }
                });
    }

    /** The first answer sets the goal, so that a round ends although the writes continue. */
    private CompletionStage<Void> readUpTo(long goal) {
        return store.logAfter(revision)
                .thenComposeAsync(
                        log -> {
                            long last = Math.min(goal, log.latest());
                            return apply(log)
                                    .thenCompose(done ->
                                            revision < last ? readUpTo(last) : CompletableFuture.completedStage(null));
                        },
                        thread);
    }

    private CompletionStage<Void> apply(AccessStore.Log log) {
        List<AccessStore.Write> writes = Objects.requireNonNullElse(log.writes(), List.of());
        long before = log.revision() - writes.size();
        List<Position> present = List.copyOf(positions);
        CompletionStage<Void> steps = CompletableFuture.completedStage(null);
        for (Position each : present) {
            if (log.writes() == null || !each.isLoaded) {
                steps = steps.thenCompose(done -> each.follower.reload()).thenRun(() -> each.isLoaded = true);
            }
        }
        steps = steps.thenRun(() -> revision = before);
        for (int i = 0; i < writes.size(); i++) {
            AccessStore.Write write = writes.get(i);
            long number = before + i + 1;
            for (Position each : present) {
                if (each.kind.equals(write.kind())) {
                    steps = steps.thenComposeAsync(done -> each.follower.apply(write), thread);
                }
            }
            steps = steps.thenRun(() -> revision = number);
        }
        return steps;
    }
}
