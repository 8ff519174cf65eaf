// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.jspecify.annotations.Nullable;

/**
 * Looks into light queues without a subscription, for operators. Never creates a queue. Safe for any thread.
 *
 * <p>Internal: it connects the modules of the gateway, and a {@link Store} needs only its records. Its methods stay as they are; new
 * ones belong in {@code common.internal}.
 */
public interface StoredQueues {

    /** The messages of a queue from a position on. Fails with category RETRY if a broker does not answer. */
    CompletionStage<Waiting> waiting(QueueName queue, StartPoint from);

    /** Like {@link #waiting}, but leaves out the brokers that do not answer. Never fails. */
    default CompletionStage<Waiting> waitingAtLeast(QueueName queue, StartPoint from) {
        return waiting(queue, from).exceptionally(fault -> Waiting.UNKNOWN);
    }

    /** Counts the messages of a queue at one broker from a log position to another, which is not included. */
    default CompletionStage<Long> count(QueueName queue, String broker, long from, long end) {
        return waiting(queue, StartPoint.EARLIEST.with(broker, from))
                .thenCombine(
                        waiting(queue, StartPoint.EARLIEST.with(broker, end)),
                        (all, later) -> Math.max(0, all.messages() - later.messages()));
    }

    /**
     * The position of the first message that was stored at or after a time, by the clocks of the brokers. Without such a
     * message, it is the present end of the log. Fails with category RETRY if a broker does not answer.
     */
    CompletionStage<StartPoint> startAt(QueueName queue, long millis);

    /** The latest messages of a queue, the newest first. Fails with category RETRY if a broker does not answer. */
    CompletionStage<List<Entry>> latest(QueueName queue, int most);

    /** Those of the {@link #latest} messages that were stored at or after a time. */
    default CompletionStage<Recent> since(QueueName queue, long millis, int most) {
        return latest(queue, most).thenApply(entries -> new Recent(entries, entries.size() < most).since(millis));
    }

    /** The queue with the messages that were given up for a client. */
    QueueName deadLetterQueueOf(ClientId client);

    /**
     * A message in a queue.
     *
     * @param id as {@link MessageArchive#find} takes it
     * @param reason why the message was given up; null if it was not
     * @param position log position at the broker; {@link StartPoint#UNKNOWN} if it is not known
     */
    record Entry(
            String id,
            Message message,
            String broker,
            long storedAtMillis,
            @Nullable String reason,
            long position) {

        public Entry(String id, Message message, String broker, long storedAtMillis, @Nullable String reason) {
            this(id, message, broker, storedAtMillis, reason, StartPoint.UNKNOWN);
        }
    }

    /** @param isComplete false if older messages may be left out */
    record Recent(List<Entry> entries, boolean isComplete) {

        /** The entries of one broker are complete from a time on if one of them is older. */
        public Recent since(long millis) {
            List<Entry> later = entries.stream()
                    .filter(each -> each.storedAtMillis() >= millis)
                    .toList();
            return new Recent(later, isComplete || later.size() < entries.size());
        }

        public Recent plus(Recent other) {
            return new Recent(
                    Stream.concat(entries.stream(), other.entries.stream()).toList(), isComplete && other.isComplete);
        }
    }

    /**
     * Messages that wait in a queue.
     *
     * @param oldestAtMillis when the oldest was stored, by the clock of its broker; 0 if there is none
     * @param isComplete false if the messages of a broker are not counted, or the queue is too long to read
     */
    record Waiting(long messages, long oldestAtMillis, boolean isComplete) {

        public static final Waiting NONE = new Waiting(0, 0);
        public static final Waiting UNKNOWN = new Waiting(0, 0, false);

        public Waiting(long messages, long oldestAtMillis) {
            this(messages, oldestAtMillis, true);
        }

        public Waiting plus(Waiting other) {
            long oldest = oldestAtMillis == 0 || other.oldestAtMillis == 0
                    ? oldestAtMillis + other.oldestAtMillis
                    : Math.min(oldestAtMillis, other.oldestAtMillis);
            return new Waiting(messages + other.messages, oldest, isComplete && other.isComplete);
        }
    }
}
