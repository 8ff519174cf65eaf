// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Limits the commit index that a follower reports to the entries on its disk. The Raft library can answer a heartbeat
 * with entries that wait for a slow disk. After a kill, {@link FolderCheck} would then take an intact folder for an old
 * copy. Safe for any thread.
 */
final class CommitReports implements ServerInterceptor {

    private volatile LongSupplier committed = () -> -1;

    void begin(RaftServer.Division division) {
        committed = () -> division.getRaftLog().getLastCommittedIndex();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return next.startCall(
                new SimpleForwardingServerCall<>(call) {
                    @Override
                    @SuppressWarnings("unchecked") // the answer keeps its type
                    public void sendMessage(A answer) {
                        super.sendMessage(
                                answer instanceof AppendEntriesReplyProto reply ? (A) limited(reply) : answer);
                    }
                },
                headers);
    }

    private AppendEntriesReplyProto limited(AppendEntriesReplyProto reply) {
        long index = committed.getAsLong();
        return reply.getFollowerCommit() <= index
                ? reply
                : reply.toBuilder().setFollowerCommit(index).build();
    }
}
