// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.ds.broker.log.CommitLogBookmarks;
import org.apache.rocketmq.mqtt.ds.broker.log.CommitLogState;
import org.apache.rocketmq.mqtt.ds.broker.log.MasterTerm;
import org.apache.rocketmq.mqtt.ds.internal.BrokerProblem;
import org.apache.rocketmq.mqtt.ds.internal.BrokerProblem.Cause;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Log positions of a broker that has stored for years. */
final class LongLogTest {

    private static final long STEP = 1L << 50;

    @ParameterizedTest
    @ValueSource(longs = {STEP - 5_000, STEP, 3 * STEP - 1, (1L << 52) + (1L << 40), 1L << 61})
    void findsTheOffsetOfEachPositionThroughAFailover(long offset) {
        Broker broker = Brokers.knownTo(offset + 9_000);
        Broker uninformed = Brokers.knownTo(offset + 9_000);
        long kept = broker.positionOf(offset);
        long lost = broker.positionOf(offset + 8_000);

        assertThat(Brokers.endsAt(broker, offset + 7_000)).isTrue();
        long next = broker.positionOf(offset + 8_000);

        assertThat(broker.logGeneration()).isOne();
        assertThat(List.of(kept, lost, next)).isSorted().doesNotHaveDuplicates();
        assertThat(broker.logOffsetOf(kept)).isEqualTo(offset);
        assertThat(broker.logOffsetOf(next)).isEqualTo(offset + 8_000);
        assertThat(List.of(kept, lost, next)).map(broker::isOfEarlierGeneration).containsExactly(false, true, false);
        assertThat(List.of(kept, lost, next)).noneMatch(broker::isOfLaterGeneration);
        assertThat(List.of(kept, lost, next))
                .map(uninformed::isOfLaterGeneration)
                .containsExactly(false, false, true);
    }

    @ParameterizedTest
    @ValueSource(longs = {STEP / 2, STEP - 1, STEP, (1L << 52) + (1L << 40), 1L << 61})
    void ordersTheMessagesOfANewDiskAfterAVeryLongLog(long end) {
        Broker broker = Brokers.knownTo(end);
        Broker uninformed = Brokers.knownTo(end);
        long lost = broker.positionOf(end - 1);

        assertThat(Brokers.endsAt(broker, 700)).isTrue();
        Broker restarted = new Broker(Host.system(), "broker-a", "", throughMetadata(broker));

        for (Broker each : List.of(broker, restarted)) {
            assertThat(each.positionOf(0)).isGreaterThan(lost);
            assertThat(each.logOffsetOf(each.positionOf(500))).isEqualTo(500);
            assertThat(each.isOfEarlierGeneration(lost)).isTrue();
            assertThat(uninformed.isOfLaterGeneration(each.positionOf(0))).isTrue();
            assertThat(each.firstChangeSince(uninformed.counted(40))).isLessThanOrEqualTo(each.positionOf(0));
        }
    }

    private static CommitLogState throughMetadata(Broker broker) {
        CommitLogBookmarks keys = new CommitLogBookmarks(broker.name());
        Map<String, Long> stored = keys.write(broker.logState(), true);
        return Objects.requireNonNull(keys.read(stored));
    }

    /** Such a release has the generation in the upper 14 bits. */
    @Test
    void keepsTheMeaningOfPositionsThatEarlierReleasesHaveStored() {
        Broker broker = restored(2, List.of(300L, 9_000L, 0L), STEP - 1);

        assertThat(broker.logOffsetOf(299)).isEqualTo(299);
        assertThat(broker.isOfEarlierGeneration(299)).isFalse();
        assertThat(broker.isOfEarlierGeneration(300)).isTrue();
        assertThat(broker.isOfEarlierGeneration(1L << 50 | 9_500)).isTrue();
        assertThat(broker.logOffsetOf(2L << 50 | 9_500)).isEqualTo(9_500);

        Brokers.endsAt(broker, STEP + 9_501);

        assertThat(broker.logGeneration()).isEqualTo(2);
        assertThat(broker.logOffsetOf(2L << 50 | 9_500)).isEqualTo(9_500);
        assertThat(broker.logOffsetOf(3L << 50 | 9_500)).isEqualTo(STEP + 9_500);
    }

    private record Stored(long offset, long position) {}

    @Test
    void keepsTheOrderAndKnowsTheLostMessagesInAnyHistory() {
        SplittableRandom random = new SplittableRandom(Long.getLong("seed", 1));
        for (int history = 0; history < 500; history++) {
            long end = 1 + random.nextLong(1L << random.nextInt(10, 54));
            Broker broker = Brokers.knownTo(end);
            List<Stored> kept = new ArrayList<>();
            List<Stored> lost = new ArrayList<>();
            long latest = -1;
            for (int loss = 0; loss < 5; loss++) {
                Stored first = new Stored(end, broker.positionOf(end));
                assertThat(first.position).isGreaterThan(latest);
                end += 2 + random.nextLong(1L << random.nextInt(10, 52));
                Brokers.endsAt(broker, end);
                latest = broker.positionOf(end - 1);
                kept.addAll(List.of(first, new Stored(end - 1, latest)));

                long cut =
                        random.nextBoolean() ? random.nextLong(end) : Math.max(0, end - 1 - random.nextLong(1 << 20));
                assertThat(broker.begin(broker.logState().nextGeneration(cut, cut, 0)))
                        .isTrue();
                kept.removeIf(each -> each.offset >= cut && lost.add(each));
                end = cut;

                assertThat(lost).allMatch(each -> broker.isOfEarlierGeneration(each.position));
                assertThat(kept)
                        .allMatch(each -> broker.logOffsetOf(each.position) == each.offset)
                        .noneMatch(each -> broker.isOfEarlierGeneration(each.position));
            }
        }
    }

    @Test
    void deliversAtAnyLengthOfTheLog() {
        Broker broker = Brokers.knownTo(STEP - (1 << 30));

        assertThat(broker.problems()).isEmpty();
        assertThat(broker.delivers()).isTrue();
    }

    @Test
    void warnsAndThenStoresNothingWhenTheGenerationsRunOut() {
        assertThat(restored(4_095, List.of(0L), 500).problems()).isEmpty();

        Broker old = restored(4_096, List.of(0L), 500);
        assertThat(old.problems()).map(BrokerProblem::cause).containsExactly(Cause.LOG_NEARS_LIMIT);
        assertThat(old.takesMessages()).isTrue();

        Broker usedUp = restored(7_936, List.of(0L), 500);
        assertThat(usedUp.problems())
                .singleElement()
                .extracting(BrokerProblem::text)
                .asString()
                .contains("has reached its limit", "generations");
        assertThat(usedUp.takesMessages()).isFalse();
        assertThat(usedUp.delivers()).isFalse();
        assertThatThrownBy(() -> Brokers.endsAt(restored(8_190, List.of(0L), 500), 400))
                .hasMessageContaining("new brokerName");
    }

    private static Broker restored(long generation, List<Long> starts, long end) {
        CommitLogState stored =
                new CommitLogState(generation, starts, generation << 50 | end, 0, MasterTerm.UNKNOWN, 0);
        return new Broker(Host.system(), "broker-a", "127.0.0.1:1", stored);
    }
}
