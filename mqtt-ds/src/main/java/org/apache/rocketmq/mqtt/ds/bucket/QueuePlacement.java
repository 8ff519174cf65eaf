// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.bucket;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.queue.Boundary;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.mqtt.ds.internal.LightQueueRoom;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides for each light queue of a message whether its entry goes to the queue itself or to its bucket. Readers merge
 * the two, so each gateway decides alone, and may decide otherwise for the next message.
 *
 * <p>At a broker with a {@link Boundary}, all entries go to wide buckets.
 *
 * <p>No bucket is created for a queue that exists: a broker that was filled without buckets may have no room for both.
 * Thread-safe.
 */
public final class QueuePlacement {

    private static final Logger LOG = LoggerFactory.getLogger(QueuePlacement.class);
    private static final int MOST_OWN = 100_000;

    /** A quarter of the reserve for busy filters, if each of these entries creates a queue. */
    static final int ENTRIES_BEFORE_WAIT = 500;

    private final Supplier<LightQueueRoom> room;
    private final Consumer<String> onUse;
    private final BucketUse buckets;
    private final Function<QueueAddress, CompletionStage<Boolean>> exists;
    private final LongSupplier nanoClock;
    private final Meters.Counter entries;
    private final BusyQueues busy = new BusyQueues();
    private final BucketFeeds bucketFeeds = new BucketFeeds();

    /** None at first: a broker whose room is scarce from the start may have used its reserve. */
    private final AtomicLong entriesBeforeWait = new AtomicLong();

    /** Queues that get their entries themselves. Their broker has them, or may create them. */
    private final Set<QueueAddress> ownQueues = ConcurrentHashMap.newKeySet();

    /** Buckets that were needed for a queue that does not exist. Only these are used. */
    private final Set<QueueAddress> allowedBuckets = ConcurrentHashMap.newKeySet();

    /**
     * @param onUse learns of each queue or bucket that a broker may now create
     * @param exists asks a broker for a queue without creating it
     */
    public QueuePlacement(
            Supplier<LightQueueRoom> room,
            Consumer<String> onUse,
            BucketUse buckets,
            Function<QueueAddress, CompletionStage<Boolean>> exists,
            LongSupplier nanoClock,
            Meters meters) {
        this.room = room;
        this.onUse = onUse;
        this.buckets = buckets;
        this.exists = exists;
        this.nanoClock = nanoClock;
        this.entries = meters.counter("mqtt_store_bucket_entries");
    }

    /**
     * Begins the agreement on buckets if the room is scarce. Returns whether messages with light queues must wait until
     * all gateways read buckets. At a low rate, they use the reserve and do not wait.
     */
    public boolean beginBucketsIfDue(Broker broker) {
        return broker.boundaryState().holdsSends() || (broker.boundary() == null && beginBucketsIfDue());
    }

    boolean beginBucketsIfDue() {
        LightQueueRoom now = room.get();
        if (now == LightQueueRoom.AMPLE || buckets.mayWrite()) {
            return false;
        }
        buckets.begin();
        return now == LightQueueRoom.NONE || entriesBeforeWait.get() <= 0;
    }

    /** Whether a message needs no {@link #prepare}. */
    public boolean isPrepared(Broker broker, Map<String, String> properties) {
        return undecided(broker, properties).isEmpty();
    }

    /** Asks the broker whether it has the queues whose buckets are not yet in use. Fails only with RETRY. */
    public CompletionStage<Void> prepare(Broker broker, Map<String, String> properties) {
        return Stages.all(
                        undecided(broker, properties).stream().map(this::decide).toList())
                .exceptionally(fault -> {
                    throw new GatewayException(Category.RETRY, broker + ": " + GatewayException.plainText(fault));
                });
    }

    private List<QueueAddress> undecided(Broker broker, Map<String, String> properties) {
        String named = buckets.mayWrite() && broker.boundary() == null ? unplaced(properties) : null;
        if (named == null || room.get() == LightQueueRoom.AMPLE) {
            return List.of();
        }
        return Stream.of(named.split(",", -1))
                .filter(name -> !LmqNames.isOfNode(name))
                .map(name -> QueueAddress.ofLightQueue(broker, name))
                .filter(queue -> !ownQueues.contains(queue) && !allowedBuckets.contains(bucketOf(queue)))
                .toList();
    }

    private CompletionStage<Void> decide(QueueAddress queue) {
        return exists.apply(queue).thenAccept(isThere -> {
            if (isThere) {
                keep(queue);
            } else {
                allowedBuckets.add(bucketOf(queue));
            }
        });
    }

    private static QueueAddress bucketOf(QueueAddress queue) {
        return QueueAddress.ofLightQueue(queue.broker(), LmqNames.bucketOf(queue.topic()));
    }

    private static boolean isWide(Map<String, String> properties) {
        return properties.getOrDefault(MessageProperties.DISPATCH_LIST, "").startsWith(LmqNames.WIDE_BUCKET);
    }

