// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.format;

import org.apache.rocketmq.common.message.MessageExt;

/** The keys of the copies and references that add messages of backend services to light queues. They are stored data. */
public final class DispatchKeys {

    /** The handler of messages that address one client. */
    public static final String DIRECT = "peers";

    /** The handler of messages that match filters. */
    public static final String ROUTED = "routed";

    /** A reference ends before the consume queue of its first message reaches its next <em>block</em>: so many offsets, from a multiple of this number on. */
    public static final int BLOCK_SIZE = 32;

    private DispatchKeys() {}

    /** @param part tells apart the messages of a batch that have one position; empty for other messages */
    public static String byPosition(String handler, long position, String part, String broker) {
        return of(handler, position + part, broker);
    }

    /** For topics whose messages show no log position of their own. The time differs if an offset is used again. */
    public static String byOffset(String handler, MessageExt stored, String broker) {
        return of(
                handler,
                stored.getTopic()
                        + '/'
                        + stored.getQueueId()
                        + '/'
                        + stored.getQueueOffset()
                        + '/'
                        + stored.getStoreTimestamp(),
                broker);
    }

    /** The key of a copy in a burst. It is in no light queue, so the search for the message's own key must not find it. */
    public static String inBurst(String key) {
        return key + "/burst";
    }

    private static String of(String handler, String message, String broker) {
        return "feed-" + handler + '-' + message + '-' + broker;
    }
}
