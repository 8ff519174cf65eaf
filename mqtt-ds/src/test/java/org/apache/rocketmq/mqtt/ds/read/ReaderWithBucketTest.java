// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.MessageWindow;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.UnreadMessages.Content;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.LightQueues.QueueListener;
import org.apache.rocketmq.mqtt.common.port.SharedQueue;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.DelayedTasks;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.ScriptedServer;
import org.apache.rocketmq.mqtt.ds.broker.TestClusters;
import org.apache.rocketmq.mqtt.ds.bucket.BucketIndex;
import org.apache.rocketmq.mqtt.ds.bucket.Buckets;
import org.apache.rocketmq.mqtt.ds.bucket.FedBuckets;
import org.apache.rocketmq.mqtt.ds.fetch.LateCopies;
import org.apache.rocketmq.mqtt.ds.fetch.LmqMeters;
import org.apache.rocketmq.mqtt.ds.fetch.QueueReader;
import org.apache.rocketmq.mqtt.ds.fetch.RecentBursts;
import org.apache.rocketmq.mqtt.ds.fetch.ScriptedQueue;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.header.GetMaxOffsetResponseHeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A reader takes the feed's entries of a queue that shares a bucket with another one. */
final class ReaderWithBucketTest {
    private static final QueueName QUEUE = new QueueName("%LMQ%t");
    private static final String BUCKET = LmqNames.bucketOf(QUEUE.value());
    private static final String OTHER = LongStream.iterate(0, i -> i + 1)
            .mapToObj(i -> "%LMQ%t" + i)
            .filter(name -> LmqNames.bucketOf(name).equals(BUCKET))
            .findFirst()
            .orElseThrow();
    private static final Message MESSAGE =
            new Message(new TopicName("t"), Payload.EMPTY, Qos.AT_LEAST_ONCE, false, null);

    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final DelayedTasks timers = new DelayedTasks();
    private final CountingMeters meters = new CountingMeters();
    private final ScriptedServer server = new ScriptedServer();
    private final Cluster cluster = TestClusters.of(
            List.of(server.address()),
            TestSettings.OPEN,
            new InMemoryMetadata(new InMemoryRoutes()),
            scheduler,
            meters);

    private final List<Long> own = new CopyOnWriteArrayList<>();
    private final List<Long> bucket = new CopyOnWriteArrayList<>();
    private final Map<Integer, MessageCodec.Encoded> inBucket = new ConcurrentHashMap<>();
    private final AtomicInteger endRequests = new AtomicInteger();
    private final AtomicInteger pulls = new AtomicInteger();
    private final AtomicInteger pulledEntries = new AtomicInteger();
    private final AtomicInteger listedPositions = new AtomicInteger();
    private final FedBuckets fed = new FedBuckets(0, null);
    private long position;

    private Feed feed;
    private QueueReaderContext context;
    private QueueReader calls;
    private SubscribedQueue subscribed;
    private SharedQueueReader reader;

    @BeforeEach
    void readFirstMessage() throws Exception {
        server.lists(Map.of("broker-a", server.address()))
                .endsAt(100_000)
                .answers(RequestCode.GET_MAX_OFFSET, this::end)
                .answers(RequestCode.QUERY_CONSUME_QUEUE, this::positions)
                .answers(RequestCode.PULL_MESSAGE, this::pulled);
        cluster.start(60_000).toCompletableFuture().get(20, SECONDS);
        Broker broker = Objects.requireNonNull(cluster.broker("broker-a"));
        LmqMeters lmqMeters = new LmqMeters(meters);
        context = Contexts.of(cluster.calls(), timers, lmqMeters, cluster.commitLogs()::refresh);
        calls = new QueueReader(
                cluster.calls(),
                Buckets.withBucket(cluster.calls(), broker, QUEUE),
                lmqMeters,
                new RecentBursts(),
                new LateCopies(),
                QueueReader.Replication.NOT_AWAITED);
        subscribed = new SubscribedQueue(QUEUE, (queue, at, start) -> reader);
        subscribed.add(new SubscribedQueue.Subscriber(
                StartPoint.EARLIEST.with(broker.name(), 0), false, new Session(), Runnable::run));
        reader = new SharedQueueReader(subscribed, calls, 0, context);
        feed = new Feed(
                cluster.calls(), QueueAddress.ofLightQueue(broker, "%LMQ%feed"), () -> 0, new Unread(), context);

        publish(false);
        awaitEnd(1);
        assertThat(endRequests.getAndSet(0)).isOne();
    }

    @AfterEach
    void close() {
        reader.close();
        cluster.close();
        server.close();
        scheduler.close();
    }

