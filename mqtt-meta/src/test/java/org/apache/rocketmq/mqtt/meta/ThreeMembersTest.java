// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.Claims;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.meta.client.Metadata;
import org.apache.rocketmq.mqtt.meta.command.Answer.RetainedPage;
import org.apache.rocketmq.mqtt.meta.command.Answer.StatusCounts;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.member.ForcedLeader;
import org.apache.rocketmq.mqtt.meta.member.MemberFiles;
import org.apache.rocketmq.mqtt.meta.member.MembershipAdmin;
import org.apache.rocketmq.mqtt.meta.member.SlowLink;
import org.apache.rocketmq.mqtt.meta.state.DataFormat;
import org.apache.rocketmq.mqtt.meta.state.TableDump;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Stops and restarts members under load, in one process on the loopback interface. */
@Tag("slow")
@ResourceLock(Cluster.OF_MEMBERS)
final class ThreeMembersTest {

    /** Longer than any test machine needs to elect a leader. */
    private static final Duration LONG_LEASE = Duration.ofMinutes(2);

    private static final String SHORT_LEASE = "short-lease";
    private static final String NO_SNAPSHOTS = "no-snapshots";

    @TempDir
    private Path directory;

    private Cluster cluster;

    @BeforeEach
    void start(TestInfo test) throws IOException {
        Duration lease = test.getTags().contains(SHORT_LEASE) ? Duration.ofSeconds(5) : LONG_LEASE;
        long snapshotEvery = test.getTags().contains(NO_SNAPSHOTS) ? 100_000 : 10;
        cluster = new Cluster(
                directory, new MetaSettings.Timing(Duration.ofDays(1), lease, Duration.ZERO, snapshotEvery));
    }

    @AfterEach
    void stop() throws IOException {
        cluster.close();
    }

    @Test
    void writesContinueAfterTheLeaderStops() throws IOException, InterruptedException {
        Metadata node = cluster.node("node-1");
        Load load = new Load(node);
        load.run(200);
        List<CompletionStage<Long>> underWay = load.begin(300);

        cluster.stop(cluster.awaitLeader());

        load.end(underWay);
        load.run(200);
        load.checkEachTookPlaceOnce();
    }

    @Test
    void stoppingLeaderTransfersItsLeadership() throws IOException, InterruptedException {
        Load load = new Load(cluster.node("node-1"));
        load.run(200);
        String leader = cluster.awaitLeader();

        cluster.stop(leader);

        assertThat(cluster.leader()).isPresent(); // there is a leader without an election timeout
        load.run(200);
        load.checkEachTookPlaceOnce();
    }

    /** The new leader does not wait until it can judge the leases of nodes. */
    @Test
    void delayedWillIsDueAfterTheLeaderStops() throws IOException, InterruptedException {
        Metadata node = cluster.node("node-1");
        List<DueWill> reported = new CopyOnWriteArrayList<>();
        node.wills().listen(reported::add);
        Will will = new Will(
                new TopicName("gone"),
                Payload.ofUtf8("x"),
                Qos.AT_LEAST_ONCE,
                false,
                2,
                Will.NEVER,
                PublishProperties.NONE);
        Claim claim = done(node.sessions().claim(new ClaimRequest(new ClientId("c"), false, 100, will, Map.of())))
                .claim();
        assertThat(done(node.sessions().end(claim, List.of()))).isEmpty();

        cluster.stop(cluster.awaitLeader());

        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .untilAsserted(
                        () -> assertThat(reported).extracting(DueWill::claim).containsExactly(claim));
    }

    @Test
    void survivesARollingRestart() throws IOException, InterruptedException {
        Metadata node = cluster.node("node-1");
        Load load = new Load(node);
        load.run(100);
        for (String address : cluster.addresses()) {
            List<CompletionStage<Long>> underWay = load.begin(100);
            cluster.stop(address);
            load.end(underWay);
            load.run(100);
            cluster.start(address);
            awaitCaughtUp(address);
        }
        load.checkEachTookPlaceOnce();
    }

