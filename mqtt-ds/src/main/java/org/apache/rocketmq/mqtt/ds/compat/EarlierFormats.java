// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.compat;

import java.util.List;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.ds.internal.WritableFormats;

/** Holds back each format until all gateways support its {@link Feature}. No other class of this module knows which. Any thread. */
public record EarlierFormats(Nodes nodes) implements WritableFormats {
    @Override
    public boolean hasReferences() {
        return nodes.allSupport(Feature.REFERENCES);
    }

    @Override
    public boolean spansQueues() {
        return nodes.allSupport(Feature.FLEETS);
    }

    @Override
    public boolean joinsHandlers() {
        return nodes.allSupport(Feature.FORMAT_5);
    }

    @Override
    public boolean restoresBursts() {
        return nodes.allSupport(Feature.FORMAT_5);
    }

    /** Earlier releases search only for a key that names all queues. */
    @Override
    public List<QueueName> queuesInKeyOfCopy(List<QueueName> queues) {
        return nodes.allSupport(Feature.FLEETS) ? List.of() : queues;
    }

    @Override
    public boolean hasSerials() {
        return nodes.allSupport(Feature.FORMAT_5);
    }

    @Override
    public boolean hasBuckets() {
        return nodes.allSupport(Feature.BUCKETS);
    }

    @Override
    public boolean hasAgreements() {
        return nodes.allSupport(Feature.FLEETS);
    }

    /** Earlier releases need a start point also for a first level without a topic. */
    public boolean awaitsTopics() {
        return nodes.allSupport(Feature.FLEETS);
    }

    /** Whether a checkpoint may name the first entry of its queue. */
    public boolean hasFirstEntries() {
        return nodes.allSupport(Feature.FORMAT_5);
    }

    /** Earlier releases cut the offsets of a commit log to 50 bits. */
    public boolean hasLongLogs() {
        return nodes.allSupport(Feature.FORMAT_6);
    }

    public boolean hasReplays() {
        return nodes.allSupport(Feature.TIMETABLES);
    }
}
