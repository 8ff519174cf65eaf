// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What the metadata said about RocketMQ topics at one time. Each record is a bookmark: a prefix and the topic. The sets repeat
 * the records for which each diverted message asks.
 */
public record TopicRecords(Map<String, Long> bookmarks, Set<String> opened, Set<String> closed) {

    /** Of all records, and of the bookmarks of {@link CreatedTopics}, which metadata from before these records has too. */
    static final String PREFIX = "topic";

    /** Devices reach the topic. Stays when it is deleted: an operator, or a broker that gets a message, may create it again. */
    static final String OWN = "topic-own/";

    /** A published message has created the topic. Another application may use that name too. */
    static final String OF_DEVICE = "topic-of-device/";

    static final String OPENED = "topic-opened-by-operator/";
    static final String CLOSED = "topic-closed-by-operator/";

    /** The default topic has got messages of this first level. */
    static final String DIVERTED = "topic-diverted/";

    /** Counts the requests to copy the diverted messages. */
    static final String BRING = "topic-bring/";

    /** The last request to copy them that is done. */
    static final String BROUGHT = "topic-brought/";

    TopicRecords(Map<String, Long> bookmarks) {
        this(bookmarks, Set.copyOf(with(OPENED, bookmarks)), Set.copyOf(with(CLOSED, bookmarks)));
    }

    boolean has(String kind, String topic) {
        return bookmarks.containsKey(kind + topic);
    }

    boolean isOwn(String topic) {
        return has(OWN, topic) || has(CreatedTopics.PREFIX, topic);
    }

    /** The number of the latest request to copy the diverted messages; 0 if there is none. */
    public long bringRequest(String topic) {
        return bookmarks.getOrDefault(BRING + topic, 0L);
    }

    /** The topics that still wait for copies of their diverted messages, sorted. */
    public List<String> toBring() {
        return with(BRING, bookmarks).stream()
                .filter(topic -> bringRequest(topic) > bookmarks.getOrDefault(BROUGHT + topic, 0L))
                .toList();
    }

    private static List<String> with(String kind, Map<String, Long> bookmarks) {
        return bookmarks.keySet().stream()
                .filter(name -> name.startsWith(kind))
                .map(name -> name.substring(kind.length()))
                .sorted()
                .toList();
    }
}
