// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.sysflag.MessageSysFlag;
import org.apache.rocketmq.mqtt.common.internal.LmqNames;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.mqtt.ds.DelayedTasks;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Brokers;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;
import org.apache.rocketmq.mqtt.ds.directory.QueueDirectory;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Messages of a service on their way from a consume queue to light queues. The payloads are their numbers. */
final class QueueDispatcherTest {

    private static final long START = 9_000_000;
    private static final int LARGE = 40_000;

    private final CountingMeters meters = new CountingMeters();
    private final Broker broker = Brokers.knownTo(START);
    private final QueueAddress address = new QueueAddress(broker, "t", 0);
    private final FakeConsumeQueue source = new FakeConsumeQueue(broker, START);
    private final FakeLightQueues lightQueues = new FakeLightQueues();
    private final DelayedTasks delayed = new DelayedTasks();
    private final InMemoryRoutes routes = new InMemoryRoutes();
    private final AtomicLong checkpoint = new AtomicLong(ShardCheckpoints.NONE);

    @Test
    void refersToSeveralMessagesOfAQueueAndCopiesTheOthers() {
        subscribe("t/a", "t/b");
        start();

        send("t/a", "t/b", "t/a", "t/b", "t/a", "t/nobody");
        dispatch();

        assertThat(lightQueues.stored).containsExactlyInAnyOrder("[0, 2, 4]", "1", "3");
        assertThat(lightQueues.searches).isZero();
    }

    @ParameterizedTest
    @CsvSource({"4000, false, 0", "5000, false, [0]", "5000, true, 0", "40000, true, [0]"})
    void refersToASingleMessageIfItsReadersLoseNoTime(int size, boolean hasPeer, String stored) {
        subscribe("t/a");
        lightQueues.hasPeer = hasPeer;
        start();

        send("t/a", size);
        dispatch();

        assertThat(lightQueues.stored).containsExactly(stored);
    }

    @Test
    void copiesMessagesThatAReferenceCannotName() {
        subscribe("t/+");
        lightQueues.atHome = message -> !message.topic().value().equals("t/elsewhere");
        start();

        send("t/elsewhere", LARGE);
        send("t/old", LARGE).setStoreTimestamp(1);
        send("t/batch", LARGE).setSysFlag(MessageSysFlag.INNER_BATCH_FLAG);
        dispatch();

        assertThat(lightQueues.stored).containsExactlyInAnyOrder("0", "1", "2");
    }

    /** In compaction topics and tiered storage, each queue counts its log offsets from 0. */
    @Test
    void copiesEachMessageOnceIfPullsShowOtherLogOffsets() {
        subscribe("t/a");
        lightQueues.showsLogOffsets = false;
        MessageExt first = send("t/a", LARGE);
        start();
        dispatch();
        MessageExt second = send("t/a", LARGE);
        second.setCommitLogOffset(first.getCommitLogOffset());
        first.setCommitLogOffset(START + 1);

        checkpoint.set(broker.counted(0));
        start();
        dispatch();

        assertThat(lightQueues.stored).containsExactly("0", "1");
    }

    @Test
    void keepsTheOrderOfATopicWithCopiesAndReferences() {
        subscribe("t/a", "t/b");
        start();

        send("t/b", LARGE);
        send("t/a", LARGE);
        send("t/a", 10);
        dispatch();

        assertThat(lightQueues.stored).containsExactly("[0, 1]", "2");
    }

    @Test
    void keepsTheOrderOfATopicIfACopyHasToWaitForMemory() {
        subscribe("t/a", "t/b");
        lightQueues.copiesWithoutMemory = 1;
        start();
        send("t/a", "t/a", "t/b");

        dispatch();
        delayed.run();
        dispatch();

        assertThat(lightQueues.stored).containsExactly("2", "0", "1");
    }

    @Test
    void keepsTheOrderOfAFifoGroupAcrossTopics() {
        subscribe("t/a", "t/b", "t/c", "t/d", "t/e");
        start();

        Stream.of(send("t/a", 10), send("t/b", 10), send("t/c", LARGE), send("t/d", LARGE), send("t/e", 10))
                .forEach(each -> MessageAccessor.putProperty(each, MessageConst.PROPERTY_SHARDING_KEY, "group"));
        dispatch();

        assertThat(lightQueues.stored).containsExactly("0", "1", "[2, 3]", "4");
    }

    @Test
    void repeatsNoMessageOfAReferenceWithoutAnAnswer() {
        subscribe("t/a");
        lightQueues.losesAnswers = true;
        start();

        send("t/a", "t/a", "t/a");
        dispatch();

        assertThat(lightQueues.stored).containsExactly("[0, 1, 2]");
        assertThat(checkpoint).hasValue(broker.counted(3));
    }

    @Test
    void copiesMessagesToTheQueuesFromWhichTheBrokerHasDroppedTheirReference() {
        subscribe("t/a", "t/+");
        lightQueues.losesAnswers = true;
        lightQueues.dropping.add(queue("t/+").value());
        start();

        send("t/a", "t/a", "t/a");
        dispatch();
        checkpoint.set(broker.counted(0));
        start();
        dispatch();

        assertThat(received("t/a")).containsExactly("0", "1", "2");
        assertThat(received("t/+")).containsExactly("0", "1", "2");
    }

