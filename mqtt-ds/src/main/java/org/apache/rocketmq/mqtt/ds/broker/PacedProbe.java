// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.Backoff;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * Lets callers share the requests for the state of one server. Only one is open at a time, also when its callers have
 * stopped waiting. After a late answer or an error, the next one follows a growing pause. Guarded by this.
 */
final class PacedProbe {

    /** How long callers wait. A later answer is still used. */
    static final long WAIT_MILLIS = 1_500;

    private static final Backoff PAUSES = new Backoff(100, 5_000);

    /** The pause doubles only after several errors, since a broker answers with errors in its first second. */
    private static final int ERRORS_PER_STEP = 8;

    enum Outcome {
        ANSWERED,
        /** The answer was of no use, and the request is repeated at once. */
        OUTDATED,
        /** The server answered with an error. The request is repeated while callers wait. */
        REFUSED,
        UNANSWERED
    }

    @FunctionalInterface
    interface Request {
        /** Completes in a limited time. The parameter says whether a caller needs a {@link BrokerProgress}. */
        CompletionStage<Outcome> send(boolean withProgress);
    }

    private final Request request;
    private final Scheduler scheduler;
    private final List<Callers> waiting = new ArrayList<>(); // for the next request
    private @Nullable Callers joinable; // the last of them, unless it has waited for an earlier request
    private boolean isBusy; // a request is open, or the pause after it lasts
    private int setbacks;
    private volatile boolean isLate;

    private static final class Callers {
        final CompletableFuture<Void> done = new CompletableFuture<>();
        boolean needProgress;
        boolean gaveUp;
    }

    PacedProbe(Request request, Scheduler scheduler) {
        this.request = request;
        this.scheduler = scheduler;
    }

    /** Whether callers have waited in vain since the last answer. */
    boolean isLate() {
        return isLate;
    }

    /** Completes when a request that started after this call is done, or after the waiting time. Never fails. */
    CompletionStage<Void> send(boolean withProgress) {
        Callers mine;
        boolean isNew;
        boolean wasBusy;
        synchronized (this) {
            isNew = joinable == null;
            mine = joinable == null ? new Callers() : joinable;
            mine.needProgress |= withProgress;
            if (isNew) {
                waiting.removeIf(earlier -> earlier.gaveUp);
                waiting.add(mine);
                joinable = mine;
            }
            wasBusy = isBusy;
            isBusy = true;
        }
        if (isNew) {
            scheduler.after(WAIT_MILLIS, () -> giveUp(mine));
        }
        if (!wasBusy) {
            sendNext();
        }
        return mine.done;
    }

    private void giveUp(Callers callers) {
        synchronized (this) {
            if (callers.done.isDone()) {
                return;
            }
            callers.gaveUp = true;
            isLate = true;
            if (joinable == callers) {
                joinable = null;
            }
        }
        callers.done.complete(null);
    }

    private void sendNext() {
        List<Callers> served;
        boolean withProgress;
        synchronized (this) {
            served = List.copyOf(waiting);
            withProgress = served.stream().anyMatch(each -> each.needProgress && !each.gaveUp);
            waiting.clear();
            joinable = null;
            isBusy = !served.isEmpty();
        }
        if (!served.isEmpty()) {
            CompletionStage<Outcome> unused = CompletableFuture.completedStage(withProgress)
                    .thenCompose(request::send)
                    .whenComplete((outcome, fault) -> end(served, fault == null ? outcome : Outcome.UNANSWERED));
        }
    }

    private void end(List<Callers> served, Outcome outcome) {
        boolean isRepeated = outcome == Outcome.OUTDATED || outcome == Outcome.REFUSED;
        long pauseMillis;
        synchronized (this) {
            pauseMillis = pauseAfter(outcome, served.stream().anyMatch(each -> each.gaveUp));
            if (outcome == Outcome.ANSWERED) {
                isLate = false;
            } else if (isRepeated) {
                served.stream().filter(each -> !each.gaveUp).forEach(waiting::add);
            }
        }
        if (!isRepeated) {
            served.forEach(each -> each.done.complete(null));
        }
        if (pauseMillis == 0) {
            sendNext();
        } else {
            scheduler.after(pauseMillis, this::sendNext);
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
