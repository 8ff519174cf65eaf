// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.meta;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.client.MemberLink;
import org.apache.rocketmq.mqtt.meta.client.MemberLink.Kind;
import org.apache.rocketmq.mqtt.meta.client.MemberNetwork;
import org.apache.rocketmq.mqtt.meta.clock.ClockComparison;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Entry;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Reply;
import org.apache.rocketmq.mqtt.meta.member.LeaderExpiry;
import org.apache.rocketmq.mqtt.meta.member.MemberRequest;
import org.apache.rocketmq.mqtt.meta.member.Replica;
import org.apache.rocketmq.mqtt.meta.state.MetaState;
import org.apache.rocketmq.mqtt.simulation.kernel.SimProcess;
import org.apache.rocketmq.mqtt.simulation.net.Sockets;

/** The process of one member: connects the real state, replica and expiry to the model of the log. */
final class SimMember implements Replica.Member, RaftServer.StateMachine {

    static final int PORT = 25_000;

    private static final Reply NO_REPLY = new Reply(0, List.of());

    final SimProcess process;
    final RaftServer raft;
    final LeaderExpiry expiry;

    private final Sockets sockets;
    private final MetaState state;
    private final Replica replica;
    private final MetaChecks checks;
    /** Until this time of the world, requests get no answer. */
    long closedUntil;

    /** The polls for routes, by gateway. */
    final Map<String, Long> polls = new TreeMap<>();

    SimMember(
            int self,
            Sockets sockets,
            RaftDisk disk,
            RaftServer.Peers peers,
            MetaSettings.Timing timing,
            MetaChecks checks) {
        this.process = sockets.process();
        this.sockets = sockets;
        this.checks = checks;
        this.state = MetaState.open(disk.tables);
        Host host = process.host();
        Scheduler scheduler = host.newScheduler("mqtt-meta-member");
        this.replica = new Replica(this, scheduler, host);
        this.raft = new RaftServer(
                self, disk, Math.toIntExact(state.appliedIndex() - disk.age.entries()), host, peers, this);
        state.onRouteChange(replica::routesChanged);
        this.expiry = new LeaderExpiry(replica, this::write, timing, scheduler, host);
        expiry.start();
    }

    void listen(int port) {
        Future<?> _ = sockets.listen(
                port,
                channel -> Frames.read(channel, (id, kind, request) -> {
                    if (process.world().nanos() < closedUntil) {
                        return;
                    }
                    CompletionStage<?> unusedAnswer = Stages.invoke(() -> serve(Kind.valueOf(kind), request))
                            .whenComplete((answer, fault) -> Frames.answer(channel, id, answer, fault));
                }));
    }

    /** @param voters the addresses of all members */
    void compareClocks(String self, List<String> voters, MemberNetwork network) {
        Map<String, MemberLink> links = new TreeMap<>();
        replica.compareClocks(self, new ClockComparison.Members() {
                    @Override
                    public List<String> addresses() {
                        return voters;
                    }

                    @Override
                    public CompletionStage<Answer> ask(String address, Query query) {
                        return links.computeIfAbsent(address, network::connect)
                                .send(Kind.LEADER_CHECK, MemberRequest.CODEC.encode(new MemberRequest.RunQuery(query)))
                                .thenApply(MetaCodec.ANSWER::decode);
                    }
                })
                .start();
    }

    private CompletionStage<byte[]> serve(Kind kind, byte[] request) {
        if (kind == Kind.ROUTES && MemberRequest.CODEC.decode(request) instanceof MemberRequest.PollRoutes poll) {
            polls.merge(poll.query().node(), 1L, Long::sum);
        }
        return switch (kind) {
            case ENTRY -> write(request).thenApply(MetaCodec.REPLY::encode);
            case QUERY, ROUTES -> raft.caughtUp().thenCompose(done -> replica.read(ByteBuffer.wrap(request)));
            case LEADER_CHECK -> replica.read(ByteBuffer.wrap(request));
        };
    }

    private CompletionStage<Reply> write(byte[] entry) {
        return Stages.start(
                () -> raft.readyLeader().write(MetaCodec.ENTRY.decode(replica.stamped(ByteBuffer.wrap(entry)))),
                Runnable::run);
    }

    @Override
    public Reply apply(int index, RaftDisk.Slot slot) {
        Entry entry = slot.entry();
        MetaAge age = raft.disk.age;
        Reply reply = NO_REPLY;
        if (entry == null) {
            state.advance(age.terms() + slot.term(), age.entries() + index);
        } else {
            reply = state.apply(age.terms() + slot.term(), age.entries() + index, entry);
        }
        checks.applied(process.name(), state, raft.disk.tables.checksum(), entry, reply);
        return reply;
    }

    @Override
    public void leaderChanged(boolean isSelf) {
        replica.leaderChanged(isSelf);
    }

    @Override
    public void leaderReady() {
        process.world().note(process + " leads in term " + raft.disk.term);
        replica.leaderReady();
    }

    @Override
    public MetaState state() {
        return state;
    }

    @Override
    public long leadingTerm() {
        return raft.leading() == null ? -1 : raft.disk.age.terms() + raft.disk.term;
    }

    @Override
    public long backupTerm() {
        return raft.disk.backupTerm;
    }

    @Override
    public Answer complete(Query query, Answer ofState) {
        return ofState;
    }
}
