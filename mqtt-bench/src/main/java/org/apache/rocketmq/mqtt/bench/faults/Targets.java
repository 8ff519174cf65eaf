// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.bench.faults.Layout.Link;
import org.apache.rocketmq.mqtt.bench.faults.Layout.Node;
import org.apache.rocketmq.mqtt.bench.faults.Programs.Stage;
import org.apache.rocketmq.mqtt.bench.load.Pacer;

/** Finds what the target of a fault means now. There is none if it names a role, and no election ends for some time. */
record Targets(Cluster cluster) {
    static final String LEADER = "meta-leader";
    static final String FOLLOWER = "meta-follower";

    /** The next member of an upgrade: the leader is the last. */
    static final String NEXT_MEMBER = "meta-next";

    /** The next member on the way back: the leader is the last. */
    static final String NEXT_UPGRADED_MEMBER = "meta-next-upgraded";

    /** In controller mode, the replica of the first broker that is not its master. */
    static final String REPLICA = "broker-1-slave";

    /** All gateways, one after another. */
    static final String IN_TURN = "gateway-all-in-turn";

    /** All gateways at the same time. */
    static final String TOGETHER = "gateway-all-together";

    private static final int ELECTION_SECONDS = 10;

    Optional<Node> process(String name) {
        boolean elected = cluster.layout().replication() == Replication.CONTROLLER;

        return switch (name) {
            case LEADER -> leader(cluster.nextGroup());
            case FOLLOWER ->
                leader(cluster.nextGroup())
                        .flatMap(leader -> other(cluster.layout().groupOf(leader), leader));
            case NEXT_MEMBER -> nextMember(Stage.FORMER);
            case NEXT_UPGRADED_MEMBER -> nextMember(Stage.COMPATIBLE);
            case REPLICA ->
                await(this::master).flatMap(master -> other(cluster.layout().replicas(), master));
            default -> {
                Node node = Node.named(name);
                yield elected && node.equals(Layout.REPLICATED) ? await(this::master) : Optional.of(node);
            }
        };
    }

    private Optional<Node> nextMember(Stage stage) {
        Optional<Node> leader = leader(cluster.layout().root());
        return cluster.layout().root().stream()
                .filter(member -> cluster.stage(member) == stage)
                .min(Comparator.comparing(member -> leader.equals(Optional.of(member))));
    }

    /** The links of "from>to", between processes of one kind in both directions. "To" may be a kind of process. */
    Optional<List<Link>> links(String target) {
        String[] ends = target.split(">", 2);
        return name(ends[0])
                .flatMap(from -> name(ends[1])
                        .map(to -> cluster.layout().links().stream()
                                .filter(link -> (link.from().equals(from)
                                                && isMeant(link.to().toString(), to))
                                        || (link.to().toString().equals(from) && isMeant(link.from(), to)))
                                .toList()));
    }

    private Optional<String> name(String end) {
        return end.contains("-") ? process(end).map(Node::toString) : Optional.of(end);
    }

    private static boolean isMeant(String name, String to) {
        return name.equals(to) || name.startsWith(to + "-");
    }

    private Optional<Node> leader(List<Node> group) {
        return await(() -> cluster.leader(group));
    }

    private Optional<Node> master() {
        try {
            return Optional.of(cluster.rocketmq().master());
        } catch (IOException e) {
            return Optional.empty(); // another fault has hit the name server, which contains the controller
        }
    }

    private static Optional<Node> other(List<Node> nodes, Node one) {
        return nodes.stream().filter(node -> !node.equals(one)).findFirst();
    }

    private static Optional<Node> await(Supplier<Optional<Node>> elected) {
        boolean _ = Pacer.await(ELECTION_SECONDS, () -> elected.get().isPresent());
        return elected.get();
    }
}
