// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.List;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.ds.broker.remoting.EncodedMessages;

/** A response to a pull. {@code next} is the offset for the next one, {@code max} that after the newest message. */
public record PullResponse(Outcome outcome, List<MessageExt> messages, long next, long min, long max) {

    /**
     * The offset of the first message, but at least the given one. Brokers skip messages of deleted commit-log files, and
     * only the next offset shows it.
     */
    public long firstFrom(long offset) {
        return Math.max(offset, next - messages.size());
    }

    /** For readers that need only the messages of services: see {@link EncodedMessages#withoutContentOfGateways}. */
    public List<MessageExt> withoutContentOfGateways() {
        return messages instanceof EncodedMessages encoded ? encoded.withoutContentOfGateways() : messages;
    }

    public enum Outcome {
        FOUND,
        /** The queue has no message at the offset, and got none while the pull was held. */
        NOTHING_NEW,
        /** There were messages, but none matched the filter. */
        NOTHING_MATCHED,
        /** The offset is not in the queue: less than {@code min} or greater than {@code max}. */
        OFFSET_MOVED
    }
}
