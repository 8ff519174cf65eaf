// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.replay;

import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayPosition;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.jspecify.annotations.Nullable;

/**
 * One replay at one broker. It scans old messages itself. Near the end it joins the {@link LogTail}, and scans on up to
 * the first message that it gets from there. If its client is too slow, it leaves the tail and scans again.
 */
final class BrokerReplay {
    /** Of new messages that the client has not taken. */
    private static final long MOST_BYTES = 2 << 20;

    private static final Backoff IDLE = new Backoff(20, 500);

    final Broker broker;
    private final ReplayContext context;
    private final TopicHistory history;
    private final TopicFilter topics;
    private final Predicate<TopicName> isWanted;
    private final long sinceMillis;
    private final Runnable onChange;
    private final ArrayDeque<LogEntry> fromTail = new ArrayDeque<>(0);
    private long bytesFromTail;
    private final MemoryBudget.Entry cached;

    /** The client has had the messages before this log position; -1 until one was new enough for {@link #sinceMillis}. */
    private long position;

    /** Null while all messages come from the tail. */
    private @Nullable TopicScan scan;

    /** How far the log was known when the scan came near its end; -1 before. */
    private long nearEnd = -1;

    private @Nullable LogTail tail;

    /** Messages from this log position on come from the tail. */
    private long seam = Long.MAX_VALUE;

    /** The position when the scan ended. A client may name one that the log has not reached yet. */
    private long sentBeforeTail;

    /** The last position that was compared with the start of the log. */
    private long checkedPosition;

    private @Nullable LogEntry next;
    private long nextMillis = Long.MIN_VALUE;
    private boolean isReading;
    private boolean isClosed;
    private int failures;
    private long idleSteps;
    private @Nullable String problem;

    /** @param onChange called when {@link #peek} may have another result */
    BrokerReplay(
            ReplayContext context,
            TopicHistory history,
            Broker broker,
            TopicFilter topics,
            Predicate<TopicName> isWanted,
            ReplayPosition from,
            Runnable onChange) {
        this.context = context;
        this.history = history;
        this.broker = broker;
        this.topics = topics;
        this.isWanted = isWanted;
        this.sinceMillis = from.sinceMillis();
        this.position = from.at(broker.name());
        this.onChange = onChange;
        this.cached = context.memory.newEntry(() -> context.thread.execute(this::evict));
        startScan();
    }

    private void startScan() {
        leaveTail();
        next = null;
        nearEnd = -1;
        ReplayPosition since = ReplayPosition.since(sinceMillis);
        scan = new TopicScan(
                context, history, broker, position < 0 ? since : since.with(broker.name(), position), isWanted);
    }

    private void leaveTail() {
        if (tail != null) {
            history.leave(broker, tail, this);
        }
        tail = null;
        seam = Long.MAX_VALUE;
        fromTail.clear();
        bytesFromTail = 0;
    }

    TopicFilter topics() {
        return topics;
    }

    long position() {
        return position;
    }

    boolean isLive() {
        return scan == null;
    }

    /** Whether old messages may still come, from the scan or from a tail that has just begun. */
    boolean hasBacklog() {
        return scan != null || (tail != null && tail.hasBacklog());
    }

    @Nullable
    String problem() {
        return scan == null && tail != null ? tail.problem() : problem;
    }

    /** The next message; null if there is none yet. Starts to read if necessary. */
    @Nullable
    LogEntry peek() {
        if (next == null && scan != null && !isReading) {
            next = fromScan(scan);
        }
        if (next == null && scan == null) {
            next = fromTail();
        }
        return next;
    }

    /** When the next message was stored, if it was evicted; otherwise the lowest value. */
    long nextMillis() {
        return nextMillis;
    }

    /** The client gets the result of {@link #peek}. */
    void advance() {
        position = Math.max(position, Objects.requireNonNull(next).position() + 1);
        next = null;
        nextMillis = Long.MIN_VALUE;
    }

    private boolean isUnsent(LogEntry entry) {
        return position < 0 ? entry.stored().storedAtMillis() >= sinceMillis : entry.position() >= position;
    }

    private void passTo(long reached) {
        if (position >= 0 || sinceMillis == 0) {
            position = Math.max(position, reached);
        }
    }

