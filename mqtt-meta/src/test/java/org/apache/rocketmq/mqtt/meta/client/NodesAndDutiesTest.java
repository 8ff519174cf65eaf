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
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.Claims;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.Duties.Duty;
import org.apache.rocketmq.mqtt.common.port.Nodes.Node;
import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.client.lease.DutyAssignment;
import org.apache.rocketmq.mqtt.meta.command.Answer.ClusterView;
import org.apache.rocketmq.mqtt.meta.command.Answer.Living;
import org.apache.rocketmq.mqtt.meta.command.ClusterState;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Entry;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.member.MetaMember;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that join, leave, die and lose their lease, with their duties. One member in this process serves them. */
final class NodesAndDutiesTest {

    private static final MetaSettings.Timing TIMING =
            new MetaSettings.Timing(Duration.ofDays(1), Duration.ofSeconds(30), Duration.ZERO, 100_000);

    private static final List<String> DUTIES = List.of("a", "b", "c", "d", "e", "f", "g", "h");

    @TempDir
    private Path directory;

    private final Map<String, Metadata> nodes = new TreeMap<>();
    private final List<ThreadScheduler> schedulers = new ArrayList<>();

    /** The current holder of each duty. Two holders at the same time are an error. */
    private final Map<String, String> holders = new ConcurrentHashMap<>();

    private final List<String> faults = new CopyOnWriteArrayList<>();
    private MetaMember member;

    @BeforeEach
    void start() throws IOException, InterruptedException {
        member = new MetaMember(MetaSettings.alone(directory).with(TIMING), Host.system());
        member.start(Duration.ofSeconds(20));
    }

    @AfterEach
    void stop() throws IOException {
        for (Metadata node : nodes.values()) {
            node.close();
        }
        member.close();
        schedulers.forEach(ThreadScheduler::close);
        assertThat(faults).isEmpty();
    }

    @Test
    void nodesFindEachOther() throws IOException, InterruptedException {
        Metadata first = join("n1");
        AtomicInteger told = new AtomicInteger();
        first.nodes().listen(told::incrementAndGet);
        assertThat(told).as("at once").hasValue(1);
        assertThat(names(first)).containsExactly("n1");

        Metadata second = join("n2");

        assertThat(second.nodes().self()).isEqualTo("n2");
        assertThat(second.nodes().living()).extracting(Node::peerAddress).containsExactly("n1:7001", "n2:7001");
        awaitNames("n1", "n1", "n2");
        Awaitility.await().untilAsserted(() -> assertThat(told).hasValue(2));
        assertThat(first.nodes().find("n2")).map(Node::peerAddress).hasValue("n2:7001");
        assertThat(first.nodes().isLeaseSure()).isTrue();
    }

    @Test
    void leavingNodeIsRemovedAtOnce() throws IOException, InterruptedException {
        Metadata first = join("n1");
        Metadata second = join("n2");
        List<DueWill> told = new CopyOnWriteArrayList<>();
        first.wills().listen(told::add);
        Will will = new Will(new TopicName("will"), Payload.ofUtf8("gone"), Qos.AT_LEAST_ONCE, false);
        done(second.sessions().claim(Claims.of(new ClientId("c"), true, will)));
        done(second.routes().add(new TopicFilter("t")));

        done(second.nodes().leave());

        assertThat(second.nodes().isLeaseSure()).isFalse();
        awaitNames("n1", "n1");
        Awaitility.await().untilAsserted(() -> assertThat(told).hasSize(1));
        Awaitility.await().untilAsserted(() -> {
            List<TopicFilter> found = new ArrayList<>();
            first.routes().match(new TopicName("t"), found::add);
            assertThat(found).isEmpty();
        });
        assertThat(first.nodes().isLeaseSure()).isTrue();
    }

    @Test
    void distributesDutiesAndGivesEachToOneNode() throws IOException, InterruptedException {
        joinAll("n1");
        awaitDone(List.of("n1"));
        assertThat(holders.values()).containsOnly("n1");

        joinAll("n2");
        joinAll("n3");
        awaitDone(List.of("n1", "n2", "n3"));

        ClusterView view = done(node("n1").cluster());
        assertThat(view.duties()).containsAllEntriesOf(holders);
        assertThat(view.nodes())
                .extracting(Living::node)
                .isEqualTo(node("n1").nodes().living());
        assertThat(view.members()).hasSize(1);
        assertThat(view.members().get(0).role()).isEqualTo("leader");
    }

