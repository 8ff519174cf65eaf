// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import static org.apache.rocketmq.mqtt.cs.Bytes.pubComp;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubRec;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.internal.state.SessionField;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Serial;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.Bytes5;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.MoveRequest;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A persistent subscriber with a window of two has completed m0 and m1, and has the packet id 3 reserved for m2. */
final class ReservedIdTest {

    private static final byte[] CONNECT = Bytes.connect("MQTT", 4, 0, 0, Bytes.text("c"));

    private final FakePorts fakes = new FakePorts();
    private final TestGateway gateway = new TestGateway(fakes, settings());
    private final TestGateway next = new TestGateway(fakes, fakes.ports(fakes.cluster.join("next")), settings());
    private TestClient client = gateway.openAtFront();

    @BeforeEach
    void reserves() {
        client.send(CONNECT, Bytes.subscribe(1, "a", 2));
        for (int number = 0; number < 2; number++) {
            gateway.store(message(number));
            client.send(pubRec(number + 1));
            client.send(pubComp(number + 1));
        }
        gateway.pass(Duration.ofSeconds(2));
        client.ignore();
    }

    @AfterEach
    void releasesAllResources() {
        gateway.abandon();
        next.close();
        gateway.close();
    }

    @Test
    void theExpectedMessageNeedsOneWrite() {
        int writes = fakes.metadata.writes();
        gateway.store(message(2));
        assertThat(received()).containsExactly("PUBLISH q2 id=3 a m2");
        assertThat(fakes.metadata.writes()).isEqualTo(writes);

        client.send(pubRec(3));

        assertThat(received()).containsExactly("PUBREL 3");
        assertThat(fakes.metadata.writes()).isEqualTo(writes + 1);
        assertThat(state().inflight()).singleElement().matches(Delivery::released);
    }

    @Test
    void aReservationIsNotUsedBeforeItIsWritten() {
        gateway.store(message(2));
        fakes.writes.shut();
        client.send(pubRec(3));
        gateway.store(message(3));

        assertThat(received()).containsExactly("PUBLISH q2 id=3 a m2");
    }

    @Test
    void otherMessagesAreRecordedFirstWithOtherIdsAndKeepTheirOrder() {
        fakes.writes.shut();
        gateway.store("a", "other", 2);
        gateway.store(message(2));
        assertThat(received()).isEmpty();

        fakes.writes.open();
        gateway.run();

        assertThat(received()).containsExactly("PUBLISH q2 id=4 a other", "PUBLISH q2 id=3 a m2");
    }

    @Test
    void aMessageForTwoSubscriptionsIsRecordedFirst() {
        client.send(Bytes.subscribe(2, "+", 2));
        client.ignore();
        fakes.writes.shut();

        gateway.store(message(2));

        assertThat(received()).isEmpty();
    }

    @Test
    void theIdGoesToItsMessageAlsoIfTheLogHasAnotherBeforeIt_MQTT_4_3_3_1() {
        crash();
        next.store("a", "x", 2);
        next.store("a", "y", 2);
        next.store(message(2));
        reconnect();
        assertThat(received()).as("the client may have m2 too").containsExactly("PUBLISH q2 id=1 a x");

        client.send(pubRec(1));
        client.send(pubComp(1));
        client.send(pubRec(2));
        client.send(pubComp(2));

        assertThat(received())
                .containsExactly("PUBREL 1", "PUBLISH q2 id=2 a y", "PUBREL 2", "PUBLISH q2 id=3 dup a m2");
    }

    @Test
    void aPubRecBeforeTheRepeatGetsNoPubRel_MQTT_4_3_3_2() {
        crash();
        next.store("a", "x", 1);
        next.store(message(2));
        reconnect();

        client.send(pubRec(3));
        client.send(Bytes.pubAck(1));

        assertThat(received()).containsExactly("PUBLISH q1 id=1 a x", "PUBLISH q2 id=3 dup a m2");
    }

    @Test
    void theRepeatKeepsItsQos() {
        crash();
        next.store("a", "x", 1);
        next.store(message(2));
        reconnect();
        client.send(Bytes.subscribe(2, "a", 1));
        next.pass(Duration.ofSeconds(1));
        client.ignore();

        client.send(Bytes.pubAck(1));

        assertThat(received()).containsExactly("PUBLISH q2 id=3 dup a m2");
    }

    @Test
    void anUnsubscribeReleasesTheId_MQTT_4_3_3_2() {
        crash();
        reconnect();

        client.send(Bytes.unsubscribe(2, "a"));

        assertThat(received()).contains("PUBREL 3");
        assertThat(SessionField.RESERVED_ID.isIn(state())).isFalse();
    }

    @Test
    void theIdOfAMessageThatWasNeverPublishedGetsNoPubRelAndNoOtherMessage() {
        crash();
        reconnect();
        assertThat(received()).isEmpty();
        next.store("a", "x", 1);
        assertThat(received()).containsExactly("PUBLISH q1 id=1 a x");
        client.send(Bytes.pubAck(1), Bytes.disconnect());
        assertThat(SessionField.RESERVED_ID.isIn(state())).isFalse();

        reconnect();
        for (int packetId : List.of(1, 2, 4)) {
            next.store("a", "y", 1);
            assertThat(received()).containsExactly("PUBLISH q1 id=" + packetId + " a y");
            client.send(Bytes.pubAck(packetId));
        }
    }

    @Test
    void aLaterMessageOfTheQueueReleasesTheIdOfAnMqtt5Client_MQTT_4_3_3_2() {
        crash();
        client = next.open();
        client.send(Bytes5.resume("c", Bytes5.sessionExpiry(60)));
        client.ignore();
        next.store("a", "x", 1);
        assertThat(client.receivedBytes()).endsWith("62020003");
    }

