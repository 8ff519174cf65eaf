// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.bucket;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse.Outcome;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.ReadSource;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch.Found;
import org.jspecify.annotations.Nullable;

/**
 * Remembers for which queues the entries are that readers of backlogs have found in buckets. The next reader of a bucket
 * then pulls only its own entries.
 *
 * <p>A bucket may have been deleted and filled again. So each use of a page asks the broker for one of its entries, which
 * must still have its log position. The answer also tells the present end of the bucket. Thread-safe.
 */
public final class BucketIndex {
    /** A reader with more entries in a page needs fewer requests for the whole page. */
    static final int MOST_PULLED = 2;

    private static final int MOST_PAGES_OF_BUCKET = 32;
    private static final int MOST_ENDS = 16_384;
    private static final long MOST_BYTES =
            Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 64);

    private final BrokerCalls calls;
    /** The latest page of a bucket comes first. */
    private final Cache<Key, List<IndexPage>> pages = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumWeight(MOST_BYTES)
            .<Key, List<IndexPage>>weigher(
                    (key, all) -> all.stream().mapToInt(IndexPage::bytes).sum())
            .build();

    private final Cache<QueueAddress, Long> backlogEnds =
            CacheBuilder.newBuilder().concurrencyLevel(1).maximumSize(MOST_ENDS).build();

    private record Key(QueueAddress bucket, ReadSource source) {
        static Key of(QueueAddress bucket) {
            return new Key(bucket, bucket.broker().readSource());
        }
    }

    public BucketIndex(BrokerCalls calls) {
        this.calls = calls;
    }

    /** The end of the last backlog that a search has found in a bucket; 0 if there was none. Only a hint. */
    long backlogEnd(QueueAddress bucket) {
        return Objects.requireNonNullElse(backlogEnds.getIfPresent(bucket), 0L);
    }

    /** See {@link OffsetQueue#locate}. */
    CompletionStage<Found> locate(QueueAddress bucket, long position, Supplier<CompletionStage<Found>> search) {
        Key key = Key.of(bucket);
        IndexPage page = find(key, each -> each.offsetAt(position) >= 0);
        CompletionStage<Found> found = page == null
                ? search.get()
                : endIfValid(key, page).thenCompose(end -> {
                    long offset = page.offsetAt(position);
                    return end.isEmpty()
                            ? search.get()
                            : CompletableFuture.completedStage(
                                    new Found(offset, end.get(), page.positionBehindEarlier(offset)));
                });
        return found.thenApply(result -> {
            if (result.end() - result.offset() >= QueueWithBucket.BACKLOG) {
                backlogEnds.put(bucket, result.end());
            }
            return result;
        });
    }

    /**
     * The entries of a bucket from an offset on. Those that are not for the queue may be {@linkplain IndexPage#stubsFrom stubs}.
     *
     * @param ofAll reads the entries of all queues from the offset on; it finds none if only a pull can tell
     */
    CompletionStage<PullResponse> pull(
            QueueAddress bucket, long offset, String queue, Supplier<CompletionStage<PullResponse>> ofAll) {
        Key key = Key.of(bucket);
        IndexPage page = find(key, each -> each.has(offset));
        if (page == null) {
            return ofAll.get().thenApply(all -> keep(key, offset, all, queue));
        }
        List<Long> wanted = page.offsetsFor(queue, offset);
        if (wanted.size() > MOST_PULLED) {
            return ofAll.get();
        }
        List<MessageExt> entries = page.stubsFrom(offset);
        CompletionStage<Optional<Long>> end =
                wanted.isEmpty() ? endIfValid(key, page) : CompletableFuture.completedStage(Optional.of(page.end()));
        for (long at : wanted) {
            end = end.thenCompose(earlier -> earlier.isEmpty()
                    ? CompletableFuture.completedStage(earlier)
                    : calls.pullLatest(bucket, at, 1, 0).thenApply(pulled -> {
                        if (!page.matches(at, pulled)) {
                            return forget(key, page);
                        }
                        entries.set((int) (at - offset), pulled.messages().get(0));
                        return Optional.of(pulled.max());
                    }));
        }
        return end.thenCompose(max -> max.isEmpty()
                ? ofAll.get().thenApply(all -> keep(key, offset, all, queue))
                : CompletableFuture.completedStage(
                        new PullResponse(Outcome.FOUND, entries, page.end(), offset, max.get())));
    }

    private @Nullable IndexPage find(Key key, Predicate<IndexPage> fits) {
        List<IndexPage> all = pages.getIfPresent(key);
        return all == null ? null : all.stream().filter(fits).findFirst().orElse(null);
    }

    /** The end of the bucket; empty if it lacks the last entry of the page. */
    private CompletionStage<Optional<Long>> endIfValid(Key key, IndexPage page) {
        long last = page.end() - 1;
        return calls.logPositions(key.bucket, last, 1)
                .thenApply(found -> found.positions().equals(List.of(page.positionAt(last)))
                        ? Optional.of(found.end())
                        : forget(key, page));
    }

    private Optional<Long> forget(Key key, IndexPage page) {
        pages.asMap().computeIfPresent(key, (same, all) -> {
            List<IndexPage> others =
                    all.stream().filter(each -> !each.equals(page)).toList();
            return others.isEmpty() ? null : others;
        });
        return Optional.empty();
    }

    /** Returns stubs here too: readers would search the long list of queues of each reference several times. */
    private PullResponse keep(Key key, long offset, PullResponse all, String queue) {
        if (all.messages().isEmpty() || !key.equals(Key.of(key.bucket))) {
            return all;
        }
        long first = all.firstFrom(offset);
        IndexPage page = new IndexPage(key.bucket, first, all.messages());
        pages.asMap().merge(key, List.of(page), (earlier, added) -> withLatest(page, earlier));
        List<MessageExt> entries = page.stubsFrom(first);
        for (long at : page.offsetsFor(queue, first)) {
            entries.set((int) (at - first), all.messages().get((int) (at - first)));
        }
        return new PullResponse(all.outcome(), entries, all.next(), all.min(), all.max());
    }

    private static List<IndexPage> withLatest(IndexPage page, List<IndexPage> earlier) {
        return Stream.concat(Stream.of(page), earlier.stream().filter(each -> !page.includes(each)))
                .limit(MOST_PAGES_OF_BUCKET)
                .toList();
    }
}
