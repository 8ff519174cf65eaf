// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded.queue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;

/**
 * Copies RocketMQ's queues into files of another size, since it loads only files of the size in its settings. Offsets
 * stay the same. A queue is replaced when its copy is complete, so an interrupted run can be repeated.
 */
final class QueueFileSize {

    /**
     * Stands for a message that has expired. RocketMQ would take an empty entry for the end of the queue, and position 0
     * for the start of the oldest file of the commit log.
     */
    private static final byte[] FILLER = new Entry(0, 1, 1, 0).bytes();

    private final Path allQueues;
    private final int fileBytes;
    private final Trash trash;
    private final Path unfinished;
    private final Path finished;

    QueueFileSize(Path allQueues, int fileBytes, Trash trash) {
        this.allQueues = allQueues;
        this.fileBytes = fileBytes;
        this.trash = trash;
        this.unfinished = allQueues.resolveSibling("consumequeue.unfinished");
        this.finished = allQueues.resolveSibling("consumequeue.finished");
    }

    void adapt() throws IOException {
        Trash.delete(unfinished);
        replaceByCopies();
        for (Path topic : QueueFiles.list(allQueues)) {
            for (Path queue : QueueFiles.list(topic)) {
                List<Path> files = QueueFiles.filesOf(queue);
                if (files.stream().anyMatch(this::hasOtherSize)) {
                    copy(files);
                    move(unfinished, finished.resolve(allQueues.relativize(queue)));
                }
            }
        }
        replaceByCopies();
    }

    /** RocketMQ itself deletes the empty file that a crash can leave. */
    private boolean hasOtherSize(Path file) {
        long length = file.toFile().length();
        return length != 0 && length != fileBytes;
    }

    private void copy(List<Path> files) throws IOException {
        Files.createDirectories(unfinished);
        long start = QueueFiles.firstByteOf(files.get(0));
        ByteBuffer before = ByteBuffer.allocate((int) (start % fileBytes));
        while (before.hasRemaining()) {
            before.put(FILLER);
        }
        write(start - before.capacity(), before.array(), before.capacity());
        for (Path file : files) {
            byte[] bytes = Files.readAllBytes(file);
            write(QueueFiles.firstByteOf(file), bytes, usedLength(bytes));
        }
        for (Path file : QueueFiles.list(unfinished)) {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                channel.force(true);
            }
        }
    }

    private static int usedLength(byte[] file) {
        ByteBuffer bytes = ByteBuffer.wrap(file);
        int used = 0;
        while (bytes.remaining() >= Entry.BYTES && Entry.read(0, bytes).size() > 0) {
            used += Entry.BYTES;
        }
        return used;
    }

    /** Creates the file even for no bytes: if its last file is empty, RocketMQ takes the next offset from the name. */
    private void write(long firstByte, byte[] bytes, int length) throws IOException {
        int written = 0;
        do {
            int within = (int) ((firstByte + written) % fileBytes);
            int part = Math.min(length - written, fileBytes - within);
            Path file = unfinished.resolve(String.format(Locale.ROOT, "%020d", firstByte + written - within));
            try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
                out.setLength(fileBytes);
                out.seek(within);
                out.write(bytes, written, part);
            }
            written += part;
        } while (written < length);
    }

    private void replaceByCopies() throws IOException {
        for (Path topic : QueueFiles.list(finished)) {
            for (Path copy : QueueFiles.list(topic)) {
                Path queue = allQueues.resolve(finished.relativize(copy));
                if (Files.exists(queue)) {
                    trash.add(List.of(queue));
                }
                move(copy, queue);
            }
        }
        Trash.delete(finished);
    }

    private static void move(Path folder, Path target) throws IOException {
        Files.createDirectories(target.resolve("..").normalize());
        Files.move(folder, target);
    }
}
