// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.meta.Cluster;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.member.PartitionAdminClient.PartitionInfo;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CommitReportsTest {

    private static final String WRITER_BEGINS = "SegmentedRaftLogWorker.runWorker";

    private final PartitionAdminClient admin =
            new PartitionAdminClient(RaftSetup.tls(null), Duration.ofSeconds(30), Host.system());

    /** Each start of a single member begins a term with one entry. That of the second start waits for the disk. */
    @Test
    void memberReportsNoEntryThatWaitsForItsDisk(@TempDir Path directory) throws IOException, InterruptedException {
        String self = Cluster.freeAddresses(1).get(0);
        MetaSettings settings = new MetaSettings(self, List.of(self), directory, MetaSettings.Timing.DEFAULT, null);
        long stored;
        try (MetaMember member = new MetaMember(settings, Host.system())) {
            member.start(Duration.ofSeconds(30));
            stored = admin.ask(self).orElseThrow().lastIndex();
        }
        CompletableFuture<Boolean> disk = new CompletableFuture<Boolean>().completeOnTimeout(true, 1, TimeUnit.MINUTES);
        CodeInjectionForTesting.put(
                WRITER_BEGINS, (id, other, _) -> RaftMembers.peerId(self).equals(id) && disk.join());
        try (MetaMember member = new MetaMember(settings, Host.system())) {
            member.begin();
            PartitionInfo partition = Awaitility.await()
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> admin.ask(self).orElseThrow(), now -> now.lastIndex() > stored);

            AppendEntriesReplyProto reply = send(self, heartbeatThatCommitsAll(self, partition));
            disk.complete(true);

            assertThat(reply.getResult()).isEqualTo(AppendEntriesReplyProto.AppendResult.SUCCESS);
            assertThat(reply.getFollowerCommit()).isEqualTo(stored);
        } finally {
            CodeInjectionForTesting.remove(WRITER_BEGINS);
        }
    }

    private static AppendEntriesRequestProto heartbeatThatCommitsAll(String member, PartitionInfo partition) {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(RaftMembers.peerId("leader").toByteString())
                        .setReplyId(RaftMembers.peerId(member).toByteString())
                        .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                .setId(partition.id().toByteString())))
                .setLeaderTerm(3)
                .setPreviousLog(TermIndexProto.newBuilder().setTerm(2).setIndex(partition.lastIndex()))
                .setLeaderCommit(partition.lastIndex())
                .build();
    }

    private static AppendEntriesReplyProto send(String member, AppendEntriesRequestProto request) {
        ManagedChannel channel = NettyChannelBuilder.forAddress(MetaSettings.host(member), MetaSettings.port(member))
                .usePlaintext()
                .build();
        try {
            CompletableFuture<AppendEntriesReplyProto> reply = new CompletableFuture<>();
            ClientCall<AppendEntriesRequestProto, AppendEntriesReplyProto> call =
                    channel.newCall(RaftServerProtocolServiceGrpc.getAppendEntriesMethod(), CallOptions.DEFAULT);
            call.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onMessage(AppendEntriesReplyProto message) {
                            reply.complete(message);
                        }
                    },
                    new Metadata());
            call.request(1);
            call.sendMessage(request);
            return reply.orTimeout(30, TimeUnit.SECONDS).join();
        } finally {
            channel.shutdownNow();
        }
    }
}
