// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogQuery;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogTally;
import org.apache.rocketmq.mqtt.common.internal.backlog.Count;
import org.apache.rocketmq.mqtt.common.internal.backlog.Unread;
import org.apache.rocketmq.mqtt.common.internal.backlog.UnreadQueue;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.QueuePosition;
import org.apache.rocketmq.mqtt.common.model.StartPoint;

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

    public static long sentMessages(SessionDelivery session) {
        return session.context.output.sentMessages;
    }

    public static long sentPayloadBytes(SessionDelivery session) {
        return session.context.output.sentPayloadBytes;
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

    /** The messages of its light queues that the session has yet to send. */
    public static Unread unread(SessionDelivery session) {
        return unread(session, UnaryOperator.identity());
    }

    /** @param narrow adds the rules of the outlet */
    public static Unread unread(SessionDelivery session, UnaryOperator<UnreadQueue> narrow) {
        EventLoopDelivery loop = session.context.loop;
        StartPoint known = loop.queues.recentPoint();
        Map<QueueSubscription, UnreadQueue> queues = new LinkedHashMap<>();
        session.subscriptions.forEach(each -> queues.put(each, narrow.apply(each.unread(known))));
        BacklogQuery query = new BacklogQuery(List.copyOf(queues.values()), loop.limits, false, loop.host.millis());
        BacklogTally tally = new BacklogTally(query);
        queues.forEach((subscription, unread) ->
                subscription.brokers(known).forEach(broker -> subscription.show(broker, tally.of(unread, broker))));
        return new Unread(query, tally.result(), Count.ZERO);
    }
}
