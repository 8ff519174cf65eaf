// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import java.nio.ByteBuffer;
import org.apache.rocketmq.mqtt.common.internal.access.LoginCheck.Standing;
import org.apache.rocketmq.mqtt.common.runtime.Sha256;

/** The hash that counts for a user, from the metadata or from the file. */
record UserEntry(PasswordHash hash, boolean isStored, long generation) {
    private static final long FROM_FILE = 1;
    private static final long STORED = 2;
    private static final int SOURCE_BITS = 2;

    /** Generations are only compared for equality, so they may wrap around. */
    private static final int GENERATION_BITS = 22;

    private static final long GENERATION_MASK = (1L << GENERATION_BITS) - 1;

    /** A fingerprint of the hash, the generation and the source. Never 0. Sessions store it, so it must stay the same. */
    long stamp() {
        long fingerprint = ByteBuffer.wrap(Sha256.of(hash.text())).getLong() << GENERATION_BITS;
        return ((fingerprint | (generation & GENERATION_MASK)) << SOURCE_BITS) | (isStored ? STORED : FROM_FILE);
    }

    /** Ignores the source, so that the import of a file ends no connection. */
    Standing standingOf(long stamp) {
        long difference = (stamp() ^ stamp) >>> SOURCE_BITS;
        if ((difference & GENERATION_MASK) != 0) {
            return Standing.REMOVED;
        }
        return difference == 0 ? Standing.VALID : Standing.CHANGED;
    }

    static boolean isFromFile(long stamp) {
        return (stamp & FROM_FILE) != 0;
    }
}
