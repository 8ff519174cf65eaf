// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.apache.rocketmq.mqtt.simulation.checks.Causes.silence;
import static org.apache.rocketmq.mqtt.simulation.checks.Causes.storedBy;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.GATEWAY_CRASHED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.GATEWAY_ENDED;
import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;
import static org.apache.rocketmq.mqtt.simulation.history.Times.SECOND;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Delivery;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Subscription;

/** When a message may be missing. */
record LossExcuses(Limits limits, Disturbances faults, Causes causes) {
    Optional<Excuse> loss(Message message, Subscription subscription) {
        long from = message.due();
        long to = storedBy(message);
        return causes.destroyed(message)
                .or(() -> Excuse.BROKER_LOST_ENTRY.when(message.entryDestroyed != NEVER
                        && ((message.qos == 0 && message.isDirect()) || lacksRestorer(message))))
                .or(() -> unfinished(message))
                .or(() -> Excuse.SUPERSEDED.when(mayBeSuperseded(message)))
                .or(() -> Excuse.WILL_REPLACED.when(causes.mayBeReplaced(message)
                        && causes.noWorker(message.firstStored(), to).isPresent()))
                .or(() -> Excuse.LEASE_LOST.when(mayBeEarlierWill(message, subscription)))
                .or(() -> Excuse.ISOLATED.when(!subscription.connection.isPersistent()
                        && subscription.type != Subscription.Type.SHARED
                        && subscription.session.ended != NEVER
                        && causes.hasLostLease(subscription.connection, from, to)
                        && causes.mayBeIsolated(subscription.connection.gateway, from, to)));
    }

    /** Between brokers, clocks decide. Within one, a service's messages have their order, and all are delivered. */
    private boolean mayBeSuperseded(Message message) {
        return message.origin == Message.Origin.SERVICE
                && message.retain
                && message.writes.size() <= 1
                && causes.history().messages.stream()
                        .filter(other -> other != message && other.retain && other.topic.equals(message.topic))
                        .filter(other ->
                                other.origin != Message.Origin.SERVICE || !other.brokers.equals(message.brokers))
                        .anyMatch(other -> !isCertainlyEarlier(other, message) && mayBeUnread(message, other.sent));
    }

    /** A message that a gateway has read is delivered, and no later one can supersede it. */
    private boolean mayBeUnread(Message ofService, long time) {
        long readBy = Math.max(ofService.due(), ofService.acknowledged) + Checks.PROMPT;
        return time <= readBy
                || (causes.noWorker(ofService.due(), readBy).isPresent()
                        && causes.noWorker(time - Checks.PROMPT, time).isPresent());
    }

    /** Each attempt of a client retains its message again. Clocks count in whole milliseconds. */
    private boolean isCertainlyEarlier(Message other, Message message) {
        long before = message.sent - SECOND / 100;
        return LossCheck.published(other) < before
                && other.attempts.stream().allMatch(attempt -> attempt.at() < before)
                && other.writes.stream().allMatch(written -> written < before)
                && causes.clocks(0, message.due()).isEmpty();
    }

    /** After a power loss, only the gateway that has stored an entry restores it. Any reader of a service's topic does. */
    private boolean lacksRestorer(Message message) {
        long to = message.lastEntryDestroyed;
        return message.origin != Message.Origin.SERVICE
                && faults.hit(Disturbance.ANY, message.due(), to, Disturbance.Kind.BROKER_LOST_POWER)
                && causes.hitPublisher(message, message.due(), to + Causes.RESTORE_TIME, GATEWAY_CRASHED, GATEWAY_ENDED)
                && causes.lacksSpare(message, to);
    }

    /** Without an acknowledgement, only a delivery from a light queue shows that a message was stored completely. */
    private Optional<Excuse> unfinished(Message message) {
        return message.qos == 0
                        && message.isDirect()
                        && message.deliveries.stream()
                                .allMatch(delivery -> Objects.requireNonNull(delivery.connection.session)
                                        .hasReplay())
                ? causes.noService(message.attempts.get(0).connection(), true, message.sent, storedBy(message))
                : Optional.empty();
    }

    /** A will is due at the end of its gateway's lease, even if the client still gets answers there. */
    private boolean mayBeEarlierWill(Message message, Subscription subscription) {
        return message.origin == Message.Origin.WILL
                && causes.hasLostLease(
                        message.attempts.get(0).connection(), subscription.granted, subscription.granted);
    }

    /** For an unacknowledged message that reached its gateway. After a takeover, only the next connection may store some. */
    Optional<Excuse> ignored(Message message, Connection connection) {
        boolean needsClaim = connection.isPersistent()
                && (message.qos == 2
                        || (message.qos == 1 && (message.retain || followsUnstoredQos2(message, connection))));
        return causes.noService(connection, true, message.sent, message.sent + Checks.PROMPT)
                .or(() -> Excuse.WITHDRAWN.when(needsClaim && connection.mayBeOvertaken()));
    }

    private boolean followsUnstoredQos2(Message message, Connection connection) {
        return causes.history().messages.stream()
                .anyMatch(earlier -> earlier.qos == 2
                        && earlier.isDirect()
                        && earlier.attempts.stream().anyMatch(attempt -> attempt.connection() == connection)
                        && earlier.sent < message.sent
                        && earlier.stored.isEmpty());
    }

    /** No later packet waits for a message of QoS 0 that was refused. Its client does not learn of that. */
    Optional<Excuse> refused(Message message, long by) {
        return Excuse.INDEX_STALLED.when(message.qos == 0 && causes.standsStill(message.sent, by));
    }

    /** For an acknowledged message that no master has. */
    Optional<Excuse> notStored(Message message) {
        return limits.keepsAcknowledged() ? Optional.empty() : causes.destroyed(message);
    }

    /** For a message in flight that the next connection did not get. */
    Optional<Excuse> notResent(Message message) {
        return Excuse.BROKER_LOST_MESSAGE
                .when(message.destroyed && causes.lacksSpare(message, message.lastDestroyed))
                .or(() -> Excuse.BROKER_LOST_ENTRY.when(
                        message.entryDestroyed != NEVER && causes.lacksSpare(message, message.lastEntryDestroyed)));
    }

    /** A message of QoS 2 ends with the session of the member to which it was sent. */
    Optional<Excuse> groupLoss(Message message, List<Subscription> members) {
        return loss(message, members.get(0))
                .or(() -> Excuse.MEMBER_SESSION_ENDED.when(message.qos == 2
                        && members.stream()
                                .anyMatch(member -> member.qos == 2
                                        && member.session.ended != NEVER
                                        && member.session.ended + silence(member.connection) + causes.lease()
                                                > message.due())));
    }

    /** An acknowledgement that only a failed gateway knew is lost with a session that does not get the message again. */
    Optional<Excuse> lostReceipt(Delivery delivery) {
        return causes.destroyed(delivery.message)
                .or(() -> Excuse.GATEWAY_AWAY.when(Objects.requireNonNull(delivery.connection.session).ended != NEVER
                        && faults.hitLease(delivery.connection.gateway, delivery.at, delivery.acknowledged + SECOND)));
    }
}
