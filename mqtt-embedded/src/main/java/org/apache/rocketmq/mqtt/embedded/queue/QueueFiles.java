// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded.queue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Moves light queues from RocketMQ's files to the index, with their offsets. A move can be repeated. */
final class QueueFiles {

    /** RocketMQ fills a file with entries of this size up to the first offset of its queue. */
    private static final int BLANK = Integer.MAX_VALUE;

    private QueueFiles() {}

    /** Moves the light queues out of RocketMQ's folder of queues. Opens one file at a time, so any number works. */
    static void moveToIndex(Path allQueues, LightQueueIndex index, Trash trash) throws IOException {
        List<Path> moved = new ArrayList<>();
        for (Path topic : list(allQueues)) {
            String queue = topic.getFileName().toString();
            Path files = topic.resolve("0");
            if (LogIndexer.isLightQueue(queue, 0) && Files.exists(files)) {
                for (Path file : filesOf(files)) {
                    read(file, queue, index);
                }
                moved.add(list(topic).size() == 1 ? topic : files);
            }
        }
        index.save(index.checkpoint());
        trash.add(moved);
    }

    static List<Path> filesOf(Path queue) throws IOException {
        return list(queue).stream()
                .filter(file -> file.getFileName().toString().matches("\\d{20}"))
                .toList();
    }

    /** The name of a file is the number of its first byte in the queue. */
    static long firstByteOf(Path file) {
        return Long.parseLong(file.getFileName().toString());
    }

    /** Zeros follow the last entry of a file. */
    private static void read(Path file, String queue, LightQueueIndex index) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        for (long offset = firstByteOf(file) / Entry.BYTES; bytes.remaining() >= Entry.BYTES; offset++) {
            Entry entry = Entry.read(offset, bytes);
            if (entry.size() <= 0 || entry.position() < 0) {
                return;
            }
            if (entry.size() != BLANK) {
                index.add(queue, entry);
            }
        }
    }

    /** In the order of their names; empty if there is no such folder. */
    static List<Path> list(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.sorted().toList();
        }
    }
}
