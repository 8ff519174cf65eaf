// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.stepback;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.port.BrokerProbe;
import org.apache.rocketmq.mqtt.common.internal.port.PeerService;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether other gateways reach a broker that this one does not reach. Only answers count, and no stored state: after an
 * outage, gateways notice the return of a broker at different times. So a peer must reach the broker, then this gateway must
 * fail at the same address, and then the peers must reach it again. One comparison runs at a time.
 */
final class Witnesses {

    /** The room of a gateway that serves no clients, and so cannot take over. */
    static final long NOT_SERVING = -1;

    private static final Logger LOG = LoggerFactory.getLogger(Witnesses.class);

    /** The answer must be back within the time-out between gateways. */
    private static final Duration PATIENCE = Duration.ofMillis(700);

    /** Twice as long. A step back needs at least two comparisons in a row. */
    private static final Duration OWN_PATIENCE = PATIENCE.multipliedBy(2);

    /** The question has the brokers that the asking gateway does not reach. */
    private static final PeerService<List<String>, Answer> REACH = new PeerService<>(
            Peers.Service.BROKER_REACH, Codec.TEXT.list(), Codec.record(Answer.class, Codec.TEXT, Codec.NUMBER));

    private final Host host;
    private final Nodes nodes;
    private final Peers peers;
    private final BrokerProbe brokers;
    private final LongSupplier room;

    /** Chooses the first peer to ask. In an outage of a broker, asking all would cost each gateway a request to each other one. */
    private volatile int turn;

    /**
     * @param address of one of those brokers, which has just answered; empty unless the gateway would do better
     * @param room for further connections
     */
    record Answer(String address, long room) {
        static final Answer NO_BETTER = new Answer("", 0);

        boolean isBetter() {
            return !address.isEmpty();
        }
    }

    /** @param better the gateways that reach more brokers than this one, and {@code room} theirs in all */
    record Comparison(int better, boolean areMajority, long room) {
        static final Comparison NO_BETTER = new Comparison(0, false, 0);
    }

    /** @param room for how many further connections this gateway has room, or {@link #NOT_SERVING} */
    Witnesses(Host host, Nodes nodes, Peers peers, BrokerProbe brokers, LongSupplier room) {
        this.host = host;
        this.nodes = nodes;
        this.peers = peers;
        this.brokers = brokers;
        this.room = room;
        REACH.serve(peers, (node, unreached) -> answer(unreached));
    }

    /** A gateway that lacks another broker is no better. So two gateways never step back for each other. */
    private CompletionStage<Answer> answer(List<String> unreached) {
        Map<String, String> reached = brokers.reached();
        String broker =
                unreached.stream().filter(reached::containsKey).findFirst().orElse(null);
        long free = room.getAsLong();
        if (broker == null
                || free == NOT_SERVING
                || !nodes.isLeaseSure()
                || !unreached.containsAll(brokers.unreached())) {
            return CompletableFuture.completedStage(Answer.NO_BETTER);
        }
        String address = reached.getOrDefault(broker, "");
        return host.within(PATIENCE, brokers.answers(address))
                .handle((answers, late) -> late == null && answers ? new Answer(address, free) : Answer.NO_BETTER);
    }

    /** Never fails. */
    CompletionStage<Comparison> compare(List<String> unreached) {
        List<String> others = nodes.living().stream()
                .map(Nodes.Node::name)
                .filter(name -> !name.equals(nodes.self()))
                .toList();
        if (others.isEmpty()) {
            return CompletableFuture.completedStage(Comparison.NO_BETTER);
        }
        return ask(others.get(turn % others.size()), unreached).thenCompose(first -> {
            if (!first.isBetter()) {
                turn = (turn + 1) % others.size();
                return CompletableFuture.completedStage(Comparison.NO_BETTER);
            }
            return host.within(OWN_PATIENCE, brokers.answers(first.address))
                    .exceptionally(late -> false)
                    .thenCompose(answers -> answers
                            ? CompletableFuture.completedStage(Comparison.NO_BETTER)
                            : askAll(others, unreached, first.address));
        });
    }

    private CompletionStage<Comparison> askAll(List<String> others, List<String> unreached, String address) {
        return Stages.results(others.stream().map(node -> ask(node, unreached)).toList())
                .thenApply(answers -> {
                    List<Answer> better = answers.stream()
                            .filter(each -> each.address.equals(address))
                            .toList();
                    return new Comparison(
                            better.size(),
                            2 * better.size() > others.size() + 1,
                            better.stream().mapToLong(Answer::room).sum());
                });
    }

    private CompletionStage<Answer> ask(String node, List<String> unreached) {
        return Stages.invoke(() -> REACH.ask(peers, node, unreached)).exceptionally(fault -> {
            LOG.debug("peer={} does not tell which brokers it reaches: {}", node, fault.toString());
            return Answer.NO_BETTER;
        });
    }
}
