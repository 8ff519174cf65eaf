// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.port.Duties.Duty;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The contract of {@link Duties}. Each test has its own cluster. */
public abstract class DutiesContract {

    /** longer than any lease */
    private static final Duration PATIENCE = Duration.ofSeconds(40);

    private static final List<String> NAMES =
            IntStream.range(0, 16).mapToObj(i -> "duty/" + i).toList();

    /** the current holder of each duty */
    private final Map<String, String> holders = new ConcurrentHashMap<>();

    /** duties that two nodes held at the same time, or that ended without having begun */
    private final List<String> faults = new CopyOnWriteArrayList<>();

    private final Set<String> dead = ConcurrentHashMap.newKeySet();

    /** A live node and its duties. */
    public record Subject(Nodes nodes, Duties duties) {}

    /** Starts a node, which is not ready yet. */
    protected abstract Subject join(String name) throws Exception;

    /** Kills a node. The others notice when its lease expires. */
    protected abstract void die(String name) throws Exception;

    @AfterEach
    final void checkFaults() {
        assertThat(faults).isEmpty();
    }

    @Test
    void dutiesBeginWhenTheNodeIsReady() throws Exception {
        Subject one = join("one");
        one.duties().join("early", new TestDuty("early", one));
        assertThat(holders).isEmpty();

        one.duties().ready();
        one.duties().join("late", new TestDuty("late", one));

        awaitDoing(Set.of("early", "late"), Set.of("one"));
    }

    @Test
    void nodeHoldsNoDutyBeforeItIsReady() throws Exception {
        ready("one");
        awaitDoing(Set.copyOf(NAMES), Set.of("one"));
        Subject two = joinAll("two");
        Awaitility.await().atMost(PATIENCE).until(() -> two.nodes().living().size() == 2);
        assertThat(holders.values()).containsOnly("one");

        two.duties().ready();

        awaitDoing(Set.copyOf(NAMES), Set.of("one", "two"));
    }

    @Test
    void distributesDutiesAndGivesEachToOneNode() throws Exception {
        ready("one");
        ready("two");
        ready("three");

        awaitDoing(Set.copyOf(NAMES), Set.of("one", "two", "three"));
    }

    @Test
    void movesTheDutiesOfALeavingNodeAfterTheyEnded() throws Exception {
        Subject one = ready("one");
        ready("two");
        awaitDoing(Set.copyOf(NAMES), Set.of("one", "two"));

        one.nodes().leave().toCompletableFuture().get(20, TimeUnit.SECONDS);

        assertThat(holders.values()).doesNotContain("one");
        awaitDoing(Set.copyOf(NAMES), Set.of("two"));
    }

    @Test
    void movesTheDutiesOfADeadNode() throws Exception {
        ready("one");
        ready("two");
        awaitDoing(Set.copyOf(NAMES), Set.of("one", "two"));

        dead.add("two");
        die("two");

        awaitDoing(Set.copyOf(NAMES), Set.of("one"));
    }

    @Test
    void nextHolderBeginsAfterThePreviousHasEnded() throws Exception {
        Map<String, CompletableFuture<Void>> ends = new ConcurrentHashMap<>();
        List<String> events = new CopyOnWriteArrayList<>();
        Subject one = join("one");
        one.duties().ready();
        NAMES.forEach(name -> one.duties().join(name, new Duty() {
            @Override
            public void begin(BooleanSupplier sure) {
                events.add("one begins " + name);
            }

            @Override
            public CompletionStage<Void> end() {
                events.add("one ends " + name);
                return ends.computeIfAbsent(name, _ -> new CompletableFuture<>());
            }
        }));
        Awaitility.await()
                .atMost(PATIENCE)
                .untilAsserted(() -> assertThat(events).hasSize(NAMES.size()));
        ready("two");
        Awaitility.await().atMost(PATIENCE).until(() -> !ends.isEmpty());
        String moving = ends.keySet().iterator().next();
        assertThat(holders).doesNotContainKey(moving);

        ends.values().forEach(end -> end.complete(null));

        Awaitility.await()
                .atMost(PATIENCE)
                .untilAsserted(() -> assertThat(holders).containsEntry(moving, "two"));
    }

    @Test
    void refusesASecondRegistration() throws Exception {
        Subject one = join("one");
        one.duties().join("x", new TestDuty("x", one));

        assertThatThrownBy(() -> one.duties().join("x", new TestDuty("x", one)))
                .isInstanceOf(IllegalArgumentException.class);
    }

    private Subject joinAll(String name) throws Exception {
        Subject subject = join(name);
        NAMES.forEach(duty -> subject.duties().join(duty, new TestDuty(duty, subject)));
        return subject;
    }

    private Subject ready(String name) throws Exception {
        Subject subject = joinAll(name);
        subject.duties().ready();
        return subject;
    }

    private void awaitDoing(Set<String> duties, Set<String> by) {
        Awaitility.await().atMost(PATIENCE).untilAsserted(() -> {
            assertThat(holders).containsOnlyKeys(duties);
            assertThat(new HashSet<>(new ArrayList<>(holders.values()))).isEqualTo(by);
        });
    }

    private final class TestDuty implements Duty {

        private final String duty;
        private final String node;

        TestDuty(String duty, Subject subject) {
            this.duty = duty;
            this.node = subject.nodes().self();
        }

        @Override
        public void begin(BooleanSupplier sure) {
            String other = holders.put(duty, node);
            if (other != null && !dead.contains(other)) {
                faults.add(duty + " begins at " + node + " and is done by " + other);
            }
        }

        @Override
        public CompletionStage<Void> end() {
            if (!holders.remove(duty, node) && !dead.contains(node)) {
                faults.add(duty + " ends at " + node + " and had not begun");
            }
            return CompletableFuture.completedStage(null);
        }
    }
}
