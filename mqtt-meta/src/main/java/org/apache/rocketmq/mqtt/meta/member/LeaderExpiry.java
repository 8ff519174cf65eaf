// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Entry;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Reply;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the leader expire silent nodes, sessions and retained messages, and end the delays of wills, with log entries.
 * Runs on the scheduler of the member.
 */
final class LeaderExpiry {

    private static final Logger LOG = LoggerFactory.getLogger(LeaderExpiry.class);

    /** The maximum number of sessions that one entry deletes. */
    private static final int MAX_SESSIONS = 500;

    private static final long SESSION_CHECK_MILLIS = 60_000;

    /** Only does what is due, because all nodes were renewed later. */
    private static final Command WITHOUT_NODES = new Command.ExpireNodes(0);

    private final MetaMember member;
    private final MetaSettings.Timing timing;
    private final String sender = "leader-" + UUID.randomUUID();
    private long sequence;
    private boolean isSending;
    /** Whether the last entry may have left expired sessions. */
    private boolean hasMoreSessions;
    /** Whether an extra round is planned for the moment at which a lease ends. */
    private boolean isAwaitingEnd;

    private long sentAt = System.nanoTime();
    private long sessionsCheckedAt = System.nanoTime();
    private long lastRound = System.nanoTime();
    private long leasesRestartedAt = System.nanoTime() - TimeUnit.DAYS.toNanos(1);

    private volatile @Nullable Supplier<Command.RenewNode> ownLease;

    LeaderExpiry(MetaMember member, MetaSettings.Timing timing) {
        this.member = member;
        this.timing = timing;
    }

    /** Renews this lease at the start of each entry, so that the entry cannot end it. Any thread may call this. */
    void keepLease(Supplier<Command.RenewNode> renewal) {
        ownLease = renewal;
    }

    /** The pause between two rounds. */
    long pauseMillis() {
        return Math.max(20, Math.min(250, timing.nodeLease().toMillis() / 5));
    }

    /** Runs one round. Called repeatedly by one thread. */
    void runOnce() {
        long lease = timing.nodeLease().toMillis();
        detectPause();
        if (isSending || member.leadsForMillis() < 0) {
            return;
        }
        long now = member.clockMillis();
        boolean isAnythingDue = member.isAnythingDue();
        // nodes that could not reach a leader get a full lease to reach this one
        if (millisSince(leasesRestartedAt) < lease || member.leadsForMillis() < lease) {
            if (isAnythingDue) {
                send(List.of(WITHOUT_NODES));
            }
            return;
        }
        long sinceLastEntry = now - member.stateMillis().orElse(now);
        List<Answer.Living> nodes = ((Answer.ClusterView) member.ask(new Query.Cluster())).nodes();
        long left = shortestLease(nodes, sinceLastEntry, lease);
        boolean isAnyDead = left < 0;
        if (!isAnyDead && left < pauseMillis() && !isAwaitingEnd) {
            isAwaitingEnd = true;
            member.onScheduler(left + 1, () -> {
                isAwaitingEnd = false;
                runOnce();
            });
        }
        // a regular entry also detects a log that stands still, which blocks all lease renewals
        boolean isRegular = !nodes.isEmpty() && millisSince(sentAt) >= lease / 4;
        Command expireNodes = new Command.ExpireNodes(now - lease);
        long sessionExpiry = timing.sessionExpiry().toMillis();
        if (hasMoreSessions || millisSince(sessionsCheckedAt) >= Math.min(SESSION_CHECK_MILLIS, sessionExpiry)) {
            sessionsCheckedAt = System.nanoTime();
            // together, because a fleet of sessions takes minutes, in which nodes can die
            send(List.of(expireNodes, new Command.ExpireSessions(now - sessionExpiry, MAX_SESSIONS)));
        } else if (isAnyDead || isAnythingDue || isRegular) {
            send(List.of(expireNodes));
        }
    }

    /**
     * What is left of the lease that ends first; negative if it has ended. The state measures silence up to its last
     * entry, which is seconds old in a quiet cluster.
     */
    static long shortestLease(List<Answer.Living> nodes, long sinceLastEntry, long lease) {
        return nodes.stream()
                .mapToLong(node -> lease - node.silentMillis() - sinceLastEntry)
                .min()
                .orElse(lease);
    }

    private static long millisSince(long nanos) {
        return (System.nanoTime() - nanos) / 1_000_000;
    }

    /** Restarts all leases after a pause of this process, because a node in the same process paused too. */
    private void detectPause() {
        long passed = millisSince(lastRound);
        lastRound = System.nanoTime();
        if (passed > pauseMillis() + timing.nodeLease().toMillis() / 4) {
            LOG.debug("leases restart after a pause of this process passed={} ms", passed);
            leasesRestartedAt = lastRound;
        }
    }

    private void send(List<Command> commands) {
        isSending = true;
        hasMoreSessions = false;
        sentAt = System.nanoTime();
        List<Command> all = new ArrayList<>(commands);
        Supplier<Command.RenewNode> own = ownLease;
        if (own != null) {
            all.add(0, own.get());
        }
        member.submit(MetaCodec.ENTRY.encode(new Entry(0, sender, ++sequence, all)))
                .whenComplete((reply, fault) -> member.onScheduler(0, () -> done(commands, reply, fault)));
    }

    private void done(List<Command> commands, Reply reply, Throwable fault) {
        isSending = false;
        if (fault != null || millisSince(sentAt) > timing.nodeLease().toMillis() / 4) {
            leasesRestartedAt = System.nanoTime();
        }
        if (fault != null) {
            LOG.debug("commands failed, will be repeated: {}", commands, fault);
            return;
        }
        if (reply.results().get(reply.results().size() - 1) instanceof Result.Expired expired
                && expired.sessions() > 0) {
            LOG.info("expired sessions={}", expired.sessions());
            hasMoreSessions = expired.sessions() >= MAX_SESSIONS;
        }
        if (hasMoreSessions || reply.results().contains(new Result.StillEnding())) {
            runOnce();
        }
    }
}
