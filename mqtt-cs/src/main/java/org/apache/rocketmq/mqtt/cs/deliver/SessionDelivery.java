// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import io.netty.channel.Channel;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.codec.PublishEncoder;
import org.apache.rocketmq.mqtt.cs.deliver.AckTimeouts.Fingerprint;
import org.apache.rocketmq.mqtt.cs.persist.SessionWriter;
import org.jspecify.annotations.Nullable;

/**
 * Delivers messages to one session. Keeps no messages for a client that does not read or does not acknowledge: its
 * sources stop, and continue in the order in which they stopped.
 *
 * <p>Owns the session's queue subscriptions, its retained messages to send, and its messages in flight. Event loop
 * only; ends with the session.
 */
public final class SessionDelivery {

    private static final int MESSAGES_PER_BATCH = 64;

    final EventLoopDelivery loop;
    final Channel channel;
    final @Nullable SessionWriter writer;
    final AckTimeouts ackTimeouts;
    final MessagePackets packets;
    final SessionOutput output;
    private final int maxInflight;
    final List<QueueSubscription> subscriptions = new ArrayList<>(2);
    /** The subscriptions without that to the retry queue, whose messages have delays and no order. */
    private final List<QueueSubscription> ordered = new ArrayList<>(2);

    final Overlaps<QueueSubscription> overlaps = new Overlaps<>();
    /** One for each broker that has had messages. */
    private List<QueueMerge> merges = List.of();

    private List<KnownMessagesWait> waits = List.of();
    private @Nullable Inflight inflight;
    private @Nullable RetainedSender retained;
    private @Nullable SourceScheduler sources;
    final SharedSubscriptions shared = new SharedSubscriptions();

    /** Packet ids whose PUBREC is being recorded. */
    private final Set<Integer> releasing = new HashSet<>(0);

    /** Null unless the client limits how many messages are sent again at once. */
    private @Nullable InflightResender resender;

    private boolean resending;
    private boolean scheduled;
    private boolean closed;

    /** For a client of MQTT 3.x. */
    public SessionDelivery(EventLoopDelivery loop, Channel channel, ClientId client, @Nullable SessionWriter writer) {
        this(loop, channel, client, writer, null, false, loop.settings.maxInflight());
    }

    /**
     * @param channel on this event loop
     * @param writer null if the session is not stored
     * @param encoder for a client of MQTT 5.0; null for MQTT 3.x
     * @param bridge whether the client of MQTT 3.x is a bridge from another server
     * @param receiveMaximum how many messages of QoS 1 and 2 the client accepts before it acknowledges the first
     */
    public SessionDelivery(
            EventLoopDelivery loop,
            Channel channel,
            ClientId client,
            @Nullable SessionWriter writer,
            @Nullable PublishEncoder encoder,
            boolean bridge,
            int receiveMaximum) {
        this(
                loop,
                channel,
                client,
                writer,
                new ClientPackets(loop, channel, client, encoder, bridge),
                Math.min(loop.settings.maxInflight(), receiveMaximum));
    }

    /**
     * For the session of a shared group. Writes {@link GroupMessage}s to the channel.
     *
     * @param channel has a handler for the messages, and is not writable while no member can take one
     * @param maxInflight most messages that members have not answered
     */
    public static SessionDelivery ofGroup(
            EventLoopDelivery loop, Channel channel, Claim group, SessionWriter writer, int maxInflight) {
        return new SessionDelivery(
                loop, channel, group.client(), writer, new GroupPackets(group, loop.meters), maxInflight);
    }

    private SessionDelivery(
            EventLoopDelivery loop,
            Channel channel,
            ClientId client,
            @Nullable SessionWriter writer,
            MessagePackets packets,
            int maxInflight) {
        this.ackTimeouts = new AckTimeouts(this, client);
        this.loop = loop;
        this.channel = channel;
        this.writer = writer;
        this.packets = packets;
        this.output = new SessionOutput(channel, writer);
        this.maxInflight = maxInflight;
    }