    @Test
    void aLaterMessageOfTheSeriesReleasesTheId_MQTT_4_3_3_2() {
        crash();
        reconnect();
        next.store(message(3));
        assertThat(received()).containsExactly("PUBREL 3", "PUBLISH q2 id=4 a m3");
    }

    @Test
    void anInheritedReservationOutlastsTheConnection() {
        crash();
        reconnect();

        client.send(Bytes.disconnect());

        assertThat(SessionField.RESERVED_ID.isIn(state())).isTrue();
    }

    @Test
    void aMoveCancelsTheReservationAndKeepsItsMessageInFlight() {
        gateway.store(message(2));
        client.ignore();

        client.fire(MoveRequest.REQUIRED);
        gateway.pass(Duration.ofMillis(100));
        client.arriveAt(next);
        client.send(pubRec(3));

        assertThat(received()).containsExactly("PUBREL 3");
        assertThat(SessionField.RESERVED_ID.isIn(state())).isFalse();
    }

    @Test
    void aChangeOfTheQosWithdrawsTheReservation_MQTT_3_8_4_6() {
        client.send(Bytes.subscribe(2, "a", 1));

        assertThat(SessionField.RESERVED_ID.isIn(state())).isFalse();
    }

    @Test
    void anUnsubscribeWithdrawsTheReservation() {
        client.send(Bytes.unsubscribe(2, "a"));
        gateway.pass(Duration.ofSeconds(2));

        assertThat(SessionField.RESERVED_ID.isIn(state())).isFalse();
    }

    @Test
    void aPubRecAfterAChangeOfTheQosReservesNothing() {
        gateway.store(message(2));
        client.send(Bytes.subscribe(2, "a", 1));
        Map<String, Long> before = SessionField.RESERVED_ID.valuesIn(state());

        client.send(pubRec(3));

        assertThat(SessionField.RESERVED_ID.valuesIn(state())).isEqualTo(before);
    }

    @Test
    void anotherSeriesReplacesTheReservationOnlyWithItsSecondMessage() {
        Map<String, Long> before = SessionField.RESERVED_ID.valuesIn(state());
        gateway.store(message(0).withSerial(new Serial("2-0", 0)));
        client.send(pubRec(4));
        client.send(pubComp(4));
        assertThat(SessionField.RESERVED_ID.valuesIn(state())).isEqualTo(before);

        gateway.store(message(1).withSerial(new Serial("2-0", 1)));
        client.send(pubRec(5));

        assertThat(SessionField.RESERVED_ID.valuesIn(state())).hasSize(1).isNotEqualTo(before);
    }

    @Test
    void aMessageThatWasRecordedEndsItsReservationAfterACrash() {
        gateway.store(message(2));
        gateway.pass(Duration.ofSeconds(2));
        crash();
        reconnect();
        client.send(pubRec(3));

        assertThat(received()).containsExactly("PUBLISH q2 id=3 dup a m2", "PUBREL 3");
        assertThat(SessionField.RESERVED_ID.isIn(state())).isFalse();
    }

    @Test
    void aHigherNumberOfAnotherSeriesDoesNotReleaseTheId() {
        crash();
        next.store(message(9).withSerial(new Serial("2-0", 9)));
        next.store(message(2));
        reconnect();
        client.send(pubRec(1));
        client.send(pubComp(1));

        assertThat(received()).containsExactly("PUBLISH q2 id=1 a m9", "PUBREL 1", "PUBLISH q2 id=3 dup a m2");
    }

    @Test
    void anOmittedMessageReleasesItsId_MQTT_4_3_3_2() {
        crash();
        next.store(message(2).with(PublishProperties.NONE.expiringAt(1)));

        reconnect();

        assertThat(received()).containsExactly("PUBREL 3");
    }

    @Test
    void thePubRelOfAnUnusedIdFollowsThatOfAnEarlierMessage_MQTT_4_6_0_5() {
        crash();
        next.store("a", "x", 2);
        reconnect();
        client.send(Bytes.unsubscribe(2, "a"));
        assertThat(received()).containsExactly("PUBLISH q2 id=1 a x", "UNSUBACK 2");

        client.send(pubRec(1));

        assertThat(received()).containsExactly("PUBREL 1", "PUBREL 3");
    }

    @Test
    void aMessageFromAfterTheReconnectIsNoRepeat() {
        crash();
        reconnect();

        next.store(message(2));

        assertThat(received()).containsExactly("PUBLISH q2 id=3 a m2");
    }

    @Test
    void messagesOfAnotherQueueSayNothingOfAnInheritedReservation() {
        crash();
        reconnect();
        client.send(Bytes.subscribe(2, "b", 1));
        next.store("b", "x", 1);
        client.send(Bytes.unsubscribe(3, "b"));
        next.pass(Duration.ofSeconds(2));

        assertThat(SessionField.RESERVED_ID.isIn(state())).isTrue();
    }

    private static TestSettings settings() {
        TestSettings settings = TestSettings.defaults();
        settings.maxInflight = 2;
        return settings;
    }

    private void crash() {
        fakes.cluster.kill("here");
        fakes.metadata.nodeDied();
    }

    private void reconnect() {
        client = next.open();
        client.send(CONNECT);
    }

    private static Message message(int number) {
        return new Message(new TopicName("a"), Payload.ofUtf8("m" + number), Qos.EXACTLY_ONCE, false, null)
                .withSerial(new Serial("1-0", number));
    }

    private SessionState state() {
        return fakes.metadata.state(new ClientId("c"));
    }

    /** Without the CONNACK. */
    private List<String> received() {
        return client.received().stream()
                .filter(each -> !each.startsWith("CONNACK"))
                .toList();
    }
}
