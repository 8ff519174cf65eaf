// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.forward;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.Forward;
import org.apache.rocketmq.mqtt.common.internal.ForwardTarget;
import org.apache.rocketmq.mqtt.common.internal.ForwardTarget.Item;
import org.apache.rocketmq.mqtt.common.internal.ForwardTarget.Refused;
import org.apache.rocketmq.mqtt.common.internal.Forwarding;
import org.apache.rocketmq.mqtt.common.internal.MemoryBudget;
import org.apache.rocketmq.mqtt.common.internal.MemoryBudget.Use;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.QueuePosition;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.SessionOwner;
import org.apache.rocketmq.mqtt.cs.deliver.DeliveryReport;
import org.apache.rocketmq.mqtt.cs.deliver.OutgoingMessage;
import org.apache.rocketmq.mqtt.cs.deliver.Outlet;
import org.apache.rocketmq.mqtt.cs.deliver.SessionDelivery;
import org.apache.rocketmq.mqtt.cs.group.GroupServices;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the messages of a forward while its receiver works on the last batch. One batch at a time keeps the order, and
 * batches grow with the load. Event loop only; ends with its session.
 */
final class ForwardBatches implements Outlet {
    private static final Logger LOG = LoggerFactory.getLogger(ForwardBatches.class);
    private static final int MOST_BYTES = 512 << 10;
    private static final long RETRY_MILLIS = 1_000;

    private final Forward forward;
    private final ForwardTarget target;
    private final GroupServices loop;
    private final SessionOwner owner;
    private final Meters.Counter accepted;
    private final Meters.Counter deadLetters;
    private final LogThrottle log;
    private @Nullable SessionDelivery delivery;
    private List<Item> collected = new ArrayList<>();
    private long bytes;
    private long sendingBytes;
    private List<Item> sending = List.of();
    private Map<QueueName, QueuePosition> done = Map.of();
    private long forwarded;
    private @Nullable Runnable onStopped;
    private volatile boolean isStopped;
    private boolean isClosed;

    ForwardBatches(Forward forward, ForwardTarget target, GroupServices loop, SessionOwner owner) {
        this.forward = forward;
        this.target = target;
        this.loop = loop;
        this.log = LogThrottle.everyTenSeconds(loop.host()::nanos);
        this.owner = owner;
        this.accepted = loop.ports().meters().counter("mqtt_forwarded", "result", "accepted");
        this.deadLetters = loop.ports().meters().counter("mqtt_forwarded", "result", "dead_letter");
    }

    void takeFrom(SessionDelivery source) {
        delivery = source;
    }

    private MemoryBudget budget() {
        return loop.delivery().cache().budget();
    }

    private SessionDelivery delivery() {
        return Objects.requireNonNull(delivery);
    }

    /** The positions before which the receiver has had all messages. */
    Map<QueueName, QueuePosition> done() {
        if (sending.isEmpty() && collected.isEmpty()) {
            done = DeliveryReport.positions(delivery());
        }
        return done;
    }

    @Override
    public void send(OutgoingMessage outgoing) {
        Message message = outgoing.message();
        // Any publisher can address the session.
        if (forward.filters().stream().anyMatch(filter -> filter.matches(message.topic())) || !isDirect(outgoing)) {
            Delivery.Queued source = (Delivery.Queued) outgoing.source();
            collected.add(new Item(message, source.broker(), source.place(), outgoing.storedAtMillis()));
            bytes += message.weight();
            budget().add(Use.SESSIONS, message.weight());
        }
    }

    private boolean isDirect(OutgoingMessage outgoing) {
        return ((Delivery.Queued) outgoing.source())
                .queue()
                .equals(loop.ports().queues().peerQueueOf(Forward.sessionOf(forward.name())));
    }

