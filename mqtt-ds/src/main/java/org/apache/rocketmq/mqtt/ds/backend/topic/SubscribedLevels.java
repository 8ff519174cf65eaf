// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend.topic;

import com.google.common.hash.Hashing;
import io.netty.util.collection.LongObjectHashMap;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Counts the subscribed filters of each first level, and reports the levels that have a RocketMQ topic. Millions of
 * devices may each have a level without one: it costs only a hash and a count, until its topic appears. Guarded by this.
 */
public final class SubscribedLevels {

    /** Time for the gateway of the first subscriber to set the exact start point, if the topic is only not listed yet. */
    static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A topic often appears soon after its first subscriber. */
    private static final long EXPECTED_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long PAUSE_WHILE_MISSING_MILLIS = 1_000;

    /** Then a level is likely to stay without a topic. Name servers of RocketMQ 5 log a warning for each list. */
    static final long GIVEN_UP_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** More levels without a topic, at once or in a row, are serial numbers or reply IDs. */
    static final int MOST_EXPECTED = 20;

    /** Called with the lock held. */
    public interface Listener {
        /** @param isLate whether subscribers may have waited for the topic, so that they need its earlier messages */
        void subscribed(String topic, boolean isLate);

        /** Also for a level without a topic: another gateway may have found one. */
        void unsubscribed(String level);
    }

    /** Lasts from the first filter for a topic until the last one is removed. */
    public static final class Demand {
        private int filters;
        /** Whether the nodes have agreed on a start point, so that further subscriptions need not wait. */
        public volatile boolean hasStart;
    }

    /** A level without a listed topic that has just got its first filter. */
    private static final class Fresh {
        final long sinceNanos;
        boolean isSubscribedElsewhere;

        @Nullable
        CompletableFuture<Void> check;

        Fresh(long sinceNanos) {
            this.sinceNanos = sinceNanos;
        }
    }

    private final Predicate<String> isListed;
    private final Function<String, CompletionStage<Boolean>> exists;
    private final Listener listener;
    private final LongSupplier nanos;
    private final Map<String, Demand> demands = new ConcurrentHashMap<>(); // also read without the lock
    private final LongObjectHashMap<Integer> missing = new LongObjectHashMap<>(); // filters by the hash of their level
    private final Map<String, Fresh> fresh = new ConcurrentHashMap<>(); // also read without the lock
    private long newestSinceNanos;
    private long newInARow;
    private boolean started;

    /** @param exists asks the brokers for a topic; never fails */
    public SubscribedLevels(
            Predicate<String> isListed,
            Function<String, CompletionStage<Boolean>> exists,
            Listener listener,
            LongSupplier nanos) {
        this.isListed = isListed;
        this.exists = exists;
        this.listener = listener;
        this.nanos = nanos;
        this.newestSinceNanos = nanos.getAsLong() - GIVEN_UP_NANOS;
    }

    /** All stored filters have been added. */
    public synchronized void started() {
        started = true;
    }

    /** Null if the level has no filter or no topic. */
    @Nullable
    public Demand demandOf(String level) {
        return demands.get(level);
    }

    public synchronized void add(String level) {
        Demand demand = demands.get(level);
        if (demand != null) {
            demand.filters++;
            return;
        }
        long hash = hashOf(level);
        Integer filters = missing.get(hash);
        if (filters != null) {
            missing.put(hash, Integer.valueOf(filters + 1));
        } else if (AgreedStartPoints.isAll(level)) {
            expectTopic();
            report(level, 1, false);
        } else if (isListed.test(level)) {
            report(level, 1, !started);
        } else {
            missing.put(hash, Integer.valueOf(1));
            if (started) {
                fresh.put(level, new Fresh(nanos.getAsLong()));
                expectTopic();
            }
        }
    }

    private void expectTopic() {
        long now = nanos.getAsLong();
        newInARow = now - newestSinceNanos < GIVEN_UP_NANOS ? newInARow + 1 : 1;
        newestSinceNanos = now;
    }

    public synchronized void remove(String level) {
        Demand demand = demands.get(level);
        if (demand == null ? removeMissing(level) : --demand.filters == 0) {
            demands.remove(level);
            fresh.remove(level);
            listener.unsubscribed(level);
        }
    }

    /** Whether it was the last filter. */
    private boolean removeMissing(String level) {
        long hash = hashOf(level);
        Integer filters = missing.remove(hash);
        if (filters != null && filters > 1) {
            missing.put(hash, Integer.valueOf(filters - 1));
        }
        return filters != null && filters == 1;
    }

    /** The subscriber of another gateway may have its SUBACK already, so this one must not choose a later start. */
    public synchronized void subscribedElsewhere(String level) {
        Fresh entry = fresh.get(level);
        if (entry != null) {
            entry.isSubscribedElsewhere = true;
        }
    }

    /** Before a SUBACK: finds a topic that is too new for the list, since its earlier messages must not be delivered. */
    public CompletionStage<Void> check(String level) {
        Fresh entry = fresh.get(level);
        if (entry == null) {
            return CompletableFuture.completedStage(null);
        }
        CompletableFuture<Void> check = new CompletableFuture<>();
        synchronized (this) {
            if (entry.check != null) {
                return entry.check;
            }
            entry.check = check;
        }
        exists.apply(level).thenAccept(isThere -> {
            checked(level, entry, isThere);
            check.complete(null);
        });
        return check;
    }

    private synchronized void checked(String level, Fresh entry, boolean isThere) {
        if (isThere && entry.equals(fresh.get(level))) {
            found(level, entry.isSubscribedElsewhere);
        }
        fresh.remove(level, entry);
    }

    /** These topics exist. */
    public void onTopics(Collection<String> topics) {
        topics.forEach(this::onTopic);
    }

    private synchronized void onTopic(String topic) {
        if (!missing.isEmpty() && !fresh.containsKey(topic)) {
            found(topic, true);
        }
    }

    /** Whether a level has filters, but no known topic. */
    public synchronized boolean isWaiting(String level) {
        return missing.containsKey(hashOf(level));
    }

    /** To be called several times a second. Returns the pause after which the topics should be listed again. */
    public synchronized long tick() {
        long now = nanos.getAsLong();
        fresh.values().removeIf(entry -> entry.check == null && now - entry.sinceNanos >= FRESH_NANOS);
        long waited = now - newestSinceNanos;
        if (waited >= GIVEN_UP_NANOS || Math.max(newInARow, missing.size()) > MOST_EXPECTED) {
            return Long.MAX_VALUE;
        }
        return waited < EXPECTED_NANOS ? 0 : missing.isEmpty() ? Long.MAX_VALUE : PAUSE_WHILE_MISSING_MILLIS;
    }

    private void found(String topic, boolean isLate) {
        Integer filters = missing.remove(hashOf(topic));
        if (filters != null) {
            newInARow = 0;
            report(topic, filters, isLate);
        }
    }

    private void report(String topic, int filters, boolean isLate) {
        Demand demand = new Demand();
        demand.filters = filters;
        listener.subscribed(topic, isLate);
        demands.put(topic, demand); // last, so that the task of a caller who sees it follows that of the listener
    }

    private static long hashOf(String level) {
        return Hashing.sipHash24().hashUnencodedChars(level).asLong();
    }
}
