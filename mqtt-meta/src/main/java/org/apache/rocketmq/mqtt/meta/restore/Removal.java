// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.restore;

import java.util.Optional;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Edit;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Row;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.jspecify.annotations.Nullable;

/**
 * A user, token or operator that was removed.
 *
 * @param kind of its row in the {@link AccessStore}
 * @param revision of the removal; a row from this revision on belongs to a successor of the same name
 * @param keepsRow whether the row becomes {@link AccessStore#REVOKED}, which also hides a line of a file
 */
public record Removal(String kind, String name, long revision, boolean keepsRow) {

    public static final String TOKENS = "token";
    static final String OPERATORS = "operator";

    /** A line has left a file. That changes no row, because a row hides the line. */
    public static Removal ofLine(String kind, String name) {
        return new Removal(kind, name, 0, true);
    }

    /**
     * The write that repeats this removal in restored metadata, if it needs one.
     *
     * @param backupRevision a later row was written after the restore, and stays
     */
    Optional<Edit> edit(@Nullable Row row, long backupRevision) {
        if (row == null) {
            boolean mayBeInFile = keepsRow && Tenant.of(name).isDefault();
            return mayBeInFile ? Optional.of(new Edit(name, AccessStore.REVOKED, Edit.ABSENT)) : Optional.empty();
        }
        if (row.value().equals(AccessStore.REVOKED) || row.revision() >= revision || row.revision() > backupRevision) {
            return Optional.empty();
        }
        return Optional.of(new Edit(name, keepsRow ? AccessStore.REVOKED : null, row.revision()));
    }

    /** Joins two removals of one name. */
    Removal with(Removal other) {
        return new Removal(kind, name, Math.max(revision, other.revision), keepsRow || other.keepsRow);
    }
}