    @Test
    void sendsASnapshotToAMemberWithAnEmptyDisk() throws IOException, InterruptedException {
        Metadata node = cluster.node("node-1");
        String leader = cluster.awaitLeader();
        String lost = cluster.addresses().stream()
                .filter(address -> !address.equals(leader))
                .findFirst()
                .orElseThrow();
        cluster.stop(lost);
        cluster.wipe(lost);
        fill(node, 0, 60); // creates several log files; the first are deleted after a snapshot
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .ignoreExceptionsInstanceOf(UncheckedIOException.class) // the member deletes files meanwhile
                .untilAsserted(() -> assertThat(cluster.logFiles(leader))
                        .as("the beginning of the log is gone")
                        .isNotEmpty()
                        .noneMatch(name -> name.startsWith("log_0-") || name.equals("log_inprogress_0")));

        cluster.start(lost);

        awaitCaughtUp(lost);
        fill(node, 60, 65);
        awaitCaughtUp(lost);
        for (int i = 0; i < 65; i++) {
            Query find = new Query.FindRetained(new TopicFilter("large/" + i), null, 1, true, true);
            RetainedPage found = (RetainedPage) cluster.member(lost).ask(find);
            assertThat(found.page().messages()).as("message " + i).hasSize(1);
        }
        cluster.awaitAllReady();
        cluster.stop(leader);
        fill(node, 65, 70);
        assertThat(((StatusCounts) cluster.member(lost).ask(new Query.Status())).retained())
                .isGreaterThanOrEqualTo(65);
    }

    /** Only a and b have the entries. If b voted with a part of them, it would elect a leader together with c. */
    @Test
    @Tag(NO_SNAPSHOTS)
    void memberWithANewDiskOnASlowLinkDoesNotVoteWhenTheLeaderFails() throws IOException, InterruptedException {
        Metadata node = cluster.node("node-1");
        List<String> followers = followers();
        String b = followers.get(0);
        String c = followers.get(1);
        String a = cluster.addresses().stream()
                .filter(address -> !followers.contains(address))
                .findAny()
                .orElseThrow();
        cluster.stop(c);
        fill(node, 0, 20); // more than one request holds
        cluster.stop(b);
        cluster.wipe(b);

        SlowLink link = new SlowLink(b);
        try (link) {
            cluster.start(b);
            awaitObstacle(b, "not a member yet");
            cluster.start(c);
            patiently().ignoreExceptionsInstanceOf(GatewayException.class).until(() -> retained(b) > 0);
            awaitProblem(node, b + " receives the metadata");
            cluster.stop(a);

            awaitObstacle(c, "no leader");
            awaitProblem(node, "most members must run");
            assertThat(retained(b)).isLessThan(20);
            assertThat(cluster.leader()).isEmpty();
            assertThat(cluster.member(b).isReady()).isFalse();
            assertThatThrownBy(() -> MemberFiles.open(cluster.directoryOf(b))).hasMessageContaining("not received all");
        }
        cluster.stop(b); // its part of the log lists it as a member
        cluster.start(b);
        assertThat(cluster.member(b).status()).doesNotContain("applied=");
        cluster.start(a);

        cluster.awaitAllReady();
        assertThat(List.of(a, b, c))
                .allSatisfy(member -> assertThat(retained(member)).isEqualTo(20));
        assertSameChecksums();
    }

    @Test
    @Tag(NO_SNAPSHOTS)
    void memberWithADamagedLogNamesTheEntryAndJoinsAgain() throws IOException, InterruptedException {
        Load load = new Load(cluster.node("node-1"));
        load.run(20);
        String damaged = followers().get(0);
        awaitCaughtUp(damaged);
        cluster.stop(damaged);
        Path file = LogDamage.changeByteOf(cluster.directoryOf(damaged), "dev-3");
        load.run(200); // the leader gets an error from the stopped member for each entry

        cluster.start(damaged);

        cluster.awaitAllReady();
        assertThat(cluster.member(damaged).problems())
                .singleElement(STRING)
                .containsPattern("log entry \\d+ is damaged")
                .contains(file.toString(), "check the disk");
        assertSameChecksums();
        load.checkEachTookPlaceOnce();
    }