    /** The light queues of a message; null if it has none, or an earlier attempt has chosen buckets that any broker takes. */
    private static @Nullable String unplaced(Map<String, String> properties) {
        if (isWide(properties)) {
            return properties.get(MessageProperties.IN_BUCKETS);
        }
        return properties.containsKey(MessageProperties.IN_BUCKETS)
                ? null
                : properties.get(MessageProperties.DISPATCH_LIST);
    }

    /** Replaces light queues by their buckets in the properties of a {@linkplain #isPrepared prepared} message. */
    public void place(Broker broker, Map<String, String> properties) {
        Boundary boundary = broker.boundary();
        if (boundary != null) {
            useWideBuckets(boundary, properties);
            return;
        }
        if (isWide(properties)) { // for another broker
            properties.put(
                    MessageProperties.DISPATCH_LIST,
                    Objects.requireNonNull(properties.remove(MessageProperties.IN_BUCKETS)));
        }
        String named = unplaced(properties);
        if (named == null) {
            return;
        }
        List<String> queues = named.indexOf(',') < 0 ? List.of(named) : List.of(named.split(",", -1));
        if (!buckets.mayWrite()) {
            countBeforeBuckets(queues.size());
        }
        LightQueueRoom now = buckets.mayWrite() ? room.get() : LightQueueRoom.AMPLE;
        for (String indexed : now == LightQueueRoom.AMPLE ? queues : useBuckets(broker, queues, now, properties)) {
            onUse.accept(indexed);
        }
    }

    private void useWideBuckets(Boundary boundary, Map<String, String> properties) {
        String named = properties.get(MessageProperties.DISPATCH_LIST);
        if (named == null || LmqNames.isOfNode(named)) {
            return;
        }
        Set<String> queues = MessageCodec.queueNames(named, properties.get(MessageProperties.IN_BUCKETS));
        properties.put(
                MessageProperties.DISPATCH_LIST,
                queues.stream().map(boundary::bucketOf).distinct().collect(Collectors.joining(",")));
        properties.put(MessageProperties.IN_BUCKETS, String.join(",", queues));
        entries.add(queues.size());
    }

    /** The feeds that a {@linkplain #place placed} message names: those that it needs, and the {@link BucketFeeds}. */
    public Set<String> feedsOf(Broker broker, Map<String, String> properties, Set<String> needed, Set<String> living) {
        String named = properties.get(MessageProperties.DISPATCH_LIST);
        if (named == null || !properties.containsKey(MessageProperties.IN_BUCKETS) || broker.hasReachedQuota()) {
            return needed;
        }
        List<String> used = Stream.of(named.split(",", -1))
                .filter(name -> name.startsWith(LmqNames.BUCKET))
                .toList();
        return bucketFeeds.of(used, needed, living, nanoClock.getAsLong());
    }

    private void countBeforeBuckets(int added) {
        if (room.get() != LightQueueRoom.AMPLE) {
            entriesBeforeWait.addAndGet(-added);
        } else if (entriesBeforeWait.get() != ENTRIES_BEFORE_WAIT) {
            entriesBeforeWait.set(ENTRIES_BEFORE_WAIT);
        }
    }

    /** Returns the queues and buckets that the properties name afterwards. */
    private List<String> useBuckets(
            Broker broker, List<String> queues, LightQueueRoom now, Map<String, String> properties) {
        Set<String> usedBuckets = queues.stream()
                .filter(queue -> !LmqNames.isOfNode(queue) && !keepsOwn(QueueAddress.ofLightQueue(broker, queue), now))
                .map(LmqNames::bucketOf)
                .filter(bucket -> allowedBuckets.contains(QueueAddress.ofLightQueue(broker, bucket)))
                .collect(Collectors.toCollection(LinkedHashSet::new));
        if (usedBuckets.isEmpty()) {
            return queues;
        }
        List<String> indexed = new ArrayList<>(usedBuckets);
        List<String> inBuckets = new ArrayList<>();
        for (String queue : queues) {
            // A busy queue also uses its bucket if that gets the message, or its readers would find it twice.
            (usedBuckets.contains(LmqNames.bucketOf(queue)) ? inBuckets : indexed).add(queue);
        }
        properties.put(MessageProperties.DISPATCH_LIST, String.join(",", indexed));
        properties.put(MessageProperties.IN_BUCKETS, String.join(",", inBuckets));
        entries.add(inBuckets.size());
        return indexed;
    }

    private boolean keepsOwn(QueueAddress queue, LightQueueRoom now) {
        if (!ownQueues.contains(queue) && busy.count(queue.topic(), nanoClock.getAsLong())) {
            if (now == LightQueueRoom.NONE) {
                keepIfItExists(queue);
            } else {
                keep(queue);
            }
        }
        return ownQueues.contains(queue);
    }

    private void keepIfItExists(QueueAddress queue) {
        exists.apply(queue).whenComplete((isThere, fault) -> {
            if (fault != null) {
                LOG.debug("queue={} stays in its bucket for now: {}", queue, fault.toString());
            } else if (isThere) {
                keep(queue);
            }
        });
    }

    private void keep(QueueAddress queue) {
        if (ownQueues.size() >= MOST_OWN) {
            ownQueues.clear(); // those that are still needed return
        }
        ownQueues.add(queue);
    }
}
