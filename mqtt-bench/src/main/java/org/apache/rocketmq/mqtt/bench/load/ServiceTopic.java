// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.bench.mqtt.Publish;
import org.apache.rocketmq.mqtt.bench.mqtt.SessionClient;

/**
 * The RocketMQ topic of a backend service, with a producer and a push consumer that have the SDK's default settings, except
 * for the time-out. Belongs to the thread of the scenario; any thread may send.
 */
final class ServiceTopic implements AutoCloseable {
    /** As in a topic of {@code mqadmin updateTopic}. */
    private static final int QUEUES = 8;

    /** After a time-out, the SDK sends a message again. */
    private static final int TIMEOUT_MILLIS = 30_000;

    private static final String MQTT_TOPIC = "originMqttTopic";

    private final Options options;
    private final String topic;
    private final DefaultMQProducer producer = new DefaultMQProducer("bench_service");
    private final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer("bench_service_push");
    private final Map<String, SessionClient.Listener> byMqttTopic = new ConcurrentHashMap<>();

    ServiceTopic(Options options) {
        this.options = options;
        this.topic = options.get("first");
    }

    /** Makes the topic if it is missing. */
    void startProducer() throws MQClientException {
        producer.setNamesrvAddr(options.get("namesrv"));
        producer.setInstanceName("bench-send-" + System.nanoTime());
        producer.setSendMsgTimeout(TIMEOUT_MILLIS);
        producer.start();
        RocketMqClients.createTopic(producer, options.get("cluster"), topic, QUEUES);
    }

    /** The SDK chooses the queue. */
    void send(Publish command) throws Exception {
        Message message = new Message(topic, command.payload());
        message.putUserProperty(MQTT_TOPIC, command.topic());
        producer.send(message);
    }

    /** Returns a factory of subscribers that get the messages of their MQTT topic from the consumer. */
    LoadClients.Factory startConsumer() throws MQClientException {
        long startMillis = System.currentTimeMillis();
        consumer.setNamesrvAddr(options.get("namesrv"));
        consumer.setInstanceName("bench-push-" + System.nanoTime());
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(topic, "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            for (MessageExt message : messages) {
                if (message.getBornTimestamp() >= startMillis) { // the others are of earlier runs
                    SdkClient.deliver(message, byMqttTopic.get(String.valueOf(message.getProperty(MQTT_TOPIC))));
                }
            }
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
        return (index, node, id, clean, events) -> new SdkClient(events, filter -> byMqttTopic.put(filter, events));
    }

    @Override
    public void close() {
        consumer.shutdown();
        producer.shutdown();
    }
}
