// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.backlog;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.topic.FilterComparison;
import org.apache.rocketmq.mqtt.common.model.DottedFilters;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;

/**
 * One count of the messages that wait for a session. It is the same for messages in memory and for entries from the brokers:
 * what it was not shown, or cannot decide, makes the result a bound. One thread at a time; used once.
 */
public final class BacklogTally {

    /** Further filters are not compared with each other. */
    private static final int MOST_COMPARED = 256;

    private final BacklogQuery query;
    private final List<QueueTally> tallies = new ArrayList<>();
    private final Map<String, Overlap> overlaps = new HashMap<>();

    public BacklogTally(BacklogQuery query) {
        this.query = query;
    }

    /** To be called at most once for each queue of the query and each broker. Other pairs have no messages. */
    public QueueTally of(UnreadQueue queue, String broker) {
        Overlap overlap = overlapsOthers(queue) ? overlaps.computeIfAbsent(broker, first -> new Overlap()) : null;
        QueueTally tally = new QueueTally(query, queue, broker, overlap);
        tallies.add(tally);
        return tally;
    }

    private boolean overlapsOthers(UnreadQueue queue) {
        TopicFilter filter = queue.filter();
        return filter != null
                && (query.queues().size() > MOST_COMPARED
                        || query.queues().stream()
                                .flatMap(other -> Stream.ofNullable(other.filter()))
                                .anyMatch(other -> !other.equals(filter) && mayOverlap(other, filter)));
    }

    private static boolean mayOverlap(TopicFilter one, TopicFilter other) {
        return DottedFilters.isOne(one) || DottedFilters.isOne(other) || FilterComparison.overlap(one, other);
    }

    public BacklogCount result() {
        Map<QueueName, BacklogCount> byQueue = new HashMap<>();
        Map<Overlap, List<QueueTally>> overlapping = new LinkedHashMap<>();
        Count total = Count.ZERO;
        for (QueueTally tally : tallies) {
            BacklogCount part = tally.result();
            byQueue.merge(tally.queue(), part, BacklogCount::plus);
            Overlap overlap = tally.overlap();
            if (overlap == null) {
                total = total.plus(part.messages());
            } else {
                overlapping.computeIfAbsent(overlap, first -> new ArrayList<>()).add(tally);
            }
        }
        for (Map.Entry<Overlap, List<QueueTally>> each : overlapping.entrySet()) {
            total = total.plus(each.getKey().count(each.getValue()));
        }
        return byQueue.values().stream()
                .reduce(BacklogCount.NONE, BacklogCount::plus)
                .with(total, byQueue);
    }
}
