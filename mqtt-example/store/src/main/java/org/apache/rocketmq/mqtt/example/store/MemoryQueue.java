// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.example.store;

import static java.util.concurrent.CompletableFuture.completedStage;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.apache.rocketmq.mqtt.common.model.MessageWindow;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.port.LightQueues.Interest;
import org.apache.rocketmq.mqtt.common.port.LightQueues.QueueListener;
import org.apache.rocketmq.mqtt.common.port.SharedQueue;
import org.apache.rocketmq.mqtt.common.port.StoredQueues;

/**
 * One queue and its listeners. The window holds all its messages; a store on disk would keep only the latest there. The
 * store holds its lock when it calls the methods that are not public.
 */
final class MemoryQueue implements SharedQueue {

    /** The name of the only log. */
    static final String LOG = "memory";

    private final QueueName name;
    private final Object lock;
    private final Runnable onUnused;
    private final List<Watch> watches = new ArrayList<>();
    private MessageWindow messages = MessageWindow.emptyAt(0);

    /** @param onUnused called when the queue has neither messages nor listeners */
    MemoryQueue(QueueName name, Object lock, Runnable onUnused) {
        this.name = name;
        this.lock = lock;
        this.onUnused = onUnused;
    }

    void add(StoredQueues.Entry entry, int attempts) {
        StoredMessage next =
                new StoredMessage(entry.message(), messages.end(), entry.position(), entry.storedAtMillis(), attempts);
        messages = messages.append(List.of(next), Integer.MAX_VALUE, Long.MAX_VALUE);
        watches.forEach(Watch::announce);
    }

    void deleteOldest() {
        messages = messages.from(messages.first() + 1);
        endIfUnused();
    }

    Interest watch(QueueListener listener, Executor executor) {
        Watch watch = new Watch(listener, executor);
        watches.add(watch);
        if (messages.size() > 0) {
            watch.announce();
        }
        return watch;
    }

    private void endIfUnused() {
        if (messages.size() == 0 && watches.isEmpty()) {
            onUnused.run();
        }
    }

    @Override
    public QueueName name() {
        return name;
    }

    @Override
    public String broker() {
        return LOG;
    }

    @Override
    public MessageWindow window() {
        synchronized (lock) {
            return messages;
        }
    }

    @Override
    public CompletionStage<Long> locate(long position) {
        return completedStage(window().firstFrom(position));
    }

    @Override
    public CompletionStage<SharedQueue.Slice> fetch(long offset, int max) {
        MessageWindow all = window();
        if (offset < all.first()) {
            return completedStage(new SharedQueue.Slice(List.of(), all.first()));
        }
        long end = Math.min(offset + max, all.end());
        return completedStage(new SharedQueue.Slice(
                LongStream.range(offset, end).mapToObj(all::get).toList(), end));
    }

    private final class Watch implements Interest {
        private final QueueListener listener;
        private final Executor executor;

        /** A busy listener gets one call for many messages. */
        private final AtomicBoolean isCalled = new AtomicBoolean();

        Watch(QueueListener listener, Executor executor) {
            this.listener = listener;
            this.executor = executor;
        }

        void announce() {
            listener.onChange();
            if (!isCalled.getAndSet(true)) {
                executor.execute(() -> {
                    isCalled.set(false);
                    listener.onNews(MemoryQueue.this);
                });
            }
        }

        @Override
        public boolean expectsMessages(String log) {
            return log.equals(LOG) && window().size() > 0;
        }

        @Override
        public CompletionStage<Long> endOffset(String log) {
            return completedStage(window().end());
        }

        @Override
        public CompletionStage<Long> expiredFrom(String log, long offset) {
            return completedStage(Math.max(0, window().first() - offset));
        }

        @Override
        public void close() {
            synchronized (lock) {
                if (watches.remove(this)) {
                    endIfUnused();
                }
            }
        }
    }
}
