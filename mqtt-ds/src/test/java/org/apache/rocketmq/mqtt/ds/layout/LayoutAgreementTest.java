// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.layout;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.send.BrokerChoice;
import org.apache.rocketmq.mqtt.ds.send.Layout;
import org.apache.rocketmq.mqtt.ds.send.LayoutSwitch;
import org.junit.jupiter.api.Test;

/** Two gateways on a manual clock. Times are in milliseconds. */
final class LayoutAgreementTest {

    private static final Set<String> BOTH = Set.of("a", "b");
    private static final Set<String> DRAINED = Set.of("a");

    private final InMemoryMetadata metadata = new InMemoryMetadata(new InMemoryRoutes());
    private final CountingMeters meters = new CountingMeters();
    private final ManualScheduler clock = new ManualScheduler();
    private final Gateway one = new Gateway("one");
    private final Gateway two = new Gateway("two");
    private boolean isMetadataAway;

    @Test
    void aWishThatEndsAtOnceBeginsNoAttempt() {
        start(3_000);
        two.wishes.addAll(List.of(DRAINED, DRAINED)); // until it has stored the wish
        clock.pass(2_000);

        one.wanted = DRAINED;
        clock.pass(10_000);

        assertThat(meters.counts("mqtt_layout_changes")).isEmpty();
        assertThat(one.heldMillis).isZero();
    }

    @Test
    void noAttemptBeginsWhileOneGatewayLacksABroker() {
        start(3_000);
        two.lacksBroker = true;

        drain();
        assertThat(one.holdsSince).isNegative();
        assertThat(one.inUse).isEqualTo(BOTH);

        two.lacksBroker = false;
        drain();
        assertChanged();
    }

    @Test
    void theShortestSendTimeoutLeavesTimeForAPoll() {
        start(100);

        drain();

        assertChanged();
    }

    @Test
    void aChangeWaitsForABacklogThatShrinks() {
        start(3_000);
        two.backlog = 70;

        drain();

        assertChanged();
    }

    @Test
    void aBacklogThatStandsStillEndsTheAttempt() {
        start(3_000);
        two.backlog = 70;
        two.isStuck = true;

        drain();

        assertThat(two.heldMillis).isBetween(3_000L, 3_300L);
        assertThat(one.inUse).isEqualTo(BOTH);
    }

    @Test
    void anAttemptEndsBeforeTheHeldMessagesAreLate() {
        start(3_000);
        two.backlog = 1_000;

        drain();

        assertThat(two.heldMillis).isBetween(7_500L, 7_800L);
        assertThat(one.inUse).isEqualTo(BOTH);
    }

    @Test
    void aPauseEndsInTimeIfTheMetadataFailsLate() {
        start(3_000);
        two.backlog = 1_000;
        clock.after(7_000, () -> isMetadataAway = true);

        drain();
        clock.pass(5_000);

        assertThat(two.heldMillis).isBetween(8_750L, 9_000L);
    }

    /** The polls of the two gateways are 50 ms apart. */
    private void start(long sendTimeoutMillis) {
        one.start(sendTimeoutMillis);
        clock.pass(50);
        two.start(sendTimeoutMillis);
        clock.pass(2_000);
    }

    private void drain() {
        one.wanted = DRAINED;
        two.wanted = DRAINED;
        clock.pass(9_000);
    }

    private Bookmarks bookmarks() {
        return Reflection.newProxy(
                Bookmarks.class,
                (proxy, method, arguments) ->
                        isMetadataAway ? new CompletableFuture<>() : method.invoke(metadata, arguments));
    }

    private void assertChanged() {
        assertThat(meters.count("mqtt_layout_changes", "result", "aborted")).isZero();
        assertThat(List.of(one.inUse, two.inUse)).containsOnly(DRAINED);
    }

    private final class Gateway implements Nodes, LayoutSwitch, LayoutAgreement.Brokers {

        private final String name;

