// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.example;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;

/** A backend service that receives messages from devices with the RocketMQ SDK. */
public final class RocketMqConsumer implements Program {

    public static void main(String[] args) {
        System.exit(Program.execute(new RocketMqConsumer(), args));
    }

    @Override
    public Options options() {
        return NameServer.withOptions(new Options("RocketMqConsumer: prints messages of devices (RocketMQ SDK)"))
                .with(
                        "topic",
                        "demo",
                        "RocketMQ topic = first level of the MQTT topic; made if it is missing (see openTopics)")
                .with("cluster", "DefaultCluster", "RocketMQ cluster to make it in")
                .with("group", "demo_consumer", "consumer group: its members share the messages")
                .with("old", "false", "true: also print messages from before the start")
                .with("answer", "", "text for devices that wait for an answer (see MqttRequest); empty: none")
                .with(
                        "default-topic",
                        "MQTT_DEFAULT",
                        "defaultParentTopic of the gateway, for answers to other first levels")
                .with("receipts", "false", "true: print receipts in place of the messages of the topic")
                .with("count", 0, "stop after so many messages; 0: never")
                .with("timeout", 0, "give up after so many seconds; 0: never");
    }

    @Override
    public int run(Options options) throws Exception {
        Countdown countdown = new Countdown(options);
        boolean isReceipts = options.oneOf("receipts", "true", "false").equals("true");
        String topic = isReceipts ? "MQTT_CLIENT_EVENTS" : options.text("topic");
        // All members of a group must subscribe to the same.
        String group = options.text("group") + (isReceipts ? "_receipts" : "");
        // A new group of a new topic begins with the first message, in spite of ConsumeFromWhere.
        long since = options.oneOf("old", "true", "false").equals("true") ? 0 : System.currentTimeMillis();
        createTopic(options, topic);

        DefaultMQProducer answers = new DefaultMQProducer("demo_answers");
        useNameServer(answers, options);
        answers.start();
        CountDownLatch assigned = new CountDownLatch(1);
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(group);
        useNameServer(consumer, options);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET);
        consumer.subscribe(topic, isReceipts ? "receipt" : DeviceProperty.TAG);
        consumer.setMessageQueueListener((name, all, mine) -> {
            if (!name.startsWith(MixAll.RETRY_GROUP_TOPIC_PREFIX) && !mine.isEmpty()) {
                assigned.countDown();
            }
        });
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            try {
                for (MessageExt message : messages) {
                    if (message.getBornTimestamp() >= since) {
                        answer(message, options, answers);
                        countdown.print(
                                isReceipts ? new String(message.getBody(), StandardCharsets.UTF_8) : line(message));
                    }
                }
                return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
            } catch (Exception e) {
                System.err.println("not answered: " + e);
                return ConsumeConcurrentlyStatus.RECONSUME_LATER;
            }
        });
        consumer.start();
        try {
            if (!assigned.await(60, TimeUnit.SECONDS)) {
                throw new MQClientException("no queue of " + topic + " within 60 s: is the group full?", null);
            }
            System.out.println("ready topic=" + topic + " group=" + group);
            return countdown.await();
        } finally {
            consumer.shutdown();
            answers.shutdown();
        }
    }

    private static void answer(MessageExt request, Options options, DefaultMQProducer answers) throws Exception {
        String text = options.text("answer");
        if (!text.isEmpty() && request.getProperty(DeviceProperty.RESPONSE_TOPIC) != null) {
            answers.send(answerTo(request, text, options.text("default-topic")));
        }
    }

    /** An ordinary message to the topic that the device named. A random first level must not become a RocketMQ topic. */
    static Message answerTo(MessageExt request, String text, String defaultTopic) {
        String topic = request.getProperty(DeviceProperty.RESPONSE_TOPIC);
        String parent = LightQueue.parentTopicOf(topic);
        Message answer = new Message(
                parent.equals(request.getTopic()) ? parent : defaultTopic, text.getBytes(StandardCharsets.UTF_8));
        answer.putUserProperty(DeviceProperty.TOPIC, topic);
        String correlation = request.getProperty(DeviceProperty.CORRELATION);
        if (correlation != null) {
            answer.putUserProperty(DeviceProperty.CORRELATION, correlation);
        }
        return answer;
    }

    /** The SDK's 3 s are too short for the first request of a new process on a busy host. */
    private static void useNameServer(ClientConfig client, Options options) {
        NameServer.use(client, options);
        client.setMqClientApiTimeout(10_000);
    }

    /** Creates a missing topic, so that the consumer can start before the first message. */
    @SuppressWarnings("deprecation") // the alternative to createTopic is in rocketmq-tools, which needs many libraries
    private static void createTopic(Options options, String topic) throws MQClientException {
        String cluster = options.text("cluster");
        DefaultMQProducer producer = new DefaultMQProducer("demo_topic");
        useNameServer(producer, options);
        producer.start();
        try {
            if (!exists(producer, topic)) {
                producer.createTopic(cluster, topic, 4, Map.of());
            }
        } catch (MQClientException e) {
            throw new IllegalStateException(
                    "cannot make topic " + topic + " in cluster " + cluster + ", name server "
                            + options.text("namesrv"),
                    e);
        } finally {
            producer.shutdown();
        }
    }

    private static boolean exists(DefaultMQProducer producer, String topic) {
        try {
            return !producer.fetchPublishMessageQueues(topic).isEmpty();
        } catch (MQClientException noRoute) {
            return false;
        }
    }

    static String line(MessageExt message) {
        DeviceMessage published = DeviceMessage.of(message);
        return "received topic=" + published.topic()
                + " qos=" + message.getProperty(DeviceProperty.QOS)
                + " client=" + message.getProperty(DeviceProperty.CLIENT_ID)
                + " retain=" + message.getProperty(DeviceProperty.RETAIN)
                + " payload=" + published.payload();
    }
}
