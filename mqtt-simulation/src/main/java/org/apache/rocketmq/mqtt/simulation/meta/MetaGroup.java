// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.meta;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.client.MemberLink;
import org.apache.rocketmq.mqtt.meta.client.MemberNetwork;
import org.apache.rocketmq.mqtt.meta.client.Metadata;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Entry;
import org.apache.rocketmq.mqtt.meta.command.Homes;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Reply;
import org.apache.rocketmq.mqtt.simulation.history.LeaseEnd;
import org.apache.rocketmq.mqtt.simulation.kernel.Machine;
import org.apache.rocketmq.mqtt.simulation.kernel.SimProcess;
import org.apache.rocketmq.mqtt.simulation.kernel.World;
import org.apache.rocketmq.mqtt.simulation.net.SimNetwork;

/** Owns the members of the metadata and their disks. A violated invariant is a failure of the world. */
public final class MetaGroup {

    private final int number;
    private final MetaAge age;
    private final SimNetwork network;
    private final List<Machine> machines;
    private final MetaSettings.Timing timing;
    private MetaChecks checks;
    private final List<SimMember> members = new ArrayList<>();

    private final class Wires implements RaftServer.Peers {
        @Override
        public int size() {
            return machines.size();
        }

        @Override
        public void send(int from, int to, Consumer<RaftServer> message) {
            SimMember receiver = members.get(to);
            network.send(process(from), receiver.process, () -> message.accept(receiver.raft));
        }
    }

    /** Starts a member on each machine. */
    public MetaGroup(World world, SimNetwork network, List<Machine> machines, MetaSettings.Timing timing) {
        this(world, network, machines, timing, Homes.ROOT, MetaAge.NEW);
    }

    /** Further groups run on the same machines, in processes of their own. */
    public MetaGroup(
            World world,
            SimNetwork network,
            List<Machine> machines,
            MetaSettings.Timing timing,
            int number,
            MetaAge age) {
        this.age = age;
        this.number = number;
        this.network = network;
        this.machines = List.copyOf(machines);
        this.timing = timing;
        this.checks = new MetaChecks(world, number, age);
        for (int member = 0; member < machines.size(); member++) {
            members.add(start(member, new RaftDisk(age)));
        }
    }

    private SimMember start(int member, RaftDisk disk) {
        Machine machine = machines.get(member);
        String name = number == Homes.ROOT ? machine.name() : machine.name() + "-group-" + number;
        SimMember started =
                new SimMember(member, network.of(machine.newProcess(name)), disk, new Wires(), timing, checks);
        started.listen(SimMember.PORT + number);
        started.compareClocks(addresses().get(member), addresses(), networkOf(started.process));
        return started;
    }

    public List<String> addresses() {
        return machines.stream()
                .map(machine -> machine.ip().getHostAddress() + ":" + (SimMember.PORT + number))
                .toList();
    }

    /** Reaches the members of all groups. */
    public MemberNetwork networkOf(SimProcess gateway) {
        return new MemberNetwork() {
            @Override
            public MemberLink connect(String address) {
                return new SimLink(
                        network.of(gateway),
                        new InetSocketAddress(MetaSettings.host(address), MetaSettings.port(address)));
            }

            @Override
            public void close() {}
        };
    }

    /** The latest process of a member, which may have crashed. */
    public SimProcess process(int member) {
        return members.get(member).process;
    }

    public void crash(int member) {
        process(member).crash();
    }

    /** Has no effect on a member that runs. */
    public void restart(int member) {
        if (!process(member).isAlive()) {
            RaftDisk disk = members.get(member).raft.disk;
            disk.recover(network.world().random("disk of member " + member));
            members.set(member, start(member, disk));
        }
    }

