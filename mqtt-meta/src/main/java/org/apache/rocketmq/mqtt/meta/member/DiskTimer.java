// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.io.Closeable;
import java.io.IOException;
import java.util.Arrays;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the disk of a member with small writes of its own, one at a time. The Raft log would not tell: an idle
 * member has nothing to write, and one that hangs while it stores its vote gets no entries. Safe for any thread.
 */
final class DiskTimer {

    /** A write hangs if it is open at so many checks. A pause of this process is only one check, however long it is. */
    static final int HANGING_CHECKS = 5;

    private static final Logger LOG = LoggerFactory.getLogger(DiskTimer.class);
    private static final int SAMPLES = 5;

    private final Disk disk;
    private final Executor writer;
    private final Host host;

    // guarded by this
    private final long[] lastMillis = new long[SAMPLES];
    private int next;
    private boolean isWriting;
    private @Nullable Long openSince;
    private int openChecks;

    interface Disk extends Closeable {

        /** Blocks until the disk has stored a write. */
        void write() throws IOException;

        @Override
        default void close() throws IOException {}
    }

    /** @param writer may be blocked for good */
    DiskTimer(Disk disk, Executor writer, Host host) {
        this.disk = disk;
        this.writer = writer;
        this.host = host;
    }

    /** Begins the next write, unless the last one is still running. To be called regularly. */
    void check() {
        synchronized (this) {
            if (openSince == null) {
                openSince = host.nanos();
            } else {
                openChecks++;
            }
            if (isWriting) {
                return;
            }
            isWriting = true;
        }
        writer.execute(this::write);
    }

    /** A write that fails is repeated, and counts as open meanwhile. */
    private void write() {
        try {
            disk.write();
            stored();
        } catch (IOException e) {
            LOG.debug("the disk refuses a write", e);
        } finally {
            synchronized (this) {
                isWriting = false;
            }
        }
    }

    private synchronized void stored() {
        lastMillis[next] = openMillis();
        next = (next + 1) % SAMPLES;
        openSince = null;
        openChecks = 0;
    }

    private synchronized long openMillis() {
        return openSince == null ? 0 : TimeUnit.NANOSECONDS.toMillis(host.nanos() - openSince);
    }

    synchronized DiskDelay delay() {
        long open = openMillis();
        long[] sorted = lastMillis.clone();
        sorted[next] = Math.max(sorted[next], open); // the open write takes the place of the oldest one
        Arrays.sort(sorted);
        boolean hangs = openChecks >= HANGING_CHECKS;
        return new DiskDelay(hangs ? open : sorted[SAMPLES / 2], sorted[SAMPLES - 1], hangs);
    }
}
