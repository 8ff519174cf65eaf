// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.meta;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.RouteCopy;
import org.apache.rocketmq.mqtt.meta.client.Metadata;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.ClusterState;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Entry;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Reply;
import org.apache.rocketmq.mqtt.meta.state.MetaState;
import org.apache.rocketmq.mqtt.simulation.history.LeaseEnd;
import org.apache.rocketmq.mqtt.simulation.kernel.SimProcess;
import org.apache.rocketmq.mqtt.simulation.kernel.World;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks the invariants of the metadata after each entry that a member applies. A violation fails the world. */
final class MetaChecks {

    private static final Logger LOG = LoggerFactory.getLogger(MetaChecks.class);

    private record Gateway(SimProcess process, Metadata metadata) {}

    private final World world;
    private final Owners owners;
    private final MetaAge age;
    private final List<Long> checksums = new ArrayList<>();
    private final Map<String, Long> sequences = new HashMap<>();
    private final List<Gateway> gateways = new ArrayList<>();
    private final List<BiConsumer<Entry, Reply>> listeners = new ArrayList<>();

    private final Map<String, Long> renewals = new HashMap<>();
    private Consumer<LeaseEnd> leaseEnds = end -> {};
    private MetaState committed = MetaState.open(new MemoryStorage());
    private ClusterState cluster = ClusterState.UNKNOWN;

    MetaChecks(World world, int group, MetaAge age) {
        this.age = age;
        this.world = world;
        this.owners = new Owners(group, world::fail);
    }

    void watch(SimProcess process, Metadata metadata) {
        gateways.add(new Gateway(process, metadata));
    }

    void onCommit(BiConsumer<Entry, Reply> listener) {
        listeners.add(listener);
    }

    void onLeaseEnd(Consumer<LeaseEnd> listener) {
        leaseEnds = leaseEnds.andThen(listener);
    }

    /** The state of the member that has applied most. */
    MetaState committed() {
        return committed;
    }

    void applied(String member, MetaState state, long checksum, @Nullable Entry entry, Reply reply) {
        int index = Math.toIntExact(state.appliedIndex() - age.entries());
        if (index < checksums.size()) {
            if (checksums.get(index) != checksum) {
                world.fail("members_differ", member + " has other rows than the rest after entry " + index);
            }
            return;
        }
        checksums.add(checksum);
        committed = state;
        if (entry == null || entry.sequence() <= sequences.getOrDefault(entry.sender(), -1L)) {
            return;
        }
        sequences.put(entry.sender(), entry.sequence());
        Answer.RouteDelta delta = (Answer.RouteDelta) state.query(
                new Query.RouteChanges("", RouteCopy.NO_RUN, reply.revision(), 1, null, cluster.revision()));
        ClusterState before = cluster;
        cluster = Objects.requireNonNullElse(delta.clusterState(), cluster);
        recordLeases(entry, before);
        for (int i = 0; i < reply.results().size(); i++) {
            LOG.debug(
                    "entry {}: {} -> {}",
                    index,
                    entry.commands().get(i),
                    reply.results().get(i));
            owners.check(entry.commands().get(i), reply.results().get(i), cluster);
        }
        gateways.removeIf(gateway -> !gateway.process.isAlive());
        gateways.forEach(this::checkLease);
        listeners.forEach(listener -> listener.accept(entry, reply));
    }

    private void recordLeases(Entry entry, ClusterState before) {
        for (Command command : entry.commands()) {
            if (command instanceof Command.RenewNode renewal) {
                renewals.put(renewal.node(), world.nanos());
            } else if (command instanceof Command.JoinNode join) {
                renewals.put(join.node(), world.nanos());
            } else if (command instanceof Command.JoinGroup join) {
                renewals.put(join.join().node(), world.nanos());
            } else if (command instanceof Command.ExpireNodes) {
                before.nodes().stream()
                        .map(node -> node.name())
                        .filter(name -> cluster.nodes().stream()
                                .noneMatch(node -> node.name().equals(name)))
                        .forEach(name ->
                                leaseEnds.accept(new LeaseEnd(name, renewals.getOrDefault(name, 0L), world.nanos())));
            }
        }
    }

    private void checkLease(Gateway gateway) {
        Nodes nodes = gateway.metadata.nodes();
        long run = gateway.metadata.routes().run();
        if (nodes.isLeaseSure()
                && cluster.nodes().stream()
                        .noneMatch(node -> node.name().equals(nodes.self())
                                && (run == RouteCopy.NO_RUN || run == node.incarnation()))) {
            world.fail("sure_lease_ended", nodes.self() + " is sure of a lease that the metadata has ended");
        }
    }
}
