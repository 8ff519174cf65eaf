// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.util.Optional;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the leadership on if this member was elected with much of its log still to apply, as soon after a restart. Only
 * the log counts in an election, and a leader answers nothing until it has applied all of it. The Raft library refuses
 * to transfer the leadership of such a leader. Called repeatedly by one thread.
 */
final class UnreadyLeader implements Runnable {

    /** Fewer are applied sooner than another member is elected. */
    static final long MANY_ENTRIES = 100;

    private static final Logger LOG = LoggerFactory.getLogger(UnreadyLeader.class);

    private final RaftServer.Division division;

    /** Only once, or two members that are behind would take turns. */
    private boolean hasPassedOn;

    UnreadyLeader(RaftServer.Division division) {
        this.division = division;
    }

    @Override
    public void run() {
        DivisionInfo info = division.getInfo();
        if (hasPassedOn || !info.isLeader() || info.isLeaderReady()) {
            return;
        }
        TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        if (last != null
                && last.getTerm() == info.getCurrentTerm()
                && last.getIndex() - info.getLastAppliedIndex() > MANY_ENTRIES) {
            followerThatHas(last).ifPresent(next -> passOn(next, last));
        }
    }

    private Optional<RaftPeerId> followerThatHas(TermIndex entry) {
        return division.getCommitInfos().stream()
                .filter(each -> each.getCommitIndex() >= entry.getIndex())
                .map(each -> RaftPeerId.valueOf(each.getServer().getId()))
                .filter(member -> !member.equals(division.getId()))
                .findFirst();
    }

    private void passOn(RaftPeerId next, TermIndex last) {
        long applied = division.getInfo().getLastAppliedIndex();
        hasPassedOn = new LeaderTransfer(division).stepDownFor(next);
        LOG.info(
                "member={} has applied {} of {} entries, and asks {} to lead: {}",
                division.getId(),
                applied,
                last.getIndex(),
                next,
                hasPassedOn ? "accepted" : "refused");
    }
}
