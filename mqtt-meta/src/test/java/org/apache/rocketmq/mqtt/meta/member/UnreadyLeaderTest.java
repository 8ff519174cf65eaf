// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.rocketmq.mqtt.meta.Cluster;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

@Tag("slow")
@ResourceLock(Cluster.OF_MEMBERS)
final class UnreadyLeaderTest {

    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final CompletableFuture<Void> mayApply = new CompletableFuture<>();

    @Test
    void aMemberThatHasAppliedItsLogLeadsInsteadOfOneThatHasNot(@TempDir Path directory) throws IOException {
        List<String> addresses = Cluster.freeAddresses(2);
        PartitionFile partition = PartitionFile.startedWith(addresses);
        BaseStateMachine stuck = new BaseStateMachine() {
            @Override
            public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
                mayApply.join();
                return super.applyTransaction(transaction);
            }
        };
        try (RaftServer first = start(addresses, 0, partition, directory, new BaseStateMachine());
                RaftServer second = start(addresses, 1, partition, directory, stuck)) {
            try {
                passLeadershipBack(first.getDivision(partition.id()), second.getDivision(partition.id()));
            } finally {
                mayApply.complete(null);
            }
        }
    }

    private static void passLeadershipBack(RaftServer.Division quick, RaftServer.Division behind) {
        // Steps repeat, since a busy machine can cause further elections.
        await().atMost(PATIENCE).until(() -> {
            if (leads(quick, behind)) {
                write(quick, 2 * UnreadyLeader.MANY_ENTRIES);
            }
            return quick.getInfo().getLastAppliedIndex() > 2 * UnreadyLeader.MANY_ENTRIES;
        });
        await().atMost(PATIENCE).until(() -> leads(behind, quick));

        await().atMost(PATIENCE).until(() -> {
            new UnreadyLeader(behind).run(); // each passes on once, and a further election can bring the member back
            return quick.getInfo().isLeaderReady();
        });

        assertThat(behind.getInfo().getLastAppliedIndex()).isLessThan(UnreadyLeader.MANY_ENTRIES);
    }

    /**
     * Asks the other member to pass its leadership on, unless the wanted one leads. It first has to copy its log there.
     * Otherwise only the other member could win each election, and would step down again before it has copied anything.
     */
    private static boolean leads(RaftServer.Division wanted, RaftServer.Division other) throws IOException {
        if (other.getInfo().isLeader()
                && Objects.equals(
                        wanted.getRaftLog().getLastEntryTermIndex(),
                        other.getRaftLog().getLastEntryTermIndex())) {
            RaftPeerId next = other.getInfo().isLeaderReady() ? wanted.getId() : null; // null: it only steps down
            var _ = other.getRaftServer()
                    .transferLeadershipAsync(new TransferLeadershipRequest(
                            ClientId.randomId(), other.getId(), other.getGroup().getGroupId(), 1, next, 1_000));
        }
        return wanted.getInfo().isLeader() && !other.getInfo().isLeader();
    }

    private static void write(RaftServer.Division leader, long entries) throws IOException {
        ClientId client = ClientId.randomId();
        CompletableFuture<RaftClientReply> last = new CompletableFuture<>();
        for (long call = 0; call < entries; call++) {
            last = leader.getRaftServer()
                    .submitClientRequestAsync(RaftClientRequest.newBuilder()
                            .setClientId(client)
                            .setServerId(leader.getId())
                            .setGroupId(leader.getGroup().getGroupId())
                            .setCallId(call)
                            .setMessage(Message.valueOf("entry"))
                            .setType(RaftClientRequest.writeRequestType())
                            .build());
        }
        last.join();
    }

    private static RaftServer start(
            List<String> addresses, int number, PartitionFile partition, Path directory, BaseStateMachine machine)
            throws IOException {
        String self = addresses.get(number);
        MetaSettings settings =
                new MetaSettings(self, addresses, directory.resolve("m" + number), MetaSettings.Timing.DEFAULT, null);
        RaftServer server = RaftServer.newBuilder()
                .setServerId(RaftMembers.peerId(self))
                .setGroup(RaftMembers.of(partition))
                .setProperties(RaftSetup.of(settings))
                .setParameters(RaftSetup.tls(null))
                .setStateMachine(machine)
                .build();
        server.start();
        return server;
    }
}
