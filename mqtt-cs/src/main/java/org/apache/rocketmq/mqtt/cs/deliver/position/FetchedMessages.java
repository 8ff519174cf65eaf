// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver.position;

import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.port.SharedQueue.Slice;
import org.jspecify.annotations.Nullable;

/**
 * The messages that one {@code Cursor} has fetched, because it is behind the shared window. If the memory budget evicts
 * them, the cursor fetches again. Any thread creates and evicts them; only the event loop reads them.
 */
public final class FetchedMessages {
    private final MemoryBudget.Entry cached;
    private volatile @Nullable Slice slice;
    private int next;

    public FetchedMessages(Slice slice, MemoryBudget budget) {
        this.slice = slice;
        this.cached = budget.newEntry(() -> this.slice = null);
        cached.resize(slice.messages().stream().mapToLong(StoredMessage::weight).sum());
        budget.trim();
    }

    /** The first entry at or behind a queue offset; null if there is none. The offsets of the calls must not fall. */
    @Nullable
    public StoredMessage firstFrom(long offset) {
        Slice present = slice;
        List<StoredMessage> messages = present == null ? List.of() : present.messages();
        while (next < messages.size() && messages.get(next).offset() < offset) {
            next++;
            cached.touch();
        }
        return next < messages.size() ? messages.get(next) : null;
    }

    /** The queue offset behind these messages; -1 if they are evicted. */
    public long end() {
        Slice present = slice;
        return present == null ? -1 : present.next();
    }

    public void release() {
        cached.resize(0);
    }
}
