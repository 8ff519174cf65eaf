// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.carry;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.Carried;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.ds.broker.Broker;

/** A message that an absent session has yet to get, as it was read from a broker. */
record Waiting(Broker broker, StoredMessage stored, long entryOffset) {
    /** Is the same in all light queues that have the message. */
    record Place(String broker, long position) {}

    Place place() {
        return new Place(broker.name(), position());
    }

    long position() {
        return stored.commitLogOffset();
    }

    /** When the broker stored this entry, which may be a copy of an older message. */
    static long writtenAtMillis(StoredMessage stored) {
        Carried carried = stored.carried();
        return carried == null ? stored.storedAtMillis() : carried.copiedAtMillis();
    }

    /**
     * Merges the messages of several brokers by their times, as a connected session does. At one broker, the order of the log
     * counts, because its clock can go back.
     */
    static List<Waiting> inOrder(Stream<Waiting> all) {
        Map<String, Deque<Waiting>> byBroker = new TreeMap<>();
        all.sorted(Comparator.comparingLong(Waiting::position))
                .forEachOrdered(each -> byBroker.computeIfAbsent(each.broker.name(), first -> new ArrayDeque<>())
                        .add(each));
        List<Waiting> merged = new ArrayList<>();
        while (!byBroker.isEmpty()) {
            merged.add(Collections.min(
                            byBroker.values(),
                            Comparator.comparingLong(
                                    each -> each.getFirst().stored.storedAtMillis()))
                    .removeFirst());
            byBroker.values().removeIf(Deque::isEmpty);
        }
        return merged;
    }
}