    @Test
    void copiesMessagesThatAFailoverHasLostBeforeTheirReference() {
        subscribe("t/a");
        start();
        send("t/a", "t/a", "t/a");
        source.wake();

        source.lose(1);
        Brokers.endsAt(broker, source.commitLogEnd());
        dispatch();

        assertThat(lightQueues.stored).containsExactly("0", "1", "2");
    }

    /** The subscriber of the first message has left, and the next reader's pull ends before the second. */
    @Test
    void findsAReferenceWhoseFirstMessageNoQueueNeedsNow() {
        subscribe("t/a", "t/b");
        start();
        send("t/a", LARGE);
        send("t/b", LARGE);
        dispatch();

        routes.remove(new TopicFilter("t/a"));
        checkpoint.set(broker.counted(0));
        source.mostPerPull = 1;
        start();
        dispatch();

        assertThat(lightQueues.stored).containsExactly("[0, 1]");
    }

    @Test
    void searchesForNothingWhileNoQueueNeedsAMessage() {
        send("t/a", "t/a", "t/a");

        start();

        assertThat(lightQueues.searches).isZero();
        assertThat(checkpoint).hasValue(broker.counted(3));
    }

    /** Each run pulls in other portions, has other subscribers beside the two that stay, and dies at any point. */
    @Test
    void neitherLosesNorRepeatsAMessageInManyCrashes() {
        Random random = new Random(1);
        subscribe("t/a", "t/b");
        Map<String, List<String>> sent = new HashMap<>();
        for (int run = 0; run < 400; run++) {
            source.mostPerPull = 1 + random.nextInt(40);
            boolean hasThird = random.nextBoolean();
            if (hasThird) {
                subscribe("t/c");
            }
            start();
            List<Long> saved = new ArrayList<>(List.of(checkpoint.get()));
            for (int i = random.nextInt(20); i > 0; i--) {
                String topic = "t/" + "abc".charAt(random.nextInt(3));
                long number = send(topic, random.nextInt(4) == 0 ? 5_000 : 10).getQueueOffset();
                sent.computeIfAbsent(topic, fresh -> new ArrayList<>()).add(Long.toString(number));
            }
            source.wake();
            for (int i = random.nextInt(16); i > 0 && lightQueues.answer(); i--) {
                saved.add(checkpoint.get());
            }
            checkpoint.set(saved.get(random.nextInt(saved.size())));
            if (hasThird) {
                routes.remove(new TopicFilter("t/c"));
            }
        }
        start();
        dispatch();

        assertThat(received("t/a")).isEqualTo(sent.get("t/a"));
        assertThat(received("t/b")).isEqualTo(sent.get("t/b"));
        assertThat(received("t/c")).isNotEmpty().doesNotHaveDuplicates();
        assertThat(meters.discarded("feed_not_handled")).isZero();
    }

    /** A gateway starts, after a crash of the one before. */
    private void start() {
        source.held.clear();
        lightQueues.dropRequests();
        QueueDirectory queues = new QueueDirectory(routes);
        RoutedMessageHandler handler = new RoutedMessageHandler(
                new ServiceTopics(new ParentTopics("default", Set.of()), Set.of()),
                queues,
                new LightQueueDispatcher(
                        lightQueues,
                        lightQueues,
                        queues,
                        (queue, at, position, content, from) -> {},
                        topic -> true,
                        delayed,
                        meters),
                new ServiceReceipts(delayed, meters),
                meters.discard("feed_no_topic"),
                meters.discard("feed_invalid_property"));
        BackendContext.PullTerms terms = new BackendContext.PullTerms(
                1_000,
                meters.counter("mqtt_pulls"),
                meters.counter("mqtt_feed_failures"),
                meters.discard("feed_not_handled"),
                new LogThrottle(() -> 0));
        ShardContext context = new ShardContext(
                at -> source, new ShardCheckpoints(), new FakeAssignment(), delayed, Runnable::run, terms);
        new ConsumeQueueReader(address, checkpoint, START, context, handler).step();
    }

    private void dispatch() {
        source.wake();
        boolean isBusy = true;
        while (isBusy) {
            isBusy = lightQueues.answer();
        }
    }

    private void subscribe(String... filters) {
        Stream.of(filters).forEach(filter -> routes.add(new TopicFilter(filter)));
    }

    private void send(String... topics) {
        Stream.of(topics).forEach(topic -> send(topic, 10));
    }

    private MessageExt send(String topic, int size) {
        MessageExt message = new MessageExt();
        message.setTopic("t");
        message.setStoreTimestamp(System.currentTimeMillis());
        message.putUserProperty(MessageProperties.TOPIC, topic);
        message.setBody((source.messages.size() + " ".repeat(size)).getBytes(StandardCharsets.UTF_8));
        source.add(message);
        return message;
    }

    private List<String> received(String filter) {
        return lightQueues.payloads.getOrDefault(queue(filter), List.of());
    }

    private static QueueName queue(String filter) {
        return LmqNames.of(new TopicFilter(filter));
    }
}