        /** Its next answers, before {@link #wanted}. */
        final ArrayDeque<Set<String>> wishes = new ArrayDeque<>();

        Set<String> wanted = BOTH;
        Set<String> inUse = Set.of();

        /** During a hold, it stores one of these messages each 100 ms. */
        int backlog;

        boolean isStuck;
        boolean lacksBroker;

        /** The length of its first hold. */
        long heldMillis;

        private long holdsSince = -1;

        Gateway(String name) {
            this.name = name;
        }

        void start(long sendTimeoutMillis) {
            CompletionStage<Void> done = CompletableFuture.completedStage(null);
            CompletionStage<Void> _ = new LayoutAgreement(
                            new LayoutAgreement.Settings(
                                    BrokerChoice.FIRST_LEVEL,
                                    true,
                                    "own",
                                    Duration.ofSeconds(1),
                                    Duration.ofMillis(sendTimeoutMillis),
                                    Duration.ofSeconds(10)),
                            new LayoutAgreement.Parts(
                                    bookmarks(), null, this, peer -> true, this, () -> done, cut -> done, cuts -> {}),
                            this,
                            () -> TimeUnit.MILLISECONDS.toNanos(clock.now),
                            clock,
                            meters)
                    .start();
        }

        @Override
        public CompletionStage<Void> hold() {
            holdsSince = clock.now;
            CompletableFuture<Void> finished = new CompletableFuture<>();
            store(finished);
            return finished;
        }

        private void store(CompletableFuture<Void> finished) {
            if (backlog == 0) {
                finished.complete(null);
            } else if (!isStuck) {
                backlog--;
                clock.after(100, () -> store(finished));
            }
        }

        @Override
        public int running() {
            return backlog;
        }

        @Override
        public void release(Layout next) {
            inUse = next.brokers();
            if (holdsSince >= 0 && heldMillis == 0) {
                heldMillis = clock.now - holdsSince;
            }
        }

        @Override
        public Set<String> first() {
            return BOTH;
        }

        @Override
        public boolean isOnly(Set<String> present) {
            return false;
        }

        @Override
        public Set<String> wanted(Set<String> present) {
            return wishes.isEmpty() ? wanted : wishes.remove();
        }

        @Override
        public boolean allAnswer() {
            return !lacksBroker;
        }

        @Override
        public CompletionStage<StartPoint> ends() {
            return CompletableFuture.completedStage(new StartPoint(Map.of("a", 1L, "b", 1L)));
        }

        @Override
        public String self() {
            return name;
        }

        @Override
        public List<Node> living() {
            return List.of(new Node("one", "", 1), new Node("two", "", 1));
        }

        @Override
        public boolean allSupport(Feature feature) {
            return true;
        }

        @Override
        public boolean isLeaseSure() {
            return true;
        }

        @Override
        public void onRenewal(Runnable listener) {}

        @Override
        public boolean isLeaseUnchecked() {
            return false;
        }

        @Override
        public boolean isEmptyRun() {
            return false;
        }

        @Override
        public void listen(Runnable changed) {}

        @Override
        public CompletionStage<Void> leave() {
            throw new UnsupportedOperationException();
        }
    }

    private static final class ManualScheduler implements Scheduler {

        private final NavigableMap<Long, ArrayDeque<Runnable>> tasks = new TreeMap<>();
        long now;

        @Override
        public void after(long delayMillis, Runnable task) {
            tasks.computeIfAbsent(now + delayMillis, first -> new ArrayDeque<>())
                    .add(task);
        }

        @Override
        public RepeatingTask every(long pauseMillis, Runnable task) {
            throw new UnsupportedOperationException();
        }

        void pass(long millis) {
            long end = now + millis;
            while (!tasks.isEmpty() && tasks.firstKey() <= end) {
                Map.Entry<Long, ArrayDeque<Runnable>> due = tasks.pollFirstEntry();
                now = due.getKey();
                due.getValue().forEach(Runnable::run);
            }
            now = end;
        }
    }
}
