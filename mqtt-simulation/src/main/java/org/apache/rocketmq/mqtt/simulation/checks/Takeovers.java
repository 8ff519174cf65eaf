// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.ANY;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.BROKER_FAILED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.CLIENTS_CUT;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.CLOCK_OUTVOTED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.CLOCK_SKEW;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.GATEWAY_CRASHED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.GATEWAY_PAUSED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.LINK_CUT;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.META_CUT;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.ORDER_GIVEN_UP;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.STEPPED_BACK;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbances.RECOVERY;
import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;
import static org.apache.rocketmq.mqtt.simulation.history.Times.SECOND;

import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.net.SimNetwork;

/**
 * Ends the excuses of a fault of one host when the other hosts must have taken over, also while the fault lasts. A fault of all, or of
 * a second host, postpones that until it is over.
 */
record Takeovers(Limits limits, Disturbances faults) {
    /** Fewer gateways leave no majority. */
    private static final int FEWEST_GATEWAYS = 3;
    /** The figures are for this lease. They grow with a longer one. */
    private static final long DEFAULT_LEASE = 10 * SECOND;
    /** A shorter lease can end before a sick leader gives way (docs/operation/cluster.md). */
    private static final long SHORTEST_SAFE_LEASE = 7 * SECOND;

    private static final long MARGIN = 5 * SECOND;
    /** If the metadata is away for longer, more than its leader has failed. */
    private static final long LONGEST_ELECTION = 6 * SECOND;

    /** After its clients had to move, a gateway keeps its clients, groups and wills for this time. */
    static final long BETWEEN_MOVES = 60 * SECOND;

    /** The faults that can explain a wait of these connections, or of work without a connection. */
    Disturbances delaying(long from, long until, Collection<Connection> waiting) {
        return without(fault -> until > deadline(fault, until, waiting) && !meetsReturn(fault, from, until));
    }

    /** A host that returns takes its work back while it still opens its connections. */
    private static boolean meetsReturn(Disturbance fault, long from, long until) {
        return from >= fault.to() - SimNetwork.MAX_RETRANSMISSION.toNanos()
                && until <= fault.to() + RECOVERY + Checks.PROMPT;
    }

    /** The faults that can explain why a connection was refused or closed. One sick host closes none at another gateway. */
    Disturbances closing(Connection connection) {
        long lease = limits.lease().toNanos();
        long ended = connection.ended;
        // A SUBSCRIBE does not wait for a much longer lease.
        if (connection.accepted == NEVER || lease > DEFAULT_LEASE) {
            return without(fault -> !isAt(connection, fault, ended) && ended > deadline(fault, ended, List.of()));
        }
        return without(fault -> !isAt(connection, fault, ended)
                && (lease >= SHORTEST_SAFE_LEASE || !isElection(fault))
                && overlapping(fault, ended).allMatch(other -> isSameHost(fault, other)));
    }

    private Disturbances without(Predicate<Disturbance> isOver) {
        return limits.gateways() < FEWEST_GATEWAYS
                ? faults
                : new Disturbances(faults.all().stream()
                        .filter(fault -> !(isOfOneHost(fault) && isOver.test(fault)))
                        .toList());
    }

    /** With the default lease: 15 s, or 20 s with a new leader, which restarts all leases. A sick gateway has 25 s to close a client. */
    private long deadline(Disturbance fault, long until, Collection<Connection> waiting) {
        OptionalLong opened = waiting.stream()
                .filter(connection -> isAt(connection, fault, until))
                .mapToLong(connection -> connection.opened)
                .max();
        if (opened.isEmpty()) {
            boolean hasElection = overlapping(fault, until).anyMatch(Takeovers::isElection);
            return begin(fault, until) + lease() + (hasElection ? 2 * MARGIN : MARGIN);
        }
        return fault.isOneOf(GATEWAY_CRASHED, GATEWAY_PAUSED) // it closes no client
                ? NEVER
                : Math.max(begin(fault, until), opened.getAsLong()) + 2 * lease() + MARGIN;
    }

    /** When the host last got worse, or was left as the only sick one. */
    private long begin(Disturbance fault, long until) {
        long begin = overlapping(fault, until)
                .filter(other -> other.kind() != STEPPED_BACK)
                .mapToLong(other -> isSameHost(fault, other) ? other.from() : Math.min(other.to(), fault.to()))
                .max()
                .orElse(fault.from());
        // A gateway can still return in the first seconds of the next fault.
        return faults.during(fault.gateway(), begin - BETWEEN_MOVES, begin, STEPPED_BACK)
                .filter(earlier -> fault.isOneOf(BROKER_FAILED, STEPPED_BACK) && earlier.to() < begin + MARGIN)
                .mapToLong(earlier -> earlier.to() + BETWEEN_MOVES)
                .reduce(begin, Math::max);
    }

    /** Those that have begun before a time, with the fault itself. */
    private Stream<Disturbance> overlapping(Disturbance fault, long until) {
        return faults.all().stream()
                .filter(other -> other.kind() != ORDER_GIVEN_UP // an effect of the others
                        && other.from() <= Math.min(until, fault.to() + RECOVERY)
                        && other.to() + RECOVERY >= fault.from());
    }

    /** The front must stop using a sick gateway in the time that the others have. */
    private boolean isAt(Connection connection, Disturbance fault, long until) {
        if (fault.gateway() == ANY) {
            return false;
        }
        if (connection.gateway != ANY) {
            return connection.gateway == fault.gateway();
        }
        return connection.servedBy.contains(fault.gateway())
                || (connection.accepted == NEVER && connection.opened <= deadline(fault, until, List.of()));
    }

    private static boolean isSameHost(Disturbance fault, Disturbance other) {
        return isOfOneHost(other) && (fault.gateway() == other.gateway() || isElection(fault) || isElection(other));
    }

    /** A gateway does not notice that its clients or the front cannot reach it, nor that its clock is wrong. */
    private static boolean isOfOneHost(Disturbance fault) {
        return isElection(fault)
                || (fault.gateway() != ANY && !fault.isOneOf(CLIENTS_CUT, LINK_CUT, CLOCK_SKEW, CLOCK_OUTVOTED));
    }

    private static boolean isElection(Disturbance fault) {
        return fault.kind() == META_CUT && fault.gateway() == ANY && fault.to() - fault.from() <= LONGEST_ELECTION;
    }

    private long lease() {
        return Math.max(DEFAULT_LEASE, limits.lease().toNanos());
    }
}
