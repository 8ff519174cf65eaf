// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.backlog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.queue.Binding;
import org.apache.rocketmq.mqtt.common.internal.queue.MessageRule;
import org.apache.rocketmq.mqtt.common.internal.queue.MessageRun;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueDefinition;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueSettings;
import org.apache.rocketmq.mqtt.common.internal.topic.ExchangeTopics;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Lifetimes;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueuePosition;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Unwanted;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class BacklogTallyTest {

    private static final long NOW = 100_000;
    private static final String BROKER = "b";
    private static final FilterLimits NONE = FilterLimits.NONE;

    private BacklogLimits limits = BacklogLimits.NONE;
    private boolean isAway = true;

    private static StartPoint at(long position) {
        return new StartPoint(Map.of(BROKER, position));
    }

    private static UnreadQueue queue(String filter, long from, Long... sent) {
        return UnreadQueue.of(
                LmqNames.of(new TopicFilter(filter)),
                new TopicFilter(filter),
                new QueuePosition(null, at(from), Map.of(BROKER, List.of(sent))));
    }

    /** It is stored at the millisecond of its position. */
    private static MessageRun message(long position, String topic, int qos, long expiresAt) {
        return MessageRun.of(
                Lifetimes.of(qos == 0, expiresAt),
                position,
                position,
                new Message(new TopicName(topic), Payload.EMPTY, Qos.of(qos), false, null));
    }

    /** At the positions 1 to 100, with the topics a/1, a/2, a/3 and a/0 in turn. */
    private static List<MessageRun> hundred() {
        return LongStream.rangeClosed(1, 100)
                .mapToObj(i -> message(i, "a/" + i % 4, 1, 0))
                .toList();
    }

    private Count count(List<MessageRun> log, UnreadQueue... queues) {
        return count(log, 1, true, queues);
    }

    /** Shows each queue its messages in runs, and one by one where the tally asks for that and gets it. */
    private Count count(List<MessageRun> log, int runLength, boolean hasDetails, UnreadQueue... queues) {
        BacklogTally tally = new BacklogTally(new BacklogQuery(List.of(queues), limits, isAway, NOW));
        Map<UnreadQueue, QueueTally> parts = new HashMap<>();
        Stream.of(queues).forEach(queue -> parts.put(queue, tally.of(queue, BROKER)));
        parts.values().forEach(QueueTally::expectMessages);
        for (UnreadQueue queue : queues) {
            QueueTally part = Objects.requireNonNull(parts.get(queue));
            List<MessageRun> own = log.stream()
                    .filter(each -> Objects.requireNonNull(queue.filter())
                            .matches(Objects.requireNonNull(each.head()).topic()))
                    .toList();
            for (int i = 0; i < own.size(); i += runLength) {
                List<MessageRun> page = own.subList(i, Math.min(own.size(), i + runLength));
                MessageRun run = page.stream().reduce(MessageRun::plus).orElseThrow();
                (hasDetails && part.needsMoreOf(run) ? page : List.of(run)).forEach(part::add);
            }
        }
        return tally.result().messages();
    }

    @Test
    void leavesOutWhatWasSentAndCountsWhatIsSentAgain() {
        UnreadQueue queue = queue("a/#", 51, 60L, 61L);
        List<Delivery.Queued> inflight = List.of(
                new Delivery.Queued(queue.queue(), BROKER, 0, 7), new Delivery.Queued(queue.queue(), BROKER, 0, 60));

        assertThat(count(hundred(), queue)).isEqualTo(Count.exactly(48));
        assertThat(count(hundred(), queue.withRepeated(inflight))).isEqualTo(Count.exactly(50));
        assertThat(queue.withRepeated(inflight).from(BROKER)).isEqualTo(7);
    }

    @Test
    void countsAMessageOfSeveralFiltersOnce() {
        assertThat(count(hundred(), queue("a/#", 51), queue("+/1", 0), queue("a/1", 0)))
                .isEqualTo(Count.exactly(63));
        assertThat(count(hundred(), 10, false, queue("a/#", 51), queue("+/1", 0)))
                .isEqualTo(new Count(50, Count.OPEN));
    }

    @Test
    void leavesOutExpiredMessagesAndThoseOfAnAbsence() {
        List<MessageRun> log = List.of(
                message(1, "a", 1, NOW), message(2, "a", 1, NOW + 1), message(3, "a", 0, 0), message(4, "a", 0, 0));
        MessageRule returned =
                MessageRule.afterAbsence(Map.of(BROKER, new Unwanted(4, NOW, Qos.AT_LEAST_ONCE, NOW, 0)));

        assertThat(count(log, queue("a", 0))).isEqualTo(Count.exactly(3));
        assertThat(count(log, queue("a", 0).and(returned))).isEqualTo(Count.exactly(2));
        assertThat(count(log, queue("a", 0).and(MessageRule.whileAway(Qos.AT_LEAST_ONCE))))
                .isEqualTo(Count.exactly(1));
        assertThat(count(log, queue("a", 0).and(MessageRule.whileAway(Qos.AT_MOST_ONCE))))
                .isEqualTo(Count.ZERO);
    }

    @Test
    void aNamedQueueLacksTheMessagesOfItsGapsAndThoseBeyondTheirLifetime() {
        TopicFilter filter = new TopicFilter("a/#");
        QueueDefinition definition = new QueueDefinition(
                new QueueSettings(true, false, "", 0, NOW - 10),
                List.of(filter),
                List.of(
                        new QueueDefinition.Gap(filter, at(21), at(41)),
                        new QueueDefinition.Gap(filter, at(91), null)));
        UnreadQueue queue = new QueueBacklog(definition, NOW).narrow(queue("a/#", 0));

        assertThat(count(hundred(), 7, true, queue)).isEqualTo(Count.exactly(60));
        assertThat(queue.until(BROKER)).isEqualTo(91);
    }

    @Test
    void aNamedQueueTakesOnlyWhatItsBindingsLead() {
        QueueDefinition definition = new QueueDefinition(new QueueSettings(true, false, "", 0, 0), List.of(), List.of())
                .following(List.of(new Binding(ExchangeTopics.OF_DEVICES, null, new Binding.Key("a/#/1"))), at(0));
        UnreadQueue queue = new QueueBacklog(definition, NOW).narrow(queue("a/#", 0));

        assertThat(count(hundred(), 10, true, queue)).isEqualTo(Count.exactly(25));
        assertThat(count(hundred(), 10, false, queue)).isEqualTo(Count.upTo(100));
    }

    @Test
    void appliesTheLimitsForBacklogs() {
        limits = new BacklogLimits(
                FilterLimits.ofAges(List.of("a/0:1s")),
                FilterLimits.ofCounts(List.of("a/1:none", "a/#:10")),
                FilterLimits.ofFilters(List.of("a/2")),
                NONE);

        assertThat(count(hundred(), queue("a/#", 0))).isEqualTo(Count.exactly(25 + 1 + 10));
        assertThat(count(hundred(), 10, false, queue("a/#", 0))).isEqualTo(Count.upTo(100));
        isAway = false;
        assertThat(count(hundred(), queue("a/#", 0))).isEqualTo(new Count(36, Count.OPEN));
    }

    @Test
    void aLimitForAllTopicsNeedsNone() {
        limits = new BacklogLimits(
                FilterLimits.ofAges(List.of("#:1h")), FilterLimits.ofCounts(List.of("a/#:30")), NONE, NONE);

        assertThat(count(hundred(), 10, false, queue("a/#", 0))).isEqualTo(Count.exactly(30));
    }

    @Test
    void unseenMessagesMakeALowerBoundAndDoubtfulOnesAnUpperBound() {
        UnreadQueue queue = queue("a/#", 0);
        BacklogTally tally = new BacklogTally(new BacklogQuery(List.of(queue), limits, true, NOW));
        QueueTally part = tally.of(queue, BROKER);
        hundred().forEach(part::add);
        part.leaveOut(5);

        assertThat(tally.result().messages())
                .extracting(Count::value, Count::bound)
                .containsExactly(100L, "at_least");
        assertThat(count(hundred(), queue.and(MessageRule.SOME)))
                .extracting(Count::value, Count::bound)
                .containsExactly(100L, "at_most");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 7, 32})
    void runsGiveTheSameCountOrTrueBounds(int runLength) {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            int rarity = 1 + random.nextInt(60);
            List<MessageRun> log = LongStream.rangeClosed(1, 100)
                    .mapToObj(i -> message(
                            i,
                            "a/" + random.nextInt(4),
                            random.nextInt(rarity) == 0 ? 0 : 1,
                            random.nextInt(rarity) == 0 ? NOW - 1 + random.nextInt(3) : 0))
                    .toList();
            limits = random.nextBoolean()
                    ? BacklogLimits.NONE
                    : new BacklogLimits(
                            NONE,
                            FilterLimits.ofCounts(List.of(random.nextBoolean() ? "a/#:20" : "a/1:5")),
                            NONE,
                            NONE);
            UnreadQueue first = queue("a/#", random.nextInt(100), (long) random.nextInt(100))
                    .withGaps(List.of(new QueueDefinition.Gap(
                            new TopicFilter("a/#"), at(random.nextInt(50)), at(50 + random.nextInt(50)))))
                    .and(MessageRule.whileAway(Qos.EXACTLY_ONCE));
            UnreadQueue second = queue(random.nextBoolean() ? "a/1" : "c", random.nextInt(100));

            Count each = count(log, first, second);
            Count rough = count(log, runLength, false, first, second);

            assertThat(count(log, runLength, true, first, second))
                    .as("seed %d", seed)
                    .isEqualTo(each);
            assertThat(rough.atLeast()).as("seed %d", seed).isLessThanOrEqualTo(each.atLeast());
            assertThat(rough.atMost()).as("seed %d", seed).isGreaterThanOrEqualTo(each.value());
        }
    }
}
