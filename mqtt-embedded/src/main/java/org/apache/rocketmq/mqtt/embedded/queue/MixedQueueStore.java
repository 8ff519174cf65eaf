// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded.queue;

import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.apache.rocketmq.store.DefaultMessageStore;
import org.apache.rocketmq.store.DispatchRequest;
import org.apache.rocketmq.store.exception.ConsumeQueueException;
import org.apache.rocketmq.store.queue.ConsumeQueueInterface;
import org.apache.rocketmq.store.queue.ConsumeQueueStore;
import org.jspecify.annotations.Nullable;

/**
 * The consume queues of a broker: light queues in the {@link LightQueueIndex}, all others in RocketMQ's files. The
 * broker's dispatch thread writes both, so that {@code dispatchBehindBytes} holds for both. Owns the index.
 */
final class MixedQueueStore extends ConsumeQueueStore {

    /** A start after a crash adds the messages of at most this time again. */
    private static final long SAVE_SECONDS = 30;

    /** Under load it saves earlier, since a start adds only about 40,000 messages a second. */
    private static final int MOST_UNSAVED = 50_000;

    private final LightQueueIndex index;
    private final NextOffsets offsets;
    private final LogIndexer indexer;
    private final Supplier<Set<String>> consumed;
    private volatile boolean isComplete;
    private long cleanedTo; // owned by the store's thread for cleaning

    MixedQueueStore(DefaultMessageStore store, LightQueueIndex index, Supplier<Set<String>> consumed) {
        super(store);
        this.consumed = consumed;
        this.index = index;
        this.offsets = new NextOffsets(index);
        this.indexer = new LogIndexer(index, store.getCommitLog(), offsets::indexed);
    }

    /** After RocketMQ's recovery, which only repeats what its own files lack, and before the broker takes messages. */
    void complete() {
        indexer.catchUp();
        isComplete = true;
    }

    @Override
    public void start() {
        super.start();
        ScheduledExecutorService cleaner = messageStore.getScheduledCleanQueueExecutorService();
        Future<?> unused = cleaner.scheduleWithFixedDelay(this::maintain, SAVE_SECONDS, SAVE_SECONDS, TimeUnit.SECONDS);
        unused = cleaner.scheduleWithFixedDelay(this::maintainIfBusy, 1, 1, TimeUnit.SECONDS);
        unused = cleaner.scheduleWithFixedDelay(this::countHour, 1, 1, TimeUnit.HOURS);
    }

    private void countHour() {
        try {
            index.nextHour();
        } catch (IllegalStateException e) {
            log.error("the hour cannot be saved, so unused light queues stay longer", e);
        }
    }

    private void maintainIfBusy() {
        if (indexer.unsaved() >= MOST_UNSAVED) {
            maintain();
        }
    }

    private void maintain() {
        try {
            long logStart = messageStore.getMinPhyOffset();
            if (logStart > cleanedTo) {
                index.removeBefore(logStart, consumed.get()::contains);
                cleanedTo = logStart;
            }
            indexer.save();
        } catch (IllegalStateException e) {
            log.error("the light queues cannot be saved, trying again within {} s", SAVE_SECONDS, e);
        }
    }

    @Override
    public void putMessagePositionInfoWrapper(DispatchRequest message) {
        if (isComplete) {
            addToLightQueues(message);
        }
        if (!LogIndexer.isLightQueue(message.getTopic(), message.getQueueId())) {
            super.putMessagePositionInfoWrapper(message);
        }
    }

    /** After a failure the broker refuses messages until its next start, and repeats this one each second. */
    private void addToLightQueues(DispatchRequest message) {
        try {
            indexer.add(message);
        } catch (IllegalStateException e) {
            messageStore.getRunningFlags().makeLogicsQueueError();
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
            throw e;
        }
    }

    @Override
    public ConsumeQueueInterface findOrCreateConsumeQueue(String topic, int queueId) {
        return LogIndexer.isLightQueue(topic, queueId)
                ? new LightQueue(topic, messageStore, index, offsets)
                : super.findOrCreateConsumeQueue(topic, queueId);
    }

    @Override
    public @Nullable ConsumeQueueInterface getConsumeQueue(String topic, int queueId) {
        if (!LogIndexer.isLightQueue(topic, queueId)) {
            return super.getConsumeQueue(topic, queueId);
        }
        ConsumeQueueInterface queue = findOrCreateConsumeQueue(topic, queueId);
        return queue.getMaxOffsetInQueue() > 0 ? queue : null;
    }

    @Override
    public long getLmqQueueOffset(String topic, int queueId) {
        return offsets.of(topic);
    }

    /** RocketMQ calls this with the lock of the commit log, before the message can be indexed. */
    @Override
    public void increaseLmqOffset(String topic, int queueId, short messages) {
        if (LogIndexer.isLightQueue(topic, queueId)) {
            offsets.advance(topic, offsets.of(topic) + messages);
        }
    }

    @Override
    public Long getMaxOffset(String topic, int queueId) throws ConsumeQueueException {
        return LogIndexer.isLightQueue(topic, queueId)
                ? Long.valueOf(offsets.of(topic))
                : super.getMaxOffset(topic, queueId);
    }

    @Override
    public int getLmqNum() {
        return index.queues();
    }

    @Override
    public boolean deleteTopic(String topic) {
        boolean hadFiles = super.deleteTopic(topic);
        return index.delete(topic) || hadFiles;
    }

    /** For {@code mqadmin cleanExpiredCQ}. */
    @Override
    public void cleanExpired(long logStart) {
        super.cleanExpired(logStart);
        index.deleteExpiredQueues(logStart);
    }

    @Override
    public void truncateDirty(long logEnd) {
        super.truncateDirty(logEnd);
        if (isComplete) {
            indexer.cutAt(logEnd);
        }
    }

    @Override
    public boolean shutdown() {
        try {
            indexer.save();
        } catch (IllegalStateException e) {
            log.error("the light queues cannot be saved; the next start adds their messages again", e);
        }
        index.close();
        return super.shutdown();
    }
}
