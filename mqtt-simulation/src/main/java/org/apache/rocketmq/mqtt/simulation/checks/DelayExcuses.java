// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.ANY;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.BROKER_FAILED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.GATEWAY_CRASHED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.GATEWAY_PAUSED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.GATEWAY_STOPPED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.META_CUT;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.PEER_CUT;
import static org.apache.rocketmq.mqtt.simulation.history.Times.SECOND;

import java.util.List;
import java.util.Optional;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Delivery;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Request;
import org.apache.rocketmq.mqtt.simulation.history.Session;
import org.apache.rocketmq.mqtt.simulation.history.Subscription;

/** When a message or a timer may be late. */
record DelayExcuses(Disturbances faults, Causes causes) {
    /** For a message that a client did not get in a time in which it was receiving. */
    Optional<Excuse> delay(Message message, Subscription subscription, Connection receiver, long from, long to) {
        return Excuse.PATH_BROKEN
                .when(faults.hitPath(receiver, from, to)
                        || causes.crashOf(receiver, to).isPresent()
                        || causes.isHalfOpen(receiver, to))
                .or(() -> Excuse.PLANNED_STOP.when(faults.hit(receiver, from, to, GATEWAY_STOPPED)))
                .or(() -> causes.brokerAway(ANY, from, to))
                .or(() -> message.origin == Message.Origin.SERVICE || subscription.type == Subscription.Type.REPLAY
                        ? causes.topicReadLate(from, to)
                        : Optional.empty())
                .or(() -> causes.boundaryUnknown(from, to))
                .or(() -> causes.addedLater(message, subscription))
                .or(() -> message.isDirect() ? Optional.empty() : Excuse.GATEWAY_AWAY.when(faults.hitCluster(from, to)))
                .or(() -> Excuse.GATEWAY_AWAY.when(
                        causes.hitPublisher(message, message.due(), from + SECOND, GATEWAY_CRASHED, GATEWAY_PAUSED)))
                .or(() -> Excuse.PEERS_APART.when(faults.hit(receiver, from, to, PEER_CUT)))
                .or(() -> Excuse.NO_METADATA.when(mayWaitForMetadata(subscription.session, receiver, from, to)))
                .or(() -> message.expirySeconds > 0 ? causes.clocks(message.sent, to) : Optional.empty());
    }

    /** Gateways without metadata do not learn where a session has resumed, and a session writes before each delivery of QoS 2. */
    private boolean mayWaitForMetadata(Session session, Connection receiver, long from, long to) {
        boolean getsQos2 = receiver.isPersistent()
                && session.subscriptions.stream()
                        .anyMatch(each -> each.type != Subscription.Type.PRIVATE
                                && (each.qos == 2 || each.changes.stream().anyMatch(change -> change.qos == 2)));
        return (getsQos2 && faults.hit(receiver, from, to, META_CUT))
                || causes.hasLostLease(receiver, from, to)
                || causes.awaitsRenewal(receiver, from, to)
                || (receiver.sessionPresent
                        && faults.during(ANY, from, to, META_CUT)
                                .anyMatch(fault -> fault.from() < receiver.accepted + SECOND));
    }

    /** For a delivery that may have left its gateway long before it arrived. */
    Optional<Excuse> heldUp(Delivery delivery) {
        return Excuse.PATH_BROKEN
                .when(faults.hitPath(delivery.connection, delivery.at, delivery.at))
                .or(() -> Excuse.CLIENT_STALLED.when(!delivery.connection.reads(delivery.at, delivery.at)));
    }

    /** For the message of a service that no gateway had read at a time. An empty one cannot be traced. */
    Optional<Excuse> unread(Message message, long time) {
        return causes.destroyed(message)
                .or(() -> Excuse.BROKER_LOST_MESSAGE.when(
                        message.empty && faults.hit(ANY, message.sent, time, BROKER_FAILED)))
                .or(() -> causes.noWorker(message.sent, message.acknowledged + Checks.PROMPT)
                        .flatMap(reason -> causes.noWorker(time - Checks.PROMPT, time)));
    }

    /** For a packet that is, or follows, a retained message whose topic has had another writer. */
    Optional<Excuse> behindOtherWriter(Request request, long until) {
        List<Message> retained = causes.history().messages.stream()
                .filter(each -> each.retain && each.sent < until)
                .toList();
        return Excuse.AWAITS_OTHER_WRITER.when(!request.isPing()
                && until - request.sent < 11 * SECOND
                && retained.stream()
                        .filter(own -> own.acknowledged > request.sent
                                && own.attempts.stream()
                                        .anyMatch(attempt -> attempt.connection() == request.connection))
                        .flatMap(own -> retained.stream().filter(other -> other.topic.equals(own.topic)))
                        .filter(other -> !other.isSentOnlyOn(request.connection))
                        .anyMatch(other -> faults.hitCluster(request.sent, until)
                                || causes.hitPublisher(other, request.sent, until, BROKER_FAILED)));
    }

    /** For a step that takes only milliseconds in a healthy cluster. */
    Optional<Excuse> slow(Connection connection, long from, long to) {
        return causes.noService(connection, true, from, to).or(() -> causes.noWorker(from, to));
    }

    /** For a shared group, a queue, a forward or a bridge, which any gateway may hold. */
    Optional<Excuse> standstill(List<Connection> members, long from, long to) {
        return lateTimer(from, to)
                .or(() -> causes.boundaryUnknown(from, to))
                .or(() -> Excuse.PEERS_APART.when(faults.hit(ANY, from, to, PEER_CUT)))
                .or(() ->
                        Excuse.PATH_BROKEN.when(members.stream().anyMatch(member -> faults.hitPath(member, from, to))));
    }

    /** For work that any gateway may have to do at a time of the wall clock. */
    Optional<Excuse> lateTimer(long from, long to) {
        return causes.clocks(from, to).or(() -> causes.noWorker(from, to));
    }
}
