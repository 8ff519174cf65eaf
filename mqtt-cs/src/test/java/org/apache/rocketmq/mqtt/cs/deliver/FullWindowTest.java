// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import static org.apache.rocketmq.mqtt.cs.Bytes.pubAck;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.assertj.core.api.Assertions.assertThat;

import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.UnreadMessages.Content;
import org.apache.rocketmq.mqtt.common.port.InMemoryQueue;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.Test;

/** A client that acknowledges nothing gets messages from memory until its in-flight window is full. */
final class FullWindowTest {

    private static final int WINDOW = 4;

    private final FakePorts fakes = new FakePorts(1, 16);
    private final TestGateway gateway =
            new TestGateway(fakes, TestSettings.defaults().with(s -> s.maxInflight = WINDOW));

    private TestClient connect() {
        TestClient client = gateway.open();
        client.send(Bytes.connect("MQTT", 4, 0, 0, text("c")));
        return client;
    }

    private void publish(int number) {
        Message message = new Message(
                new TopicName("a"), Payload.ofUtf8(Integer.toString(number)), Qos.AT_LEAST_ONCE, false, null);
        long position = fakes.store.recentPoint().at("broker-0");
        fakes.store.append(message);
        queue().announce(position, new Content(message, 0));
        notifySubscriber();
    }

    private InMemoryQueue queue() {
        return fakes.store.queue(fakes.store.queueOf(new TopicFilter("a")));
    }

    /** The gateway reads everything from the broker. */
    private void read() {
        queue().read(Integer.MAX_VALUE);
        notifySubscriber();
    }

    private void notifySubscriber() {
        fakes.store.notifyListeners(queue());
        gateway.run();
    }

    @Test
    void theNextConnectionGetsEachMessageOnce() {
        fakes.store.setReadsAtOnce(false);
        TestClient client = connect();
        client.subscribe("a", 1);
        publish(0);
        read(); // the first message of a publisher is not delivered early
        for (int number = 1; number <= WINDOW; number++) {
            publish(number);
        }
        assertThat(client.received())
                .filteredOn(packet -> packet.startsWith("PUBLISH"))
                .hasSize(WINDOW);
        assertThat(gateway.count("mqtt_deliver_from_memory")).isEqualTo(WINDOW - 1);
        read();

        client.drop();
        client = connect();
        assertThat(client.received())
                .containsExactly(
                        "CONNACK 0 present",
                        "PUBLISH q1 id=1 dup a 0",
                        "PUBLISH q1 id=2 dup a 1",
                        "PUBLISH q1 id=3 dup a 2",
                        "PUBLISH q1 id=4 dup a 3");
        client.send(pubAck(1));
        assertThat(client.received()).containsExactly("PUBLISH q1 id=5 a 4");
        gateway.close();
    }
}
