// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.forward;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.ToIntFunction;
import org.apache.rocketmq.mqtt.common.internal.forward.Answer.Kind;
import org.apache.rocketmq.mqtt.common.internal.forward.RequestLane.Keyed;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.jspecify.annotations.Nullable;

/**
 * Sends messages to a receiver until each is accepted or given up: several requests at a time, and the messages of one key
 * in their order. A message is given up if the receiver refuses it, or if it keeps failing while the receiver accepts
 * others. Time alone gives up nothing. See ADR 029.
 *
 * <p>The thread of its executor owns the state. The caller limits the number of messages.
 */
public final class OrderedRequests<T> implements Requests<T> {
    private static final int REQUEST_BYTES = 512 << 10;
    private static final Backoff OUTAGE_PAUSES = new Backoff(100, 5_000);

    private static final Duration WAIT_AT_STOP = Duration.ofSeconds(10);
    /** Single refusals are faults of their messages. */
    private static final int REFUSALS_FOR_PROBLEM = 3;

    private final Limits<T> limits;
    private final Receiver<T> receiver;
    private final Executor owner;
    private final Host host;
    private final RequestPace pace;
    private final Probes<T> probes = new Probes<>();
    private final Map<Object, RequestLane<T>> lanes = new HashMap<>();
    /** The lanes that have neither a request nor a pause. */
    private final Deque<RequestLane<T>> ready = new ArrayDeque<>();

    private int unsent;
    private int running;
    private long started;
    /** The number of the latest request when the receiver last failed for a message that had not failed before. */
    private long doubtedAt;
    /** Whether the receiver has accepted a later request than that. */
    private boolean works;

    private int failingLanes;
    private int outagePauses;
    private Repetition repetition = Repetition.NONE;
    private int refusedInARow;
    private @Nullable Pause pause;
    private @Nullable String failure;
    private @Nullable CompletableFuture<Void> stopped;

    /** @param bytes the size of a message */
    public record Limits<T>(int requests, int batchSize, ToIntFunction<T> bytes) {}

    /** Called on the thread of the executor. */
    public interface Receiver<T> {
        /** One attempt. Completes with one answer for the request, or with one for each message. */
        CompletionStage<List<Answer>> send(List<T> messages, Duration limit);

        void accepted(T message);

        void givenUp(T message, String reason);

        /** A request has ended, so {@link #wantsMessages} may have changed. */
        default void answered() {}
    }

    /** @param isFirst whether no other was on the way when it began */
    private record Request<T>(RequestLane<T> lane, int size, long number, long startNanos, boolean isFirst) {}

    /** Of an accepted message, for {@link Probes}. No other request begins until it has ended. */
    private enum Repetition {
        NONE,
        DUE,
        RUNNING
    }

    private record Pause(long endNanos, Future<?> timer) {}

    public OrderedRequests(Limits<T> limits, Receiver<T> receiver, Executor owner, Host host) {
        this.limits = limits;
        this.receiver = receiver;
        this.owner = owner;
        this.host = host;
        this.pace = new RequestPace(limits.requests, limits.batchSize);
    }

    @Override
    public void add(Object key, T message) {
        // A batch has the messages of one lane, so keys share lanes.
        boolean isShared = limits.batchSize > 1 || limits.requests == 1;
        RequestLane<T> lane = lanes.computeIfAbsent(
                isShared ? Math.floorMod(key.hashCode(), limits.requests) : key, RequestLane::new);
        if (lane.messages.isEmpty()) {
            ready.add(lane);
        }
        lane.messages.add(new Keyed<>(key, message));
        unsent++;
    }

    @Override
    public boolean wantsMessages() {
        boolean hasFreeRequest = running < pace.requests() && ready.isEmpty() && pause == null;
        return stopped == null && (unsent < limits.batchSize * pace.requests() || hasFreeRequest);
    }

    @Override
    public boolean hasFailingMessages() {
        return failingLanes > 0;
    }

    @Override
    public @Nullable String problem() {
        return failure == null && refusedInARow >= REFUSALS_FOR_PROBLEM
                ? "it has refused the last " + refusedInARow + " messages"
                : failure;
    }

