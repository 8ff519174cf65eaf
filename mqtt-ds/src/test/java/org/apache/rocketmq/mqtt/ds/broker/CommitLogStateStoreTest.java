// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.log.CommitLogState;
import org.apache.rocketmq.mqtt.ds.broker.log.MasterTerm;
import org.junit.jupiter.api.Test;

final class CommitLogStateStoreTest {

    private final InMemoryMetadata bookmarks = new InMemoryMetadata(new InMemoryRoutes());
    private final Broker broker = Brokers.named("broker/a");

    @Test
    void restoresTheSavedState() {
        CommitLogStateStore store = new CommitLogStateStore(bookmarks);
        Brokers.endsAt(broker, 1_000);
        broker.sawMessageAt(5_000);
        done(store.save(List.of(broker, Brokers.named("silent"))));

        Broker restored = restored();
        assertThat(restored.commitLog()).isEqualTo(broker.commitLog());
        assertThat(restored.isSuspect()).isTrue();
        assertThat(restored.isKnown()).isFalse();
        assertThat(Brokers.named("silent").commitLog()).isNull();
    }

    @Test
    void findsNoStateOfANewBroker() {
        assertThat(new CommitLogStateStore(bookmarks).find("new")).isNull();
        assertThat(Brokers.named("new").isSuspect()).isFalse();
    }

    @Test
    void keepsAStoredGenerationBeforeTheBrokerUsesIt() {
        CommitLogStateStore store = new CommitLogStateStore(bookmarks);
        Brokers.endsAt(broker, 9_000_000);
        CommitLogState generation = Objects.requireNonNull(Brokers.lossAt(broker, 700));
        done(store.begin(broker, generation));
        done(store.save(List.of(broker)));
        assertThat(restored().commitLog()).isEqualTo(generation);

        Brokers.endsAt(broker, 700);
        broker.sawMessageAt(broker.positionOf(900));
        done(store.save(List.of(broker)));
        assertThat(restored().commitLog()).isEqualTo(broker.commitLog());
    }

    @Test
    void startsNoGenerationAndNoTermWithoutTheMetadata() {
        boolean[] away = {true};
        CommitLogStateStore store = new CommitLogStateStore(new Bookmarks() {
            @Override
            public CompletionStage<Map<String, Long>> load(String prefix) {
                return bookmarks.load(prefix);
            }

            @Override
            public CompletionStage<Void> save(String duty, Map<String, Long> changed) {
                throw new UnsupportedOperationException();
            }

            @Override
            public CompletionStage<Boolean> saveIf(Map<String, Long> expected, Map<String, Long> changed) {
                return away[0]
                        ? CompletableFuture.failedStage(new GatewayException(Category.RETRY, "away"))
                        : bookmarks.saveIf(expected, changed);
            }
        });
        Brokers.endsAt(broker, 9_000_000);
        CommitLogState next = Objects.requireNonNull(Brokers.lossAt(broker, 700));

        assertThat(store.begin(broker, next)).isCompletedExceptionally();
        assertThat(store.enter(broker, broker.logState().inTerm(new MasterTerm(2, 0), 0)))
                .isCompletedExceptionally();

        away[0] = false;
        done(store.begin(broker, next));
        assertThat(restored().commitLog()).isEqualTo(next);
    }

    @Test
    void letsOnlyTheFirstNodeStartAGeneration() {
        Node a = new Node();
        Node b = new Node();
        a.sees(5_000);
        b.sees(5_000);
        assertThat(a.loses(1_000)).isTrue();
        assertThat(b.loses(1_200)).as("comes too late").isFalse();
        done(b.store.adopt(List.of(b.broker), Runnable::run));
        assertThat(b.broker.positionOf(900)).isEqualTo(a.broker.positionOf(900));
        assertThat(b.broker.positionOf(1_200)).isEqualTo(a.broker.positionOf(1_200));
        assertThat(Brokers.lossAt(b.broker, 1_200)).as("finds no other loss").isNull();
    }

