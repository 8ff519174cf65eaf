// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.meta.Cluster;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.client.Metadata;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

@ResourceLock(Cluster.OF_MEMBERS)
final class FullDiskTest {

    private static final long MB = 1 << 20;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    private Path directory;

    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final List<MetaMember> members = new ArrayList<>();

    @AfterEach
    void stop() throws IOException {
        for (MetaMember member : members) {
            member.close();
        }
        scheduler.close();
    }

    @Test
    void givesUpItsReserveWhenAnotherProgramFillsTheDisk() {
        AtomicLong room = new AtomicLong(40 * MB);
        Path reserve = directory.resolve(DiskRoom.RESERVE);
        DiskRoom disk = new DiskRoom(
                directory, 48 * MB, () -> room.get() - reserve.toFile().length());
        disk.check();
        assertThat(disk.problem()).isEmpty();

        room.set(15 * MB);
        disk.check();
        assertThat(disk.problem().orElseThrow()).contains("15 MB left", "soon");

        room.set(4 * MB);
        assertThat(disk.isExhausted()).isTrue();
        disk.check();
        assertThat(disk.level()).isEqualTo(DiskRoom.Level.FULL);

        room.set(40 * MB);
        disk.check();
        assertThat(disk.problem()).isEmpty();
        assertThat(reserve).hasSize(4 * MB);
    }

    @Test
    void keepsRoomForDeletionsUntilTheOperatorTakesIt() throws IOException {
        AtomicLong room = new AtomicLong(40 * MB);
        Path reserve = directory.resolve(DiskRoom.RESERVE);
        Path ballast = directory.resolve(DiskRoom.BALLAST);
        DiskRoom disk = new DiskRoom(
                directory,
                48 * MB,
                () -> Math.max(
                        0,
                        room.get()
                                - reserve.toFile().length()
                                - ballast.toFile().length()));
        disk.check();

        room.set(4 * MB);
        disk.check();
        assertThat(disk.level()).isEqualTo(DiskRoom.Level.EXHAUSTED);
        assertThat(disk.problem().orElseThrow()).contains("remove the file " + ballast);

        Files.delete(ballast);
        disk.check();
        assertThat(disk.level()).as("deletions go on, new data is refused").isEqualTo(DiskRoom.Level.FULL);
        assertThat(disk.roomForRewrites()).isPositive();
        assertThat(ballast).doesNotExist();

        room.set(40 * MB);
        disk.check();
        assertThat(ballast).hasSize(4 * MB);
    }

    @Test
    void aSingleGatewayRefusesNewDataAndRecovers() throws Exception {
        AtomicLong free = new AtomicLong(40 * MB);
        MetaMember member = start(MetaSettings.alone(directory), free);
        try (Metadata node = Metadata.embedded(
                member, MetaSettings.Timing.DEFAULT, "one", "", new CountingMeters(), scheduler, Host.system())) {
            fillAndFree(node, free);
        }
    }

    @Test
    @Tag("slow")
    void twoFullDisksOfThreeDoTheSame() throws Exception {
        AtomicLong free = new AtomicLong(40 * MB);
        List<String> all = Cluster.freeAddresses(3);
        for (String self : all) {
            start(
                    new MetaSettings(
                            self, all, directory.resolve("m" + members.size()), MetaSettings.Timing.DEFAULT, null),
                    members.isEmpty() ? new AtomicLong(40 * MB) : free);
        }
        try (Metadata node =
                Metadata.remote(all, null, "one", "", MetaSettings.Timing.DEFAULT, new CountingMeters(), scheduler)) {
            fillAndFree(node, free);
        }
    }

    private void fillAndFree(Metadata node, AtomicLong free) throws Exception {
        node.start(PATIENCE);
        Claim first = done(connect(node, "known"));
        done(retain(node, first, "state", "1"));
        done(retain(node, first, "picture", "large"));

        free.set(5 * MB);
        Awaitility.await()
                .atMost(PATIENCE)
                .until(() -> node.problems().stream()
                                .filter(text -> text.contains("disk"))
                                .count()
                        > members.size() / 2);
        Claim claim = done(connect(node, "known"));
        assertThatThrownBy(() -> done(connect(node, "new"))).hasMessageContaining("disk of the metadata is full");
        assertThatThrownBy(() -> done(retain(node, claim, "new", "1")))
                .satisfies(
                        fault -> assertThat(GatewayException.of(fault).quota()).isEqualTo("disk"));
        Message ofApi = new Message(new TopicName("new"), Payload.ofUtf8("1"), Qos.AT_LEAST_ONCE, true, null);
        assertThatThrownBy(() -> done(node.retained().put(ofApi, new Origin.Backend(1, false))))
                .satisfies(fault ->
                        assertThat(GatewayException.of(fault).category()).isEqualTo(GatewayException.Category.RETRY));
        done(retain(node, claim, "state", "22"));
        done(retain(node, claim, "picture", ""));

        free.set(0);
        CompletionStage<Claim> waiting = connect(node, "known");
        Awaitility.await().atMost(PATIENCE).until(() -> members.stream().noneMatch(MetaMember::isReady));
        assertThat(waiting).isNotDone();

        free.set(40 * MB);
        Claim last = done(waiting);
        Awaitility.await().atMost(PATIENCE).ignoreExceptions().until(() -> done(retain(node, last, "new", "1")) > 0);
        assertThat(done(node.counts()).retained()).isEqualTo(2);
        Awaitility.await().atMost(PATIENCE).until(() -> members.stream().allMatch(MetaMember::isReady));
    }

    private MetaMember start(MetaSettings settings, AtomicLong free) throws IOException {
        MetaMember member = new MetaMember(
                settings,
                Host.system(),
                new DiskRoom(Files.createDirectories(settings.directory()), 48 * MB, free::get),
                new ScratchFile(settings.directory()));
        members.add(member);
        member.begin();
        return member;
    }

    private static CompletionStage<Claim> connect(Metadata node, String client) {
        return node.sessions()
                .claim(
                        new ClaimRequest(new ClientId(client), false, 1_000, null, Map.of()),
                        new Person(new ClientId(client), "", ""),
                        SessionStore.ANY_EPOCH,
                        () -> true)
                .thenApply(answer -> ((SessionStore.Granted) answer).claimed().claim());
    }

    private static CompletionStage<Long> retain(Metadata node, Claim claim, String topic, String payload) {
        return node.retained()
                .put(
                        new Message(
                                new TopicName(topic), Payload.ofUtf8(payload), Qos.AT_LEAST_ONCE, true, claim.client()),
                        new Origin.Published(claim));
    }

    private static <T> T done(CompletionStage<T> stage) {
        return stage.toCompletableFuture()
                .orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .join();
    }
}
