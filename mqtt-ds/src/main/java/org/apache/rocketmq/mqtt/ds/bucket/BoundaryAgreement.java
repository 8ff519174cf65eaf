// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.bucket;

import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Retry;
import org.apache.rocketmq.mqtt.common.internal.host.SharedRequest;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.RouteCopy;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.Markers;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.log.CommitLogBookmarks;
import org.apache.rocketmq.mqtt.ds.broker.queue.Boundary;
import org.apache.rocketmq.mqtt.ds.broker.queue.BoundaryState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the gateways agree on the {@link Boundary} of one broker. One announces it in a bookmark. Each of the {@link
 * BucketReaders} then ends its sends and leaves the list, or loses its lease. Then any gateway stores markers, and replaces
 * the announcement by a log position behind the first of them. So a gateway that is listed, or that finds no marker, knows
 * that there is no boundary yet. An announcement is withdrawn if the broker takes no markers, and is repeated when it does.
 * Before all that, a gateway looks for {@link BoundaryRecords}, and takes over the boundary that they show. Thread-safe.
 */
final class BoundaryAgreement {

    static final String PREFIX = BucketUse.BOOKMARK + "/boundary/";

    private static final Logger LOG = LoggerFactory.getLogger(BoundaryAgreement.class);

    /** The value of the bookmark until it is a log position. */
    private static final long ANNOUNCED = 0;

    private static final Backoff RELOADS = new Backoff(20, 200);
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long EXPIRY_CHECK_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final Broker broker;
    private final Context context;
    private final BrokerCalls calls;
    private final BoundaryState state;
    private final String bookmark;
    private final String bookmarkOfBuckets;
    private final String bookmarkOfBudget; // exists once any gateway has had one
    private final String bookmarkOfWithdrawals; // counts them, which tells announcements apart
    private final String bookmarkOfName; // see Boundary.namedAfter; missing if that is the position
    private final BucketReaders listed;
    private final BoundaryRecords records;
    private final AtomicBoolean isWorking = new AtomicBoolean();
    private final Executor owner; // runs the checks
    private final SharedRequest<Void> checks = new SharedRequest<>(this::check);
    private final SharedRequest<Void> searches = new SharedRequest<>(this::search);

    /** Whether the broker has shown that it has no record of a boundary. */
    private volatile boolean isSearched;

    private volatile boolean hasLeft;
    private volatile long leftNanos;

    /** Whether any gateway is known to want a boundary. */
    private volatile boolean isExpected;

    /** The log generation at the start of the last load. A later one may have lost the markers. */
    private volatile long loadedGeneration = -1;

    private volatile long expiryCheckedNanos;

    /** See {@link Boundaries}. */
    record Context(
            Cluster cluster,
            Bookmarks bookmarks,
            String node,
            RouteCopy runs,
            BooleanSupplier mayAnnounce,
            BooleanSupplier isUpgraded,
            Scheduler scheduler) {}

    BoundaryAgreement(Broker broker, Context context) {
        this.broker = broker;
        this.context = context;
        this.calls = context.cluster.calls();
        this.state = broker.boundaryState();
        this.bookmark = PREFIX + broker.name();
        this.bookmarkOfBuckets = bookmark + "/buckets";
        this.bookmarkOfBudget = bookmark + "/budget";
        this.bookmarkOfWithdrawals = bookmark + "/withdrawals";
        this.bookmarkOfName = bookmark + "/name";
        this.records = new BoundaryRecords(broker, calls);
        this.isExpected = context.cluster.nameBudget() > 0;
        this.listed = new BucketReaders(context.bookmarks, bookmark, context.node, context.runs);
        this.owner = task -> context.scheduler.after(0, task);
        this.expiryCheckedNanos = broker.host().nanos() - EXPIRY_CHECK_NANOS;
    }

    boolean needsPolls() {
        return broker.mayGetBoundary()
                || records.isDue()
                || (broker.boundary() != null && !state.areEarlierMessagesDeleted());
    }

    /** Whether messages wait for the next poll. */
    boolean isUrgent() {
        return state.holdsSends() && broker.answers();
    }

