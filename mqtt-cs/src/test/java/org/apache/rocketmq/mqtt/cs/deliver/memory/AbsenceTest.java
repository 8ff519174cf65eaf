// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver.memory;

import static org.apache.rocketmq.mqtt.cs.Bytes.pubAck;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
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

/** A client gets messages from memory, and connects again to a gateway that knows only an earlier end of the log. */
final class AbsenceTest {

    private static final String PRESENT = "CONNACK 0 present";

    private final FakePorts fakes = new FakePorts();
    private final TestGateway gateway = new TestGateway(fakes, TestSettings.defaults());

    @AfterEach
    void close() {
        gateway.close();
    }

    @Test
    void doesNotRepeatQos0OnAnotherGateway() {
        fakes.known = receiveFromMemoryAndMove(0);

        TestClient moved = connect();
        gateway.store("a", "next", 0);

        assertThat(moved.received()).containsExactly(PRESENT, "PUBLISH q0 a next");
    }

    @Test
    void doesNotRepeatQos1ThatWasAcknowledgedBeforeItWasRead() {
        fakes.known = receiveFromMemoryAndMove(1);

        assertThat(connect().received()).containsExactly(PRESENT);
    }

    @Test
    void answersConnectWhenTheEndOfTheLogIsKnown() {
        receiveFromMemoryAndMove(0);
        fakes.ends.shut();
        TestClient moved = connect();
        assertThat(moved.received()).isEmpty();

        fakes.ends.open();
        gateway.run();

        assertThat(moved.received()).containsExactly(PRESENT);
    }

    @Test
    void deliversQos0AfterTheConnackAlthoughTheBrokerHasNotToldItsEnd() {
        receiveFromMemoryAndMove(0);
        gateway.store("a", "away", 0);
        fakes.endsAreUnknown = true;
        TestClient moved = connect();
        long connected = System.currentTimeMillis();
        await().pollInterval(Duration.ofMillis(1)).until(() -> System.currentTimeMillis() > connected);

        gateway.store("a", "present", 0);

        assertThat(moved.received()).containsExactly(PRESENT, "PUBLISH q0 a present");
    }

    @Test
    void deliversQos0OfASilentBrokerFromItsNextAnswerOnAtAnyTime() {
        receiveFromMemoryAndMove(0);
        fakes.endsAreUnknown = true;
        TestClient moved = connect();
        fakes.endsAreUnknown = false;
        fakes.toldEnds = fakes.store.recentPoint();

        gateway.store("a", "next", 0);

        assertThat(moved.received()).containsExactly(PRESENT, "PUBLISH q0 a next");
    }

    /** Returns the end of the log before the message. */
    private StartPoint receiveFromMemoryAndMove(int qos) {
        TestClient client = connect();
        assertThat(client.received()).containsExactly("CONNACK 0");
        client.subscribe("a", 2);
        fakes.store.setReadsAtOnce(false);
        storeAndAnnounce("earlier", 0);
        queue().read(1); // the first message of a publisher is not delivered from memory
        StartPoint end = fakes.store.recentPoint();
        storeAndAnnounce("m", qos);
        assertThat(client.received()).hasSize(2);
        if (qos > 0) {
            client.send(pubAck(1));
        }
        client.drop();
        fakes.store.setReadsAtOnce(true);
        queue().read(1);
        return end;
    }

    private void storeAndAnnounce(String payload, int qos) {
        StartPoint end = fakes.store.recentPoint();
        Message message = new Message(new TopicName("a"), Payload.ofUtf8(payload), Qos.of(qos), false, null);
        fakes.store.append(message);
        queue().announce(end.at(queue().broker()), new Content(message, 1));
        fakes.store.notifyListeners(queue());
        gateway.run();
    }

    private InMemoryQueue queue() {
        return fakes.store.queue(fakes.store.queueOf(new TopicFilter("a")));
    }

    private TestClient connect() {
        TestClient client = gateway.open();
        client.send(Bytes.connect("MQTT", 4, 0, 0, text("c")));
        return client;
    }
}