    /**
     * Sends the messages again that were in flight when the client's last connection ended. New messages wait.
     *
     * @param deliveries in the order in which they were first sent
     */
    public void resume(List<Delivery> deliveries) {
        if (deliveries.isEmpty()) {
            return;
        }
        resending = true;
        ackTimeouts.start();
        deliveries.forEach(inflight()::restore);
        boolean isLimited = packets.areMqtt5();
        InflightResender started = new InflightResender(this, isLimited ? maxInflight : Integer.MAX_VALUE);
        resender = isLimited ? started : null;
        started.start(deliveries, () -> {
            resending = false;
            schedule();
        });
    }

    /** The resumed subscriptions skip the messages that earlier connections were sent beyond their positions. */
    public void skipSent(SessionState state) {
        for (QueueSubscription subscription : ordered) {
            state.sentAhead(subscription.queue)
                    .forEach((broker, sent) -> sent.forEach(subscription.at(broker)::sentAlready));
        }
    }

    /** Continues to read the client's retry queue. */
    public void resumeRetries(StartPoint from, Absence absence) {
        ackTimeouts.resume(from, absence);
    }

    /** The broker has deleted a message in flight, so it cannot be sent again. */
    void expired(Delivery delivery) {
        loop.meters.expiredAtBroker.increment();
        packets.notRepeated(delivery);
        inflight().remove(delivery.packetId());
        completed(delivery.packetId());
    }

    boolean isClosed() {
        return closed;
    }

    /** How many messages are in the light queues behind the last ones that were read. */
    public long backlog() {
        return subscriptions.stream().mapToLong(QueueSubscription::backlog).sum();
    }

    /** Delivers the messages of a queue from a start point on. */
    public QueueSubscription subscribe(QueueName queue, StartPoint from, Qos granted) {
        return resume(queue, from, null, granted);
    }

    /**
     * Continues the subscription of a resumed session.
     *
     * @param from where the last connection ended
     * @param absence its messages of QoS 0 are not delivered; null for a new subscription
     */
    public QueueSubscription resume(QueueName queue, StartPoint from, @Nullable Absence absence, Qos granted) {
        QueueSubscription subscription = new QueueSubscription(this, queue, from, absence, granted);
        subscriptions.add(subscription);
        ordered.add(subscription);
        for (QueueMerge merge : merges) {
            subscription.at(merge.broker);
        }
        loop.attach(subscription);
        return subscription;
    }

    QueueSubscription subscribeToRetries(QueueName queue, StartPoint from, @Nullable Absence absence) {
        QueueSubscription subscription = new QueueSubscription(this, queue, from, absence, Qos.AT_LEAST_ONCE);
        subscription.isOrdered = false;
        subscriptions.add(subscription);
        loop.attach(subscription);
        return subscription;
    }

    /** Ends a subscription. Its messages in flight stay in flight [MQTT-3.10.4-3]. */
    public void unsubscribe(QueueSubscription subscription) {
        if (subscriptions.remove(subscription)) {
            loop.detach(subscription);
            subscription.close();
            ordered.remove(subscription);
            if (subscription.filter != null) {
                overlaps.remove(subscription.filter, subscription);
            }
            qosChanged();
            if (retained != null) {
                retained.stop(subscription);
            }
            mergeAgain();
        }
    }

    QueueMerge mergeOf(QueueSubscription subscription, String broker) {
        if (!subscription.isOrdered) {
            return new QueueMerge(this, broker);
        }
        for (QueueMerge merge : merges) {
            if (merge.broker.equals(broker)) {
                return merge;
            }
        }
        QueueMerge merge = new QueueMerge(this, broker);
        merges = Stream.concat(merges.stream(), Stream.of(merge)).toList();
        for (QueueSubscription other : ordered) {
            if (other != subscription) {
                other.at(broker);
            }
        }
        return merge;
    }

    void qosChanged() {
        merges.forEach(QueueMerge::qosChanged);
    }

    /** Messages may have waited for a queue that turns out to have none. */
    void mergeAgain() {
        merges.forEach(this::ready);
        if (!waits.isEmpty()) {
            PortCall.execute(loop.executor, () -> PortCall.run(this::endWaits, channel));
        }
    }

