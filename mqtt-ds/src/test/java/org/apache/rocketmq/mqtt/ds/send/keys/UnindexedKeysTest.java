// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Brokers;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.junit.jupiter.api.Test;

final class UnindexedKeysTest {

    private final Broker broker = Brokers.knownTo(1_000_000);
    private final QueueAddress queue = new QueueAddress(broker, "t", 0);
    private final List<String> stored =
            new ArrayList<>(IntStream.range(0, 100).mapToObj(i -> "k" + i).toList());
    private final List<Long> pulls = new ArrayList<>();
    private final UnindexedKeys keys =
            new UnindexedKeys(this::pull, new KeyScanner(this::pull, Runnable::run), Runnable::run);
    private boolean fails;
    private long logFileBytes;
    private long expired;
    private LongPredicate isIndexed = offset -> false;

    @Test
    void readsTheMessagesOnceForEachStartOfTheBroker() {
        assertThat(find(queue, "new", 1)).isCompletedWithValue(Optional.empty());
        assertThat(find(queue, "another", 1)).isCompletedWithValue(Optional.empty());
        assertThat(pulls).containsExactly(0L, 32L, 64L, 96L);

        stored.add("new");
        assertThat(find(queue, "new", 2)).isCompletedWithValue(Optional.of(100L));
    }

    @Test
    void readsOnlyTwoMessagesIfTheIndexIsComplete() {
        logFileBytes = 1_000;
        isIndexed = offset -> true;

        assertThat(find(queue, "new", 1)).isCompletedWithValue(Optional.empty());
        assertThat(pulls).containsExactly(99L, 0L);
    }

    @Test
    void readsWhatACrashLeftOutOfTheIndex() {
        IntStream.range(100, 16_000).forEach(i -> stored.add("k" + i));
        logFileBytes = 9_500;
        isIndexed = offset -> offset < 9_200 || offset >= logFileBytes;

        assertThat(find(queue, "k9200", 1)).isCompletedWithValue(Optional.of(9_200L));
        assertThat(find(queue, "k9499", 1)).isCompletedWithValue(Optional.of(9_499L));
        assertThat(pulls).as("all messages would need 500").hasSizeLessThan(60);
    }

    @Test
    void doesNotDivideARangeOfExpiredMessages() {
        IntStream.range(100, UnindexedKeys.RANGE).forEach(i -> stored.add("k" + i));
        expired = 19_990;
        logFileBytes = 1_000_000;

        assertThat(find(queue, "new", 1)).isCompletedWithValue(Optional.empty());
        assertThat(pulls).containsExactly(0L, 19_990L);
        assertThat(find(queue, "k19990", 1)).isCompletedWithValue(Optional.of(19_990L));
    }

    @Test
    void readsWhatTheIndexSkipsAfterACutUntilItHasPassedTheFormerEnd() {
        isIndexed = offset -> offset < 50 || offset >= 102;
        assertThat(findAfterCut("k50")).isCompletedWithValue(Optional.of(50L));
        stored.addAll(List.of("k100", "k101", "k102"));
        assertThat(findAfterCut("k101")).isCompletedWithValue(Optional.of(101L));
        assertThat(findAfterCut("k100")).isCompletedWithValue(Optional.of(100L));
        stored.add("k103");
        assertThat(findAfterCut("new")).isCompletedWithValue(Optional.empty());

        pulls.clear();
        stored.add("k104");
        assertThat(findAfterCut("new")).isCompletedWithValue(Optional.empty());
        assertThat(pulls).isEmpty();
    }

    @Test
    void readsAGapBetweenTwoIndexedMessagesOfDifferentEpochs() {
        isIndexed = offset -> offset != 50;
        assertThat(findAfterCut("k50")).isCompletedWithValue(Optional.of(50L));
    }

    private CompletableFuture<Optional<Long>> findAfterCut(String key) {
        IndexCoverage index = new IndexCoverage(this::pull, this::findInIndex, 0, List.of(0L, 50L)).ofCutsOnly();
        return keys.findAfterCut(queue, key, 3, index, () -> CompletableFuture.completedStage((long) stored.size()))
                .toCompletableFuture();
    }

    @Test
    void findsAKeyBehindAnotherOneWithTheSameHash() {
        stored.set(3, "Aa");
        assertThat(find(queue, "BB", 1)).isCompletedWithValue(Optional.empty());
        stored.set(90, "BB");
        assertThat(find(queue, "BB", 2)).isCompletedWithValue(Optional.of(90L));
    }

