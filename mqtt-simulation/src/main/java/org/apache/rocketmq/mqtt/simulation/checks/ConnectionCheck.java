// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.STEPPED_BACK;
import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;
import static org.apache.rocketmq.mqtt.simulation.history.Times.SECOND;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.History;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.history.Request;
import org.apache.rocketmq.mqtt.simulation.history.Times;

/** Clients connect, stay connected, get answers and keep their sessions. Each has one connection. */
record ConnectionCheck(History history, Excuses excuses, Verdict verdict) {
    void run() {
        history.protocolErrors.forEach(error -> verdict.check("protocol-error", false, () -> error));
        Map<String, Connection> previous = new HashMap<>();
        for (Connection connection : history.connections) {
            verdict.check(
                    "connection-lost",
                    connection.end != Connection.End.LOST,
                    () -> excuses.forLoss(connection)
                            .connections()
                            .lostConnection(connection)
                            .or(() -> excuses.connections().lateConnect(connection)),
                    () -> connection + " ended at " + Times.text(connection.ended) + ": " + connection.reason);
            if (connection.next == null) {
                verdict.await(
                        "not-connected",
                        connection.accepted != NEVER && connection.end == null,
                        Optional::empty,
                        () -> connection + " is not connected after the faults");
            }
            requests(connection);
            Connection older = connection.accepted == NEVER ? null : previous.put(connection.client.name(), connection);
            if (older != null && connection.client.isMqtt()) {
                takeover(older, connection);
                session(older, connection);
            }
        }
        excuses.causes().faults().all().stream()
                .filter(fault -> fault.kind() == STEPPED_BACK)
                .forEach(this::movedOnce);
    }

    /** A link that comes and goes moves clients at most once a minute. A gateway accepts none while it sends them away. */
    private void movedOnce(Disturbance stepBack) {
        List<Connection> moved = history.connections.stream()
                .filter(each -> each.end == Connection.End.LOST
                        && each.gateway == stepBack.gateway()
                        && each.accepted != NEVER
                        && each.ended > stepBack.from()
                        && each.ended < stepBack.from() + Takeovers.BETWEEN_MOVES
                        && excuses.connections().isSentAway(each))
                .toList();
        long first = moved.stream().mapToLong(each -> each.ended).min().orElse(NEVER);
        for (Connection connection : moved) {
            verdict.check(
                    "moved-again",
                    connection.accepted < first,
                    () -> excuses.connections().restarted(connection.gateway, first, connection.ended),
                    () -> connection + " was sent away at " + Times.text(connection.ended)
                            + ", although clients had moved at " + Times.text(first));
        }
    }

    private void requests(Connection connection) {
        for (Request request : connection.requests) {
            long until = Math.min(request.answered, Math.min(connection.ended, history.now()));
            if (connection.end == null && !request.isPing()) {
                verdict.await(
                        "unanswered",
                        request.answered != NEVER,
                        Optional::empty,
                        () -> "The " + request + " has no answer");
            }
            Supplier<Excuses> left = () -> excuses.forWait(request.sent, until, List.of(connection));
            Supplier<Optional<Excuse>> excuse = () -> left.get().connections().noAnswer(request, until);
            verdict.check("refused", !request.refused, excuse, () -> "The " + request + " was refused");
            verdict.check(
                    "answer-late",
                    until - request.sent <= (request.isPing() ? SECOND : Checks.PROMPT),
                    () -> excuse.get().or(() -> left.get().delays().behindOtherWriter(request, until)),
                    () -> "The " + request + " waited until " + Times.text(until));
            if (request.packet.equals("PUBLISH")
                    && request.sent > connection.accepted
                    && until - request.sent <= Checks.PROMPT) {
                verdict.check(
                        "publish-late",
                        until - request.sent < SECOND + excuses.causes().pauseForBoundary(request.sent, until),
                        () -> left.get().delays().slow(connection, request.sent, until),
                        () -> "The " + request + " waited until " + Times.text(until) + " in a healthy cluster");
            }
        }
    }

    private void takeover(Connection older, Connection newer) {
        if (older.end == Connection.End.REPLACED) {
            verdict.check(
                    "two-connections",
                    older.heard < newer.accepted + SECOND || older.heard > newer.ended,
                    () -> excuses.connections().secondConnection(older),
                    () -> older + " still worked at " + Times.text(older.heard) + ", although " + newer
                            + " was accepted at " + Times.text(newer.accepted));
        }
    }

    private void session(Connection older, Connection newer) {
        long lifetime = newer.client.sessionSeconds() * SECOND;
        if (newer.cleanStart) {
            verdict.check(
                    "session-kept",
                    !newer.sessionPresent,
                    () -> newer + " found a session although it asked for a clean one");
        } else if (!older.isPersistent() || older.endsSession) {
            // A failed attempt can leave a new session.
            if (older.next == newer && !(older.endsSession && older.mayBeOvertaken() && older.gotDisconnect)) {
                verdict.check(
                        "session-kept",
                        !newer.sessionPresent,
                        () -> older.endsSession
                                ? excuses.connections().endUnseen(older)
                                : excuses.connections().lateConnect(older),
                        () -> newer + " found a session that had ended with its connection");
            }
        } else if (newer.accepted < older.heard + lifetime - SECOND) {
            verdict.check(
                    "session-lost",
                    newer.sessionPresent,
                    () -> newer.client.sessionSeconds() == Profile.LASTING
                            ? Optional.empty()
                            : excuses.connections()
                                    .endUnseen(older)
                                    .or(() -> excuses.causes().clocks(older.heard, newer.accepted)),
                    () -> newer + " did not find its session");
        } else if (older.next == newer
                && newer.opened
                        > older.ended
                                + (older.end == Connection.End.SILENT ? Causes.silence(older) : 0)
                                + lifetime
                                + Checks.PROMPT) {
            verdict.check(
                    "session-kept",
                    !newer.sessionPresent,
                    () -> excuses.connections()
                            .endUnseen(older)
                            .or(() -> excuses.forWait(older.ended, newer.accepted - lifetime, List.of(older))
                                    .delays()
                                    .lateTimer(older.ended, newer.accepted)),
                    () -> newer + " found a session that had expired");
        }
    }
}
