// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.fleet;

import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.bench.faults.Wait;
import org.apache.rocketmq.mqtt.bench.mqtt.Publish;
import org.apache.rocketmq.remoting.exception.RemotingException;
import org.apache.rocketmq.remoting.protocol.ResponseCode;

/** A backend service that uses the RocketMQ SDK as docs/guides/messages.md describes. Any thread may send. */
final class SdkBackend implements AutoCloseable {
    private static final int QUEUES = 4;
    private static final int TIMEOUT_MILLIS = 60_000;

    private final Checks checks;
    private final DefaultMQProducer producer = new DefaultMQProducer("fleet_commands");
    private final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer("fleet_reports");

    /** One thread sends to each queue, which keeps the order of an MQTT topic. */
    private final List<ExecutorService> senders =
            Stream.generate(Executors::newSingleThreadExecutor).limit(QUEUES).toList();

    private final Map<String, Long> nextOffsets = new ConcurrentHashMap<>();

    SdkBackend(Checks checks) {
        this.checks = checks;
    }

    /** Creates the parent topics of these devices and of the firmware, and consumes the former. */
    void start(String nameServer, List<DeviceType> types) throws MQClientException, IOException {
        producer.setNamesrvAddr(nameServer);
        producer.setSendMsgTimeout(TIMEOUT_MILLIS);
        producer.start();
        create(Rollout.PARENT_TOPIC);
        for (DeviceType type : types) {
            create(type.label());
            consumer.subscribe(type.label(), "MQTT_COMMON");
        }
        consumer.setNamesrvAddr(nameServer);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.setConsumeThreadMin(1);
        consumer.registerMessageListener((MessageListenerOrderly) (messages, context) -> {
            messages.forEach(this::received);
            return ConsumeOrderlyStatus.SUCCESS;
        });
        consumer.start();
    }

    @SuppressWarnings("deprecation") // the alternative to createTopic is in rocketmq-tools, which needs many libraries
    private void create(String topic) throws IOException {
        Wait.until("RocketMQ has the topic " + topic, () -> {
            try {
                producer.createTopic("DefaultCluster", topic, QUEUES, Map.of());
                return producer.fetchPublishMessageQueues(topic).size() == QUEUES;
            } catch (MQClientException e) {
                throw new IOException(e.getMessage(), e);
            }
        });
    }

    /** The SDK may read an offset twice. A repeat by a gateway has a new offset. */
    private void received(MessageExt message) {
        String queue = message.getTopic() + "/" + message.getQueueId();
        if (message.getQueueOffset() >= nextOffsets.getOrDefault(queue, 0L)) {
            nextOffsets.put(queue, message.getQueueOffset() + 1);
            int qos = Integer.parseInt(message.getProperty("qosLevel"));
            checks.arrivedAtBackend(Unpooled.wrappedBuffer(message.getBody()), qos, false);
        }
    }

    void send(Publish message) {
        int queue = Math.floorMod(message.topic().hashCode(), QUEUES);
        senders.get(queue).execute(() -> {
            try {
                Wait.until("the broker is not busy", () -> store(message, queue));
                checks.messages().acknowledged(message);
            } catch (IOException | IllegalStateException e) {
                checks.history()
                        .finding(MessageChecker.BACKEND, "sends that failed in RocketMQ", message.topic() + ": " + e);
            }
        });
    }

    /** @return false if the broker was busy. After other errors it may have the message, so a second try could repeat it */
    private boolean store(Publish publish, int queue) {
        Message message = new Message(publish.topic().split("/", 2)[0], publish.payload());
        message.putUserProperty("originMqttTopic", publish.topic());
        message.putUserProperty("qosLevel", Integer.toString(publish.qos()));
        message.putUserProperty("retain", Boolean.toString(publish.retain()));
        try {
            producer.send(message, (queues, sent, argument) -> queues.get(queue), queue);
            return true;
        } catch (MQBrokerException | MQClientException | RemotingException e) {
            if (e instanceof MQBrokerException refusal && refusal.getResponseCode() == ResponseCode.SYSTEM_BUSY) {
                return false;
            }
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        senders.forEach(ExecutorService::shutdownNow);
        consumer.shutdown();
        producer.shutdown();
    }
}
