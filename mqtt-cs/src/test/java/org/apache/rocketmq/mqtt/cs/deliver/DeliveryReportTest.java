// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Objects;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.UnreadMessages;
import org.apache.rocketmq.mqtt.common.port.InMemoryQueue;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class DeliveryReportTest {

    private final FakePorts fakes = new FakePorts(1, 16);
    private final TestGateway gateway = new TestGateway(fakes, TestSettings.defaults());
    private final QueueName name = fakes.store.queueOf(new TopicFilter("a"));

    @AfterEach
    void releasesAllResources() {
        gateway.close();
    }

    private boolean hasPassed(String broker, long position) {
        return Objects.requireNonNull(gateway.describe("c").positions().get(name))
                .hasPassed(broker, position);
    }

    @Test
    void aMessageIsPassedWhenItIsSentFromMemory() {
        fakes.store.setReadsAtOnce(false);
        TestClient client = gateway.connect("c");
        client.subscribe("a", 1);
        StartPoint end = fakes.store.recentPoint();
        gateway.store("a", "m", 1);
        InMemoryQueue queue = fakes.store.queue(name);
        long position = end.at(queue.broker());
        assertThat(gateway.describe("c").connection().behind()).isZero();
        assertThat(hasPassed(queue.broker(), position)).as("not read yet").isFalse();

        UnreadMessages.Content content =
                new UnreadMessages.Content(fakes.store.appended().get(0), 0);
        queue.announce(position, content); // the first message of a stream must be read
        queue.read(1);
        position = fakes.store.recentPoint().at(queue.broker());
        gateway.store("a", "m", 1);
        queue.announce(position, content);
        fakes.store.notifyListeners(queue);
        gateway.run();
        assertThat(client.payloads()).containsExactly("m", "m");
        assertThat(hasPassed(queue.broker(), position)).isTrue();

        queue.read(1);
        fakes.store.notifyListeners(queue);
        gateway.run();
        assertThat(hasPassed(queue.broker(), position)).isTrue();
        assertThat(hasPassed(queue.broker(), position + 1)).isFalse();
    }

    @Test
    void keepsTheSendTimeUntilTheLastAcknowledgement() {
        TestClient client = gateway.connect("c");
        client.subscribe("a", 2);
        gateway.store("a", "m", 2);
        Map<Integer, Long> sent = gateway.describe("c").sentAtMillis();
        assertThat(sent).containsOnlyKeys(1);

        client.send(Bytes.pubRec(1));
        assertThat(gateway.describe("c").sentAtMillis()).isEqualTo(sent);
        client.send(Bytes.pubComp(1));
        assertThat(gateway.describe("c").sentAtMillis()).isEmpty();
    }
}
