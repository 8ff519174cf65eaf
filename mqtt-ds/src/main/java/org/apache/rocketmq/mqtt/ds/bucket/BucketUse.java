// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.bucket;

import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.common.internal.Stages;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler.RepeatingTask;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the gateways agree on when they begin to use buckets, so that until then a read costs no second request.
 *
 * <p>A sender sets a bookmark, and waits before it writes to a bucket. A reader that has not found the bookmark relies on
 * that for a shorter time, counted from its question. A reader in doubt reads the buckets too, which is always correct.
 * The use never ends, because buckets keep their messages. Thread-safe.
 */
public final class BucketUse implements AutoCloseable {

    static final String BOOKMARK = "buckets/use";
    static final long TRUSTED_MILLIS = 2_500;

    private static final Logger LOG = LoggerFactory.getLogger(BucketUse.class);
    private static final long POLL_MILLIS = 1_000;
    private static final long WAIT_MILLIS = 3_000;

    // Values of the bookmark.
    private static final long NONE = -1;
    private static final long ANNOUNCED = 1;
    private static final long KNOWN_TO_ALL = 2;

    private final Bookmarks bookmarks;
    private final BooleanSupplier allRead;
    private final Scheduler scheduler;
    private final LongSupplier nanoClock;
    private final AtomicBoolean isAsking = new AtomicBoolean();
    private final AtomicBoolean isAnnouncing = new AtomicBoolean();
    private volatile long unusedUntilNanos;
    private volatile boolean hasBegun;
    private volatile boolean mayWrite;
    private volatile @Nullable RepeatingTask polling;

    /** @param allRead whether all gateways can read buckets */
    public BucketUse(Bookmarks bookmarks, BooleanSupplier allRead, Scheduler scheduler, LongSupplier nanoClock) {
        this.bookmarks = bookmarks;
        this.allRead = allRead;
        this.scheduler = scheduler;
        this.nanoClock = nanoClock;
        this.unusedUntilNanos = nanoClock.getAsLong();
    }

    public void start() {
        poll();
        polling = scheduler.every(POLL_MILLIS, this::poll);
    }

    /** Whether it is certain that no gateway has written to a bucket until now. */
    public boolean isUnused() {
        return unusedUntilNanos - nanoClock.getAsLong() > 0 && !hasBegun;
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
        if (mayWrite || isAsking.getAndSet(true)) {
            return;
        }
        long asked = nanoClock.getAsLong();
        CompletionStage<Map<String, Long>> loading = Stages.start(() -> bookmarks.load(BOOKMARK), Runnable::run);
        loading.whenComplete((loaded, fault) -> {
            if (fault != null) {
                LOG.debug("buckets are read, since their use is not known: {}", fault.toString());
            } else if (loaded.containsKey(BOOKMARK)) {
                hasBegun = true;
                if (loaded.get(BOOKMARK) == KNOWN_TO_ALL) {
                    mayWrite = true;
                }
            } else {
                unusedUntilNanos = asked + TimeUnit.MILLISECONDS.toNanos(TRUSTED_MILLIS);
            }
            isAsking.set(false);
        });
    }

    /** Makes {@link #mayWrite} true after a few seconds. Returns false if a gateway cannot read buckets. */
    boolean begin() {
        if (!allRead.getAsBoolean()) {
            return false;
        }
        if (!isAnnouncing.getAndSet(true)) {
            change(NONE, ANNOUNCED).whenComplete((isFirst, fault) -> {
                if (fault == null) {
                    hasBegun = true;
                    scheduler.after(WAIT_MILLIS, this::onKnownToAll);
                } else {
                    LOG.warn("messages wait: the use of buckets cannot be stored: {}", fault.toString());
                    scheduler.after(POLL_MILLIS, () -> isAnnouncing.set(false));
                }
            });
        }
        return true;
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
        return Stages.start(() -> bookmarks.saveIf(Map.of(BOOKMARK, from), Map.of(BOOKMARK, to)), Runnable::run);
    }

    @Override
    public void close() {
        RepeatingTask task = polling;
        if (task != null) {
            task.stop();
        }
    }
}
