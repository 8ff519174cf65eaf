// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.StoredQueues;

/** Each queue has ten messages, at the positions 0 to 9 of the broker {@code b}. */
final class FakeQueues implements StoredQueues {

    private static final Entry LATEST = new Entry(
            "retry.9",
            new Message(new TopicName("a/9"), Payload.ofUtf8("x"), Qos.AT_LEAST_ONCE, false, null),
            "b",
            2_000,
            "not acknowledged");

    private final Map<QueueName, List<Entry>> latest = new ConcurrentHashMap<>();

    /** Messages of each queue at the broker {@code other}, from position 0 on. */
    volatile long atOtherBroker;

    /** Replaces the latest message of a queue. */
    void store(QueueName queue, Message message, long storedAtMillis) {
        store(queue, message, storedAtMillis, 1);
    }

    void store(QueueName queue, Message message, long storedAtMillis, int times) {
        latest.put(
                queue,
                Collections.nCopies(times, new Entry("copy." + storedAtMillis, message, "b", storedAtMillis, null, 9)));
    }

    @Override
    public CompletionStage<Waiting> waiting(QueueName queue, StartPoint from) {
        return CompletableFuture.completedStage(
                new Waiting(10 - from.at("b") + Math.max(0, atOtherBroker - from.at("other")), 1_000));
    }

    @Override
    public CompletionStage<StartPoint> startAt(QueueName queue, long millis) {
        return CompletableFuture.completedStage(new StartPoint(Map.of("b", millis)));
    }

    @Override
    public CompletionStage<List<Entry>> latest(QueueName queue, int most) {
        return CompletableFuture.completedStage(latest.getOrDefault(queue, List.of(LATEST)));
    }

    @Override
    public QueueName deadLetterQueueOf(ClientId client) {
        return new QueueName("dead-" + client.value().length());
    }
}
