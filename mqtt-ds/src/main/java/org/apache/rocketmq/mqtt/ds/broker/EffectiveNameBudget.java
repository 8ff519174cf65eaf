// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.ds.internal.NameBudget;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether the {@link NameBudget} applies. A key that the operator has set always does, and so does the default in
 * a new installation. An existing installation gets the default only while its brokers are far from a boundary, because
 * an upgrade must not cause what cannot be undone. A bookmark keeps that decision for all gateways. Thread-safe.
 */
final class EffectiveNameBudget {

    static final String BOOKMARK = "buckets/default-budget";

    /**
     * Gateways without a budget do not count the names that subscribers only ask for. So the count is too low after an
     * upgrade, until the devices have connected again.
     */
    static final long COUNTING_NANOS = TimeUnit.DAYS.toNanos(1);

    private static final Logger LOG = LoggerFactory.getLogger(EffectiveNameBudget.class);

    private final NameBudget setting;
    private final Bookmarks bookmarks;
    private final BooleanSupplier allCount;
    private final LongSupplier nanoClock;

    private volatile boolean applies;
    private volatile @Nullable Long countingSinceNanos;

    /** The brokers, as far as the default is a risk for them. */
    enum Risk {
        /** No broker can get a boundary. */
        NONE,
        /** Each broker that can is far from it, if the count is complete. */
        LOW,
        HIGH
    }

    /** @param allCount whether all gateways count names, and none will go back to a release that does not */
    EffectiveNameBudget(NameBudget setting, Bookmarks bookmarks, BooleanSupplier allCount, LongSupplier nanoClock) {
        this.setting = setting;
        this.bookmarks = bookmarks;
        this.allCount = allCount;
        this.nanoClock = nanoClock;
        this.applies = !setting.isDefault();
    }

    /** The budget that applies now or later; 0 for none. */
    int wanted() {
        return setting.names();
    }

    /** The budget that applies now; 0 for none. */
    int names() {
        return applies ? setting.names() : 0;
    }

    boolean isHeldBack() {
        return !applies;
    }

    /** Must complete before the gateway stores anything about a broker, which ends {@code isNewInstallation}. */
    CompletionStage<Void> start(boolean isNewInstallation) {
        return applies ? CompletableFuture.completedStage(null) : isNewInstallation ? record() : load();
    }

    /** To be called regularly while the budget {@link #isHeldBack}. The next call repeats a request that fails. */
    void poll(Risk risk) {
        CompletionStage<Void> _ = Stages.invoke(() -> isSafe(risk) ? record() : load())
                .whenComplete((done, fault) -> {
                    if (fault != null) {
                        LOG.debug(
                                "it is not known whether the default of {} applies: {}",
                                NameBudget.KEY,
                                fault.toString());
                    }
                });
    }

    private boolean isSafe(Risk risk) {
        if (!allCount.getAsBoolean()) {
            countingSinceNanos = null;
            return false;
        }
        long now = nanoClock.getAsLong();
        Long since = countingSinceNanos;
        if (since == null) {
            countingSinceNanos = now;
        }
        return risk == Risk.NONE || (risk == Risk.LOW && since != null && now - since >= COUNTING_NANOS);
    }

    private CompletionStage<Void> record() {
        return bookmarks
                .saveIf(Map.of(), Map.of(BOOKMARK, (long) setting.names()))
                .thenRun(() -> applies = true);
    }

    private CompletionStage<Void> load() {
        return bookmarks.load(BOOKMARK).thenAccept(loaded -> {
            if (loaded.containsKey(BOOKMARK)) {
                applies = true;
            }
        });
    }
}
