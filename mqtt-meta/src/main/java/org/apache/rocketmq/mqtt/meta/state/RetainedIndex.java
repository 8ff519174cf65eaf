// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;

/**
 * Changes the index of retained topics in a transaction. The index has a sorted list of topics for each text at each
 * level, and for each number of levels. A key is the prefix of a list and a topic.
 *
 * <p>Members of earlier releases would not maintain it, so it begins with {@link Feature#FLEETS}. The topics that exist
 * by then are added in steps, by the same log entries on all members. The constants are part of the stored format.
 */
record RetainedIndex(StateTransaction transaction) {

    /** Each list repeats the whole topic, so deeper levels have none. */
    private static final int LEVELS = 16;

    /** The first level needs no lists, because the table is sorted by it. Its number stands for the lists by depth. */
    private static final int BY_DEPTH = 0;

    static final int TOPICS_PER_STEP = 2_000;
    private static final int BYTES_PER_STEP = 4 << 20;

    /** The progress is the next topic to add, or this value, which is not UTF-8. */
    private static final byte[] COMPLETE = {(byte) 0xFF};

    static boolean isComplete(TableStore store) {
        return Arrays.equals(store.get(Table.REMOVED, Keys.INDEX_PROGRESS), COMPLETE);
    }

    /** The prefixes of lists that each contain all matches of a filter; none if the table serves as well. */
    static List<byte[]> listsFor(TopicFilter filter) {
        List<String> levels = List.of(filter.value().split("/", -1));
        int plus = levels.indexOf("+");
        if (plus < 0) {
            return List.of();
        }
        List<byte[]> lists = new ArrayList<>();
        for (int level = plus + 1; level < Math.min(levels.size(), LEVELS); level++) {
            String text = levels.get(level);
            if (!text.equals("+") && !text.equals("#")) {
                lists.add(list(level, text));
            }
        }
        if (!levels.contains("#")) {
            lists.add(list(BY_DEPTH, Integer.toString(levels.size())));
        }
        return lists;
    }

    private static byte[] list(int level, String text) {
        return Keys.join(Keys.BY_LEVEL, new byte[] {(byte) level}, Keys.of(text + "/"));
    }

    void add(byte[] topic) {
        keysOf(topic).forEach(key -> transaction.put(Table.REMOVED, key, Table.NONE));
    }

    void remove(byte[] topic) {
        keysOf(topic).forEach(key -> transaction.delete(Table.REMOVED, key));
    }

    private List<byte[]> keysOf(byte[] topic) {
        if (!isInUse()) {
            return List.of();
        }
        String[] levels = Keys.text(topic).split("/", -1);
        List<byte[]> keys = new ArrayList<>();
        keys.add(Keys.join(list(BY_DEPTH, Integer.toString(levels.length)), topic));
        for (int level = 1; level < Math.min(levels.length, LEVELS); level++) {
            keys.add(Keys.join(list(level, levels[level]), topic));
        }
        return keys;
    }

    private boolean isInUse() {
        return transaction.head.uses(Feature.FLEETS);
    }

    /** Adds some of the topics that are older than the index, if any are left. */
    void build() {
        byte[] progress = transaction.get(Table.REMOVED, Keys.INDEX_PROGRESS);
        if (!isInUse() || Arrays.equals(progress, COMPLETE)) {
            return;
        }
        List<byte[]> topics = new ArrayList<>();
        byte[] next;
        try (RangeScan rows = transaction.scan(Table.RETAINED)) {
            rows.seek(progress == null ? Table.NONE : progress);
            for (long bytes = 0;
                    rows.isValid() && topics.size() < TOPICS_PER_STEP && bytes < BYTES_PER_STEP;
                    rows.next()) {
                topics.add(rows.key());
                // not the size of the row, which depends on the release that wrote it
                bytes += Table.RETAINED.rows().decode(rows.value()).payload().size();
            }
            next = rows.isValid() ? rows.key() : COMPLETE;
        }
        topics.forEach(this::add);
        transaction.put(Table.REMOVED, Keys.INDEX_PROGRESS, next);
    }
}
