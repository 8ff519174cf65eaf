// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state;

import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongFunction;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.meta.command.ClusterState;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Homes;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.state.rows.DutyRow;
import org.apache.rocketmq.mqtt.meta.state.rows.Keys;
import org.apache.rocketmq.mqtt.meta.state.rows.NodeRow;
import org.apache.rocketmq.mqtt.meta.state.storage.Table;
import org.jspecify.annotations.Nullable;

/** Changes the nodes, their leases and their duties in a transaction. Duties without a holder have no row. */
record NodeRows(StateTransaction transaction, SessionRows sessions, NodeRemains remains, SenderRows senders) {

    /** The maximum number of ended claims for which one entry does what is due. */
    private static final int CLAIMS_PER_ENTRY = 1_000;

    static final String QUOTAS_OR_PARTITIONS =
            "quotas are not available with metaGroups (expected: only one of the two)";

    /** The refusal if the sender may not act for the node; null if it may. */
    Result.@Nullable Refused refusal(String node, String sender) {
        NodeRow row = get(node);
        if (row == null) {
            return new Result.Refused("node " + node + " has not joined, or was taken for dead");
        }
        return row.sender().equals(sender)
                ? null
                : new Result.Refused("node " + node + " was joined by " + row.sender() + ", not by " + sender);
    }

    boolean hasJoined(String sender) {
        return all().values().stream().anyMatch(node -> node.sender().equals(sender));
    }

    void endAll() {
        all().keySet().forEach(node -> end(node, epoch -> DueWillRows.NO_NODE));
    }

    boolean supports(String node, Feature feature) {
        NodeRow row = get(node);
        return row != null && row.supports(feature);
    }

    /** Whether the cluster uses further partitions of the metadata, or a node is about to. */
    boolean hasFurtherPartitions() {
        return Homes.partitionsIn(transaction.head.featuresInUse) > 1
                || all().values().stream().anyMatch(node -> Homes.partitionsIn(node.features()) > 1);
    }

    Result join(Command.JoinNode command, String sender) {
        String node = command.node();
        long incarnation = command.incarnation();
        String peerAddress = command.peerAddress();
        if (node.isEmpty() || node.indexOf('\0') >= 0) {
            return new Result.Refused("node name: " + node + " (expected: not empty, no U+0000)");
        }
        int partitions = Homes.partitionsIn(transaction.head.featuresInUse);
        int known = Homes.partitionsIn(command.features());
        if (known < partitions) {
            return new Result.Refused("metaGroups: " + (known - 1) + " groups (expected: the " + (partitions - 1)
                    + " that the cluster uses)");
        }
        if (known > 1 && new QuotaRows(transaction).hasLimits()) {
            return new Result.Refused(QUOTAS_OR_PARTITIONS);
        }
        Set<String> missing = new TreeSet<>(transaction.head.featuresInUse);
        missing.removeAll(command.features());
        if (!missing.isEmpty()) {
            return new Result.Refused("the cluster uses the formats " + missing
                    + ", without which this gateway would lose messages (expected: the release of the other gateways)");
        }
        NodeRow before = get(node);
        if (before != null
                && !before.sender().equals(sender)
                && command.gone() != null
                && !command.gone().equals(before.peerAddress())) {
            return new Result.NameTaken(before.peerAddress());
        }
        if (before != null && !before.sender().equals(sender)) {
            senders.close(before.sender());
        }
        if (before != null && before.incarnation() != incarnation && remains.needsSteps(node)) {
            end(node, epoch -> node);
        }
        if (transaction.head.ending.containsKey(node)) { // the rows of two runs could not be told apart
            return new Result.StillEnding();
        }
        if (transaction.head.clusterState == 0) { // no gateway has joined before
            beginInstallation(command.features());
        }
        if (before == null) {
            transaction.head.nodes++;
        }
        if (before == null || before.incarnation() != incarnation) {
            endDuties(node);
            remains.noteLastRenewal(node);
            remains.end(node, before == null || before.sender().equals(sender) ? epoch -> node : afterRestartOf(node));
            remains.end(DueWillRows.NO_NODE, epoch -> node);
        }
        if (before == null
                || before.incarnation() != incarnation
                || !before.peerAddress().equals(peerAddress)
                || !before.features().equals(command.features())) {
            transaction.clusterStateChanged();
        }
        transaction.put(
                Table.NODES,
                Keys.of(node),
                new NodeRow(incarnation, transaction.nowMillis, sender, peerAddress, command.features()));
        transaction.head.format = Math.max(transaction.head.format, DataFormat.neededFor(command.features()));
        boolean isNew = transaction.head.featuresInUse.isEmpty();
        useCommonFeatures(all());
        if (isNew && transaction.head.uses(Feature.FORMAT_5) && transaction.head.division.number() == Homes.ROOT) {
            AccessRows.markInstallationAsNew(transaction);
        }
        transaction.affectsPolls = true; // completes the poll of the node, which then learns that it has joined
        return Result.DONE;
    }

