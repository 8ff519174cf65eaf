// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.port.Offer;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.MoveRequest;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A device with a stored session was offered a command, which the broker has yet to store. */
final class OfferedCommandTest {

    private static final byte[] CONNECT = Bytes.connect("MQTT", 4, 0, 0, Bytes.text("device"));
    private static final Message COMMAND =
            new Message(new TopicName("command"), Payload.ofUtf8("open"), Qos.AT_LEAST_ONCE, false, null);

    private final FakePorts fakes = new FakePorts();
    private final SpiedPorts spied = new SpiedPorts(fakes.ports());
    private final TestGateway gateway = new TestGateway(fakes, spied.ports, TestSettings.defaults());
    private final TestClient device = gateway.openAtFront();
    private final CompletableFuture<Offer.Place> place = new CompletableFuture<>();

    @BeforeEach
    void offer() {
        device.send(CONNECT);
        device.subscribe("command", 1);
        List<Offer.Taker> listeners = spied.arguments("watch", Offer.Taker.class);
        listeners
                .get(listeners.size() - 1)
                .onOffer(new Offer(COMMAND, "broker-0", Host.system().nanos(), () -> {}, place, () -> true, -1));
        gateway.run();
        assertThat(device.received()).containsExactly("PUBLISH q1 id=1 command open");
        device.send(Bytes.pubAck(1));
    }

    @AfterEach
    void releasesAllResources() {
        gateway.close();
    }

    private void storeCommand() {
        long position = fakes.store.recentPoint().at("broker-0");
        gateway.store(COMMAND);
        place.complete(new Offer.Place("broker-0", position, -1));
        gateway.run();
    }

    @Test
    void theAnswerIsStoredAfterTheCommand() {
        device.send(Bytes.publish("state", "opened"));

        storeCommand();

        assertThat(fakes.store.appended())
                .extracting(each -> each.payload().utf8())
                .containsExactly("open", "opened");
    }

    @Test
    void theNextConnectionDoesNotGetTheCommandAgain() {
        device.drop();
        storeCommand();

        TestClient back = gateway.open();
        back.send(CONNECT);

        assertThat(back.received()).containsExactly("CONNACK 0 present");
    }

    @Test
    void aMoveWaitsForThePlaceOfTheCommand() {
        device.fire(MoveRequest.REQUIRED);
        assertThat(device.handover()).isNull();

        storeCommand();
        gateway.pass(Duration.ofMillis(5));
        device.arriveAt(gateway);

        assertThat(device.received()).isEmpty();
    }
}
