// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse.Outcome;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch.Found;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class QueueWithBucketTest {

    private static final long MESSAGE_BYTES = 100;

    /** The messages of both parts, in the order of the log. */
    private final List<MessageExt> log = new ArrayList<>();

    private final Part own = new Part();
    private final Part bucket = new Part();
    private Runnable beforeEachAnswer = () -> {};
    private long keptFrom;
    private int mostPerPull = 32;

    /** Answers as a broker does. */
    private final class Part implements OffsetQueue {
        final List<MessageExt> entries = new ArrayList<>();
        int pulls;

        void store() {
            MessageExt message = new MessageExt();
            message.setCommitLogOffset(log.size() * MESSAGE_BYTES);
            log.add(message);
            entries.add(message);
        }

        private int countBefore(long position) {
            return (int) entries.stream()
                    .filter(each -> each.getCommitLogOffset() < position)
                    .count();
        }

        @Override
        public CompletionStage<PullResponse> pull(long offset, int max) {
            pulls++;
            beforeEachAnswer.run();
            int min = countBefore(keptFrom);
            int end = entries.size();
            if (offset < min || offset > end) {
                return CompletableFuture.completedStage(
                        new PullResponse(Outcome.OFFSET_MOVED, List.of(), offset < min ? min : end, min, end));
            }
            int next = (int) Math.min(end, offset + Math.min(max, mostPerPull));
            List<MessageExt> found = List.copyOf(entries.subList((int) offset, next));
            return CompletableFuture.completedStage(
                    new PullResponse(found.isEmpty() ? Outcome.NOTHING_NEW : Outcome.FOUND, found, next, min, end));
        }

        @Override
        public CompletionStage<Found> locate(long position) {
            beforeEachAnswer.run();
            return CompletableFuture.completedStage(new Found(countBefore(position), entries.size(), position));
        }

        @Override
        public CompletionStage<Long> end() {
            beforeEachAnswer.run();
            return CompletableFuture.completedStage((long) entries.size());
        }
    }

    @ParameterizedTest
    @ValueSource(doubles = {0, 0.05, 0.5, 0.95, 1})
    void numbersTheEntriesInTheOrderOfTheLogWhileMoreAreStored(double shareOfOwn) {
        Random random = new Random(1);
        mostPerPull = 5;
        beforeEachAnswer = () -> {
            while (log.size() < 1_000 && random.nextInt(3) == 0) {
                (random.nextDouble() < shareOfOwn ? own : bucket).store();
            }
        };
        QueueWithBucket queue = merged();
        List<MessageExt> read = new ArrayList<>();
        while (read.size() < 1_000) {
            PullResponse pulled = pull(queue, read.size(), 1 + random.nextInt(8));
            read.addAll(pulled.messages());
            assertThat(pulled.next()).isEqualTo(read.size());
            assertThat(pulled.outcome()).isIn(Outcome.FOUND, Outcome.NOTHING_NEW);
            if (!read.isEmpty()) { // a subscriber that catches up
                int earlier = random.nextInt(read.size());
                assertThat(pull(queue, earlier, 3).messages()).startsWith(log.get(earlier));
            }
        }
        assertThat(read).isEqualTo(log);
    }

    @Test
    void findsAnyOffsetWithoutHavingReadBefore() {
        store("obbooobbbbobo");
        for (int offset = 0; offset < log.size(); offset++) {
            Found found = merged().locate(offset * MESSAGE_BYTES)
                    .toCompletableFuture()
                    .join();
            assertThat(found.offset()).isEqualTo(offset);
            assertThat(readAll(merged(), offset)).isEqualTo(log.subList(offset, log.size()));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"bo", "ob", "obo", "bob"})
    void readsFromALocatedOffsetIfEntriesBeforeThePositionWereIndexedDuringTheSearch(String late) {
        for (int answers = 0; answers < 3; answers++) {
            log.clear();
            own.entries.clear();
            bucket.entries.clear();
            store("b");
            AtomicInteger left = new AtomicInteger(answers);
            beforeEachAnswer = () -> store(left.getAndDecrement() == 0 ? late : "");
            QueueWithBucket queue = merged();

            int offset = (int) locate(queue, 100 * MESSAGE_BYTES);
            beforeEachAnswer = () -> {};
            store("ob");

            assertThat(readAll(queue, offset)).isEqualTo(log.subList(offset, log.size()));
        }
    }

    @Test
    void readsFromALocatedOffsetWithOnePullOfEachPart() {
        store("obbooobbbbobo");
        QueueWithBucket queue = merged();

        PullResponse pulled = pull(queue, locate(queue, 8 * MESSAGE_BYTES), 32);

        assertThat(pulled.messages()).startsWith(log.get(8));
        assertThat(List.of(own.pulls, bucket.pulls)).containsExactly(1, 1);
    }

    @Test
    void skipsEntriesThatHaveExpired() {
        store("obbooobbbbobo");
        keptFrom = 5 * MESSAGE_BYTES;
        for (int offset = 0; offset < log.size(); offset++) {
            PullResponse pulled = pull(merged(), offset, 1);
            int first = Math.max(5, offset);
            assertThat(pulled.messages()).containsExactly(log.get(first));
            assertThat(pulled.next()).isEqualTo(first + 1);
        }
        keptFrom = Long.MAX_VALUE;
        PullResponse none = pull(merged(), 2, 1);
        assertThat(none.outcome()).isEqualTo(Outcome.OFFSET_MOVED);
        assertThat(none.next()).isEqualTo(log.size());
    }

    @Test
    void doesNotCreateTheOwnQueueByAPull() {
        store("bb");
        QueueWithBucket queue = merged();
        assertThat(readAll(queue, 0)).hasSize(2);
        assertThat(pull(queue, 2, 1).outcome()).isEqualTo(Outcome.NOTHING_NEW);
        assertThat(own.pulls).isZero();
    }

    @Test
    void reportsThatOffsetsHaveChangedWhenTheOwnQueueWasDeleted() {
        store("oobb");
        QueueWithBucket queue = merged();
        assertThat(readAll(queue, 0)).hasSize(4);
        own.entries.clear();
        store("bbb");
        PullResponse pulled = pull(queue, 4, 10);
        assertThat(pulled.outcome()).isEqualTo(Outcome.OFFSET_MOVED);
        assertThat(pulled.next()).isLessThan(4);
        assertThat(readAll(queue, 2)).isEqualTo(log.subList(4, 7));
    }

    @ParameterizedTest
    @ValueSource(strings = {"bb", "oo"})
    void reportsThatALocatedOffsetHasChangedWhenThePartWithoutNewEntriesWasDeleted(String later) {
        store("oobb");
        QueueWithBucket queue = merged();
        long offset = locate(queue, 4 * MESSAGE_BYTES);
        (later.equals("bb") ? own : bucket).entries.clear();
        store(later);

        PullResponse pulled = pull(queue, offset, 10);

        assertThat(pulled.outcome()).isEqualTo(Outcome.OFFSET_MOVED);
        assertThat(pulled.next()).isLessThan(offset);
        assertThat(readAll(queue, locate(queue, 4 * MESSAGE_BYTES))).isEqualTo(log.subList(4, 6));
    }

    private static long locate(QueueWithBucket queue, long position) {
        return queue.locate(position).toCompletableFuture().join().offset();
    }

    private QueueWithBucket merged() {
        return new QueueWithBucket(own, bucket, entry -> true);
    }

    /** @param parts {@code o} for a message in the own queue, {@code b} for one in the bucket */
    private void store(String parts) {
        parts.chars().forEach(part -> (part == 'o' ? own : bucket).store());
    }

    private static List<MessageExt> readAll(QueueWithBucket queue, long from) {
        List<MessageExt> read = new ArrayList<>();
        List<MessageExt> page;
        do {
            page = pull(queue, from + read.size(), 32).messages();
        } while (read.addAll(page));
        return read;
    }

    private static PullResponse pull(QueueWithBucket queue, long offset, int max) {
        return queue.pull(offset, max).toCompletableFuture().join();
    }

    /** The own queue has three entries before the boundary and a late one, and the bucket has two. */
    private JoinedQueue joined() {
        List.of(own, own, own, bucket, own, bucket).forEach(Part::store);
        return new JoinedQueue(own, bucket, 3 * MESSAGE_BYTES, () -> CompletableFuture.completedStage(true));
    }

    private static List<Long> readAll(JoinedQueue queue, long position) {
        Found found = queue.locate(position).toCompletableFuture().join();
        List<Long> numbers = new ArrayList<>();
        for (long offset = found.offset(); offset < found.end(); ) {
            PullResponse pulled = queue.pull(offset, 32).toCompletableFuture().join();
            assertThat(pulled.next()).isGreaterThan(offset);
            assertThat(pulled.max()).isEqualTo(found.end());
            pulled.messages().forEach(each -> numbers.add(each.getCommitLogOffset() / MESSAGE_BYTES));
            offset = pulled.next();
        }
        return numbers;
    }

    @Test
    void aJoinedQueueLeavesOutOwnEntriesBehindTheBoundary() {
        JoinedQueue queue = joined();

        assertThat(readAll(queue, 0)).containsExactly(0L, 1L, 2L, 3L, 5L);
        assertThat(readAll(queue, MESSAGE_BYTES + 1)).containsExactly(2L, 3L, 5L);
        assertThat(readAll(queue, 3 * MESSAGE_BYTES - 1)).containsExactly(3L, 5L);
    }

    @Test
    void aJoinedQueuePassesExpiredEntries() {
        JoinedQueue queue = joined();
        keptFrom = 2 * MESSAGE_BYTES;
        assertThat(readAll(queue, 0)).containsExactly(2L, 3L, 5L);

        keptFrom = 5 * MESSAGE_BYTES;
        assertThat(readAll(queue, 0)).containsExactly(5L);
    }

    @Test
    void aReaderBehindTheBoundaryDoesNotPullTheOwnQueue() {
        assertThat(readAll(joined(), 3 * MESSAGE_BYTES)).containsExactly(3L, 5L);
        assertThat(own.pulls).isZero();
    }
}
