// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.jspecify.annotations.Nullable;

/** Counts the messages of a burst while it is put together. Not thread-safe. */
final class BurstSize {

    private static final long MOST_BYTES = 256 << 10;

    /** A full burst of these fits. */
    static final long MOST_BYTES_OF_SMALL_MESSAGE = MOST_BYTES / Reference.MOST;

    private final Set<QueueName> queues = new HashSet<>();
    private int messages;
    private int nameBytes;
    private long bytes;
    /** One reference serves only one namespace. */
    private @Nullable Tenant tenant;

    boolean addAll(List<Publication> publications) {
        for (Publication each : publications) {
            if (!add(each)) {
                return false;
            }
        }
        return true;
    }

    /** Counts a message, and returns whether all counted ones fit one burst. */
    boolean add(Publication publication) {
        for (QueueName queue : publication.queues()) {
            nameBytes += queues.add(queue) ? queue.value().length() + 1 : 0;
        }
        bytes += publication.weight();
        messages++;
        Tenant own = Tenant.of(publication.message().topic());
        tenant = tenant == null ? own : tenant;
        return own.equals(tenant)
                && messages <= Reference.MOST
                && bytes <= MOST_BYTES
                && DispatchLists.fit(queues.size(), nameBytes);
    }
}
