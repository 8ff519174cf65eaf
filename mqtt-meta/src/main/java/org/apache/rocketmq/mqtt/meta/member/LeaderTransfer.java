// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets another member lead in place of this one. Writes nothing to the disk, and blocks for some seconds at most. */
record LeaderTransfer(RaftServer.Division division) {

    private static final Logger LOG = LoggerFactory.getLogger(LeaderTransfer.class);

    /** The time for another member to catch up and to be elected. */
    private static final long TRANSFER_MILLIS = 1_000;

    /**
     * RATIS-2834: after these failures, the library keeps the transfer open without a time-out, and refuses all writes
     * until an election. See {@code LeaderTransferTest#stepsDownOnlyAfterATransferThatWouldNeverEnd}.
     */
    private static final Pattern NEVER_ENDS =
            Pattern.compile("COMPLETED_EXCEPTIONALLY|NULL_LOG_APPENDER|NULL_FOLLOWER");

    /** The followers that have answered recently; empty if this member does not lead. */
    List<String> followers() {
        return division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream()
                .filter(follower -> follower.getLastRpcElapsedTimeMs() < TRANSFER_MILLIS)
                .map(follower -> follower.getId().getAddress())
                .toList();
    }

    /**
     * Waits for the follower to catch up, and returns whether this member has stopped leading. The Raft library refuses
     * this for a leader that is not ready, and while the members change.
     */
    boolean to(RaftPeerId next, LeaderProof proof) {
        proof.beginTransfer();
        try {
            RaftClientReply reply = division.getRaftServer()
                    .transferLeadershipAsync(request(next))
                    .get(2 * TRANSFER_MILLIS, TimeUnit.MILLISECONDS);
            LOG.info(
                    "member={} transfers its leadership to {}: {}",
                    division.getId(),
                    next,
                    reply.isSuccess() ? "done" : reply.getException());
            if (NEVER_ENDS.matcher(String.valueOf(reply.getException())).find()) {
                boolean _ = stepDownFor(next);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true; // do not try another way after an interrupt
        } catch (IOException | ExecutionException | TimeoutException e) {
            LOG.info("member={} cannot transfer its leadership to {}", division.getId(), next, e);
        } finally {
            proof.endTransfer();
        }
        // not by the reply, because a member that accepts no connections never hears of its successor
        return !division.getInfo().isLeader();
    }

    /**
     * Steps down, and returns whether the follower starts an election. In this order, because a leader that has become
     * ready answers reads without asking the others.
     */
    boolean stepDownFor(RaftPeerId next) {
        RaftServer server = division.getRaftServer();
        try {
            TermIndex last = server.transferLeadership(request(null)).isSuccess()
                    ? division.getRaftLog().getLastEntryTermIndex()
                    : null;
            return last != null
                    && server.getServerRpc()
                            .startLeaderElection(StartLeaderElectionRequestProto.newBuilder()
                                    .setServerRequest(RaftMembers.request(division, next))
                                    .setLeaderLastEntry(last.toProto())
                                    .build())
                            .getServerReply()
                            .getSuccess();
        } catch (IOException | StatusRuntimeException e) {
            LOG.info("member={} cannot pass its leadership on to {}", division.getId(), next, e);
            return false;
        }
    }

    /** @param next null to step down without a successor */
    private TransferLeadershipRequest request(@Nullable RaftPeerId next) {
        return new TransferLeadershipRequest(
                ClientId.randomId(), division.getId(), division.getGroup().getGroupId(), 0, next, TRANSFER_MILLIS);
    }
}