    /** With its old log, it could elect a member that lacks acknowledged entries. */
    @Test
    @Tag(NO_SNAPSHOTS)
    void memberThatWasRestoredAloneDoesNotVoteAndJoinsAgain() throws IOException, InterruptedException {
        Load load = new Load(cluster.node("node-1"));
        String restored = followers().get(0);
        Path folder = cluster.directoryOf(restored);
        try (MemberFiles backup = MemberFiles.open(folder)) {
            for (int i = 0; i < 3; i++) {
                load.run(20);
                awaitCaughtUp(restored);
            }
            cluster.stop(restored);
            cluster.wipe(restored);
            for (Map.Entry<Path, InputStream> file : backup.contents().entrySet()) {
                Path copy = folder.resolve(file.getKey());
                Files.createDirectories(copy.getParent());
                Files.copy(file.getValue(), copy);
            }
        }
        String leader = cluster.awaitLeader();
        cluster.stop(leader);

        cluster.start(restored);

        assertThat(cluster.member(restored).problems()).singleElement(STRING).contains("an old copy");
        awaitObstacle(restored, "must not vote");
        cluster.start(leader);
        cluster.awaitAllReady();
        assertSameChecksums();
        load.checkEachTookPlaceOnce();
    }

    @Test
    void memberWithOtherRowsRaisesAnAlarmAndDoesNotStayLeader() throws IOException, InterruptedException {
        Metadata node = cluster.node("node-1");
        fill(node, 0, 1);
        String odd = followers().get(0);
        awaitCaughtUp(odd);
        cluster.stop(odd);
        TableDump.deleteRow(cluster.directoryOf(odd).resolve("state"), "retained", "large/0");
        cluster.start(odd);
        cluster.awaitAllReady();

        assertThat(cluster.admin().verify().differ()).isTrue();

        awaitObstacle(odd, "the metadata differs");
        awaitProblem(node, odd + " has other metadata");
        patiently()
                .untilAsserted(() -> assertThat(cluster.addresses())
                        .filteredOn(address -> !address.equals(odd))
                        .map(cluster::member)
                        .allSatisfy(member -> {
                            assertThat(member.problems()).singleElement(STRING).contains("differs from that of " + odd);
                            assertThat(member.isReady()).isTrue();
                        }));

        patiently().ignoreExceptions().until(() -> ForcedLeader.transfer(cluster.awaitLeader(), odd));

        patiently().until(() -> cluster.leader().filter(now -> !now.equals(odd)).isPresent());
    }

    private void assertSameChecksums() throws IOException, InterruptedException {
        MembershipAdmin.Checksums found = cluster.admin().verify();
        assertThat(found.byMember()).containsOnlyKeys(cluster.addresses());
        assertThat(found.differ()).isFalse();
        assertThat(cluster.member(cluster.awaitLeader()).status())
                .containsPattern("checksum=[0-9a-f]{16} checksumIndex=\\d+");
    }

    private static ConditionFactory patiently() {
        return Awaitility.await().atMost(Duration.ofSeconds(60));
    }

    private void awaitObstacle(String address, String text) {
        patiently()
                .untilAsserted(
                        () -> assertThat(cluster.member(address).obstacle().orElse(""))
                                .contains(text));
    }

    private static void awaitProblem(Metadata node, String text) {
        patiently().untilAsserted(() -> assertThat(node.problems()).anyMatch(problem -> problem.contains(text)));
    }

    private List<String> followers() {
        String leader = cluster.awaitLeader();
        return cluster.addresses().stream()
                .filter(address -> !address.equals(leader))
                .toList();
    }

    private long retained(String address) {
        return ((StatusCounts) cluster.member(address).ask(new Query.Status())).retained();
    }

