// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.example;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.MessageQueueSelector;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.Message;

/** A backend service that sends messages to devices with the RocketMQ SDK. */
public final class RocketMqProducer implements Program {

    /** Messages with the same key go to one broker, and keep their order. A single broker needs no selector. */
    private static final MessageQueueSelector BY_KEY =
            (queues, message, key) -> queues.get(Math.floorMod(key.hashCode(), queues.size()));

    public static void main(String[] args) {
        System.exit(Program.execute(new RocketMqProducer(), args));
    }

    @Override
    public Options options() {
        return NameServer.withOptions(new Options("RocketMqProducer: sends messages to devices (RocketMQ SDK)"))
                .with("way", "plain", "plain: to a topic; queue: into the light queue of a topic; p2p: to one client")
                .with("topic", "demo", "RocketMQ topic = first level of the MQTT topic")
                .with(
                        "default-topic",
                        "MQTT_DEFAULT",
                        "defaultParentTopic of the gateway: as --topic, it takes any first level")
                .with("mqtt-topic", "", "MQTT topic, for example demo/r/1 (plain: optional, queue: needed)")
                .with("client-id", "", "p2p: the receiving client; it needs no subscription")
                .with("payload", "hello", "text; %d in it becomes the number of the message")
                .with("request", "false", "true: wait for the answer of a device (see MqttRequest)")
                .with("receipt", "", "a reference of your own: asks for a receipt (see RocketMqConsumer --receipts)")
                .with("count", 1, "number of messages")
                .with("interval", 0, "milliseconds between two messages")
                .with("timeout", 10, "seconds to wait for an answer");
    }

    @Override
    public int run(Options options) throws Exception {
        int count = options.number("count", 1, Integer.MAX_VALUE);
        int interval = options.number("interval", 0, 3_600_000);
        int timeout = options.number("timeout", 1, 3_600);
        boolean isRequest = options.oneOf("request", "true", "false").equals("true");
        message(options, 1);
        DefaultMQProducer producer = new DefaultMQProducer("demo_producer");
        NameServer.use(producer, options);
        producer.setSendMsgTimeout(timeout * 1000);
        producer.setMqClientApiTimeout(timeout * 1000); // also for the name server
        producer.start();
        try {
            for (int i = 1; i <= count; i++) {
                Message message = message(options, i);
                if (isRequest) {
                    Message answer = producer.request(message, timeout * 1000L);
                    System.out.println("answered client=" + answer.getProperty(DeviceProperty.CLIENT_ID) + " payload="
                            + DeviceMessage.of(answer).payload());
                } else if (!send(producer, message)) {
                    return FAILED;
                }
                if (i < count) {
                    TimeUnit.MILLISECONDS.sleep(interval);
                }
            }
        } finally {
            producer.shutdown();
        }
        return DONE;
    }

    private static boolean send(DefaultMQProducer producer, Message message) throws Exception {
        String mqttTopic = message.getProperty(DeviceProperty.TOPIC);
        SendResult result = producer.send(message, BY_KEY, mqttTopic == null ? message.getTopic() : mqttTopic);
        if (result.getSendStatus() != SendStatus.SEND_OK) {
            System.err.println("failed: " + result);
            return false;
        }
        System.out.println("sent topic=" + message.getTopic() + (mqttTopic == null ? "" : " mqttTopic=" + mqttTopic)
                + " payload=" + new String(message.getBody(), StandardCharsets.UTF_8));
        return true;
    }

    static Message message(Options options, int number) throws UsageException {
        String topic = options.text("topic");
        String payload = options.text("payload").replace("%d", Integer.toString(number));
        if (payload.isEmpty()) {
            throw new UsageException("--payload: empty (expected: RocketMQ has no empty messages)");
        }
        Message message = new Message(topic, payload.getBytes(StandardCharsets.UTF_8));
        switch (options.oneOf("way", "plain", "queue", "p2p")) {
            case "queue" -> intoQueues(message, options.text("mqtt-topic"));
            case "p2p" -> toClient(message, options.text("client-id"));
            default -> plain(message, options.text("mqtt-topic"));
        }
        String mqttTopic = message.getProperty(DeviceProperty.TOPIC);
        if (mqttTopic != null && !topic.equals(options.text("default-topic"))) {
            checkParent(message, mqttTopic);
        }
        if (!options.text("receipt").isEmpty()) {
            message.putUserProperty("mqttReceipt", options.text("receipt"));
        }
        return message;
    }

    /** Without the property, the MQTT topic is the RocketMQ topic. */
    private static void plain(Message message, String mqttTopic) {
        if (!mqttTopic.isEmpty()) {
            message.putUserProperty(DeviceProperty.TOPIC, mqttTopic);
        }
    }

    /** The fastest way: the broker itself puts the message into the queue. The gateway serves wildcards. */
    private static void intoQueues(Message message, String mqttTopic) throws UsageException {
        if (mqttTopic.isEmpty()) {
            throw new UsageException("--mqtt-topic: missing (expected: with --way queue)");
        }
        message.putUserProperty(DeviceProperty.TOPIC, mqttTopic);
        message.putUserProperty(LightQueue.DISPATCH_PROPERTY, LightQueue.nameOf(mqttTopic));
    }

    private static void toClient(Message message, String clientId) throws UsageException {
        if (clientId.isEmpty()) {
            throw new UsageException("--client-id: missing (expected: with --way p2p)");
        }
        message.putUserProperty(DeviceProperty.TOPIC, message.getTopic() + "/p2p/" + clientId);
    }

    private static void checkParent(Message message, String mqttTopic) throws UsageException {
        String parent = LightQueue.parentTopicOf(mqttTopic);
        if (!parent.equals(message.getTopic())) {
            throw new UsageException("--topic: " + message.getTopic() + " (expected: " + parent
                    + ", the first level of --mqtt-topic " + mqttTopic + ")");
        }
    }
}
