// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;

/** The names of light queues in one RocketMQ message. */
final class DispatchLists {

    /** All properties share 32,767 bytes, and every reader receives the names. */
    private static final int MAX_BYTES = 12_000;

    /** An offset takes up to 20 bytes for each queue. */
    private static final int MAX_QUEUES = 400;

    private DispatchLists() {}

    /** Whether one message can name so many queues, whose names and separators have so many bytes. */
    static boolean fit(int queues, int bytes) {
        return queues <= MAX_QUEUES && bytes <= MAX_BYTES;
    }

    /** Splits the queues into as few lists as fit one message each; returns one empty list if there are no queues. */
    static List<List<QueueName>> portions(Collection<QueueName> targets) {
        List<List<QueueName>> portions = new ArrayList<>(1);
        List<QueueName> current = new ArrayList<>(Math.min(targets.size(), MAX_QUEUES));
        int bytes = 0;
        for (QueueName queue : targets) {
            int length = queue.value().length() + 1;
            if (!fit(current.size() + 1, bytes + length)) {
                portions.add(current);
                current = new ArrayList<>();
                bytes = 0;
            }
            current.add(queue);
            bytes += length;
        }
        portions.add(current);
        return portions;
    }

    static String join(List<QueueName> queues) {
        if (queues.size() == 1) {
            return queues.get(0).value();
        }
        StringJoiner names = new StringJoiner(",");
        queues.forEach(queue -> names.add(queue.value()));
        return names.toString();
    }

    /** Feeds come last. A broker fills the queues in this order, so they have a message when a feed shows it. */
    static Map<String, String> withFeeds(Map<String, String> properties, Set<String> feeds) {
        if (feeds.isEmpty()) {
            return properties;
        }
        Map<String, String> all = new LinkedHashMap<>(properties);
        all.merge(MessageProperties.DISPATCH_LIST, String.join(",", feeds), (queues, added) -> queues + ',' + added);
        return all;
    }

    /** Names the queues: a repeated message may be split differently, and a copy for other queues is no duplicate. */
    static String keyOfCopy(String key, List<QueueName> portion) {
        return key + '\0' + join(portion); // hashed before it becomes a message property
    }
}