    @Test
    void addedRouteIsKnownToOtherNodes() throws IOException, InterruptedException {
        Metadata first = cluster.node("node-1");
        Metadata second = cluster.node("node-2");
        for (int i = 0; i < 30; i++) {
            done(first.routes().add(new TopicFilter("t/" + i + "/+")));

            List<TopicFilter> found = new ArrayList<>();
            second.routes().match(new TopicName("t/" + i + "/x"), found::add);
            assertThat(found).containsExactly(new TopicFilter("t/" + i + "/+"));
        }
        assertThat(cluster.meters.count("mqtt_meta_barrier_late")).isZero();
    }

    @Test
    @Tag(SHORT_LEASE)
    void anotherNodeReceivesTheWillsOfADeadNode() throws IOException, InterruptedException {
        Metadata living = cluster.node("node-1");
        Metadata dying = cluster.node("node-2");
        List<DueWill> told = new CopyOnWriteArrayList<>();
        living.wills().listen(told::add);
        Will will = new Will(new TopicName("will"), Payload.ofUtf8("gone"), Qos.AT_LEAST_ONCE, false);
        done(dying.sessions().claim(Claims.of(new ClientId("dev-1"), true, will)));
        done(dying.routes().add(new TopicFilter("t/+")));
        Awaitility.await().until(() -> living.routes().hasPeer(new ClientId("dev-1")));

        dying.close();

        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(told).hasSize(1));
        assertThat(told.get(0).claim().client()).isEqualTo(new ClientId("dev-1"));
        Awaitility.await().untilAsserted(() -> {
            List<TopicFilter> found = new ArrayList<>();
            living.routes().match(new TopicName("t/x"), found::add);
            assertThat(found).isEmpty();
            assertThat(living.routes().hasPeer(new ClientId("dev-1"))).isFalse();
        });
        done(living.wills().published(told.get(0)));
    }

    private void awaitCaughtUp(String address) {
        String leader = cluster.awaitLeader();
        long index = applied(leader);
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .ignoreExceptionsInstanceOf(GatewayException.class) // while a snapshot replaces the state
                .until(() -> applied(address) >= index);
    }

    private long applied(String address) {
        return ((StatusCounts) cluster.member(address).ask(new Query.Status())).appliedIndex();
    }

    private static void fill(Metadata node, int from, int to) {
        for (int i = from; i < to; i++) {
            Payload payload = Payload.of(new byte[500_000]);
            done(node.retained()
                    .put(
                            new Message(new TopicName("large/" + i), payload, Qos.AT_LEAST_ONCE, true, null),
                            new Origin.Backend(1)));
        }
    }

    private static <T> T done(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(30, TimeUnit.SECONDS).join();
    }

    /** Claims new clients continuously. Each claim uses one epoch, so a claim that was applied twice leaves a gap. */
    private static final class Load {

        private final Metadata node;
        private final List<Long> epochs = new ArrayList<>();
        private final Set<ClientId> clients = new HashSet<>();

        Load(Metadata node) {
            this.node = node;
        }

        List<CompletionStage<Long>> begin(int count) {
            List<CompletionStage<Long>> stages = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                ClientId client = new ClientId("dev-" + clients.size());
                clients.add(client);
                stages.add(node.sessions()
                        .claim(Claims.of(client, false, null))
                        .thenApply(claimed -> claimed.claim().epoch()));
            }
            return stages;
        }

        void end(List<CompletionStage<Long>> stages) {
            stages.forEach(stage -> epochs.add(done(stage)));
        }

        void run(int count) {
            for (int i = 0; i < count; i += 10) {
                end(begin(10));
            }
        }

        void checkEachTookPlaceOnce() {
            long first = epochs.stream().mapToLong(Long::longValue).min().orElseThrow();
            assertThat(epochs)
                    .containsExactlyInAnyOrderElementsOf(LongStream.range(first, first + clients.size())
                            .boxed()
                            .toList());
            clients.stream()
                    .collect(Collectors.toMap(
                            client -> client, client -> node.sessions().claim(Claims.of(client, false, null))))
                    .forEach((client, claim) -> assertThat(done(claim).isPresent())
                            .as("session of " + client)
                            .isTrue());
            assertThat(done(node.bookmarks().load(""))).containsOnlyKeys(DataFormat.FIRST_FORMAT);
        }
    }
}
