// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;

/**
 * Keeps the order of a topic's messages when one of its two readers {@linkplain BackendMessageHandler#leaves leaves} some
 * to the other. The other begins such a message when the first has finished all earlier ones, and the first continues when
 * the message is done. A reader does not wait for one that is not open. Has an entry for each open reader of a shard.
 * Guarded by this.
 */
final class ReaderOrder {

    private final Map<Topic, List<Reader>> readers = new HashMap<>();

    private record Topic(Broker broker, String name) {}

    /** @param onProgress runs on any thread when a reader that was told to wait should ask again */
    synchronized Reader open(List<QueueAddress> queues, BackendMessageHandler handler, Runnable onProgress) {
        Topic topic = new Topic(queues.get(0).broker(), queues.get(0).topic());
        Reader reader = new Reader(topic, queues, handler, onProgress);
        readers.computeIfAbsent(topic, first -> new ArrayList<>(2)).add(reader);
        return reader;
    }

    /** The progress of one {@link MergingReader}, which alone calls these methods. */
    final class Reader {
        private final Topic topic;
        private final List<Integer> queueIds;
        private final BackendMessageHandler handler;
        private final Runnable onProgress;

        /** The messages that this reader has left to the other, until they are done. They come from one batch. */
        private final List<MessageExt> left = new ArrayList<>(0);

        private long generationBase;
        private long[] done; // the offsets before which the handler has finished

        /**
         * The log position up to which this reader waits for the other. The readers can merge their queues differently, so
         * offsets alone could make each wait for the other.
         */
        private long leftTo = -1;

        private boolean isWaiting;

        private Reader(Topic topic, List<QueueAddress> queues, BackendMessageHandler handler, Runnable onProgress) {
            this.topic = topic;
            this.queueIds = queues.stream().map(QueueAddress::queueId).toList();
            this.handler = handler;
            this.onProgress = onProgress;
            this.done = new long[queues.size()];
        }

        /** The reader starts, or goes back. */
        void begin(long base, long[] offsets) {
            left.clear();
            publish(base, offsets, -1);
        }

        /** The handler has finished the messages before these offsets, apart from those that it has left. */
        void finished(long[] offsets) {
            if (!Arrays.equals(offsets, done)) {
                publish(generationBase, offsets, leftTo);
            }
        }

        /** Tests the messages of one batch in their order. The batch ends before the first that fails. */
        Predicate<MessageExt> nextBatch() {
            if (!left.isEmpty()) {
                return stored -> false;
            }
            return new Predicate<>() {
                private boolean hasLeft;

                @Override
                public boolean test(MessageExt stored) {
                    if (handler.leaves(topic.broker, stored)) {
                        hasLeft = true;
                        return true;
                    }
                    return !hasLeft && (!handler.takesOver(topic.broker, stored) || isPassedByOther(stored));
                }
            };
        }

        void onHandled(MessageExt stored) {
            if (handler.leaves(topic.broker, stored)) {
                left.add(stored);
            }
        }

        /** Whether the reader has left messages that may not be done. */
        boolean hasLeft() {
            return !left.isEmpty();
        }

        /** To be called while the handler has no messages. Returns whether the wait for the other reader has just ended. */
        boolean endsWait() {
            if (left.isEmpty()) {
                return false;
            }
            long last = left.stream().mapToLong(this::positionOf).max().orElseThrow();
            if (last != leftTo) {
                publish(generationBase, done, last);
            }
            left.removeIf(this::isPassedByOther);
            return left.isEmpty();
        }

        private long positionOf(MessageExt stored) {
            return topic.broker.positionOf(stored.getCommitLogOffset());
        }

        private boolean isPassedByOther(MessageExt stored) {
            long offset = generationBase + stored.getQueueOffset();
            long position = positionOf(stored);
            synchronized (ReaderOrder.this) {
                for (Reader other : ofTopic()) {
                    int queue = other == this ? -1 : other.queueIds.indexOf(stored.getQueueId());
                    if (queue >= 0 && other.generationBase + other.done[queue] <= offset && other.leftTo < position) {
                        isWaiting = true;
                        return false;
                    }
                }
                return true;
            }
        }

        private List<Reader> ofTopic() {
            return readers.getOrDefault(topic, List.of());
        }

        private void publish(long base, long[] offsets, long position) {
            change(() -> {
                generationBase = base;
                done = offsets;
                leftTo = position;
            });
        }

        void close() {
            change(() -> readers.computeIfPresent(topic, (same, all) -> {
                all.remove(this);
                return all.isEmpty() ? null : all;
            }));
        }

        /** Wakes the other reader outside the lock, because it continues on this thread. */
        private void change(Runnable change) {
            List<Runnable> woken = new ArrayList<>(0);
            synchronized (ReaderOrder.this) {
                change.run();
                for (Reader other : ofTopic()) {
                    if (other != this && other.isWaiting) {
                        other.isWaiting = false;
                        woken.add(other.onProgress);
                    }
                }
            }
            woken.forEach(Runnable::run);
        }
    }
}
