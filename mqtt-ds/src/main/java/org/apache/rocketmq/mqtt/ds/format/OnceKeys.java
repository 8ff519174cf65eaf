// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.format;

import java.util.List;
import java.util.Map;
import org.apache.rocketmq.common.message.MessageExt;
import org.jspecify.annotations.Nullable;

/**
 * Tells readers which entries of a light queue are copies of the same message. See ADR 010.
 *
 * @param since a log position of the entry's broker. The sender knows that no copy is before it
 * @param keys that of the message, or one for each message of a reference; empty for one that may be delivered twice
 */
public record OnceKeys(long since, List<String> keys) {
    /** For an entry that is delivered even behind a copy. */
    public static final long NEVER = Long.MAX_VALUE;

    public void writeTo(Map<String, String> properties) {
        properties.put(MessageProperties.ONCE, since + "," + String.join(",", keys));
    }

    /** Null if the entry has no valid ones, or a service has only copied them. */
    public static @Nullable OnceKeys of(MessageExt entry) {
        String text = entry.getProperty(MessageProperties.ONCE);
        if (text == null || !MessageCodec.isFromGateway(entry) || MessageCodec.isCopy(entry)) {
            return null;
        }
        List<String> fields = List.of(text.split(",", -1));
        long since = MessageCodec.numberIn(fields.get(0), NEVER);
        long messages = Reference.lastOffsetOf(entry) - entry.getCommitLogOffset() + 1;
        return since < 0 || fields.size() != messages + 1
                ? null
                : new OnceKeys(since, fields.subList(1, fields.size()));
    }
}
