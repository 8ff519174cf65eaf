// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.rocketmq.common.BoundaryType;
import org.apache.rocketmq.store.queue.ConsumeQueueInterface;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each start is on a copy of the files of a running store, as after {@code kill -9}. */
final class LightQueueStartTest {

    private static final String A = "%LMQ%a";
    private static final String B = "%LMQ%b";
    private static final String C = "%LMQ%c";

    @TempDir
    static Path folder;

    private static final List<TestStore> STARTED = new ArrayList<>();

    /** Together, since each takes a while. */
    @AfterAll
    static void stop() {
        STARTED.stream()
                .map(store -> CompletableFuture.runAsync(store::close, task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private static Path unused() {
        return folder.resolve("store-" + STARTED.size());
    }

    private static TestStore started(Path data, boolean inRocksDb) throws Exception {
        return started(data, inRocksDb, 4);
    }

    private static TestStore started(Path data, boolean inRocksDb, int entriesInQueueFile) throws Exception {
        TestStore store = new TestStore(data, inRocksDb, entriesInQueueFile);
        STARTED.add(store);
        return store;
    }

    private static String[] numbers(int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).toArray(String[]::new);
    }

    private static List<String> numbered(int from, int before) {
        return IntStream.range(from, before).mapToObj(i -> i + ":" + i).toList();
    }

    @Test
    void hasAllMessagesAtTheirOffsetsBeforeTheFirstSendAfterACrash() throws Exception {
        TestStore before = started(unused(), true);
        before.send(A + "," + B, numbers(100)); // more files of the commit log than RocketMQ's recovery reads
        before.sendTo(C, "direct");

        TestStore after = started(before.killed(unused()), true);

        assertThat(after.read(A)).isEqualTo(numbered(0, 100));
        after.send(B, "100");
        after.sendTo(C, "next");
        assertThat(after.read(B)).isEqualTo(numbered(0, 101));
        assertThat(after.read(C)).containsExactly("0:direct", "1:next");
        assertThat(after.store.getQueueStore().getLmqNum()).isEqualTo(3);
        assertThat(after.folder.resolve("consumequeue").toFile().list()).containsExactly("parent");
    }

    @Test
    void deletedQueueStaysDeletedAfterACrash() throws Exception {
        TestStore before = started(unused(), true);
        before.send(A + "," + B, "old", "older");
        before.store.getQueueStore().deleteTopic(A);
        before.store.getQueueStore().deleteTopic(B);
        before.send(B, "new");

        TestStore after = started(before.killed(unused()), true);

        assertThat(after.store.getConsumeQueue(A, 0)).isNull();
        assertThat(after.read(B)).containsExactly("0:new");
    }

    @Test
    void readingCreatesNoQueue() throws Exception {
        TestStore store = started(unused(), true);

        store.store.getMessage("group", A, 0, 0, 1, null).release();

        assertThat(store.store.getOffsetInQueueByTime(A, 0, 1)).isZero();
        assertThat(store.store.getConsumeQueue(A, 0)).isNull();
        assertThat(store.store.getConsumeQueueTable()).isEmpty();
        assertThat(store.store.getQueueStore().getLmqNum()).isZero();

        store.send(A, numbers(5));
        ConsumeQueueInterface queue = store.store.getConsumeQueue(A, 0);
        assertThat(queue.getOffsetInQueueByTime(0)).isZero();
        assertThat(queue.getOffsetInQueueByTime(Long.MAX_VALUE)).isEqualTo(5);
        assertThat(queue.getOffsetInQueueByTime(Long.MAX_VALUE, BoundaryType.UPPER))
                .isEqualTo(4);
    }

    /** At its limit of open files, RocketMQ leaves an empty folder, or a file that starts with a later message. */
    @Test
    void indexesTheMessagesThatTheFilesLack() throws Exception {
        TestStore before = started(unused(), false);
        before.send(A + "," + B + "," + C, numbers(6));
        Path data = before.killed(unused());
        Path queues = data.resolve("consumequeue");
        Files.delete(queues.resolve(A + "/0/00000000000000000000"));
        Files.delete(queues.resolve(A + "/0/00000000000000000080"));
        Files.delete(queues.resolve(B + "/0/00000000000000000000"));
        Files.delete(queues.resolve(C + "/0/00000000000000000080"));

        TestStore after = started(data, true);

        after.send(A + "," + B + "," + C, "6");
        assertThat(List.of(after.read(A), after.read(B), after.read(C))).containsOnly(numbered(0, 7));
        assertThat(queues.toFile().list()).containsExactly("parent");
    }

    @Test
    void ordinaryQueueKeepsItsOffsetsInLargerFilesAndBackInSmallOnes() throws Exception {
        TestStore first = started(unused(), false);
        first.send(A, numbers(41));
        Path expired = first.killed(unused());
        Files.delete(expired.resolve("commitlog/00000000000000000000"));
        Files.delete(expired.resolve("consumequeue/parent/0/00000000000000000000"));

        TestStore large = started(expired, true, 30);
        int start = (int) large.store.getMinOffsetInQueue("parent", 0);
        assertThat(start).isBetween(4, 20);
        large.send(A, "41");
        assertThat(large.read("parent")).isEqualTo(numbered(start, 42));
        assertThat(expired.resolve("consumequeue/parent/0").toFile().list()).hasSize(2);

        TestStore small = started(large.killed(unused()), true);
        small.send(A, "42");
        assertThat(List.of(small.read("parent"), small.read(A))).containsOnly(numbered(start, 43));
    }

    @Test
    void finishesAnInterruptedChangeOfTheFileSize() throws Exception {
        TestStore first = started(unused(), true, 30);
        first.send(A, numbers(3));
        Path data = first.killed(unused());
        Files.move(
                data.resolve("consumequeue/parent/0"),
                Files.createDirectories(data.resolve("consumequeue.finished/parent"))
                        .resolve("0"));
        Files.writeString(
                Files.createDirectories(data.resolve("consumequeue.unfinished")).resolve("0"), "half");

        TestStore after = started(data, true, 30);

        assertThat(after.read("parent")).isEqualTo(numbered(0, 3));
        assertThat(data.resolve("consumequeue.finished")).doesNotExist();
        assertThat(data.resolve("consumequeue.unfinished")).doesNotExist();
    }

    @Test
    void queueOfExpiredMessagesKeepsItsEndOnTheWayToRocksDb() throws Exception {
        TestStore first = started(unused(), false);
        first.send(A, "expires", "expires too");
        first.send(B, numbers(20));
        Path expired = first.killed(unused());
        Files.delete(expired.resolve("commitlog/00000000000000000000"));

        TestStore inRocksDb = started(expired, true);
        int start = (int) inRocksDb.store.getMinOffsetInQueue(B, 0);
        assertThat(start).isBetween(1, 19);
        assertThat(inRocksDb.read(A)).isEmpty();
        inRocksDb.send(A + "," + B, "20");

        assertThat(inRocksDb.read(A)).containsExactly("2:20");
        assertThat(inRocksDb.read(B)).isEqualTo(numbered(start, 21));
    }

    @Test
    void refusesToMoveBackToFilesAndKeepsTheMessages() throws Exception {
        TestStore first = started(unused(), true);
        first.send(A, numbers(3));
        Path data = first.killed(unused());

        assertThatThrownBy(() -> started(data, false)).hasMessageContaining("cannot move back to files");

        assertThat(started(data, true).read(A)).isEqualTo(numbered(0, 3));
    }
}