    void learn(Map<String, Long> loaded) {
        long value = loaded.getOrDefault(bookmark, BucketUse.NONE);
        state.setFirstBudget(loaded.getOrDefault(bookmarkOfBudget, 0L));
        if (loaded.containsKey(bookmarkOfBudget) || loaded.containsKey(bookmarkOfBuckets)) {
            isExpected = true;
        }
        if (value <= ANNOUNCED) {
            state.setAnnounced(value == ANNOUNCED || hasLeft);
        } else if (broker.boundary() == null) {
            if (!broker.isOfLaterGeneration(value)) {
                broker.sawMessageAt(value); // new sessions start behind it
            }
            state.set(new Boundary(
                    value,
                    Math.toIntExact(Objects.requireNonNull(loaded.get(bookmarkOfBuckets))),
                    loaded.getOrDefault(bookmarkOfName, value)));
        }
    }

    /** Takes the next step with the answer to a poll that has just started. One poll runs at a time. */
    CompletionStage<?> follow(CompletionStage<Map<String, Long>> loading) {
        long generation = broker.logGeneration();
        return loading.thenCompose(loaded -> {
            if (!loaded.containsKey(bookmark)) {
                hasLeft = false;
            }
            learn(loaded);
            loadedGeneration = generation;
            Boundary boundary = broker.boundary();
            if (boundary != null) {
                if (records.isDue()) {
                    work(() -> records.store(boundary));
                } else {
                    checkExpiry();
                }
                return listed.leave(loaded).thenAccept(isEmpty -> {});
            }
            if (!isSearched && (broker.mayGetBoundary() || loaded.containsKey(bookmark))) {
                // The poll does not wait for the broker, because the other brokers share it.
                CompletionStage<Void> _ = adoptRecorded().whenComplete((done, fault) -> {
                    if (fault != null) {
                        LOG.debug("broker={} may have the record of a boundary: {}", broker, fault.toString());
                    }
                });
            }
            return loaded.containsKey(bookmark) ? onAnnounced(loaded) : onUnannounced(loaded);
        });
    }

    /** Completes when the broker has no record, or its boundary is known. Fails with RETRY. */
    private CompletionStage<Void> adoptRecorded() {
        return isSearched || broker.boundary() != null
                ? CompletableFuture.completedStage(null)
                : Stages.start(searches::send, owner);
    }

    private CompletionStage<Void> search() {
        long generation = broker.logGeneration();
        return Stages.invoke(records::find)
                .thenCompose(found -> {
                    isSearched = found.isEmpty();
                    return found.isEmpty()
                            ? CompletableFuture.<Void>completedStage(null)
                            : adopt(found.get(), generation);
                })
                .whenCompleteAsync((done, fault) -> {}, owner);
    }

    private CompletionStage<Void> adopt(Boundary found, long generation) {
        return context.bookmarks
                .load(bookmark)
                .thenCompose(loaded -> {
                    long before = loaded.getOrDefault(bookmark, BucketUse.NONE);
                    return before > ANNOUNCED
                            ? CompletableFuture.completedStage(null)
                            : store(found, before, generation);
                })
                .thenCompose(stored -> context.bookmarks.load(bookmark))
                .thenAccept(loaded -> {
                    learn(loaded);
                    if (broker.boundary() == null) {
                        throw new GatewayException(Category.RETRY, "the metadata has changed during the search");
                    }
                });
    }

    private CompletionStage<Void> store(Boundary found, long before, long generation) {
        // The check of a master can start a log generation before the boundary, which changes its position.
        if (!broker.answers() || broker.mayHaveOtherLog()) {
            throw new GatewayException(Category.RETRY, "its master is not known");
        }
        Map<String, Long> changes =
                new TreeMap<>(Map.of(bookmark, found.position(), bookmarkOfBuckets, (long) found.buckets()));
        if (found.namedAfter() != found.position()) {
            if (!context.isUpgraded.getAsBoolean()) { // release 2.2.0 would use other buckets
                LOG.warn("broker={} is not read: the boundary of its light queues is {}", broker, Feature.NOT_YET);
                throw new GatewayException(Category.RETRY, Feature.NOT_YET);
            }
            changes.put(bookmarkOfName, found.namedAfter());
        }
        return context.bookmarks
                .saveIf(
                        Map.of(bookmark, before, new CommitLogBookmarks(broker.name()).generationKey(), generation),
                        changes)
                .thenAccept(isFirst -> {
                    if (isFirst) {
                        LOG.info(
                                "broker={} position={} has a boundary that the metadata did not know: filters and clients share buckets",
                                broker,
                                found.position());
                    }
                });
    }

