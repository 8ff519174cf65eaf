// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.bucket;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.LmqNames;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.ReadSource;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch.Found;
import org.apache.rocketmq.mqtt.ds.bucket.Splits.Split;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.jspecify.annotations.Nullable;

/**
 * Reads the messages of a filter or a client at one broker: from its own queue, and once gateways use buckets, merged
 * with its bucket. Offsets then also count entries of other queues: see {@link #has}. They do not change when the use of
 * buckets begins. Thread-safe.
 */
public final class LightQueue {

    private static final int SEARCHED_IN_INDEX = 128;

    private final BrokerCalls calls;
    private final BucketUse buckets;
    private final QueueAddress own;
    private final PullListener listener;
    private final @Nullable BucketIndex index;
    private volatile @Nullable View view;

    /** The end of the own queue when it last answered alone: see {@link Broker#counted}. 0 once a view knows it. */
    private volatile long endAlone;

    /** Sees the answers of the broker, with the offsets that the broker has assigned. */
    @FunctionalInterface
    public interface PullListener {
        void onPulled(QueueAddress queue, long offset, PullResponse response);
    }

    /** What a merged queue remembers holds only for one log. */
    private record View(ReadSource source, MergedQueue merged) {}

    public LightQueue(BrokerCalls calls, BucketUse buckets, Broker broker, QueueName name, PullListener listener) {
        this(calls, buckets, broker, name, listener, null);
    }

    /** @param index is shared by the readers of subscribers */
    public LightQueue(
            BrokerCalls calls,
            BucketUse buckets,
            Broker broker,
            QueueName name,
            PullListener listener,
            @Nullable BucketIndex index) {
        this.index = index;
        this.calls = calls;
        this.buckets = buckets;
        this.own = QueueAddress.ofLightQueue(broker, name.value());
        this.listener = listener;
    }

    public Broker broker() {
        return own.broker();
    }

    public String name() {
        return own.topic();
    }

    /** The queues of the broker that may have its messages. */
    public List<QueueAddress> parts() {
        return buckets.isUnused() ? List.of(own) : List.of(own, bucket());
    }

    private QueueAddress bucket() {
        return QueueAddress.ofLightQueue(broker(), LmqNames.bucketOf(name()));
    }

    /** False for an entry that is in the bucket for other queues. */
    public boolean has(MessageExt entry) {
        return !MessageCodec.isInBucket(entry) || MessageCodec.isFor(entry, name());
    }

    /** Whether differences of offsets may count entries of other queues. */
    public boolean mayHaveEntriesOfOthers() {
        return buckets.hasBegun();
    }

    /** See {@link BrokerCalls#pull}. */
    public CompletionStage<PullResponse> pull(long offset, int max) {
        return pull(offset, max, null);
    }

    /** @param ofBacklog another way to read many entries of the bucket; it finds none if only a pull can tell */
    public CompletionStage<PullResponse> pull(
            long offset, int max, @Nullable BiFunction<QueueAddress, Long, CompletionStage<PullResponse>> ofBacklog) {
        return ask(
                () -> report(own, offset, calls.pull(own, PullFilter.ALL, offset, max, 0)),
                PullResponse::max,
                merged -> merged.pull(offset, max, ofBacklog == null ? null : at -> pullBacklog(at, ofBacklog)));
    }

    private CompletionStage<PullResponse> pullBacklog(
            long offset, BiFunction<QueueAddress, Long, CompletionStage<PullResponse>> ofAll) {
        QueueAddress bucket = bucket();
        return index == null
                ? ofAll.apply(bucket, offset)
                : index.pull(bucket, offset, name(), () -> ofAll.apply(bucket, offset));
    }

