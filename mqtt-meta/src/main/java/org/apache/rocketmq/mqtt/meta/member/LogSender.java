// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.TimeoutExecutor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the log of the leader to one member. Shows its confirmations to the {@link LeaderProof}. While that member joins, each
 * attempt to add it ends, so that another can follow, and its requests are small. Runs on the threads of the library.
 */
final class LogSender extends GrpcLogAppender {

    private static final Logger LOGGER = LoggerFactory.getLogger(LogSender.class);

    /** The leader gives up a joining member that takes 30 s for a request, and heartbeats wait behind a request. */
    private static final int JOINING_BYTES = 256 * 1_024;

    /** Opens when the leader has added the member, or has stopped this sender. */
    private final CountDownLatch decided = new CountDownLatch(1);

    LogSender(RaftServer.Division leader, LeaderState state, FollowerInfo follower) {
        super(leader, state, follower);
        if (leader.getStateMachine() instanceof MetaStateMachine machine) {
            machine.proof.follow(follower.getId(), follower::getLastRespondedAppendEntriesSendTime);
        }
    }

    private boolean isJoining() {
        return getServer().getRaftConf().getPeer(getFollowerId()) == null;
    }

    @Override
    public void start() {
        super.start();
        watch();
    }

    /** A busy leader checks a joining member only when it has stored entries, so it would never give up a silent one. */
    private void watch() {
        if (!isJoining()) {
            decided.countDown();
        } else if (decided.getCount() > 0) {
            getLeaderState().onFollowerSuccessAppendEntries(getFollower()); // only requests that check
            TimeoutExecutor.getInstance()
                    .onTimeout(TimeDuration.ONE_SECOND, this::watch, LOGGER, () -> this + " is not watched any more");
        }
    }

    /** The limit of the library cannot be lower, because it is also the limit for one entry. */
    @Override
    public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
            throws RaftLogIOException {
        AppendEntriesRequestProto request = super.newAppendEntriesRequest(callId, heartbeat);
        if (request == null || !isJoining()) {
            return request;
        }
        AppendEntriesRequestProto.Builder shorter = request.toBuilder().clearEntries();
        for (int i = 0, bytes = 0; i < request.getEntriesCount() && bytes < JOINING_BYTES; i++) {
            shorter.addEntries(request.getEntries(i));
            bytes += request.getEntries(i).getSerializedSize();
        }
        return shorter.build();
    }

    /**
     * The library does not replace the failed sender of a joining member. It would add the member and never send it
     * anything. So this sender stays, silent, until the leader has decided.
     */
    @Override
    public void run() throws IOException {
        try {
            super.run();
        } catch (IOException | RuntimeException e) {
            if (isJoining() && isRunning()) {
                LOGGER.warn("the log cannot be sent to member={}, which must join again", getFollowerId(), e);
                awaitDecision();
            }
            throw e;
        }
    }

    private void awaitDecision() throws IOException {
        try {
            decided.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw IOUtils.toInterruptedIOException(this + " is stopped", e);
        }
    }

    @Override
    public CompletableFuture<LifeCycle.State> stopAsync() {
        try {
            return super.stopAsync();
        } finally {
            decided.countDown();
        }
    }
}
