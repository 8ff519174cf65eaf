// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.LeavingRetained;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.rows.RetainedRow;
import org.apache.rocketmq.mqtt.meta.state.storage.RangeScan;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;
import org.jspecify.annotations.Nullable;

/** Reads the committed rows whose {@linkplain Homes home} is another partition. Safe for any thread. */
record LeavingQueries(TableStore store, StateHeader head) {

    // The rows of a page move at the same time, and claims wait behind them.
    private static final int PAGE_ROWS = 200;
    private static final int PAGE_BYTES = 256 << 10;

    /** Includes clients that have only a will, because their return must cancel it or wait for it. */
    Answer list(Query.ListLeaving query) {
        List<Answer.Client> found = new ArrayList<>();
        String next = page(
                Table.CLAIMS,
                Table.NONE,
                query.after(),
                id -> !head.division.isHomeOf(new ClientId(id)),
                (id, row) -> found.add(ClientQueries.client(id, row)));

        List<Answer.Client> due = new ArrayList<>();
        String nextDue = page(
                Table.MIXED,
                Keys.OF_DUE_WILLS,
                query.after(),
                id -> !head.division.isHomeOf(new ClientId(id)),
                (id, epochs) -> due.add(new Answer.Client(new ClientId(id), 0, false, 0, null, 0)));
        return Answer.ClientPage.merge(
                List.of(new Answer.ClientPage(due, nextDue), new Answer.ClientPage(found, next)), PAGE_ROWS);
    }

    Answer list(Query.ListLeavingRetained query) {
        List<LeavingRetained> found = new ArrayList<>();
        Predicate<String> leaves = topic -> !head.division.isHomeOf(new TopicName(topic));
        String next = query.ofRemovals()
                ? page(
                        Table.MIXED,
                        Keys.BY_TOPIC,
                        query.after(),
                        leaves,
                        (topic, row) -> found.add(removal(new TopicName(topic), row)))
                : page(
                        Table.RETAINED,
                        Table.NONE,
                        query.after(),
                        leaves,
                        (topic, row) -> found.add(message(Keys.of(topic), row)));
        return new Answer.LeavingPage(found, next);
    }

    Answer find(TopicName name) {
        byte[] topic = Keys.of(name.value());
        RetainedRow row = store.get(Table.RETAINED, topic);
        if (row != null) {
            return new Answer.LeavingPage(List.of(message(topic, row)), null);
        }
        byte[] removed = store.get(Table.MIXED, Keys.join(Keys.BY_TOPIC, topic));
        return new Answer.LeavingPage(removed == null ? List.of() : List.of(removal(name, removed)), null);
    }

    private LeavingRetained message(byte[] topic, RetainedRow row) {
        long leftMillis = row.deletedAt() == 0 ? 0 : Math.max(1, row.deletedAt() - head.clock);
        return new LeavingRetained(row.message(topic), row.atMillis(), row.epoch(), leftMillis);
    }

    private static LeavingRetained removal(TopicName topic, byte[] row) {
        return new LeavingRetained(
                new Message(topic, Payload.EMPTY, Qos.AT_MOST_ONCE, true, null), Keys.number(row, 0), 0, 0);
    }

    /** @return the name after which the next page begins; null at the end */
    private <R> @Nullable String page(
            Table<R> table,
            byte[] prefix,
            @Nullable String after,
            Predicate<String> leaves,
            BiConsumer<String, R> found) {
        String last = null;
        int count = 0;
        int bytes = 0;
        try (RangeScan rows = store.scan(table, Keys.end(prefix))) {
            rows.seek(after == null ? prefix : Keys.after(Keys.join(prefix, Keys.of(after))));
            for (int read = 0;
                    rows.isValid() && read < ClientQueries.MAX_ROWS && count < PAGE_ROWS && bytes < PAGE_BYTES;
                    read++) {
                byte[] key = rows.key();
                last = Keys.text(Arrays.copyOfRange(key, prefix.length, key.length));
                if (leaves.test(last)) {
                    byte[] row = rows.value();
                    found.accept(last, table.rows().decode(row));
                    count++;
                    bytes += key.length + row.length;
                }
                rows.next();
            }
            return rows.isValid() ? last : null;
        }
    }
}
