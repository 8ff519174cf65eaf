// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.retain;

import static org.apache.rocketmq.mqtt.cs.Bytes.bytes;
import static org.apache.rocketmq.mqtt.cs.Bytes.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes.frame;
import static org.apache.rocketmq.mqtt.cs.Bytes.number;
import static org.apache.rocketmq.mqtt.cs.Bytes.subscribe;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.apache.rocketmq.mqtt.cs.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.EndRequest;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Reads retained messages while others are published, the store is slow or fails, or the connection ends. */
final class RetainedPrefetchTest {

    private final FakePorts fakes = new FakePorts();
    private final TestGateway gateway =
            new TestGateway(fakes, TestSettings.defaults().with(s -> {
                s.maxInflight = 4;
                s.retryMin = Duration.ofMillis(100);
                s.retryMax = Duration.ofMillis(400);
            }));
    private final TestClient publisher = gateway.connect("publisher");
    private final TestClient client = gateway.connect("subscriber");

    @AfterEach
    void releasesAllResources() {
        gateway.close();
        assertThat(gateway.gauge("mqtt_retained_due")).isZero();
    }

    private void retain(String topic, String payload, int qos) {
        byte[] id = qos == 0 ? new byte[0] : number(7);
        publisher.send(frame(0x31 | qos << 1, text(topic), id, utf8(payload)));
    }

    private TestClient persistent(String answer) {
        TestClient persistent = gateway.open();
        persistent.send(connect("MQTT", 4, 0, 0, text("persistent")));
        assertThat(persistent.received()).first().isEqualTo(answer);
        return persistent;
    }

    @Test
    void sendsSubackBeforeRetainedMessagesOfAllFilters() {
        retain("a", "m", 0);
        fakes.routeAdds.shut();
        client.send(frame(0x82, number(1), text("a"), bytes(0), text("b"), bytes(0)));
        fakes.routeAdds.carryOut(0);
        gateway.run();
        assertThat(client.received()).isEmpty();
        fakes.routeAdds.open();
        gateway.run();
        assertThat(client.received()).containsExactly("SUBACK 1 [0, 0]", "PUBLISH q0 retain a m");
    }

    @Test
    void sendsTheListsOfAllFiltersBeforeALiveMessageOfOne() {
        for (int i = 1; i <= 5; i++) {
            retain("config/" + i, "m", 1);
        }
        client.send(frame(0x82, number(1), text("config/#"), bytes(1), text("sensor"), bytes(0)));
        retain("sensor", "live", 0);
        assertThat(client.received()).hasSize(5).noneMatch(packet -> packet.contains("live"));

        client.send(frame(0x40, number(1)), frame(0x40, number(2)));

        assertThat(client.received()).containsExactly("PUBLISH q1 id=5 retain config/5 m", "PUBLISH q0 sensor live");
    }

    @Test
    void readsRetainedMessagesAfterTheStartPointIsKnown() {
        fakes.starts.shut();
        client.send(subscribe(1, "a", 0));
        retain("a", "before", 0);
        fakes.starts.open();
        gateway.run();
        assertThat(client.received()).containsExactly("SUBACK 1 [0]", "PUBLISH q0 retain a before");
    }

    @Test
    void deliversAMessageBetweenStartPointAndQueryOnce() {
        fakes.finds.shut();
        client.send(subscribe(1, "a", 0));
        retain("a", "meanwhile", 0);
        fakes.finds.open();
        gateway.run();
        assertThat(client.received()).containsExactly("SUBACK 1 [0]", "PUBLISH q0 retain a meanwhile");
    }

    @Test
    void deliversAMessageThatIsRetainedButNotYetStoredOnce() {
        fakes.appends.shut();
        publisher.send(frame(0x31, text("a"), utf8("m")));
        client.send(subscribe(1, "a", 0));
        assertThat(client.received()).containsExactly("SUBACK 1 [0]", "PUBLISH q0 retain a m");
        fakes.appends.open();
        gateway.run();
        assertThat(client.received()).isEmpty();
        retain("a", "next", 0);
        assertThat(client.received()).containsExactly("PUBLISH q0 a next");
    }

