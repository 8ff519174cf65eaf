// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.host.FairShares;
import org.apache.rocketmq.mqtt.common.internal.port.Receipts;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable.Entry;
import org.apache.rocketmq.mqtt.common.internal.timetable.TimetableWorker;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.rows.QuotaKeys;
import org.apache.rocketmq.mqtt.meta.state.rows.TimetableKeys;
import org.apache.rocketmq.mqtt.meta.state.rows.TimetableKeys.Row;
import org.apache.rocketmq.mqtt.meta.state.rows.TimetableKeys.Totals;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;
import org.jspecify.annotations.Nullable;

/** Changes a timetable in a transaction. */
record TimetableRows(StateTransaction transaction, TimetableKeys keys) {
    /** How long an id that is gone cannot be added again. A gateway may read the message of a service twice. */
    static final long MEMORY_MILLIS = 600_000;

    /** More than one for each new id, so that they cannot accumulate. */
    private static final int FORGOTTEN_AT_ONCE = 2;

    /** The worker would be late for an entry that is due within this time, unless it is told. */
    private static final long SOON_MILLIS = TimetableWorker.LOOK_MILLIS * 3 / 2;

    Result add(Entry entry, Timetable.Quota quota) {
        if (transaction.has(Table.MIXED, keys.entry(entry.id()))
                || transaction.has(Table.MIXED, keys.remembered(entry.id()))) {
            return Result.DONE;
        }
        Totals before = totals();
        if (transaction.refusesGrowth && kind() == QuotaKind.DELAYED) {
            return Result.DISK_FULL;
        }
        if (before.units() + entry.units() > quota.ofAll()) {
            return full("the cluster", quota.ofAll());
        }
        if (!entry.owner().isEmpty() && unitsOf(entry.owner()) + entry.units() > quota.ofOwner()) {
            return full("this client", quota.ofOwner());
        }
        Tenant tenant = entry.tenant();
        if (!tenant.isDefault() && transaction.head.uses(Feature.FORMAT_5)) {
            QuotaKeys.Account own = quotas().account(tenant.prefix(), kind());
            if (own.limit() == null && !FairShares.hasRoom(own.used(), before.units(), quota.ofAll())) {
                return full("this tenant", own.used());
            }
        }
        ClientId client = entry.owner().isEmpty() ? null : new ClientId(entry.owner());
        String author = client == null || entry.author() == null
                ? quotas().userOf(client, kind())
                : entry.author().user();
        String user = QuotaRows.orTenantOf(author, entry.message().topic().value());
        Result refusal = quotas().refusal(kind(), entry.id(), user, entry.units(), client);
        if (refusal != null) {
            return refusal;
        }
        quotas().charge(kind(), entry.id(), user, entry.units());
        long dueAt = entry.dueAtMillis();
        if (before.entries() == 0
                || (dueAt < transaction.systemMillis() + SOON_MILLIS && firstDue(before, dueAt + 1) > dueAt)) {
            transaction.clusterStateChanged();
        }
        put(new Row(before.sequence(), false, entry));
        addUnits(entry.owner(), entry.units());
        long floor = before.entries() == 0 ? dueAt : Math.min(before.floorMillis(), dueAt);
        put(new Totals(before.entries() + 1, before.units() + entry.units(), before.sequence() + 1, floor));
        return Result.DONE;
    }

    private QuotaRows quotas() {
        return new QuotaRows(transaction);
    }

    private QuotaKind kind() {
        return keys.timetable().equals(Receipts.TIMETABLE) ? QuotaKind.RECEIPTS : QuotaKind.DELAYED;
    }

    private Result full(String who, long most) {
        return new Result.Refused("too many waiting in " + keys.timetable() + " (expected: at most " + most + " for "
                + who + ", each counted once for every kilobyte)");
    }

    /** The time of the first waiting entry; {@code endMillis} if there is none before. */
    private long firstDue(Totals totals, long endMillis) {
        byte[] prefix = keys.order(false);
        byte[] first = totals.floorMillis() >= endMillis
                ? null
                : transaction.firstKey(
                        Table.MIXED,
                        Keys.join(prefix, Keys.of(totals.floorMillis())),
                        Keys.join(prefix, Keys.of(endMillis)));
        return first == null ? endMillis : Keys.number(first, prefix.length);
    }

