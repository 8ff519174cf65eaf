// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import org.apache.rocketmq.mqtt.common.model.Omission;
import org.apache.rocketmq.mqtt.common.model.OmittedMessages;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.Skipped;
import org.apache.rocketmq.mqtt.common.model.Unwanted;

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

    /** Grows while the store cannot tell the lifetimes of the messages without reading them. */
    private int neededInRow = FEWEST_IN_ROW;

    BacklogSkipper(DeliveryContext context, Cursor cursor, QueueName queue, String broker) {
        this.context = context;
        this.cursor = cursor;
        this.queue = queue;
        this.broker = broker;
    }

    /** Whether messages with this omission are {@link Unwanted}. */
    static boolean covers(Omission why) {
        return why == Omission.EXPIRED || why == Omission.STORED_WHILE_AWAY || why == Omission.AWAY_AT_QOS_0;
    }

    void dropped() {
        if (++inRow == FEWEST_IN_ROW) {
            cursor.expectSkips();
        }
    }

    boolean isDue() {
        return inRow >= neededInRow && cursor.canSkip();
    }

    void skip(Unwanted unwanted, Runnable onProgress) {
        inRow = 0; // a fetch follows, also after a failure
        cursor.skip(unwanted, skipped -> {
            if (skipped.entries() == 0) {
                neededInRow = Math.min(2 * neededInRow, MOST_IN_ROW);
            } else {
                neededInRow = FEWEST_IN_ROW;
                report(skipped, unwanted.granted());
                onProgress.run();
            }
        });
    }

    /** Of two reports for a message, the later one counts. */
    private void report(Skipped skipped, Qos granted) {
        if (skipped.expired() > 0) {
            context.omissions.count(Omission.EXPIRED, skipped.expired());
            reportRange(skipped, Omission.EXPIRED); // [MQTT5-3.3.2-5]
        }
        if (skipped.missed() > 0) {
            context.omissions.count(Omission.STORED_WHILE_AWAY, skipped.missed());
            reportRange(skipped, granted == Qos.AT_MOST_ONCE ? Omission.AWAY_AT_QOS_0 : Omission.STORED_WHILE_AWAY);
        }
    }

    private void reportRange(Skipped skipped, Omission why) {
        context.omissions.report(
                new OmittedMessages(queue, broker, cursor.sentUpTo(), skipped.lastPosition() + 1, why));
    }
}