    @Override
    public void flush() {
        if (!sending.isEmpty() || collected.isEmpty() || isStopped) {
            return;
        }
        Map<QueueName, QueuePosition> behind = DeliveryReport.positions(delivery());
        List<Item> batch = collected;
        sending = batch;
        collected = new ArrayList<>();
        sendingBytes = bytes;
        bytes = 0;
        PortCall.call(
                owner, () -> target.send(batch, () -> !isStopped), refused -> answered(refused, behind), this::notSent);
    }

    private void answered(List<Refused> refused, Map<QueueName, QueuePosition> behind) {
        forwarded += sending.size() - refused.size();
        accepted.add(sending.size() - refused.size());
        bury(refused, 0, behind);
    }

    private void bury(List<Refused> refused, int index, Map<QueueName, QueuePosition> behind) {
        if (isClosed) {
            return;
        }
        if (index == refused.size()) {
            done = behind;
            budget().add(Use.SESSIONS, -sendingBytes);
            sendingBytes = 0;
            sending = List.of();
            proceed();
            return;
        }
        Refused letter = refused.get(index);
        if (log.isDue()) {
            LOG.warn(
                    "{} topic={} becomes a dead letter: {}",
                    forward,
                    letter.item().message().topic(),
                    letter.reason());
        }
        PortCall.call(
                owner,
                () -> loop.ports()
                        .retries()
                        .bury(Forward.sessionOf(forward.name()), letter.item().message(), letter.reason()),
                buried -> {
                    deadLetters.increment();
                    bury(refused, index + 1, behind);
                },
                fault -> {
                    if (GatewayException.of(fault).category() == Category.REFUSED) {
                        loop.ports().meters().discard("forward_dead_letter").increment();
                        LOG.error("{} drops a message that is refused as a dead letter, too", forward, fault);
                        bury(refused, index + 1, behind);
                    } else if (isStopped) {
                        notSent(fault);
                    } else {
                        Future<?> unused = loop.executor()
                                .schedule(() -> bury(refused, index, behind), RETRY_MILLIS, TimeUnit.MILLISECONDS);
                    }
                });
    }

    private void proceed() {
        if (onStopped != null) {
            onStopped.run();
        } else {
            flush();
            delivery().writabilityChanged();
        }
    }

    /** The batch stays behind the stored position. */
    private void notSent(Throwable fault) {
        if (onStopped != null) {
            onStopped.run();
        } else if (!isClosed) {
            owner.fail(fault);
        }
    }

    Forwarding.Status status() {
        List<Item> oldest = sending.isEmpty() ? collected : sending;
        return new Forwarding.Status(
                forward.name(),
                forward.version(),
                forwarded,
                delivery().backlog() + sending.size() + collected.size(),
                oldest.isEmpty() ? 0 : oldest.get(0).storedAtMillis(),
                target.problem());
    }

    /** Starts no further request, and calls back when the present one has ended. */
    void stop(Runnable then) {
        isStopped = true;
        onStopped = then;
        if (sending.isEmpty()) {
            then.run();
        }
    }

    void close() {
        isStopped = true;
        isClosed = true;
        budget().add(Use.SESSIONS, -bytes - sendingBytes);
        bytes = 0;
        sendingBytes = 0;
    }

    @Override
    public boolean isWritable() {
        return !isStopped && collected.size() < forward.batchSize() && room() > 0;
    }

    /** Both batches count, so a receiver that is down holds little more than one message while memory is short. */
    private long room() {
        return Math.min(MOST_BYTES - bytes, 2 * budget().allowance(Use.SESSIONS) - bytes - sendingBytes);
    }

    @Override
    public long writableBytes() {
        return isWritable() ? Math.max(0, room()) : 0;
    }

    @Override
    public boolean accepts(Message message, Qos qos, List<SubscriptionOptions> options) {
        return true; // the receiver decides
    }

    @Override
    public void sendRelease(int packetId) {
        throw new IllegalStateException("a forward has no messages in flight");
    }

    @Override
    public boolean mayHaveUnreadAcknowledgements() {
        return false;
    }
}
