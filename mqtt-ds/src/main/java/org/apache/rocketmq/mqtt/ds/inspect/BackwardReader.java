// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.inspect;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.format.InnerBatches;

/**
 * Reads one queue backwards from a time. Brokers read only forwards, so each step reads a range of offsets that ends
 * where the last one began. The range grows while its entries are cheap. One step runs at a time, and owns the state.
 */
final class BackwardReader {

    private static final int FIRST_RANGE = 32;
    private static final int LARGEST_RANGE = 4_096;

    /** A step gives up after so many bytes, and the next one takes a smaller range. */
    private static final int MOST_BYTES_IN_RANGE = 1 << 20;

    private static final long UNKNOWN = -1;

    private final BrokerCalls calls;
    private final SearchedQueue queue;
    private final long beforeMillis;
    private final SearchBudget budget;

    /** The entries from this offset on were read, or are too new. */
    private long end = UNKNOWN;

    private int rangeSize = FIRST_RANGE;
    private long fromMillis;
    private long previousFromMillis;

    BackwardReader(BrokerCalls calls, SearchedQueue queue, long beforeMillis, SearchBudget budget) {
        this.calls = calls;
        this.queue = queue;
        this.beforeMillis = beforeMillis;
        this.budget = budget;
        this.fromMillis = beforeMillis;
        this.previousFromMillis = beforeMillis;
    }

    Broker broker() {
        return queue.address().broker();
    }

    /** The steps have returned all hits from this time on; 0 if the queue has no older entries. */
    long fromMillis() {
        return fromMillis;
    }

    /** Whether the reader had passed a time before its last step. */
    boolean isFarBeyond(long millis) {
        return previousFromMillis < millis;
    }

    /** Returns the hits of the next range, the newest first. */
    CompletionStage<List<Hit>> step() {
        CompletionStage<Long> start = end == UNKNOWN ? findEnd() : CompletableFuture.completedStage(end);
        return start.thenCompose(offset -> {
            end = offset;
            Range range = new Range(Math.max(0, end - rangeSize));
            return range.read(range.first);
        });
    }

    /** Other requests would create a light queue. */
    private CompletionStage<Long> findEnd() {
        QueueAddress address = queue.address();
        CompletionStage<Long> last = queue.isLight()
                ? calls.maxOffsetIfExists(address).thenApply(found -> found.orElse(0L))
                : calls.maxOffset(address);
        return last.thenCompose(max -> max == 0 || beforeMillis == Long.MAX_VALUE
                ? CompletableFuture.completedStage(max)
                : calls.offsetByTime(address, beforeMillis).thenCompose(near -> skipOlder(Math.max(0, near), 1, max)));
    }

    /** Goes on to an entry that is too new. RocketMQ 4.9 finds the nearest message, which may be an older one. */
    private CompletionStage<Long> skipOlder(long offset, long stride, long max) {
        if (offset >= max) {
            return CompletableFuture.completedStage(max);
        }
        return pull(PullFilter.ALL, offset, 1).thenCompose(pulled -> {
            pulled.messages().forEach(budget::count);
            return pulled.messages().stream().anyMatch(each -> each.getStoreTimestamp() >= beforeMillis)
                    ? CompletableFuture.completedStage(offset)
                    : skipOlder(Math.max(offset + stride, pulled.next()), 2 * stride, max);
        });
    }

    /** A broker shows by a refusal that it has no property filters. */
    private CompletionStage<PullResponse> pull(PullFilter filter, long offset, int most) {
        return calls.pull(queue.address(), filter, offset, most, 0)
                .thenApply(pulled -> {
                    budget.countPull(offset < pulled.min() ? 0 : Math.max(0, pulled.next() - offset));
                    return pulled;
                })
                .exceptionallyCompose(
                        fault -> filter.isSql() && GatewayException.of(fault).isRemoteRefusal()
                                ? pull(PullFilter.ALL, offset, most)
                                : CompletableFuture.failedStage(fault));
    }

    /** The offsets of one step. Its hits count only if all were read. */
    private final class Range {

        private final long first;
        private final List<Hit> hits = new ArrayList<>();
        private long oldestMillis = UNKNOWN;
        private long firstKept;
        private long bytes;

        Range(long first) {
            this.first = first;
        }

        CompletionStage<List<Hit>> read(long offset) {
            if (offset >= end) {
                return CompletableFuture.completedStage(finish());
            }
            // The first entry tells how far back the range goes, so the filter must not hide it.
            boolean isProbe = oldestMillis == UNKNOWN && queue.isFiltered();
            PullFilter filter = oldestMillis == UNKNOWN ? PullFilter.ALL : queue.filter();
            return pull(filter, offset, isProbe ? 1 : (int) (end - offset)).thenCompose(pulled -> {
                firstKept = pulled.min();
                if (!takeAll(pulled, offset, isProbe)) {
                    return CompletableFuture.completedStage(List.of());
                }
                return read(pulled.next() > offset ? pulled.next() : end);
            });
        }

        /** Returns false if the range has too many bytes. The entries behind these are not even decompressed. */
        private boolean takeAll(PullResponse pulled, long offset, boolean isProbe) {
            List<MessageExt> entries = pulled.messages();
            for (int i = 0; i < entries.size(); i++) {
                MessageExt stored = entries.get(i);
                int size = budget.count(stored);
                if (oldestMillis == UNKNOWN && stored.getStoreTimestamp() > 0) { // 0 if it cannot be decoded
                    oldestMillis = stored.getStoreTimestamp();
                }
                long at = queue.isLight() ? pulled.firstFrom(offset) + i : stored.getQueueOffset();
                if (at >= end) {
                    break; // a filtered pull goes on until it has enough
                }
                take(stored);
                bytes += isProbe ? 0 : size;
                if (bytes > MOST_BYTES_IN_RANGE && rangeSize > 1 && at + 1 < end) {
                    rangeSize = (int) Math.max(1, Math.min(rangeSize, at - first) / 2);
                    return false;
                }
            }
            return true;
        }

        private void take(MessageExt stored) {
            if (stored.getStoreTimestamp() >= beforeMillis) {
                return;
            }
            for (MessageExt each : InnerBatches.unwrap(List.of(stored))) {
                boolean isOutside =
                        InnerBatches.isPart(each) && (each.getQueueOffset() < first || each.getQueueOffset() >= end);
                Hit hit = isOutside ? null : queue.hitIn().apply(each);
                if (hit != null) {
                    hits.add(hit);
                }
            }
        }

        private List<Hit> finish() {
            end = first;
            previousFromMillis = fromMillis;
            if (first <= firstKept) {
                fromMillis = 0;
            } else if (oldestMillis != UNKNOWN) { // the entry before the range may be from the same millisecond
                fromMillis = Math.min(fromMillis, oldestMillis + 1);
            }
            if (bytes < MOST_BYTES_IN_RANGE / 4) {
                rangeSize = Math.min(LARGEST_RANGE, rangeSize * (queue.isFiltered() && hits.size() < 2 ? 8 : 2));
            }
            Collections.reverse(hits);
            return hits;
        }
    }
}
