// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.jspecify.annotations.Nullable;

/**
 * The last changes of claims that ended after they were fenced. The next owner asks within seconds, so they are only in
 * memory, and no command depends on them. Guarded by this.
 */
final class RecentLateEnds {

    static final int MAX_BYTES = 4 << 20;

    private static final int ENTRY_BYTES = 100;

    /** The encoded changes by epoch, the oldest first. */
    private final Map<Long, byte[]> byEpoch = new LinkedHashMap<>();

    private long bytes;

    /**
     * Of an end in several steps, the first counts: it has the messages in flight, and is valid alone. The last replaces it
     * if it ends the session.
     */
    synchronized void add(long epoch, List<SessionChange> last) {
        if (byEpoch.containsKey(epoch) && !last.contains(new SessionChange.ExpiresAfter(0))) {
            return;
        }
        byte[] encoded = MetaCodec.PROGRESS.encode(last);
        byte[] replaced = byEpoch.put(epoch, encoded);
        bytes += encoded.length + (replaced == null ? ENTRY_BYTES : -replaced.length);
        for (Iterator<byte[]> oldest = byEpoch.values().iterator(); bytes > MAX_BYTES; oldest.remove()) {
            bytes -= ENTRY_BYTES + oldest.next().length;
        }
    }

    /** Null if the end is not known. */
    synchronized @Nullable List<SessionChange> find(long epoch) {
        byte[] encoded = byEpoch.get(epoch);
        return encoded == null ? null : MetaCodec.PROGRESS.decode(encoded);
    }
}
