// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.fetch;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.jspecify.annotations.Nullable;

/**
 * The messages of the latest references that this gateway stored, so that its readers need not pull them. Drops the
 * oldest above {@value #MOST_BYTES} bytes. Guarded by this.
 */
public final class RecentBursts {

    private static final long MOST_BYTES = 4 << 20;

    private final Map<Key, List<Message>> bursts = new LinkedHashMap<>();
    private long bytes;

    private record Key(Reference.ContentId id, Broker broker) {}

    public synchronized void add(Reference.ContentId id, Broker broker, List<Message> messages) {
        List<Message> replaced = bursts.put(new Key(id, broker), messages);
        bytes += weightOf(messages) - (replaced == null ? 0 : weightOf(replaced));
        for (Iterator<List<Message>> oldest = bursts.values().iterator(); bytes > MOST_BYTES; oldest.remove()) {
            bytes -= weightOf(oldest.next());
        }
    }

    private static long weightOf(List<Message> messages) {
        return messages.stream().mapToLong(Message::weight).sum();
    }

    /** The messages by their numbers; null if they are not in memory. */
    synchronized @Nullable List<Message> find(Reference.ContentId id, Broker broker) {
        return bursts.get(new Key(id, broker));
    }
}