    @Test
    void readsOnlyTheLastMessages() {
        IntStream.range(0, UnindexedKeys.RANGE - 1).forEach(i -> stored.add("later" + i));
        assertThat(find(queue, "k99", 1)).isCompletedWithValue(Optional.of(99L));
        assertThat(pulls).first().isEqualTo(99L);
    }

    @Test
    void readsAWholeQueueWithoutAnIndexOnce() {
        fillThreeRanges();
        assertThat(findWithoutIndex("k7", 0)).isCompletedWithValue(Optional.of(7L));

        pulls.clear();
        assertThat(findWithoutIndex("new", 0)).isCompletedWithValue(Optional.empty());
        assertThat(pulls).as("the end, and two messages of each range").hasSize(7);
    }

    @Test
    void readsNoRangeBeforeTheFirstSend() {
        fillThreeRanges();
        assertThat(findWithoutIndex("k39999", 39_999)).isCompletedWithValue(Optional.of(39_999L));
        assertThat(findWithoutIndex("new", 39_999)).isCompletedWithValue(Optional.empty());
        assertThat(pulls).allMatch(offset -> offset >= 19_999);
    }

    @Test
    void leavesEarlierRangesToAnIndexThatTheBrokerDoesNotTellOf() {
        fillThreeRanges();
        isIndexed = offset -> true;
        assertThat(findWithoutIndex("new", 0)).isCompletedWithValue(Optional.empty());
        assertThat(pulls).allMatch(offset -> offset >= 40_000);
    }

    private void fillThreeRanges() {
        IntStream.rangeClosed(100, 3 * UnindexedKeys.RANGE).forEach(i -> stored.add("k" + i));
    }

    private CompletableFuture<Optional<Long>> findWithoutIndex(String key, long since) {
        IndexCoverage index = new IndexCoverage(this::pull, this::findInIndex, 0, List.of());
        return keys.findWithoutIndex(queue, key, since, index, stored.size()).toCompletableFuture();
    }

    @Test
    void readsAgainAfterAFailureAndAfterALoss() {
        fails = true;
        assertThat(find(queue, "k7", 1)).isCompletedExceptionally();
        fails = false;
        assertThat(find(queue, "k7", 1)).isCompletedWithValue(Optional.of(7L));

        stored.set(8, "other");
        Brokers.endsAt(broker, 900_000);
        assertThat(find(queue, "other", 1)).isCompletedWithValue(Optional.of(8L));
    }

    @Test
    void dropsTheQueueThatWasNotSearchedForLongest() {
        for (int id = 0; id <= UnindexedKeys.MOST_READINGS; id++) {
            assertThat(find(new QueueAddress(broker, "t", id), "new", 1)).isCompleted();
        }
        pulls.clear();
        assertThat(find(new QueueAddress(broker, "t", 1), "new", 1)).isCompleted();
        assertThat(pulls).isEmpty();
        assertThat(find(queue, "new", 1)).isCompleted();
        assertThat(pulls).isNotEmpty();
    }

    private CompletableFuture<Optional<Long>> find(QueueAddress in, String key, long bootMillis) {
        IndexCoverage index = new IndexCoverage(this::pull, this::findInIndex, logFileBytes, List.of());
        return keys.find(in, key, bootMillis, index, () -> CompletableFuture.completedStage((long) stored.size()))
                .toCompletableFuture();
    }

    private CompletionStage<Optional<Long>> findInIndex(QueueAddress in, String key) {
        return CompletableFuture.completedStage(
                Optional.of((long) stored.indexOf(key)).filter(isIndexed::test));
    }

    /** Like a broker without a filter for properties. The offsets in queue and log are equal. */
    private CompletionStage<PullResponse> pull(QueueAddress from, PullFilter filter, long offset, int max) {
        if (fails) {
            return CompletableFuture.failedStage(new IllegalStateException("no answer"));
        }
        pulls.add(offset);
        if (offset < expired) {
            return CompletableFuture.completedStage(
                    new PullResponse(PullResponse.Outcome.OFFSET_MOVED, List.of(), expired, expired, stored.size()));
        }
        int end = Math.min(stored.size(), (int) offset + max);
        List<MessageExt> messages =
                IntStream.range((int) offset, end).mapToObj(this::message).toList();
        return CompletableFuture.completedStage(
                new PullResponse(PullResponse.Outcome.FOUND, messages, end, expired, stored.size()));
    }

    private MessageExt message(int offset) {
        MessageExt message = new MessageExt();
        message.putUserProperty("any", "x");
        message.getProperties().put(MessageConst.PROPERTY_UNIQ_CLIENT_MESSAGE_ID_KEYIDX, stored.get(offset));
        message.setQueueOffset(offset);
        message.setCommitLogOffset(offset);
        return message;
    }
}
