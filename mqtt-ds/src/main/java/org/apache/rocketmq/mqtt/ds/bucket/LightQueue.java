// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.bucket;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.KnownEntry;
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
import org.apache.rocketmq.mqtt.ds.broker.queue.Boundary;
import org.apache.rocketmq.mqtt.ds.bucket.Splits.Split;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.Namespaces;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.jspecify.annotations.Nullable;

/**
 * Reads the messages of a filter or a client at one broker: from its own queue, and once gateways use buckets, merged
 * with its bucket. Offsets then also count entries of other queues: see {@link #has}. They do not change when the use of
 * buckets begins. They do when the broker gets a {@link Boundary}: see {@link JoinedQueue}. Thread-safe.
 */
public final class LightQueue {

    private static final int SEARCHED_IN_INDEX = 128;

    private final BrokerCalls calls;
    private final BucketUse buckets;
    private final QueueAddress own;
    private final PullListener listener;
    private final @Nullable BucketIndex index;
    private volatile @Nullable View view;
    private volatile @Nullable Joined joined;

    /** The end of the own queue when it last answered alone: see {@link Broker#counted}. 0 once a view knows it. */
    private volatile long endAlone;

    /** The latest entry of the own queue that was read. */
    private volatile @Nullable KnownEntry knownEntry;

    /** Sees the answers of the broker, with the offsets that the broker has assigned. */
    @FunctionalInterface
    public interface PullListener {
        void onPulled(QueueAddress queue, long offset, PullResponse response);
    }

    /** What a merged queue remembers holds only for one log. */
    private record View(ReadSource source, QueueWithBucket merged) {}