    @Test
    void oneRequestConfirmsManyMessagesAndTheEntriesOfOthersBetweenThem() {
        for (int i = 0; i < FedEntries.MOST_UNCONFIRMED; i++) {
            assertThat(reader.view.window().end()).isOne();
            show(OTHER, storeInBucket(OTHER));
            publish(false);
        }

        awaitEnd(bucket.size());
        assertThat(Objects.requireNonNull(reader.view.passed()).positions()).hasSize(FedEntries.MOST_UNCONFIRMED - 1);
        assertThat(endRequests).hasValue(1);
        assertThat(pulls).hasValue(0);
    }

    @Test
    void aQuietQueueIsConfirmedWithoutAPull() {
        publish(true);
        show(OTHER, storeInBucket(OTHER));

        timers.run();

        awaitEnd(2);
        assertThat(reader.view.passed()).isEqualTo(new SharedQueue.Passed(0, 1, 2, List.of(200L), 200));
        assertThat(pulls).hasValue(0);
    }

    @Test
    void anUnconfirmedEntryThatAnotherReaderFindsIsNotPulled() {
        publish(false);

        reader.expect(position);

        assertThat(reader.view.unreadFrom()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void eachMessageOfASlowSubscriberIsConfirmedWithoutAPull() throws Exception {
        reader.view.fetch(0, 32).toCompletableFuture().get(20, SECONDS);
        pulls.set(0);

        for (int i = 0; i < 3; i++) {
            show(OTHER, storeInBucket(OTHER));
            publish(false);
            awaitEnd(bucket.size());
        }

        assertThat(pulls).hasValue(0);
    }

    @Test
    void aListenerThatTakesNoEarlyMessagesFindsAllInTheWindow() {
        subscribed.add(new SubscribedQueue.Subscriber(StartPoint.EARLIEST, false, queue -> {}, Runnable::run));

        show(OTHER, storeInBucket(OTHER));
        publish(false);

        awaitEnd(3);
        assertThat(reader.view.window().first()).isLessThanOrEqualTo(1);
        assertThat(messagesInWindow()).endsWith(300L);
    }

    @Test
    void aListenerThatJoinsDuringAConfirmationFindsAllInTheWindow() {
        publish(false);
        server.beforeNextAnswer(
                RequestCode.GET_MAX_OFFSET,
                () -> subscribed.add(
                        new SubscribedQueue.Subscriber(StartPoint.EARLIEST, false, queue -> {}, Runnable::run)));

        timers.run();

        awaitEnd(2);
        assertThat(messagesInWindow()).endsWith(200L);
    }

    @Test
    void anEntryWithoutItsOffsetIsPulled() {
        MessageExt stored = storeInBucket(QUEUE.value());

        reader.onFed(List.of(new FeedEntry(stored, -1, position, position, null)), 0);

        awaitEnd(2);
        assertThat(messagesInWindow()).endsWith(200L);
    }

    @Test
    void aMessageThatIsNotInMemoryIsConfirmedAtOnce() {
        MessageExt stored = storeInBucket(QUEUE.value());

        show(QUEUE.value(), stored);

        awaitEnd(2);
        assertThat(messagesInWindow()).endsWith(200L);
    }

    @Test
    void aGapInTheOwnQueueIsPulledAtOnce() {
        storeInOwnQueue();

        publish(true);

        awaitEnd(3);
        assertThat(messagesInWindow()).endsWith(200L, 300L);
    }

    @Test
    void theFeedGoesOnBehindAPullOfItsUnconfirmedEntries() {
        publish(false);
        own.add(position += 100);
        reader.check();
        awaitEnd(3);
        pulls.set(0);

        show(QUEUE.value(), storeInBucket(QUEUE.value()));

        awaitEnd(4);
        assertThat(pulls).hasValue(0);
    }

    @Test
    void theWindowKeepsItsMessagesWhenItPassesTheEntriesOfOthers() {
        show(OTHER, storeInBucket(OTHER));

        show(QUEUE.value(), storeInBucket(QUEUE.value()));

        awaitEnd(3);
        assertThat(messagesInWindow()).containsExactly(100L, 300L);
    }

    @Test
    void aNewReaderSearchesItsStartIfTheFeedLacksEarlierEntriesOfTheBucket() {
        storeInBucket(QUEUE.value());
        reader.close();
        reader = new SharedQueueReader(
                subscribed, readerOf(QUEUE.value(), new BucketIndex(cluster.calls())), 150, context);

        show(QUEUE.value(), storeInBucket(QUEUE.value()));

        awaitEnd(3);
        assertThat(messagesInWindow()).containsExactly(200L, 300L);
    }

    @Test
    void aSearchForUnannouncedMessagesFindsOneBeforeAnUnconfirmedEntry_MQTT_4_6_0_5() throws Exception {
        Broker broker = Objects.requireNonNull(cluster.broker("broker-a"));
        subscribed.onArrival(broker, position, null, null); // the queue gets to know its reader
        storeInBucket(QUEUE.value());
        publish(false);

        subscribed.findUnannounced(broker, calls).toCompletableFuture().get(20, SECONDS);

        awaitEnd(3);
        assertThat(messagesInWindow()).endsWith(200L, 300L);
    }

    @Test
    void aMessageOfAServiceInTheOwnQueueIsNotPassed() {
        own.add(position += 100);
        publish(false);

        timers.run();

        awaitEnd(3);
        assertThat(messagesInWindow()).endsWith(200L, 300L);
    }

    @Test
    void aMessageInTheBucketThatTheFeedLacksIsNotPassed() {
        storeInBucket(QUEUE.value());
        publish(false);

        timers.run();

        awaitEnd(3);
        assertThat(messagesInWindow()).endsWith(200L, 300L);
    }

    @Test
    void norIsOneBeforeAMessageInTheOwnQueue() {
        storeInBucket(QUEUE.value());
        publish(true);

        timers.run();

        awaitEnd(3);
        assertThat(messagesInWindow()).endsWith(200L, 300L);
    }

    @Test
    void readersOfABacklogPullEachEntryOfTheBucketOnce() {
        for (int i = 0; i < 20; i++) {
            storeInBucket(QUEUE.value() + i + ",x" + QUEUE.value() + (i % 10 == 9 ? "," + QUEUE.value() : ""));
        }

        for (int returning = 0; returning < 3; returning++) {
            returnAt(QUEUE.value(), 0, new BucketIndex(cluster.calls()));

            assertThat(messagesInWindow()).containsExactly(100L, 1_100L, 2_100L);
        }

        assertThat(pulls).hasValue(1);
    }

    @Test
    void aLaterReaderOfTheBucketPullsOnlyItsOwnEntries() {
        BucketIndex index = indexOfBacklog();

        returnAt(QUEUE.value(), 150, index);

        assertThat(messagesInWindow()).containsExactly(1_100L, 2_100L);
        assertThat(pulledEntries).hasValue(2);
        assertThat(listedPositions).hasValue(1);
    }

    @Test
    void aLaterReaderWithoutMessagesPullsNothing() {
        BucketIndex index = indexOfBacklog();

        returnAt(QUEUE.value(), 2_101, index);

        assertThat(messagesInWindow()).isEmpty();
        assertThat(pulledEntries).hasValue(0);
    }

    @Test
    void aLaterReaderAlsoGetsWhatBothQueuesHaveGotSince_MQTT_4_6_0_5() {
        BucketIndex index = indexOfBacklog();
        own.add(position += 100);
        storeInBucket(QUEUE.value());

        returnAt(QUEUE.value(), 150, index);

        assertThat(messagesInWindow()).containsExactly(1_100L, 2_100L, 3_100L, 3_200L);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 2_101})
    void theIndexOfADeletedBucketIsNotUsed(long from) {
        BucketIndex index = indexOfBacklog();
        replaceBucket();

        returnAt(QUEUE.value(), from, index);

        assertThat(messagesInWindow()).containsExactly(3_500L, 5_600L);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 21})
    void norForAPullWithoutASearch(long offset) throws Exception {
        BucketIndex index = indexOfBacklog();
        replaceBucket();
        QueueReader fresh = readerOf(QUEUE.value(), index);

        PullResponse pulled = fresh.pull(context.sharedEntries(), offset, 32)
                .toCompletableFuture()
                .get(20, SECONDS);

        assertThat(pulled.messages())
                .extracting(MessageExt::getCommitLogOffset)
                .isEqualTo(bucket.subList((int) offset, bucket.size()));
    }

