// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.queue.Boundary;
import org.apache.rocketmq.mqtt.ds.bucket.BucketUse;
import org.apache.rocketmq.mqtt.ds.bucket.FedBuckets;
import org.apache.rocketmq.mqtt.ds.bucket.FedBuckets.Sighting;
import org.apache.rocketmq.mqtt.ds.fetch.OffsetFillers;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.jspecify.annotations.Nullable;

/**
 * This gateway's {@link Feed} at each broker. Hands their entries to the readers of the light queues that they name.
 * Thread-safe.
 */
final class Feeds implements Feed.Listener {

    private final Cluster cluster;
    private final QueueName name;
    private final String noticeTopic;
    private final Readers readers;
    private final BucketUse buckets;
    private final OffsetFillers fillers;
    private final QueueReaderContext context;
    private final Map<Broker, Feed> feeds = new ConcurrentHashMap<>();
    /**
     * The end of each log when this process first saw it. Earlier entries were for a former process of this gateway.
     */
    private final Map<Broker, Long> starts = new ConcurrentHashMap<>();

    private final Map<Broker, FedBuckets> fedBuckets = new ConcurrentHashMap<>();

    private volatile Consumer<Payload> onNotices = notices -> {};
    private volatile Runnable onGap = () -> {};
    private volatile boolean closed;

    interface Readers {
        /** Tells a queue of an entry. Returns its reader; null if it has no subscriber. */
        @Nullable
        SharedQueueReader expect(QueueName queue, Broker broker, FeedEntry entry);

        /** The queue may have a message. */
        void check(QueueName queue, Broker broker);
    }

    Feeds(
            Cluster cluster,
            QueueName name,
            String noticeTopic,
            Readers readers,
            BucketUse buckets,
            OffsetFillers fillers,
            QueueReaderContext context) {
        this.cluster = cluster;
        this.name = name;
        this.noticeTopic = noticeTopic;
        this.readers = readers;
        this.buckets = buckets;
        this.fillers = fillers;
        this.context = context;
    }

    /** @param receiver gets the notices that other gateways have stored in a feed */
    void onNotices(Consumer<Payload> receiver) {
        onNotices = receiver;
    }

    /** @param listener runs when entries of a feed are gone before they were read */
    void onGap(Runnable listener) {
        onGap = listener;
    }

    /** Begins to read at the first call for a broker: that creates a queue, which counts against its limit. */
    Feed at(Broker broker) {
        Feed known = feeds.get(broker);
        if (known != null) {
            return known;
        }
        Feed fresh = new Feed(
                cluster.calls(), QueueAddress.ofLightQueue(broker, name.value()), () -> startAt(broker), this, context);
        known = feeds.putIfAbsent(broker, fresh);
        if (known == null && !closed) {
            cluster.onLightQueueUse(name.value());
            fresh.start();
        }
        return known == null ? fresh : known;
    }

    /** -1 until the end of the log is known. */
    private long startAt(Broker broker) {
        Long start = starts.computeIfAbsent(broker, first -> first.mark() < 0 ? null : first.mark());
        return start == null ? -1 : start;
    }

    /** A broker has become available, or has another log. */
    void restartAt(Broker broker) {
        startAt(broker);
        Feed feed = feeds.get(broker);
        if (feed != null) {
            feed.restart();
        }
    }

    /**
     * One pull can have message 1 for queue A and message 2 for queue B. If B got its entry before A knew of message 1,
     * a session with both queues could send 2 first. So all queues learn of their entries before any queue gets them.
     */
    @Override
    public void onEntries(QueueAddress feed, long first, PullResponse entries, long logGeneration) {
        fillers.onPulled(feed, first, entries);
        Map<SharedQueueReader, List<FeedEntry>> byReader = new LinkedHashMap<>();
        Boundary boundary = feed.broker().boundary();
        long generation = Broker.offsetGeneration(logGeneration, boundary);
        FedBuckets shown =
                buckets.hasBegun() || boundary != null ? bucketsAt(feed.broker(), generation, boundary) : null;
        for (MessageExt stored : entries.messages()) {
            // A consumer has sent a message again with its properties. The offsets are those of the original, and the
            // broker may have dropped the copy from the queues, so the readers look for themselves.
            // (FeedsTest#theCopyOfAConsumerOnlyCausesACheck)
            if (MessageCodec.isCopy(stored)) {
                MessageCodec.queueOffsets(stored).forEach((queue, offset) -> readers.check(queue, feed.broker()));
            } else if (isOnlyInFeed(stored)) {
                passNotices(stored, onNotices);
            } else if (feed.broker().countsEntriesOf(stored)) {
                announce(stored, feed.broker(), shown, byReader);
            }
        }
        byReader.forEach((reader, own) -> reader.onFed(own, generation));
    }

    /** See {@link Feed#preview}. */
    void previewNotices(Broker broker, Consumer<Payload> receiver) {
        at(broker).preview(stored -> {
            if (!MessageCodec.isCopy(stored) && isOnlyInFeed(stored)) {
                passNotices(stored, receiver);
            }
        });
    }

    private boolean isOnlyInFeed(MessageExt stored) {
        return name.value().equals(stored.getProperty(MessageProperties.DISPATCH_LIST));
    }

    private void passNotices(MessageExt stored, Consumer<Payload> receiver) {
        // An entry for the feed alone has notices. They count only from the gateways' own topic: any service can name a
        // feed, and notices concern the queues of all tenants. (FeedsTest#takesNoticesOnlyFromTheTopicOfTheGateways)
        Message notices = noticeTopic.equals(stored.getTopic()) && !OffsetFillers.isFiller(stored)
                ? MessageCodec.decode(stored)
                : null;
        if (notices != null) {
            receiver.accept(notices.payload());
        }
    }

    private FedBuckets bucketsAt(Broker broker, long generation, @Nullable Boundary boundary) {
        return fedBuckets.compute(
                broker,
                (same, known) -> known != null && known.offsetGeneration() == generation
                        ? known
                        : new FedBuckets(generation, boundary));
    }

    private void announce(
            MessageExt stored,
            Broker broker,
            @Nullable FedBuckets shown,
            Map<SharedQueueReader, List<FeedEntry>> byReader) {
        long start = broker.positionOf(stored.getCommitLogOffset());
        long position = broker.positionOf(Reference.lastOffsetOf(stored));
        Reference reference = Reference.decode(stored);
        MessageCodec.queueOffsets(stored).forEach((queue, offset) -> {
            long lastOwn = reference == null ? position : start + reference.lastNumberIn(queue.value());
            Sighting sighting = shown == null ? null : shown.add(stored, start, queue.value(), offset);
            FeedEntry entry = new FeedEntry(stored, offset, position, lastOwn, sighting);
            SharedQueueReader reader = readers.expect(queue, broker, entry);
            if (reader != null) {
                byReader.computeIfAbsent(reader, none -> new ArrayList<>(2)).add(entry);
            }
        });
    }

    @Override
    public void onGap() {
        onGap.run();
    }

    void close() {
        closed = true;
        feeds.values().forEach(Feed::close);
    }
}
