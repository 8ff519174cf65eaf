// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.fleet;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;
import org.apache.rocketmq.mqtt.common.rules.WillRules;
import org.apache.rocketmq.mqtt.common.rules.WillRules.End;

/**
 * Checks that only a device or the kill of its node ends a connection, and that each connection's will is published once and in time if its link broke or its node was killed,
 * and otherwise never. Safe for any thread; it keeps an entry for each attempt to connect.
 */
final class ConnectionChecker {
    static final String DISCONNECTED = "healthy devices disconnected or refused";
    static final String FORBIDDEN_WILL = "wills of devices that are connected or sent DISCONNECT";
    static final String REPEATED_WILL = "wills published twice";
    static final String MISSING_WILL = "wills missing or late";

    /** For the server's timers and the way to the backend. */
    private static final int MARGIN_SECONDS = 30;

    /** The default of {@code nodeLeaseMs}. */
    private static final int LEASE_SECONDS = 10;

    private enum State {
        HEALTHY(End.NONE),
        LEAVING(End.DISCONNECTED),
        BROKEN(End.DIED),
        /** Its node was killed. */
        CRASHED(End.DIED),
        /** The node was killed or away, and may not have read the CONNECT or the DISCONNECT. */
        UNKNOWN(End.UNKNOWN),
        /** The server has ended it, which is a finding with or without a will. */
        FAILED(End.UNKNOWN);

        private final End end;

        State(End end) {
            this.end = end;
        }
    }

    /** One attempt to connect. */
    static final class Attempt {
        final Stamp will;
        final Crashes.Link link;
        private final String device;
        private State state = State.HEALTHY;
        private boolean accepted;
        private boolean over;
        private boolean published;

        private Attempt(String device, Crashes.Link link, Stamp will) {
            this.link = link;
            this.device = device;
            this.will = will;
        }

        @Override
        public String toString() {
            return "connection " + will.sequence();
        }
    }

    private final int run;
    private final History history;
    private final boolean willAtTakeover;
    private final List<Attempt> attempts = new ArrayList<>();
    private final Map<Attempt, Long> deadlines = new LinkedHashMap<>();

    /** @param willAtTakeover whether the server publishes the will of a persistent session that is taken over */
    ConnectionChecker(int run, History history, boolean willAtTakeover) {
        this.run = run;
        this.history = history;
        this.willAtTakeover = willAtTakeover;
    }

    static boolean isWill(Stamp stamp) {
        return stamp.flow() < 0;
    }

    synchronized Attempt attempt(String device, Crashes.Link link) {
        Attempt attempt = new Attempt(device, link, new Stamp(run, -1, attempts.size(), 0));
        attempts.add(attempt);
        return attempt;
    }

    synchronized void accepted(Attempt attempt) {
        attempt.accepted = true;
    }

    /** The device sends DISCONNECT [MQTT-3.1.2-10]. */
    synchronized void leaving(Attempt attempt) {
        attempt.state = State.LEAVING;
    }

    /** The link breaks, so the keep-alive will expire [MQTT-3.1.2-8, MQTT-3.1.2-24]. */
    synchronized void broken(Attempt attempt, int keepAliveSeconds, long nowNanos) {
        attempt.state = State.BROKEN;
        expectWill(attempt, nowNanos, WillRules.silence(keepAliveSeconds).toSeconds());
    }

    private void expectWill(Attempt attempt, long nowNanos, long seconds) {
        if (!attempt.published) {
            deadlines.put(attempt, nowNanos + TimeUnit.SECONDS.toNanos(seconds + MARGIN_SECONDS));
        }
    }

    /** The device has a new connection in place of this broken one. */
    synchronized void replaced(Attempt attempt) {
        if (!willAtTakeover) {
            deadlines.remove(attempt);
        }
    }

    synchronized void ended(Attempt attempt, String reason, long nowNanos) {
        attempt.over = true;
        boolean isExplained = attempt.accepted ? attempt.link.isHit() : attempt.link.mayFail();
        if (isExplained && attempt.accepted && attempt.state == State.HEALTHY) {
            attempt.state = State.CRASHED;
            expectWill(attempt, nowNanos, LEASE_SECONDS);
        } else if (isExplained && attempt.state != State.BROKEN) {
            attempt.state = State.UNKNOWN;
        }
        if (attempt.state == State.HEALTHY) {
            attempt.state = State.FAILED;
            history.finding(attempt.device, DISCONNECTED, attempt + ": " + reason);
        } else {
            history.event(attempt.device, attempt + " ended: " + reason);
        }
    }

    synchronized boolean hasArrived(Stamp will) {
        return attempts.get((int) will.sequence()).published;
    }

    synchronized void willArrived(Stamp will) {
        Attempt attempt = attempts.get((int) will.sequence());
        history.event(attempt.device, "will of " + attempt);
        boolean isCrashUnnoticed = !attempt.over && attempt.link.isHit();
        if (attempt.published) {
            history.finding(attempt.device, REPEATED_WILL, attempt.toString());
        } else if (!isCrashUnnoticed && attempt.state.end.forbidsWill()) {
            history.finding(attempt.device, FORBIDDEN_WILL, attempt.toString());
        }
        attempt.published = true;
        deadlines.remove(attempt);
    }

    synchronized void checkDeadlines(long nowNanos) {
        deadlines.forEach((attempt, deadline) -> {
            if (nowNanos - deadline > 0) {
                history.finding(attempt.device, MISSING_WILL, attempt.toString());
            }
        });
        deadlines.values().removeIf(deadline -> nowNanos - deadline > 0);
    }

    synchronized int dueWills() {
        return deadlines.size();
    }

    synchronized void describe(Report report) {
        report.put("fleet", "connections", attempts.size());
        report.put(
                "fleet",
                "broken_links",
                attempts.stream().filter(one -> one.state == State.BROKEN).count());
        report.put(
                "fleet",
                "ended_by_kills",
                attempts.stream().filter(one -> one.state == State.CRASHED).count());
        report.put(
                "fleet", "wills", attempts.stream().filter(one -> one.published).count());
    }
}
