// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.MessageWindow;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.Skipped;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.Unwanted;
import org.jspecify.annotations.Nullable;

/**
 * One light queue on one broker, read once for all subscribers of this node. Safe for any thread; no method blocks.
 *
 * <p>A subscriber takes messages from {@link #window} while its offset is inside. At the end of the window it waits for
 * a notification, and before the window it calls {@link #fetch}. A new {@linkplain MessageWindow#generation generation}
 * means that the broker lost messages, so offsets are not valid any more; then {@link #locate} finds where to continue.
 */
public interface SharedQueue {

    QueueName name();

    /** The name of the broker. */
    String broker();

    /**
     * The lowest commit log offset at which the queue may have a message that the {@link #window} has not had yet, also
     * not among its early messages; {@link Long#MAX_VALUE} if no such message is known. Must be read before the window.
     * Subscribers are notified when it rises.
     */
    default long unreadFrom() {
        return Long.MAX_VALUE;
    }

    /** No message of QoS 0 that the window has had is behind this commit log offset. */
    default long latestAtMostOnce() {
        return Long.MAX_VALUE;
    }

    /** Whether the queue may have many entries without a message for its subscribers, because other queues share it. */
    default boolean mayHaveEntriesOfOthers() {
        return false;
    }

    /** The entries that the {@link #window} has left out last, although subscribers were at its end; null if none. */
    default @Nullable Passed passed() {
        return null;
    }

    /** A subscriber needs the {@linkplain MessageWindow#early early} message at a commit log offset in the window. */
    default void read(long position) {}

    /** The only session that reads through this subscription has passed the entries before an offset. */
    default void reached(long offset) {}

    /** The latest messages. */
    MessageWindow window();

    /** The offset behind the last entry. It is beyond the {@link #window} while that has yet to catch up. */
    default CompletionStage<Long> end() {
        return CompletableFuture.completedStage(window().end());
    }

    /** Finds the offset of the first message at or after a commit log offset, or else of the next message. */
    CompletionStage<Long> locate(long mark);

    /** Reads at most {@code max} messages from the broker, for a subscriber that is behind the window. */
    CompletionStage<Slice> fetch(long offset, int max);

    /**
     * Passes entries from an offset on that have only unwanted messages, if that costs less than to {@link #fetch} them.
     * It may stop at any entry, and stops before {@code end} and before deleted entries.
     */
    default CompletionStage<Skipped> skip(long offset, long end, Unwanted unwanted) {
        return CompletableFuture.completedStage(Skipped.NOTHING);
    }

    /** A subscriber drops the messages that it reads. The window should leave out a backlog, so that it can {@link #skip}. */
    default void expectSkips() {}

    /**
     * Entries that the window skips, because their messages were delivered {@linkplain MessageWindow#early from memory}.
     * A subscriber that lacks one of these messages has to {@link #fetch} it.
     *
     * @param positions commit log offsets of the messages
     * @param lastPosition no later message is before {@code to}, and no earlier one behind it
     */
    record Passed(long generation, long from, long to, List<Long> positions, long lastPosition) {}

    /**
     * Consecutive messages of a queue.
     *
     * @param messages messages from the requested offset on; may be empty
     * @param next the offset to continue with. Without messages, it skips offsets that were deleted
     */
    record Slice(List<StoredMessage> messages, long next) {
        public Slice {
            messages = List.copyOf(messages);
        }
    }
}