    private void replaceBucket() {
        bucket.clear();
        for (int i = 0; i < 30; i++) {
            storeInBucket(i == 4 || i == 25 ? QUEUE.value() : OTHER);
        }
    }

    /** The bucket gets the log positions up to 3,000, of which 100, 1,100 and 2,100 are for the queue. Another queue is read. */
    private BucketIndex indexOfBacklog() {
        for (int i = 1; i < 30; i++) {
            storeInBucket(i % 10 == 0 ? QUEUE.value() : OTHER);
        }
        BucketIndex index = new BucketIndex(cluster.calls());
        returnAt(OTHER, 0, index);
        assertThat(messagesInWindow()).hasSize(27);
        pulledEntries.set(0);
        listedPositions.set(0);
        return index;
    }

    private void returnAt(String name, long from, BucketIndex index) {
        reader.close();
        reader = new SharedQueueReader(subscribed, readerOf(name, index), from, context);
        reader.check();
        awaitEnd(own.size() + bucket.size());
    }

    private QueueReader readerOf(String name, BucketIndex index) {
        return new QueueReader(
                cluster.calls(),
                Buckets.withBucket(cluster.calls(), calls.queue().broker(), new QueueName(name), index),
                calls.meters(),
                calls.bursts(),
                calls.copies(),
                QueueReader.Replication.NOT_AWAITED);
    }

