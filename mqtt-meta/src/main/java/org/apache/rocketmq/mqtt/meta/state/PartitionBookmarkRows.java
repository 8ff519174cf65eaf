// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Homes;
import org.apache.rocketmq.mqtt.meta.command.PartitionBookmarks;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;
import org.jspecify.annotations.Nullable;

/** Changes the {@link PartitionBookmarks} in a transaction. A cluster that never had further partitions has none. */
record PartitionBookmarkRows(StateTransaction transaction) {

    /** @return whether other partitions may have gone on without this one */
    boolean restored() {
        if (get(PartitionBookmarks.ID) == PartitionBookmarks.NONE) {
            return false;
        }
        put(PartitionBookmarks.RESTORED_AT, transaction.systemMillis());
        put(PartitionBookmarks.REPAIR, PartitionBookmarks.UNCHECKED);
        return true;
    }

    /** Whether this is still the partition that the node has checked at its start. */
    boolean isAsChecked(Command.JoinGroup command) {
        return get(PartitionBookmarks.ID) == command.id()
                && get(PartitionBookmarks.RESTORED_AT) == command.restoredAt();
    }

    /** A restored root that goes on alone must not meet its former partitions again, whose sessions would count as newer. */
    void joinedAlone() {
        if (get(PartitionBookmarks.REPAIR) != PartitionBookmarks.NONE
                && get(PartitionBookmarks.ID) % Homes.MOST_PARTITIONS == Homes.ROOT) {
            transaction.delete(Table.BOOKMARKS, Keys.of(PartitionBookmarks.ID));
            transaction.delete(Table.BOOKMARKS, Keys.of(PartitionBookmarks.REPAIR));
        }
    }

    /** After a restore, new copies would hide that earlier ones are missing. */
    @Nullable
    Result refusalOfCopy() {
        return transaction.head.division.number() == Homes.ROOT
                        || get(PartitionBookmarks.REPAIR) == PartitionBookmarks.UNCHECKED
                ? PartitionBookmarks.REPLACED
                : null;
    }

    Result copied() {
        long number = Math.max(0, get(PartitionBookmarks.COPIES)) + 1;
        put(PartitionBookmarks.COPIES, number);
        return new Result.Copied(transaction.head.division.number(), number);
    }

    void handedOver(Result.Copied copy) {
        String name = PartitionBookmarks.handedTo(copy.home());
        put(name, Math.max(get(name), copy.number()));
    }

    private long get(String name) {
        Long value = transaction.get(Table.BOOKMARKS, Keys.of(name));
        return value == null ? PartitionBookmarks.NONE : value;
    }

    private void put(String name, long value) {
        transaction.put(Table.BOOKMARKS, Keys.of(name), value);
    }
}
