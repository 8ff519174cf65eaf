// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.stepback;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.internal.host.ManualHost;
import org.apache.rocketmq.mqtt.common.internal.port.BrokerProbe;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.junit.jupiter.api.Test;

final class StepBackTest {

    private static final Set<String> BROKERS = Set.of("a", "b");
    private static final List<String> ALL_STEPS = List.of("releases duties", "sends clients away", "starts a new run");

    private final ManualHost host = new ManualHost();
    private final InMemoryCluster cluster = new InMemoryCluster();
    private final Gateway sick = new Gateway("sick");
    private final Gateway one = new Gateway("one");
    private final Gateway two = new Gateway("two");

    @Test
    void givesUpItsWorkAndReturnsByItself() {
        sick.loses("a");
        pass(7);
        assertThat(sick.steps).isEqualTo(ALL_STEPS);
        assertThat(sick.reason).contains("does not reach a");
        assertThat(sick.givesUpMessages).isTrue();

        sick.steps.clear();
        pass(300);
        assertThat(sick.steps).isEmpty();

        sick.reachesAll();
        pass(7);
        assertThat(sick.steps).containsExactly("takes duties", "admits clients");
        assertThat(one.steps).isEmpty();
        assertThat(sick.givesUpMessages).isFalse();
    }

    @Test
    void stepsBackAlthoughNoClientNeedsTheBroker() {
        sick.cut.add("a");
        pass(8);

        assertThat(sick.steps).isEqualTo(ALL_STEPS);
    }

    @Test
    void staysIfTheBrokerIsOnlyAwayForMoments() {
        for (int round = 0; round < 10; round++) {
            sick.loses("a");
            pass(2);
            sick.reachesAll();
            pass(1);
        }

        assertAllStay();
    }

    @Test
    void keepsItsLeaseUntilItsDutiesHaveEnded() {
        sick.released = new CompletableFuture<>();
        sick.loses("a");
        pass(30);
        assertThat(sick.steps).doesNotContain("starts a new run");

        sick.released.complete(null);
        pass(1);
        assertThat(sick.steps).isEqualTo(ALL_STEPS);
    }

    @Test
    void staysIfTheBrokerIsAwayForAllThoughTheOthersHaveNotNoticed() {
        sick.loses("a");
        one.cut.add("a");
        two.cut.add("a");

        assertAllStay();
    }

    @Test
    void staysIfItHasOnlyNotNoticedThatTheBrokerIsBack() {
        sick.unreached.add("a");

        assertAllStay();
    }

    @Test
    void staysUnlessAMajorityIsBetter() {
        sick.loses("a");
        one.loses("a");

        assertAllStay();
    }

    @Test
    void staysIfAnotherGatewayLacksAnotherBroker() {
        sick.loses("a");
        one.loses("b");

        assertAllStay();
    }

    @Test
    void doesNotCountASilentGateway() {
        sick.loses("a");
        cluster.cut("sick", "two");

        assertAllStay();
    }

    @Test
    void doesNotCountADrainingGateway() {
        sick.loses("a");
        two.isServing = false;

        assertAllStay();
    }

    @Test
    void staysBackWhileAnotherGatewayRestarts() {
        sick.loses("a");
        pass(7);
        one.isServing = false;
        pass(30);
        one.isServing = true;
        two.isServing = false;
        pass(30);

        assertThat(sick.steps).isEqualTo(ALL_STEPS);
    }

    @Test
    void returnsIfTheOthersLoseTheBrokerToo() {
        sick.loses("a");
        pass(7);
        one.loses("a");
        two.loses("a");
        pass(7);

        assertThat(sick.steps).endsWith("takes duties", "admits clients");
    }

    @Test
    void keepsItsClientsUntilTheOthersHaveRoom() {
        one.room = 60;
        two.room = 39;
        sick.loses("a");
        pass(30);
        assertThat(sick.steps).containsExactly("releases duties");

        two.room = 40;
        pass(7);
        assertThat(sick.steps).isEqualTo(ALL_STEPS);
    }

    @Test
    void keepsItsLeaseWhileItsClientsLeave() {
        sick.loses("a");
        pass(4);
        while (sick.clients > 0) {
            sick.clients -= 5;
            pass(1);
            assertThat(sick.steps.contains("starts a new run")).isEqualTo(sick.clients == 0);
        }
    }

