// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.guard;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Ticker;
import java.time.Duration;
import org.apache.rocketmq.mqtt.cs.ConnectionLimits.Ban;

/**
 * Bans keys that do something too often, for a limited time. Remembers at most {@value #MAX_KEYS} banned keys and as many
 * others. They are kept apart, so that an attacker cannot remove a ban by sending many new keys. Thread-safe.
 */
final class BanList {

    static final int MAX_KEYS = 1 << 14;

    private final Ban limits;
    private final Cache<Long, Occurrences> occurrences;
    /** The end of each ban. */
    private final Cache<Long, Long> bans;

    private record Occurrences(int count, long firstAt) {}

    /**
     * @param limits the list is off if they allow any number
     * @param nanos ends the entries. It is never compared with the callers' times: Netty's clock has another origin
     */
    BanList(Ban limits, Ticker nanos) {
        this.limits = limits;
        this.occurrences = cache(limits.window(), nanos);
        this.bans = cache(limits.duration(), nanos);
    }

    private static <V> Cache<Long, V> cache(Duration lifetime, Ticker nanos) {
        return Caffeine.newBuilder()
                .maximumSize(MAX_KEYS)
                .expireAfterWrite(lifetime)
                .ticker(nanos)
                .executor(Runnable::run)
                .build();
    }

    /** Counts one occurrence; returns whether it started a ban. Occurrences during a ban do not extend it. */
    boolean add(long key, long now) {
        if (limits.most() == 0 || isBanned(key, now)) {
            return false;
        }
        Occurrences all = occurrences
                .asMap()
                .merge(
                        key,
                        new Occurrences(1, now),
                        (before, first) ->
                                now - before.firstAt > limits.window().toNanos()
                                        ? first
                                        : new Occurrences(before.count + 1, before.firstAt));
        if (all.count <= limits.most()) {
            return false;
        }
        occurrences.invalidate(key);
        bans.put(key, now + limits.duration().toNanos());
        return true;
    }

    /** Undoes one {@link #add}. */
    void forgive(long key) {
        occurrences
                .asMap()
                .computeIfPresent(
                        key,
                        (same, before) -> before.count > 1 ? new Occurrences(before.count - 1, before.firstAt) : null);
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