    /** Announces a message with its content, and shows it in the feed. */
    private void publish(boolean isInOwnQueue) {
        MessageExt entry = isInOwnQueue ? storeInOwnQueue() : storeInBucket(QUEUE.value());
        reader.onArrival(position, new Content(MESSAGE, 1), feed);
        Contexts.awaitSteps(reader);
        show(QUEUE.value(), entry);
    }

    private void show(String queue, MessageExt stored) {
        long offset = MessageCodec.offsetIn(stored, queue);
        FeedEntry entry = new FeedEntry(stored, offset, position, position, fed.add(stored, position, queue, offset));
        if (queue.equals(QUEUE.value())) {
            reader.expect(entry);
            reader.onFed(List.of(entry), 0);
            Contexts.awaitSteps(reader);
        }
    }

    private MessageExt storeInOwnQueue() {
        own.add(position += 100);
        return entry(Map.of(), QUEUE.value(), own.size() - 1);
    }

    private MessageExt storeInBucket(String queue) {
        MessageCodec.Encoded encoded = MessageCodec.encode(MESSAGE, "a");
        Map<String, String> properties = new HashMap<>(encoded.properties());
        properties.put(MessageProperties.IN_BUCKETS, queue);
        inBucket.put(bucket.size(), new MessageCodec.Encoded(properties, encoded.body()));
        bucket.add(position += 100);
        return entry(properties, BUCKET, bucket.size() - 1);
    }

    private MessageExt entry(Map<String, String> properties, String queue, int offset) {
        MessageExt stored = new MessageExt();
        stored.setTopic("t");
        stored.setBody(new byte[] {1});
        stored.setCommitLogOffset(position);
        MessageAccessor.setProperties(stored, new HashMap<>(properties));
        MessageAccessor.putProperty(stored, MessageProperties.DISPATCH_LIST, queue);
        MessageAccessor.putProperty(stored, "INNER_MULTI_QUEUE_OFFSET", Integer.toString(offset));
        return stored;
    }

    private void awaitEnd(long offset) {
        await().pollDelay(Duration.ZERO)
                .atMost(20, SECONDS)
                .until(() -> reader.view.window().end() == offset && reader.countSweep(1) >= 0);
        Contexts.awaitSteps(reader);
    }

    private List<Long> messagesInWindow() {
        MessageWindow window = reader.view.window();
        return LongStream.range(window.first(), window.end())
                .mapToObj(window::get)
                .filter(StoredMessage::isDeliverable)
                .map(StoredMessage::commitLogOffset)
                .toList();
    }

    private ScriptedQueue askedBy(RemotingCommand request) {
        return BUCKET.equals(request.getExtFields().get("topic"))
                ? new ScriptedQueue(new ArrayList<>(bucket), 0, List.of(BUCKET), inBucket)
                : new ScriptedQueue(new ArrayList<>(own), 0, List.of(QUEUE.value()));
    }

    private RemotingCommand end(RemotingCommand request) {
        endRequests.incrementAndGet();
        RemotingCommand answer = RemotingCommand.createResponseCommand(GetMaxOffsetResponseHeader.class);
        answer.setCode(ResponseCode.SUCCESS);
        ((GetMaxOffsetResponseHeader) answer.readCustomHeader())
                .setOffset((long) askedBy(request).entries().size());
        return answer;
    }

    private RemotingCommand positions(RemotingCommand request) {
        ScriptedQueue queue = askedBy(request);
        listedPositions.addAndGet(Integer.parseInt(request.getExtFields().get("count")));
        return queue.positions(queue.entries().stream()
                .skip(Long.parseLong(request.getExtFields().get("index")))
                .limit(Long.parseLong(request.getExtFields().get("count")))
                .toList());
    }

    private RemotingCommand pulled(RemotingCommand request) {
        pulls.incrementAndGet();
        pulledEntries.addAndGet(ScriptedQueue.askedBy(request).getMaxMsgNums());
        return askedBy(request).pulled(ScriptedQueue.askedBy(request));
    }

    private static final class Session implements QueueListener {

        @Override
        public void onNews(SharedQueue queue) {}

        @Override
        public boolean takesEarlyMessages() {
            return true;
        }
    }

    /** The feed is not started: the test hands its entries over. */
    private static final class Unread implements Feed.Listener {
        @Override
        public void onEntries(QueueAddress feed, long first, PullResponse entries, long logGeneration) {}

        @Override
        public void onGap() {}
    }
}
