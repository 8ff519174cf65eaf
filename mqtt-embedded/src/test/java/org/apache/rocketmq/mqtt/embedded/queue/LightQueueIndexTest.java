// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LightQueueIndexTest {

    private static final String QUEUE = "%LMQ%a";
    private static final String OTHER = "%LMQ%ab";

    @TempDir
    Path folder;

    private LightQueueIndex index;

    @BeforeEach
    void open() {
        index = new LightQueueIndex(folder);
    }

    @AfterEach
    void close() {
        index.close();
    }

    private void add(String queue, long offset, long position) {
        index.add(queue, new Entry(offset, position, 10, 0));
    }

    /** "offset@position" of all rows, also of those outside the range of the queue. */
    private List<String> rows(String queue) {
        return index.entries(queue, 0, Long.MAX_VALUE, 10_000).stream()
                .map(entry -> entry.offset() + "@" + entry.position())
                .toList();
    }

    @Test
    void addsAMessageOnceAndNeverReplacesOne() {
        add(QUEUE, 0, 100);
        add(QUEUE, 0, 100);
        add(QUEUE, 0, 200);
        add(QUEUE, 0, 200);

        assertThat(rows(QUEUE)).containsExactly("0@100", "1@200");
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 1_500})
    void removesExpiredEntriesAndKeepsTheEnd(int count) {
        add(OTHER, 0, 0);
        for (int i = 0; i <= count; i++) {
            add(QUEUE, i, 10L * i);
        }

        index.removeBefore(10L * count, queue -> false);

        assertThat(rows(QUEUE)).containsExactly(count + "@" + 10 * count);
        assertThat(rows(OTHER)).isEmpty();
        assertThat(index.range(OTHER)).isEqualTo(new Range(1, 1, Range.NO_ENTRY, 0, 0));

        index.deleteExpiredQueues(10L * count);
        assertThat(index.queues()).isEqualTo(1);
        index.removeBefore(10L * count, queue -> false);
        assertThat(index.range(OTHER)).isEqualTo(Range.NONE);
    }

    @Test
    void forgetsAQueueAWeekAfterItsLastEntryAndItsLastUse() {
        List<String> queues = List.of("%LMQ%once", "%LMQ%asked", "%LMQ%written", "%LMQ%consumed", "%LMQ%kept");
        queues.forEach(queue -> add(queue, 0, queue.endsWith("kept") ? 200 : 100));
        pass(LightQueueIndex.KEPT_HOURS + 1);
        index.removeBefore(200, queue -> false);
        pass(LightQueueIndex.KEPT_HOURS);
        index.removeBefore(200, queue -> false);
        assertThat(index.queues()).isEqualTo(5);

        assertThat(index.use("%LMQ%asked").end()).isOne();
        assertThat(new NextOffsets(index).of("%LMQ%written")).isOne();
        index.save(210);
        index.close();
        index = new LightQueueIndex(folder);
        pass(1);
        index.removeBefore(200, "%LMQ%consumed"::equals);

        List<String> left = new ArrayList<>();
        index.forEach((queue, range) -> left.add(queue));
        assertThat(left).containsExactlyInAnyOrderElementsOf(queues.subList(1, 5));
        assertThat(index.queues()).isEqualTo(4);
        add("%LMQ%once", index.use("%LMQ%once").end(), 300);
        assertThat(rows("%LMQ%once")).containsExactly("0@300");
    }

    private void pass(int hours) {
        for (int i = 0; i < hours; i++) {
            index.nextHour();
        }
    }

    @Test
    void readsARowWithoutAnHour() {
        byte[] earlier = Arrays.copyOf(new Range(1, 2, 3, 4, 5).bytes(), 4 * Long.BYTES);

        assertThat(Range.read(earlier)).isEqualTo(new Range(1, 2, 3, 4, 0));
    }

    @Test
    void forgetsMessagesThatTheCommitLogHasLost() {
        add(QUEUE, 0, 100);
        add(QUEUE, 1, 200);
        add(OTHER, 0, 300);
        index.save(310);
        index.close();
        index = new LightQueueIndex(folder);

        index.removeFrom(200);

        assertThat(index.queues()).isEqualTo(1);
        add(OTHER, 0, 200);
        add(QUEUE, 1, 250);
        assertThat(rows(QUEUE)).containsExactly("0@100", "1@250");
        assertThat(rows(OTHER)).containsExactly("0@200");
    }

    @Test
    void countsMoreQueuesThanItsCacheHoldsAfterARestart() {
        for (int i = 0; i < 17_000; i++) {
            add(QUEUE + i, 0, i);
        }
        add(QUEUE + 0, 1, 17_000);
        index.save(17_010);
        index.close();
        assertThatThrownBy(() -> index.range(OTHER)).hasMessageEndingWith("is closed");

        index = new LightQueueIndex(folder);

        assertThat(index.queues()).isEqualTo(17_000);
        assertThat(index.checkpoint()).isEqualTo(17_010);
        assertThat(rows(QUEUE + 0)).containsExactly("0@0", "1@17000");
    }

    @Test
    void offsetsOfStoredMessagesAreNotGivenOutAgainBeforeTheyAreIndexed() {
        NextOffsets offsets = new NextOffsets(index);
        offsets.advance(QUEUE, 1);
        offsets.advance(QUEUE, 2);
        add(QUEUE, 0, 100);
        offsets.indexed(QUEUE);
        assertThat(offsets.of(QUEUE)).isEqualTo(2);

        add(QUEUE, 1, 200);
        offsets.indexed(QUEUE);
        index.delete(QUEUE);
        assertThat(offsets.of(QUEUE)).as("only the index knows it now").isZero();
    }
}
