// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.internal;

import java.util.List;
import org.apache.rocketmq.mqtt.common.model.QueueName;

/** What a gateway may write. {@code ds.compat} has the answers. Any thread. */
public interface WritableFormats {
    /** Whether a light queue may get a reference in place of a message. */
    boolean hasReferences();

    /** Whether messages of services may be stored as a burst, and a reference may name several consume queues. */
    boolean spansQueues();

    /** Whether one reference may have messages of services both for clients and for filters. */
    boolean joinsHandlers();

    /** Whether the id of a burst names its gateway, so that another one can restore its reference. */
    boolean restoresBursts();

    /** Those of its queues that the key of a copy names, if the copy replaces a reference. */
    List<QueueName> queuesInKeyOfCopy(List<QueueName> queues);

    /** Whether a message of QoS 2 gets a serial. */
    boolean hasSerials();

    boolean hasBuckets();

    /** Whether each gateway enters the lists in the metadata by which gateways agree on buckets and on the layout. */
    boolean hasAgreements();
}
