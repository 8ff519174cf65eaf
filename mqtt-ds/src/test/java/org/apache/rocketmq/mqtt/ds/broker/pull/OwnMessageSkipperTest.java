// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.pull;

import static org.apache.rocketmq.mqtt.ds.broker.pull.OwnMessageSkipper.SHORTEST_RUN;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCapabilities;
import org.apache.rocketmq.mqtt.ds.broker.Brokers;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch.Found;
import org.apache.rocketmq.mqtt.ds.broker.queue.OwnOffsets;
import org.apache.rocketmq.mqtt.ds.format.GatewayStamp;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The reader has read the first messages of this gateway, and pulls behind them. */
final class OwnMessageSkipperTest implements ConsumeQueue, Scheduler {

    private static final long START = SHORTEST_RUN;

    private final OwnOffsets own = new OwnOffsets();
    private final List<Long> pulled = new ArrayList<>();
    private final List<Runnable> tasks = new ArrayList<>();
    private long now;
    private long position;
    private long indexed;
    private final Broker broker = Brokers.knownTo(9_000_000);
    private final ConsumeQueue skipper = new OwnMessageSkipper(this, own, broker, this, () -> now);

    @BeforeEach
    void storeFirstRun() {
        Brokers.changeCapabilities(broker, BrokerCapabilities::withoutPropertyFilter);
        store(0, SHORTEST_RUN - 1);
        store(SHORTEST_RUN - 1, 1);
    }

    @Test
    void passesOverASteadyStreamWithoutAPull() {
        CompletableFuture<PullResponse> pull = pullAt(START);
        long next = START;
        while (!pull.isDone()) {
            store(next++, 1);
            look();
        }
        assertThat(pull.join().next()).isEqualTo(next);
        assertThat(now).isEqualTo(OwnMessageSkipper.LONGEST_NANOS);
        assertThat(pulled).isEmpty();
    }

    @Test
    void readsAMessageOfAnotherAsSoonAsItsGapShows() {
        CompletableFuture<PullResponse> pull = pullAt(START);
        store(START, 2);
        store(START + 3, 100);
        look();
        assertThat(pull.getNow(null).next()).isEqualTo(START + 2);
        assertThat(pullAt(START + 2)).isNotDone();
        assertThat(pulled).containsExactly(START + 2);
    }

    @Test
    void readsAMessageOfAnotherAtTheEndWhenTheSendsPause() {
        CompletableFuture<PullResponse> pull = pullAt(START);
        indexed = START + 1;
        look();
        look();
        assertThat(pulled).isEmpty();
        look();
        assertThat(pulled).containsExactly(START);
        assertThat(pull).isNotDone();
    }

    @Test
    void takesAnswersInAnotherOrderForNoGap() {
        CompletableFuture<PullResponse> pull = pullAt(START);
        own.stored(START + 1, 1, position + 2, broker.logGeneration(), now);
        store(START, 1);
        indexed = START + 2;
        lookUntilQuiet();
        assertThat(pull.getNow(null).next()).isEqualTo(START + 2);
    }

    @Test
    void staysWithinTheMessagesThatTheBrokerHasIndexed() {
        CompletableFuture<PullResponse> pull = pullAt(START);
        store(START, 10);
        indexed = START + 4;
        lookUntilQuiet();
        assertThat(pull.getNow(null).next()).isEqualTo(START + 4);
    }

    @Test
    void skipsNothingAfterTheBrokerLostMessages() {
        CompletableFuture<PullResponse> pull = pullAt(START);
        store(START, 10);
        assertThat(Brokers.endsAt(broker, 0)).isTrue();
        look();
        assertThat(pulled).containsExactly(START);
        assertThat(pull).isNotDone();
    }

    @Test
    void forgetsTheOffsetsOfADeletedTopic() {
        store(START, 100);
        store(3, 1);
        indexed = START + 100;
        assertThat(pullAt(START)).isNotDone();
        assertThat(pulled).containsExactly(START);
    }

    @Test
    void skipsNothingInANewTopicThatOnlyServicesHaveUsed() {
        assertThat(skipper.end()).isCompleted();
        assertThat(pullAt(1)).isNotDone();
        assertThat(pulled).containsExactly(1L);
    }

    @Test
    void leavesThePullToABrokerThatFilters() {
        Brokers.changeCapabilities(broker, before -> BrokerCapabilities.UNKNOWN);
        store(START, 100);

        assertThat(pullAt(START)).isNotDone();
        assertThat(pulled).containsExactly(START);
    }

    @Test
    void leavesThePullToASlaveWhileTheMasterIsAway() {
        store(START, 100);
        Brokers.leaveOut(broker);

        assertThat(pullAt(START)).isNotDone();
        assertThat(pulled).containsExactly(START);
    }

    @Test
    void leavesThePullToTheBrokerIfSendsAreRare() {
        now += TimeUnit.SECONDS.toNanos(1);
        store(START, 1);
        assertThat(pullAt(START + 1)).isNotDone();
        assertThat(pulled).containsExactly(START + 1);
    }

    @Test
    void pullsAtOnceBehindItsOwnMessagesThatTheBrokerHasIndexed() {
        store(START, 10);
        indexed = START + 4;

        PullResponse response = skipper.pullNow(PullFilter.ALL, START, 32, indexed)
                .toCompletableFuture()
                .join();

        assertThat(pulled).containsExactly(START + 4);
        assertThat(response.outcome()).isEqualTo(PullResponse.Outcome.NOTHING_MATCHED);
        assertThat(response.next()).isEqualTo(START + 4);
    }

    private void store(long first, int count) {
        own.stored(first, count, ++position, broker.logGeneration(), now);
        indexed = first + count;
    }

    private CompletableFuture<PullResponse> pullAt(long offset) {
        return skipper.pull(PullFilter.sql(GatewayStamp.SQL_IS_ABSENT), offset, 32)
                .toCompletableFuture();
    }

    private void look() {
        now += TimeUnit.MILLISECONDS.toNanos(OwnMessageSkipper.LOOK_MILLIS);
        List<Runnable> due = List.copyOf(tasks);
        tasks.clear();
        due.forEach(Runnable::run);
    }

    private void lookUntilQuiet() {
        while (!tasks.isEmpty()) {
            look();
        }
    }

    @Override
    public CompletionStage<PullResponse> pull(PullFilter filter, long offset, int max) {
        pulled.add(offset);
        return new CompletableFuture<>();
    }

    @Override
    public CompletionStage<PullResponse> pullNow(PullFilter filter, long offset, int max, long end) {
        pulled.add(offset);
        return CompletableFuture.completedStage(
                new PullResponse(PullResponse.Outcome.NOTHING_NEW, List.of(), offset, 0, indexed));
    }

    @Override
    public CompletionStage<Optional<Long>> firstEntry() {
        return CompletableFuture.completedStage(Optional.empty());
    }

    @Override
    public CompletionStage<Long> end() {
        return CompletableFuture.completedStage(indexed);
    }

    @Override
    public CompletionStage<Found> firstAtOrAfter(long logPosition) {
        throw new UnsupportedOperationException("the reader has its offset");
    }

    @Override
    public void after(long delayMillis, Runnable task) {
        tasks.add(task);
    }

    @Override
    public RepeatingTask every(long pauseMillis, Runnable task) {
        throw new UnsupportedOperationException("nothing repeats");
    }
}
