// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.broker.topology.NameServerCalls;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

final class BrokerTableTest {

    private static final String NAME = "broker-a";
    private static final String ADDRESS = "127.0.0.1:1";

    private final InMemoryMetadata bookmarks = new InMemoryMetadata(new InMemoryRoutes());
    private final BrokerTable table = new BrokerTable(Host.system(), new CommitLogStateStore(bookmarks));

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
    void logsAMoveButNotTheFirstAddressOfABrokerOfTheLastRun() {
        BrokerTable restored = restored();
        Logger logger = (Logger) LoggerFactory.getLogger(BrokerTable.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        Level before = logger.getLevel();
        lines.list = new CopyOnWriteArrayList<>(); // other tests log there too
        lines.start();
        logger.addAppender(lines);
        logger.setLevel(Level.INFO);
        try {
            restored.learn(Map.of(NAME, Map.of(0L, "first:1")));
            restored.learn(Map.of(NAME, Map.of(0L, "second:1")));
        } finally {
            logger.setLevel(before);
            logger.detachAppender(lines);
        }
        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .filteredOn(line -> line.contains("first:1"))
                .containsExactly("broker=broker-a@first:1 has moved to second:1");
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
        BrokerTable restored = new BrokerTable(Host.system(), store);
        restored.restore();
        return restored;
    }
}
