// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Edit;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.common.internal.access.TenantEntry;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.port.Receipts;
import org.apache.rocketmq.mqtt.common.internal.store.DelayedMessages;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Homes;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.rows.QuotaKeys;
import org.apache.rocketmq.mqtt.meta.state.rows.TimetableKeys;
import org.apache.rocketmq.mqtt.meta.state.storage.RangeScan;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;
import org.jspecify.annotations.Nullable;

/**
 * Removes the rows of a deleted tenant, one page in each transaction. The root marks the tenant first, and refuses new rows of it
 * until it is created again, because gateways may learn of the deletion late.
 */
record TenantRemoval(StateTransaction transaction, SessionRows sessions, RetainedRows retained) {
    static final int ROWS_PER_ENTRY = 500;

    private static final int BYTES_PER_ENTRY = 4 << 20;

    private static final Result DELETED = new Result.Refused("the tenant is deleted");

    /** The kinds of the {@link AccessStore} whose rows go with their tenant. */
    private static final List<String> ACCESS_KINDS = List.of(AccessStore.USERS, AccessStore.RULES, "token", "operator");

    /** Their things may have never been created, or stay in RocketMQ. All other charges end with their things. */
    private static final List<QuotaKind> RESERVED =
            List.of(QuotaKind.GROUPS, QuotaKind.QUEUES, QuotaKind.EXCHANGES, QuotaKind.TOPICS);

    /** @param remove gets a page of keys, and leaves the rows of other tenants */
    @SuppressWarnings("ArrayRecordComponent") // ranges are never compared
    private record Range(Table<?> table, byte[] prefix, Consumer<List<byte[]>> remove) {
        static Range of(Table<?> table, byte[] prefix, Consumer<byte[]> removeOne) {
            return new Range(table, prefix, keys -> keys.forEach(removeOne));
        }
    }

    /** The refusal of a command that would store a name of a deleted tenant; null for other names. */
    @Nullable
    Result refusal(String name) {
        return name.contains(Tenant.MARK) && transaction.has(Table.MIXED, keyOfDeleted(Quotas.tenantOf(name)))
                ? DELETED
                : null;
    }

    /** A negative value removes its bookmark, which is always allowed. */
    @Nullable
    Result refusal(Map<String, Long> bookmarks) {
        return bookmarks.entrySet().stream().anyMatch(each -> each.getValue() >= 0 && refusal(each.getKey()) != null)
                ? DELETED
                : null;
    }

    Result write(Command.WriteAccess command) {
        List<String> stored = command.edits().stream()
                .filter(edit -> edit.value() != null)
                .map(Edit::name)
                .toList();
        if (stored.stream().anyMatch(name -> refusal(name) != null)) {
            return DELETED;
        }
        Result result = AccessRows.write(transaction, command);
        if (command.kind().equals(Tenants.KIND)) {
            stored.stream()
                    .filter(name -> Tenant.fault(name) == null)
                    .map(Tenant::new)
                    .filter(tenant -> stateOf(tenant) == TenantEntry.State.ACTIVE
                            || stateOf(tenant) == TenantEntry.State.SUSPENDED)
                    .forEach(tenant -> transaction.delete(Table.MIXED, keyOfDeleted(tenant)));
        }
        return result;
    }

    private TenantEntry.@Nullable State stateOf(Tenant tenant) {
        AccessStore.Row row = AccessRows.get(transaction, Tenants.KIND, tenant.name());
        return row == null ? null : TenantEntry.of(row).state();
    }

    private static byte[] keyOfDeleted(Tenant tenant) {
        return Keys.join(Keys.OF_DELETED_TENANT, Keys.of(tenant.name()));
    }

    Result remove(Command.RemoveTenant command) {
        Tenant tenant = command.tenant();
        boolean isRoot = transaction.head.division.number() == Homes.ROOT;
        if (tenant.isDefault() || (isRoot && stateOf(tenant) != TenantEntry.State.DELETING)) {
            return new Result.Refused("tenant " + tenant + " is not being deleted");
        }
        if (isRoot) {
            transaction.put(Table.MIXED, keyOfDeleted(tenant), Table.NONE);
        }
        List<Range> ranges = rangesOf(tenant);
        byte[] from = command.from().key().bytes();
        for (int i = command.from().range(); i < ranges.size(); i++) {
            List<byte[]> keys = page(ranges.get(i), from);
            if (!keys.isEmpty()) {
                ranges.get(i).remove.accept(keys);
                return new Result.Remaining(i, Payload.of(Keys.after(keys.get(keys.size() - 1))));
            }
            from = Table.NONE;
        }
        return Result.DONE;
    }

