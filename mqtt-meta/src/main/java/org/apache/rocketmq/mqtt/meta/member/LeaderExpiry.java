// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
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
public final class LeaderExpiry {

    private static final Logger LOG = LoggerFactory.getLogger(LeaderExpiry.class);

    /** The maximum number of sessions that one entry deletes. */
    private static final int MAX_SESSIONS = 500;

    private static final long SESSION_CHECK_MILLIS = 60_000;

    /** Only does what is due, because all nodes were renewed later. */
    private static final Command WITHOUT_NODES = new Command.ExpireNodes(0);

    private final Host host;
    private final Replica replica;
    private final Function<byte[], CompletionStage<Reply>> log;
    private final Scheduler scheduler;
    private final MetaSettings.Timing timing;
    private final String sender;
    private long sequence;
    private boolean isSending;
    /** Whether the last entry may have left expired sessions. */
    private boolean hasMoreSessions;
    /** Whether an extra round is planned for the moment at which a lease ends. */
    private boolean isAwaitingEnd;

    private long sentAt;
    private long sessionsCheckedAt;
    private long lastRound;
    private long leasesRestartedAt;

    private volatile @Nullable Supplier<Command.RenewNode> ownLease;
    private volatile LongConsumer tooOldRetained = messages -> {};

    /** @param log appends an entry */
    public LeaderExpiry(
            Replica replica,
            Function<byte[], CompletionStage<Reply>> log,
            MetaSettings.Timing timing,
            Scheduler scheduler,
            Host host) {
        this.host = host;
        this.sender = "leader-" + host.newUuid();
        this.sentAt = host.nanos();
        this.sessionsCheckedAt = host.nanos();
        this.lastRound = host.nanos();
        this.leasesRestartedAt = host.nanos() - TimeUnit.DAYS.toNanos(1);
        this.replica = replica;
        this.log = log;
        this.scheduler = scheduler;
        this.timing = timing;
    }

    /** Renews this lease at the start of each entry, so that the entry cannot end it. Any thread may call this. */
    public void keepLease(Supplier<Command.RenewNode> renewal) {
        ownLease = renewal;
    }

    void measure(Meters meters) {
        tooOldRetained = meters.discard("retained_max_age")::add;
    }

    /** The pause between two rounds. */
    long pauseMillis() {
        return Math.max(20, Math.min(250, timing.nodeLease().toMillis() / 5));
    }

    /** Runs until the scheduler stops. */
    public void start() {
        scheduler.every(pauseMillis(), this::runOnce);
    }

    private void runOnce() {
        long lease = timing.nodeLease().toMillis();
        detectPause();
        if (isSending || replica.leadsForMillis() < 0) {
            return;
        }
        long now = replica.clockMillis();
        boolean isAnythingDue = replica.state().isAnythingDue(now)
                || replica.state().hasTooOldRetained(now)
                || replica.newClockLag().isPresent();
        List<Answer.Living> nodes = ((Answer.ClusterView) replica.state().query(new Query.Cluster())).nodes();
        // a regular entry also detects a log that stands still, which blocks all lease renewals
        boolean isRegular = !nodes.isEmpty() && millisSince(sentAt) >= lease / 4;
        // nodes that could not reach a leader get a full lease to reach this one
        if (millisSince(leasesRestartedAt) < lease || replica.leadsForMillis() < lease) {
            if (isAnythingDue || isRegular) {
                send(List.of(WITHOUT_NODES));
            }
            return;
        }
        long sinceLastEntry = now - replica.state().clockMillis();

        long left = shortestLease(nodes, sinceLastEntry, lease);
        boolean isAnyDead = left < 0;
        if (!isAnyDead && left < pauseMillis() && !isAwaitingEnd) {
            isAwaitingEnd = true;
            scheduler.after(left + 1, () -> {
                isAwaitingEnd = false;
                runOnce();
            });
        }

        Command expireNodes = new Command.ExpireNodes(now - lease);
        long sessionExpiry = timing.sessionExpiry().toMillis();
        if (hasMoreSessions || millisSince(sessionsCheckedAt) >= Math.min(SESSION_CHECK_MILLIS, sessionExpiry)) {
            sessionsCheckedAt = host.nanos();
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

    private long millisSince(long nanos) {
        return (host.nanos() - nanos) / 1_000_000;
    }

    /** Restarts all leases after a pause of this process, because a node in the same process paused too. */
    private void detectPause() {
        long passed = millisSince(lastRound);
        lastRound = host.nanos();
        if (passed > pauseMillis() + timing.nodeLease().toMillis() / 4) {
            LOG.debug("leases restart after a pause of this process passed={} ms", passed);
            leasesRestartedAt = lastRound;
        }
    }

    private void send(List<Command> commands) {

        hasMoreSessions = false;
        sentAt = host.nanos();
        List<Command> all = new ArrayList<>(commands);
        if (replica.state().hasTooOldRetained(replica.clockMillis())) {
            all.add(0, new Command.ExpireRetained());
        }
        Supplier<Command.RenewNode> own = ownLease;
        if (own != null) {
            all.add(0, own.get());
        }
        isSending = true;
        log.apply(MetaCodec.ENTRY.encode(new Entry(0, sender, ++sequence, all)))
                .whenComplete((reply, fault) -> scheduler.after(0, () -> done(all, reply, fault)));
    }

    private void done(List<Command> commands, Reply reply, Throwable fault) {
        isSending = false;
        if (fault != null || millisSince(sentAt) > timing.nodeLease().toMillis() / 4) {
            leasesRestartedAt = host.nanos();
        }
        if (fault != null) {
            LOG.debug("commands failed, will be repeated: {}", commands, fault);
            return;
        }
        int ofRetained = commands.indexOf(new Command.ExpireRetained());
        if (ofRetained >= 0) {
            tooOldRetained.accept(((Result.Expired) reply.results().get(ofRetained)).sessions());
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
