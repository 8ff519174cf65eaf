// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/**
 * Stands between a member's network and its Raft server. Guards against three faults of Ratis 3.3, on the side
 * of the follower. Delete it when a release has their fixes. Any thread.
 */
final class AppendGuard implements InvocationHandler {

    /** The library counts its calls from 1. */
    private static final long NO_CALL = -1;

    private final RaftServer server;
    private final AtomicInteger openAppends = new AtomicInteger();

    private AppendGuard(RaftServer server) {
        this.server = server;
    }

    static RaftServer around(RaftServer server) {
        return (RaftServer) Proxy.newProxyInstance(
                RaftServer.class.getClassLoader(), new Class<?>[] {RaftServer.class}, new AppendGuard(server));
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        try {
            return switch (method.getName()) {
                case "appendEntriesAsync" ->
                    append((AppendEntriesRequestProto) arguments[0]).thenApply(AppendGuard::withoutLease);
                case "installSnapshot" -> install((InstallSnapshotRequestProto) arguments[0]);
                default -> method.invoke(server, arguments);
            };
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    private CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException {
        if (request.getEntriesCount() == 0) {
            return server.appendEntriesAsync(request);
        }
        DivisionInfo member = server.getDivision(
                        ProtoUtils.toRaftGroupId(request.getServerRequest().getRaftGroupId()))
                .getInfo();
        CompletableFuture<AppendEntriesReplyProto> written = server.appendEntriesAsync(request);
        openAppends.incrementAndGet();
        return written.whenComplete((_, _) -> openAppends.decrementAndGet())
                .thenApply(reply -> inTerm(reply, request.getLeaderTerm(), member.getCurrentTerm()));
    }

    /**
     * RATIS-2644: entries wait for the disk, and the follower votes for a candidate that lacks them. If it then confirmed
     * them, the old leader would commit entries that the new leader deletes.
     * See {@code AppendGuardTest#confirmsNoEntriesOfATermThatHasEndedMeanwhile}.
     */
    private static AppendEntriesReplyProto inTerm(AppendEntriesReplyProto reply, long ofLeader, long present) {
        return reply.getResult() != AppendResult.SUCCESS || present == ofLeader
                ? reply
                : reply.toBuilder()
                        .setServerReply(reply.getServerReply().toBuilder().setSuccess(false))
                        .setResult(AppendResult.NOT_LEADER)
                        .setTerm(present)
                        .setMatchIndex(RaftLog.INVALID_LOG_INDEX)
                        .build();
    }

    /**
     * RATIS-2845: the leader renews its lease with each reply that belongs to one of its requests, also with a refusal. It
     * would then answer reads until it has stepped down, while the new leader changes the state. A refusal that belongs to
     * no request renews nothing, and still makes it step down.
     * See {@code AppendGuardTest#aRefusalOfTheLeaderBelongsToNoRequest}.
     */
    private static AppendEntriesReplyProto withoutLease(AppendEntriesReplyProto reply) {
        return reply.getResult() != AppendResult.NOT_LEADER
                ? reply
                : reply.toBuilder()
                        .setServerReply(reply.getServerReply().toBuilder().setCallId(NO_CALL))
                        .build();
    }

    /**
     * RATIS-2902: a snapshot drops the writes that wait for the disk, and all later entries would wait for these writes
     * for ever. The leader sends a refused snapshot again.
     * See {@code AppendGuardTest#takesNoSnapshotWhileEntriesWaitForTheDisk}.
     */
    private InstallSnapshotReplyProto install(InstallSnapshotRequestProto request) throws IOException {
        if (openAppends.get() > 0) {
            throw new IOException("this member still writes entries, and takes a snapshot after them");
        }
        return server.installSnapshot(request);
    }
}
