// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.jspecify.annotations.Nullable;

/**
 * Decides which subscribed queues a {@link MissedMessageSweep} checks at which brokers. Without a reason to think that a
 * notice was lost, these are at most {@value #SAMPLE}, so that idle devices cost nothing. Owned by the scheduler's
 * thread.
 */
final class SweepPlan {

    static final int SAMPLE = 100;

    /** The embedded broker counts from 0 again in an empty queue that was not used for a week: see ADR 026. */
    static final long RENEWAL_NANOS = TimeUnit.DAYS.toNanos(1);

    private final Collection<SubscribedQueue> queues;

    /** Notices are dropped if they name a broker that this gateway does not know yet. */
    private final Set<Broker> seen = new HashSet<>();

    /** Brokers at which all queues must be checked. */
    private final Set<Broker> suspect = new HashSet<>();

    /** The end of each log when the present round of samples began. */
    private final Map<Broker, Long> sampledUpTo = new HashMap<>();

    private Iterator<SubscribedQueue> unsampled = Collections.emptyIterator();
    private List<Broker> sampledBrokers = List.of();

    /** The subscriptions from this time on must be checked. */
    private @Nullable Long sinceNanos;

    private volatile @Nullable Long leftOutAtNanos;
    private @Nullable Long renewedAtNanos;

    /** @param isSample nothing suggests that the queue has messages without a notice */
    record Check(SubscribedQueue queue, Broker broker, boolean isSample) {}

    /** @param queues a view that follows the subscriptions */
    SweepPlan(Collection<SubscribedQueue> queues) {
        this.queues = queues;
    }

    /** The brokers that are known before the first subscription. */
    void startWith(Collection<Broker> brokers) {
        seen.addAll(brokers);
    }

    void checkAllAt(Collection<Broker> brokers) {
        suspect.addAll(brokers);
    }

    /** Any thread. */
    void onFeedLeftOut(long nowNanos) {
        leftOutAtNanos = nowNanos;
    }

    /** Its messages for the subscriptions that it knew are in the feeds, unless it had to leave these out. */
    void onGatewayEnd(long linkedAtNanos, Collection<Broker> brokers) {
        if (leftOutAtNanos != null && linkedAtNanos - leftOutAtNanos < RecentArrivals.AGE_NANOS) {
            checkAllAt(brokers);
        } else {
            checkSince(linkedAtNanos);
            // Its last message may have been the first without a feed.
            checkAllAt(brokers.stream().filter(Broker::hasReachedQuota).toList());
        }
    }

    /** Another gateway may not have known the subscriptions from shortly before a time on. */
    void checkSince(long nanos) {
        if (sinceNanos == null || nanos - RecentArrivals.AGE_NANOS - sinceNanos < 0) {
            sinceNanos = nanos - RecentArrivals.AGE_NANOS;
        }
    }

    /** All queues at the suspect brokers, and the new subscriptions at the others. A broker that cannot be asked stays suspect. */
    List<Check> takeUrgent(Collection<Broker> brokers) {
        suspect.retainAll(brokers);
        List<Check> checks = new ArrayList<>();
        Long since = sinceNanos;
        List<SubscribedQueue> recent = since == null
                ? List.of()
                : queues.stream()
                        .filter(queue -> queue.checks.hasSubscriberSince(since))
                        .toList();
        for (Broker broker : brokers) {
            if (broker.isKnown()) {
                (suspect.remove(broker) ? queues : recent)
                        .forEach(queue -> checks.add(new Check(queue, broker, false)));
            } else if (since != null) {
                suspect.add(broker);
            }
        }
        sinceNanos = null;
        return checks;
    }

    /** The checks of one interval. */
    List<Check> takeRegular(Collection<Broker> brokers, long nowNanos) {
        if (renewedAtNanos == null) {
            renewedAtNanos = nowNanos;
        } else if (nowNanos - renewedAtNanos >= RENEWAL_NANOS) {
            renewedAtNanos = nowNanos;
            queues.forEach(queue -> queue.renewOffsets(nowNanos));
        }
        brokers.stream().filter(seen::add).forEach(suspect::add);
        List<Check> checks = takeUrgent(brokers);
        List<Broker> known = brokers.stream().filter(Broker::isKnown).toList();
        for (SubscribedQueue queue : queues) {
            if (queue.checks.take(nowNanos)) {
                known.forEach(broker -> checks.add(new Check(queue, broker, false)));
            }
        }
        checks.addAll(takeSample(known));
        return checks;
    }

    private List<Check> takeSample(List<Broker> brokers) {
        if (!unsampled.hasNext()) {
            sampledBrokers = brokers.stream().filter(this::sampleGrowth).toList();
            unsampled = sampledBrokers.isEmpty() ? Collections.emptyIterator() : queues.iterator();
        }
        List<Check> checks = new ArrayList<>();
        while (checks.size() < SAMPLE && unsampled.hasNext()) {
            SubscribedQueue queue = unsampled.next();
            for (Broker broker : sampledBrokers) {
                SharedQueueReader reader = queue.readers().get(broker);
                if (reader != null && reader.isBusy()) {
                    sampledUpTo.remove(broker); // the next round checks the queue, also if nothing more is stored
                } else if (reader != null || !LmqNames.isOfClient(queue.name().value())) {
                    // Most clients never get a direct message, and a broker with RocksDB remembers each question.
                    checks.add(new Check(queue, broker, true));
                }
            }
        }
        return checks;
    }

    private boolean sampleGrowth(Broker broker) {
        long end = broker.mark();
        Long before = sampledUpTo.put(broker, end);
        return before == null || before != end;
    }

    void failed(Check check, long nowNanos) {
        if (check.isSample) {
            sampledUpTo.remove(check.broker);
        } else {
            check.queue.checks.add(1, nowNanos);
        }
    }
}
