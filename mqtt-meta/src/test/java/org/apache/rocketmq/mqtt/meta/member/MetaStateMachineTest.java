// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MetaStateMachineTest {

    @TempDir
    private Path directory;

    private final List<Throwable> failures = new ArrayList<>();

    private MetaStateMachine machine(Scheduler scheduler) {
        return new MetaStateMachine(
                directory, 10_000, scheduler, new SystemTimes(directory, () -> 0), failures::add, Host.system());
    }

    /** A leader that lacked committed entries has cut the log of this member. */
    @Test
    void stopsIfTheLogHasOtherEntriesThanTheTables() throws IOException {
        try (ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
                MetaStateMachine machine = machine(scheduler)) {
            machine.getLifeCycle().startAndTransition(machine::open);
            machine.notifyTermIndexUpdated(2, 5);
            machine.notifyTermIndexUpdated(1, 3);
            machine.notifyTermIndexUpdated(2, 5);
            assertThat(failures).isEmpty();

            assertThatThrownBy(() -> machine.notifyTermIndexUpdated(3, 4)).hasMessageContaining("entry 4 of term 3");

            assertThat(failures).hasSize(1);
            assertThat(directory.resolve("state.distrusted")).exists();
        }
    }

    @ParameterizedTest
    @CsvSource({"3, 2, 5000, 5000", "3, 2, 500, -1", "2, 3, 5000, -1", "0, 3, 5000, -1"})
    void takesASnapshotWhenAMemberHasLeftAfterManyEntries(int before, int after, long index, long snapshot)
            throws IOException {
        try (ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
                MetaStateMachine machine = machine(scheduler)) {
            SnapshotStorage snapshots = (SnapshotStorage) machine.getStateMachineStorage();
            snapshots.open(directory.resolve("snapshots"));
            machine.getLifeCycle().startAndTransition(machine::open);

            configure(machine, index - 1, before, after);
            configure(machine, index, 0, after);
            configure(machine, index + 1, 0, after);

            assertThat(snapshots.latestIndex()).isEqualTo(snapshot);
            assertThat(failures).isEmpty();
        }
    }

    @Test
    void listsTheSnapshotsOnlyAfterANewOne() throws IOException {
        SnapshotRetentionPolicy two = new SnapshotRetentionPolicy() {
            @Override
            public int getNumSnapshotsRetained() {
                return 2;
            }
        };
        Path folder = directory.resolve("snapshots");
        try (ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
                MetaStateMachine machine = machine(scheduler)) {
            SnapshotStorage snapshots = (SnapshotStorage) machine.getStateMachineStorage();
            snapshots.open(folder);
            machine.getLifeCycle().startAndTransition(machine::open);
            for (long index = 5_000; index <= 15_000; index += 5_000) {
                configure(machine, index - 1, 3, 2);
                configure(machine, index, 0, 2);
                snapshots.cleanupOldSnapshots(two);
            }
            assertThat(folder.toFile().list()).containsExactlyInAnyOrder("checkpoint.1_10000", "checkpoint.1_15000");

            Path unseen = Files.createDirectory(folder.resolve("checkpoint.1_1"));
            snapshots.cleanupOldSnapshots(two);

            assertThat(unseen).exists();
        }
    }

    @Test
    void fewLargeEntriesMakeASnapshotDue() {
        SnapshotStorage snapshots = new SnapshotStorage(10_000, Host.system());
        for (int index = 0; index < 64; index++) {
            assertThat(snapshots.isDue(index, 0)).isFalse();
            snapshots.applied(4 << 20);
        }

        assertThat(snapshots.isDue(64, 0)).isTrue();
    }

    @Test
    void logThatGrowsSlowlyStaysShorterThanTheState() throws IOException {
        Path checkpoint = Files.createDirectories(directory.resolve("checkpoint.1_0"));
        Files.write(checkpoint.resolve("1.sst"), new byte[1_000]);
        SnapshotStorage snapshots = new SnapshotStorage(100, Host.system());
        snapshots.open(directory);

        assertThat(snapshots.isDue(100, 59_000)).isFalse();
        assertThat(snapshots.isDue(99, 60_000)).isFalse();
        assertThat(snapshots.isDue(100, 60_000)).isTrue();
    }

    /** Makes the calls of the Raft library for an entry that changes the members. */
    private static void configure(MetaStateMachine machine, long index, int before, int after) throws IOException {
        machine.notifyTermIndexUpdated(1, index);
        machine.notifyConfigurationChanged(
                1,
                index,
                RaftConfigurationProto.newBuilder()
                        .addAllOldPeers(Collections.nCopies(before, RaftPeerProto.getDefaultInstance()))
                        .addAllPeers(Collections.nCopies(after, RaftPeerProto.getDefaultInstance()))
                        .build());
        machine.takeSnapshot();
    }
}