    private CompletionStage<Void> onUnannounced(Map<String, Long> loaded) {
        if (!broker.mayGetBoundary() || !isSearched) {
            return CompletableFuture.completedStage(null);
        }
        long budget = context.cluster.nameBudget();
        long due = context.cluster.wideBucketsDue(broker);
        long buckets = due > 0 ? due : loaded.getOrDefault(bookmarkOfBuckets, 0L); // of a withdrawn announcement
        if (buckets > 0 && context.mayAnnounce.getAsBoolean()) {
            // Messages would wait for ever at a broker that refuses markers.
            work(() -> calls.markers()
                    .storeAndRead(broker)
                    .thenCompose(works -> context.bookmarks.saveIf(
                            Map.of(bookmark, BucketUse.NONE),
                            Map.of(bookmark, ANNOUNCED, bookmarkOfBuckets, buckets))));
        }
        CompletionStage<?> recorded = budget == 0 || loaded.containsKey(bookmarkOfBudget)
                ? CompletableFuture.completedStage(null)
                : context.bookmarks.saveIf(Map.of(), Map.of(bookmarkOfBudget, budget));
        return listed.enter(loaded).thenCombine(recorded, (entered, saved) -> null);
    }

    private CompletionStage<Void> onAnnounced(Map<String, Long> loaded) {
        if (!hasLeft && state.hasOpenSends()) {
            return CompletableFuture.completedStage(null);
        }
        long now = broker.host().nanos();
        if (!hasLeft) {
            leftNanos = now;
            hasLeft = true;
        }
        long withdrawals = loaded.getOrDefault(bookmarkOfWithdrawals, BucketUse.NONE);
        // The patience is for other gateways, which may still reach the broker.
        if (!broker.takesMessages() && now - leftNanos >= PATIENCE_NANOS) {
            return withdraw(withdrawals, "it takes no messages");
        }
        return listed.leave(loaded).thenAccept(isEmpty -> {
            if (isEmpty) {
                work(() -> adoptRecorded()
                        .thenCompose(searched -> choosePosition())
                        .handle((position, fault) -> fault == null
                                ? store(position, withdrawals)
                                : withdraw(withdrawals, GatewayException.plainText(fault)))
                        .thenCompose(saved -> saved));
            }
        });
    }

    /** Otherwise nothing could be read from the broker or its slaves until it stores markers again. */
    private CompletionStage<Void> withdraw(long withdrawals, String reason) {
        return context.bookmarks
                .saveIf(
                        Map.of(bookmark, ANNOUNCED, bookmarkOfWithdrawals, withdrawals),
                        Map.of(bookmark, BucketUse.NONE, bookmarkOfWithdrawals, Math.max(0, withdrawals) + 1))
                .thenAccept(isFirst -> {
                    if (isFirst) {
                        LOG.info("broker={} gets its boundary later: {}", broker, reason);
                    }
                });
    }

    /**
     * The position is that of the second marker, so it is behind each message that was stored while the first could not be
     * read. The third shows that all queues have the messages before it.
     */
    private CompletionStage<Long> choosePosition() {
        Markers markers = calls.boundaryMarkers();
        long generation = broker.logGeneration();
        String master = broker.address();
        return markers.storeAndRead(broker)
                .thenCompose(first -> markers.storeAndRead(broker))
                .thenCompose(second -> markers.storeAndRead(broker).thenApply(third -> broker.positionOf(second)))
                .thenCompose(position -> calls.messageAt(broker, position, Boundary.MARKERS)
                        .thenApply(found -> {
                            if (found.filter(marker -> marker.getTopic().equals(Boundary.MARKERS))
                                            .isEmpty()
                                    || !broker.answers()
                                    || !broker.address().equals(master)
                                    || broker.logGeneration() != generation) {
                                throw new GatewayException(
                                        Category.RETRY, broker + ": the markers may be in a former log");
                            }
                            return position;
                        }));
    }

