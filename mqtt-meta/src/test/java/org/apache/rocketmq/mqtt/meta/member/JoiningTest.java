// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.THROWABLE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.TimeDuration;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.meta.Cluster;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A second member joins a leader. Both are servers of the Raft library without tables. */
@ResourceLock(Cluster.OF_MEMBERS)
final class JoiningTest {

    private static final String SENDING = GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST;

    private final PartitionAdminClient admin =
            new PartitionAdminClient(RaftSetup.tls(null), Duration.ofSeconds(30), Host.system());
    private final List<RaftServer> servers = new ArrayList<>();

    @TempDir
    private Path directory;

    private List<String> both = List.of();
    private String leader = "";
    private String joining = "";
    private PartitionFile partition = PartitionFile.startedWith(List.of());

    @BeforeEach
    void choose() throws IOException {
        both = Cluster.freeAddresses(2);
        leader = both.get(0);
        joining = both.get(1);
        partition = PartitionFile.startedWith(List.of(leader));
    }

    @AfterEach
    void stop() throws IOException {
        CodeInjectionForTesting.remove(SENDING);
        for (RaftServer server : servers) {
            server.close();
        }
    }

    @Test
    void failsIfTheLibraryStopsTheMember() throws IOException {
        startLeader(RaftSetup.of(settings(leader)));
        MetaSettings settings = settings(joining);
        List<Throwable> failures = new ArrayList<>();

        new PartitionJoin(
                        settings,
                        new PartitionFinder(settings, admin, Host.system()),
                        admin,
                        this::openAndClose,
                        failures::add,
                        Host.system())
                .run();

        assertThat(failures).singleElement(THROWABLE).hasMessageContaining("start it again");
    }

    @Test
    void busyLeaderGivesUpASilentMember() throws IOException {
        RaftServer.Division division = startLeader(impatient());

        try (ThreadScheduler load = new ThreadScheduler("test-load")) {
            load.every(20, () -> write(division, 1));

            assertThatThrownBy(this::add).hasStackTraceContaining("NOPROGRESS");
        }
    }

    @Test
    void leaderDoesNotAddAMemberWhoseSenderHasFailed() throws IOException {
        RaftServer.Division division = startLeader(impatient());
        onSending(request -> {
            throw new IllegalStateException("the log was deleted meanwhile");
        });

        assertThatThrownBy(this::add).hasStackTraceContaining("NOPROGRESS");

        assertThat(RaftMembers.everyName(division.getRaftConf())).containsExactly(leader);
    }

    @Test
    void memberReceivesTheLogInSmallRequests() throws IOException {
        RaftServer.Division division = startLeader(RaftSetup.of(settings(leader)));
        for (int i = 0; i < 20; i++) {
            write(division, 100_000);
        }
        start(joining, new PartitionFile(partition.id(), List.of(), both), RaftSetup.of(settings(joining)));
        List<Integer> sizes = new CopyOnWriteArrayList<>();
        onSending(request -> {
            // the leader can add it before it has all entries; then no time limit applies
            if (!RaftMembers.everyName(division.getRaftConf()).contains(joining)) {
                sizes.add(request.getSerializedSize());
            }
        });

        add();

        assertThat(Collections.max(sizes)).isBetween(100_000, 400_000);
    }

    private RaftProperties impatient() throws IOException {
        RaftProperties properties = RaftSetup.of(settings(leader));
        RaftServerConfigKeys.setStagingTimeout(properties, TimeDuration.valueOf(1_500, TimeUnit.MILLISECONDS));
        return properties;
    }

    private void add() throws IOException {
        RaftClientReply reply = admin.change(leader, partition.id(), List.of(leader), both, Duration.ofSeconds(30));
        if (!reply.isSuccess()) {
            throw reply.getException();
        }
    }

    private void onSending(Consumer<AppendEntriesRequestProto> listener) {
        CodeInjectionForTesting.put(SENDING, (member, other, arguments) -> {
            if (RaftMembers.peerId(leader).equals(member)
                    && arguments[0] instanceof AppendEntriesRequestProto request) {
                listener.accept(request);
            }
            return true;
        });
    }

    private static void write(RaftServer.Division leader, int bytes) {
        try {
            leader.getRaftServer()
                    .submitClientRequest(RaftClientRequest.newBuilder()
                            .setClientId(ClientId.randomId())
                            .setServerId(leader.getId())
                            .setGroupId(leader.getGroup().getGroupId())
                            .setMessage(RaftMembers.message(new byte[bytes]))
                            .setType(RaftClientRequest.writeRequestType())
                            .build());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private RaftServer.Division openAndClose(PartitionFile found) throws IOException {
        RaftServer.Division division = start(joining, found, RaftSetup.of(settings(joining)));
        division.close();
        return division;
    }

    private MetaSettings settings(String self) throws IOException {
        Path folder = Files.createDirectories(directory.resolve(self.replace(':', '_')));
        return new MetaSettings(self, both, folder, MetaSettings.Timing.DEFAULT, null);
    }

    private RaftServer.Division startLeader(RaftProperties properties) throws IOException {
        RaftServer.Division division = start(leader, partition, properties);
        Awaitility.await().atMost(Duration.ofSeconds(30)).until(division.getInfo()::isLeaderReady);
        return division;
    }

    private RaftServer.Division start(String self, PartitionFile file, RaftProperties properties) throws IOException {
        RaftServer server = RaftServer.newBuilder()
                .setServerId(RaftMembers.peerId(self))
                .setGroup(RaftMembers.of(file))
                .setProperties(properties)
                .setStateMachine(new BaseStateMachine())
                .build();
        servers.add(server);
        server.start();
        return server.getDivision(file.id());
    }
}
