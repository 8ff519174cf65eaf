// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.model.MessageWindow;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.Skipped;
import org.apache.rocketmq.mqtt.common.model.Unwanted;
import org.apache.rocketmq.mqtt.common.port.SharedQueue;
import org.apache.rocketmq.mqtt.common.port.SharedQueue.Slice;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch.Found;
import org.apache.rocketmq.mqtt.ds.fetch.QueueReader;
import org.apache.rocketmq.mqtt.ds.read.QueueWindow.Start;
import org.jspecify.annotations.Nullable;

/**
 * One light queue at one broker, as its subscribers on this node use it. They take the latest messages from the window. A
 * slow one reads with requests of its own, which fail with RETRY while offsets change their meaning, because the broker
 * lost messages. Thread-safe.
 */
final class QueueView implements SharedQueue {

    static final int MOST_PER_PULL = 256;

    final SubscribedQueue queue;
    final QueueReader reader;
    final QueueWindow window;
    /** Log position; no subscriber needs earlier messages. */
    final long earliest;

    private final QueueReaderContext context;
    private final LongConsumer onRead;
    private final Runnable onNewGeneration;
    /** Messages. The window leaves out a longer backlog, because subscribers would not take it from there. */
    private final AtomicLong longestBacklog = new AtomicLong(Long.MAX_VALUE);

    QueueView(
            SubscribedQueue queue,
            QueueReader reader,
            long earliest,
            QueueReaderContext context,
            LongConsumer onRead,
            Runnable onNewGeneration) {
        this.queue = queue;
        this.reader = reader;
        this.window = new QueueWindow(context.memory());
        this.earliest = earliest;
        this.context = context;
        this.onRead = onRead;
        this.onNewGeneration = onNewGeneration;
    }

    @Override
    public QueueName name() {
        return queue.name();
    }

    @Override
    public String broker() {
        return reader.queue().broker().name();
    }

    @Override
    public MessageWindow window() {
        return window.messages();
    }

    @Override
    public long unreadFrom() {
        return window.unreadFrom();
    }

    @Override
    public long latestAtMostOnce() {
        return window.latestAtMostOnce();
    }

    @Override
    public boolean mayHaveEntriesOfOthers() {
        return reader.queue().mayHaveEntriesOfOthers();
    }

    @Override
    public @Nullable Passed passed() {
        return window.passed();
    }

    @Override
    public void read(long position) {
        onRead.accept(position);
    }

    @Override
    public CompletionStage<Long> end() {
        return window.isCatchingUp() ? inOneGeneration(reader::endOffset) : SharedQueue.super.end();
    }

    @Override
    public CompletionStage<Long> locate(long position) {
        long from = position > 0 ? position : defaultStart();
        OptionalLong found = isStartValid() ? window.find(from) : OptionalLong.empty();
        return found.isPresent()
                ? CompletableFuture.completedStage(found.getAsLong())
                : inOneGeneration(() -> reader.locate(from)).thenApply(Found::offset);
    }

    /** Where a reader can start without a search; null if that is not known. */
    @Nullable
    Start knownStart() {
        Start rest = queue.restAt(reader.queue().broker());
        if (rest == null || !rest.isProven() || rest.offsetGeneration() != reader.offsetGeneration()) {
            return null;
        }
        reader.queue().rememberOwnEntries(rest.offset(), rest.ownEntries());
        return rest;
    }

    /** The log position at which subscribers start that have none at this broker. */
    long defaultStart() {
        return queue.defaultStart(reader.queue().broker(), earliest);
    }

    @Override
    public CompletionStage<Slice> fetch(long offset, int max) {
        longestBacklog.accumulateAndGet(2L * QueueWindow.MAX_MESSAGES, Math::min);
        context.meters().catchUpPulls.increment();
        long startNanos = context.host().nanos();
        return inOneGeneration(() -> reader.queue().broker().backlogReads().run(() -> reader.read(offset, max)))
                .thenApply(result -> {
                    context.meters().catchUpLatency.recordNanos(context.host().nanos() - startNanos);
                    PullResponse response = result.response();
                    long next = result.messages().isEmpty()
                            ? Math.max(offset, Math.max(response.min(), response.next()))
                            : result.first() + result.messages().size();
                    return new Slice(result.messages(), next);
                });
    }

    @Override
    public CompletionStage<Skipped> skip(long offset, long end, Unwanted unwanted) {
        return inOneGeneration(() -> reader.skip(offset, end, unwanted));
    }

    @Override
    public void expectSkips() {
        longestBacklog.set(MOST_PER_PULL);
    }

    /**
     * A slow subscriber asks with an offset of the old log, in which the new log may have another message. So the
     * request fails if the offsets have changed before or during it. The reader then starts again, which makes the
     * subscriber look up its offset.
     * See {@code SharedQueueReaderTest#rejectsAnOldOffsetOfASlowConsumerAfterADiskChange}.
     */
    private <T> CompletionStage<T> inOneGeneration(Supplier<CompletionStage<T>> request) {
        Start start = window.start();
        long generation = reader.offsetGeneration();
        if (start != null && start.offsetGeneration() != generation) {
            onNewGeneration.run();
            return CompletableFuture.failedStage(generationChanged());
        }
        return request.get().thenApply(response -> {
            if (reader.offsetGeneration() != generation) {
                throw generationChanged();
            }
            return response;
        });
    }

    private GatewayException generationChanged() {
        return new GatewayException(
                Category.RETRY, reader.queue() + ": the broker lost part of its commit log, offsets have changed");
    }

    void signal() {
        queue.signal(this);
    }

    /** The window has got messages. Subscribers that have not passed them after a long poll fetch them. */
    void keepMessages() {
        context.quietWindows().keep(window, context.holdMillis());
    }

    /**
     * Clears the window when its only subscriber has passed all messages, because messages that stay in memory make the
     * pauses of the garbage collector longer. A second subscriber may still need them.
     * See {@code SharedQueueReaderTest#aWindowKeepsItsMessagesUntilItsOnlySubscriberHasPassedAllOfThem}.
     */
    @Override
    public void reached(long offset) {
        if (queue.hasOneSubscriber()) {
            window.clearAt(offset);
        }
    }

    long longestBacklog() {
        return longestBacklog.get();
    }

    boolean hasFastSubscriber() {
        return queue.hasOneSubscriber() && longestBacklog.get() == Long.MAX_VALUE;
    }

    /** Whether subscribers wait for the next read, or soon will. */
    boolean isAwaited() {
        return window.unreadFrom() != Long.MAX_VALUE
                || window.messages().early().size() >= MOST_PER_PULL;
    }

    /**
     * Whether a position is of a log that the broker has lost. The reader and its subscribers must not wait for its
     * message.
     */
    boolean isLost(long position) {
        return reader.queue().broker().isOfEarlierGeneration(position);
    }

    /** Whether offsets still have the meaning that they had when reading started. */
    boolean isStartValid() {
        Start start = window.start();
        return start != null && start.offsetGeneration() == reader.offsetGeneration();
    }
}
