// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.ds.broker.SendResult.IsStored;
import org.apache.rocketmq.mqtt.ds.broker.log.CommitLogState;

/**
 * A broker's response to a send. The numbers are -1 if they are not known, or the message is not stored.
 *
 * @param position in the log; not known while the log is in doubt
 * @param logOffset as the broker has told it
 */
public record SendResponse(SendResult result, long position, long logOffset, long queueOffset, String detail) {

    public SendResponse(SendResult result, long position, String detail) {
        this(result, position, -1, -1, detail);
    }

    static final SendResponse NOT_INDEXED =
            new SendResponse(SendResult.FAILED, -1, "stored, but not added to its light queues");

    /** Brokers tell the largest body only in the text of a refusal. */
    private static final Pattern BODY_LIMIT = Pattern.compile("body length limit (\\d{1,9})B");

    /** The largest body that the broker stores, in bytes; 0 if it does not say so, like RocketMQ 4.9. */
    public int bodyLimit() {
        Matcher limit = BODY_LIMIT.matcher(detail);
        return limit.find() ? Integer.parseInt(limit.group(1)) : 0;
    }

    /** Whether the broker has the message, but did not add it to its light queues in time. */
    public boolean isUnindexed() {
        return equals(NOT_INDEXED);
    }

    /** @param sentTo the log as it was known before the send, which gives the position while the log is in doubt */
    public long presumedPosition(CommitLogState sentTo) {
        return position < 0 ? sentTo.positionOf(logOffset) : position;
    }

    public boolean isStored() {
        return result.stored() == IsStored.YES;
    }
}
