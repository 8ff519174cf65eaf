// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.memory;

import java.util.HashMap;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget.Use;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;

/** Owns the cached messages of one receiver by their sources, until it answers them or ends. Guarded by this. */
public final class KeptMessages {
    private final MessageCache cache;
    private final Map<Delivery.Queued, CachedMessage> messages = new HashMap<>(0);
    private boolean isClosed;

    public KeptMessages(MessageCache cache) {
        this.cache = cache;
    }

    public synchronized CachedMessage keep(Message message, Delivery.Queued source) {
        CachedMessage kept = messages.computeIfAbsent(source, first -> cache.keep(message, source, Use.GROUPS));
        if (isClosed) {
            release(source);
        }
        return kept;
    }

    public synchronized void release(Delivery.Queued source) {
        CachedMessage kept = messages.remove(source);
        if (kept != null) {
            kept.release();
        }
    }

    public synchronized void close() {
        isClosed = true;
        messages.values().forEach(CachedMessage::release);
        messages.clear();
    }
}
