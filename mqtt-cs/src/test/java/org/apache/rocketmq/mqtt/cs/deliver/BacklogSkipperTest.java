// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.InMemoryQueue;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A client returns to a backlog of which it gets only a few messages. */
final class BacklogSkipperTest {

    private static final String PRESENT = "CONNACK 0 present";
    private static final int MANY = 1_000;

    private final FakePorts fakes = new FakePorts();
    private final TestGateway gateway = new TestGateway(fakes, TestSettings.defaults());

    @AfterEach
    void close() {
        gateway.close();
    }

    @Test
    void fetchesOnlyAroundTheCommandsOfSeveralFilters() {
        subscribeAndLeave(1, "a", "b");
        storeMany(message("a", 0, 0), message("b", 1, 1));
        gateway.store("b", "first", 1);
        storeMany(message("a", 0, 0), message("b", 1, 1));
        gateway.store("a", "second", 1);

        assertThat(returnTo("a", "b").received())
                .containsExactly(PRESENT, "PUBLISH q1 id=1 b first", "PUBLISH q1 id=2 a second");
        assertThat(queue("a").fetches() + queue("b").fetches()).isLessThan(8);
        assertThat(fakes.meters.discarded("qos0_while_away")).isEqualTo(2 * MANY);
        assertThat(fakes.meters.discarded("message_expired")).isEqualTo(2 * MANY);
    }

    @Test
    void findsAMessageThatHasNotExpiredInsideABurst_MQTT5_3_3_2_5() {
        subscribeAndLeave(1, "a");
        for (int i = 0; i < 200; i++) {
            List<Message> burst = new ArrayList<>(Collections.nCopies(10, message("a", 1, 1)));
            burst.set(5, message("a", 1, i == 100 ? System.currentTimeMillis() + 3_600_000 : 1));
            fakes.store.appendTogether(burst);
        }

        assertThat(returnTo("a").received()).containsExactly(PRESENT, "PUBLISH q1 id=1 a m");
        assertThat(fakes.meters.discarded("message_expired")).isEqualTo(1_999);
    }

    @Test
    void skipsTheWholeAbsenceOfASubscriptionWithQos0ButNotOfOneThatOverlaps() {
        subscribeAndLeave(0, "a/#");
        subscribeAndLeave(1, "a/cmd");
        storeMany(message("a/traffic", 1, 0));
        gateway.store("a/cmd", "unlock", 1);
        storeMany(message("a/traffic", 1, 0));

        assertThat(returnTo("a/#").received()).containsExactly(PRESENT, "PUBLISH q1 id=1 a/cmd unlock");
        assertThat(queue("a/#").fetches()).isEqualTo(1);
    }

    @Test
    void keepsTheOrderAndNewMessagesOfQos0DuringALongSkip_MQTT_4_6_0_5() {
        subscribeAndLeave(1, "a", "b");
        storeMany(message("a", 0, 0));
        gateway.store("a", "first", 1);
        gateway.store("b", "second", 1);
        storeMany(message("a", 0, 0));
        CompletableFuture<Void> answer = new CompletableFuture<>();
        queue("a").delaySkips(answer);

        TestClient client = returnTo("a");
        gateway.store("a", "present", 0);
        queue("a").forgetRead();
        for (int i = 0; i < 3; i++) {
            gateway.pass(BrokerMerge.LONGEST_WAIT);
        }
        answer.complete(null);
        gateway.run();

        assertThat(client.received())
                .containsExactly(
                        PRESENT, "PUBLISH q1 id=1 a first", "PUBLISH q1 id=2 b second", "PUBLISH q0 a present");
    }

    @Test
    void storesThePositionBehindTheSkippedMessages() {
        subscribeAndLeave(1, "a");
        storeMany(message("a", 0, 0));
        returnTo("a").drop();

        assertThat(returnTo("a").received()).containsExactly(PRESENT);
        assertThat(fakes.meters.discarded("qos0_while_away")).isEqualTo(MANY);
    }

    private void subscribeAndLeave(int qos, String... filters) {
        TestClient client = returnTo();
        assertThat(client.received()).hasSize(1);
        List.of(filters).forEach(filter -> client.subscribe(filter, qos));
        client.drop();
    }

    private static Message message(String topic, int qos, long expiresAtMillis) {
        return new Message(new TopicName(topic), Payload.ofUtf8("m"), Qos.of(qos), false, null)
                .with(new PublishProperties(false, expiresAtMillis, null, null, null, List.of()));
    }

    private void storeMany(Message... inTurn) {
        for (int i = 0; i < MANY; i++) {
            List.of(inTurn).forEach(fakes.store::append);
        }
    }

    private InMemoryQueue queue(String filter) {
        return fakes.store.queue(fakes.store.queueOf(new TopicFilter(filter)));
    }

    /** @param filters whose messages are not in memory */
    private TestClient returnTo(String... filters) {
        List.of(filters).forEach(filter -> queue(filter).forgetRead());
        TestClient client = gateway.open();
        client.send(Bytes.connect("MQTT", 4, 0, 0, text("c")));
        return client;
    }
}
