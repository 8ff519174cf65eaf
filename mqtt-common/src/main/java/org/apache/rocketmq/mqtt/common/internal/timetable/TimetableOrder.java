// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.timetable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.apache.rocketmq.mqtt.common.model.TopicName;

/**
 * Decides which due entries may begin, so that each topic and each publisher keeps its order. An entry waits until the
 * earlier batches of its topic and of its publisher have ended. A topic whose work fails keeps its order, and delays no
 * other topic. For one thread.
 */
final class TimetableOrder {
    /** The store orders only the messages of one publisher. Those of several are one batch if their times are so close. */
    private static final long CLOSE_MILLIS = 100;

    private final NavigableMap<Long, Turn> waiting = new TreeMap<>();
    /** Topics with a batch that is not released. */
    private final Set<TopicName> busy = new HashSet<>();
    /** How many batches of a topic have failed in a row. */
    private final Map<TopicName, Integer> failures = new HashMap<>();
    /** In how many running batches a publisher has entries. */
    private final Map<String, Integer> busyPublishers = new HashMap<>();

    private long added;

    /** @param number orders the entries of all topics */
    record Turn(long number, Timetable.Entry entry) {}

    /** Entries of one topic that begin together. */
    static final class Batch {
        final List<Turn> turns = new ArrayList<>(1);
        private final TopicName topic;
        private final Set<String> heldPublishers = new HashSet<>(2);
        private boolean hasOnePublisher = true;

        private Batch(TopicName topic) {
            this.topic = topic;
        }

        /** @return false if the entry must wait for the next batch */
        private boolean add(Turn turn) {
            Timetable.Entry first = turns.isEmpty() ? turn.entry : turns.get(0).entry;
            hasOnePublisher &= turn.entry.owner().equals(first.owner());
            return (hasOnePublisher || turn.entry.dueAtMillis() - first.dueAtMillis() < CLOSE_MILLIS)
                    && turns.add(turn);
        }
    }

    void add(Timetable.Entry entry) {
        waiting.put(added, new Turn(added, entry));
        added++;
    }

    /** The batches that can begin now. The caller reports the {@linkplain #ended end} of each. */
    List<Batch> takeBatches() {
        Map<TopicName, Batch> batches = new LinkedHashMap<>();
        Set<TopicName> heldTopics = new HashSet<>(busy);
        Set<String> heldPublishers = new HashSet<>(busyPublishers.keySet());
        for (Iterator<Turn> turns = waiting.values().iterator(); turns.hasNext(); ) {
            Turn turn = turns.next();
            TopicName topic = turn.entry.message().topic();
            if (!heldTopics.contains(topic)
                    && !heldPublishers.contains(turn.entry.owner())
                    && batches.computeIfAbsent(topic, Batch::new).add(turn)) {
                turns.remove();
            } else {
                heldTopics.add(topic);
                if (holdsItsPublisher(turn)) {
                    heldPublishers.add(turn.entry.owner());
                }
            }
        }
        batches.values().forEach(this::begin);
        return List.copyOf(batches.values());
    }

    /** Entries without an owner have an order only within their topic. */
    private boolean holdsItsPublisher(Turn turn) {
        return !turn.entry.owner().isEmpty()
                && !failures.containsKey(turn.entry.message().topic());
    }

    private void begin(Batch batch) {
        busy.add(batch.topic);
        batch.turns.stream()
                .filter(this::holdsItsPublisher)
                .forEach(turn -> batch.heldPublishers.add(turn.entry.owner()));
        batch.heldPublishers.forEach(publisher -> busyPublishers.merge(publisher, 1, Integer::sum));
    }

    /**
     * The topic stays busy until it is {@linkplain #release released}.
     *
     * @param failed they are the next entries of the topic
     * @return how many batches of the topic have failed in a row
     */
    int ended(Batch batch, List<Turn> failed) {
        batch.heldPublishers.forEach(publisher ->
                busyPublishers.computeIfPresent(publisher, (same, count) -> count == 1 ? null : count - 1));
        if (failed.isEmpty()) {
            failures.remove(batch.topic);
            return 0;
        }
        failed.forEach(turn -> waiting.put(turn.number, new Turn(turn.number, turn.entry.perhapsDone())));
        return failures.merge(batch.topic, 1, Integer::sum);
    }

    void release(Batch batch) {
        busy.remove(batch.topic);
    }

    /** Removes all entries that have not begun. */
    List<Timetable.Entry> clear() {
        List<Timetable.Entry> entries =
                waiting.values().stream().map(Turn::entry).toList();
        waiting.clear();
        return entries;
    }
}
