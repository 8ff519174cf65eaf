// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import io.netty.buffer.ByteBufUtil;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.cs.ClientLimits;
import org.jspecify.annotations.Nullable;

/** Checks the length and the number of levels of a topic name or topic filter, as its tenant knows it. */
public final class TopicLimits {

    private static final int MAX_BYTES_PER_CHAR = 3;

    private TopicLimits() {}

    /** Returns the limit that the topic exceeds; null if none. */
    static @Nullable Limit exceededBy(String qualified, ClientLimits limits) {
        String topic = Tenant.local(qualified);
        if (isLonger(topic, limits.maxTopicLength())) {
            return Limit.TOPIC_LENGTH;
        }
        int maxLevels = limits.maxTopicLevels();
        return topic.length() >= maxLevels && levels(topic) > maxLevels ? Limit.TOPIC_LEVELS : null;
    }

    /** What is expected in place of a topic that exceeds a limit; null if it exceeds none. */
    public static @Nullable String expectedFor(String topic, ClientLimits limits) {
        return exceededBy(topic, limits) == null
                ? null
                : "maxTopicLength=" + limits.maxTopicLength() + " bytes and maxTopicLevels=" + limits.maxTopicLevels()
                        + " at most";
    }

    /** Whether a text is longer in UTF-8. Counts the bytes only if the number of characters leaves it open. */
    static boolean isLonger(String text, int bytes) {
        return text.length() > bytes
                || (text.length() > bytes / MAX_BYTES_PER_CHAR && ByteBufUtil.utf8Bytes(text) > bytes);
    }

    private static int levels(String topic) {
        int levels = 1;
        for (int i = topic.indexOf('/'); i >= 0; i = topic.indexOf('/', i + 1)) {
            levels++;
        }
        return levels;
    }
}
