// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.Host;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.deliver.Absence;
import org.apache.rocketmq.mqtt.cs.deliver.DeliveryReport;
import org.apache.rocketmq.mqtt.cs.deliver.Expiry;
import org.apache.rocketmq.mqtt.cs.deliver.OutgoingMessage;
import org.apache.rocketmq.mqtt.cs.deliver.Outlet;
import org.apache.rocketmq.mqtt.cs.deliver.QueueSubscription;
import org.apache.rocketmq.mqtt.cs.deliver.Receiver;
import org.apache.rocketmq.mqtt.cs.deliver.SessionDelivery;
import org.apache.rocketmq.mqtt.cs.persist.SessionWriter;

/**
 * Counts the messages of a named queue by reading them without moving it, because offsets would count a message of two
 * bindings twice. Beyond its limits, it estimates by offsets, which is too low for bursts. Used once, on the event loop.
 */
final class QueueCounter implements Outlet {
    private static final int MOST_MESSAGES = 10_000;
    private static final long MOST_BYTES = 4 << 20;

    private final Host host;
    private final QueueContent content;
    private long messages;
    private long bytes;

    /** @param isComplete whether all known messages were read */
    record Total(long messages, boolean isComplete) {}

    QueueCounter(Host host, QueueContent content) {
        this.host = host;
        this.content = content;
    }

    /** Counts the messages behind the positions of a session. Completes on the event loop. */
    CompletionStage<Total> count(GroupSession session) {
        SessionDelivery reader = new SessionDelivery(
                session.loop.delivery(),
                session,
                this,
                Receiver.ofNamedQueue(session.name.session(), MOST_MESSAGES),
                SessionWriter.NONE);
        Map<QueueName, TopicFilter> filters = new HashMap<>();
        content.definition().filters().forEach(filter -> filters.put(session.queues.queueOf(filter), filter));
        Map<QueueName, Map<String, List<Long>>> sent = new HashMap<>();
        List<QueueSubscription> read = new ArrayList<>();
        DeliveryReport.positions(session.delivery()).forEach((queue, position) -> {
            QueueSubscription each = reader.resume(
                    queue,
                    position.next(),
                    new Absence(session.loop.host(), session.queues, session),
                    Qos.AT_LEAST_ONCE);
            TopicFilter filter = filters.get(queue);
            if (filter != null) {
                each.grant(new Subscription(filter, Qos.AT_LEAST_ONCE));
            }
            sent.put(queue, position.early());
            read.add(each);
        });
        reader.skipSent(new SessionState(Map.of(), Map.of(), List.of(), Map.of(), Map.of(), sent, Map.of()));
        StartPoint known = session.queues.recentPoint();
        CompletableFuture<Total> total = new CompletableFuture<>();
        reader.afterKnownMessages(() -> PortCall.execute(session.executor(), () -> {
            boolean isComplete = read.stream().allMatch(each -> each.hasPassed(known));
            long rest = isComplete ? 0 : reader.backlog();
            reader.close();
            total.complete(new Total(messages + rest, isComplete));
        }));
        return total;
    }

    @Override
    public void send(OutgoingMessage outgoing) {
        bytes += outgoing.message().weight();
        if (content.includes(outgoing) && !Expiry.hasPassed(content.expiryOf(outgoing), host)) {
            messages++;
        }
    }

    @Override
    public boolean includes(OutgoingMessage outgoing) {
        return content.includes(outgoing);
    }

    @Override
    public boolean onlyCounts() {
        return true;
    }

    @Override
    public void sendRelease(int packetId) {
        // no message has QoS 2
    }

    @Override
    public void flush() {
        // nothing is kept
    }

    @Override
    public boolean isWritable() {
        return bytes < MOST_BYTES;
    }

    @Override
    public long writableBytes() {
        return Math.max(0, MOST_BYTES - bytes);
    }

    @Override
    public boolean accepts(Message message, Qos qos, List<SubscriptionOptions> options) {
        return true;
    }

    @Override
    public boolean mayHaveUnreadAcknowledgements() {
        return false;
    }
}
