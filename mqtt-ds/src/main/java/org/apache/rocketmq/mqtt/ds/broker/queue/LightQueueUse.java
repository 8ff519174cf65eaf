// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.queue;

import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.ds.internal.LightQueueBudget;
import org.jspecify.annotations.Nullable;

/** What one broker has told about its light queues. Any thread; one count is asked for at a time. */
public final class LightQueueUse {

    /** A refusal counts so long if no count confirms or refutes it. */
    private static final long REFUSAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Null until the broker has told its settings. */
    private volatile @Nullable LightQueueBudget budget;

    private volatile @Nullable Long correction;
    private volatile @Nullable Long refusedAtNanos;

    private final Host host;

    public LightQueueUse(Host host) {
        this.host = host;
    }

    public @Nullable LightQueueBudget budget() {
        return budget;
    }

    public void setBudget(@Nullable LightQueueBudget told) {
        budget = told;
    }

    /** Its queues that are no buckets, less {@link LightQueueCensus#own}; null until it was asked for its count. */
    public @Nullable Long correction() {
        return correction;
    }

    /**
     * The broker has told how many light queues it has.
     *
     * @param own the census when it was asked, as {@code shared} is
     * @param isSettled false while queues of the census may still be on their way to the broker
     */
    public void counted(long count, long own, long shared, boolean isSettled) {
        long notShared = Math.max(count - shared, Math.min(count, own)); // other brokers may have the buckets
        Long before = correction;
        correction = isSettled || before == null ? notShared - own : Math.max(before, notShared - own);
    }

    /** The broker does not tell its count, so the census applies. */
    public void notCounted() {
        correction = 0L;
    }

    /** The broker has refused a new light queue because of its quota, or would do so. */
    public void reachedQuota(long nowNanos) {
        refusedAtNanos = nowNanos;
    }

    public void fellBelowQuota() {
        refusedAtNanos = null;
    }

    /** Whether the broker refuses messages that need a new light queue. */
    public boolean refusesNewQueues() {
        Long since = refusedAtNanos;
        return since != null && host.nanos() - since < REFUSAL_NANOS;
    }

    public boolean hasReachedQuota() {
        LightQueueBudget known = budget;
        return refusesNewQueues() || (known != null && known.isExceeded());
    }
}
