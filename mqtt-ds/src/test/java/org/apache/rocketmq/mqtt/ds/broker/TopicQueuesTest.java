// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class TopicQueuesTest {

    private static final int TOPICS = 3_000;

    private final Broker a = Brokers.named("broker-a");
    private final Broker b = Brokers.named("broker-b");
    private final Broker c = Brokers.named("broker-c");
    private final TopicQueues queues = TopicQueues.of("parent", List.of(a, b, c), 4);

    @Test
    void distributesTopicsOverAllBrokersAndQueues() {
        Map<QueueAddress, Long> shares = IntStream.range(0, TOPICS)
                .mapToObj(i -> home(queues, i))
                .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
        assertThat(shares).hasSize(12);
        assertThat(shares.values()).allSatisfy(share -> assertThat(share).isBetween(150L, 350L));
    }

    @Test
    void movesOnlyTheTopicsOfABrokerThatIsLeftOut() {
        List<QueueAddress> before =
                IntStream.range(0, TOPICS).mapToObj(i -> home(queues, i)).toList();
        Brokers.leaveOut(b);
        for (int i = 0; i < TOPICS; i++) {
            if (before.get(i).broker() == b) {
                assertThat(home(queues, i).broker()).isNotSameAs(b);
            } else {
                assertThat(home(queues, i)).isEqualTo(before.get(i));
            }
        }
        Brokers.useAgain(b);
        assertThat(IntStream.range(0, TOPICS).mapToObj(i -> home(queues, i))).isEqualTo(before);
    }

    @Test
    void choosesNoRemovedBrokerEvenIfThereIsNoOther() {
        TopicQueues one = TopicQueues.of("parent", List.of(a), 4);
        Brokers.remove(a);
        assertThat(one.home(0)).as("it is only missing").isNotNull();

        a.missingFor(Duration.ofMinutes(11).toNanos());
        assertThat(one.home(0)).isNull();
    }

    @Test
    void movesTopicsOnlyToANewBroker() {
        TopicQueues two = TopicQueues.of("parent", List.of(a, b), 4);
        for (int i = 0; i < TOPICS; i++) {
            QueueAddress now = home(queues, i);
            if (now.broker() != c) {
                assertThat(now).isEqualTo(home(two, i));
            }
        }
    }

    @Test
    void keepsTheOnlyBrokerWhenItFails() {
        TopicQueues one = TopicQueues.of("parent", List.of(a), 4);
        QueueAddress before = home(one, 1);
        Brokers.leaveOut(a);
        assertThat(home(one, 1)).isEqualTo(before);
        a.listed(Map.of(), false);
        assertThat(home(one, 1)).isEqualTo(before);
        assertThat(TopicQueues.of("parent", List.of(), 4).home(7)).isNull();
    }

    @Test
    void prefersBrokersThatReportedTheEndOfTheirLog() {
        Brokers.endsAt(a, 500);
        Brokers.endsAt(b, 500);
        TopicQueues two = TopicQueues.of("parent", List.of(a, b), 4);
        for (int i = 0; i < TOPICS; i++) {
            assertThat(home(queues, i)).isEqualTo(home(two, i));
        }
        Brokers.leaveOut(a);
        Brokers.leaveOut(b);
        assertThat(home(queues, 1).broker()).isSameAs(c);
    }

    @Test
    void theAgreedBrokersKeepTheirTopicsWhileOneIsDrainedAndAnotherJoins() {
        TopicQueues before = TopicQueues.of("parent", List.of(a, b), 4);
        TopicQueues now = new TopicQueues(
                queues.readable(), TopicQueues.of("parent", List.of(b, c), 4).writable(), List.of(a));
        Set<String> agreed = Set.of("broker-a", "broker-b");
        for (int hash = 0; hash < TOPICS; hash++) {
            assertThat(now.home(hash, hash, agreed)).isEqualTo(before.home(hash));
        }

        Brokers.leaveOut(a);
        Brokers.leaveOut(b);
        assertThat(now.home(1, 1, agreed)).isEqualTo(queues.queueAt(c, 1));
    }

    @Test
    void aTopicThatIsReadOnlyAtOneBrokerIsNotStoredThere() {
        TopicQueues closed = new TopicQueues(
                queues.readable(), TopicQueues.of("parent", List.of(b), 4).writable());
        for (int hash = 0; hash < TOPICS; hash++) {
            assertThat(closed.home(hash, hash, Set.of("broker-a", "broker-b"))).isEqualTo(closed.queueAt(b, hash));
        }
    }

    private static QueueAddress home(TopicQueues queues, int topic) {
        return Objects.requireNonNull(queues.home(("parent/device/" + topic).hashCode()));
    }
}
