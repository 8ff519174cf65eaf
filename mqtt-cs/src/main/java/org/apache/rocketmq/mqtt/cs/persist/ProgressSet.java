// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.persist;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.cs.persist.SessionWriter.QueueProgress;

/** The progress of some queues of a session, at each broker. Event loop only. */
final class ProgressSet {
    private final Map<QueueName, List<QueueProgress>> byQueue = new HashMap<>(0);

    void add(QueueProgress progress) {
        List<QueueProgress> atBrokers = byQueue.computeIfAbsent(progress.queue(), queue -> new ArrayList<>(1));
        if (!atBrokers.contains(progress)) {
            atBrokers.add(progress);
        }
    }

    void remove(QueueName queue) {
        byQueue.remove(queue);
    }

    List<QueueProgress> all() {
        List<QueueProgress> all = new ArrayList<>(byQueue.size());
        byQueue.values().forEach(all::addAll);
        return all;
    }

    int queues() {
        return byQueue.size();
    }
}
