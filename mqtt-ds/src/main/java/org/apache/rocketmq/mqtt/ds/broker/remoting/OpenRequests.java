// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.remoting;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;

/**
 * The requests of one connection that wait for an answer, numbered in the order in which they were written. A server
 * reads in that order, so each answer, also a late one, shows that it has read all earlier requests. Event loop only.
 */
final class OpenRequests {

    private final Map<Integer, Pending> answers = new HashMap<>();
    private final ArrayDeque<Waiter> waiters = new ArrayDeque<>();
    private int written; // numbers wrap around, so only their differences are compared
    private int read;
    private int lastLate; // at least the number that is read
    private boolean hasNewAnswers; // since the last search for late requests
    private int earliestAnswered; // of those

    /** Something that waits for the server. All times are those of the monotonic clock. */
    static final class Pending {

        /** A patient request that is open counts as a time-out for the {@link DeadConnectionDetector} so often. */
        private static final long OVERDUE_NANOS = 5_000_000_000L;

        private static final long LONGEST_TURN_NANOS = 4_000_000_000L;

        final CompletableFuture<RemotingCommand> answer = new CompletableFuture<>();
        final boolean isPatient;
        private final long turnNanos;
        private long deadlineNanos;
        private long sinceNanos;

        Pending(long nowNanos, long deadlineNanos, boolean isPatient) {
            this.sinceNanos = nowNanos;
            this.deadlineNanos = deadlineNanos;
            this.isPatient = isPatient;
            this.turnNanos = Math.min(deadlineNanos - nowNanos, LONGEST_TURN_NANOS);
        }

        /** Another wait with the same deadline. Only before this one is sent. */
        Pending copy(long nowNanos) {
            return new Pending(nowNanos, deadlineNanos, isPatient);
        }

        void postpone(long nanos) {
            sinceNanos += nanos;
            deadlineNanos += nanos;
        }

        /** The server has answered an earlier request, and may only now get to this one. */
        private void movedUp(long nowNanos) {
            postpone(Math.max(0, nowNanos + turnNanos - deadlineNanos));
        }

        boolean isLate(long nowNanos) {
            return nowNanos - deadlineNanos >= 0;
        }

        private boolean expires(long nowNanos, LongConsumer silentSince) {
            if (isLate(nowNanos) || (isPatient && nowNanos - sinceNanos >= OVERDUE_NANOS)) {
                silentSince.accept(sinceNanos);
                sinceNanos = nowNanos;
            }
            return isLate(nowNanos);
        }
    }

    private record Waiter(int number, Pending pending) {}

    /** Returns the number of the request. */
    int add(Pending request) {
        answers.put(++written, request);
        return written;
    }

    /** The answer is the first response which shows that the server has read all requests so far. */
    void awaitReading(Pending pending) {
        waiters.add(new Waiter(written, pending));
    }

    /** The number of the latest request. */
    int written() {
        return written;
    }

    /** Whether the server has shown that it has read the request with this number. */
    boolean isRead(int number) {
        return read - number >= 0;
    }

    /** Whether a request has timed out that the server may still read. */
    boolean hasLateUnread() {
        return !isRead(lastLate);
    }

    boolean isReadingAwaited() {
        return !waiters.isEmpty();
    }

    boolean isEmpty() {
        return answers.isEmpty() && waiters.isEmpty();
    }

    void answered(RemotingCommand response) {
        int number = response.getOpaque();
        if (!hasNewAnswers || number - earliestAnswered < 0) {
            hasNewAnswers = true;
            earliestAnswered = number;
        }
        read = isRead(number) ? read : number;
        lastLate = isRead(lastLate) ? read : lastLate;
        Pending request = answers.remove(number);
        while (!waiters.isEmpty() && isRead(waiters.getFirst().number())) {
            waiters.removeFirst().pending().answer.complete(response);
        }
        if (request != null) {
            request.answer.complete(response);
        }
    }

    /** This process did not run for a time, which says nothing about the server. */
    void postponeAll(long nanos) {
        answers.values().forEach(each -> each.postpone(nanos));
        waiters.forEach(each -> each.pending().postpone(nanos));
    }

    /**
     * A request is not late while the server answers those before it: repeating it would only add to the load.
     *
     * @param silentSince learns of each time-out, with the time since which the server has not answered
     */
    List<Pending> removeLate(long nowNanos, LongConsumer silentSince) {
        if (hasNewAnswers) {
            hasNewAnswers = false;
            answers.forEach((number, request) -> {
                if (number - earliestAnswered > 0) {
                    request.movedUp(nowNanos);
                }
            });
            waiters.forEach(each -> each.pending().movedUp(nowNanos));
        }
        List<Pending> late = new ArrayList<>(0);
        answers.entrySet().removeIf(each -> {
            if (!each.getValue().expires(nowNanos, silentSince)) {
                return false;
            }
            lastLate = each.getKey() - lastLate > 0 ? each.getKey() : lastLate;
            return late.add(each.getValue());
        });
        waiters.removeIf(each -> each.pending().expires(nowNanos, silentSince) && late.add(each.pending()));
        return late;
    }

    List<Pending> removeAll() {
        List<Pending> all = new ArrayList<>(answers.values());
        waiters.forEach(each -> all.add(each.pending()));
        answers.clear();
        waiters.clear();
        return all;
    }
}
