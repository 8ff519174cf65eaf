// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.front;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.cs.link.Availability;
import org.jspecify.annotations.Nullable;

/**
 * Decides where the streams of one event loop go, and how many move at a time. It counts only its own streams: if each
 * event loop is balanced, the gateways are, and fronts cannot work against each other. Event loop only.
 */
final class Balancer {
    /** For clients that wait anyway. */
    static final int MOVES_OF_FRONT = 256;

    private static final double TOLERANCE = 0.1;
    private static final int MIN_TOLERANCE = 2;
    private static final Comparator<GatewayLink> BY_SIZE = Comparator.comparingInt(GatewayLink::size);
    private static final Comparator<GatewayLink> BEST_FIRST =
            Comparator.comparing(GatewayLink::isHealthy).reversed().thenComparing(BY_SIZE);

    private final Host host;
    final MovePace pace;

    private final List<GatewayLink> links = new ArrayList<>();
    private final int maxMoves;

    Balancer(Host host, int eventLoops) {
        this.host = host;
        this.maxMoves = Math.max(MovePace.FEWEST, MOVES_OF_FRONT / eventLoops);
        this.pace = new MovePace(maxMoves);
    }

    /** The position is random, so that not all event loops prefer the same of two equal gateways. */
    void add(GatewayLink link) {
        pace.restart();
        links.add(host.random().nextInt(links.size() + 1), link);
    }

    void remove(GatewayLink link) {
        links.remove(link);
    }

    List<GatewayLink> links() {
        return List.copyOf(links);
    }

    /** Returns null if the client must wait. */
    @Nullable
    GatewayLink choose(boolean hasTicket) {
        return targets()
                .filter(link -> link.output().backlog() == 0 && (!hasTicket || link.arriving() < maxMoves))
                .min(BEST_FIRST)
                .orElse(null);
    }

    private Stream<GatewayLink> targets() {
        return links.stream().filter(link -> link.availability().takesStreams());
    }

    /** Takes sessions from draining gateways only as fast as others resume them: until then, they are served. */
    void drain(int waiting) {
        for (GatewayLink link : links) {
            if (link.availability().isDraining()) {
                boolean isPaced = link.availability() != Availability.STOPPING_NOW
                        && targets().findAny().isPresent();
                link.requestMoves(isPaced ? link.dueMoves(pace, waiting + moving()) : maxMoves - link.leaving());
            }
        }
    }

    private int moving() {
        return links.stream().mapToInt(link -> link.leaving() + link.arriving()).sum();
    }

    void tick(long now) {
        links.forEach(link -> link.tick(now));
    }

    /** Moves a batch from the fullest gateway. That keeps at least the average, so no stream has to move back. */
    void rebalance() {
        GatewayLink fullest =
                targets().max(Comparator.comparingInt(GatewayLink::staying)).orElse(null);
        if (fullest == null) {
            return;
        }
        IntSummaryStatistics sizes = targets()
                .filter(link -> link.isHealthy() || link.equals(fullest))
                .mapToInt(GatewayLink::size)
                .summaryStatistics();
        if (sizes.getMax() - sizes.getMin() > Math.max(MIN_TOLERANCE, TOLERANCE * sizes.getAverage())) {
            int surplus = Math.max(moving() == 0 ? 1 : 0, (int) (fullest.staying() - sizes.getAverage()));
            fullest.requestMoves(Math.min(surplus, pace.moves() - moving()));
        }
    }
}
