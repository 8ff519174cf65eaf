// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.util.concurrent.ImmediateEventExecutor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.SingleNode;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.apache.rocketmq.mqtt.ds.DelayedTasks;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.Brokers;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.TestClusters;
import org.apache.rocketmq.mqtt.ds.bucket.Buckets;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;
import org.apache.rocketmq.mqtt.ds.directory.TopicDirectory;
import org.apache.rocketmq.mqtt.ds.internal.EventLoops;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener.Recipients;
import org.junit.jupiter.api.Test;

/** The cluster is not connected: all sends fail and are retried. */
final class OrderedSenderTest {

    private static final SenderKey KEY = new SenderKey("parent", new TopicName("parent/x"), null);

    private final CountingMeters meters = new CountingMeters();
    private final DelayedTasks delayed = new DelayedTasks();
    private final SendLoops loops = new SendLoops(new EventLoops(), ImmediateEventExecutor.INSTANCE);
    private final LoopWorkers<SenderKey, List<Outgoing>> senders =
            new LoopWorkers<>((key, all) -> new OrderedSender(key, context(), all));

    @Test
    void keysOfDevicesWithTheirOwnTopicsUseAllBucketsOfAMap() {
        long buckets = IntStream.range(1000, 2000)
                .mapToObj(id -> new SenderKey("plant", new TopicName("plant/" + id), new ClientId("pump" + id)))
                .map(key -> key.hashCode() & 15)
                .distinct()
                .count();

        assertThat(buckets).isEqualTo(16);
    }

    @Test
    void doesNotSendALateMessage() {
        Outgoing late = message(0);
        senders.add(KEY, List.of(late));
        assertThatThrownBy(late.stored::join).hasMessageContaining("not sent in time");
        assertThat(meters.count("mqtt_store_retries")).isZero();
        assertThat(senders.has(KEY)).isFalse();
    }

    @Test
    void doesNotRetryAMessageThatBecameLate() {
        Outgoing first = message(SECONDS.toNanos(2));
        Outgoing behind = message(0);
        senders.add(KEY, List.of(first));
        senders.add(KEY, List.of(behind));
        await().atMost(20, SECONDS).until(() -> !delayed.isEmpty());
        await().atMost(20, SECONDS).until(first::isLate);
        delayed.run();
        assertThatThrownBy(first.stored::join).hasMessageContaining("name server");
        assertThatThrownBy(behind.stored::join).hasMessageContaining("name server");
        assertThat(meters.count("mqtt_store_retries")).isEqualTo(1);
    }

    @Test
    void dropsTheMessagesQueuedAfterALateOne_MQTT_4_6_0_5() {
        Outgoing first = message(SECONDS.toNanos(1));
        Outgoing behind = message(SECONDS.toNanos(60));
        Outgoing atMostOnce = message(SECONDS.toNanos(60), true);
        List.of(first, behind, atMostOnce).forEach(each -> senders.add(KEY, List.of(each)));
        await().atMost(20, SECONDS).until(() -> !delayed.isEmpty());
        await().atMost(20, SECONDS).until(first::isLate);
        delayed.run();
        assertThatThrownBy(first.stored::join).hasMessageContaining("name server");
        assertThatThrownBy(behind.stored::join).hasMessageContaining("name server");
        assertThat(atMostOnce.stored).isNotDone();
    }

    @Test
    void dropsThoseAfterALateOneThatIsBehindQos0_MQTT_4_6_0_5() {
        Outgoing behind = message(SECONDS.toNanos(60));

        senders.add(KEY, List.of(message(0, true), message(0), behind));

        assertThat(behind.stored).isCompletedExceptionally();
    }

    private static Outgoing message(long inNanos) {
        return message(inNanos, false);
    }

    private static Outgoing message(long inNanos, boolean atMostOnce) {
        return new Outgoing(
                Map.of(),
                new byte[0],
                null,
                atMostOnce,
                Outgoing.ALWAYS,
                0,
                System.nanoTime() + inNanos,
                Host.system());
    }

    private SendContext context() {
        Cluster cluster = TestClusters.of(
                List.of("127.0.0.1:1"), TestSettings.OPEN, new InMemoryMetadata(new InMemoryRoutes()), delayed, meters);
        BrokerCalls calls = Brokers.silent();
        return new SendContext(
                loops,
                new ParentTopics("default", Set.of(), Set.of(), () -> true),
                new TopicDirectory(cluster, TestSettings.topicRules(false), "default", Set.of(), meters),
                calls,
                new BatchSender(calls.sends(), loops, 1_000),
                new DuplicateCheck(
                        calls,
                        (broker, topic) -> CompletableFuture.completedStage(null),
                        delayed,
                        meters,
                        Duration.ofSeconds(3)),
                List::of,
                broker -> CompletableFuture.completedStage(null),
                new SendBarrier(BrokerChoice.FIRST_LEVEL, loops::ofCaller),
                delayed,
                new PauseDetector(),
                new SingleNode("alone"),
                1_000,
                Buckets.inOwnQueues(),
                new PropertyRules(topic -> false, topic -> true, calls::queueExists, System::nanoTime, meters),
                (queues, broker) -> Recipients.UNKNOWN,
                new SendResultLog(meters, System::nanoTime),
                null);
    }
}