    private List<byte[]> page(Range range, byte[] from) {
        List<byte[]> keys = new ArrayList<>();
        try (RangeScan scan = transaction.scan(range.table)) {
            scan.seek(from.length == 0 ? range.prefix : from);
            for (int bytes = 0; keys.size() < ROWS_PER_ENTRY && bytes < BYTES_PER_ENTRY; scan.next()) {
                if (!scan.isValid() || !Keys.startsWith(scan.key(), range.prefix)) {
                    break;
                }
                keys.add(scan.key());
                bytes += scan.key().length + scan.value().length;
            }
        }
        return keys;
    }

    /** Clients come first, because they create the rest. Accounts come last, when their charges are gone. */
    private List<Range> rangesOf(Tenant tenant) {
        List<String> names = List.of(tenant.prefix() + "$", tenant.prefix() + "/");
        List<Range> ranges = new ArrayList<>();
        names.forEach(name -> ranges.add(Range.of(Table.CLAIMS, Keys.of(name), key -> removeClaim(tenant, key))));
        ranges.add(Range.of(Table.DUE, Table.NONE, key -> removeWill(tenant, key)));
        for (String timetable : List.of(DelayedMessages.TIMETABLE, Receipts.TIMETABLE)) {
            TimetableRows rows = new TimetableRows(transaction, new TimetableKeys(timetable));
            byte[] entries = rows.keys().entry("");
            ranges.add(Range.of(Table.MIXED, entries, key -> rows.removeIfOf(tenant, textAfter(entries, key))));
        }
        ranges.add(Range.of(Table.CLAIMS, Keys.of(TopicFilter.SHARED), key -> removeClaim(tenant, key)));
        names.forEach(name -> ranges.add(Range.of(Table.RETAINED, Keys.of(name), this::removeRetained)));
        ranges.add(Range.of(Table.BOOKMARKS, Table.NONE, key -> removeBookmark(tenant, key)));
        for (String kind : ACCESS_KINDS) {
            names.forEach(name ->
                    ranges.add(new Range(Table.MIXED, AccessRows.key(kind, name), keys -> removeAccess(kind, keys))));
        }
        RESERVED.forEach(kind ->
                ranges.add(Range.of(Table.MIXED, QuotaKeys.charge(kind, ""), key -> release(tenant, kind, key))));
        QuotaKeys.accountsOf(tenant).forEach(prefix -> ranges.add(Range.of(Table.MIXED, prefix, this::removeLimit)));
        ranges.add(Range.of(Table.MIXED, QuotaKeys.REFUSALS, key -> removeRefusal(tenant, key)));
        return ranges;
    }

    private static String textAfter(byte[] prefix, byte[] key) {
        return Keys.text(Arrays.copyOfRange(key, prefix.length, key.length));
    }

    private QuotaRows quotas() {
        return sessions.counted().quotas();
    }

    private <R> R row(Table<R> table, byte[] key) {
        return Objects.requireNonNull(transaction.get(table, key));
    }

    private void removeClaim(Tenant tenant, byte[] key) {
        ClientId client = new ClientId(Keys.text(key));
        if (Tenant.of(client).equals(tenant)) {
            sessions.discard(client, row(Table.CLAIMS, key));
        }
    }

    private void removeWill(Tenant tenant, byte[] key) {
        if (Tenant.of(row(Table.DUE, key).will().claim().client()).equals(tenant)) {
            sessions.wills().published(Keys.number(key, 0));
        }
    }

    private void removeRetained(byte[] key) {
        TopicName topic = new TopicName(Keys.text(key));
        var _ = retained.put(new Message(topic, Payload.EMPTY, Qos.AT_MOST_ONCE, true, null));
        quotas().release(QuotaKind.RETAINED_BYTES, topic.value());
    }

    private void removeBookmark(Tenant tenant, byte[] key) {
        if (Tenant.of(Keys.text(key)).equals(tenant)) {
            transaction.delete(Table.BOOKMARKS, key);
        }
    }

    private void removeAccess(String kind, List<byte[]> keys) {
        List<Edit> edits = keys.stream()
                .map(key -> new Edit(textAfter(AccessRows.key(kind, ""), key), null))
                .toList();
        var _ = AccessRows.write(transaction, new Command.WriteAccess(kind, edits));
    }

    private void release(Tenant tenant, QuotaKind kind, byte[] key) {
        if (Quotas.tenantOf(
                        QuotaKeys.Charge.FORMAT.decode(row(Table.MIXED, key)).user())
                .equals(tenant)) {
            quotas().release(kind, QuotaKeys.thingOfCharge(key));
        }
    }

    private void removeLimit(byte[] key) {
        quotas().setLimit(QuotaKeys.userOfAccount(key), QuotaKeys.kindAt(key, key.length - 1), null);
    }

    private void removeRefusal(Tenant tenant, byte[] key) {
        if (Quotas.tenantOf(
                        MetaCodec.QUOTA_REFUSAL.decode(row(Table.MIXED, key)).user())
                .equals(tenant)) {
            transaction.delete(Table.MIXED, key);
        }
    }
}