    /** Services and brokers may know the epochs of an earlier installation, so these begin above them. */
    private void beginInstallation(Set<String> features) {
        if (features.contains(Feature.FORMAT_7.name()) && transaction.head.division.number() == Homes.ROOT) {
            transaction.put(Table.BOOKMARKS, Keys.of(DataFormat.FIRST_FORMAT), (long) DataFormat.neededFor(features));
            transaction.skipEpochsToNow();
        }
    }

    /**
     * Who publishes the wills of a restarted node: the others, because it may need long to become ready. Members of the
     * earlier release leave them with the node.
     */
    private LongFunction<String> afterRestartOf(String node) {
        SortedMap<String, NodeRow> others = all();
        others.remove(node);
        return others.isEmpty() || !transaction.head.uses(Feature.STEPWISE_ENDS) ? epoch -> node : newNode(others);
    }

    /** Nodes use a feature as soon as all live ones support it. From then on, each node that joins must support it. */
    private void useCommonFeatures(SortedMap<String, NodeRow> living) {
        if (!living.isEmpty()) {
            transaction.head.featuresInUse = NodeRow.commonFeatures(living.values());
        }
    }

    Result renew(String node, long incarnation) {
        NodeRow row = get(node);
        if (row == null || row.incarnation() != incarnation) {
            return new Result.Refused("node " + node + " is " + (row == null ? "not known" : "in another run than")
                    + " in incarnation " + incarnation);
        }
        transaction.put(
                Table.NODES,
                Keys.of(node),
                new NodeRow(incarnation, transaction.nowMillis, row.sender(), row.peerAddress(), row.features()));
        return Result.DONE;
    }

    Result addFeatures(Command.AddFeatures command) {
        NodeRow row = get(command.node());
        if (row == null || row.incarnation() != command.incarnation()) {
            return new Result.Refused(
                    "node " + command.node() + " does not live in incarnation " + command.incarnation());
        }
        Set<String> features = new TreeSet<>(row.features());
        features.addAll(command.features());
        transaction.put(
                Table.NODES,
                Keys.of(command.node()),
                new NodeRow(row.incarnation(), row.renewedAt(), row.sender(), row.peerAddress(), features));
        transaction.head.format = Math.max(transaction.head.format, DataFormat.neededFor(features));
        useCommonFeatures(all());
        transaction.clusterStateChanged();
        return Result.DONE;
    }

    Result leave(String node, long incarnation) {
        if (lives(node, incarnation)) {
            SortedMap<String, NodeRow> others = all();
            others.remove(node);
            end(node, newNode(others));
            useCommonFeatures(others);
        }
        return Result.DONE;
    }