    /**
     * Shows the listener an entry that follows the first one within some time. Does nothing once there are buckets, or
     * with RocksDB: there a dead letter takes no new offset, and a pull costs the broker a kilobyte until it restarts.
     */
    public CompletionStage<?> awaitSecondEntry(long holdMillis) {
        return buckets.isUnused() && broker().opensFilesForLightQueues()
                ? report(own, 1, calls.pull(own, PullFilter.ALL, 1, 1, holdMillis))
                : CompletableFuture.completedStage(null);
    }

    /** Like {@link #pull}, in another way that knows no buckets. Finds no messages once a bucket may have entries. */
    public CompletionStage<PullResponse> pullWith(
            Function<QueueAddress, CompletionStage<PullResponse>> way, long offset) {
        return ask(
                () -> report(own, offset, way.apply(own)),
                response -> Math.max(offset, response.max()),
                merged -> CompletableFuture.completedStage(
                        new PullResponse(PullResponse.Outcome.NOTHING_MATCHED, List.of(), offset, offset, offset)));
    }

    /**
     * The offset of the first entry at or after a log position; the end of the queue if there is none. That can be the end
     * of a slave, so readers skip entries before the position.
     */
    public CompletionStage<Found> locate(long position) {
        return ask(
                () -> calls.readableEnd(own).thenCompose(new QueueOffsetSearch(calls, own, position)::runBefore),
                Found::end,
                merged -> merged.locate(position));
    }

    /** The offset behind the last entry. Only the master is asked: a slave could name one that is too low. */
    public CompletionStage<Long> end() {
        return ask(
                () -> endAtMaster(own),
                Long::longValue,
                merged -> endAtMaster(own).thenCombine(endAtMaster(bucket()), Long::sum));
    }

    /** Begins to collect the feed's entries from an offset on. */
    public UnconfirmedEntries unconfirmedFrom(long offset) {
        Split split = splitAt(offset);
        // Most queues that were not pulled yet do not exist. For the others, the confirmation fails.
        return new UnconfirmedEntries(this, split == null ? new Split(0, offset) : split);
    }

    /** How many of the entries before an offset are in the own queue; -1 unless it was read or located recently. */
    public long ownEntriesBefore(long offset) {
        Split split = splitAt(offset);
        return split == null ? -1 : split.own();
    }

    /** Takes over what another reader of this log generation has {@linkplain #ownEntriesBefore known}. */
    public void rememberOwnEntries(long offset, long ownEntries) {
        if (ownEntries >= 0) {
            viewOf(broker().readSource()).remember(new Split(ownEntries, offset - ownEntries));
        }
    }

    private @Nullable Split splitAt(long offset) {
        View known = view;
        return known != null && known.source.equals(broker().readSource()) ? known.merged.splitAt(offset) : null;
    }

    /** Whether the ends of the two parts pass their tests. A part without a test is not asked. */
    CompletionStage<Boolean> confirm(Split split, @Nullable LongPredicate ofOwn, @Nullable LongPredicate ofBucket) {
        return askBoth(merged -> test(own, ofOwn).thenCombine(test(bucket(), ofBucket), (inOwn, inBucket) -> {
            if (inOwn && inBucket) {
                merged.remember(split);
            }
            return inOwn && inBucket;
        }));
    }

    /** A slave may lack entries that the master has shown in the feed. */
    private CompletionStage<Boolean> test(QueueAddress part, @Nullable LongPredicate ofEnd) {
        return ofEnd == null || broker().readSource().serverId() != MixAll.MASTER_ID
                ? CompletableFuture.completedStage(ofEnd == null)
                : calls.endAtMaster(part).thenApply(ofEnd::test);
    }

    private CompletionStage<Long> endAtMaster(QueueAddress queue) {
        return calls.maxOffsetIfExists(queue).thenApply(end -> end.orElse(0L));
    }