    @Override
    public void flush() {
        if (stopped == null && pause == null && repetition == Repetition.DUE) {
            repetition = Repetition.RUNNING;
            attempt(
                    List.of(Objects.requireNonNull(probes.latest())),
                    pace.timeLimit(0),
                    (answers, fault) -> repeated(answers));
        }
        while (stopped == null
                && pause == null
                && repetition == Repetition.NONE
                && running < pace.requests()
                && !ready.isEmpty()) {
            send(ready.remove());
        }
    }

    private void send(RequestLane<T> lane) {
        List<T> messages = new ArrayList<>();
        long bytes = 0;
        for (Keyed<T> each : lane.upcoming(pace.size())) {
            bytes += limits.bytes.applyAsInt(each.message());
            if (bytes > REQUEST_BYTES && !messages.isEmpty()) {
                break;
            }
            messages.add(each.message());
        }
        Request<T> request = new Request<>(lane, messages.size(), ++started, host.nanos(), running == 0);
        Duration limit = pace.timeLimit(lane.timeouts());
        unsent -= messages.size();
        attempt(messages, limit, (answers, fault) -> ended(request, limit, answers, fault));
    }

    private void attempt(
            List<T> messages, Duration limit, BiConsumer<@Nullable List<Answer>, @Nullable Throwable> onEnd) {
        running++;
        CompletableFuture<List<Answer>> attempt = receiver.send(messages, limit).toCompletableFuture();
        CompletionStage<?> _ = host.within(limit, attempt).whenComplete((answers, fault) -> {
            attempt.cancel(true);
            owner.execute(() -> {
                if (stopped == null || !stopped.isDone()) {
                    onEnd.accept(answers, fault);
                    finishRequest();
                }
            });
        });
    }

    private void repeated(@Nullable List<Answer> answers) {
        repetition = Repetition.NONE;
        if (answers != null) {
            Answer answer = answers.get(0);
            if (answer.kind() == Kind.ACCEPTED || answer.kind() == Kind.REFUSED) {
                probes.confirmed(started);
            }
            pauseAll(answer.pause().toMillis());
        }
    }

    private void ended(Request<T> request, Duration limit, @Nullable List<Answer> answers, @Nullable Throwable fault) {
        RequestLane<T> lane = request.lane;
        failingLanes -= lane.isFailing() ? 1 : 0;
        if (answers != null) {
            apply(request, answers, false);
        } else if (fault != null && Stages.causeOf(fault) instanceof TimeoutException) {
            apply(request, List.of(Answer.failed("no answer within " + limit.toSeconds() + " seconds")), true);
        } else if (fault != null) {
            apply(request, List.of(Answer.unavailable(GatewayException.plainText(fault))), false);
        }
        failingLanes += lane.isFailing() ? 1 : 0;
        if (failingLanes == 0 && outagePauses == 0) {
            failure = null;
        }
    }

    private void finishRequest() {
        running--;
        if (stopped != null && running == 0) {
            stopped.complete(null);
        }
        flush();
        receiver.answered();
    }

    private void apply(Request<T> request, List<Answer> answers, boolean isTimeout) {
        List<Answer> open = settle(request, answers);
        unsent += open.size();
        Answer decisive = open.isEmpty() ? answers.get(0) : open.get(0);
        long pauseMillis = decisive.pause().toMillis();
        if (pauseMillis > 0) {
            pace.oneAtATime();
        }
        if (decisive.kind() == Kind.UNAVAILABLE) {
            doubt();
            failure = decisive.reason();
            request.lane.endProbe(); // after a pause, a probe could overtake a message that is accepted
            ready.forEach(RequestLane::endProbe);
            pauseMillis = Math.max(pauseMillis, pause == null ? OUTAGE_PAUSES.pauseMillis(outagePauses++) : 0);
        } else {
            outagePauses = 0;
        }
        pauseAll(pauseMillis);
        if (decisive.kind() == Kind.FAILED) {
            failed(request, open.size(), decisive.reason(), isTimeout);
            return;
        }
        if (decisive.kind() == Kind.REFUSED) {
            pace.divide(open.size());
        }
        proceed(request.lane);
    }