    Result takeDuty(String duty, DutyRow taker) {
        if (!lives(taker.node(), taker.incarnation())) {
            return new Result.Refused("node " + taker.node() + " does not live in incarnation " + taker.incarnation());
        }
        if (duty.isEmpty()) {
            return new Result.Refused("duty: \"\" (expected: a name)");
        }
        DutyRow holder = transaction.get(Table.DUTIES, Keys.of(duty));
        if (holder != null && !holder.equals(taker)) {
            return new Result.Refused("duty " + duty + " is held by " + holder);
        }
        if (holder == null) {
            transaction.put(Table.DUTIES, Keys.of(duty), taker);
            transaction.clusterStateChanged();
        }
        return Result.DONE;
    }

    /** The refusal if the caller does not hold the duty; null if it does. */
    Result.@Nullable Refused dutyRefusal(String duty, DutyRow caller) {
        DutyRow holder = transaction.get(Table.DUTIES, Keys.of(duty));
        return caller.equals(holder)
                ? null
                : new Result.Refused("duty " + duty + " is " + (holder == null ? "nobody's" : "held by " + holder)
                        + ", not by " + caller);
    }

    Result releaseDuty(String duty, DutyRow holder) {
        if (dutyRefusal(duty, holder) == null) {
            transaction.delete(Table.DUTIES, Keys.of(duty));
            transaction.clusterStateChanged();
        }
        return Result.DONE;
    }

    private void endDuties(String node) {
        transaction.rows(Table.DUTIES, Table.NONE, Integer.MAX_VALUE).forEach((duty, holder) -> {
            if (holder.node().equals(node)) {
                transaction.delete(Table.DUTIES, duty);
                transaction.clusterStateChanged();
            }
        });
    }

    private boolean lives(String node, long incarnation) {
        NodeRow row = get(node);
        return row != null && row.incarnation() == incarnation;
    }

    Result expire(long deadline) {
        SortedMap<String, NodeRow> dead = new TreeMap<>();
        SortedMap<String, NodeRow> living = new TreeMap<>();
        all().forEach((name, node) -> (node.renewedAt() < deadline ? dead : living).put(name, node));
        dead.keySet().forEach(node -> end(node, newNode(living)));
        useCommonFeatures(living);
        sessions.onTime(CLAIMS_PER_ENTRY, newNode(living));
        senders.deleteOld(living.values());
        remains.step(newNode(living));
        boolean hasPartsLeft = sessions.states().parts().deleteSome();
        return transaction.head.ending.isEmpty() && !hasPartsLeft ? Result.DONE : new Result.StillEnding();
    }

    /** @return the number of deleted sessions */
    int expireSessions(long disconnectedBefore, int most) {
        return sessions.expire(disconnectedBefore, most, newNode(all()));
    }

    /** Removes a dead or leaving node. */
    private void end(String node, LongFunction<String> newNode) {
        remains.noteLastRenewal(node);
        transaction.delete(Table.NODES, Keys.of(node));
        transaction.head.nodes--;
        transaction.clusterStateChanged();
        endDuties(node);
        remains.end(node, newNode);
    }

    /** Who gets due wills. A node that has stepped back, or still starts, could not store them. */
    private LongFunction<String> newNode(SortedMap<String, NodeRow> living) {
        List<String> ready = living.keySet().stream()
                .filter(node -> transaction.head.uses(Feature.FORMAT_6)
                        && transaction.get(Table.DUTIES, Keys.of(ClusterState.readiness(node))) != null)
                .toList();
        List<String> nodes = ready.isEmpty() ? List.copyOf(living.keySet()) : ready;
        return epoch -> nodes.isEmpty() ? DueWillRows.NO_NODE : nodes.get((int) (epoch % nodes.size()));
    }

    private SortedMap<String, NodeRow> all() {
        SortedMap<String, NodeRow> all = new TreeMap<>();
        transaction
                .rows(Table.NODES, Table.NONE, Integer.MAX_VALUE)
                .forEach((name, node) -> all.put(Keys.text(name), node));
        return all;
    }

    private @Nullable NodeRow get(String node) {
        return transaction.node(node);
    }
}
