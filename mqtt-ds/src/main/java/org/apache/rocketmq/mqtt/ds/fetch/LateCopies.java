// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.fetch;

import com.google.common.cache.CacheBuilder;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.bucket.LightQueue;
import org.apache.rocketmq.mqtt.ds.format.DispatchKeys;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.OnceKeys;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.jspecify.annotations.Nullable;

/**
 * Finds the second copies of messages in light queues. A broker can store a send at any time after its time-out, and has
 * no fence against that. The result follows from the entries alone, so all gateways deliver the same copy: the first.
 *
 * <p>Any thread. A reader takes the keys before its offset out of the cache, owns them, and puts them back.
 */
public final class LateCopies {
    /** A copy is found if the first one is at most so many messages before it in the queue. */
    static final int MOST_MESSAGES = 2_048;

    /** No second attempt begins earlier: it follows a time-out or the end of a lease. */
    private static final long LATE_MILLIS = 2_000;

    private static final int MOST_PER_PULL = 32;
    private static final int BYTES_OF_KEY = 150;
    private static final int BYTES_OF_RANGE = 400;
    private static final CompletionStage<Set<Long>> NONE = CompletableFuture.completedStage(Set.of());

    /** What is evicted is read again if it is needed. */
    private final Map<End, Range> ranges = CacheBuilder.newBuilder()
            .maximumWeight(Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 64))
            .<End, Range>weigher((end, range) -> BYTES_OF_RANGE + range.keys.size() * BYTES_OF_KEY)
            .build()
            .asMap();

    /**
     * A log generation or a boundary gives the offsets to other entries: see {@link Broker#offsetGeneration}.
     *
     * @param offset behind a range
     */
    private record End(String queue, Broker broker, long offsetGeneration, long offset) {
        static End at(LightQueue queue, long offset) {
            return new End(queue.name(), queue.broker(), queue.broker().offsetGeneration(), offset);
        }
    }

    /**
     * The log positions of the messages among some entries that must not be delivered. Reads earlier entries if needed.
     *
     * @param first offset of the entries
     */
    public CompletionStage<Set<Long>> among(LightQueue queue, long first, List<MessageExt> entries) {
        if (entries.isEmpty()) {
            return NONE;
        }
        Range known = ranges.isEmpty() ? null : ranges.remove(End.at(queue, first));
        boolean mayHaveCopy = false;
        Since since = Since.NEVER;
        for (MessageExt entry : entries) {
            Since own = Since.of(entry);
            if (own != null && queue.has(entry)) {
                mayHaveCopy = true;
                since = since.earliest(own);
            }
        }
        if (known == null && !mayHaveCopy) {
            return NONE;
        }
        Range range = known == null ? new Range(first, positionOf(queue, entries.getFirst())) : known;
        End end = End.at(queue, first + entries.size());
        return readBack(queue, range, since, Math.max(since.lowestOffsetIn(queue), first - MOST_MESSAGES), 1)
                .thenApply(read -> {
                    Set<Long> copies = new HashSet<>();
                    entries.forEach(entry -> range.add(queue, entry, copies));
                    range.trim(MOST_MESSAGES);
                    ranges.put(end, range);
                    return copies;
                });
    }

    /**
     * A reader has passed entries without reading them. The keys before them stay known.
     *
     * @param position log position behind the messages among these entries
     */
    public void pass(LightQueue queue, long from, long to, long position) {
        Range range = ranges.isEmpty() ? null : ranges.remove(End.at(queue, from));
        if (range != null) {
            range.firstOffset = to;
            range.firstPosition = position;
            range.firstMillis = Long.MAX_VALUE;
            range.trim(MOST_MESSAGES / 2); // a full range would not be extended back
            ranges.put(End.at(queue, to), range);
        }
    }

    /** Extends a range back, but not below an offset. In a quiet queue, one entry is enough. */
    private static CompletionStage<Void> readBack(LightQueue queue, Range range, Since since, long lowest, int count) {
        if (since.isCoveredBy(range) || range.firstOffset <= lowest || range.keys.size() >= MOST_MESSAGES) {
            return CompletableFuture.completedStage(null);
        }
        Range before = new Range(Math.max(lowest, range.firstOffset - count), Long.MAX_VALUE);
        return read(queue, before, before.firstOffset, range.firstOffset).thenCompose(read -> {
            range.prepend(before);
            return readBack(queue, range, since, lowest, MOST_PER_PULL);
        });
    }

    private static CompletionStage<Void> read(LightQueue queue, Range into, long from, long to) {
        return queue.pull(from, (int) (to - from)).thenCompose(response -> {
            long offset = response.firstFrom(from);
            for (MessageExt entry : response.messages()) {
                if (offset++ < to) {
                    into.add(queue, entry, new HashSet<>());
                }
            }
            return response.next() > from && response.next() < to
                    ? read(queue, into, response.next(), to)
                    : CompletableFuture.completedStage(null);
        });
    }

    private static long positionOf(LightQueue queue, MessageExt entry) {
        return queue.broker().positionOf(entry.getCommitLogOffset());
    }

    /** The key that a later attempt for a message of an entry would name; null if there is none. */
    private static @Nullable String keyOf(
            LightQueue queue, MessageExt entry, @Nullable Reference reference, int number) {
        if (MessageCodec.isCopy(entry)) {
            return null;
        }
        if (reference == null) {
            return MessageCodec.uniqueKey(entry);
        }
        Reference.Target target = reference.targets().get(number);
        Broker broker = queue.broker();
        if (target.service() == null) {
            return reference.keyOfMessage(number, broker.name());
        }
        String handler = MessageCodec.isDirectQueue(queue.name()) ? DispatchKeys.DIRECT : DispatchKeys.ROUTED;
        return MessageCodec.uniqueKeyOf(
                DispatchKeys.byPosition(handler, broker.positionOf(target.logOffset()), "", broker.name()));
    }

    /** The log position and the store time from which on a queue may have another copy. */
    private record Since(long position, long millis) {
        static final Since NEVER = new Since(OnceKeys.NEVER, Long.MAX_VALUE);

        /**
         * Null if the entry is certainly the first. The first attempt of QoS 1 has no keys, so only its times show that
         * a later attempt may have overtaken it. A broker's clock that is ahead costs a pull.
         */
        static @Nullable Since of(MessageExt entry) {
            OnceKeys once = OnceKeys.of(entry);
            if (once != null) {
                return new Since(once.since(), Long.MAX_VALUE);
            }
            boolean isLate = entry.getStoreTimestamp() - entry.getBornTimestamp() > LATE_MILLIS;
            return isLate && MessageCodec.isFromGateway(entry)
                    ? new Since(OnceKeys.NEVER, entry.getBornTimestamp())
                    : null;
        }

        Since earliest(Since other) {
            return new Since(Math.min(position, other.position), Math.min(millis, other.millis));
        }

        long lowestOffsetIn(LightQueue queue) {
            return queue.lowestOffsetFrom(millis == Long.MAX_VALUE ? position : 0);
        }

        boolean isCoveredBy(Range range) {
            return range.firstPosition <= position && range.firstMillis <= millis;
        }
    }

    /** @param hasKeys false if the entry does not name the key */
    private record Copy(long position, boolean hasKeys) {}

    /** The keys of consecutive entries. */
    private static final class Range {
        private long firstOffset;
        private long firstPosition;
        private long firstMillis = Long.MAX_VALUE;

        /** With their latest copy; the oldest key comes first. */
        private Map<String, Copy> keys = new LinkedHashMap<>();

        Range(long firstOffset, long firstPosition) {
            this.firstOffset = firstOffset;
            this.firstPosition = firstPosition;
        }

        void add(LightQueue queue, MessageExt entry, Set<Long> copies) {
            long position = positionOf(queue, entry);
            firstPosition = Math.min(firstPosition, position);
            firstMillis = Math.min(firstMillis, entry.getStoreTimestamp());
            if (!queue.has(entry)) {
                return;
            }
            OnceKeys once = OnceKeys.of(entry);
            Reference reference = Reference.decode(entry, queue.name());
            for (int number : reference == null ? List.of(0) : reference.numbersIn(queue.name())) {
                boolean isLate = once == null
                        ? addFirstAttempt(keyOf(queue, entry, reference, number), position + number)
                        : add(once, number, position + number);
                if (isLate) {
                    copies.add(position + number);
                }
            }
        }

        private boolean add(OnceKeys once, int number, long position) {
            String key = once.keys().get(number);
            Copy earlier = key.isEmpty() ? null : keys.put(key, new Copy(position, true));
            return earlier != null && earlier.position >= once.since();
        }

        /** The first attempt of QoS 1 has no keys. Returns whether it is behind a later one. */
        private boolean addFirstAttempt(@Nullable String key, long position) {
            Copy earlier = key == null ? null : keys.putIfAbsent(key, new Copy(position, false));
            return earlier != null && earlier.hasKeys;
        }

        /** If the range before has no entries, they have expired, and so have all earlier ones. */
        void prepend(Range before) {
            firstOffset = before.firstPosition < firstPosition ? before.firstOffset : 0;
            firstPosition = Math.min(firstPosition, before.firstPosition);
            firstMillis = Math.min(firstMillis, before.firstMillis);
            before.keys.putAll(keys);
            keys = before.keys;
        }

        void trim(int most) {
            for (Iterator<String> oldest = keys.keySet().iterator(); keys.size() > most; oldest.remove()) {
                oldest.next();
            }
        }
    }
}
