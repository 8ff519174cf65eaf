// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.GroupMarks;
import org.apache.rocketmq.mqtt.meta.command.Homes;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;
import org.jspecify.annotations.Nullable;

/** Changes the {@link GroupMarks} in a transaction. A cluster that never had further groups has none. */
record GroupMarkRows(StateTransaction transaction) {

    /** @return whether other groups may have gone on without this one */
    boolean restored() {
        if (get(GroupMarks.ID) == GroupMarks.NONE) {
            return false;
        }
        put(GroupMarks.RESTORED_AT, transaction.systemMillis());
        put(GroupMarks.REPAIR, GroupMarks.UNCHECKED);
        return true;
    }

    /** Whether this is still the group that the node has checked at its start. */
    boolean isAsChecked(Command.JoinGroup command) {
        return get(GroupMarks.ID) == command.id() && get(GroupMarks.RESTORED_AT) == command.restoredAt();
    }

    /** A restored root that goes on alone must not meet its former groups again, whose sessions would count as newer. */
    void joinedAlone() {
        if (get(GroupMarks.REPAIR) != GroupMarks.NONE && get(GroupMarks.ID) % Homes.MOST_GROUPS == Homes.ROOT) {
            transaction.delete(Table.BOOKMARKS, Keys.of(GroupMarks.ID));
            transaction.delete(Table.BOOKMARKS, Keys.of(GroupMarks.REPAIR));
        }
    }

    /** After a restore, new copies would hide that earlier ones are missing. */
    @Nullable
    Result refusalOfCopy() {
        return transaction.head.division.number() == Homes.ROOT || get(GroupMarks.REPAIR) == GroupMarks.UNCHECKED
                ? GroupMarks.REPLACED
                : null;
    }

    Result copied() {
        long number = Math.max(0, get(GroupMarks.COPIES)) + 1;
        put(GroupMarks.COPIES, number);
        return new Result.Copied(transaction.head.division.number(), number);
    }

    void handedOver(Result.Copied copy) {
        String name = GroupMarks.handedTo(copy.home());
        put(name, Math.max(get(name), copy.number()));
    }

    private long get(String name) {
        Long value = transaction.get(Table.BOOKMARKS, Keys.of(name));
        return value == null ? GroupMarks.NONE : value;
    }

    private void put(String name, long value) {
        transaction.put(Table.BOOKMARKS, Keys.of(name), value);
    }
}
