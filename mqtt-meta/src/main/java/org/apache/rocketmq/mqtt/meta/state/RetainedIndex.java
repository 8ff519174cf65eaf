// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.rows.RetainedRow;
import org.apache.rocketmq.mqtt.meta.state.storage.RangeScan;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;
import org.jspecify.annotations.Nullable;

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
        return Arrays.equals(store.get(Table.MIXED, Keys.INDEX_PROGRESS), COMPLETE);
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
        return Collections.unmodifiableList(lists);
    }

    private static byte[] list(int level, String text) {
        return Keys.join(Keys.BY_LEVEL, new byte[] {(byte) level}, Keys.of(text + "/"));
    }

    void add(byte[] topic) {
        keysOf(topic).forEach(key -> transaction.put(Table.MIXED, key, Table.NONE));
    }

    void remove(byte[] topic) {
        keysOf(topic).forEach(key -> transaction.delete(Table.MIXED, key));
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
        return Collections.unmodifiableList(keys);
    }

    private boolean isInUse() {
        return transaction.head.uses(Feature.FLEETS);
    }

    /** Adds some of the topics that are older than the index, if any are left. */
    void build() {
        byte[] progress = transaction.get(Table.MIXED, Keys.INDEX_PROGRESS);
        if (!isInUse() || Arrays.equals(progress, COMPLETE)) {
            return;
        }
        byte[] next = step(transaction, progress == null ? Table.NONE : progress, (topic, row) -> add(topic));
        transaction.put(Table.MIXED, Keys.INDEX_PROGRESS, next == null ? COMPLETE : next);
    }

    /** Visits as many retained messages from a topic on as one entry may. Returns the next topic; null at the end. */
    static byte @Nullable [] step(StateTransaction transaction, byte[] from, BiConsumer<byte[], RetainedRow> visitor) {
        List<Map.Entry<byte[], RetainedRow>> read = new ArrayList<>();
        byte[] next;
        try (RangeScan rows = transaction.scan(Table.RETAINED)) {
            rows.seek(from);
            for (long bytes = 0;
                    rows.isValid() && read.size() < TOPICS_PER_STEP && bytes < BYTES_PER_STEP;
                    rows.next()) {
                RetainedRow row = Table.RETAINED.rows().decode(rows.value());
                read.add(Map.entry(rows.key(), row));
                bytes += row.payload().size(); // not the size of the row, which depends on the release that wrote it
            }
            next = rows.isValid() ? rows.key() : null;
        }
        read.forEach(each -> visitor.accept(each.getKey(), each.getValue()));
        return next;
    }
}
