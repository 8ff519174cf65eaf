// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.internal;

import java.util.List;
import org.apache.rocketmq.mqtt.common.model.QueueName;

/** What a gateway may write. The defaults are the present format; {@code ds.compat} has the answers during an upgrade. Any thread. */
public interface Formats {
    Formats PRESENT = new Formats() {};

    /** Whether a light queue may get a reference in place of a message. */
    default boolean hasReferences() {
        return true;
    }

    /** Whether messages of services may be stored as a burst, and a reference may name several consume queues. */
    default boolean spansQueues() {
        return true;
    }

    /** Whether one reference may have messages of services both for clients and for filters. */
    default boolean joinsHandlers() {
        return true;
    }

    /** Whether the id of a burst names its gateway, so that another one can restore its reference. */
    default boolean restoresBursts() {
        return true;
    }

    /** Those of its queues that the key of a copy names, if the copy replaces a reference. */
    default List<QueueName> queuesInKeyOfCopy(List<QueueName> queues) {
        return List.of();
    }

    /** Whether a message of QoS 2 gets a serial. */
    default boolean hasSerials() {
        return true;
    }

    default boolean hasBuckets() {
        return true;
    }

    /** Whether each gateway enters the lists in the metadata by which gateways agree on buckets and on the layout. */
    default boolean hasAgreements() {
        return true;
    }
}