    /**
     * The other subscriptions that get a message, if the client is sent one copy for all of them [MQTT-3.3.5-1]. A client
     * of MQTT 5.0 gets a copy with the options of each, unless the settings say otherwise.
     *
     * @param position log position of the message; {@link Long#MAX_VALUE} to ignore where the subscriptions start
     */
    List<QueueSubscription> overlapping(QueueSubscription subscription, Message message, long position, String broker) {
        if (subscription.filter == null || !packets.mergesOverlaps()) {
            return List.of();
        }
        List<QueueSubscription> others = overlaps.others(subscription.filter, message.topic());
        if (!others.isEmpty()) {
            others.removeIf(other -> position < other.from.at(broker) || packets.isOwn(message, other.options));
        }
        return others.isEmpty() || packets.acceptsMerged(message, subscription.optionsWith(others))
                ? others
                : List.of();
    }

    /**
     * Runs a task when the messages that the gateway knows now are sent, or the client takes no further ones, or after a
     * short time. It does not run if the session ends before.
     */
    public void afterKnownMessages(Runnable task) {
        KnownMessagesWait wait = new KnownMessagesWait(loop.queues.recentPoint(), task);
        if (isOver(wait)) {
            task.run();
        } else if (!closed) {
            waits = Stream.concat(waits.stream().filter(each -> !each.isOver()), Stream.of(wait))
                    .toList();
            wait.start(loop, channel);
        }
    }

    /** Whether retained messages of an answered SUBSCRIBE are not sent yet. */
    public boolean hasRetainedToSend() {
        return retained != null && retained.hasQueries();
    }

    private boolean isOver(KnownMessagesWait wait) {
        boolean isSent = !output.isWaiting() && !hasRetainedToSend() && wait.isReached(ordered);
        return !closed && (isSent || windowRoom() == 0 || !channel.isWritable());
    }

    private void endWaits() {
        if (!waits.isEmpty()) {
            waits.stream().filter(this::isOver).toList().forEach(KnownMessagesWait::end);
            waits = waits.stream().filter(each -> !each.isOver()).toList();
        }
    }

    /** Gets a share of a group's messages. {@link SharedGroup} must then give them to the result. */
    public SharedSubscription share(SharedGroup group, Subscription wanted) {
        return shared.add(new SharedSubscription(this, group, maxInflight, wanted));
    }

    /** Prepares to read the retained messages for one SUBSCRIBE, whose start points are known. */
    public RetainedSender.Prefetch prefetchRetained(RetainedStore store) {
        if (retained == null) {
            retained = new RetainedSender(this);
        }
        return retained.new Prefetch(store);
    }

    public void close() {
        assert loop.executor.inEventLoop();
        closed = true;
        for (QueueSubscription subscription : subscriptions) {
            loop.detach(subscription);
            subscription.close();
        }
        subscriptions.clear();
        ordered.clear();
        merges.forEach(QueueMerge::close);
        waits.forEach(KnownMessagesWait::cancel);
        shared.close();
        sources = null;
        ackTimeouts.close();
        output.close();
        if (retained != null) {
            retained.close();
        }
        if (inflight != null) {
            inflight.clear();
        }
    }

    /** The message that an acknowledgement with this packet id must match; null if there is none. */
    public @Nullable Delivery inFlight(int packetId) {
        return inflight == null ? null : inflight.get(packetId);
    }

    /** The caller has checked that an acknowledgement matches {@link #inFlight}. */
    public void pubAck(int packetId) {
        Fingerprint moved = inflight == null ? null : inflight.removeMoved(packetId);
        if (moved != null) {
            loop.meters.lateAcks.increment();
            ackTimeouts.acknowledgedLate(moved);
            return;
        }
        pubComp(packetId);
    }

    /**
     * Handles a PUBREC. An unexpected one is answered too.
     *
     * @param sendPubRel called when the PUBREC is stored, so that the message will not be sent again
     */
    public void pubRec(int packetId, Runnable sendPubRel) {
        boolean expected = inflight != null && inflight.release(packetId);
        if (!expected) {
            loop.meters.unexpectedAcks.increment();
        }
        if (!expected || writer == null) {
            sendPubRel.run();
        } else if (releasing.add(packetId)) { // a repeated PUBREC gets the answer to the first
            writer.add(new SessionChange.Released(packetId));
            writer.flush(() -> {
                releasing.remove(packetId);
                sendPubRel.run();
            });
        }
    }

