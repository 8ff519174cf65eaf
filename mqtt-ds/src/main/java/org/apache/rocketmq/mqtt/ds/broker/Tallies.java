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
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.Lifetimes;
import org.apache.rocketmq.mqtt.ds.broker.SendCalls.Content;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.mqtt.ds.format.Tally;
import org.apache.rocketmq.mqtt.ds.internal.HostTicker;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a {@link Tally} of each busy light queue, and writes it into some of its entries. An entry that is not counted
 * and a tally that is forgotten only make readers read more. Any thread may call it. The thread that sends first to a queue
 * owns its count, so that usually no other thread has to wake up.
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

    private static final String FIRST_FEED = ',' + LmqNames.NODE;
    private static final int BYTES_PER_QUEUE = 512;

    private final LoadingCache<Key, Counter> counters;

    /** @param loopOfCaller gives an executor that runs its tasks in the order of the calls */
    Tallies(Host host, Supplier<Executor> loopOfCaller) {
        counters = CacheBuilder.newBuilder()
                .ticker(new HostTicker(host))
                .maximumSize(Runtime.getRuntime().maxMemory() / 64 / BYTES_PER_QUEUE)
                .expireAfterAccess(Duration.ofMinutes(5))
                .build(CacheLoader.from(() -> new Counter(loopOfCaller.get(), host.random())));
    }

    /** A broker that was away may have lost counted entries, and have others in their place. */
    private record Key(Broker broker, int absences, long logGeneration, String queue) {}

    /** @param send stores the message once, with the given properties */
    CompletionStage<SendResponse> count(
            Broker broker, Content message, Function<Map<String, String>, CompletionStage<SendResponse>> send) {
        Map<String, Lifetimes> byQueue = shortLifetimesOf(message);
        if (byQueue.isEmpty()) {
            return send.apply(message.properties());
        }
        int absences = broker.doubts.absences();
        long generation = broker.logGeneration();
        List<Counter.Entry> entries = new ArrayList<>(byQueue.size());
        String tally = null;
        for (Map.Entry<String, Lifetimes> queue : byQueue.entrySet()) {
            Counter counter = counters.getUnchecked(new Key(broker, absences, generation, queue.getKey()));
            entries.add(counter.begin(queue.getValue()));
            if (tally == null) {
                Tally due = counter.takeIfDue(message.body().size() > LARGE_BYTES ? byQueue.size() : ENTRIES_PER_TALLY);
                tally = due == null ? null : due.encode(queue.getKey());
            }
        }
        Map<String, String> properties = tally == null ? message.properties() : with(tally, message.properties());
        return Stages.invoke(() -> send.apply(properties)).whenComplete((response, fault) -> {
            boolean counts = fault == null
                    && response.isStored()
                    && response.position() >= 0
                    && broker.doubts.absences() == absences;
            long logOffset = counts ? broker.logOffsetOf(response.position()) : -1;
            entries.forEach(each -> each.end(logOffset));
        });
    }

    private static Map<String, Lifetimes> shortLifetimesOf(Content message) {
        String names = message.properties().get(MessageProperties.DISPATCH_LIST);
        MessageCodec.Encoded encoded = new MessageCodec.Encoded(message.properties(), message.body());
        if (names == null || !encoded.mayHaveShortLifetimes()) {
            return Map.of();
        }
        int feeds = names.indexOf(FIRST_FEED);
        List<String> queues = List.of((feeds < 0 ? names : names.substring(0, feeds)).split(",", MOST_QUEUES + 1));
        return queues.size() > MOST_QUEUES ? Map.of() : encoded.shortLifetimes(queues);
    }

    private static Map<String, String> with(String tally, Map<String, String> properties) {
        Map<String, String> all = new LinkedHashMap<>(properties);
        all.put(MessageProperties.TALLY, tally);
        return all;
    }

    /**
     * The tally of one queue. Answers come in any order, but it counts in that of the log, so that it lacks no entry before
     * its last one. A send is posted to the owner before it starts, and so before the answer to any later entry.
     */
    private static final class Counter {

        private final Executor owner;
        private final RandomGenerator random;

        /** The last tally that a sender has taken. */
        private final AtomicReference<Tally> written;

        // Only the owner changes the following fields.
        private volatile Tally tally;

        /** How many sends are not answered, by {@link Entry#behind}. */
        private final NavigableMap<Long, Integer> open = new TreeMap<>();

        /** Entries by log offset that an open send may precede. They wait for at most its time-out. */
        private final NavigableMap<Long, Lifetimes> waiting = new TreeMap<>();

        private long latestLogOffset = -1;
        private int behindLatestExpiry;

        Counter(Executor owner, RandomGenerator random) {
            this.owner = owner;
            this.random = random;
            this.tally = newTally();
            this.written = new AtomicReference<>(tally);
        }

        private Tally newTally() {
            return new Tally(random.nextLong(Long.MAX_VALUE), 0, 0, Lifetimes.NO_MESSAGES);
        }

        @Nullable
        Tally takeIfDue(int entriesPerTally) {
            Tally last = Objects.requireNonNull(written.get());
            Tally now = tally;
            long writtenEntries = last.id() == now.id() ? last.entries() : 0;
            boolean isDue = now.entries() >= Math.max(ENTRIES_PER_TALLY, writtenEntries + entriesPerTally);
            return isDue && written.compareAndSet(last, now) ? now : null;
        }

        Entry begin(Lifetimes lifetimes) {
            Entry entry = new Entry(lifetimes);
            owner.execute(entry::open);
            return entry;
        }

        /** One send to the queue. */
        private final class Entry {

            private final Lifetimes lifetimes;

            /** A log offset behind which the entry will be. */
            private long behind;

            Entry(Lifetimes lifetimes) {
                this.lifetimes = lifetimes;
            }

            private void open() {
                behind = latestLogOffset;
                open.merge(behind, 1, Integer::sum);
            }

            /** @param logOffset -1 if the send may have failed */
            void end(long logOffset) {
                owner.execute(() -> close(logOffset));
            }

            private void close(long logOffset) {
                open.computeIfPresent(behind, (key, sends) -> sends == 1 ? null : sends - 1);
                if (logOffset > behind) {
                    waiting.put(logOffset, lifetimes);
                    latestLogOffset = Math.max(latestLogOffset, logOffset);
                }
                Map<Long, Lifetimes> complete = open.isEmpty() ? waiting : waiting.headMap(open.firstKey(), true);
                complete.forEach(Counter.this::add);
                complete.clear();
            }
        }

        private void add(long logOffset, Lifetimes lifetimes) {
            if (lifetimes.others() > 0) {
                behindLatestExpiry =
                        lifetimes.othersUntil() < tally.lifetimes().othersUntil() ? behindLatestExpiry + 1 : 0;
            }
            Tally before = tally;
            if (behindLatestExpiry > MOST_BEHIND_LATEST_EXPIRY) {
                before = newTally();
                behindLatestExpiry = 0;
            }
            tally = before.plus(logOffset, lifetimes);
        }
    }
}
