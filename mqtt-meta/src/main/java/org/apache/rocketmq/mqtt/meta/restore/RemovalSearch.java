// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.restore;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Row;
import org.apache.rocketmq.mqtt.common.internal.access.StoredUser;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Query;

/**
 * Finds removals in the metadata that a restore replaces. A missing row alone is no removal, because that metadata may
 * be older than the backup, or that of a new installation.
 */
public record RemovalSearch(Function<Query, Answer> metadata) {

    public long revision() {
        return logAfter(-1).latest();
    }

    public List<Removal> removals() {
        List<Removal> found = new ArrayList<>();
        for (String kind : List.of(AccessStore.USERS, Removal.TOKENS)) {
            addFromRows(kind, found);
        }
        addFromLog(found);
        return found;
    }

    /** Whether a row decides about this name, so that a line in a file has no effect. */
    public boolean hasRow(String kind, String name) {
        return !rows(new Query.FindAccess(kind, List.of(name))).isEmpty();
    }

    /** A revoked row stays, and a user who was added again has the revision of the removal. */
    private void addFromRows(String kind, List<Removal> found) {
        List<Row> page = pageAfter(kind, "");
        for (; !page.isEmpty(); page = pageAfter(kind, page.getLast().name())) {
            for (Row row : page) {
                long generation = kind.equals(AccessStore.USERS)
                        ? StoredUser.parse(row.value()).generation()
                        : 0;
                long removedAt = row.value().equals(AccessStore.REVOKED) ? row.revision() : generation;
                if (removedAt > 0) {
                    found.add(new Removal(kind, row.name(), removedAt, true));
                }
            }
        }
    }

    /** Only the log tells of a deleted row: its name was changed, and is then absent or added again. */
    private void addFromLog(List<Removal> found) {
        record Key(String kind, String name) {}
        Map<Key, Long> changedAt = new HashMap<>();
        long latest = revision();
        long revision = Math.max(0, latest - AccessStore.LOGGED_WRITES);
        while (revision < latest) {
            for (AccessStore.Write write :
                    Objects.requireNonNull(logAfter(revision).writes())) {
                revision++;
                if (!List.of(AccessStore.USERS, Removal.TOKENS, Removal.OPERATORS)
                        .contains(write.kind())) {
                    continue;
                }
                for (String name : write.added()) {
                    Long deletedAt = changedAt.remove(new Key(write.kind(), name));
                    if (deletedAt != null) {
                        found.add(deleted(write.kind(), name, deletedAt));
                    }
                }
                for (String name : write.changed()) {
                    changedAt.put(new Key(write.kind(), name), revision);
                }
            }
        }
        changedAt.forEach((key, at) -> {
            if (!hasRow(key.kind, key.name)) {
                found.add(deleted(key.kind, key.name, at));
            } else if (key.kind.equals(Removal.TOKENS)) { // a token changes only with its secret
                found.add(
                        new Removal(key.kind, key.name, at, Tenant.of(key.name).isDefault()));
            }
        });
    }

    /** The user of a tenant keeps a row, so that a successor of the same name does not pass for that user. */
    private static Removal deleted(String kind, String name, long revision) {
        boolean keepsRow = kind.equals(AccessStore.USERS) && !Tenant.of(name).isDefault();
        return new Removal(kind, name, revision, keepsRow);
    }

    private List<Row> pageAfter(String kind, String name) {
        return rows(new Query.ListAccess(kind, "", name, AccessStore.MAX_NAMES));
    }

    private List<Row> rows(Query query) {
        return ((Answer.AccessPage) metadata.apply(query)).rows();
    }

    private AccessStore.Log logAfter(long revision) {
        return ((Answer.AccessLog) metadata.apply(new Query.ReadAccessLog(revision))).log();
    }
}
