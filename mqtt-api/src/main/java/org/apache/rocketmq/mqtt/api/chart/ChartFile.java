// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.chart;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A file of fixed size with a ring of points for each {@link Period}. A point has the start of its step, the number of
 * loads in its average, their values and a checksum. A point that is damaged counts as missing. Safe for any thread;
 * all methods may block.
 */
final class ChartFile {

    private static final int CONTENT_BYTES = Long.BYTES + Integer.BYTES + Load.VALUES * Double.BYTES;
    private static final int POINT_BYTES = CONTENT_BYTES + Integer.BYTES;

    private final Path file;

    private record Point(long stepMillis, int loads, Load average) {}

    ChartFile(Path file) {
        this.file = file;
    }

    /** The file is not forced to disk: the operating system keeps it if the process is killed. */
    synchronized void add(long millis, Load load) throws IOException {
        Files.createDirectories(file.toAbsolutePath().getParent());
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            for (Period period : Period.values()) {
                long step = period.stepOf(millis);
                long position = startOf(period) + step / period.stepMillis % period.points * POINT_BYTES;
                Point before = decode(read(channel, position, 1));
                Point next = before == null || before.stepMillis != step
                        ? new Point(step, 1, load)
                        : new Point(step, before.loads + 1, before.average.averaged(before.loads, load));
                ByteBuffer bytes = encode(next);
                while (bytes.hasRemaining()) {
                    channel.write(bytes, position + bytes.position());
                }
            }
        }
    }

    /** By the start of their steps. */
    synchronized Map<Long, Load> read(Period period, long nowMillis) throws IOException {
        Map<Long, Load> loads = new TreeMap<>();
        if (Files.notExists(file)) {
            return loads;
        }
        try (FileChannel channel = FileChannel.open(file)) {
            ByteBuffer all = read(channel, startOf(period), period.points);
            for (int i = 0; i < period.points; i++) {
                Point point = decode(all.slice(i * POINT_BYTES, POINT_BYTES));
                if (point != null && point.stepMillis >= period.firstStep(nowMillis) && point.stepMillis <= nowMillis) {
                    loads.put(point.stepMillis, point.average);
                }
            }
        }
        return loads;
    }

    private static long startOf(Period period) {
        return Stream.of(Period.values())
                .takeWhile(each -> each != period)
                .mapToLong(each -> (long) each.points * POINT_BYTES)
                .sum();
    }

    /** Zeros stand for what is behind the end of the file. */
    private static ByteBuffer read(FileChannel channel, long position, int points) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(points * POINT_BYTES);
        int read = 0;
        while (read >= 0 && bytes.hasRemaining()) {
            read = channel.read(bytes, position + bytes.position());
        }
        return bytes.clear();
    }

    private static ByteBuffer encode(Point point) {
        ByteBuffer bytes =
                ByteBuffer.allocate(POINT_BYTES).putLong(point.stepMillis).putInt(point.loads);
        for (double value : point.average.values()) {
            bytes.putDouble(value);
        }
        return bytes.putInt(checksum(bytes)).flip();
    }

    private static @Nullable Point decode(ByteBuffer bytes) {
        return bytes.getInt(CONTENT_BYTES) != checksum(bytes)
                ? null
                : new Point(
                        bytes.getLong(0),
                        bytes.getInt(Long.BYTES),
                        Load.of(i -> bytes.getDouble(Long.BYTES + Integer.BYTES + i * Double.BYTES)));
    }

    private static int checksum(ByteBuffer point) {
        CRC32C checksum = new CRC32C();
        checksum.update(point.slice(0, CONTENT_BYTES));
        return (int) checksum.getValue();
    }
}
