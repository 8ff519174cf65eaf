// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.peer;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Sends notices to one node, one request at a time, and merges those that come meanwhile. Thread-safe. */
final class NoticeBatcher {

    static final int MOST_WAITING = 10_000;

    /** Notices in one request: at most a few hundred kilobytes. */
    private static final int MOST_AT_ONCE = 1_000;

    /** Bytes of messages that wait. Above it, the other gateway reads them from the broker. */
    private static final int MOST_BYTES = 4 << 20;

    /** Bytes of messages in one request, which has at most a megabyte. */
    private static final int MOST_BYTES_AT_ONCE = 256 << 10;

    private final Function<MessageNotices, CompletionStage<?>> request;
    private final Consumer<ArrivalNotice> fallback;
    private final Map<ArrivalNotice.Key, ArrivalNotice> waiting = new LinkedHashMap<>();
    private long waitingBytes;
    private long stream;
    /** In the order of their numbers. */
    private final ArrayDeque<Waiter> waiters = new ArrayDeque<>(2);

    /** Notices that were put into requests so far. */
    private long taken;

    private boolean requesting;
    private boolean closed;

    /** @param fallback takes the notices of a failed request and those behind it, and those above the limit */
    NoticeBatcher(
            Function<MessageNotices, CompletionStage<?>> request, Consumer<ArrivalNotice> fallback, long firstStream) {
        this.stream = firstStream;
        this.request = request;
        this.fallback = fallback;
    }

    void offer(ArrivalNotice notice) {
        boolean hasRoom;
        @Nullable MessageNotices batch = null;
        synchronized (this) {
            ArrivalNotice kept = waitingBytes + notice.weight() > MOST_BYTES ? notice.withoutMessage() : notice;
            ArrivalNotice.Key key = kept.key();
            hasRoom = closed || waiting.size() < MOST_WAITING || waiting.containsKey(key);
            if (hasRoom && !closed) {
                waitingBytes += waiting.containsKey(key) ? 0 : kept.weight();
                waiting.merge(key, kept, ArrivalNotice::merge);
                batch = requesting ? null : takeBatch();
            }
        }
        if (!hasRoom) {
            beginStream();
            fallback.accept(notice);
        } else if (batch != null) {
            send(batch);
        }
    }

    /**
     * A notice takes another way, and may arrive after later notices. These get a new stream, whose first message the
     * peer reads from the queue. The waiting notices lose their messages. Otherwise one of them would be that first
     * message, and the later messages would be delivered from memory too early.
     * See {@code PeerOutboxTest#beginsANewStreamBehindANoticeThatTakesAnotherWay}.
     */
    synchronized void beginStream() {
        stream++;
        if (waitingBytes > 0) {
            List<ArrivalNotice> all = List.copyOf(waiting.values());
            waiting.clear();
            waitingBytes = 0;
            for (ArrivalNotice notice : all) {
                ArrivalNotice bare = notice.withoutMessage();
                waiting.merge(bare.key(), bare, ArrivalNotice::merge);
            }
        }
    }

    /** Completes when the notices so far are answered, or given to the fallback. Null if there are none. */
    synchronized @Nullable CompletionStage<Void> whenAnswered() {
        if (!requesting) {
            return null;
        }
        long notices = taken + waiting.size();
        if (waiters.isEmpty() || waiters.getLast().notices < notices) {
            waiters.addLast(new Waiter(notices, new CompletableFuture<>()));
        }
        return waiters.getLast().answered;
    }

    /** Completes the results of {@link #whenAnswered} now. */
    void endWaits() {
        List<Waiter> ended;
        synchronized (this) {
            ended = List.copyOf(waiters);
            waiters.clear();
        }
        ended.forEach(each -> each.answered.complete(null));
    }

    /** @param notices waits until so many are answered, counted from the first request on */
    private record Waiter(long notices, CompletableFuture<Void> answered) {}

    private void send(MessageNotices batch) {
        CompletionStage<Void> _ = CompletableFuture.completedFuture(batch)
                .thenCompose(each -> request.apply(each).<Void>thenApply(done -> null)) // handles exceptions, too
                .whenComplete((done, fault) -> {
                    if (fault != null) {
                        batch.notices().forEach(fallback);
                        takeAfterFailure().forEach(fallback);
                    }
                    @Nullable MessageNotices next;
                    List<CompletableFuture<Void>> ended = new ArrayList<>(2);
                    synchronized (this) {
                        long answered = taken;
                        next = takeBatch();
                        while (!waiters.isEmpty() && (next == null || waiters.getFirst().notices <= answered)) {
                            ended.add(waiters.removeFirst().answered);
                        }
                    }
                    ended.forEach(each -> each.complete(null));
                    if (next != null) {
                        send(next);
                    }
                });
    }

    private synchronized List<ArrivalNotice> takeAfterFailure() {
        List<ArrivalNotice> all = List.copyOf(waiting.values());
        stream++;
        taken += all.size();
        waiting.clear();
        waitingBytes = 0;
        return all;
    }

    /** Null if no notice waits. */
    private @Nullable MessageNotices takeBatch() {
        List<ArrivalNotice> batch = new ArrayList<>(Math.min(waiting.size(), MOST_AT_ONCE));
        Iterator<ArrivalNotice> oldest = waiting.values().iterator();
        int bytes = 0;
        while (oldest.hasNext() && batch.size() < MOST_AT_ONCE && bytes < MOST_BYTES_AT_ONCE) {
            ArrivalNotice next = oldest.next();
            batch.add(next);
            bytes += next.weight();
            oldest.remove();
        }
        waitingBytes -= bytes;
        taken += batch.size();
        requesting = !batch.isEmpty();
        return batch.isEmpty() ? null : new MessageNotices(stream, batch);
    }

    /** Drops all notices: the node is dead. */
    synchronized void close() {
        closed = true;
        waiting.clear();
        waitingBytes = 0;
    }
}
