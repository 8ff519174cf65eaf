// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal;

import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.port.Nodes.Node;

/**
 * The gateways that were still sending messages of QoS 2 when a connection of a stored session ended. They are stored like
 * a {@link RetainedPosition}.
 *
 * @param incarnations by the name of the gateway
 */
public record UnfinishedSends(Map<String, Long> incarnations) {

    public static final UnfinishedSends NONE = new UnfinishedSends(Map.of());
    public static final QueueName NAME = new QueueName("$unfinished-sends");
    public static final SessionChange REMOVAL = RetainedPosition.removal(NAME);

    /** Earlier releases may add the names of brokers to the position. */
    private static final String PREFIX = "#";

    public static UnfinishedSends in(SessionState state) {
        Map<String, Long> incarnations = new LinkedHashMap<>();
        state.positions().getOrDefault(NAME, StartPoint.EARLIEST).marks().forEach((key, incarnation) -> {
            if (key.startsWith(PREFIX)) {
                incarnations.put(key.substring(PREFIX.length()), incarnation);
            }
        });
        return incarnations.isEmpty() ? NONE : new UnfinishedSends(incarnations);
    }

    public static boolean isAddedBy(SessionChange change) {
        return change instanceof SessionChange.Moved moved && moved.queue().equals(NAME);
    }

    public static SessionChange at(Node node) {
        return new SessionChange.Moved(NAME, PREFIX + node.name(), node.incarnation());
    }
}
