// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.command.Answer;

/** Tells whether a member that runs in a partition is ready. Remembers whether it has caught up. Safe for any thread. */
final class MemberHealth {

    private final MetaSettings settings;
    private final MetaStateMachine machine;
    private final Leadership leadership;
    private final SickHostWatch hosts;
    private final Comparisons comparisons;

    private long commitSeen = Long.MAX_VALUE; // guarded by this
    private volatile boolean hadCaughtUp;

    MemberHealth(MetaSettings settings, MetaStateMachine machine, Comparisons comparisons, SickHostWatch hosts) {
        this.settings = settings;
        this.machine = machine;
        this.leadership = machine.replica.leadership;
        this.hosts = hosts;
        this.comparisons = comparisons;
    }

    /** The reason why the member is not ready, with the remedy. */
    Optional<String> obstacle(RaftServer.Division division) {
        DivisionInfo info = division.getInfo();
        List<String> members = RaftMembers.names(division.getRaftConf().getCurrentPeers());
        if (!members.contains(RaftMembers.self(settings))) {
            return Optional.of("not a member of the group " + String.join(",", members) + ": run meta.sh members add "
                    + settings.self() + ", or stop this member and delete " + settings.directory());
        }
        if (!division.getRaftServer().getLifeCycleState().isRunning() || !info.isAlive()) {
            return Optional.of(
                    machine.isRemoved()
                            ? "not a member any more: the others have removed " + settings.self()
                                    + "; stop it and delete " + settings.directory()
                            : "stopped by a fault: see the log");
        }
        if (info.getLeaderId() == null || (info.isLeader() && leadership.leadsForMillis() < 0)) {
            return Optional.of("no leader: "
                    + hosts.isolation().orElse("too few members run; start most of " + String.join(",", members)));
        }
        if (!hadCaughtUp && !catchesUpNow(division)) {
            return Optional.of("behind the leader: it has reached entry " + info.getLastAppliedIndex()
                    + ". Keep all other members running");
        }
        return comparisons.differsFromMost() ? comparisons.problem() : Optional.empty();
    }

    /** Under load, a member only reaches what the leader had committed at the previous call. */
    private boolean catchesUpNow(RaftServer.Division division) {
        DivisionInfo info = division.getInfo();
        long commit = leaderCommit(division);
        // before an entry of its own term, a leader does not know how much is committed
        boolean isOfTerm = machine.getLastAppliedTermIndex().getTerm() == info.getCurrentTerm();
        long applied = info.getLastAppliedIndex();
        synchronized (this) {
            if (info.isLeader() || (isOfTerm && applied >= Math.min(commit, commitSeen))) {
                hadCaughtUp = true;
            }
            commitSeen = isOfTerm ? commit : Long.MAX_VALUE;
            return hadCaughtUp;
        }
    }

    /** Whether the member has applied all that the leader has committed. It knows the leader before that. */
    static boolean hasCaughtUp(RaftServer.Division division) {
        return leaderCommit(division) <= division.getInfo().getLastAppliedIndex();
    }

    private static long leaderCommit(RaftServer.Division division) {
        RaftPeerId leader = division.getInfo().getLeaderId();
        return division.getCommitInfos().stream()
                .filter(each -> RaftPeerId.valueOf(each.getServer().getId()).equals(leader))
                .mapToLong(CommitInfoProto::getCommitIndex)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    /** A node reports its own disk. */
    private String diskOf(Answer.Member member) {
        return settings.isOfNode() || settings.isAlone() || hosts.roomOf(member.address()) == DiskRoom.Level.AMPLE
                ? ""
                : Answer.Member.LOW_DISK;
    }

    /** The members as this one knows them, with the leader first. */
    List<Answer.Member> members(RaftServer.Division division) {
        List<String> voters = RaftMembers.everyName(division.getRaftConf());
        List<String> differing = comparisons.isOutvoted() ? List.of(settings.self()) : comparisons.differing();
        return RaftMembers.known(division.getInfo().getRoleInfoProto()).stream()
                .map(member -> new Answer.Member(
                        member.address(),
                        voters.contains(member.address())
                                ? member.role()
                                        + hosts.sicknessOf(member.address())
                                        + diskOf(member)
                                        + (differing.contains(member.address()) ? Answer.Member.DIFFERS : "")
                                : Answer.Member.JOINING,
                        member.silentMillis()))
                .toList();
    }
}
