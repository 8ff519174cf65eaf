// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.jspecify.annotations.Nullable;

/**
 * Lets a subscription start with a message that this gateway stores while it asks the brokers for the ends of their
 * logs.
 *
 * <p>One client subscribes, and another client publishes just afterwards. The message can reach the broker before the
 * question does. The reported end is then behind the message, and the subscription would skip it. So the start moves
 * back to that message. See {@code StartingSubscriptionsTest#startsWithTheFirstMessageThatIsStoredMeanwhile}.
 *
 * <p>Keeps one entry for each queue with such a subscription. Thread-safe.
 */
final class StartingSubscriptions {

    private static final long CHECK_MILLIS = 200;

    private final Map<QueueName, NextMessage> waiting = new ConcurrentHashMap<>();

    private final BiConsumer<Long, Runnable> after;
    private final BooleanSupplier brokersWork;

    /**
     * @param after runs a task after some milliseconds
     * @param brokersWork false if a send may wait for a broker that has failed
     */
    StartingSubscriptions(BiConsumer<Long, Runnable> after, BooleanSupplier brokersWork) {
        this.brokersWork = brokersWork;
        this.after = after;
    }

    private record Stored(String broker, long position) {}

    private static final class NextMessage {
        /** Changed only while the map computes its entry. */
        int subscriptions;

        volatile @Nullable Stored stored;

        /** The first send to the queue that began during the wait. */
        volatile @Nullable CompletionStage<?> send;
    }

    /**
     * @param known ends of the logs before this call: a message before them is one that was stored earlier and sent again
     * @param lastSend to the queue before this call; it may still be without an answer
     * @param askEnds asks the brokers
     */
    CompletionStage<StartPoint> startPoint(
            QueueName queue,
            StartPoint known,
            Supplier<@Nullable CompletionStage<?>> lastSend,
            Supplier<CompletionStage<StartPoint>> askEnds) {
        NextMessage next = waiting.compute(queue, (name, present) -> {
            NextMessage entry = present == null ? new NextMessage() : present;
            entry.subscriptions++;
            return entry;
        });
        CompletionStage<?> earlier = lastSend.get(); // after the entry is there, so that no send falls in between
        return CompletableFuture.completedStage(queue)
                .thenCompose(begun -> askEnds.get())
                .thenCompose(
                        ends -> answerOf(earlier, next).thenCombine(answerOf(next.send, next), (one, other) -> ends))
                .whenComplete((ends, fault) -> waiting.computeIfPresent(
                        queue, (name, entry) -> entry == next && --entry.subscriptions == 0 ? null : entry))
                .thenApply(ends -> {
                    Stored first = next.stored;
                    if (first == null) {
                        return ends;
                    }
                    // A position before the known end is that of an old message, which a search has found for a repeat.
                    // The start must not move back so far.
                    // (StartingSubscriptionsTest#ignoresOtherQueuesAndMessagesOutsideTheWait)
                    boolean isMissed = known.marks().containsKey(first.broker)
                            && first.position >= known.at(first.broker)
                            && first.position < ends.at(first.broker);
                    return isMissed ? ends.with(first.broker, first.position) : ends;
                });
    }

    /**
     * A broker can store a send, answer the question, and only then answer the send. Until that answer, the message's
     * position is not known, so the start point waits.
     * See {@code StartingSubscriptionsTest#waitsForASendThatIsAnsweredAfterTheQuestion}.
     */
    private CompletionStage<?> answerOf(@Nullable CompletionStage<?> send, NextMessage next) {
        CompletableFuture<Boolean> answered = new CompletableFuture<>();
        if (send == null || next.stored != null) {
            return CompletableFuture.completedStage(true);
        }
        CompletionStage<?> _ = send.whenComplete((done, fault) -> answered.complete(true));
        watch(answered);
        return answered;
    }

    /**
     * Ends the wait if a broker has failed, because its send may take until the deadline. The subscription then starts
     * at the reported ends, which are before any later message.
     * See {@code StartingSubscriptionsTest#waitsForASlowSendUntilABrokerFails}.
     */
    private void watch(CompletableFuture<Boolean> answered) {
        if (!answered.isDone()) {
            after.accept(CHECK_MILLIS, () -> {
                if (brokersWork.getAsBoolean()) {
                    watch(answered);
                } else {
                    answered.complete(false);
                }
            });
        }
    }

    /** This gateway has begun to store a message. */
    void onSend(Collection<QueueName> queues, CompletionStage<?> send) {
        if (waiting.isEmpty()) {
            return;
        }
        for (QueueName queue : queues) {
            NextMessage next = waiting.get(queue);
            if (next != null && next.send == null) {
                next.send = send;
            }
        }
    }

    /** This gateway has stored a message. */
    void onStored(QueueName queue, String broker, long position) {
        NextMessage next = waiting.isEmpty() ? null : waiting.remove(queue);
        if (next != null) {
            next.stored = new Stored(broker, position);
        }
    }
}
