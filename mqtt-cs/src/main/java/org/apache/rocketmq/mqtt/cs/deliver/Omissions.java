// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.util.List;
import java.util.Locale;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogLimits;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Omission;
import org.apache.rocketmq.mqtt.common.model.OmittedMessages;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.model.TraceStep;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Expiry;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.OutgoingMessage;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Outlet;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Receiver;
import org.jspecify.annotations.Nullable;

/** Decides which messages the receiver of a session does not get, counts them and reports them. Event loop only. */
final class Omissions {

    private final Host host;
    private final BacklogLimits limits;
    private final Outlet outlet;
    private final Receiver receiver;
    private final DeliveryMeters meters;
    private final Tracer tracer;

    Omissions(EventLoopDelivery loop, Outlet outlet, Receiver receiver) {
        this.host = loop.host;
        this.limits = loop.limits;
        this.outlet = outlet;
        this.receiver = receiver;
        this.meters = loop.meters;
        this.tracer = outlet.onlyCounts() ? Tracer.NONE : loop.tracer;
    }

    /**
     * Why a message is not to be delivered, and counts as delivered; null if it is. Counts nothing.
     *
     * @param storedAtMillis 0 for a message without a maximum age: a retained or replayed one
     * @param expiresAtMillis for this receiver, see {@link Expiry}
     * @param options those of one subscription
     */
    @Nullable
    Omission find(
            Message message, long storedAtMillis, long expiresAtMillis, Qos qos, List<SubscriptionOptions> options) {
        if (isTooOld(message, storedAtMillis)) {
            return Omission.TOO_OLD;
        }
        if (Expiry.hasPassed(expiresAtMillis, host) && !takesExpired()) { // [MQTT5-3.3.2-5]
            return Omission.EXPIRED;
        }
        if (options.get(0).excludes(message, receiver.id())) {
            return Omission.OWN;
        }
        if (!acceptsTopic(message)) {
            return Omission.DISALLOWED_TOPIC;
        }
        return outlet.accepts(message, qos, options) ? null : Omission.LARGER_THAN_ACCEPTED; // [MQTT5-3.1.2-25]
    }

    /** Like {@link #find}, and counts the omission. */
    @Nullable
    Omission check(
            Message message, long storedAtMillis, long expiresAtMillis, Qos qos, List<SubscriptionOptions> options) {
        Omission why = find(message, storedAtMillis, expiresAtMillis, qos, options);
        if (why != null) {
            count(why, 1);
        }
        return why;
    }

    void count(Omission why, long messages) {
        if (!outlet.onlyCounts()) {
            meters.count(why, messages);
        }
    }

    /** See {@link Outlet#takesExpired}. */
    boolean takesExpired() {
        return outlet.takesExpired();
    }

    boolean isTooOld(Message message, long storedAtMillis) {
        return limits.isTooOld(message.topic(), storedAtMillis, host);
    }

    /** See {@link Outlet#includes}. */
    boolean isIncluded(OutgoingMessage message) {
        return outlet.includes(message);
    }

    /** For a message that was sent before, perhaps with other rights. */
    boolean mayRepeat(Message message, Qos qos, boolean isReplayed) {
        return outlet.mayRepeat(message.topic(), qos, isReplayed);
    }

    /** Whether the receiver accepts the size of a copy for subscriptions with these options [MQTT5-3.1.2-25]. */
    boolean accepts(Message message, Qos qos, List<SubscriptionOptions> options) {
        return outlet.accepts(message, qos, options);
    }

    /** See {@link Outlet#acceptsTopic}. */
    boolean acceptsTopic(Message message) {
        return outlet.acceptsTopic(message.topic());
    }

    /** Messages of a light queue are not delivered. */
    void report(OmittedMessages messages) {
        tracer.omitted(receiver.id(), messages);
    }

    /** The receiver, a member of a group, does not take a message of the group. */
    void reportForGroup(ClientId group, OmittedMessages omitted) {
        tracer.omitted(group, omitted);
    }

    /** A message leaves the in-flight window without an acknowledgement. */
    void reportNotRepeated(Delivery delivery, Omission why) {
        if (delivery.source() instanceof Delivery.Queued queued) {
            report(OmittedMessages.single(queued.queue(), queued.broker(), queued.place(), why));
        }
    }

    /** Tells running traces that a message is not delivered. */
    void trace(Message message, Omission why) {
        if (receiver.isClient() && tracer.isActive()) {
            String reason = why.name().toLowerCase(Locale.ROOT);
            tracer.add(TraceStep.of(
                    TraceStep.Kind.NOT_SENT, receiver.id(), message.topic().value(), null, reason));
        }
    }
}
