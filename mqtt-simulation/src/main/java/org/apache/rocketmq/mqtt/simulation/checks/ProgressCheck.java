// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.apache.rocketmq.mqtt.simulation.checks.Checks.PROMPT;
import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;
import static org.apache.rocketmq.mqtt.simulation.history.Times.SECOND;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.History;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.history.Request;
import org.apache.rocketmq.mqtt.simulation.history.Subscription;
import org.apache.rocketmq.mqtt.simulation.history.Times;

/**
 * A shared group, an AMQP queue, a forward or a bridge does not stand still while a message waits and its members are ready. The
 * message itself may wait behind many others.
 */
record ProgressCheck(History history, Excuses excuses, Verdict verdict) {
    /** AMQP gives a silent client two heartbeats, and MQTT one and a half keep-alives. */
    private static final long UNNOTICED_KEEP_ALIVES = 2;

    void run() {
        for (List<Subscription> members : GroupCheck.groups(history)) {
            Subscription founder = members.get(0);
            for (Message message : history.messages) {
                if (message.qos > 0 && message.expirySeconds == 0 && LossCheck.follows(message, founder)) {
                    check(message, members);
                }
            }
            if (founder.session.client.protocol() == Profile.Protocol.HTTP) {
                founder.connection.requests.forEach(this::checkInbound);
            }
        }
    }

    /** {@link GroupCheck} finds a message that never arrives. */
    private void check(Message message, List<Subscription> members) {
        Subscription founder = members.get(0);
        long due = LossCheck.published(message);
        long arrived = members.stream()
                .mapToLong(member -> LossCheck.arrival(message, member))
                .min()
                .orElseThrow();
        String kind = GroupCheck.subject(founder) + "-late";
        long[] stills = LongStream.iterate(
                        due, from -> arrived != NEVER && from + PROMPT < arrived, from -> from + SECOND)
                .filter(from -> areReady(message, members, from) && standsStill(members, from))
                .toArray();
        verdict.check(
                kind,
                stills.length == 0,
                () -> excuses.causes()
                        .addedLater(message, founder)
                        .or(() -> excuses.causes().destroyed(message))
                        .or(() -> excuseForAll(message, members, stills)),
                () -> message + " was due for " + founder.filter + " at " + Times.text(due) + ", and came at "
                        + Times.text(arrived));
    }

    private Optional<Excuse> excuseForAll(Message message, List<Subscription> members, long[] stills) {
        Optional<Excuse> excuse = Optional.empty();
        for (long from : stills) {
            long to = from + PROMPT;
            List<Connection> used = connections(members)
                    .filter(each -> each.accepted < to && each.ended + Disturbances.RECOVERY > from)
                    .toList();
            excuse = excuses.forWait(from, to, LossCheck.waiting(message, used))
                    .delays()
                    .standstill(used, from, to);
            if (excuse.isEmpty()) {
                break;
            }
        }
        return excuse;
    }

    /** A member that stalls or vanishes keeps the messages that it was given. One that is away keeps those of QoS 2. */
    private boolean areReady(Message message, List<Subscription> members, long from) {
        long to = from + PROMPT;
        Predicate<Connection> isUsable =
                each -> each.isReceiving(from, to) && !excuses.causes().isHalfOpen(each, to);
        Predicate<Subscription> receives = member -> member.granted < from
                && member.until() > to
                && member.session.connections.stream().anyMatch(isUsable);
        return members.stream().anyMatch(receives)
                && members.stream()
                        .filter(member -> member.qos == 2 && member.requested < to && member.session.ended > from)
                        .allMatch(receives)
                && connections(members)
                        .noneMatch(each -> each.failedAt < to
                                || each.isStalled(message.sent, to)
                                || (each.end == Connection.End.SILENT && each.ended < to && noticed(each) > from));
    }

    /** A gateway counts the silence of an AMQP client only while its own process runs. */
    private long noticed(Connection silent) {
        long noticed = silent.ended + UNNOTICED_KEEP_ALIVES * silent.client.keepAliveSeconds() * SECOND;
        if (silent.client.protocol() != Profile.Protocol.AMQP) {
            return noticed;
        }
        return noticed
                + excuses.causes()
                        .faults()
                        .during(silent, silent.ended, noticed, Disturbance.Kind.GATEWAY_PAUSED)
                        .mapToLong(pause -> Math.max(0, pause.to() - Math.max(pause.from(), silent.ended)))
                        .sum();
    }

    private static boolean standsStill(List<Subscription> members, long from) {
        return members.stream()
                .noneMatch(member -> member.session.deliveries.stream()
                        .anyMatch(each -> each.at >= from && each.at <= from + PROMPT && member.explains(each)));
    }

    private static Stream<Connection> connections(List<Subscription> members) {
        return members.stream().flatMap(member -> member.session.connections.stream());
    }

    /** For a message of a bridge's other server, which has been acknowledged. */
    private void checkInbound(Request request) {
        long until = request.answered;
        if (until < request.connection.failedAt) {
            verdict.check(
                    "bridge-late",
                    until - request.sent <= PROMPT,
                    () -> excuses.forWait(request.sent, until, List.of())
                            .delays()
                            .standstill(List.of(), request.sent, until),
                    () -> "The other server's message of " + Times.text(request.sent) + " was acknowledged at "
                            + Times.text(until));
        }
    }
}
