// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.health;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * Lets callers share the requests for the state of one server. Only one is open at a time, also when its callers have
 * stopped waiting. They wait for a slow server, but not for one that has failed: it is silent, keeps refusing, or is
 * stuck. Then the next request follows a growing pause. The owner's thread has the state; any thread may call.
 */
public final class PacedProbe {
    /** While callers wait, the server gets a ping after each such period. */
    static final long PERIOD_MILLIS = 500;

    /** A server that answers pings, but not the request, is stuck after so many periods. A later answer is still used. */
    static final int PERIODS_UNTIL_STUCK = 20;

    /** A broker answers with errors in its first second. */
    static final int PERIODS_OF_REFUSALS = 3;

    private static final Backoff PAUSES = new Backoff(100, 5_000);

    /** The pause doubles only after several errors. */
    private static final int ERRORS_PER_STEP = 8;

    public enum Outcome {
        ANSWERED,
        /** The answer was of no use, and the request is repeated at once. */
        OUTDATED,
        /** The server answered with an error, or closed the connection. The request is repeated while callers wait. */
        REFUSED,
        UNANSWERED
    }

    @FunctionalInterface
    public interface Request {
        /** Completes in a limited time. The parameter says whether a caller needs a {@code BrokerProgress}. */
        CompletionStage<Outcome> send(boolean withProgress);
    }

    private final Request request;
    private final Supplier<CompletionStage<?>> ping;
    private final Executor owner;
    private final Scheduler scheduler;
    private final List<Callers> waiting = new ArrayList<>(); // for the next request
    private @Nullable Callers joinable; // the last of them, unless it has waited for an earlier request
    private boolean isBusy; // a request is open, or the pause after it lasts
    private boolean isRefused; // the last request was
    private int setbacks;
    private volatile boolean isLate;

    private static final class Callers {
        final List<CompletableFuture<Void>> all = new ArrayList<>();
        boolean needProgress;
        boolean haveWaited;
        boolean gaveUp;
        boolean areReleased;

        void release() {
            areReleased = true;
            all.forEach(each -> each.complete(null));
        }
    }

    /** @param ping fails if the server is silent */
    public PacedProbe(Request request, Supplier<CompletionStage<?>> ping, Executor owner, Scheduler scheduler) {
        this.request = request;
        this.ping = ping;
        this.owner = owner;
        this.scheduler = scheduler;
    }

    /** Whether callers have waited in vain since the last answer. */
    public boolean isLate() {
        return isLate;
    }

    /** Completes when a request that started after this call is done, or the server has failed. Callers check which. */
    public CompletionStage<Void> send(boolean withProgress) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        owner.execute(() -> join(done, withProgress));
        return done;
    }

    private void join(CompletableFuture<Void> caller, boolean withProgress) {
        Callers mine = joinable;
        if (mine == null) {
            mine = new Callers();
            joinable = mine;
            waiting.removeIf(earlier -> earlier.gaveUp);
            waiting.add(mine);
            watch(mine, 1);
        }
        mine.all.add(caller);
        mine.needProgress |= withProgress;
        if (!isBusy) {
            sendNext();
        }
    }

    private void watch(Callers callers, int period) {
        after(PERIOD_MILLIS, () -> {
            if (callers.areReleased) {
                return;
            }
            callers.haveWaited = true;
            if (period >= (isRefused ? PERIODS_OF_REFUSALS : PERIODS_UNTIL_STUCK)) {
                giveUp(callers);
            } else if (isRefused) {
                watch(callers, period + 1);
            } else {
                CompletionStage<?> _ = ping.get()
                        .whenCompleteAsync(
                                (answer, silence) -> {
                                    if (silence == null) {
                                        watch(callers, period + 1);
                                    } else if (!callers.areReleased) {
                                        giveUp(callers);
                                    }
                                },
                                owner);
            }
        });
    }

    private void after(long millis, Runnable task) {
        scheduler.after(millis, () -> owner.execute(task));
    }

    private void giveUp(Callers callers) {
        callers.gaveUp = true;
        isLate = true;
        if (joinable == callers) {
            joinable = null;
        }
        callers.release();
    }

    private void sendNext() {
        List<Callers> served = List.copyOf(waiting);
        waiting.clear();
        joinable = null;
        isBusy = !served.isEmpty();
        if (isBusy) {
            boolean withProgress = served.stream().anyMatch(each -> each.needProgress && !each.gaveUp);
            CompletionStage<Outcome> _ = CompletableFuture.completedStage(withProgress)
                    .thenCompose(request::send)
                    .whenCompleteAsync(
                            (outcome, fault) -> end(served, fault == null ? outcome : Outcome.UNANSWERED), owner);
        }
    }

    private void end(List<Callers> served, Outcome outcome) {
        long pauseMillis = pauseAfter(outcome, served.stream().anyMatch(each -> each.gaveUp));
        isRefused = outcome == Outcome.REFUSED;
        if (outcome == Outcome.ANSWERED) {
            isLate = false;
        } else if (outcome == Outcome.UNANSWERED && served.stream().anyMatch(each -> each.haveWaited)) {
            isLate = true;
        }
        if (isRefused || outcome == Outcome.OUTDATED) {
            served.stream().filter(each -> !each.gaveUp).forEach(waiting::add);
        } else {
            served.forEach(Callers::release);
        }
        if (pauseMillis == 0) {
            sendNext();
        } else {
            after(pauseMillis, this::sendNext);
        }
    }

    /** A refused connection needs no pause: it costs the broker nothing, and its return should be noticed at once. */
    private long pauseAfter(Outcome outcome, boolean wasLate) {
        if (outcome != Outcome.REFUSED && !wasLate) {
            setbacks = outcome == Outcome.OUTDATED ? setbacks : 0;
            return 0;
        }
        long pauseMillis = PAUSES.pauseMillis(setbacks / ERRORS_PER_STEP);
        if (pauseMillis < PAUSES.longestMillis()) {
            setbacks += outcome == Outcome.REFUSED ? 1 : ERRORS_PER_STEP;
        }
        return pauseMillis;
    }
}