    @Test
    void nodeHoldsNoDutyBeforeItIsReady() throws IOException, InterruptedException {
        joinAll("n1");
        Metadata late = started("n2");
        joinDuties("n2", late);
        awaitNames("n1", "n1", "n2");
        awaitDone(List.of("n1"));
        assertThat(holders.values()).containsOnly("n1");

        late.duties().ready();

        awaitDone(List.of("n1", "n2"));
        assertThatThrownBy(() -> late.duties().join(ClusterState.readiness("n2"), new TestDuty("x", "n2")))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void movesTheDutiesOfALeavingNode() throws IOException, InterruptedException {
        joinAll("n1");
        joinAll("n2");
        awaitDone(List.of("n1", "n2"));

        done(node("n2").nodes().leave());

        assertThat(holders.values()).as("they have ended").doesNotContain("n2");
        awaitDone(List.of("n1"));
    }

    @Test
    void nextHolderBeginsAfterThePreviousHasEnded() throws IOException, InterruptedException {
        Metadata first = join("n1");
        CompletableFuture<Void> end = new CompletableFuture<>();
        List<String> begun = new CopyOnWriteArrayList<>();
        String duty = DUTIES.stream()
                .filter(name ->
                        "n2".equals(DutyAssignment.of(name, List.of(new Node("n1", "", 1), new Node("n2", "", 1)))))
                .findFirst()
                .orElseThrow();
        first.duties().join(duty, recorded(begun, "n1", end));
        Awaitility.await().untilAsserted(() -> assertThat(begun).containsExactly("n1"));

        Metadata second = join("n2");
        second.duties().join(duty, recorded(begun, "n2", CompletableFuture.completedFuture(null)));
        Awaitility.await().untilAsserted(() -> assertThat(begun).containsExactly("n1", "end n1"));
        assertThat(done(first.cluster()).duties()).containsEntry(duty, "n1");

        end.complete(null);
        Awaitility.await().untilAsserted(() -> assertThat(begun).containsExactly("n1", "end n1", "n2"));
    }

    @Test
    void nodeThatLostItsLeaseEndsAndRestartsItsDuties() throws IOException, InterruptedException {
        joinAll("n1");
        awaitDone(List.of("n1"));
        List<String> events = new CopyOnWriteArrayList<>();
        node("n1").duties().join("z", recorded(events, "z", CompletableFuture.completedFuture(null)));
        Awaitility.await().untilAsserted(() -> assertThat(events).containsExactly("z"));

        Entry entry = new Entry(0, "test", 1, List.of(new Command.ExpireNodes(Long.MAX_VALUE)));
        done(member.submit(MetaCodec.ENTRY.encode(entry)));

        Awaitility.await().untilAsserted(() -> assertThat(events).containsExactly("z", "end z", "z"));
        awaitDone(List.of("n1"));
        Awaitility.await()
                .untilAsserted(
                        () -> assertThat(node("n1").nodes().isLeaseSure()).isTrue());
    }

    @Test
    void dutyOfAnEarlierRunIsNeverSureAgain() throws IOException, InterruptedException {
        Metadata node = join("n1");
        List<BooleanSupplier> runs = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> end = new CompletableFuture<>();
        node.duties().join("z", new Duty() {
            @Override
            public void begin(BooleanSupplier sure) {
                runs.add(sure);
            }

            @Override
            public CompletionStage<Void> end() {
                return end;
            }
        });
        Awaitility.await().untilAsserted(() -> assertThat(runs).hasSize(1));
        assertThat(runs.get(0).getAsBoolean()).isTrue();
        long first = incarnation(node);

        Entry entry = new Entry(0, "test", 1, List.of(new Command.ExpireNodes(Long.MAX_VALUE)));
        done(member.submit(MetaCodec.ENTRY.encode(entry)));

        Awaitility.await().untilAsserted(() -> {
            assertThat(node.nodes().isLeaseSure()).isTrue();
            assertThat(incarnation(node)).isGreaterThan(first);
        });
        assertThat(runs.get(0).getAsBoolean()).as("while it is still ending").isFalse();
        end.complete(null);
        Awaitility.await().untilAsserted(() -> assertThat(runs).hasSize(2));
        Awaitility.await().until(() -> runs.get(1).getAsBoolean()); // needs the routes, which may come later
        assertThat(runs.get(0).getAsBoolean()).isFalse();
    }

    private static long incarnation(Metadata node) {
        return node.nodes().find("n1").map(Node::incarnation).orElse(0L);
    }

    @Test
    void failingDutyDoesNotAffectOthers() throws IOException, InterruptedException {
        Metadata first = join("n1");
        first.duties().join("0", new Duty() {
            @Override
            public void begin(BooleanSupplier sure) {
                throw new IllegalStateException("on purpose");
            }

            @Override
            public CompletionStage<Void> end() {
                throw new IllegalStateException("on purpose");
            }
        });
        joinDuties("n1", first);
        awaitDone(List.of("n1"));

        done(first.nodes().leave());

        assertThat(holders).isEmpty();
    }

    @Test
    void refusesASecondRegistration() throws IOException, InterruptedException {
        Metadata first = join("n1");
        Duty duty = new TestDuty("x", "n1");
        first.duties().join("x", duty);

        assertThatThrownBy(() -> first.duties().join("x", duty)).isInstanceOf(IllegalArgumentException.class);
        Awaitility.await().untilAsserted(() -> assertThat(holders).containsKey("x"));
    }

    private Metadata join(String name) throws IOException, InterruptedException {
        Metadata node = started(name);
        node.duties().ready();
        return node;
    }

    private Metadata started(String name) throws IOException, InterruptedException {
        ThreadScheduler scheduler = new ThreadScheduler("test-" + name);
        schedulers.add(scheduler);
        Metadata node = new Metadata(
                null,
                new LocalTransport(member),
                name,
                name + ":7001",
                TIMING,
                new CountingMeters(),
                scheduler,
                Host.system());
        nodes.put(name, node);
        node.start(Duration.ofSeconds(20));
        return node;
    }

    private Metadata node(String name) {
        return Objects.requireNonNull(nodes.get(name));
    }

    private void joinAll(String name) throws IOException, InterruptedException {
        joinDuties(name, join(name));
    }

    private void joinDuties(String name, Metadata node) {
        DUTIES.forEach(duty -> node.duties().join(duty, new TestDuty(duty, name)));
    }

    /** Waits until each duty is held by its assigned node. */
    private void awaitDone(List<String> names) {
        List<Node> living = names.stream().map(name -> new Node(name, "", 1)).toList();
        Map<String, String> expected = new TreeMap<>();
        DUTIES.forEach(duty -> expected.put(duty, DutyAssignment.of(duty, living)));
        Awaitility.await()
                .atMost(Duration.ofSeconds(20))
                .untilAsserted(() -> assertThat(holders).containsAllEntriesOf(expected));
    }

    private void awaitNames(String node, String... names) {
        Awaitility.await().untilAsserted(() -> assertThat(names(node(node))).containsExactly(names));
    }

    private static List<String> names(Metadata node) {
        return node.nodes().living().stream().map(Node::name).toList();
    }

    private static Duty recorded(List<String> events, String name, CompletionStage<Void> end) {
        return new Duty() {
            @Override
            public void begin(BooleanSupplier sure) {
                events.add(name);
            }

            @Override
            public CompletionStage<Void> end() {
                events.add("end " + name);
                return end;
            }
        };
    }

    private static <T> T done(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
    }

    private final class TestDuty implements Duty {

        private final String duty;
        private final String node;

        TestDuty(String duty, String node) {
            this.duty = duty;
            this.node = node;
        }

        @Override
        public void begin(BooleanSupplier sure) {
            String other = holders.putIfAbsent(duty, node);
            if (other != null) {
                faults.add(duty + " begins at " + node + " and is done by " + other);
            }
        }

        @Override
        public CompletionStage<Void> end() {
            if (!holders.remove(duty, node)) {
                faults.add(duty + " ends at " + node + " and had not begun");
            }
            return CompletableFuture.completedStage(null);
        }
    }
}
