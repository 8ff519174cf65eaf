// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.junit.jupiter.api.Test;

final class BrokerTableTest {

    private static final String NAME = "broker-a";
    private static final String ADDRESS = "127.0.0.1:1";

    private final InMemoryMetadata bookmarks = new InMemoryMetadata(new InMemoryRoutes());
    private final BrokerTable table = new BrokerTable(new CommitLogStateStore(bookmarks));

    @Test
    void keepsABrokerThatIsNotListedAnyMore() {
        table.list(Map.of(NAME, Map.of(0L, ADDRESS)), Set.of());
        table.list(Map.of(), Set.of());
        assertThat(table.listed()).isEmpty();
        assertThat(table.all()).extracting(Broker::name).containsExactly(NAME);
        assertThat(table.find(NAME)).isNotNull();
    }

    @Test
    void keepsAMasterThatAnswersAlthoughItIsNotListed() {
        table.list(Map.of(NAME, Map.of(0L, ADDRESS)), Set.of());
        assertThat(table.recentlyListed(Map.of(NAME, Map.of(0L, ADDRESS)))).isEmpty();
        List<Broker> recentlyListed = table.recentlyListed(Map.of());
        assertThat(recentlyListed).extracting(Broker::name).containsExactly(NAME);

        table.list(Map.of(), Set.copyOf(recentlyListed));
        assertThat(recentlyListed).allMatch(Broker::hasMaster);
        assertThat(table.list(Map.of(NAME, Map.of(0L, ADDRESS)), Set.of()))
                .as("it was never down")
                .isEmpty();

        table.list(Map.of(), Set.of());
        assertThat(table.recentlyListed(Map.of())).as("it is known to be down").isEmpty();
    }

    @Test
    void returnsBrokersThatAreListedAgainButNotNewOnes() {
        assertThat(table.list(Map.of(NAME, Map.of(0L, ADDRESS)), Set.of())).isEmpty();
        assertThat(table.list(Map.of(), Set.of())).isEmpty();
        assertThat(table.list(Map.of(NAME, Map.of(0L, ADDRESS)), Set.of()))
                .extracting(Broker::name)
                .containsExactly(NAME);
        assertThat(table.list(Map.of(NAME, Map.of(0L, ADDRESS)), Set.of())).isEmpty();
    }

    @Test
    void restoresABrokerOfTheLastRun() {
        BrokerTable restored = restored();
        assertThat(restored.all()).extracting(Broker::mark).containsExactly(1_000L);
        assertThat(restored.listed()).isEmpty();
        assertThat(restored.find(NAME)).as("it has no address").isNull();

        assertThat(restored.list(Map.of(NAME, Map.of(0L, ADDRESS)), Set.of())).hasSize(1);
        Broker back = Objects.requireNonNull(restored.find(NAME));
        assertThat(back.address()).isEqualTo(ADDRESS);
        assertThat(back.lastRunMark()).isEqualTo(1_000);
        assertThat(back.isSuspect()).isTrue();
    }

    @Test
    void includesBrokersThatAreDownInStartPoints() {
        BrokerTable restored = restored();
        restored.list(Map.of("broker-b", Map.of(0L, ADDRESS)), Set.of());
        Brokers.endsAt(Objects.requireNonNull(restored.find("broker-b")), 500);
        restored.list(Map.of(), Set.of());
        try (ThreadScheduler scheduler = new ThreadScheduler("test-scheduler")) {
            CommitLogTracker tracker = new CommitLogTracker(
                    Brokers.silent(),
                    new NameServerCalls(Brokers.silent().connections.pulls),
                    restored,
                    scheduler,
                    new CommitLogStateStore(bookmarks),
                    () -> new BrokerListener() {});
            assertThat(tracker.knownMarks().marks()).isEqualTo(Map.of(NAME, 1_000L, "broker-b", 500L));
            assertThat(tracker.refreshAll().toCompletableFuture())
                    .as("without a request")
                    .isCompletedWithValue(tracker.knownMarks());
        }
    }

    private BrokerTable restored() {
        Broker broker = Brokers.named(NAME);
        Brokers.endsAt(broker, 1_000);
        assertThat(new CommitLogStateStore(bookmarks).save(List.of(broker)).toCompletableFuture())
                .isCompleted();
        CommitLogStateStore store = new CommitLogStateStore(bookmarks);
        assertThat(store.load().toCompletableFuture()).isCompleted();
        BrokerTable restored = new BrokerTable(store);
        restored.restore();
        return restored;
    }
}