    Result cancel(String id) {
        Row row = find(id);
        if (row == null) {
            remember(id);
        } else if (!row.isBegun()) {
            remove(row);
        }
        return new Result.Compared(row != null && !row.isBegun());
    }

    /** Returns the indexes of the ids that are gone. */
    Result begin(List<String> ids) {
        List<Integer> gone = new ArrayList<>();
        for (int i = 0; i < ids.size(); i++) {
            Row row = find(ids.get(i));
            if (row == null) {
                gone.add(i);
            } else if (!row.isBegun()) {
                transaction.delete(Table.MIXED, keys.order(row));
                put(new Row(row.sequence(), true, row.entry()));
                Entry entry = row.entry();
                if (entry.author() != null) {
                    quotas().publishing(
                                    entry.message().publisher(),
                                    entry.id(),
                                    entry.author().user());
                }
            }
        }
        Totals totals = totals();
        long floor = Math.max(totals.floorMillis(), firstDue(totals, transaction.nowMillis));
        put(new Totals(totals.entries(), totals.units(), totals.sequence(), floor));
        return new Result.NotTaken(gone);
    }

    Result finish(String id) {
        Row row = find(id);
        if (row != null && row.isBegun()) {
            remove(row);
        }
        return Result.DONE;
    }

    /** Removes an entry if it is a tenant's, also after its work has begun. */
    void removeIfOf(Tenant tenant, String id) {
        Row row = find(id);
        if (row != null && row.entry().tenant().equals(tenant)) {
            remove(row);
        }
    }

    private void remove(Row row) {
        Entry entry = row.entry();
        transaction.delete(Table.MIXED, keys.entry(entry.id()));
        transaction.delete(Table.MIXED, keys.order(row));
        addUnits(entry.owner(), -entry.units());
        quotas().release(kind(), entry.id());
        quotas().published(entry.message().publisher(), entry.id());
        Totals before = totals();
        put(new Totals(before.entries() - 1, before.units() - entry.units(), before.sequence(), before.floorMillis()));
        remember(entry.id());
    }

    private void remember(String id) {
        byte[] key = keys.remembered(id);
        if (!transaction.has(Table.MIXED, key)) {
            transaction.put(Table.MIXED, key, Table.NONE);
            transaction.put(
                    Table.MIXED, Keys.join(Keys.BY_FORGETTING, Keys.of(transaction.nowMillis), key), Table.NONE);
            forgetOld(transaction, FORGOTTEN_AT_ONCE);
        }
    }

    /** Forgets old ids of all timetables. */
    static void forgetOld(StateTransaction transaction, int most) {
        for (byte[] key : transaction.takeTimed(Keys.BY_FORGETTING, transaction.nowMillis - MEMORY_MILLIS, most)) {
            transaction.delete(Table.MIXED, key);
            transaction.delete(
                    Table.MIXED, Arrays.copyOfRange(key, Keys.BY_FORGETTING.length + Long.BYTES, key.length));
        }
    }

    private @Nullable Row find(String id) {
        byte[] row = transaction.get(Table.MIXED, keys.entry(id));
        return row == null ? null : Row.FORMAT.decode(row);
    }

    private void put(Row row) {
        transaction.put(Table.MIXED, keys.entry(row.entry().id()), Row.FORMAT.encode(row));
        transaction.put(Table.MIXED, keys.order(row), Keys.of(row.entry().id()));
    }

    private Totals totals() {
        return Totals.of(transaction.get(Table.MIXED, keys.totals()));
    }

    private void put(Totals totals) {
        transaction.put(Table.MIXED, keys.totals(), totals.bytes());
    }

    private long unitsOf(String owner) {
        byte[] units = transaction.get(Table.MIXED, keys.ofOwner(owner));
        return units == null ? 0 : Keys.number(units, 0);
    }

    private void addUnits(String owner, long change) {
        if (owner.isEmpty()) {
            return;
        }
        long units = unitsOf(owner) + change;
        transaction.set(Table.MIXED, keys.ofOwner(owner), units == 0 ? null : Keys.of(units));
    }
}
