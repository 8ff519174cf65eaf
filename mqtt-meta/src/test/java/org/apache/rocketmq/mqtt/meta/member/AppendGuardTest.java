// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A follower gets an entry of term 3, and its disk is slow. */
final class AppendGuardTest {

    private static final AppendEntriesReplyProto CONFIRMED = AppendEntriesReplyProto.newBuilder()
            .setResult(AppendResult.SUCCESS)
            .setTerm(3)
            .setMatchIndex(7)
            .build();

    private final AtomicLong term = new AtomicLong(3);
    private final CompletableFuture<AppendEntriesReplyProto> written = new CompletableFuture<>();
    private final DivisionInfo info = Scripted.as(DivisionInfo.class, Map.of("getCurrentTerm", term::get));
    private final RaftServer guarded = AppendGuard.around(Scripted.as(
            RaftServer.class,
            Map.of(
                    "getDivision", () -> Scripted.as(RaftServer.Division.class, Map.of("getInfo", () -> info)),
                    "appendEntriesAsync", () -> written,
                    "installSnapshot", InstallSnapshotReplyProto::getDefaultInstance)));

    @ParameterizedTest
    @CsvSource({"3, SUCCESS, 7", "4, NOT_LEADER, -1"})
    void confirmsNoEntriesOfATermThatHasEndedMeanwhile(long termAfterWrite, AppendResult result, long matchIndex)
            throws IOException {
        CompletableFuture<AppendEntriesReplyProto> reply = append();

        term.set(termAfterWrite);
        written.complete(CONFIRMED);

        assertThat(reply.join())
                .returns(result, AppendEntriesReplyProto::getResult)
                .returns(termAfterWrite, AppendEntriesReplyProto::getTerm)
                .returns(matchIndex, AppendEntriesReplyProto::getMatchIndex);
    }

    @ParameterizedTest
    @CsvSource({"SUCCESS, 12", "INCONSISTENCY, 12", "NOT_LEADER, -1"})
    void aRefusalOfTheLeaderBelongsToNoRequest(AppendResult result, long callId) throws IOException {
        AppendEntriesRequestProto heartbeat = AppendEntriesRequestProto.getDefaultInstance();
        written.complete(AppendEntriesReplyProto.newBuilder()
                .setServerReply(RaftRpcReplyProto.newBuilder().setCallId(12))
                .setResult(result)
                .setTerm(4)
                .build());

        assertThat(guarded.appendEntriesAsync(heartbeat).join())
                .returns(result, AppendEntriesReplyProto::getResult)
                .returns(4L, AppendEntriesReplyProto::getTerm)
                .returns(callId, reply -> reply.getServerReply().getCallId());
    }

    @Test
    void takesNoSnapshotWhileEntriesWaitForTheDisk() throws IOException {
        InstallSnapshotRequestProto snapshot = InstallSnapshotRequestProto.getDefaultInstance();
        var _ = append();

        assertThatIOException().isThrownBy(() -> guarded.installSnapshot(snapshot));

        written.complete(CONFIRMED);
        assertThat(guarded.installSnapshot(snapshot)).isEqualTo(InstallSnapshotReplyProto.getDefaultInstance());
    }

    private CompletableFuture<AppendEntriesReplyProto> append() throws IOException {
        return guarded.appendEntriesAsync(AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(RaftGroupId.emptyGroupId())))
                .setLeaderTerm(3)
                .addEntries(LogEntryProto.newBuilder().setTerm(3).setIndex(7))
                .build());
    }
}
