// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.rocketmq;

import java.util.ArrayList;
import java.util.List;

/** The entries of one queue in an {@link Index}. Those before the first offset have expired. */
final class QueueEntries {
    final long first;
    private final List<StoredMessage> messages = new ArrayList<>();

    QueueEntries(long first) {
        this.first = first;
    }

    long end() {
        return first + messages.size();
    }

    boolean isEmpty() {
        return messages.isEmpty();
    }

    StoredMessage get(long offset) {
        return messages.get(Math.toIntExact(offset - first));
    }

    void add(StoredMessage message) {
        messages.add(message);
    }

    void clear() {
        messages.clear();
    }
}
