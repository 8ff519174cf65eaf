// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.model.Omission;
import org.apache.rocketmq.mqtt.common.model.OmittedMessages;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.Skipped;
import org.apache.rocketmq.mqtt.common.model.Unwanted;
import org.jspecify.annotations.Nullable;

/**
 * Lets the store skip the backlog of a {@link Cursor} once it has dropped many messages in a row, and counts and reports
 * what was skipped. Event loop only; ends when a message is delivered.
 */
final class BacklogSkipper {

    /** A request that skips nothing costs as much as a fetch. */
    private static final int FEWEST_IN_ROW = 16;

    private static final int MOST_IN_ROW = 4_096;

    private final DeliveryContext context;
    private final Cursor cursor;
    private final QueueName queue;
    private final String broker;

    private long inRow;
    private Omission last = Omission.EXPIRED;

    /** Grows while the store cannot tell the lifetimes of the messages without reading them. */
    private int neededInRow = FEWEST_IN_ROW;

    BacklogSkipper(DeliveryContext context, Cursor cursor, QueueName queue, String broker) {
        this.context = context;
        this.cursor = cursor;
        this.queue = queue;
        this.broker = broker;
    }

    /** Whether messages with this omission may be {@link Unwanted}. */
    static boolean covers(Omission why) {
        return why == Omission.EXPIRED
                || why == Omission.STORED_WHILE_AWAY
                || why == Omission.AWAY_AT_QOS_0
                || why.limit() != null;
    }

    void dropped(Omission why) {
        last = why;
        if (++inRow == FEWEST_IN_ROW) {
            cursor.expectSkips();
        }
    }

    boolean isDue() {
        return inRow >= neededInRow && cursor.canSkip();
    }

    /** @param byLimit all messages that a limit is known to discard; null if it does not cover the whole queue */
    void skip(Unwanted usual, Function<Omission, @Nullable Unwanted> byLimit, Runnable onProgress) {
        inRow = 0; // a fetch follows, also after a failure
        Omission why = last;
        Unwanted discarded = byLimit.apply(why);
        Omission away = usual.granted() == Qos.AT_MOST_ONCE ? Omission.AWAY_AT_QOS_0 : Omission.STORED_WHILE_AWAY;
        cursor.skip(discarded == null ? usual : discarded, skipped -> {
            if (skipped.entries() == 0) {
                // The store may be unable to skip anything in this queue. A request before each fetch would then double
                // the requests (QueueDeliveryTest#asksLessOftenToSkipWhileTheStoreSkipsNothing).
                neededInRow = Math.min(2 * neededInRow, MOST_IN_ROW);
            } else {
                neededInRow = FEWEST_IN_ROW;
                // Of two reports for a message, the later one counts.
                report(skipped, Omission.EXPIRED, skipped.expired()); // [MQTT5-3.3.2-5]
                report(skipped, discarded == null ? away : why, skipped.missed());
                onProgress.run();
            }
        });
    }

    private void report(Skipped skipped, Omission why, long messages) {
        if (messages > 0) {
            context.omissions.count(why, messages);
            context.omissions.report(OmittedMessages.counted(
                    queue, broker, cursor.sentUpTo(), skipped.lastPosition() + 1, why, messages));
        }
    }
}
