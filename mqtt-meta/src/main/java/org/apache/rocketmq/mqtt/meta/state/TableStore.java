// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.storage.RangeScan;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;
import org.apache.rocketmq.mqtt.meta.state.storage.View;
import org.jspecify.annotations.Nullable;

/** Decodes the rows of a view: the committed ones, those of a snapshot, or those of a transaction. */
record TableStore(View view) {

    <R> @Nullable R get(Table<R> table, byte[] key) {
        byte[] row = view.get(table.name(), key);
        return row == null ? null : table.rows().decode(row);
    }

    /** Returns the first rows from a key on, as long as they have the prefix. */
    <R> SortedMap<byte[], R> rows(Table<R> table, byte[] from, byte[] prefix, int most) {
        SortedMap<byte[], R> found = new TreeMap<>(Arrays::compareUnsigned);
        try (RangeScan rows = scan(table, Keys.end(prefix))) {
            for (rows.seek(from); rows.isValid() && found.size() < most; rows.next()) {
                byte[] key = rows.key();
                if (!Keys.startsWith(key, prefix)) {
                    break;
                }
                found.put(key, table.rows().decode(rows.value()));
            }
        }
        return found;
    }

    /** @param end first key after the range; null for the end of the table */
    RangeScan scan(Table<?> table, byte @Nullable [] end) {
        return view.scan(table.name(), end);
    }
}
