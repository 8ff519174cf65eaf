// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.QueuePosition;

/** What operators see of the delivery to a session. Event loop of the session only. */
public final class DeliveryReport {

    private DeliveryReport() {}

    /** The messages that were sent and not acknowledged, in no order. Without those that have no entry yet. */
    public static List<Delivery> inflight(SessionDelivery session) {
        return session.window.inflight().all().stream()
                .filter(each -> !InflightWindow.isUnplaced(each))
                .toList();
    }

    public static int inflightCount(SessionDelivery session) {
        return session.window.inflight().size();
    }

    public static boolean hasSharedSubscriptions(SessionDelivery session) {
        return session.shared.isActive();
    }

    /** When the messages in flight were sent, by packet id; without those that an earlier connection sent first. */
    public static Map<Integer, Long> sentAtMillis(SessionDelivery session) {
        return session.window.inflight().sentAtMillis();
    }

    public static Map<QueueName, QueuePosition> positions(SessionDelivery session) {
        Map<QueueName, QueuePosition> positions = new HashMap<>();
        session.subscriptions.forEach(each -> positions.put(each.queue, each.position()));
        return positions;
    }
}
