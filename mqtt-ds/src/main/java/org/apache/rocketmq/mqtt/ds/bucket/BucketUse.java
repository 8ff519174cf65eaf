// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.bucket;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.RouteCopy;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler.RepeatingTask;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the gateways agree on when they begin to use buckets, so that until then a read costs no second request.
 *
 * <p>A sender sets a bookmark, and writes to buckets when each of the {@link BucketReaders} has seen it or lost its lease. A
 * reader in doubt reads the buckets too, which is always correct. The use never ends, because buckets keep their messages.
 * Thread-safe.
 */
public final class BucketUse implements AutoCloseable {

    static final String BOOKMARK = "buckets/use";
    private static final Logger LOG = LoggerFactory.getLogger(BucketUse.class);
    private static final long POLL_MILLIS = 1_000;
    private static final long URGENT_POLL_MILLIS = 100;
    // Values of the bookmark.
    static final long NONE = -1;
    private static final long ANNOUNCED = 1;
    private static final long KNOWN_TO_ALL = 2;

    private final Bookmarks bookmarks;
    private final BucketReaders readers;
    private final Scheduler scheduler;
    private final AtomicBoolean isAsking = new AtomicBoolean();
    private final AtomicBoolean isAnnouncing = new AtomicBoolean();
    private final AtomicBoolean isPollPlanned = new AtomicBoolean();
    private volatile BooleanSupplier isNeeded = () -> false;
    private volatile BooleanSupplier mayBeUsedEarlier = () -> false;
    private volatile boolean hasBegun;
    private volatile boolean mayWrite;
    private volatile @Nullable RepeatingTask polling;
    private final @Nullable Follower follower;
    private volatile boolean closed;

    /** Another agreement between gateways. Its bookmarks have the same prefix, so one poll loads both. */
    public interface Follower {

        /** A request has named a queue at a broker that will remember it. */
        void onAsked(String queue);

        boolean needsPolls();

        /** Gets a poll that has just started. The result tells whether the next one is urgent. */
        CompletionStage<Boolean> follow(CompletionStage<Map<String, Long>> loading);
    }

    public BucketUse(
            Bookmarks bookmarks, String node, RouteCopy runs, @Nullable Follower follower, Scheduler scheduler) {
        this.bookmarks = bookmarks;
        this.follower = follower;
        this.readers = new BucketReaders(bookmarks, BOOKMARK, node, runs);
        this.scheduler = scheduler;
    }

    void onAsked(String queue) {
        if (follower != null) {
            follower.onAsked(queue);
        }
    }

    public void start() {
        poll();
        polling = scheduler.every(POLL_MILLIS, this::poll);
    }

    /** Begins without a message, so that the first one waits neither for other gateways nor for the metadata. */
    public void beginWhen(BooleanSupplier isRoomScarce) {
        isNeeded = isRoomScarce;
        poll();
    }

    /** See {@link BucketSearch}. */
    void doubtWhile(BooleanSupplier isUnsearched) {
        mayBeUsedEarlier = isUnsearched;
    }

    /** Whether it is certain that no gateway has written to a bucket until now. */
    public boolean isUnused() {
        return readers.isListed() && !hasBegun && !mayBeUsedEarlier.getAsBoolean();
    }

    /** Whether a gateway is known to use buckets, or to be about to. */
    public boolean hasBegun() {
        return hasBegun;
    }

    boolean mayWrite() {
        return mayWrite;
    }

    /** Asks the metadata. */
    public void poll() {
        if (closed || (mayWrite && (follower == null || !follower.needsPolls())) || isAsking.getAndSet(true)) {
            return;
        }
        if (!mayWrite && isNeeded.getAsBoolean()) {
            begin();
        }
        CompletionStage<Map<String, Long>> loading = Stages.invoke(() -> bookmarks.load(BOOKMARK));
        CompletionStage<Boolean> followed =
                follower == null ? CompletableFuture.completedStage(false) : follower.follow(loading);
        loading.thenCompose(loaded -> loaded.containsKey(BOOKMARK)
                        ? onUsed(loaded)
                        : readers.enter(loaded).<Void>thenApply(done -> null))
                .thenCombine(followed, (done, isUrgent) -> isUrgent)
                .whenComplete((isUrgent, fault) -> {
                    if (fault != null) {
                        LOG.debug("the use of buckets is not known: {}", fault.toString());
                    }
                    isAsking.set(false);
                    if (fault == null && isUrgent && !isPollPlanned.getAndSet(true)) {
                        scheduler.after(URGENT_POLL_MILLIS, () -> {
                            isPollPlanned.set(false);
                            poll();
                        });
                    }
                });
    }

    private CompletionStage<Void> onUsed(Map<String, Long> loaded) {
        hasBegun = true;
        if (loaded.getOrDefault(BOOKMARK, NONE) == KNOWN_TO_ALL) {
            mayWrite = true;
        }
        return readers.leave(loaded).thenAccept(allRead -> {
            if (allRead && !mayWrite) {
                onKnownToAll();
            }
        });
    }

    /** Makes {@link #mayWrite} true when all readers have seen the bookmark. */
    void begin() {
        if (!isAnnouncing.getAndSet(true)) {
            change(NONE, ANNOUNCED).whenComplete((isFirst, fault) -> {
                if (fault == null) {
                    hasBegun = true;
                    scheduler.after(URGENT_POLL_MILLIS, this::poll);
                } else {
                    LOG.warn("messages wait: the use of buckets cannot be stored: {}", fault.toString());
                    scheduler.after(POLL_MILLIS, () -> isAnnouncing.set(false));
                }
            });
        }
    }

    private void onKnownToAll() {
        mayWrite = true;
        LOG.info("brokers have little room for light queues: quiet filters and clients share buckets from now on");
        change(ANNOUNCED, KNOWN_TO_ALL).whenComplete((isFirst, fault) -> {
            if (fault != null) {
                LOG.debug("other gateways will wait before they use buckets: {}", fault.toString());
            }
        });
    }

    private CompletionStage<Boolean> change(long from, long to) {
        return Stages.invoke(() -> bookmarks.saveIf(Map.of(BOOKMARK, from), Map.of(BOOKMARK, to)));
    }

    @Override
    public void close() {
        closed = true;
        RepeatingTask task = polling;
        if (task != null) {
            task.stop();
        }
    }
}
