// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Entry;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.state.FrozenState;
import org.apache.rocketmq.mqtt.meta.state.MetaState;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a checksum of the state after each {@link #REQUEST} in the log, so that all members take it at the same index.
 * Owns the latest checksums and the thread {@code mqtt-meta-checksum}. Safe for any thread.
 */
final class StateChecksums implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(StateChecksums.class);

    /** An entry without commands. */
    static final Entry REQUEST = new Entry(0, "checksum", 0, List.of());

    /** Asks for the latest checksums. No bookmark has this prefix. */
    static final Query QUERY = new Query.LoadBookmarks("\0checksums");

    private static final int KEPT = 8;
    private static final long MIN_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A will that cannot be stored keeps the members busy without end. */
    private static final long MAX_DELAY_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Limits the checksums of a large state to one percent of a core. */
    private static final int PAUSE_FACTOR = 100;

    private final Host host;
    private final ThreadScheduler thread;
    private final NavigableMap<Long, Long> byIndex = new ConcurrentSkipListMap<>();

    /** A member that is behind skips all requests but the last. */
    private final AtomicReference<@Nullable FrozenState> waiting = new AtomicReference<>();

    private volatile Runnable listener = () -> {};
    private volatile boolean isReading;
    private volatile long dueAt;
    private volatile @Nullable String fault;

    StateChecksums(Host host) {
        this.host = host;
        this.thread = host.newScheduler("mqtt-meta-checksum");
        this.dueAt = host.nanos() + MIN_PAUSE_NANOS;
    }

    static boolean isRequest(Entry entry) {
        return entry.sender().equals(REQUEST.sender()); // the leader may have added commands
    }

    static String hex(long checksum) {
        return HexFormat.of().toHexDigits(checksum);
    }

    /** The listener learns of each new checksum, and must not block. */
    void onChecksum(Runnable changed) {
        listener = changed;
    }

    /** For the thread that applies entries, which does not wait for the result. */
    void take(MetaState state) {
        FrozenState skipped = waiting.getAndSet(state.freeze());
        if (skipped == null) {
            thread.after(0, this::read);
        } else {
            skipped.close();
        }
    }

    private void read() {
        isReading = true;
        long began = cpuNanos();
        try (FrozenState state = Objects.requireNonNull(waiting.getAndSet(null))) {
            state.checksum().ifPresent(checksum -> add(state.index(), checksum));
        } catch (RuntimeException e) { // the files or a row are damaged
            LOG.error("the tables cannot be read for a checksum", e);
            fault = String.valueOf(e.getMessage());
        } finally {
            dueAt = host.nanos() + Math.max(MIN_PAUSE_NANOS, PAUSE_FACTOR * (cpuNanos() - began));
            isReading = false;
        }
    }

    /** The elapsed time would multiply each pause of the process. */
    private static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    private void add(long index, long checksum) {
        fault = null;
        byIndex.put(index, checksum);
        if (byIndex.size() > KEPT) {
            byIndex.pollFirstEntry();
        }
        listener.run();
    }

    /**
     * Whether a leader should append a request now. If so, the next one is due later.
     *
     * @param isBusy whether more urgent work needs the processors of all members
     */
    boolean claimDue(long now, boolean isBusy) {
        if (isReading || now - dueAt < (isBusy ? MAX_DELAY_NANOS : 0)) {
            return false;
        }
        dueAt = now + MIN_PAUSE_NANOS;
        return true;
    }

    /** The latest checksums, by log index. */
    NavigableMap<Long, Long> latest() {
        return new TreeMap<>(byIndex);
    }

    /** Why the last checksum failed. */
    Optional<String> fault() {
        return Optional.ofNullable(fault);
    }

    /** The answer to {@link #QUERY}. */
    Answer answer() {
        Map<String, Long> values = new HashMap<>();
        byIndex.forEach((index, checksum) -> values.put(index.toString(), checksum));
        return new Answer.BookmarkValues(values);
    }

    /** Reads an {@link #answer}. */
    static NavigableMap<Long, Long> of(Answer answer) {
        NavigableMap<Long, Long> found = new TreeMap<>();
        ((Answer.BookmarkValues) answer)
                .values()
                .forEach((index, checksum) -> found.put(Long.valueOf(index), checksum));
        return found;
    }

    @Override
    public void close() {
        thread.close();
    }
}
