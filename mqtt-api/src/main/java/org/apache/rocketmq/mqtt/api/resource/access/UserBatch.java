// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.access;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Edit;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Row;
import org.apache.rocketmq.mqtt.common.internal.access.StoredUser;
import org.jspecify.annotations.Nullable;

/** The users in one request of an import. An old file must undo no removal and no new password, and a new user must not replace a user of {@code usersFile}. One thread fills it. */
final class UserBatch {
    /** At which the import began. */
    final long revision;

    final boolean isDryRun;

    private final AccessStore store;
    private final boolean overwrites;
    private final Function<String, @Nullable String> hashesInFile;
    private final Map<String, Entry> entries = new LinkedHashMap<>();

    private record Entry(int index, String name, String hash) {}

    /** @param existingUser the name, if a user with this name can log in */
    record RefusedUser(int index, String reason, @Nullable String existingUser) {}

    record Outcome(long added, long changed, long unchanged, List<RefusedUser> skipped) {}

    UserBatch(
            AccessStore store,
            Function<String, @Nullable String> hashesInFile,
            boolean overwrites,
            boolean isDryRun,
            long revision) {
        this.store = store;
        this.hashesInFile = hashesInFile;
        this.isDryRun = isDryRun;
        this.overwrites = overwrites;
        this.revision = revision;
    }

    /** @return false if the batch already has the name */
    boolean add(int index, String name, String hash) {
        return entries.putIfAbsent(name, new Entry(index, name, hash)) == null;
    }

    /** Whether a user with this name can log in. */
    boolean exists(String name, @Nullable Row stored) {
        return stored == null
                ? hashesInFile.apply(name) != null
                : !stored.value().equals(AccessStore.REVOKED);
    }

    CompletionStage<Outcome> write() {
        return store.find(AccessStore.USERS, List.copyOf(entries.keySet())).thenCompose(this::writeOver);
    }

    /** A change that comes between causes another round, which skips that user. */
    private CompletionStage<Outcome> writeOver(List<Row> rows) {
        Map<String, Row> stored = new HashMap<>();
        rows.forEach(row -> stored.put(row.name(), row));
        List<Edit> edits = new ArrayList<>();
        List<RefusedUser> skipped = new ArrayList<>();
        long changed = 0;
        long unchanged = 0;
        for (Entry each : entries.values()) {
            Row row = stored.get(each.name);
            Edit edit = StoredUser.edit(each.name, each.hash, row);
            if (row == null) {
                String inFile = hashesInFile.apply(each.name);
                if (overwrites || inFile == null || inFile.equals(each.hash)) {
                    edits.add(edit);
                } else {
                    skipped.add(new RefusedUser(
                            each.index, "user " + each.name + " has another hash in usersFile", each.name));
                }
            } else if (!edit.changes(row)) {
                unchanged++;
            } else if (overwrites && row.revision() <= revision) {
                edits.add(edit);
                changed += row.value().equals(AccessStore.REVOKED) ? 0 : 1;
            } else {
                skipped.add(new RefusedUser(each.index, reasonToKeep(row), exists(each.name, row) ? each.name : null));
            }
        }
        Outcome outcome = new Outcome(edits.size() - changed, changed, unchanged, skipped);
        if (isDryRun) {
            return CompletableFuture.completedStage(outcome);
        }
        return store.write(AccessStore.USERS, edits)
                .thenCompose(isDone -> isDone ? CompletableFuture.completedStage(outcome) : write());
    }

    private String reasonToKeep(Row row) {
        return "user " + row.name()
                + (row.value().equals(AccessStore.REVOKED) ? " was removed" : " was stored with another hash")
                + (row.revision() > revision ? " during this import" : "");
    }
}
