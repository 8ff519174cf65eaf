// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver.position;

import org.apache.rocketmq.mqtt.common.model.MessageWindow;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.jspecify.annotations.Nullable;

/**
 * Finds the first of the {@linkplain MessageWindow#early early} messages of a queue that a session was not sent. They are
 * listed as they were announced, but must be sent in the order of the log, like those of the session's other queues.
 * Event loop only; ends with the cursor.
 */
public final class EarlyScan {

    /** All messages before this number were sent. */
    private long next;

    /** The messages before this number were compared with those before them. */
    private long comparedTo;

    /** Messages from this number on are behind all earlier ones in the log. */
    private long sortedFrom;

    private long highest = -1;

    /** @param from lowest log position; null if there is no such message */
    @Nullable
    public StoredMessage first(MessageWindow early, long from, SentAhead sent) {
        for (comparedTo = Math.max(comparedTo, early.first()); comparedTo < early.end(); comparedTo++) {
            long position = early.get(comparedTo).commitLogOffset();
            sortedFrom = position < highest ? comparedTo + 1 : sortedFrom;
            highest = Math.max(highest, position);
        }
        StoredMessage first = null;
        next = Math.max(next, early.first());
        for (long number = next; number < early.end() && (first == null || number < sortedFrom); number++) {
            StoredMessage message = early.get(number).firstMessage();
            long position = message.commitLogOffset();
            if (position >= from && !sent.contains(position)) {
                first = first == null || position < first.commitLogOffset() ? message : first;
            } else if (first == null) {
                next++;
            }
        }
        return first;
    }
}