    /** A later log generation may have lost the markers, so that gateways have counted entries behind the position. */
    private CompletionStage<Void> store(long position, long withdrawals) {
        Map<String, Long> expected = Map.of(
                bookmark,
                ANNOUNCED,
                bookmarkOfWithdrawals,
                withdrawals,
                new CommitLogBookmarks(broker.name()).generationKey(),
                broker.generationOf(position));
        return context.bookmarks.saveIf(expected, Map.of(bookmark, position)).thenCompose(isFirst -> {
            if (isFirst) {
                LOG.info(
                        "broker={} position={} has used half of its budget of names: filters and clients share buckets from now on",
                        broker,
                        position);
            }
            return reload();
        });
    }

    /** When the messages before the boundary are deleted, not even the queries of operators ask for other queues. */
    private void checkExpiry() {
        Boundary boundary = Objects.requireNonNull(broker.boundary());
        long now = broker.host().nanos();
        if (!state.areEarlierMessagesDeleted() && now - expiryCheckedNanos >= EXPIRY_CHECK_NANOS) {
            expiryCheckedNanos = now;
            work(() -> calls.admin().logStart(broker).thenAccept(start -> {
                if (start >= boundary.position()) {
                    state.onEarlierMessagesDeleted();
                }
            }));
        }
    }

    /** A later poll repeats a step that fails or is left out. */
    private void work(Supplier<CompletionStage<?>> step) {
        if (broker.takesMessages() && !isWorking.getAndSet(true)) {
            CompletionStage<?> _ = CompletableFuture.completedStage(null)
                    .thenCompose(now -> step.get())
                    .whenComplete((done, fault) -> {
                        if (fault != null) {
                            LOG.debug("broker={} a step of its boundary failed: {}", broker, fault.toString());
                        }
                        isWorking.set(false);
                    });
        }
    }

    /**
     * Completes when this gateway knows the boundary, or that any boundary will be behind the messages that the broker has
     * stored until now. Costs a request only while the gateway is not listed. Fails with RETRY.
     */
    CompletionStage<Void> confirm() {
        return listed.isListed() && !hasLeft
                ? CompletableFuture.completedStage(null)
                : Stages.start(checks::send, owner);
    }

    private CompletionStage<Void> check() {
        return Stages.invoke(this::confirmNoMarkers)
                .thenCompose(isCertain -> isCertain ? CompletableFuture.<Void>completedStage(null) : awaitDecision())
                .exceptionally(fault -> {
                    throw new GatewayException(
                            Category.RETRY,
                            broker + " may have a boundary of its light queues: " + GatewayException.plainText(fault));
                })
                .whenCompleteAsync((done, fault) -> {}, owner);
    }

    /** In a cluster without a budget, only a marker makes messages depend on the metadata. */
    private CompletionStage<Boolean> confirmNoMarkers() {
        if (!broker.answers()) {
            return CompletableFuture.completedStage(!isExpected);
        }
        return calls.endAtMaster(QueueAddress.ofLightQueue(broker, Boundary.MARKERS))
                .handle((end, fault) -> {
                    if (fault != null) {
                        LOG.debug("broker={} does not show whether it has markers: {}", broker, fault.toString());
                        return !isExpected;
                    }
                    if (end > 0) {
                        isExpected = true;
                        state.setAnnounced(true);
                    }
                    return end == 0 && (!isExpected || broker.logGeneration() == loadedGeneration);
                });
    }

    private CompletionStage<Void> awaitDecision() {
        return new Retry(RELOADS, context.scheduler::after)
                .until(broker.host().nanos() + PATIENCE_NANOS, broker.host()::nanos)
                .run(failures -> adoptRecorded().thenCompose(searched -> reload()));
    }

    /** Fails with RETRY while the boundary is only announced. */
    private CompletionStage<Void> reload() {
        long generation = broker.logGeneration();
        return broker.boundary() != null
                ? CompletableFuture.completedStage(null)
                : context.bookmarks.load(bookmark).thenAccept(loaded -> {
                    learn(loaded);
                    loadedGeneration = generation;
                    if (loaded.containsKey(bookmark) && broker.boundary() == null) {
                        throw new GatewayException(Category.RETRY, "the gateways are just choosing it");
                    }
                });
    }
}
