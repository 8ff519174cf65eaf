// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.cluster;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.Nodes.Node;

/**
 * Remembers the gateways that have left the cluster, and with them everything that they had in memory. Safe for any
 * thread.
 */
public final class LostGateways {

    /** Long enough for an operator to follow an alert. A gateway may never return, so it is not named for ever. */
    static final Duration NAMED_FOR = Duration.ofHours(1);

    private final Nodes nodes;
    private final InstantSource clock;
    private volatile long latestMillis;

    // guarded by this object
    private Set<Node> known = Set.of();
    private final Set<Node> stopping = new HashSet<>();
    private final Map<String, Failure> failedAt = new TreeMap<>();

    private record Failure(Instant at, String address) {}

    LostGateways(Nodes nodes, InstantSource clock) {
        this.nodes = nodes;
        this.clock = clock;
        nodes.listen(this::changed);
    }

    private synchronized void changed() {
        Set<Node> living = new HashSet<>(nodes.living());
        for (Node node : known) {
            if (!living.contains(node)) { // also after a restart, which changes the incarnation
                latestMillis = clock.millis();
                if (!stopping.remove(node) && !node.name().equals(nodes.self())) {
                    failedAt.put(node.name(), new Failure(clock.instant(), node.peerAddress()));
                }
            }
        }
        living.forEach(node -> failedAt.remove(node.name()));
        known = living;
        forgetOld();
    }

    private void forgetOld() {
        Instant earliest = clock.instant().minus(NAMED_FOR);
        failedAt.values().removeIf(failure -> failure.at.isBefore(earliest));
    }

    /** A gateway has announced its stop, so its end is no failure. */
    synchronized void expectStop(String name) {
        known.stream().filter(node -> node.name().equals(name)).forEach(stopping::add);
        failedAt.remove(name); // the announcement may be late
    }

    /** The gateways that failed recently and have not returned. */
    public synchronized List<Unreached> failed() {
        forgetOld();
        return failedAt.entrySet().stream()
                .map(each -> new Unreached(
                        each.getKey(),
                        "it crashed or was cut off, and left the cluster at "
                                + each.getValue().at.truncatedTo(ChronoUnit.SECONDS)))
                .toList();
    }

    /** Where other gateways reached one that has failed; empty for any other name. */
    public synchronized String addressOf(String name) {
        Failure failure = failedAt.get(name);
        return failure == null ? "" : failure.address;
    }

    /** When a gateway last left, in milliseconds since 1970; 0: none since this gateway started. */
    public long latestMillis() {
        return latestMillis;
    }
}
