// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.apache.rocketmq.mqtt.cs.Bytes.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes.publish;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The process pauses while it stores a message of QoS 2. */
final class ProcessPauseTest {

    private final FakePorts fakes = new FakePorts();
    private final TestGateway gateway = new TestGateway(fakes, TestSettings.defaults());
    private final TestClient client = gateway.open();

    @AfterEach
    void releasesAllResources() {
        gateway.close();
    }

    /** The message waits until its packet id is written. */
    private void publishes() {
        client.send(connect("MQTT", 4, 0, 0, text("c")));
        assertThat(client.received()).containsExactly("CONNACK 0");
        fakes.stalls.tick();
        fakes.writes.shut();
        client.send(publish("a", "m", 2, 7));
    }

    private void goesOn() {
        fakes.writes.open();
        gateway.run();
    }

    /** The client may have moved to another gateway, which may have stored the message. */
    @Test
    void searchesForAQos2PublishAfterAPauseOfTheProcess_MQTT_4_3_3_2() {
        publishes();
        fakes.stallClock.addAndGet(Duration.ofSeconds(3).toNanos());
        goesOn();

        assertThat(client.received()).containsExactly("PUBREC 7");
        assertThat(fakes.lookedFor).hasValue(1);
    }

    @Test
    void doesNotSearchForAQos2PublishThatOnlyWaited() {
        publishes();
        for (int i = 0; i < 100; i++) {
            fakes.stallClock.addAndGet(
                    Duration.ofMillis(PauseDetector.TICK_MILLIS).toNanos());
            fakes.stalls.tick();
        }
        goesOn();

        assertThat(client.received()).containsExactly("PUBREC 7");
        assertThat(fakes.lookedFor).hasValue(0);
    }
}
