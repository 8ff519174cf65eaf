// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.internal;

import java.util.List;
import org.apache.rocketmq.mqtt.common.model.QueueName;

/** The formats of a cluster without an earlier release. */
public class PresentFormats implements WritableFormats {
    @Override
    public boolean hasReferences() {
        return true;
    }

    @Override
    public boolean spansQueues() {
        return true;
    }

    @Override
    public boolean joinsHandlers() {
        return true;
    }

    @Override
    public boolean restoresBursts() {
        return true;
    }

    @Override
    public List<QueueName> queuesInKeyOfCopy(List<QueueName> queues) {
        return List.of();
    }

    @Override
    public boolean hasSerials() {
        return true;
    }

    @Override
    public boolean hasBuckets() {
        return true;
    }

    @Override
    public boolean hasAgreements() {
        return true;
    }
}