    @Test
    void findsALossThatTheBrokerDoesNotShowAnyMore() {
        Node a = new Node();
        Node b = new Node();
        a.sees(5_000);
        b.sees(5_000);
        a.loses(1_000);
        assertThat(Brokers.lossAt(b.broker, 6_000)).as("finds none by itself").isNull();
        assertThat(b.store
                        .adopt(List.of(b.broker), Runnable::run)
                        .toCompletableFuture()
                        .join())
                .containsExactly(b.broker);
        Brokers.endsAt(b.broker, 6_000);
        assertThat(b.broker.positionOf(5_500))
                .isEqualTo(a.broker.positionOf(5_500))
                .isGreaterThan(5_500);
        assertThat(b.store
                        .adopt(List.of(b.broker), Runnable::run)
                        .toCompletableFuture()
                        .join())
                .as("once")
                .isEmpty();
    }

    @Test
    void storesNoLowerMarksAndNoneOfAnEarlierGeneration() {
        Node a = new Node();
        Node b = new Node();
        a.sees(5_000);
        b.sees(7_000);
        a.broker.sawMessageAt(a.broker.positionOf(6_000));
        done(a.store.adopt(List.of(a.broker), Runnable::run));
        done(a.store.save(List.of(a.broker)));
        assertThat(restored().mark()).isEqualTo(7_000);
        assertThat(a.broker.mark()).as("other nodes know more messages").isEqualTo(7_000);

        a.loses(1_000);
        b.broker.sawMessageAt(9_000);
        assertThat(b.store.save(List.of(b.broker)).toCompletableFuture().join()).containsExactly(b.broker);
        assertThat(restored().mark()).isEqualTo(a.broker.mark());
    }

    @Test
    void keepsTheFirstMarkOfTheFirstNode() {
        Node a = new Node();
        Node b = new Node();
        Brokers.endsAt(a.broker, 1_000);
        Brokers.endsAt(b.broker, 3_000);
        done(a.store.save(List.of(a.broker)));
        assertThat(b.store.save(List.of(b.broker)).toCompletableFuture().join()).containsExactly(b.broker);
        done(b.store.adopt(List.of(b.broker), Runnable::run));
        assertThat(b.broker.firstMark()).isEqualTo(1_000);
        assertThat(b.broker.mark()).isEqualTo(3_000);
        done(b.store.save(List.of(b.broker)));
        assertThat(restored().mark()).isEqualTo(3_000);
    }

    @Test
    void replacesAGenerationThatWasNotStored() {
        Node a = new Node();
        Node b = new Node();
        a.sees(9_000);
        b.sees(9_000);
        Brokers.endsAt(b.broker, 8_000); // started without the metadata, at 8,000
        a.loses(8_500);
        assertThat(b.store.save(List.of(b.broker)).toCompletableFuture().join()).containsExactly(b.broker);
        done(b.store.adopt(List.of(b.broker), Runnable::run));
        assertThat(b.broker.positionOf(8_200)).isEqualTo(a.broker.positionOf(8_200));
        assertThat(b.broker.positionOf(8_600)).isEqualTo(a.broker.positionOf(8_600));
    }

    @Test
    void restoresTheStartsOfEarlierGenerations() {
        Node a = new Node();
        a.sees(9_000);
        for (long end : List.of(8_000L, 8_500L, 8_800L)) {
            a.loses(end);
            a.sees(9_000);
        }

        assertThat(restored().positionOf(7_000)).isEqualTo(7_000);
        assertThat(restored().commitLog()).isEqualTo(a.broker.commitLog());
    }

    /** One node, with the same metadata as the others. */
    private final class Node {
        private final CommitLogStateStore store = new CommitLogStateStore(bookmarks);
        private final Broker broker = Brokers.named("broker/a");

        void sees(long end) {
            Brokers.endsAt(broker, end);
            done(store.save(List.of(broker)));
            done(store.adopt(List.of(broker), Runnable::run));
            done(store.save(List.of(broker)));
        }

        /** @return whether this node started the generation */
        boolean loses(long end) {
            CommitLogState generation = Objects.requireNonNull(Brokers.lossAt(broker, end));
            boolean begun =
                    store.begin(broker, generation).toCompletableFuture().join();
            if (begun) {
                Brokers.endsAt(broker, end);
            }
            return begun;
        }
    }

    private Broker restored() {
        CommitLogStateStore store = new CommitLogStateStore(bookmarks);
        done(store.load());
        return new Broker(Host.system(), broker.name(), "127.0.0.1:1", store.find(broker.name()));
    }

    private static void done(CompletionStage<?> stage) {
        assertThat(stage.toCompletableFuture()).isCompleted();
    }
}