    /** The committed log. Running the result restores all members from it, and drops the listeners of this group. */
    public Runnable backUp() {
        RaftServer leader = members.get(leader().orElseThrow()).raft;
        List<RaftDisk.Slot> log = List.copyOf(leader.disk.log.subList(0, leader.commit() + 1));
        long term = leader.disk.term;
        return () -> {
            members.forEach(member -> member.process.crash());
            checks = new MetaChecks(network.world(), number, age);
            for (int member = 0; member < members.size(); member++) {
                RaftDisk disk = new RaftDisk(age);
                disk.log.addAll(log);
                disk.flushed = disk.last();
                disk.term = term;
                disk.backupTerm = age.terms() + term;
                members.set(member, start(member, disk));
            }
        };
    }

    /** The running member that leads in the highest term. It may be paused or cut off. */
    public OptionalInt leader() {
        return IntStream.range(0, members.size())
                .filter(member ->
                        process(member).isAlive() && members.get(member).leadingTerm() >= 0)
                .reduce((one, other) ->
                        members.get(one).leadingTerm() > members.get(other).leadingTerm() ? one : other);
    }

    /**
     * What a member has done so far.
     *
     * @param lookups rows that its queries have asked for by their key
     * @param polls for routes, by gateway
     */
    public record Work(long lookups, long scannedNodes, Map<String, Long> polls) {}

    /** Unlike {@link #ask}, this counts as its work. */
    public Answer askLeader(Query query) {
        return members.get(leader().orElseThrow()).state().query(query);
    }

    public Work workOfLeader() {
        SimMember leader = members.get(leader().orElseThrow());
        MemoryStorage tables = leader.raft.disk.tables;
        return new Work(tables.lookups, tables.scannedNodes, new TreeMap<>(leader.polls));
    }

    /** For a group of one. */
    public void keepLeaseOf(Metadata gateway) {
        gateway.keepLeaseBy(members.get(0).expiry::keepLease);
    }

    /** Causes an election. */
    public void stepDown() {
        leader().ifPresent(member -> process(member).loop().execute(members.get(member).raft::stepDown));
    }

    /** Makes each flush of a member's log take longer, until the next call. */
    public void delayDisk(int member, Duration delay) {
        members.get(member).raft.disk.delay = delay;
    }

    /** No flush of a member's log ends within this time. */
    public void hangDisk(int member, Duration time) {
        members.get(member).raft.hangDisk(time);
    }

    /** A member gets no requests of gateways for this time. The other members still reach it. */
    public void closePort(int member, Duration time) {
        members.get(member).closedUntil = network.world().nanos() + time.toNanos();
    }

    /** A member stops leading, and is no candidate for this time. */
    public void giveWay(int member, Duration time) {
        RaftServer raft = members.get(member).raft;
        process(member).loop().execute(() -> raft.giveWay(time));
    }

    /** Checks from now on that the metadata never ends a lease of which this gateway is sure. */
    public void watch(SimProcess gateway, Metadata metadata) {
        checks.watch(gateway, metadata);
    }

    /** Answers from all entries that any member has applied. */
    public Answer ask(Query query) {
        return checks.committed().query(query);
    }

    /** The number of a member's rows, by table. */
    public Map<String, Integer> rows(int member) {
        return members.get(member).raft.disk.tables.rows();
    }

    public void onLeaseEnd(Consumer<LeaseEnd> listener) {
        checks.onLeaseEnd(listener);
    }

    /** Reports the name of each AMQP queue that a gateway claims, and that gateway. */
    public void onQueueClaim(BiConsumer<String, String> listener) {
        String prefix = "$share//queue/";
        checks.onCommit((entry, reply) -> entry.commands().forEach(command -> {
            if (command instanceof Command.ClaimSession claim
                    && claim.client().value().startsWith(prefix)) {
                listener.accept(claim.client().value().substring(prefix.length()), claim.node());
            }
        }));
    }

    /** Tells each entry once, when the first member has applied it. */
    public void onCommit(BiConsumer<Entry, Reply> listener) {
        checks.onCommit(listener);
    }
}
