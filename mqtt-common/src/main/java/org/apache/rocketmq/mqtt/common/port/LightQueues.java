// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.KnownEntry;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.MessageWindow;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * Reads the light queues of all brokers for one gateway node. Safe for any thread; no method blocks. Only its nested
 * types belong to the API for plug-ins.
 */
public interface LightQueues {

    /** The queue with the messages that match a filter. */
    QueueName queueOf(TopicFilter filter);

    /** The queue with the messages that were sent directly to one client. */
    QueueName peerQueueOf(ClientId client);

    /** The queue with the messages to deliver again to one client. */
    QueueName retryQueueOf(ClientId client);

    /**
     * Whether any broker supports light queues. If not, no route may be added, because matching messages would wait.
     */
    boolean canDeliver();

    /**
     * Prepares a new subscription, after its route was added. Every message that is stored after completion is in the
     * filter's queue, at or after the returned start point. If a broker does not answer within a second or two, its
     * last known position is used.
     */
    CompletionStage<StartPoint> startPoint(TopicFilter filter);

    /**
     * The first half of {@link #startPoint}, for a filter that has no route yet. Every message that was stored before
     * this call is before the returned point. {@link #routeAdded} must follow.
     */
    CompletionStage<StartPoint> startPointBeforeRoute(TopicFilter filter);

    /** The second half of {@link #startPoint}: every message that is stored after completion is in the filter's queue. */
    CompletionStage<Void> routeAdded(TopicFilter filter);

    /** A start point without a new request, for the queue of a client that has just connected. */
    StartPoint recentPoint();

    /** Whether the master of a broker is away, or serves no light queues. A broker that is only slow has not failed. */
    boolean hasFailed(String broker);

    /**
     * How long a session still waits for the messages of a broker that has failed, because it may only be restarting. Zero
     * for a broker that has been working, or is away for too long. Cheap.
     */
    default Duration restartLeft(String broker) {
        return Duration.ZERO;
    }

    /** The {@linkplain #restartLeft restarting} broker from which the topic of a message has moved to this one; else null. Cheap. */
    default @Nullable String movedFrom(String broker, Message message) {
        return null;
    }

    /** Whether a broker is known to have lost the part of its log with this position. Cheap. */
    default boolean hasLost(String broker, long position) {
        return false;
    }

    /** Whether the master of a broker answers, but has lately refused a pull from any light queue. */
    boolean refusesPulls(String broker);

    /**
     * Tells where planned changes of brokers divide the logs. A <em>cut</em> has one log position for each broker. Messages
     * from before the change lie before it, and all others behind it. See ADR 013.
     *
     * @return the oldest first. Each subscribed queue expects its messages before them. Cheap
     */
    List<StartPoint> cuts();

    /** Where {@link #watch} starts at the brokers that its start point lacks. */
    StartPoint firstPoint();

    /**
     * Asks all brokers for the ends of their logs. What they store after completion is at or after the returned point.
     * It is {@link StartPoint#UNKNOWN} for a broker that has failed.
     *
     * @param sinceNanos {@link System#nanoTime} of the first call for the same purpose: late answers to it count, too
     */
    CompletionStage<StartPoint> currentPoint(long sinceNanos);

    /** Like {@link #currentPoint}, from the answers that have arrived. */
    StartPoint pointSince(long nanos);

    /**
     * Subscribes to new messages of one queue on all brokers. Each call of the listener, on the executor, may announce
     * any number of messages.
     */
    Interest watch(QueueName queue, StartPoint from, QueueListener listener, Executor executor);

    /**
     * Like {@link #watch}, but first asks the brokers for older messages. For a session that resumes.
     *
     * @param known what {@link Interest#knownEntry} has told an earlier connection, by broker. That saves requests
     */
    Interest resume(
            QueueName queue, StartPoint from, Map<String, KnownEntry> known, QueueListener listener, Executor executor);

    /**
     * Lets the store prepare a {@link #resume} while its session still waits for the brokers. The resume need not follow,
     * and gives the same result without this call.
     *
     * @return false if the store prepares no further queues now
     */
    boolean expectResume(QueueName queue, Map<String, KnownEntry> known);

    /** Reads one queue entry again, or the one that has replaced it after a loss. Empty if the broker does not have it any more. */
    CompletionStage<Optional<StoredMessage>> read(Delivery.Queued entry);

    @FunctionalInterface
    interface QueueListener {
        /** The queue has new messages, or the broker has lost messages and the queue starts again. */
        void onNews(SharedQueue queue);

        /** The store has looked for messages and found no new ones. */
        default void onNothingNew() {}

        /**
         * The queue has or expects a further message. Unlike the other methods, this one is called at once on the thread
         * that made the change, before the publisher's next message can appear in another queue. It does not block.
         */
        default void onChange() {}

        /**
         * Whether the listener takes the {@linkplain MessageWindow#early early} messages of a window, so that the store may
         * {@linkplain SharedQueue#passed leave them out} later. Any thread.
         */
        default boolean takesEarlyMessages() {
            return false;
        }

        /**
         * The queue has had no message for minutes, and the store would like to free its memory.
         *
         * @param position in the commit log, behind its last message; 0 if it has had none
         * @return true if the listener has passed all messages, and uses this object no more
         */
        default boolean onIdle(SharedQueue queue, long position) {
            return false;
        }
    }

    /**
     * The subscription to one queue. It may be closed twice. The listener may receive one more notification after that.
     */
    @FunctionalInterface
    interface Interest extends AutoCloseable {
        /**
         * Whether the queue has or may have messages at a broker, so that the listener has been called or will be.
         * Messages of other queues wait meanwhile, to keep the order of each publisher.
         */
        default boolean expectsMessages(String broker) {
            return false;
        }

        /** Completes when the brokers have answered the first requests of {@link LightQueues#resume}, or fails with them. */
        default CompletionStage<Void> searched() {
            return CompletableFuture.completedStage(null);
        }

        /**
         * Asks a broker for messages that were not announced. After completion, the queue expects all that the broker
         * has before a message that was read from any of its queues before the call. Fails if the store cannot tell.
         */
        default CompletionStage<Void> findUnannounced(String broker) {
            return CompletableFuture.failedStage(new UnsupportedOperationException("findUnannounced"));
        }

        /** Asks a broker for the offset behind the last entry of the queue; -1 if the store cannot tell it. */
        default CompletionStage<Long> endOffset(String broker) {
            return CompletableFuture.completedStage(-1L);
        }

        /** The latest entry that the store has read at a broker; null if there is none. Sends no request. */
        default @Nullable KnownEntry knownEntry(String broker) {
            return null;
        }

        /** How many entries of the queue a broker has deleted from an offset on. */
        default CompletionStage<Long> expiredFrom(String broker, long offset) {
            return CompletableFuture.completedStage(0L);
        }

        @Override
        void close();
    }
}
