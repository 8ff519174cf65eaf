// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.fetch;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.ScriptedServer;
import org.apache.rocketmq.mqtt.ds.broker.TestClusters;
import org.apache.rocketmq.mqtt.ds.bucket.Buckets;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.OnceKeys;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The entry at offset n has the log position 100 n, and was stored after n seconds. */
final class LateCopiesTest {
    private static final QueueName QUEUE = new QueueName("%LMQ%t");
    private static final Message MESSAGE =
            new Message(new TopicName("t"), Payload.EMPTY, Qos.EXACTLY_ONCE, false, null);

    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final CountingMeters meters = new CountingMeters();
    private final ScriptedServer server = new ScriptedServer();
    private final Cluster cluster = TestClusters.of(
            List.of(server.address()),
            TestSettings.OPEN,
            new InMemoryMetadata(new InMemoryRoutes()),
            scheduler,
            meters);
    private final Map<Integer, MessageCodec.Encoded> contents = new ConcurrentHashMap<>();
    private final Map<Long, Long> sentAt = new ConcurrentHashMap<>();
    private final AtomicInteger pulls = new AtomicInteger();
    private final RecentBursts bursts = new RecentBursts();
    private volatile long firstKept;
    private QueueReader reader;

    @BeforeEach
    void connect() throws Exception {
        List<Long> positions =
                LongStream.range(0, 100).mapToObj(offset -> 100 * offset).toList();
        server.lists(Map.of("broker-a", server.address()))
                .endsAt(100_000)
                .answers(RequestCode.PULL_MESSAGE, request -> {
                    pulls.incrementAndGet();
                    return new ScriptedQueue(positions, firstKept, List.of(QUEUE.value()), contents, this::setTimes)
                            .pulled(ScriptedQueue.askedBy(request));
                });
        cluster.start(60_000).toCompletableFuture().get(20, SECONDS);
        Broker broker = Objects.requireNonNull(cluster.broker("broker-a"));
        reader = new QueueReader(
                cluster.calls(),
                Buckets.ownQueue(cluster.calls(), broker, QUEUE),
                new LmqMeters(meters),
                bursts,
                new LateCopies(),
                QueueReader.Replication.NOT_AWAITED);
    }

    private void setTimes(MessageExt entry) {
        long offset = entry.getQueueOffset();
        entry.setStoreTimestamp(1_000 * offset);
        entry.setBornTimestamp(1_000 * sentAt.getOrDefault(offset, offset));
    }

    @AfterEach
    void close() {
        cluster.close();
        server.close();
        scheduler.close();
    }

    @Test
    void deliversOnlyTheFirstCopy_MQTT_4_3_3_2() throws Exception {
        store(0, 0, "a");
        store(1, 0, "b");
        store(2, 0, "a");

        assertThat(delivered(0, 3)).containsExactly(0L, 100L);
        assertThat(delivered(0, 3)).containsExactly(0L, 100L);
    }

    @Test
    void aReaderThatStartsBetweenTheCopiesSkipsTheSecond() throws Exception {
        store(10, 950, "a");
        store(90, 950, "a");

        assertThat(delivered(90, 2)).containsExactly(9_100L);
        assertThat(delivered(10, 1)).containsExactly(1_000L);
    }

    @Test
    void readsOneEarlierEntryAndThenNoMore() throws Exception {
        store(50, 4_950, "a");
        store(51, 4_950, "b");
        store(60, 4_950, "a");

        assertThat(delivered(50, 1)).hasSize(1);
        assertThat(delivered(51, 1)).hasSize(1);
        assertThat(delivered(52, 8)).hasSize(8);
        assertThat(delivered(60, 1)).isEmpty();
        assertThat(pulls).hasValue(5);
    }

    @Test
    void deliversTheSecondCopyIfTheFirstHasExpired() throws Exception {
        store(10, 0, "a");
        store(90, 0, "a");
        firstKept = 80;

        assertThat(delivered(90, 1)).containsExactly(9_000L);
    }

    @Test
    void deliversAKeyThatItsSenderUsesAgainKnowingly() throws Exception {
        store(0, 0, "a");
        store(1, 1, "a");

        assertThat(delivered(0, 2)).containsExactly(0L, 100L);
    }

    @Test
    void skipsAFirstAttemptOfQos1BehindTheSecond_MQTT_4_6_0_5() throws Exception {
        store(0, OnceKeys.NEVER, "a");
        contents.put(2, MessageCodec.encode(MESSAGE, "a"));

        assertThat(delivered(0, 3)).containsExactly(0L, 100L);
    }

    @Test
    void aReaderThatStartsAtALateFirstAttemptReadsBackToItsSend() throws Exception {
        store(85, 0, "a");
        contents.put(90, MessageCodec.encode(MESSAGE, "a"));
        sentAt.put(90L, 80L);

        assertThat(delivered(90, 2)).containsExactly(9_100L);
        assertThat(pulls).hasValue(3);
    }

    @Test
    void skipsASecondAttemptOfQos1IfTheFirstIsStored() throws Exception {
        contents.put(0, MessageCodec.encode(MESSAGE, "a"));
        store(2, 0, "a");

        assertThat(delivered(1, 2)).containsExactly(100L);
    }

    @Test
    void skipsOnlyThoseMessagesOfABurstThatItsQueueHas() throws Exception {
        Reference reference = new Reference(
                "t.key",
                Collections.nCopies(4, new Reference.Target("t", 0, 0, 0, 1)),
                Map.of(QUEUE.value(), 0b0111L, "%LMQ%other", 0b1000L));
        bursts.add(reference.contentId(), reader.queue().broker(), Collections.nCopies(4, MESSAGE));
        MessageCodec.Encoded burst = reference.encode();
        new OnceKeys(0, List.of("", "a", "b", "c")).writeTo(burst.properties());
        store(0, 0, "a");
        contents.put(1, burst);
        store(2, 0, "b");
        store(3, 0, "c");

        assertThat(delivered(0, 4)).containsExactly(0L, 100L, 102L, 300L);
    }

    private void store(int offset, long since, String key) {
        MessageCodec.Encoded encoded = MessageCodec.encode(MESSAGE, key);
        new OnceKeys(since, List.of(key)).writeTo(encoded.properties());
        contents.put(offset, encoded);
    }

    private List<Long> delivered(long offset, int max) throws Exception {
        return reader.read(offset, max).toCompletableFuture().get(20, SECONDS).messages().stream()
                .flatMap(entry -> entry.isDeliverable() ? Stream.of(entry) : entry.parts().stream())
                .map(StoredMessage::commitLogOffset)
                .toList();
    }
}
