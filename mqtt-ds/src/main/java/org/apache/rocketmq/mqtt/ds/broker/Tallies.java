// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.model.Lifetimes;
import org.apache.rocketmq.mqtt.ds.broker.SendCalls.Content;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.mqtt.ds.format.Tally;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a {@link Tally} of each busy light queue, and writes it into some of its entries. An entry that is not counted
 * and a tally that is forgotten only make readers read more. Thread-safe.
 */
final class Tallies {

    /** A pull of 32 entries finds a tally together with its last entry. */
    private static final int ENTRIES_PER_TALLY = 16;

    /** Pulls return few larger messages, so each gets a tally. */
    private static final int LARGE_BYTES = 8 << 10;

    /** An entry of more queues is not counted. It has room for the tally of only one. */
    private static final int MOST_QUEUES = 8;

    /** A message with a late expiry keeps readers from skipping so many entries behind it. */
    private static final int MOST_BEHIND_LATEST_EXPIRY = 256;

    private static final int BYTES_PER_QUEUE = 384;

    private final LoadingCache<Key, Counter> counters = CacheBuilder.newBuilder()
            .maximumSize(Runtime.getRuntime().maxMemory() / 64 / BYTES_PER_QUEUE)
            .expireAfterAccess(Duration.ofMinutes(5))
            .build(CacheLoader.from(Counter::new));

    /** A broker that was away may have lost counted entries, and have others in their place. */
    private record Key(Broker broker, int absences, long logGeneration, String queue) {}

    private record Entry(Counter counter, Lifetimes lifetimes) {}

    /** @param send stores the message once, with the given properties */
    CompletionStage<SendResponse> count(
            Broker broker, Content message, Function<Map<String, String>, CompletionStage<SendResponse>> send) {
        Map<String, Lifetimes> byQueue = shortLifetimesOf(message);
        if (byQueue.isEmpty()) {
            return send.apply(message.properties());
        }
        int absences = broker.doubts.absences();
        long generation = broker.logGeneration();
        List<Entry> entries = new ArrayList<>(byQueue.size());
        String tally = null;
        for (Map.Entry<String, Lifetimes> queue : byQueue.entrySet()) {
            Counter counter = counters.getUnchecked(new Key(broker, absences, generation, queue.getKey()));
            entries.add(new Entry(counter, queue.getValue()));
            if (tally == null) {
                Tally due = counter.takeIfDue(message.body().size() > LARGE_BYTES ? byQueue.size() : ENTRIES_PER_TALLY);
                tally = due == null ? null : due.encode(queue.getKey());
            }
        }
        return send.apply(tally == null ? message.properties() : with(tally, message.properties()))
                .thenApply(response -> {
                    if (response.isStored() && response.position() >= 0 && broker.doubts.absences() == absences) {
                        entries.forEach(
                                each -> each.counter.add(Broker.uncounted(response.position()), each.lifetimes));
                    }
                    return response;
                });
    }

    private static Map<String, Lifetimes> shortLifetimesOf(Content message) {
        String names = message.properties().get(MessageProperties.DISPATCH_LIST);
        List<String> queues = names == null ? List.of() : List.of(names.split(",", MOST_QUEUES + 1));
        return queues.isEmpty() || queues.size() > MOST_QUEUES
                ? Map.of()
                : new MessageCodec.Encoded(message.properties(), message.body()).shortLifetimes(queues);
    }

    private static Map<String, String> with(String tally, Map<String, String> properties) {
        Map<String, String> all = new LinkedHashMap<>(properties);
        all.put(MessageProperties.TALLY, tally);
        return all;
    }

    /** The tally of one queue. Guarded by this. */
    private static final class Counter {

        private Tally tally = newTally();
        private long writtenEntries;
        private long writtenLogOffset = -1;
        private int behindLatestExpiry;

        private static Tally newTally() {
            return new Tally(ThreadLocalRandom.current().nextLong(Long.MAX_VALUE), 0, 0, Lifetimes.NO_MESSAGES);
        }

        synchronized @Nullable Tally takeIfDue(int entriesPerTally) {
            if (tally.entries() < Math.max(ENTRIES_PER_TALLY, writtenEntries + entriesPerTally)) {
                return null;
            }
            writtenEntries = tally.entries();
            writtenLogOffset = tally.lastLogOffset();
            return tally;
        }

        synchronized void add(long logOffset, Lifetimes lifetimes) {
            if (logOffset <= writtenLogOffset) {
                return; // the answer is late: readers would take another entry behind the written tally for this one
            }
            if (lifetimes.others() > 0) {
                behindLatestExpiry =
                        lifetimes.othersUntil() < tally.lifetimes().othersUntil() ? behindLatestExpiry + 1 : 0;
            }
            if (behindLatestExpiry > MOST_BEHIND_LATEST_EXPIRY) {
                tally = newTally();
                writtenEntries = 0;
                behindLatestExpiry = 0;
            }
            tally = tally.plus(logOffset, lifetimes);
        }
    }
}