    private @Nullable LogEntry fromScan(TopicScan source) {
        if (source.isOutdated()) {
            startScan();
            return fromScan(Objects.requireNonNull(scan));
        }
        for (LogEntry entry = source.poll(); entry != null && entry.position() < seam; entry = source.poll()) {
            if (isUnsent(entry)) {
                return entry;
            }
        }
        if (nearEnd < 0 && source.isNearEnd()) {
            nearEnd = source.horizon();
        }
        if (tail == null && nearEnd >= 0 && source.reached() >= nearEnd) { // or a new tail would read old messages
            tail = history.join(broker, source.reached(), this);
            seam = Math.max(tail.reached(), source.reached());
            if (source.readsMaster()) { // the tail may have had messages that a slave lacks
                source.raiseHorizon(seam);
            }
        }
        passTo(Math.min(seam, source.reached()));
        if (source.reached() >= seam) {
            scan = null;
            sentBeforeTail = position;
        } else {
            read(source);
        }
        return null;
    }

    private void read(TopicScan source) {
        isReading = true;
        long before = source.reached();
        CompletionStage<Integer> _ = context.inTurn(
                        broker, () -> isClosed ? CompletableFuture.completedStage(0) : step(source))
                .whenCompleteAsync(
                        (examined, fault) -> {
                            problem = fault == null ? null : GatewayException.plainText(fault);
                            if (fault == null) {
                                failures = 0;
                                idleSteps = examined > 0 || source.reached() > before ? 0 : idleSteps + 1;
                                if (idleSteps > 1) { // the first one only learns the horizon
                                    context.after(
                                            IDLE.pauseMillis((int) Math.min(idleSteps - 2, Integer.MAX_VALUE)),
                                            this::readDone);
                                } else {
                                    readDone();
                                }
                            } else {
                                context.after(ReplayContext.RETRIES.pauseMillis(failures++), this::readDone);
                                onChange.run(); // other brokers need not wait for this one
                            }
                        },
                        context.thread);
    }

    private CompletionStage<Integer> step(TopicScan source) {
        long added = source.added();
        long skips = source.skips();
        return source.step(false).whenComplete((examined, fault) -> {
            context.pace.topicGrew(source.added() - added);
            if (source.skips() > skips && position > checkedPosition) {
                checkedPosition = position;
                context.deleted.check(broker, topics, position);
            }
        });
    }

    private void readDone() {
        isReading = false;
        onChange.run();
    }

    private @Nullable LogEntry fromTail() {
        for (LogEntry entry = fromTail.poll(); entry != null; entry = fromTail.poll()) {
            bytesFromTail -= entry.stored().weight();
            // A queue that the name server has listed late may have messages before the position.
            boolean isLate = position >= 0
                    && entry.position() >= sentBeforeTail
                    && entry.stored().storedAtMillis() >= sinceMillis;
            if (entry.position() >= seam && (isUnsent(entry) || isLate)) {
                return entry;
            }
        }
        passTo(Objects.requireNonNull(tail).reached());
        return null;
    }

    /** For the tail, which calls {@link #newAdded} afterwards. */
    void addNew(LogEntry entry) {
        if (isWanted.test(entry.topic())) {
            fromTail.add(entry);
            bytesFromTail += entry.stored().weight();
        }
    }

    void newAdded() {
        onChange.run();
        if (bytesFromTail > MOST_BYTES) {
            startScan();
            onChange.run();
        }
    }

    /** The client takes no messages now. What was read ahead stays only while there is memory. */
    void rest() {
        long bytes = bytesFromTail
                + (scan == null ? 0 : scan.bytes())
                + (next == null ? 0 : next.stored().weight());
        cached.resize(isClosed ? 0 : bytes);
        context.memory.trim();
    }

    private void evict() {
        if (isClosed) {
            return;
        }
        if (next != null) {
            nextMillis = next.stored().storedAtMillis();
        }
        if (next != null || bytesFromTail > 0) {
            startScan();
        } else if (scan != null) {
            scan.rewind();
        }
        onChange.run();
    }

    void close() {
        isClosed = true;
        leaveTail();
        rest();
    }
}
