// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Edit;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Log;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Row;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Write;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.storage.RangeScan;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;
import org.jspecify.annotations.Nullable;

/** The rows and the log of the {@link AccessStore}, in {@link Table#MIXED}. */
final class AccessRows {
    /** A page ends with the row or the write that exceeds this size. */
    private static final int PAGE_BYTES = 1 << 18;

    private static final Codec<Value> VALUE =
            Codec.versions("access row", List.of(Codec.record(Value.class, Codec.NUMBER, Codec.TEXT)));
    private static final Codec<Logged> LOGGED =
            Codec.versions("access log", List.of(Codec.record(Logged.class, Codec.NUMBER, MetaCodec.ACCESS_WRITE)));

    record Value(long revision, String text) {}

    record Logged(long revision, Write write) {}

    private AccessRows() {}

    static byte[] key(String kind, String name) {
        return Keys.join(Keys.OF_ACCESS, Keys.owner(kind), Keys.of(name));
    }

    /** The log is a ring, so no entry has to delete from it. */
    private static byte[] logKey(long revision) {
        return Keys.join(Keys.ACCESS_LOG, Keys.of(revision % AccessStore.LOGGED_WRITES));
    }

    private static long revision(byte @Nullable [] stored) {
        return stored == null ? 0 : Keys.number(stored, 0);
    }

    private static Row row(String name, byte[] stored) {
        Value value = VALUE.decode(stored);
        return new Row(name, value.text, value.revision);
    }

    static Result write(StateTransaction transaction, Command.WriteAccess command) {
        String kind = command.kind();
        for (Edit edit : command.edits()) {
            if (edit.expected() != Edit.ANY && !edit.accepts(get(transaction, kind, edit.name()))) {
                return new Result.Compared(false);
            }
        }
        Result.OverQuota refusal =
                kind.equals(AccessStore.USERS) ? new QuotaRows(transaction).countUsers(command.edits()) : null;
        if (refusal != null) {
            return refusal;
        }
        long revision = revision(transaction.get(Table.MIXED, Keys.ACCESS_REVISION)) + 1;
        Write write = new Write(kind, new ArrayList<>(), new ArrayList<>());
        for (Edit edit : command.edits()) {
            Row old = get(transaction, kind, edit.name());
            if (edit.changes(old)) {
                String value = edit.value();
                transaction.set(
                        Table.MIXED,
                        key(kind, edit.name()),
                        value == null ? null : VALUE.encode(new Value(revision, value)));
                (old == null ? write.added() : write.changed()).add(edit.name());
            }
        }
        if (!write.added().isEmpty() || !write.changed().isEmpty()) {
            transaction.put(Table.MIXED, logKey(revision), LOGGED.encode(new Logged(revision, write)));
            transaction.put(Table.MIXED, Keys.ACCESS_REVISION, Keys.of(revision));
            transaction.clusterStateChanged(); // ends the long polls of all gateways
        }
        return new Result.Compared(true);
    }

    static void markInstallationAsNew(StateTransaction transaction) {
        var _ = write(
                transaction, new Command.WriteAccess(AccessStore.RULES, List.of(new Edit(AccessStore.NEW_RULES, ""))));
    }

    static @Nullable Row get(StateTransaction transaction, String kind, String name) {
        byte[] stored = transaction.get(Table.MIXED, key(kind, name));
        return stored == null ? null : row(name, stored);
    }

    static Answer find(TableStore store, Query.FindAccess query) {
        List<Row> found = new ArrayList<>();
        for (String name : query.names()) {
            byte[] stored = store.get(Table.MIXED, key(query.kind(), name));
            if (stored != null) {
                found.add(row(name, stored));
            }
        }
        return new Answer.AccessPage(found);
    }

    static Answer list(TableStore store, Query.ListAccess query) {
        byte[] prefix = key(query.kind(), query.prefix());
        byte[] after = Keys.after(key(query.kind(), query.after()));
        int nameAt = key(query.kind(), "").length;
        List<Row> found = new ArrayList<>();
        try (RangeScan scan = store.scan(Table.MIXED, Keys.end(prefix))) {
            scan.seek(Arrays.compareUnsigned(prefix, after) > 0 ? prefix : after);
            int bytes = 0;
            for (; scan.isValid() && found.size() < query.most() && bytes < PAGE_BYTES; scan.next()) {
                byte[] key = scan.key();
                byte[] stored = scan.value();
                found.add(row(Keys.text(Arrays.copyOfRange(key, nameAt, key.length)), stored));
                bytes += key.length + stored.length;
            }
        }
        return new Answer.AccessPage(found);
    }

    static Answer logAfter(TableStore store, long known) {
        long latest = revision(store.get(Table.MIXED, Keys.ACCESS_REVISION));
        Answer gap = new Answer.AccessLog(new Log(null, latest, latest));
        if (known < 0 || known > latest) {
            return gap;
        }
        List<Write> writes = new ArrayList<>();
        int bytes = 0;
        for (long next = known + 1; next <= latest && bytes < PAGE_BYTES; next++) {
            byte[] stored = Objects.requireNonNull(store.get(Table.MIXED, logKey(next)));
            Logged logged = LOGGED.decode(stored);
            if (logged.revision != next) {
                return gap;
            }
            writes.add(logged.write);
            bytes += stored.length;
        }
        return new Answer.AccessLog(new Log(writes, known + writes.size(), latest));
    }
}