    @Test
    void deliversAMessageThatIsNotYetRetainedLive() {
        fakes.puts.shut();
        publisher.send(frame(0x31, text("a"), utf8("m")));
        client.send(subscribe(1, "a", 0));
        assertThat(client.received()).containsExactly("SUBACK 1 [0]");
        fakes.puts.open();
        gateway.run();
        assertThat(client.received()).containsExactly("PUBLISH q0 a m");
    }

    @Test
    void retriesWithLongerPausesIfTheStoreDoesNotAnswer() {
        retain("a", "m", 0);
        fakes.finds.shut();
        client.send(subscribe(1, "a", 0));
        fakes.finds.fail(0);
        gateway.run();
        assertThat(client.received()).containsExactly("SUBACK 1 [0]");
        for (int pause : List.of(110, 210, 410)) {
            fakes.finds.fail(0);
            gateway.pass(Duration.ofMillis(pause - 20));
            assertThat(fakes.finds.size()).isZero();
            gateway.pass(Duration.ofMillis(20));
            assertThat(fakes.finds.size()).isEqualTo(1);
        }
        assertThat(gateway.count("mqtt_retained_read_retries")).isEqualTo(3);
        gateway.store("a", "live", 0);
        fakes.finds.open();
        gateway.run();
        assertThat(client.received()).contains("PUBLISH q0 retain a m", "PUBLISH q0 a live");
    }

    @Test
    void deliversLiveMessagesIfTheStoreFails() {
        fakes.finds.shut();
        client.send(subscribe(1, "a", 0));
        fakes.finds.fail(0);
        gateway.run();
        fakes.finds.fail(0);
        gateway.run();
        gateway.store("a", "live", 0);
        assertThat(client.received()).containsExactly("SUBACK 1 [0]", "PUBLISH q0 a live");
        fakes.finds.open();
    }

    @Test
    void deliversLiveMessagesWhileTheStoreIsSilentAndNoOlderOneAfterThem() {
        client.subscribe("a", 0);
        retain("a", "older", 0);
        fakes.findAnswers.shut();
        client.send(subscribe(2, "a", 0));
        gateway.pass(TestSettings.defaults().metadataTimeout.plusMillis(10));
        assertThat(client.received()).containsExactly("PUBLISH q0 a older", "SUBACK 2 [0]");

        retain("a", "newer", 0);
        assertThat(client.received()).containsExactly("PUBLISH q0 a newer");

        fakes.findAnswers.open();
        gateway.run();
        assertThat(client.received()).containsExactly("PUBLISH q0 retain a newer");
    }

    @Test
    void deliversLiveMessagesDuringTheFirstReadAndNoOlderOneAfterThem() {
        client.subscribe("a", 0);
        retain("a", "older", 0);
        fakes.findAnswers.shut();
        client.send(subscribe(2, "a", 0));

        gateway.store("a", "live", 0);
        retain("a", "newer", 0);
        assertThat(client.received()).containsExactly("PUBLISH q0 a older", "PUBLISH q0 a live", "PUBLISH q0 a newer");

        fakes.findAnswers.open();
        gateway.run();
        assertThat(client.received()).containsExactly("SUBACK 2 [0]", "PUBLISH q0 retain a newer");
    }

    @Test
    void liveMessagesOvertakeOnlyOneRead() {
        client.subscribe("a", 0);
        fakes.findAnswers.shut();
        client.send(subscribe(2, "a", 0));
        retain("a", "first", 0);
        fakes.findAnswers.carryOut(0);
        gateway.run();

        retain("a", "second", 0);
        fakes.findAnswers.carryOut(0);
        gateway.run();

        assertThat(client.received())
                .containsExactly(
                        "PUBLISH q0 a first", "SUBACK 2 [0]", "PUBLISH q0 retain a first", "PUBLISH q0 a second");
    }

