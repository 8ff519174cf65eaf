// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.guard;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Ticker;
import org.apache.rocketmq.mqtt.cs.ConnectionLimits.Ban;

/**
 * Bans keys that do something too often, for a limited time. Remembers at most {@value #MAX_KEYS} banned keys and twice as many
 * others. They are kept apart, so that an attacker cannot remove a ban by sending many new keys. Thread-safe.
 */
final class BanList {

    static final int MAX_KEYS = 1 << 14;

    private final Ban limits;
    private final RecentKeys<Occurrences> occurrences = new RecentKeys<>(MAX_KEYS);
    /** The end of each ban. */
    private final Cache<Long, Long> bans;

    private record Occurrences(int count, long firstAt) {}

    /**
     * @param limits the list is off if they allow any number
     * @param nanos ends the bans. It is never compared with the callers' times: Netty's clock has another origin
     */
    BanList(Ban limits, Ticker nanos) {
        this.limits = limits;
        this.bans = Caffeine.newBuilder()
                .maximumSize(MAX_KEYS)
                .expireAfterWrite(limits.duration())
                .ticker(nanos)
                .executor(Runnable::run)
                .build();
    }

    /** Counts one occurrence; returns whether it started a ban. Occurrences during a ban do not extend it. */
    synchronized boolean add(long key, long now) {
        if (limits.most() == 0 || isBanned(key, now)) {
            return false;
        }
        Occurrences before = occurrences.remove(key);
        Occurrences all =
                before == null || now - before.firstAt > limits.window().toNanos()
                        ? new Occurrences(1, now)
                        : new Occurrences(before.count + 1, before.firstAt);
        if (all.count <= limits.most()) {
            occurrences.put(key, all);
            return false;
        }
        bans.put(key, now + limits.duration().toNanos());
        return true;
    }

    /** Undoes one {@link #add}. */
    synchronized void forgive(long key) {
        Occurrences before = occurrences.remove(key);
        if (before != null && before.count > 1) {
            occurrences.put(key, new Occurrences(before.count - 1, before.firstAt));
        }
    }

    boolean isBanned(long key, long now) {
        Long end = bans.getIfPresent(key);
        return end != null && end - now > 0;
    }

    /** Number of banned keys. */
    long size() {
        bans.cleanUp();
        return bans.estimatedSize();
    }
}
