// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.Claims;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.client.lease.MemberFormats;
import org.apache.rocketmq.mqtt.meta.client.lease.Transport;
import org.apache.rocketmq.mqtt.meta.client.lease.UpgradeGuard.TooOldException;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Entry;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Reply;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.member.MemberFeatures;
import org.apache.rocketmq.mqtt.meta.member.MetaMember;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A gateway starts beside members and gateways of other releases. */
final class UpgradeTest {

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final MetaSettings.Timing TIMING =
            new MetaSettings.Timing(Duration.ofDays(1), Duration.ofSeconds(4), Duration.ZERO, 100_000);

    @TempDir
    private Path directory;

    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final List<Metadata> gateways = new ArrayList<>();
    private final AtomicLong sequence = new AtomicLong();
    private final AtomicLong writes = new AtomicLong();
    private final AtomicLong unanswered = new AtomicLong();
    private MetaMember member;
    private volatile int formatOfLeader = 7;
    private volatile MemberFormats members = new MemberFormats(Map.of("a:1", 7), List.of());
    private volatile Runnable beforeFirstWrite = () -> {};

    /** Reaches the real member, but tells the formats that the test has chosen. */
    private final class Link implements Transport {

        @Override
        public CompletionStage<MemberFormats> formats() {
            return CompletableFuture.completedStage(members);
        }

        @Override
        public CompletionStage<Reply> write(byte[] entry) {
            if (writes.getAndIncrement() == 0) {
                beforeFirstWrite.run();
            }
            return member.submit(entry);
        }

        @Override
        public CompletionStage<Answer> ask(Query query) {
            if (unanswered.getAndDecrement() > 0) {
                return CompletableFuture.failedStage(
                        new GatewayException(GatewayException.Category.RETRY, "no leader"));
            }
            return query.equals(MemberFeatures.QUERY)
                    ? CompletableFuture.completedStage(new Answer.BookmarkValues(
                            Feature.namesIn(formatOfLeader).stream().collect(Collectors.toMap(name -> name, _ -> 1L))))
                    : member.askAsync(query);
        }

        @Override
        public CompletionStage<Answer.RouteDelta> poll(Query.RouteChanges query, int waitMillis) {
            return member.poll(query, waitMillis);
        }

        @Override
        public CompletionStage<Boolean> barrier(long revision, int waitMillis) {
            return member.barrier(revision, waitMillis);
        }

        @Override
        public void close() {}
    }

    @BeforeEach
    void startMember() throws IOException, InterruptedException {
        member = new MetaMember(MetaSettings.alone(directory).with(TIMING), Host.system());
        member.start(PATIENCE);
    }

    @AfterEach
    void stop() throws IOException {
        for (Metadata gateway : gateways) {
            gateway.close();
        }
        scheduler.close();
        member.close();
    }

    @Test
    void waitsForMembersThatStartLater() throws Exception {
        unanswered.set(3);

        assertThat(start("new").nodes().living()).extracting(Nodes.Node::name).containsExactly("new");
    }

    @Test
    void refusesAnOlderLeaderWithoutAWrite() {
        formatOfLeader = 5;

        assertThatThrownBy(() -> start("new"))
                .isInstanceOf(TooOldException.class)
                .hasMessageContainingAll("leader", "older than 2.2.0", "docs/operation/upgrade.md");
        assertThat(writes).hasValue(0);
    }

    @Test
    void refusesAnOlderFollowerWithoutAWrite() {
        members = new MemberFormats(Map.of("a:1", 7, "b:1", 5, "c:1", 6), List.of());

        assertThatThrownBy(() -> start("new"))
                .isInstanceOf(TooOldException.class)
                .hasMessageContaining("the members [b:1] are older");
        assertThat(writes).hasValue(0);
    }

    @Test
    void refusesARunningOlderGatewayWithoutAWrite() {
        run("old", 5);

        assertThatThrownBy(() -> start("new"))
                .isInstanceOf(TooOldException.class)
                .hasMessageContaining("gateways [old]");
        assertThat(writes).hasValue(0);
        assertThat(directory.resolve("group")).content().contains("format=5");
    }

    @Test
    void refusesAnOlderGatewayThatJoinsJustBefore() {
        beforeFirstWrite = () -> run("old", 5);

        assertThatThrownBy(() -> start("new"))
                .isInstanceOf(TooOldException.class)
                .hasMessageContaining("gateways [old]");
    }

    @Test
    void joinsWhenTheLeaseOfAKilledOlderGatewayHasEnded() throws Exception {
        join("killed", 5);
        join("new", 5);

        Metadata gateway = start("new");

        assertThat(gateway.nodes().living()).extracting(Nodes.Node::name).containsExactly("new");
        assertThat(Feature.values()).allMatch(gateway.nodes()::allSupport);
        assertThat(join("killed", 5)).isInstanceOf(Result.Refused.class);
    }

