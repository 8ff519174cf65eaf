// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The delay, the rate and the gaps of a mobile link, chosen by a seed. Relays ask it when their bytes arrive. Thread-safe. */
public final class BadLink implements Closeable {

    /** A router drops datagrams that would wait longer. */
    private static final long QUEUE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    public enum Way {
        UP,
        DOWN
    }

    public interface Move {
        void toNewAddress() throws IOException;
    }

    private static final class Lane {
        final Queue<Runnable> stream = new ConcurrentLinkedQueue<>();
        long busyUntil = System.nanoTime();
    }

    private final ScheduledThreadPoolExecutor timer =
            new ScheduledThreadPoolExecutor(1, new ThreadPoolExecutor.DiscardPolicy());
    private final Random random;
    private final long delayNanos;
    private final long bytesPerSecond;
    private final Lane up = new Lane();
    private final Lane down = new Lane();
    private long gapStart = System.nanoTime();
    private long gapEnd = gapStart;

    public BadLink(long seed) {
        random = new Random(new Random(seed).nextLong());
        delayNanos = TimeUnit.MILLISECONDS.toNanos(random.nextInt(10, 101));
        bytesPerSecond = random.nextInt(100_000, 1_000_000);
    }

    /** Begins a gap within a few round trips. Two of three gaps end at a new address. Completes at the end. */
    public synchronized CompletableFuture<Void> gap(Move move) {
        gapStart = System.nanoTime() + random.nextLong(6 * delayNanos);
        gapEnd = gapStart + TimeUnit.MILLISECONDS.toNanos(random.nextInt(100, 1_500));
        boolean moves = random.nextInt(3) > 0;
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        if (moves) {
                            move.toNewAddress();
                        }
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                task -> at(gapEnd - 1, task));
    }

    /** A datagram is lost in a gap, or if too many wait. */
    public synchronized void carryDatagram(Way way, int bytes, Runnable arrive) {
        if (lane(way).busyUntil - System.nanoTime() < QUEUE_NANOS) {
            at(occupy(way, bytes) + delayNanos, () -> {
                if (!isInGap(System.nanoTime())) {
                    arrive.run();
                }
            });
        }
    }

    /** The bytes of a stream wait for the end of a gap, and keep their order. */
    public synchronized void carryStream(Way way, int bytes, Runnable arrive) {
        if (isInGap(occupy(way, bytes))) {
            lane(way).busyUntil = gapEnd;
        }
        Queue<Runnable> stream = lane(way).stream;
        stream.add(arrive);
        at(lane(way).busyUntil + delayNanos, () -> stream.remove().run());
    }

    private Lane lane(Way way) {
        return way == Way.UP ? up : down;
    }

    private long occupy(Way way, int bytes) {
        long nanos = TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond;
        lane(way).busyUntil = Math.max(lane(way).busyUntil, System.nanoTime()) + nanos;
        return lane(way).busyUntil;
    }

    private synchronized boolean isInGap(long nanos) {
        return nanos >= gapStart && nanos < gapEnd;
    }

    private void at(long nanos, Runnable task) {
        var _ = timer.schedule(task, nanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