    /** An answer of the own queue alone counts if the buckets were still unused when it arrived. */
    private <T> CompletionStage<T> ask(
            Supplier<CompletionStage<T>> ofOwn,
            ToLongFunction<T> endIn,
            Function<MergedQueue, CompletionStage<T>> ofBoth) {
        if (!buckets.isUnused()) {
            return askBoth(ofBoth);
        }
        return ofOwn.get().thenCompose(answer -> {
            if (!buckets.isUnused()) {
                return askBoth(ofBoth);
            }
            endAlone = broker().counted(endIn.applyAsLong(answer));
            return CompletableFuture.completedStage(answer);
        });
    }

    private <T> CompletionStage<T> askBoth(Function<MergedQueue, CompletionStage<T>> request) {
        ReadSource source = broker().readSource();
        MergedQueue merged = viewOf(source);
        long alone = endAlone;
        if (alone != 0 && source.serverId() == MixAll.MASTER_ID) { // a slave may lack entries
            endAlone = 0;
            if (alone == broker().counted(Broker.uncounted(alone))) { // of this log generation
                merged.ownHasReached(Broker.uncounted(alone));
            }
        }
        return request.apply(merged).thenApply(answer -> {
            if (!broker().readSource().equals(source)) {
                view = null;
                throw new GatewayException(Category.RETRY, this + ": another server or log answers now");
            }
            return answer;
        });
    }

    private MergedQueue viewOf(ReadSource source) {
        View known = view;
        if (known == null || !known.source.equals(source)) {
            QueueAddress bucket = bucket();
            known = new View(source, new MergedQueue(new Stored(own), new Stored(bucket), this::has));
            known.merged.expectBucketEnd(index == null ? 0 : index.backlogEnd(bucket));
            view = known;
        }
        return known.merged;
    }

    private CompletionStage<PullResponse> report(QueueAddress queue, long offset, CompletionStage<PullResponse> pull) {
        return pull.thenApply(response -> {
            listener.onPulled(queue, offset, response);
            return response;
        });
    }

    @Override
    public String toString() {
        return own.toString();
    }

    /** A queue as the {@linkplain Broker#readSource source} has it. */
    private final class Stored implements OffsetQueue {
        private final QueueAddress queue;

        Stored(QueueAddress queue) {
            this.queue = queue;
        }

        @Override
        public CompletionStage<PullResponse> pull(long offset, int max) {
            return report(queue, offset, calls.pullLatest(queue, offset, max, 0));
        }

        @Override
        public CompletionStage<Found> locate(long position) {
            return index == null || queue.equals(own)
                    ? locateAtBroker(position)
                    : index.locate(queue, position, () -> locateAtBroker(position));
        }

        /** A session is usually some dozen entries behind the end, and one look at the broker's index saves ten pulls. */
        private CompletionStage<Found> locateAtBroker(long position) {
            return end().thenCompose(end -> {
                long first = Math.max(0, end - SEARCHED_IN_INDEX);
                return end <= 1
                        ? search(position, end, end)
                        : calls.logPositions(queue, first, (int) (end - first))
                                .thenCompose(found -> locateIn(found.positions(), first, position, end));
            });
        }

        /** @param places the log positions of the entries from {@code first} to the end; none if they are not known */
        private CompletionStage<Found> locateIn(List<Long> places, long first, long position, long end) {
            int before = (int) places.stream().filter(at -> at < position).count();
            // A reference takes several positions, and only a pull tells how many.
            long behind = before == 0 ? Broker.NOWHERE : places.get(before - 1) + Reference.MOST;
            return behind <= position
                    ? CompletableFuture.completedStage(new Found(first + before, end, behind))
                    : search(position, places.isEmpty() ? end : first + before, end);
        }

        /** @param bound from this offset on, no entry is before the log position */
        private CompletionStage<Found> search(long position, long bound, long end) {
            return new QueueOffsetSearch(calls, queue, position)
                    .runBefore(bound)
                    .thenApply(found -> new Found(found.offset(), end, found.from()));
        }

        @Override
        public CompletionStage<Long> end() {
            return calls.latestEnd(queue);
        }

        @Override
        public String toString() {
            return queue.toString();
        }
    }
}