    @Test
    void joinsBesideRelease220AndUsesFormat7WhenItsLastGatewayHasLeft() throws Exception {
        run("present", 6);

        Metadata gateway = start("new");
        assertThat(gateway.nodes().allSupport(Feature.FORMAT_7)).isFalse();

        send("present", new Command.LeaveNode("present", 1));
        Awaitility.await().atMost(PATIENCE).until(() -> gateway.nodes().allSupport(Feature.FORMAT_7));
    }

    @Test
    void finishesTheUpgradeWithoutARestartWhenAllMembersAnswerWithFormat7() throws Exception {
        join("new", 6);
        members = new MemberFormats(Map.of("a:1", 7, "b:1", 6), List.of());
        Metadata gateway = start("new");
        var claim = gateway.sessions()
                .claim(Claims.of(new ClientId("c"), false, null))
                .toCompletableFuture()
                .join()
                .claim();
        Awaitility.await().atMost(PATIENCE).until(() -> gateway.status().endsWith("waits for the members [b:1]"));

        members = new MemberFormats(Map.of("a:1", 7), List.of("c:1"));
        Awaitility.await().atMost(PATIENCE).until(() -> gateway.status().endsWith("waits for the members [c:1]"));
        assertThat(directory.resolve("group")).content().contains("format=6");

        members = new MemberFormats(Map.of("a:1", 7, "b:1", 7, "c:1", 7), List.of());
        Awaitility.await().atMost(PATIENCE).until(() -> gateway.nodes().allSupport(Feature.FORMAT_7));
        assertThat(directory.resolve("group")).content().contains("format=7");
        assertThat(gateway.status()).doesNotContain("upgrade");
        assertThat(gateway.sessions().write(claim, List.of())).succeedsWithin(PATIENCE);
    }

    @Test
    void silentMemberHoldsFormat7BackInAClusterOfRelease220() throws Exception {
        join("new", 6);
        members = new MemberFormats(Map.of("a:1", 7), List.of("b:1"));

        assertThat(start("new").nodes().allSupport(Feature.FORMAT_7)).isFalse();
        assertThat(directory.resolve("group")).content().contains("format=6");
    }

    @Test
    void silentMemberHoldsNothingBackInANewCluster() throws Exception {
        members = new MemberFormats(Map.of("a:1", 7), List.of("b:1"));

        assertThat(start("new").nodes().allSupport(Feature.FORMAT_7)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 6})
    void anInstallationOfAnEarlierReleaseStaysOneAfterTheUpgrade(int format) throws Exception {
        join("old", format);
        send("old", new Command.LeaveNode("old", 1));

        assertThatThrownBy(() -> start("first", UpgradeTest::refuse)).hasMessage("earlier");
        assertThat(writes).hasValue(0);

        assertThat(start("first").nodes().allSupport(Feature.FORMAT_7)).isTrue();
        assertThatThrownBy(() -> start("last", UpgradeTest::refuse)).hasMessage("earlier");
    }

    @Test
    void aNewInstallationStaysNewForItsLaterGateways() throws Exception {
        start("first", UpgradeTest::refuse);

        assertThat(start("second", UpgradeTest::refuse).nodes().living()).hasSize(2);
    }

    private static void refuse() {
        throw new IllegalStateException("earlier");
    }

    private Metadata start(String name) throws IOException, InterruptedException {
        return start(name, () -> {});
    }

    private Metadata start(String name, Runnable ifEarlier) throws IOException, InterruptedException {
        Metadata gateway = new Metadata(
                null, new Link(), name, addressOf(name), TIMING, new CountingMeters(), scheduler, Host.system());
        gateways.add(gateway);
        gateway.beforeJoiningEarlierInstallation(ifEarlier);
        gateway.start(PATIENCE);
        return gateway;
    }

    /** A gateway of another release, which renews its lease. */
    private void run(String name, int format) {
        assertThat(join(name, format)).isEqualTo(Result.DONE);
        scheduler.every(200, () -> send(name, new Command.RenewNode(name, 1)));
    }

    private Result join(String name, int format) {
        return send(name, new Command.JoinNode(name, 1, addressOf(name), null, Feature.namesIn(format)));
    }

    private synchronized Result send(String sender, Command command) {
        Entry entry = new Entry(0, sender, sequence.incrementAndGet(), List.of(command));
        return member.submit(MetaCodec.ENTRY.encode(entry))
                .toCompletableFuture()
                .join()
                .results()
                .getFirst();
    }

    private static String addressOf(String name) {
        return name + ".invalid:7001";
    }
}
