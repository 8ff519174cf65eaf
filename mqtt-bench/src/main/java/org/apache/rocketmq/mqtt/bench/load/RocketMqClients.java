// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.mqtt.bench.mqtt.Publish;
import org.apache.rocketmq.mqtt.bench.mqtt.SessionClient;
import org.jspecify.annotations.Nullable;

/**
 * Pairs of clients that use the plain RocketMQ SDK, to compare MQTT with it. Publisher i sends to queue i of one topic,
 * and subscriber i gets the messages of this queue. All share one producer and one consumer.
 */
public final class RocketMqClients implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int SETUP_SECONDS = 60;

    private final Options options;
    private final int pairs;
    private final boolean consuming;
    private final String topic;
    private final DefaultMQProducer producer = new DefaultMQProducer("bench_raw");
    private final DefaultMQPushConsumer consumer;
    private final Map<Integer, SessionClient.Listener> subscribers = new ConcurrentHashMap<>();
    private final Set<Integer> ready = ConcurrentHashMap.newKeySet();

    /** @param consuming whether each publisher has a subscriber; if not, messages are only stored */
    public RocketMqClients(Options options, boolean consuming) {
        this.options = options;
        this.consuming = consuming;
        pairs = options.number("pairs");
        topic = "bench_raw_" + pairs;
        consumer = new DefaultMQPushConsumer(topic + "_push");
    }

    /** Makes the topic if it is missing, waits until messages of each queue arrive, and makes the clients. */
    public LoadClients open() throws Exception {
        producer.setNamesrvAddr(options.get("namesrv"));
        producer.setInstanceName("bench-send-" + System.nanoTime());
        producer.setRetryTimesWhenSendAsyncFailed(0);
        producer.setRetryTimesWhenSendFailed(0);
        producer.start();
        List<MessageQueue> queues =
                createTopic(producer, options.get("cluster"), topic, pairs).subList(0, pairs);
        consumer.setNamesrvAddr(options.get("namesrv"));
        consumer.setInstanceName("bench-push-" + System.nanoTime());
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET);
        consumer.subscribe(topic, "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            messages.forEach(this::received);
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
        for (int tries = 0; ready.size() < pairs; tries++) {
            if (tries == SETUP_SECONDS * 5) {
                throw new IllegalStateException("topic " + topic + " does not work after " + SETUP_SECONDS + " s");
            }
            for (MessageQueue queue : queues) {
                producer.send(new Message(topic, new byte[1]), queue, TIMEOUT_MILLIS);
            }
            Pacer.sleep(0.2);
        }
        if (!consuming) {
            consumer.suspend();
        }
        LoadClients.Settings settings = new LoadClients.Settings(options.number("size"), true, false);
        // the consumer gives messages to several threads, which may change their order
        DeliveryChecker checker = new DeliveryChecker((qos, from, to) -> true, true);
        return new LoadClients(
                        Topology.of("raw", pairs, pairs, consuming ? pairs : 0, false, 1, 1),
                        settings,
                        (index, node, id, clean, events) -> new Client(queues.get(index), events),
                        checker)
                .open();
    }

    /** Returns the queues of a topic, which is made or enlarged if it has fewer than {@code count}. */
    @SuppressWarnings("deprecation") // the alternative to createTopic is in rocketmq-tools, which needs many libraries
    public static List<MessageQueue> createTopic(DefaultMQProducer producer, String cluster, String topic, int count)
            throws MQClientException {
        if (queues(producer, topic).size() < count) {
            producer.createTopic(cluster, topic, count, Map.of());
        }
        if (!Pacer.await(SETUP_SECONDS, () -> queues(producer, topic).size() >= count)) {
            throw new IllegalStateException("topic " + topic + " does not work after " + SETUP_SECONDS + " s");
        }
        return queues(producer, topic);
    }

    private static List<MessageQueue> queues(DefaultMQProducer producer, String topic) {
        try {
            return producer.fetchPublishMessageQueues(topic);
        } catch (MQClientException noRoute) {
            return List.of();
        }
    }

    /** A message of one byte tests the queue. */
    private void received(MessageExt message) {

        if (message.getBody().length == 1) {
            ready.add(message.getQueueId());
        } else {
            SdkClient.deliver(message, subscribers.get(message.getQueueId()));
        }
    }

    private final class Client extends SdkClient {
        private final MessageQueue queue;

        Client(MessageQueue queue, SessionClient.Listener events) {
            super(events, filter -> subscribers.put(queue.getQueueId(), events));
            this.queue = queue;
        }

        @Override
        public void publish(Supplier<@Nullable Publish> next, int most) {
            for (int i = 0; i < most; i++) {
                Publish message = next.get();
                if (message == null) {
                    return;
                }
                send(message);
            }
        }

        private void send(Publish message) {
            SendCallback callback = new SendCallback() {
                @Override
                public void onSuccess(SendResult result) {
                    events.acknowledged(message);
                }

                @Override
                public void onException(Throwable e) {
                    failed(message, e);
                }
            };
            try {
                producer.send(new Message(topic, message.payload()), queue, callback, TIMEOUT_MILLIS);
            } catch (Exception e) {
                callback.onException(e);
            }
        }
    }

    @Override
    public void close() {
        consumer.shutdown();
        producer.shutdown();
    }
}