    @Test
    void aRetainedMessageOfANewFilterDoesNotDelayOtherFiltersAndIsNotLost() {
        client.subscribe("b", 0);
        fakes.findAnswers.shut();
        client.send(subscribe(2, "a", 0));

        retain("a", "meanwhile", 0);
        gateway.store("b", "live", 0);
        assertThat(client.received()).containsExactly("PUBLISH q0 b live");

        fakes.findAnswers.open();
        gateway.run();
        assertThat(client.received()).containsExactly("SUBACK 2 [0]", "PUBLISH q0 retain a meanwhile");
    }

    @Test
    void stopsRetriesAtTheEndOfTheSession() {
        fakes.finds.shut();
        client.send(subscribe(1, "a", 0));
        fakes.finds.fail(0);
        gateway.run();
        fakes.finds.fail(0);
        gateway.run();
        client.drop();
        fakes.finds.open();
        gateway.pass(Duration.ofSeconds(10));
        assertThat(gateway.count("mqtt_retained_read_retries")).isEqualTo(1);
    }

    @Test
    void limitsTheNumberOfConcurrentQueries() {
        fakes.finds.shut();
        byte[][] filters = new byte[20][];
        Arrays.setAll(filters, i -> Bytes.joined(text("a/" + i), bytes(0)));
        client.send(frame(0x82, number(1), Bytes.joined(filters)));
        assertThat(fakes.finds.size()).isEqualTo(8);
        fakes.finds.carryOut(0);
        gateway.run();
        assertThat(fakes.finds.size()).isEqualTo(8);
        assertThat(client.received()).isEmpty();
        fakes.finds.open();
        gateway.run();
        assertThat(client.received()).hasSize(1).first().asString().startsWith("SUBACK 1 [0, 0,");
    }

    @Test
    void sendsSubackAfterATimeoutIfTheStoreDoesNotAnswer() {
        retain("a", "m", 0);
        fakes.finds.shut();
        client.send(subscribe(1, "a", 0));
        assertThat(client.received()).isEmpty();
        gateway.pass(TestSettings.defaults().metadataTimeout.plusMillis(10));
        assertThat(client.received()).containsExactly("SUBACK 1 [0]");
        fakes.finds.open();
        gateway.run();
        assertThat(client.received()).containsExactly("PUBLISH q0 retain a m");
    }

    @Test
    void resendsRetainedMessagesInFlight_MQTT_4_4_0_1_MQTT_3_3_1_1() {
        retain("a", "m", 1);
        TestClient persistent = persistent("CONNACK 0");
        persistent.send(subscribe(1, "a", 1));
        assertThat(persistent.received()).containsExactly("SUBACK 1 [1]", "PUBLISH q1 id=1 retain a m");
        persistent.drop();
        retain("a", "", 1);
        TestClient again = gateway.open();
        again.send(connect("MQTT", 4, 0, 0, text("persistent")));
        assertThat(again.received())
                .containsExactly("CONNACK 0 present", "PUBLISH q1 id=1 dup retain a m", "PUBLISH q1 id=2 a ");
    }

    @Test
    void recordsRetainedMessagesOfQos2BeforeSendingThem() {
        retain("a", "m", 2);
        TestClient persistent = persistent("CONNACK 0");
        fakes.writes.shut();
        persistent.send(subscribe(1, "a", 2));
        assertThat(persistent.received()).isEmpty();
        fakes.writes.carryOut(0);
        gateway.run();
        assertThat(persistent.received()).isEmpty();
        fakes.writes.carryOut(0); // that retained messages are due
        gateway.run();
        assertThat(persistent.received()).containsExactly("SUBACK 1 [2]");
        assertThat(fakes.writes.size()).isEqualTo(1);
        fakes.writes.open();
        gateway.run();
        assertThat(persistent.received()).containsExactly("PUBLISH q2 id=1 retain a m");
    }

    private TestClient subscribeUntilTheMetadataFails() {
        retain("a", "m", 1);
        TestClient persistent = persistent("CONNACK 0");
        fakes.finds.shut();
        persistent.send(subscribe(1, "a", 1));
        fakes.writes.shut();
        return persistent;
    }

    private void passMetadataTimeouts(int count) {
        for (int i = 0; i < count; i++) {
            gateway.pass(TestSettings.defaults().metadataTimeout.plusMillis(10));
        }
    }

