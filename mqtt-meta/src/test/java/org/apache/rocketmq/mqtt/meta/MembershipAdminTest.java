// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Claims;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.meta.client.Metadata;
import org.apache.rocketmq.mqtt.meta.command.Answer.StatusCounts;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.member.MemberFiles;
import org.apache.rocketmq.mqtt.meta.member.MembershipAdmin;
import org.apache.rocketmq.mqtt.meta.member.MetaMember;
import org.apache.rocketmq.mqtt.meta.member.PartitionSurvey;
import org.apache.rocketmq.mqtt.meta.member.SecretCertificate;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Changes the members of partitions with sessions and retained messages. */
@Tag("slow")
@ResourceLock(Cluster.OF_MEMBERS)
final class MembershipAdminTest {

    private static final MetaSettings.Timing TIMING =
            new MetaSettings.Timing(Duration.ofDays(1), Duration.ofSeconds(10), Duration.ZERO, 10);

    @TempDir
    private Path directory;

    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final Map<String, MetaMember> members = new TreeMap<>();
    private final List<Metadata> nodes = new ArrayList<>();

    // the addresses of the members
    private String a = "";
    private String b = "";
    private String c = "";
    private String d = "";

    @BeforeEach
    void choose() throws IOException {
        List<String> free = Cluster.freeAddresses(4).stream().sorted().toList();
        a = free.get(0);
        b = free.get(1);
        c = free.get(2);
        d = free.get(3);
    }

    @AfterEach
    void stop() throws IOException {
        for (Metadata node : nodes) {
            node.close();
        }
        Cluster.closeAll(members.values());
        scheduler.close();
    }