    /** Removes the messages that are done from their lane, and returns the answers for the others. */
    private List<Answer> settle(Request<T> request, List<Answer> answers) {
        boolean isForEach = answers.size() == request.size;

        List<Keyed<T>> sent = request.lane.upcoming(request.size);
        List<Keyed<T>> kept = new ArrayList<>(0);
        List<Answer> open = new ArrayList<>(0);
        T accepted = null;
        for (int i = 0; i < request.size; i++) {
            Answer answer = answers.get(isForEach ? i : 0);
            if (answer.kind() == Kind.ACCEPTED) {
                accepted = sent.get(i).message();
                refusedInARow = 0;
                receiver.accepted(accepted);
            } else if (answer.kind() == Kind.REFUSED && isForEach) {
                refusedInARow++;
                receiver.givenUp(sent.get(i).message(), answer.reason());
            } else {
                kept.add(sent.get(i));
                open.add(answer);
            }
        }
        sent.clear();
        sent.addAll(kept);
        if (accepted != null) {
            works |= request.number > doubtedAt;
            probes.accepted(accepted, limits.bytes.applyAsInt(accepted));
            long nanos = host.nanos() - request.startNanos;
            if (request.isFirst && request.size == 1) {
                pace.measured(nanos);
            }
            pace.accepted(request.size, running, nanos);
            request.lane.accepted();
        } else if (kept.size() < request.size) {
            request.lane.refused();
        }
        return open;
    }

    private void doubt() {
        probes.doubt();
        works = false;
        doubtedAt = started;
        pace.failed();
    }

    private void failed(Request<T> request, int messages, String reason, boolean isTimeout) {
        RequestLane<T> lane = request.lane;

        failure = reason;
        if (!lane.hasNextFailedBefore()) {
            doubt();
        }
        if (isTimeout) {
            pace.timedOut();
        } else {
            pace.divide(messages);
        }
        boolean wasProbe = lane.isProbing();
        if (lane.failed(messages == 1, isTimeout, works)) {
            unsent--;
            refusedInARow++;
            receiver.givenUp(lane.messages.remove(0).message(), reason + ", while other messages were accepted");
            lane.refused();
            proceed(lane);
        } else if (lane.isProbing() || (!wasProbe && beginsProbe(request))) {
            ready.addFirst(lane);
        } else {
            Future<?> _ = after(lane.nextPauseMillis(), () -> ready.add(lane));
        }
    }

    private boolean beginsProbe(Request<T> failed) {
        if (works || !failed.lane.mayProbe()) {
            return false;
        }
        Probes.Step step = probes.after(failed.number, failingLanes == 0, running == 1, host.nanos());
        if (step == Probes.Step.REPEAT) {
            repetition = Repetition.DUE;
        } else if (step == Probes.Step.PROBE) {
            failed.lane.beginProbe(probes.depth());
        }
        return step == Probes.Step.PROBE;
    }

    private void proceed(RequestLane<T> lane) {
        if (lane.messages.isEmpty()) {
            lanes.remove(lane.key);
        } else {
            ready.add(lane);
        }
    }

    private void pauseAll(long millis) {
        long end = host.nanos() + Duration.ofMillis(millis).toNanos();
        if (millis > 0 && stopped == null && (pause == null || end - pause.endNanos > 0)) {
            cancelPause();
            pause = new Pause(end, after(millis, () -> pause = pause != null && pause.endNanos == end ? null : pause));
        }
    }

    private void cancelPause() {
        if (pause != null) {
            pause.timer.cancel(false);
        }
    }

    private Future<?> after(long millis, Runnable change) {
        return host.after(
                Duration.ofMillis(millis),
                () -> owner.execute(() -> {
                    change.run();
                    flush();
                }));
    }

    /**
     * Starts no further request. Completes on the executor when the present ones have ended, or after ten seconds. Later
     * answers are ignored.
     */
    @Override
    public CompletionStage<Void> stop() {
        if (stopped == null) {
            CompletableFuture<Void> end = new CompletableFuture<>();
            stopped = end;
            cancelPause();
            if (running == 0) {
                end.complete(null);
            } else {
                Future<?> _ = after(WAIT_AT_STOP.toMillis(), () -> end.complete(null));
            }
        }
        return stopped;
    }

    @Override
    public void close() {
        stop().toCompletableFuture().complete(null);
    }
}
