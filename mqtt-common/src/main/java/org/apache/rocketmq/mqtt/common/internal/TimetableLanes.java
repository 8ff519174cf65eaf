// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.TopicName;

/**
 * Keeps the due entries of each topic in order, also when their work fails and is repeated: a topic has one batch at a
 * time. Other topics do not wait for it. For one thread.
 */
final class TimetableLanes {
    /** The store orders only the messages of one publisher. Those of several are one batch if their times are so close. */
    private static final long CLOSE_MILLIS = 100;

    private final Map<TopicName, Lane> lanes = new HashMap<>();
    private final List<Lane> ready = new ArrayList<>();
    private long added;

    /** @param number orders the entries of all topics */
    record Turn(long number, Timetable.Entry entry) {}

    static final class Lane {
        private final TopicName topic;
        private final ArrayDeque<Turn> waiting = new ArrayDeque<>(1);
        private int failures;

        private Lane(TopicName topic) {
            this.topic = topic;
        }

        /** Batches in a row that have failed. */
        int failures() {
            return failures;
        }

        List<Turn> takeBatch() {
            Timetable.Entry first = waiting.element().entry;
            List<Turn> batch = new ArrayList<>(1);
            boolean hasOnePublisher = true;
            for (Turn next = waiting.peek(); next != null; next = waiting.peek()) {
                hasOnePublisher &= next.entry.owner().equals(first.owner());
                if (!hasOnePublisher && next.entry.dueAtMillis() - first.dueAtMillis() >= CLOSE_MILLIS) {
                    break;
                }
                batch.add(waiting.remove());
            }
            return batch;
        }

        /** The batch has ended. Its failed entries are the next ones. */
        void ended(List<Turn> failed) {
            failures = failed.isEmpty() ? 0 : failures + 1;
            for (int i = failed.size() - 1; i >= 0; i--) {
                waiting.addFirst(
                        new Turn(failed.get(i).number, failed.get(i).entry.perhapsDone()));
            }
        }
    }

    void add(Timetable.Entry entry) {
        Lane lane = lanes.get(entry.message().topic());
        if (lane == null) {
            lane = new Lane(entry.message().topic());
            lanes.put(lane.topic, lane);
            ready.add(lane);
        }
        lane.waiting.add(new Turn(added++, entry));
    }

    /** The lanes that can begin a batch. Each waits then until it is {@linkplain #release released}. */
    List<Lane> takeReady() {
        List<Lane> taken = List.copyOf(ready);
        ready.clear();
        return taken;
    }

    void release(Lane lane) {
        if (lane.waiting.isEmpty()) {
            lanes.remove(lane.topic);
        } else {
            ready.add(lane);
        }
    }
}
