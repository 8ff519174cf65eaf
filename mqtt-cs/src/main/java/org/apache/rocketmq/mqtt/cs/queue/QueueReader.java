// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.queue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.deliver.DeliveryReport;
import org.apache.rocketmq.mqtt.cs.deliver.QueueSubscription;
import org.apache.rocketmq.mqtt.cs.deliver.SessionDelivery;
import org.apache.rocketmq.mqtt.cs.deliver.memory.Absence;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.OutgoingMessage;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Outlet;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Receiver;
import org.apache.rocketmq.mqtt.cs.group.GroupSession;
import org.apache.rocketmq.mqtt.cs.persist.SessionWriter;

/** Reads the messages that the session of a named queue has not taken, without moving it. Event loop only. */
abstract class QueueReader implements Outlet {
    final GroupSession session;
    final QueueContent content;
    final SessionDelivery delivery;
    private final List<QueueSubscription> subscriptions = new ArrayList<>();

    /** @param window most messages that are read and not {@linkplain SessionDelivery#pubComp completed} */
    QueueReader(GroupSession session, QueueContent content, int window) {
        this.session = session;
        this.content = content;
        this.delivery = new SessionDelivery(
                session.loop.delivery(),
                session,
                this,
                Receiver.ofNamedQueue(session.name.session(), window),
                SessionWriter.NONE);
    }

    /** To be called once. */
    final void start() {
        Map<QueueName, TopicFilter> filters = new HashMap<>();
        content.definition().filters().forEach(filter -> filters.put(session.queues.queueOf(filter), filter));
        Map<QueueName, Map<String, List<Long>>> sent = new HashMap<>();
        DeliveryReport.positions(session.delivery()).forEach((queue, position) -> {
            QueueSubscription each = delivery.resume(
                    queue,
                    position.next(),
                    new Absence(session.loop.host(), session.queues, session),
                    Qos.AT_LEAST_ONCE);
            TopicFilter filter = filters.get(queue);
            if (filter != null) {
                each.grant(new Subscription(filter, Qos.AT_LEAST_ONCE));
            }
            sent.put(queue, position.early());
            subscriptions.add(each);
        });
        delivery.skipSent(new SessionState(Map.of(), Map.of(), List.of(), Map.of(), Map.of(), sent, Map.of()));
    }

    /** Completes when the messages that the gateway knows now are read, or after a short time; with whether they are. */
    final CompletionStage<Boolean> afterKnownMessages() {
        StartPoint known = session.queues.recentPoint();
        CompletableFuture<Boolean> read = new CompletableFuture<>();
        delivery.afterKnownMessages(() -> PortCall.execute(
                session.executor(),
                () -> read.complete(subscriptions.stream().allMatch(each -> each.hasPassed(known)))));
        return read;
    }

    @Override
    public final boolean includes(OutgoingMessage outgoing) {
        return content.includes(outgoing);
    }

    @Override
    public final boolean onlyCounts() {
        return true;
    }

    @Override
    public final void sendRelease(int packetId) {
        // no message has QoS 2
    }
}
