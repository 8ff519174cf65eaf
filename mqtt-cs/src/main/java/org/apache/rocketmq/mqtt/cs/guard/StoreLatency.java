// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.guard;

import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.port.MessageStore;
import org.apache.rocketmq.mqtt.common.port.PublishHistory;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long a message store takes to acknowledge a message. Only a few messages after each call of
 * {@link #measure} are timed; the others cost one read of a counter. An unacknowledged message counts with its waiting
 * time, so a store that stops answering is noticed.
 *
 * <p>The latency is compared with a limit, and only messages older than the limit can show that it is exceeded. So the
 * median of messages just older than the limit decides, acknowledged or not. One broker of several that stops answering
 * does not move the median. If most of the latest messages, or all messages, are acknowledged, these decide, so that
 * the end of a delay is noticed at once.
 *
 * <p>Owns the latest {@value #PROBES} measurements. Any thread stores messages; one thread calls {@link #measure}.
 */
final class StoreLatency implements MessageStore {

    private static final int PROBES = 256;
    private static final int PROBES_PER_CALL = 4;

    /** Fewest messages for a result. */
    private static final int MIN_PROBES = 8;

    /** Fewest of the latest messages for a result: these can only show that a delay has ended. */
    private static final int MIN_LATEST = 4;

    /** Further messages would be older and say less about the present. */
    private static final int MAX_OLD_ENOUGH = 48;

    private static final long RECENT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long LATEST_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** Time span that the {@link #PROBES} cover if messages are timed after every call. */
    private static final long SPAN_NANOS = TimeUnit.MILLISECONDS.toNanos(100) * PROBES / PROBES_PER_CALL;

    private final MessageStore store;
    private final LongSupplier clock;
    private final long limit;
    private final long callsBetween;
    private final AtomicReferenceArray<@Nullable Probe> probes = new AtomicReferenceArray<>(PROBES);
    private final AtomicInteger started = new AtomicInteger(); // may wrap around: it only chooses a slot
    private final AtomicInteger remaining = new AtomicInteger();
    /** Calls of {@link #measure}. */
    private long calls;

    /** The timing of one message. */
    private static final class Probe {
        private final LongSupplier clock;
        private final long startedAt;
        private volatile long latency;
        private volatile boolean ended;

        Probe(LongSupplier clock) {
            this.clock = clock;
            this.startedAt = clock.getAsLong();
        }

        CompletionStage<Void> of(CompletionStage<Void> storing) {
            CompletionStage<Void> _ = storing.whenComplete((stored, fault) -> {
                latency = clock.getAsLong() - startedAt;
                ended = true;
            });
            return storing;
        }

        long nanos(long now) {
            return ended ? latency : now - startedAt;
        }
    }

    /** @param limit the latency that counts as overload */
    StoreLatency(MessageStore store, LongSupplier clock, Duration limit) {
        this.store = store;
        this.clock = clock;
        this.limit = limit.toNanos();
        this.callsBetween = (this.limit + WINDOW_NANOS) / SPAN_NANOS + 1;
    }

    @Override
    public CompletionStage<Void> append(Message message) {
        return timed(message, () -> store.append(message));
    }

    @Override
    public CompletionStage<Void> append(Message message, PublishHistory history) {
        return timed(message, () -> store.append(message, history));
    }

    @Override
    public CompletionStage<Void> appendOnce(Message message, String key, boolean again, BooleanSupplier wanted) {
        return timed(message, () -> store.appendOnce(message, key, again, wanted));
    }

    @Override
    public void checkSize(Message message) {
        store.checkSize(message);
    }

    @Override
    public boolean isAnnouncing(ClientId publisher) {
        return store.isAnnouncing(publisher);
    }

    @Override
    public CompletionStage<Void> afterHold() {
        return store.afterHold();
    }

    private CompletionStage<Void> timed(Message message, Supplier<CompletionStage<Void>> storing) {
        Probe probe = nextProbe(message);
        return probe == null ? storing.get() : probe.of(Stages.invoke(storing));
    }

    private @Nullable Probe nextProbe(Message message) {
        boolean isTimed = !message.topic().isReply(); // a reply waits for a backend service
        if (!isTimed || remaining.get() <= 0 || remaining.getAndDecrement() <= 0) {
            return null;
        }
        Probe probe = new Probe(clock);
        probes.set(Math.floorMod(started.getAndIncrement(), PROBES), probe);
        return probe;
    }

    /** Returns the median latency in milliseconds, 0 for too few messages, and has some more messages timed. */
    long measure() {
        if (calls++ % callsBetween == 0) {
            remaining.set(PROBES_PER_CALL);
        }
        long now = clock.getAsLong();
        Selection latest = new Selection();
        Selection oldEnough = new Selection();
        Selection waiting = new Selection();
        Selection recentlyEnded = new Selection();
        boolean allEnded = true;
        int newest = started.get();
        for (int offset = 1; offset <= PROBES; offset++) {
            Probe probe = probes.get(Math.floorMod(newest - offset, PROBES));
            if (probe == null) {
                continue;
            }
            long nanos = probe.nanos(now);
            long age = now - probe.startedAt;
            boolean ended = probe.ended;
            allEnded &= ended;
            if (age <= LATEST_NANOS) {
                latest.add(nanos, ended);
            }
            if (age >= limit && age <= limit + WINDOW_NANOS && oldEnough.count < MAX_OLD_ENOUGH) {
                oldEnough.add(nanos, ended);
            }
            if (age >= limit && !ended) {
                waiting.add(nanos, false);
            } else if (ended && age - nanos <= RECENT_NANOS) {
                recentlyEnded.add(nanos, true);
            }
        }
        if (latest.count >= MIN_LATEST && latest.ended * 2 > latest.count) {
            return latest.median();
        }
        // without new messages, those that wait decide
        Selection decisive = allEnded ? recentlyEnded : oldEnough.count >= MIN_PROBES ? oldEnough : waiting;
        return decisive.count >= MIN_PROBES ? decisive.median() : 0;
    }

    /** A selection of the measurements. */
    private static final class Selection {
        private long[] nanos = new long[MIN_PROBES];
        private int count;
        private int ended;

        void add(long latency, boolean isEnded) {
            if (count == nanos.length) {
                nanos = Arrays.copyOf(nanos, 2 * count);
            }
            nanos[count++] = latency;
            ended += isEnded ? 1 : 0;
        }

        /** Returns the median in milliseconds. */
        long median() {
            Arrays.sort(nanos, 0, count);
            return TimeUnit.NANOSECONDS.toMillis(nanos[count / 2]);
        }
    }
}
