// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.host;

import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.jspecify.annotations.Nullable;

/**
 * The memory of a gateway for messages on their way to clients. Most of them are also in a store, so they are only
 * {@linkplain Entry cached}: at the limit, those that were not used lately are evicted, and read again when their client
 * continues. Bytes that cannot be evicted belong to a {@link Use}, whose holders get less as it fills. Thread-safe.
 */
public final class MemoryBudget {
    /** What each holder may have in any case, so that stalled clients cannot stop the others. */
    public static final int MIN_ALLOWANCE = 4 << 10;

    /** Room for several of the largest messages. */
    public static final long MIN_LIMIT = 32 << 20;

    /** Each use, and the cache, can count on this part of the limit. Only if all six need theirs is it exceeded. */
    private static final int PARTS = 5;

    /** The part of the free room that one holder may take. */
    private static final int HOLDERS = 64;

    private final long limit;
    private final AtomicLongArray fixed = new AtomicLongArray(Use.values().length);
    private final AtomicLong cached = new AtomicLong();
    private final Meters.Counter evictions;

    /** In the order of the next look at them. Guarded by itself. */
    private final Set<Entry> entries = new LinkedHashSet<>();

    /** Bytes that cannot be evicted. */
    public enum Use {
        /** Encoded packets that a socket has not taken. */
        SOCKETS,
        /** New messages whose queue offsets are not known yet. */
        ANNOUNCED,
        /** Topics, properties and small payloads of the messages that sessions keep. */
        SESSIONS,
        /** The same for shared groups and AMQP queues, so that stalled devices do not slow services. */
        GROUPS,
        /** Messages of AMQP transactions until they are stored. They displace cached messages. */
        TRANSACTIONS
    }

    public MemoryBudget(long limit, Meters meters) {
        this.limit = limit;
        this.evictions = meters.counter("mqtt_memory_evictions");
        meters.gauge("mqtt_memory_limit_bytes", () -> limit);
        meters.gauge("mqtt_memory_bytes", cached::get, "use", "cache");
        for (Use use : Use.values()) {
            meters.gauge("mqtt_memory_bytes", () -> used(use), "use", use.name().toLowerCase(Locale.ROOT));
        }
    }

    public static MemoryBudget ofGateway(long wantedLimit, Meters meters) {
        return new MemoryBudget(Math.max(MIN_LIMIT, wantedLimit), meters);
    }

    /** @param bytes negative when they are free again */
    @SuppressWarnings("EnumOrdinal")
    public void add(Use use, long bytes) {
        if (bytes != 0) {
            fixed.addAndGet(use.ordinal(), bytes);
        }
    }

    @SuppressWarnings("EnumOrdinal")
    public long used(Use use) {
        return fixed.get(use.ordinal());
    }

    public long used() {
        return cached.get()
                + used(Use.SOCKETS)
                + used(Use.ANNOUNCED)
                + used(Use.SESSIONS)
                + used(Use.GROUPS)
                + used(Use.TRANSACTIONS);
    }

    /** By how many bytes a use may still grow. */
    public long room(Use use) {
        return Math.max(0, limit / PARTS - used(use));
    }

    /** How many bytes one of many holders may have now. */
    public long allowance(Use use) {
        return Math.max(MIN_ALLOWANCE, room(use) / HOLDERS);
    }

    /** Whether readers should keep only what they need next. */
    public boolean isScarce() {
        return used() > limit - limit / PARTS;
    }

    /** Evicts entries while the budget is exceeded. The caller must hold no lock that an eviction takes. */
    public void trim() {
        while (used() > limit && cached.get() > limit / PARTS) {
            Entry unused = removeUnused();
            if (unused == null) {
                return;
            }
            evictions.increment();
            unused.onEvicted.run();
        }
    }

    /** The "second chance" algorithm, with which a use of an entry needs no lock. The last entry stays. */
    private @Nullable Entry removeUnused() {
        synchronized (entries) {
            for (int chances = entries.size(); entries.size() > 1; chances--) {
                Entry first = entries.iterator().next();
                entries.remove(first);
                if (!first.wasUsed || chances == 0) {
                    cached.addAndGet(-first.bytes.getAndSet(0));
                    return first;
                }
                first.wasUsed = false;
                entries.add(first);
            }
            return null;
        }
    }

    /** @param onEvicted must drop the entry's messages; any thread calls it */
    public Entry newEntry(Runnable onEvicted) {
        return new Entry(onEvicted);
    }

    /** Counts messages that can be read again. Its size is 0 at first, and after an eviction. */
    public final class Entry {
        private final Runnable onEvicted;
        private final AtomicLong bytes = new AtomicLong();
        private volatile boolean wasUsed;

        private Entry(Runnable onEvicted) {
            this.onEvicted = onEvicted;
        }

        /** After a growth, the caller must {@link #trim} the budget. */
        public void resize(long size) {
            long before = bytes.getAndSet(size);
            if (before == size) {
                return;
            }
            if (before > 0) {
                touch();
            }
            cached.addAndGet(size - before);
            if (before == 0 || size == 0) {
                synchronized (entries) {
                    var _ = bytes.get() == 0 ? entries.remove(this) : entries.add(this);
                }
            }
        }

        /** A client has taken some of the bytes, so other entries are evicted first. */
        public void touch() {
            if (!wasUsed) {
                wasUsed = true;
            }
        }
    }
}