    @Test
    void interruptsItsDrainWhileTheOthersHaveNoRoom() {
        sick.loses("a");
        pass(4);
        one.room = 0;
        two.room = 0;
        pass(20);
        assertThat(sick.steps).containsExactly("releases duties", "sends clients away", "admits clients");

        two.room = 100;
        pass(4);
        assertThat(sick.steps).endsWith("admits clients", "sends clients away", "starts a new run");
    }

    @Test
    void withoutClientsItGivesUpItsGroupsEachTime() {
        for (int round = 0; round < 3; round++) {
            sick.loses("a");
            pass(7);
            sick.clients = 0;
            sick.reachesAll();
            pass(3);
        }

        assertThat(sick.steps).filteredOn("starts a new run"::equals).hasSize(3);
    }

    @Test
    void leavesItsLeaseToAStop() {
        sick.loses("a");
        pass(4);
        sick.isRunning = false;
        pass(30);

        assertThat(sick.steps).containsExactly("releases duties", "sends clients away");
    }

    @Test
    void movesClientsAtMostOnceAMinute() {
        for (int second = 0; second < 60; second += 10) {
            sick.loses("a");
            pass(7);
            sick.reachesAll();
            pass(3);
        }
        assertThat(sick.steps).filteredOn("releases duties"::equals).hasSize(6);
        assertThat(sick.steps).containsOnlyOnce("sends clients away", "starts a new run");

        sick.loses("a");
        pass(7);
        assertThat(sick.steps).endsWith(ALL_STEPS.toArray(String[]::new));
    }

    private void assertAllStay() {
        pass(120);
        assertThat(List.of(sick, one, two)).allMatch(each -> each.steps.isEmpty());
    }

    private void pass(int seconds) {
        host.pass(Duration.ofSeconds(seconds));
    }

    /** The address of a broker is its name. */
    private final class Gateway implements BrokerProbe, StepBack.Work, Scheduler {
        final Set<String> cut = new HashSet<>();
        final Set<String> unreached = new TreeSet<>();
        final List<String> steps = new ArrayList<>();
        CompletableFuture<Void> released = CompletableFuture.completedFuture(null);
        String reason = "";
        boolean givesUpMessages;
        boolean isServing = true;
        boolean isRunning = true;
        long room = 1_000;
        long clients = 100;

        Gateway(String name) {
            InMemoryCluster.Member member = cluster.join(name);
            var _ = new StepBack(host, this, member, member, this, this, new CountingMeters());
        }

        void loses(String broker) {
            cut.add(broker);
            unreached.add(broker);
        }

        void reachesAll() {
            cut.clear();
            unreached.clear();
        }

        @Override
        public List<String> unreached() {
            return List.copyOf(unreached);
        }

        @Override
        public Map<String, String> reached() {
            return BROKERS.stream()
                    .filter(each -> !unreached.contains(each))
                    .collect(Collectors.toMap(each -> each, each -> each));
        }

        @Override
        public void ping() {
            unreached.addAll(cut);
        }

        @Override
        public void giveUpMessages(boolean isWanted) {
            givesUpMessages = isWanted;
        }

        @Override
        public CompletionStage<Boolean> answers(String address) {
            return CompletableFuture.completedStage(!cut.contains(address));
        }

        @Override
        public CompletionStage<Void> releaseDuties(String why) {
            reason = why;
            steps.add("releases duties");
            return released;
        }

        @Override
        public void takeDuties() {
            steps.add("takes duties");
        }

        @Override
        public boolean isRunning() {
            return isRunning;
        }

        @Override
        public boolean isServing() {
            return isServing;
        }

        @Override
        public boolean hasSessions() {
            return clients > 0;
        }

        @Override
        public long stayingClients() {
            return clients;
        }

        @Override
        public long room() {
            return room;
        }

        @Override
        public void sendClientsAway() {
            steps.add("sends clients away");
        }

        @Override
        public void admitClients() {
            steps.add("admits clients");
        }

        @Override
        public void startNewRun() {
            steps.add("starts a new run");
        }

        @Override
        public void after(long delayMillis, Runnable task) {
            var _ = host.after(Duration.ofMillis(delayMillis), task);
        }

        @Override
        public RepeatingTask every(long pauseMillis, Runnable task) {
            after(pauseMillis, () -> {
                task.run();
                var _ = every(pauseMillis, task);
            });
            return () -> {};
        }
    }
}