    private record Joined(ReadSource source, JoinedQueue queue) {}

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
        List<QueueAddress> earlier = buckets.isUnused() ? List.of(own) : List.of(own, bucket());
        Boundary boundary = broker().boundary();
        if (boundary == null) {
            countName();
            return earlier;
        }
        return broker().boundaryState().areEarlierMessagesDeleted()
                ? List.of(wideBucket(boundary))
                : Stream.concat(earlier.stream(), Stream.of(wideBucket(boundary)))
                        .toList();
    }

    /** The message that has entered this queue at a log position: see {@link BrokerCalls#messageAt}. */
    public CompletionStage<Optional<MessageExt>> entryAt(long position) {
        return calls.withKnownBoundary(broker(), CompletableFuture.completedStage(position))
                .thenCompose(same -> calls.messageAt(broker(), position, namesAt(position)));
    }

    /** A session does not store which of these names its message has. */
    private List<String> namesAt(long position) {
        String bucket = LmqNames.bucketOf(name());
        Boundary boundary = broker().boundary();
        if (boundary != null && position >= boundary.position()) {
            return List.of(boundary.bucketOf(name()), bucket, name());
        }
        return buckets.hasBegun() ? List.of(bucket, name()) : List.of(name(), bucket);
    }

    private QueueAddress wideBucket(Boundary boundary) {
        return QueueAddress.ofLightQueue(broker(), boundary.bucketOf(name()));
    }

    /** No entry from a log position on has a lower offset. A request for a lower one can cost the broker a name. */
    public long lowestOffsetFrom(long position) {
        Boundary boundary = broker().boundary();
        return boundary != null && position >= boundary.position() ? JoinedQueue.JOINT : 0;
    }

    private QueueAddress bucket() {
        return QueueAddress.ofLightQueue(broker(), LmqNames.bucketOf(name()));
    }

    /** False for an entry that is in the bucket for other queues, or from the namespace of another tenant. */
    public boolean has(MessageExt entry) {
        return (!MessageCodec.isInBucket(entry) || MessageCodec.isFor(entry, name()))
                && broker().countsEntriesOf(entry)
                && Namespaces.mayEnter(entry, name());
    }

    /** Whether differences of offsets may count entries of other queues. */
    public boolean mayHaveEntriesOfOthers() {
        return buckets.hasBegun() || broker().boundary() != null;
    }

    /** See {@link BrokerCalls#pull}. */
    public CompletionStage<PullResponse> pull(long offset, int max) {
        return pull(offset, max, null);
    }

    /** @param ofBacklog another way to read many entries of the bucket; it finds none if only a pull can tell */
    public CompletionStage<PullResponse> pull(
            long offset, int max, @Nullable BiFunction<QueueAddress, Long, CompletionStage<PullResponse>> ofBacklog) {
        return askEither(() -> pullEarlier(offset, max, ofBacklog), joint -> joint.pull(offset, max));
    }

    private CompletionStage<PullResponse> pullEarlier(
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

    /** Like {@link #pull}, in another way that knows no buckets. Finds no messages once a bucket may have entries. */
    public CompletionStage<PullResponse> pullWith(
            Function<QueueAddress, CompletionStage<PullResponse>> way, long offset) {
        CompletionStage<PullResponse> none = CompletableFuture.completedStage(
                new PullResponse(PullResponse.Outcome.NOTHING_MATCHED, List.of(), offset, offset, offset));
        return askEither(
                () -> ask(
                        () -> report(own, offset, way.apply(own)),
                        response -> Math.max(offset, response.max()),
                        merged -> none),
                joint -> none);
    }

    /**
     * The offset of the first entry at or after a log position; the end of the queue if there is none. That can be the end
     * of a slave, so readers skip entries before the position.
     */
    public CompletionStage<Found> locate(long position) {
        return askEither(() -> locateEarlier(position), joint -> joint.locate(position));
    }

    /** Like {@link #locate}, for a caller that reads on from there: see {@link TailSearch}. */
    public CompletionStage<Found> locateWithEntries(
            long position, @Nullable KnownEntry known, boolean needsProof, long shownEnd) {
        ReadSource source = broker().readSource();
        if (broker().boundary() != null || source.serverId() != MixAll.MASTER_ID || !broker().answers()) {
            return locate(position);
        }
        // With buckets, a position is often many entries behind, because their confirmation is postponed.
        TailSearch inOwn = new TailSearch(
                calls,
                own,
                position,
                listener,
                this::saw,
                buckets.isUnused() ? null : end -> new Stored(own).locateBefore(position, end));
        return askWithoutBoundary(() -> ask(
                () -> inOwn.run(known, needsProof, shownEnd),
                Found::end,
                merged -> needsProof && known != null
                        ? merged.locateOwnFirst(inOwn.run(known, true, 0), () -> locateInBucket(position))
                        : merged.locate(
                                locateInBucket(position),
                                inBucket -> inOwn.run(known, needsProof || !inBucket.isAtEnd(), 0))));
    }

    private CompletionStage<Found> locateInBucket(long position) {
        Stored bucket = new Stored(bucket());
        Supplier<CompletionStage<Found>> search = () -> bucket.end()
                .thenCompose(end -> end < QueueWithBucket.BACKLOG
                        ? new TailSearch(calls, bucket.queue, position, listener, ofOthers -> {}, null).runFrom(0, end)
                        : bucket.locateBefore(position, end));
        return index == null ? search.get() : index.locate(bucket.queue, position, search);
    }

    public @Nullable KnownEntry knownEntry() {
        return knownEntry;
    }

    /** A reader has found an entry at an offset. The offset in its properties can be too high, so the merge must agree. */
    public void saw(MessageExt entry, long offset, long position, long offsetGeneration) {
        boolean isAlone = buckets.isUnused();
        long inOwn = isAlone ? offset : MessageCodec.offsetIn(entry, name());
        if (inOwn >= 0 && (isAlone || ownEntriesBefore(offset + 1) == inOwn + 1) && broker().boundary() == null) {
            saw(new KnownEntry(offsetGeneration, inOwn, position));
        }
    }

    /** Threads may race here: any entry is correct, and the latest is the most useful. */
    private void saw(KnownEntry entry) {
        KnownEntry before = knownEntry;
        if (before == null || before.position() <= entry.position()) {
            knownEntry = entry;
        }
    }

    private CompletionStage<Found> locateEarlier(long position) {
        return ask(
                () -> calls.readableEnd(own).thenCompose(new QueueOffsetSearch(calls, own, position)::runBefore),
                Found::end,
                merged -> merged.locate(position));
    }

    /** The offset behind the last entry. Only the master is asked: a slave could name one that is too low. */
    public CompletionStage<Long> end() {
        Boundary boundary = broker().boundary();
        return boundary == null
                ? askWithoutBoundary(this::endOfEarlier)
                : calls.endAtMaster(wideBucket(boundary)).thenApply(end -> JoinedQueue.JOINT + end);
    }

    private CompletionStage<Long> endOfEarlier() {
        return ask(
                () -> calls.endIfExists(own),
                Long::longValue,
                merged -> calls.endIfExists(own).thenCombine(calls.endIfExists(bucket()), Long::sum));
    }

    /** Begins to collect the feed's entries from an offset on. */
    public UnconfirmedEntries unconfirmedFrom(long offset) {
        if (broker().boundary() != null) {
            long earlier = Math.min(offset, JoinedQueue.JOINT);
            return new UnconfirmedEntries(this, new Split(earlier, offset - earlier));
        }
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
        if (ownEntries >= 0 && broker().boundary() == null) {
            viewOf(broker().readSource()).remember(new Split(ownEntries, offset - ownEntries));
        }
    }

    private @Nullable Split splitAt(long offset) {
        View known = view;
        return known != null && broker().boundary() == null && known.source.equals(broker().readSource())
                ? known.merged.splitAt(offset)
                : null;
    }

    /** Whether the ends of the two parts pass their tests. A part without a test is not asked. */
    CompletionStage<Boolean> confirm(Split split, @Nullable LongPredicate ofOwn, @Nullable LongPredicate ofBucket) {
        return askEither(
                () -> confirmEarlier(split, ofOwn, ofBucket),
                joint -> CompletableFuture.completedStage(split.own() == JoinedQueue.JOINT && ofBucket == null));
    }

    private CompletionStage<Boolean> confirmEarlier(
            Split split, @Nullable LongPredicate ofOwn, @Nullable LongPredicate ofBucket) {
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

    private <T> CompletionStage<T> askEither(
            Supplier<CompletionStage<T>> withoutBoundary, Function<JoinedQueue, CompletionStage<T>> withBoundary) {
        Boundary boundary = broker().boundary();
        if (boundary == null) {
            return askWithoutBoundary(withoutBoundary);
        }
        ReadSource source = broker().readSource();
        Joined known = joined;
        if (known == null || !known.source.equals(source)) {
            known = new Joined(
                    source,
                    new JoinedQueue(
                            new Earlier(),
                            new Stored(wideBucket(boundary)),
                            boundary.position(),
                            () -> hasEarlier(boundary, source)));
            joined = known;
        }
        return withBoundary.apply(known.queue).thenApply(answer -> {
            if (!broker().readSource().equals(source)) {
                joined = null;
                throw new GatewayException(Category.RETRY, this + ": another server or log answers now");
            }
            return answer;
        });
    }

    /** The answer counts if the broker had no boundary when it arrived. */
    private <T> CompletionStage<T> askWithoutBoundary(Supplier<CompletionStage<T>> request) {
        countName();
        return calls.withKnownBoundary(broker(), request.get()).thenApply(answer -> {
            if (broker().boundary() != null) {
                throw new GatewayException(
                        Category.RETRY, this + ": the broker has got a boundary, offsets have changed");
            }
            return answer;
        });
    }

    private void countName() {
        if (broker().mayGetBoundary()) {
            buckets.onAsked(name());
        }
    }

    /** A slave has all messages before the boundary if it shows a marker behind it, or has deleted its markers. */
    private CompletionStage<Boolean> hasEarlier(Boundary boundary, ReadSource source) {
        boolean areDeleted = broker().boundaryState().areEarlierMessagesDeleted();
        if (areDeleted || source.serverId() == MixAll.MASTER_ID) {
            return CompletableFuture.completedStage(!areDeleted);
        }
        QueueAddress markers = QueueAddress.ofLightQueue(broker(), Boundary.MARKERS);
        return calls.latestEnd(markers)
                .thenCompose(end -> calls.pullLatest(markers, Math.max(0, end - 1), 1, 0))
                .thenApply(last -> {
                    if (last.max() == 0
                            || last.messages().stream()
                                    .anyMatch(marker ->
                                            broker().positionOf(marker.getCommitLogOffset()) <= boundary.position())) {
                        throw new GatewayException(Category.RETRY, this + ": the slave has not reached the boundary");
                    }
                    return true;
                });
    }

    /** An answer of the own queue alone counts if the buckets were still unused when it arrived. */
    private <T> CompletionStage<T> ask(
            Supplier<CompletionStage<T>> ofOwn,
            ToLongFunction<T> endIn,
            Function<QueueWithBucket, CompletionStage<T>> ofBoth) {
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

    private <T> CompletionStage<T> askBoth(Function<QueueWithBucket, CompletionStage<T>> request) {
        ReadSource source = broker().readSource();
        QueueWithBucket merged = viewOf(source);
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

    private QueueWithBucket viewOf(ReadSource source) {
        View known = view;
        if (known == null || !known.source.equals(source)) {
            QueueAddress bucket = bucket();
            known = new View(source, new QueueWithBucket(new Stored(own), new Stored(bucket), this::has));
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

    /** The queue as it is without a boundary. */
    private final class Earlier implements OffsetQueue {

        @Override
        public CompletionStage<PullResponse> pull(long offset, int max) {
            return pullEarlier(offset, max, null);
        }

        @Override
        public CompletionStage<Found> locate(long position) {
            return locateEarlier(position);
        }

        @Override
        public CompletionStage<Long> end() {
            return endOfEarlier();
        }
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
            return index == null || !queue.equals(bucket())
                    ? locateAtBroker(position)
                    : index.locate(queue, position, () -> locateAtBroker(position));
        }

        private CompletionStage<Found> locateAtBroker(long position) {
            return end().thenCompose(end -> locateBefore(position, end));
        }

        /** A session is usually some dozen entries behind the end, and one look at the broker's index saves ten pulls. */
        CompletionStage<Found> locateBefore(long position, long end) {
            long first = Math.max(0, end - SEARCHED_IN_INDEX);
            return end <= 1
                    ? search(position, end, end)
                    : calls.logPositions(queue, first, (int) (end - first))
                            .thenCompose(found -> locateIn(found.positions(), first, position, end));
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
