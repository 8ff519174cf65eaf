// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;

/**
 * Lets messages gather between the pulls of a reader that needs none of them: a pull for each costs as much as storing it.
 * A topic has two readers, and each ends the pause of the other when it sees a message for it. Has an entry for each topic
 * and broker that a shard has read. Any thread.
 */
final class PullPauses {

    /** Services send regularly if a reader has needed one of their messages within this time. */
    private static final long REGULAR_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The pause while they do. */
    private static final long SHORT_MILLIS = 5;

    /** The longest pause while they do not. It delays only their first message. */
    private static final long LONG_MILLIS = 250;

    private final Scheduler scheduler;
    private final Map<Topic, List<Reader>> readers = new ConcurrentHashMap<>();

    private record Topic(Broker broker, String name) {}

    PullPauses(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** The same object for all queues of a topic and broker. */
    synchronized Reader of(QueueAddress queue, BackendMessageHandler handler) {
        List<Reader> all = readers.computeIfAbsent(
                new Topic(queue.broker(), queue.topic()), first -> new CopyOnWriteArrayList<>());
        for (Reader each : all) {
            if (each.handler.name().equals(handler.name())) {
                return each;
            }
        }
        Reader added = new Reader(queue.broker(), handler, all);
        all.add(added);
        return added;
    }

    /** The pauses of one handler in one topic and broker. Guarded by this. */
    final class Reader {
        private final Broker broker;
        private final BackendMessageHandler handler;
        private final List<Reader> ofTopic;
        private long neededNanos;
        private CompletableFuture<Void> longPause = CompletableFuture.completedFuture(null);

        private Reader(Broker broker, BackendMessageHandler handler, List<Reader> ofTopic) {
            this.broker = broker;
            this.handler = handler;
            this.ofTopic = ofTopic;
            this.neededNanos = broker.host().nanos() - REGULAR_NANOS;
        }

        /** A message of a service was pulled. Returns whether this reader needs it. */
        boolean onPulled(MessageExt message) {
            boolean isNeeded = false;
            for (Reader each : ofTopic) {
                if (each.handler.needs(message)) {
                    each.noteNeed().complete(null);
                    isNeeded |= each == this;
                }
            }
            return isNeeded;
        }

        private synchronized CompletableFuture<Void> noteNeed() {
            neededNanos = broker.host().nanos();
            return longPause;
        }

        /**
         * Completes when a queue that has had nothing for this reader may be pulled again.
         *
         * @param hasOnlyDevices false if the other reader does not pause, so that a held pull is shared with it
         */
        synchronized CompletionStage<Void> pause(boolean hasOnlyDevices) {
            long now = broker.host().nanos();
            if (now - neededNanos < REGULAR_NANOS) {
                return hasOnlyDevices ? after(SHORT_MILLIS) : CompletableFuture.completedStage(null);
            }
            if (longPause.isDone()) { // those of both readers end together, so that they go on sharing their pulls
                longPause = after(LONG_MILLIS - Math.floorMod(TimeUnit.NANOSECONDS.toMillis(now), LONG_MILLIS));
            }
            return longPause;
        }

        private CompletableFuture<Void> after(long millis) {
            CompletableFuture<Void> over = new CompletableFuture<>();
            scheduler.after(millis, () -> over.complete(null));
            return over;
        }
    }
}