    @Test
    void replacesAMemberByOneAtAnotherAddress() throws Exception {
        start(a, a, b, c);
        start(b, a, b, c);
        start(c, a, b, c);
        Metadata node = node(a, b, c);
        store(node, 0, 10);
        awaitStored(10, a, b, c);
        stop(c); // the host of c is lost

        start(d, a, b, d);
        assertThat(membership(a).replace(c, d).members()).containsExactlyInAnyOrder(a, b, d);

        awaitStored(10, d);
        awaitKnown(node, d);
        stop(a); // d votes: the partition continues with it
        store(node, 10, 20);
        awaitStored(20, b, d);
        start(a, a, b, d); // restarts with the new list, although it was down during the change
        start(c, a, b, c); // the lost host returns
        awaitStored(20, a);
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(member(c).obstacle())
                        .hasValueSatisfying(why -> assertThat(why).contains("not a member")));
        checkSessions(node, 20);
    }

    @Test
    void growsFromOneToThreeMembers() throws Exception {
        start(b, b);
        Metadata node = node(b);
        store(node, 0, 10);
        start(a, a, b, c); // the configuration changes before the partition
        assertThat(member(a).isReady()).isFalse();

        membership(b).add(a);
        start(c, a, b, c);
        membership(b).add(c);

        awaitStored(10, a, b, c);
        awaitKnown(node, a, c);
        stop(b); // the node was not configured with the others
        store(node, 10, 20);
        awaitStored(20, a, c);
        start(b, b); // the file of b still contains the old list
        awaitStored(20, b);
        checkSessions(node, 20);
    }

    /** The new members start first, and have enough time to elect one of them. */
    @Test
    void editedListDoesNotCreateASecondPartition() throws Exception {
        start(c, c);
        store(node(c), 0, 5);
        stop(c);
        start(a, a, b, c);
        start(b, a, b, c);

        assertThatThrownBy(() -> start(c, a, b, c))
                .isInstanceOf(GatewayException.class)
                .hasMessageContaining("membersAddress: " + String.join(",", a, b, c))
                .hasMessageContaining("the group " + c)
                .hasMessageContaining("meta.sh members add");
        assertThat(member(a).isReady()).isFalse();
        Awaitility.await()
                .untilAsserted(() -> assertThat(member(a).obstacle())
                        .hasValueSatisfying(why -> assertThat(why).endsWith("no answer from " + c)));

        start(c, c);
        membership(c).add(a);
        membership(c).add(b);
        awaitStored(5, a, b, c);
    }

    /** Two members lose their disks at the same time. The data of the third must survive. */
    @Test
    void emptyMembersCannotOutvoteTheMemberWithData() throws Exception {
        start(a, a, b, c);
        start(b, a, b, c);
        start(c, a, b, c);
        store(node(a, b, c), 0, 5);
        awaitStored(5, a, b, c);
        stop(a);
        stop(b);
        stop(c);

        startIn("a-new", a, a, b, c);
        startIn("b-new", b, a, b, c);
        start(c, a, b, c);

        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .until(() -> member(a).obstacle().orElse("").contains("not a member yet")
                        && member(b).obstacle().orElse("").contains("not a member yet"));
        assertThat(member(c).isReady()).isFalse();
        Awaitility.await()
                .ignoreExceptionsInstanceOf(GatewayException.class) // the state is not open yet
                .untilAsserted(() -> assertThat(stored(c)).isEqualTo(5));
    }

    @Test
    void embeddedMetadataBecomesAPartitionOfOneAndThenThree() throws Exception {
        Path folder = directory.resolve("gateway");
        try (Metadata inside = Metadata.embedded(
                MetaSettings.alone(folder).with(TIMING), "node-1", "", new CountingMeters(), scheduler)) {
            inside.start(Duration.ofSeconds(20));
            store(inside, 0, 10);
        }

        assertThatThrownBy(() -> startIn("gateway", a, a, b, c))
                .isInstanceOf(GatewayException.class)
                .hasMessageContaining("has the metadata of a gateway");
        startIn("gateway", a, a);
        Metadata node = node(a);
        checkSessions(node, 10);
        start(b, a, b, c);
        start(c, a, b, c);
        membership(a, b).add(b);
        membership(a, b).add(c);

        awaitStored(10, a, b, c);
        awaitKnown(node, b, c);
        stop(a);
        checkSessions(node, 10);
        assertThatThrownBy(() -> Metadata.embedded(
                        MetaSettings.alone(folder).with(TIMING), "node-1", "", new CountingMeters(), scheduler))
                .isInstanceOf(GatewayException.class)
                .hasMessageContaining("metaAddr: not set");
    }

    /** The empty nodes start first, and no operator adds them. */
    @Test
    void singleGatewayGrowsIntoThreeNodes() throws Exception {
        storeInSingleGateway("c", 10);
        storeInSingleGateway("other", 1);
        TlsFiles tls = SecretCertificate.write(directory.resolve("tls"), "the secret", List.of(a, b, c));
        Map<Path, String> before = contents("other");
        assertThatThrownBy(() -> startNode("other", b, tls))
                .hasMessageContainingAll(
                        "only the first of clusterNodes, " + c,
                        b + " first in clusterNodes on all nodes",
                        "move this folder away",
                        "on the first node only");
        assertThat(contents("other")).isEqualTo(before);
        startNode("a", a, tls);
        startNode("b", b, tls);
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .until(() -> member(a).obstacle().orElse("").contains("no answer from " + c + " "));

        startNode("c", c, tls);

        awaitStored(10, a, b, c);
        PartitionSurvey survey = new PartitionSurvey(List.of(a, b, c), tls, Host.system());
        assertThat(survey.run().silent()).isEmpty();
        TlsFiles wrong = SecretCertificate.write(directory.resolve("wrong"), "another secret", List.of(a));
        assertThat(new PartitionSurvey(List.of(a), wrong, Host.system()).run().silent())
                .containsExactly(a);
        assertThat(new PartitionSurvey(List.of(a), null, Host.system()).run().silent())
                .containsExactly(a);

        stop(c);
        assertThat(survey.run().lacksMajority()).isFalse();
        assertThatThrownBy(() -> startNode("other", c, tls)).hasMessageContaining("has other metadata than");
        try (Metadata refused = singleGateway("other")) {
            assertThat(done(refused.counts()).retained()).isEqualTo(1);
        }
        assertThatThrownBy(() -> singleGateway("c")).hasMessageContaining("not set, nor clusterNodes");
        stop(b);
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .until(() -> survey.run().lacksMajority());
    }

    @Test
    void aBackupContinuesOnOtherHostsAndInASingleGateway() throws Exception {
        startIn("old", d, d);
        try (Metadata node = node(d)) {
            store(node, 0, 5);
            restore("old", "earlier");
            store(node, 5, 10);
        }
        stop(d);
        for (String folder : List.of("a", "b", "c", "single", "copy")) {
            restore("old", folder);
        }
        Files.delete(directory.resolve("copy").resolve(MemberFiles.RESTORED));
        assertThatThrownBy(() -> startIn("copy", a, a, b, c))
                .hasMessageContainingAll("is a copy from one of " + d, "members reset");

        startIn("a", a, a, b, c);
        startIn("b", b, c, b, a);
        awaitStored(10, a, b);
        assertThatThrownBy(() -> startIn("earlier", c, a, b, c))
                .hasMessageContainingAll("runs with other metadata", "the same backup on each host");
        startIn("c", c, a, b, c);
        awaitStored(10, c);
        stop(a);
        startIn("a", a, a, b, c);

        checkSessions(node(a, b, c), 10);
        try (Metadata single = singleGateway("single")) {
            checkSessions(single, 10);
        }
    }

    private void restore(String from, String to) throws IOException {
        try (MemberFiles backup = MemberFiles.open(directory.resolve(from))) {
            for (Map.Entry<Path, InputStream> file : backup.contents().entrySet()) {
                Path copy = directory.resolve(to).resolve(file.getKey());
                Files.createDirectories(copy.getParent());
                Files.copy(file.getValue(), copy);
            }
        }
        Files.createFile(directory.resolve(to).resolve(MemberFiles.RESTORED));
    }

    @Test
    void membersAcceptBothSecretsDuringAChange() throws Exception {
        startNode("a", a, secrets("old", "new"));
        startNode("b", b, secrets("new", "old"));
        startNode("c", c, secrets("new", "old"));
        awaitStored(0, a, b, c);

        assertThat(new PartitionSurvey(List.of(a), secrets("third", "old"), Host.system())
                        .run()
                        .silent())
                .containsExactly(a);
    }

    private TlsFiles secrets(String own, String other) throws IOException {
        List<String> all = List.of(a, b, c);
        TlsFiles derived = SecretCertificate.write(directory.resolve(own), own, all);
        return new TlsFiles(
                derived.certificate(), derived.key(), SecretCertificate.trustAlso(derived, other, all, List.of()));
    }

    private void storeInSingleGateway(String folder, int count) throws Exception {
        try (Metadata inside = singleGateway(folder)) {
            store(inside, 0, count);
        }
    }

    private Metadata singleGateway(String folder) throws IOException, InterruptedException {
        Metadata inside = Metadata.embedded(
                MetaSettings.alone(directory.resolve(folder)).with(TIMING),
                "node-1",
                "",
                new CountingMeters(),
                scheduler);
        inside.start(Duration.ofSeconds(30));
        return inside;
    }

    private void startNode(String folder, String self, TlsFiles tls) throws IOException {
        start(new MetaSettings(self, List.of(c, a, b), directory.resolve(folder), TIMING, tls, "", true));
    }

    private Map<Path, String> contents(String folder) throws IOException {
        Map<Path, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory.resolve(folder))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.put(file, Files.size(file) + " bytes of " + Files.getLastModifiedTime(file));
            }
        }
        return contents;
    }

    /** The copy takes itself for c, but the others reach the original. */
    @Test
    void emptyCopyOfAHostDoesNotRemoveTheRunningMember() throws Exception {
        start(a, a, b, c);
        start(b, a, b, c);
        start(c, a, b, c);
        awaitStored(0, a, b, c);
        MetaSettings ofCopy =
                new MetaSettings(c, List.of(a, b, c), directory.resolve("copy"), TIMING, null, "127.0.0.2", true);

        try (MetaMember copy = new MetaMember(ofCopy, Host.system())) {
            copy.begin();
            Awaitility.await()
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> copy.obstacle().orElse("").contains("another process answers the leader as " + c));
        }

        assertThat(membership(a).view().members()).containsExactly(a, b, c);
        awaitStored(0, c);
        stop(c);
        startIn("new disk", c, a, b, c);
        awaitStored(0, c);
    }

    @Test
    void refusesMembersOfTwoPartitions() throws Exception {
        start(a, a);
        start(b, b);
        store(node(a), 0, 3);

        assertThatThrownBy(() -> membership(a).add(b)).hasMessageContaining(b + ": has metadata of another group");
        assertThatThrownBy(() -> node(a, b)).hasMessageContaining("metaAddr names members of different groups");
        start(c, a, b, c);
        Awaitility.await().until(() -> member(c).obstacle().orElse("").contains("members of different groups"));
    }

    @Test
    void refusesChangesThatWouldStopThePartition() throws Exception {
        start(a, a);

        assertThatThrownBy(() -> membership(a).remove(a)).hasMessageContaining("is the only member");
        assertThatThrownBy(() -> membership(a).remove(b)).hasMessageContaining("is no member (expected: one of " + a);
        assertThatThrownBy(() -> membership(a).add(a)).hasMessageContaining("is a member already");
        MembershipAdmin impatient =
                new MembershipAdmin(List.of(a), null, Duration.ZERO, Duration.ofSeconds(5), Host.system());
        assertThatThrownBy(() -> impatient.add(b)).hasMessageContaining(b + ": does not answer");
        start(b, a, b);
        membership(a).add(b);
        stop(b);
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThatThrownBy(impatient::view).hasMessageContaining("no leader"));
    }

    private void start(String self, String... all) throws IOException {
        startIn(self.replace(':', '_'), self, all);
    }

    private void startIn(String folder, String self, String... all) throws IOException {
        start(new MetaSettings(self, List.of(all), directory.resolve(folder), TIMING, null));
    }

    private void start(MetaSettings settings) throws IOException {
        MetaMember member = new MetaMember(settings, Host.system());
        members.put(settings.self(), member);
        member.begin();
    }

    private void stop(String address) throws IOException {
        MetaMember member = members.remove(address);
        if (member != null) {
            member.close();
        }
    }

    private MetaMember member(String address) {
        MetaMember member = members.get(address);
        assertThat(member).as("member " + address).isNotNull();
        return member;
    }

    private static MembershipAdmin membership(String... known) {
        return new MembershipAdmin(List.of(known), null, Duration.ofSeconds(20), Duration.ofSeconds(60), Host.system());
    }

    private Metadata node(String... known) throws IOException, InterruptedException {
        Metadata node = Metadata.remote(
                List.of(known), null, "node-" + (nodes.size() + 1), "", TIMING, new CountingMeters(), scheduler);
        nodes.add(node);
        node.start(Duration.ofSeconds(30));
        return node;
    }

    /** Stores a session and a retained message for each number. */
    private static void store(Metadata node, int from, int to) {
        for (int i = from; i < to; i++) {
            done(node.sessions().claim(Claims.of(new ClientId("dev-" + i), false, null)));
            Message message = new Message(new TopicName("t/" + i), Payload.ofUtf8("x"), Qos.AT_LEAST_ONCE, true, null);
            done(node.retained().put(message, new Origin.Backend(1)));
        }
    }

    private static void checkSessions(Metadata node, int count) {
        for (int i = 0; i < count; i++) {
            assertThat(done(node.sessions().claim(Claims.of(new ClientId("dev-" + i), false, null)))
                            .isPresent())
                    .as("session " + i)
                    .isTrue();
        }
        assertThat(done(node.counts()).retained()).isEqualTo(count);
    }

    private void awaitStored(int count, String... addresses) {
        for (String address : addresses) {
            Awaitility.await("what " + address + " has stored")
                    .atMost(Duration.ofSeconds(30))
                    .ignoreExceptionsInstanceOf(GatewayException.class) // the state is not open yet
                    .until(() -> member(address).isReady() && stored(address) == count);
        }
    }

    private static void awaitKnown(Metadata node, String... addresses) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(node.status()).contains(addresses));
    }

    private long stored(String address) {
        return ((StatusCounts) member(address).ask(new Query.Status())).retained();
    }

    private static <T> T done(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(30, TimeUnit.SECONDS).join();
    }
}