    @Test
    void aNewStoredSubscriptionIsGrantedOnlyWhenItsRetainedMessagesAreSafe_MQTT_3_3_1_6() {
        TestClient persistent = subscribeUntilTheMetadataFails();
        passMetadataTimeouts(2);
        assertThat(persistent.received()).isEmpty();

        fakes.writes.open();
        gateway.run();
        assertThat(persistent.received()).containsExactly("SUBACK 1 [1]");

        fakes.finds.open();
        gateway.run();
        assertThat(persistent.received()).containsExactly("PUBLISH q1 id=1 retain a m");
    }

    @Test
    void closesTheConnectionIfTheSessionCannotStoreThatRetainedMessagesAreDue() {
        TestClient persistent = subscribeUntilTheMetadataFails();

        passMetadataTimeouts(5);

        assertThat(persistent.received()).isEmpty();
        assertThat(persistent.isOpen()).isFalse();
        fakes.writes.open();
        fakes.finds.open();
        gateway.run();
    }

    @Test
    void sendsTheRetainedMessagesOfASubscribeThatMeetsADrainAfterTheReconnect_MQTT_3_3_1_6() {
        retain("a", "m", 0);
        TestClient persistent = persistent("CONNACK 0");
        fakes.starts.shut();
        persistent.send(subscribe(1, "a", 1));
        persistent.fire(EndRequest.STOP);
        fakes.starts.open();
        gateway.pass(Duration.ofSeconds(2));
        assertThat(persistent.received()).containsExactly("SUBACK 1 [1]");
        assertThat(persistent.isOpen()).isFalse();

        TestClient again = gateway.open();
        again.send(connect("MQTT", 4, 0, 0, text("persistent")));

        assertThat(again.received()).containsExactly("CONNACK 0 present", "PUBLISH q0 retain a m");
    }

    @Test
    void doesNotSendRetainedMessagesToAResumedSession() {
        retain("a", "m", 0);
        TestClient persistent = persistent("CONNACK 0");
        persistent.send(subscribe(1, "a", 0));
        assertThat(persistent.received()).containsExactly("SUBACK 1 [0]", "PUBLISH q0 retain a m");
        persistent.drop();
        TestClient again = persistent("CONNACK 0 present");
        assertThat(again.received()).isEmpty();
    }

    @Test
    void neverSendsAnOlderMessageAfterANewerOne() {
        retain("a", "older", 0);
        fakes.findAnswers.shut();
        client.send(subscribe(1, "a", 0));
        retain("a", "newer", 0);
        assertThat(client.received()).isEmpty();
        fakes.findAnswers.open();
        gateway.run();
        assertThat(client.received())
                .containsExactly("SUBACK 1 [0]", "PUBLISH q0 retain a older", "PUBLISH q0 a newer");
    }

    @Test
    void doesNotDelayLiveMessagesOfOtherFilters() {
        client.subscribe("b", 0);
        fakes.findAnswers.shut();
        client.send(subscribe(2, "a", 0));
        gateway.store("b", "live", 0);
        assertThat(client.received()).containsExactly("PUBLISH q0 b live");
        fakes.findAnswers.open();
    }

    @Test
    void deliversLiveMessagesIfTheQueryFails() {
        fakes.findAnswers.shut();
        client.send(subscribe(1, "a", 0));
        gateway.store("a", "live", 0);
        assertThat(client.received()).isEmpty();
        fakes.findAnswers.fail(0);
        gateway.run();
        fakes.findAnswers.fail(0);
        gateway.run();
        assertThat(client.received()).containsExactly("SUBACK 1 [0]", "PUBLISH q0 a live");
        fakes.findAnswers.open();
    }

    @Test
    void deliversLiveMessagesAfterTheLastPage() {
        IntStream.range(0, 1_000).forEach(i -> retain("a/" + i, "m", 0));
        client.setWritable(false);
        client.send(subscribe(1, "a/+", 0));
        gateway.store("a/live", "m", 0);
        client.setWritable(true);
        List<String> received = client.received();
        assertThat(received).hasSize(1_002);
        assertThat(received.indexOf("PUBLISH q0 a/live m")).isEqualTo(1_001);
    }
}