    /** Also for a PUBREC that refuses the message, which ends the exchange [MQTT5-4.3.3-4]. */
    public void pubComp(int packetId) {
        if (inflight != null && inflight.acknowledge(packetId)) {
            completed(packetId);
        } else {
            loop.meters.unexpectedAcks.increment();
        }
    }

    /** A message is no longer in flight. */
    void completed(int packetId) {
        boolean isOfGroup = shared.completed(packetId);
        if (writer != null && !isOfGroup) {
            writer.add(new SessionChange.Completed(packetId));
        }
        shared.proceed();
        if (resender != null) {
            resender.windowMoved();
        }
        windowMoved();
    }

    /** The in-flight window has room again. */
    void windowMoved() {
        if (sources != null && sources.windowMoved()) {
            schedule();
        }
    }

    public void writabilityChanged() {
        if (sources != null) {
            schedule();
        }
    }

    /** A source may have messages to deliver. */
    void ready(MessageSource source) {
        if (closed) {
            return;
        }
        if (sources == null) {
            sources = new SourceScheduler(loop.meters.windowsFull);
        }
        if (sources.add(source)) {
            schedule();
        }
    }

    private void schedule() {
        if (!scheduled && canDeliver()) {
            scheduled = true;
            loop.scheduler.add(this);
        }
    }

    private boolean canDeliver() {
        return sources != null
                && !resending
                && !output.isWaiting()
                && channel.isWritable()
                && sources.hasNext(windowRoom() > 0);
    }

    /** Called by the {@link SessionScheduler}. @return how many messages were delivered */
    int deliverBatch() {
        scheduled = false;
        if (resending || output.isWaiting()) {
            return 0; // the end of either schedules the session again
        }
        int left = MESSAGES_PER_BATCH;
        while (left > 0 && output.isWritable() && sources != null) { // null as soon as the session has ended
            MessageSource next = sources.next(windowRoom() > 0);
            if (next == null) {
                break;
            }
            left -= next.deliver(left);
            if (sources != null) {
                sources.reschedule(next);
            }
        }
        int delivered = MESSAGES_PER_BATCH - left;
        output.record(this::afterOutput);
        if (delivered > 0) {
            channel.flush();
        }
        afterOutput();
        return delivered;
    }

    private void afterOutput() {
        schedule();
        endWaits();
    }

    /** Whether a message may be sent that must stay in memory until it is acknowledged. */
    boolean hasMemoryFor(Message message) {
        return inflight == null || inflight.hasMemoryFor(message);
    }

    /** How many more messages of QoS 1 or 2 may be sent. */
    int windowRoom() {
        return inflight == null ? maxInflight : inflight.room(resender == null ? 0 : resender.unsent());
    }

    /** Delivers a message of a light queue. */
    void deliver(StoredMessage stored, Qos qos, QueueDelivery source, List<QueueSubscription> others) {
        Message message = stored.message();
        int packetId = qos == Qos.AT_MOST_ONCE ? 0 : addInflight(qos, source.sourceOf(stored));
        progressed(source);
        write(message, qos, packets.live(stored, qos, packetId, source, others));
    }

    void progressed(QueueDelivery source) {
        if (writer != null) {
            writer.progressed(source);
        }
    }

    /** Delivers a retained message to a new subscription. */
    void deliver(Message message, Qos qos, SubscriptionOptions options) {
        int packetId = qos == Qos.AT_MOST_ONCE ? 0 : addInflight(qos, new Delivery.Held(message));
        loop.meters.retainedDelivered.increment();
        write(message, qos, packets.retained(message, qos, packetId, options));
    }

    /** @return the packet id */
    private int addInflight(Qos qos, Delivery.Source source) {
        Delivery delivery = inflight().add(qos, source, loop.scheduler.nowMillis());
        ackTimeouts.start();
        if (writer != null) {
            writer.add(new SessionChange.Sent(delivery));
        }
        return delivery.packetId();
    }

    void write(Message message, Qos qos, Supplier<?> packet) {
        packets.countSent(qos);
        output.write(qos, message.weight(), packet);
    }

    Inflight inflight() {
        if (inflight == null) {
            inflight = new Inflight(maxInflight, loop.meters.inflight);
        }
        return inflight;
    }
}
