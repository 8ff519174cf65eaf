// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.EndRequest;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.MoveRequest;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A resumed session has published a report. Its PUBACK waits for a backlog that the gateway has not read. */
final class FirstAnswersTest {

    private static final byte[] CONNECT = Bytes.connect("MQTT", 4, 0, 0, Bytes.text("device"));

    private final FakePorts fakes = new FakePorts();
    private final TestGateway gateway = new TestGateway(fakes, TestSettings.defaults());
    private final TestClient device = gateway.openAtFront();

    @BeforeEach
    void resume() {
        TestClient first = gateway.connect(CONNECT);
        first.subscribe("command", 1);
        first.drop();
        long position = fakes.store.recentPoint().at("broker-0");
        fakes.store.setReadsAtOnce(false);
        gateway.store("command", "waiting", 1);
        fakes.store.queue(fakes.store.queueOf(new TopicFilter("command"))).announce(position, null);

        device.send(CONNECT, Bytes.publish("report", "m", 1, 7));
        assertThat(device.received()).containsExactly("CONNACK 0 present");
    }

    @AfterEach
    void releasesAllResources() {
        gateway.close();
    }

    @Test
    void theyAreSentBeforeTheConnectionEnds() {
        device.fire(EndRequest.REVOKED);

        assertThat(device.received()).containsExactly("PUBACK 7");
    }

    @Test
    void theyDoNotWaitForTheParking() {
        fakes.releases.shut();

        device.fire(MoveRequest.REQUIRED);

        assertThat(device.received()).containsExactly("PUBACK 7");
        fakes.releases.open();
        gateway.run();
        device.arriveAt(gateway);
    }

    @Test
    void aClientThatSendsManyPacketsGetsThemInOrder() {
        for (int packetId = 8; packetId < 307; packetId++) {
            device.send(Bytes.publish("report", "m", 1, packetId));
        }

        assertThat(device.received())
                .isEqualTo(
                        IntStream.range(7, 307).mapToObj(id -> "PUBACK " + id).toList());
    }
}
