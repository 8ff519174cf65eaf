// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.queue;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.jspecify.annotations.Nullable;

/**
 * Estimates how many light queues all gateways have ever named in messages, at any broker. Gateways share it through
 * 364 bookmarks, one more for each broker, and 342 for the names in requests. Thread-safe.
 */
public final class LightQueueCensus {

    private static final String PREFIX = "queues/";
    private static final String OWN = PREFIX + "own/";
    private static final String SHARED = PREFIX + "shared/";
    private static final String ASKED = PREFIX + "asked/";
    private static final String CAPACITY = PREFIX + "capacity/";

    /** A smaller change of a capacity is not worth a write. */
    private static final int CAPACITY_STEP = 100;

    private final Bookmarks bookmarks;
    private final DistinctNames own = new DistinctNames(12);
    private final DistinctNames shared = new DistinctNames(8);
    private final DistinctNames asked = new DistinctNames(12);
    private final DistinctNames ownOrAsked = new DistinctNames(12);
    private volatile Map<String, Long> capacities = Map.of(); // by broker, as last read

    public LightQueueCensus(Bookmarks bookmarks) {
        this.bookmarks = bookmarks;
    }

    /** Returns whether other gateways should learn of it. */
    public boolean add(String queue) {
        return (queue.startsWith(LmqNames.BUCKET) ? shared : own).add(queue);
    }

    /** The queues of single filters, clients and gateways. */
    public long own() {
        return own.estimate();
    }

    /** Like {@link #add}, for a queue that a request names. */
    public boolean addAsked(String queue) {
        return asked.add(queue);
    }

    /** Like {@link #own}, with the queues that were only asked for. */
    public long ownOrAsked() {
        for (int i = 0; i < ownOrAsked.wordCount(); i++) {
            ownOrAsked.merge(i, own.word(i));
            ownOrAsked.merge(i, asked.word(i));
        }
        return ownOrAsked.estimate();
    }

    public long shared() {
        return shared.estimate();
    }

    /** The value of {@link #own} at which a broker's budget is used up, as a gateway last stored it. */
    public @Nullable Long storedCapacity(String broker) {
        return capacities.get(broker);
    }

    /** Adds what gateways have stored. Returns whether there is anything. */
    public CompletionStage<Boolean> load() {
        return read().thenApply(found -> !found.isEmpty());
    }

    private CompletionStage<Map<String, Long>> read() {
        return bookmarks.load(PREFIX).thenApply(found -> {
            merge(own, OWN, found);
            merge(shared, SHARED, found);
            merge(asked, ASKED, found);
            Map<String, Long> byBroker = new HashMap<>();
            found.forEach((key, value) -> {
                if (key.startsWith(CAPACITY)) {
                    byBroker.put(key.substring(CAPACITY.length()), value);
                }
            });
            capacities = byBroker;
            return found;
        });
    }

    private static void merge(DistinctNames names, String prefix, Map<String, Long> found) {
        for (int i = 0; i < names.wordCount(); i++) {
            long stored = found.getOrDefault(prefix + i, 0L);
            if (stored != names.word(i)) {
                names.merge(i, stored);
            }
        }
    }

    /**
     * Loads, and stores what the metadata lacks. If two gateways write at once, the next call repairs what one of them
     * has overwritten.
     */
    public CompletionStage<Boolean> exchange(Map<String, Long> capacityByBroker) {
        return read().thenCompose(found -> {
            Map<String, Long> changes = new HashMap<>();
            addChanges(own, OWN, found, changes);
            addChanges(shared, SHARED, found, changes);
            addChanges(asked, ASKED, found, changes);
            capacityByBroker.forEach((broker, capacity) -> {
                Long stored = found.get(CAPACITY + broker);
                if (stored == null || Math.abs(stored - capacity) >= CAPACITY_STEP) {
                    changes.put(CAPACITY + broker, capacity);
                }
            });
            return changes.isEmpty() ? CompletableFuture.completedStage(true) : bookmarks.saveIf(Map.of(), changes);
        });
    }

    private static void addChanges(
            DistinctNames names, String prefix, Map<String, Long> found, Map<String, Long> changes) {
        for (int i = 0; i < names.wordCount(); i++) {
            long word = names.word(i);
            if (word != found.getOrDefault(prefix + i, 0L)) {
                changes.put(prefix + i, word);
            }
        }
    }
}
