// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.access;

import org.jspecify.annotations.Nullable;

/**
 * The value of a row of {@link AccessStore#USERS}: the hash alone, or {@code @GENERATION HASH}.
 *
 * @param hash or {@link AccessStore#REVOKED}
 * @param generation the revision at which the name was last removed, or 0. It tells a new user from a new password
 */
public record StoredUser(String hash, long generation) {

    public static StoredUser parse(String value) {
        int end = value.indexOf(' ');
        return value.startsWith("@")
                ? new StoredUser(value.substring(end + 1), Long.parseLong(value.substring(1, end)))
                : new StoredUser(value, 0);
    }

    /** Sets the hash of a user, unless its row has changed since it was read. */
    public static AccessStore.Edit edit(String name, String hash, AccessStore.@Nullable Row read) {
        if (read == null) {
            return new AccessStore.Edit(name, hash, AccessStore.Edit.ABSENT);
        }
        long generation = read.value().equals(AccessStore.REVOKED) ? read.revision() : parse(read.value()).generation;
        return new AccessStore.Edit(name, generation == 0 ? hash : "@" + generation + ' ' + hash, read.revision());
    }
}
