// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.bucket;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler.RepeatingTask;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks each broker whether it has buckets with entries, which new or restored metadata does not know. Readers that skipped
 * them would miss messages, and their offsets would change when the use of buckets begins. So gateways read the buckets
 * while a broker is not searched. A bookmark keeps the result until the next restore. Thread-safe.
 */
public final class BucketSearch implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(BucketSearch.class);

    /** Followed by the name of a broker. The value is the {@link Cluster#restore} in which it had no buckets. */
    private static final String PREFIX = "buckets/searched/";

    private static final int PER_STEP = 256;
    private static final long RETRY_MILLIS = 1_000;

    private final Cluster cluster;
    private final BucketUse buckets;
    private final Bookmarks bookmarks;
    private final String ownTopic;
    private final Scheduler scheduler;
    private final Set<Broker> searched = ConcurrentHashMap.newKeySet();
    private final Set<Broker> searching = ConcurrentHashMap.newKeySet();
    private volatile @Nullable RepeatingTask retries;

    /** @param ownTopic one that gateways create at each broker before their first message */
    public BucketSearch(Cluster cluster, BucketUse buckets, Bookmarks bookmarks, String ownTopic, Scheduler scheduler) {
        this.cluster = cluster;
        this.buckets = buckets;
        this.bookmarks = bookmarks;
        this.ownTopic = ownTopic;
        this.scheduler = scheduler;
    }

    /** Completes after the first attempt at each broker that answers. The caller creates its topics only then. Never fails. */
    public CompletionStage<Void> start() {
        buckets.doubtWhile(this::isIncomplete);
        retries = scheduler.every(RETRY_MILLIS, () -> {
            var _ = searchAll();
        });
        return searchAll();
    }

    private boolean isIncomplete() {
        for (Broker broker : cluster.allBrokers()) { // not a stream: this runs for each read
            if (broker.isListed() && !searched.contains(broker)) {
                return true;
            }
        }
        return false;
    }

    private CompletionStage<Void> searchAll() {
        List<CompletionStage<Void>> attempts = new ArrayList<>();
        for (Broker broker : cluster.brokers()) {
            if (!buckets.hasBegun() && !searched.contains(broker) && searching.add(broker)) {
                attempts.add(Stages.invoke(() -> search(broker)).handle((done, fault) -> {
                    if (fault != null) {
                        LOG.debug("broker={} may have buckets: {}", broker, fault.toString());
                    }
                    searching.remove(broker);
                    return null;
                }));
            }
        }
        return Stages.all(attempts);
    }

    private CompletionStage<Void> search(Broker broker) {
        String bookmark = PREFIX + broker.name();
        return bookmarks.load(bookmark).thenCompose(loaded -> {
            if (loaded.getOrDefault(bookmark, BucketUse.NONE) == cluster.restore()) {
                searched.add(broker);
                return CompletableFuture.completedStage(null);
            }
            if (!broker.answers() || broker.progress() == null) { // a slave may lack entries
                return CompletableFuture.completedStage(null);
            }
            return isNew(broker)
                    .thenCompose(isNew -> isNew ? CompletableFuture.completedStage(false) : hasEntries(broker, 0))
                    .thenCompose(isUsed -> isUsed ? adopt(broker) : record(broker, bookmark));
        });
    }

    /** Saves thousands of requests at the first start of a site. */
    private CompletionStage<Boolean> isNew(Broker broker) {
        boolean isEmpty = broker.logOffsetOf(broker.mark()) == 0;
        return isEmpty || cluster.restore() > 0
                ? CompletableFuture.completedStage(isEmpty)
                : cluster.routes()
                        .queues(ownTopic)
                        .thenApply(route ->
                                route.map(queues -> queues.usedAt(broker, 0)).isEmpty());
    }

    private CompletionStage<Boolean> hasEntries(Broker broker, int from) {
        if (from >= LmqNames.BUCKETS) {
            return CompletableFuture.completedStage(false);
        }
        List<CompletionStage<Long>> ends = IntStream.range(from, Math.min(from + PER_STEP, LmqNames.BUCKETS))
                .mapToObj(number -> QueueAddress.ofLightQueue(broker, LmqNames.bucketAt(number)))
                .map(cluster.calls()::endIfExists)
                .toList();
        return Stages.results(ends)
                .thenCompose(found -> found.stream().anyMatch(end -> end > 0)
                        ? CompletableFuture.completedStage(true)
                        : hasEntries(broker, from + PER_STEP));
    }

    /** The broker stays in doubt, which no longer matters once the use has begun. */
    private CompletionStage<Void> adopt(Broker broker) {
        LOG.info("broker={} has buckets that the metadata does not know: gateways read them from now on", broker);
        cluster.onBucketsFound(broker);
        buckets.begin();
        return CompletableFuture.completedStage(null);
    }

    private CompletionStage<Void> record(Broker broker, String bookmark) {
        return bookmarks.saveIf(Map.of(), Map.of(bookmark, cluster.restore())).thenRun(() -> searched.add(broker));
    }

    @Override
    public void close() {
        RepeatingTask task = retries;
        if (task != null) {
            task.stop();
        }
    }
}
