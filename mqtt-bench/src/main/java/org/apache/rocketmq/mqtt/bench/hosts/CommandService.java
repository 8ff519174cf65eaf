// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.hosts;

import java.io.IOException;
import java.util.Objects;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.mqtt.bench.faults.Wait;
import org.apache.rocketmq.mqtt.bench.load.Pacer;
import org.apache.rocketmq.mqtt.bench.load.RocketMqClients;
import org.apache.rocketmq.remoting.exception.RemotingException;

/**
 * A backend service that sends commands to the devices in turn, with the RocketMQ SDK. It has nine RocketMQ topics, so that each
 * node reads some of them.
 */
final class CommandService implements AutoCloseable {
    /** The beginning of their names. */
    static final String TOPIC = "cmd";

    private static final int TOPICS = 9;
    private static final int QUEUES = 4;
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final double SECONDS_BETWEEN_COMMANDS = 15;

    private final DefaultMQProducer producer = new DefaultMQProducer("commands");
    private final Recorder recorder;

    CommandService(Recorder recorder) {
        this.recorder = recorder;
    }

    /** The MQTT topic. Each RocketMQ topic has devices at all nodes. */
    static String topicOf(int device) {
        return TOPIC + device / Roles.NODES.size() % TOPICS + "/" + device;
    }

    void start() throws MQClientException, IOException {
        producer.setNamesrvAddr(Servers.NAME_SERVER);
        producer.setSendMsgTimeout(TIMEOUT_MILLIS);
        producer.setRetryTimesWhenSendFailed(0);
        producer.start();
        for (int i = 0; i < TOPICS; i++) {
            create(TOPIC + i);
        }
    }

    /** A broker that has just started may not be known to the name server yet. */
    private void create(String topic) throws IOException {
        Wait.until("RocketMQ has the topic " + topic, () -> {
            try {
                return !RocketMqClients.createTopic(producer, "DefaultCluster", topic, QUEUES)
                        .isEmpty();
            } catch (MQClientException e) {
                throw new IOException(e.getMessage(), e);
            }
        });
    }

    /** Sends until it is closed. */
    Pacer load(int devices) {
        // With a step that is a prime, neighbours in time are in different topics.
        return new Pacer(devices / SECONDS_BETWEEN_COMMANDS, (number, due) -> send((int) (number * 10_007 % devices)));
    }

    private void send(int device) {
        String topic = topicOf(device);
        int number = recorder.made(History.SERVICE, device, 1);
        Message message = new Message(
                topic.split("/", 2)[0], Device.message(topic, 1, number).payload());
        message.putUserProperty("originMqttTopic", topic);
        message.putUserProperty("qosLevel", "1");
        try {
            producer.send(message);
            recorder.acknowledged(number);
        } catch (MQBrokerException | MQClientException | RemotingException e) {
            // No fault hits the broker or the way to it, so this says nothing about the nodes.
            System.err.println("RocketMQ has not taken a command: "
                    + Objects.requireNonNullElse(e.getCause(), e)
                            .toString()
                            .lines()
                            .findFirst()
                            .orElse(""));
            recorder.withdrawn(number);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            recorder.withdrawn(number);
        }
    }

    @Override
    public void close() {
        producer.shutdown();
    }
}
