// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.format;

import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.rocketmq.common.message.MessageExt;

/** Marks the copy of a message that the default topic has stored in place of the topic of its first level. */
public final class Brought {

    /** When the default topic stored the message, in Unix milliseconds. */
    public static final String STORED_AT = "mqttBrought";

    /** The unique key of the message in the default topic. */
    public static final String KEY = "mqttBroughtKey";

    private Brought() {}

    /** The properties that mark a copy of this message. */
    public static Map<String, String> marksFor(MessageExt original) {
        Map<String, String> marks = new LinkedHashMap<>();
        marks.put(STORED_AT, Long.toString(original.getStoreTimestamp()));
        marks.put(KEY, String.valueOf(MessageCodec.uniqueKey(original)));
        marks.replaceAll(original.getProperties()::getOrDefault);
        return marks;
    }

    /** Only RocketMQ's consumers get such a copy. Readers of the gateway find the original in the default topic. */
    public static boolean isCopy(MessageExt stored) {
        return stored.getProperty(STORED_AT) != null && MessageCodec.isFromGateway(stored);
    }
}
