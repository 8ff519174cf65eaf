// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.InMemoryQueue;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A session has an unread message before a cut at one broker, and a read one behind the cut at another. */
final class OrderAcrossBrokersTest {

    private final FakePorts fakes = new FakePorts(2, 8);
    private final TestGateway gateway = new TestGateway(fakes, TestSettings.defaults());
    private final TestClient client = gateway.connect("c");

    @BeforeEach
    void storeAroundACut() {
        client.subscribe("a", 0);
        client.subscribe("b", 0);
        fakes.store.setReadsAtOnce(false);
        announce("a", "broker-1", "first");
        fakes.cuts = List.of(fakes.store.recentPoint());
        announce("b", "broker-0", "second");
        read("b");
    }

    @AfterEach
    void close() {
        gateway.close();
    }

    @Test
    void waitsForABrokerThatIsOnlySlow() {
        gateway.pass(BrokerMerge.LONGEST_WAIT);
        gateway.pass(BrokerMerge.LONGEST_WAIT);
        assertThat(client.payloads()).isEmpty();

        read("a");

        assertThat(client.payloads()).containsExactly("first", "second");
    }

    @Test
    void stopsWaitingForABrokerThatRefusesPulls() {
        fakes.brokersRefusePulls = true;
        assertThat(client.payloads()).isEmpty();

        gateway.pass(BrokerMerge.LONGEST_WAIT);

        assertThat(client.payloads()).containsExactly("second");
        assertThat(gateway.count("mqtt_order_given_up")).isEqualTo(1);
        read("a");
        assertThat(client.payloads()).containsExactly("first");
    }

    @Test
    void stopsWaitingForABrokerThatFails() {
        fakes.brokersHaveFailed = true;

        gateway.pass(BrokerMerge.LONGEST_WAIT);

        assertThat(client.payloads()).containsExactly("second");
    }

    private void announce(String topic, String broker, String payload) {
        long position = fakes.store.recentPoint().at(broker);
        fakes.store.append(new Message(new TopicName(topic), Payload.ofUtf8(payload), Qos.AT_MOST_ONCE, false, null));
        queue(topic).announce(position, null);
    }

    private void read(String filter) {
        queue(filter).read(1);
        fakes.store.notifyListeners(queue(filter));
        gateway.run();
    }

    private InMemoryQueue queue(String filter) {
        return fakes.store.queue(fakes.store.queueOf(new TopicFilter(filter)));
    }
}
