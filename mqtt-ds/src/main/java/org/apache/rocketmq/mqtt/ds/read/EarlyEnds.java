// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.KnownEntry;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch.Found;
import org.apache.rocketmq.mqtt.ds.internal.Allowance;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks where the queues of a returning session end, while that session asks where the logs end. If a message waits, the
 * search can then begin with its pull, and the feed is read at the same time. That saves the device two of four round
 * trips. See {@code RoundTripsTest#aReturningDeviceHasItsCommandAfterTwoRoundTripsToTheBroker}.
 *
 * <p>An early answer never shows that <em>no</em> message waits: a message may be stored after the answer and before
 * the session has resumed. So most queues are asked twice, and a returning fleet gets only a few early questions.
 * Thread-safe.
 */
final class EarlyEnds {

    static final int QUEUES_PER_SECOND = 8;
    static final Question NOT_ASKED = search -> search.apply(0);

    private static final Logger LOG = LoggerFactory.getLogger(EarlyEnds.class);
    private static final long KEPT_MILLIS = 1_000;
    private static final Shown NOTHING = new Shown(0, -1, position -> {});

    private final BrokerCalls calls;
    private final Function<Broker, LongConsumer> readFeed;
    private final Scheduler scheduler;
    private final Allowance turns;
    private final Map<QueueAddress, CompletionStage<Shown>> asked = new ConcurrentHashMap<>();

    @FunctionalInterface
    interface Question {
        /** Starts a search after the answer. The search gets an offset before which the queue has entries, or 0. */
        CompletionStage<Found> thenSearch(LongFunction<CompletionStage<Found>> search);
    }

    /** @param onLastEntry gets the log position of the entry before the end: see {@link Feed#readOn} */
    private record Shown(long end, long generation, LongConsumer onLastEntry) {}

    EarlyEnds(BrokerCalls calls, Function<Broker, LongConsumer> readFeed, Scheduler scheduler) {
        this.calls = calls;
        this.readFeed = readFeed;
        this.scheduler = scheduler;
        this.turns =
                new Allowance(QUEUES_PER_SECOND, TimeUnit.SECONDS, calls.host().nanos());
    }

    /** Whether a further queue may be asked for now, at all brokers. */
    boolean takeTurn() {
        return turns.tryTake(calls.host().nanos());
    }

    void ask(QueueName name, Broker broker, @Nullable KnownEntry known) {
        QueueAddress queue = QueueAddress.ofLightQueue(broker, name.value());
        long generation = broker.logGeneration();
        long passed = known == null || known.logGeneration() != generation ? 0 : known.offset() + 1;
        CompletionStage<Shown> answer = calls.endAtMaster(queue).handle((end, fault) -> {
            if (fault != null) {
                LOG.debug("queue={} is searched without an early answer: {}", queue, fault.toString());
            }
            // Only an end behind the session's known entry is news. The feed's pull begins after this answer, so it
            // finds all entries before that end. (EarlyEndsTest#anEndThatTheSessionKnowsStartsNoPullOfTheFeed)
            return fault == null && end > passed ? new Shown(end, generation, readFeed.apply(broker)) : NOTHING;
        });
        asked.put(queue, answer);
        // The connection may end before its session resumes, and then no search takes the answer.
        scheduler.after(KEPT_MILLIS, () -> asked.remove(queue, answer));
    }

    /** The question for a queue, if it was asked. It serves one search. */
    Question take(QueueName name, Broker broker) {
        CompletionStage<Shown> answer =
                asked.isEmpty() ? null : asked.remove(QueueAddress.ofLightQueue(broker, name.value()));
        // If the broker has lost part of its log since the question, the end belongs to the old log.
        // (EarlyEndsTest#theEndOfAFormerLogIsNotUsed)
        return answer == null
                ? NOT_ASKED
                : search -> answer.thenCompose(shown -> shown.generation != broker.logGeneration()
                        ? search.apply(0)
                        : search.apply(shown.end).thenApply(found -> tellFeed(shown, found, broker)));
    }

    private static Found tellFeed(Shown shown, Found found, Broker broker) {
        PullResponse pulled = found.entries();
        // If the queue has grown since the early answer, its last entry may be newer than the feed's pull. The feed
        // would pass that position, although it may have missed an earlier entry for another queue.
        // (EarlyEndsTest#theFeedPassesTheLastEntryOnlyIfTheQueueHasNotGrownSinceTheQuestion_MQTT_4_6_0_5)
        if (pulled != null && found.end() == shown.end && shown.generation == broker.logGeneration()) {
            List<MessageExt> entries = pulled.messages();
            shown.onLastEntry.accept(
                    broker.positionOf(entries.get(entries.size() - 1).getCommitLogOffset()));
        }
        return found;
    }
}
