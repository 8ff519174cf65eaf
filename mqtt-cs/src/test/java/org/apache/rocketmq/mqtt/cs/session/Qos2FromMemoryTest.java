// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.apache.rocketmq.mqtt.cs.Bytes.pubComp;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubRec;
import static org.apache.rocketmq.mqtt.cs.Bytes.publish;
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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Subscribers get a message of QoS 2 before it is read from the broker, unless they could get it twice. */
final class Qos2FromMemoryTest {

    private static final byte[] CONNECT = Bytes.connect("MQTT", 4, 0, 0, Bytes.text("device"));

    private final FakePorts fakes = new FakePorts(1, 16);
    private final TestGateway old = new TestGateway(fakes, TestSettings.defaults());
    private final TestGateway next =
            new TestGateway(fakes, fakes.ports(fakes.cluster.join("next")), TestSettings.defaults());
    private final TestClient device = old.open();

    @AfterEach
    void releasesAllResources() {
        old.abandon();
        next.close();
        old.close();
    }

    private void assertSecondMessageFromMemory(boolean expected, Runnable beforeTheBrokerAnswers) {
        device.send(CONNECT);
        device.send(publish("a", "first", 2, 1));
        fakes.appendAnswers.shut();
        device.send(publish("a", "second", 2, 2));
        beforeTheBrokerAnswers.run();
        fakes.appendAnswers.open();
        old.run();
        assertThat(fakes.qos2FromMemory).containsExactly(false, expected);
    }

    @Test
    void theFirstCopyComesFromMemory() {
        assertSecondMessageFromMemory(true, () -> {});
    }

    @Test
    void aMessageIsReadIfItsClientMayHaveRepeatedIt() {
        assertSecondMessageFromMemory(false, device::drop);
    }

    @Test
    void aMessageIsReadIfTheLeaseMayHaveEnded() {
        assertSecondMessageFromMemory(false, () -> fakes.member.leaseIsSure(false));
    }

    @Test
    void aCrashRepeatsNoMessageThatCameFromMemory_MQTT_4_3_3_1() {
        fakes.store.setReadsAtOnce(false);
        device.send(CONNECT);
        device.subscribe("a", 2);
        for (int id = 1; id <= 3; id++) {
            announce("m" + id);
            if (id == 1) {
                read(); // the first message of a gateway is not delivered early
            }
            assertThat(device.received()).contains("PUBLISH q2 id=" + id + " a m" + id);
            if (id < 3) {
                device.send(pubRec(id));
                device.send(pubComp(id));
            }
        }
        assertThat(old.count("mqtt_deliver_from_memory")).isEqualTo(2);

        fakes.cluster.kill("here");
        fakes.metadata.nodeDied();
        queue().read(Integer.MAX_VALUE);
        TestClient again = next.open();
        again.send(CONNECT);

        assertThat(again.received()).containsExactly("CONNACK 0 present", "PUBLISH q2 id=3 dup a m3");
    }

    private void announce(String payload) {
        Message message = new Message(new TopicName("a"), Payload.ofUtf8(payload), Qos.EXACTLY_ONCE, false, null);
        long position = fakes.store.recentPoint().at("broker-0");
        fakes.store.append(message);
        queue().announce(position, new Content(message, 0));
        notifySubscriber();
    }

    private void read() {
        queue().read(Integer.MAX_VALUE);
        notifySubscriber();
    }

    private void notifySubscriber() {
        fakes.store.notifyListeners(queue());
        old.run();
    }

    private InMemoryQueue queue() {
        return fakes.store.queue(fakes.store.queueOf(new TopicFilter("a")));
    }
}
