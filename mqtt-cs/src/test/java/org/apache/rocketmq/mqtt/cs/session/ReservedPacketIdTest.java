// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.apache.rocketmq.mqtt.cs.Bytes.pubRel;
import static org.apache.rocketmq.mqtt.cs.Bytes.publish;
import static org.apache.rocketmq.mqtt.cs.Bytes.publishAgain;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.internal.topic.RestoredKeys;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.MoveRequest;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The write of a PUBREL reserves the packet id of the client's next message of QoS 2. */
final class ReservedPacketIdTest {

    private static final ClientId DEVICE = new ClientId("device");
    private static final byte[] CONNECT = Bytes.connect("MQTT", 4, 0, 0, Bytes.text("device"));

    private final FakePorts fakes = new FakePorts();
    private final TestGateway old = new TestGateway(fakes, TestSettings.defaults());
    private final TestGateway next =
            new TestGateway(fakes, fakes.ports(fakes.cluster.join("next")), TestSettings.defaults());
    private TestClient device = old.openAtFront();

    @AfterEach
    void releasesAllResources() {
        old.abandon();
        next.close();
        old.close();
    }

    private void connectAndComplete(int... packetIds) {
        device.send(CONNECT);
        for (int packetId : packetIds) {
            device.send(publish("a", "early", 2, packetId));
            device.send(pubRel(packetId));
        }
        device.ignore();
    }

    /** Neither the metadata nor the next gateway gets the last changes. */
    private void crash() {
        fakes.cluster.kill("here");
        fakes.metadata.nodeDied();
        device = next.open();
    }

    private List<String> stored() {
        return fakes.store.appended().stream()
                .map(message -> message.payload().utf8())
                .filter(payload -> !payload.equals("early"))
                .toList();
    }

    private Set<Integer> recordedIds() {
        return fakes.metadata.state(DEVICE).received().keySet();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aMessageNeedsOneWriteAndNoneBeforeItIsStored(int stride) {
        connectAndComplete(5, 5 + stride);
        int writes = fakes.metadata.writes();
        int packetId = 5 + 2 * stride;

        device.send(publish("a", "m", 2, packetId));

        assertThat(device.received()).containsExactly("PUBREC " + packetId);
        assertThat(stored()).containsExactly("m");
        assertThat(fakes.metadata.writes()).isEqualTo(writes);
        device.send(pubRel(packetId));
        assertThat(device.received()).containsExactly("PUBCOMP " + packetId);
        assertThat(fakes.metadata.writes()).isEqualTo(writes + 1);
    }

    @Test
    void aMessageWaitsUntilItsReservationIsRecorded() {
        connectAndComplete(1);
        device.send(publish("a", "early", 2, 2));
        fakes.writes.shut();

        device.send(pubRel(2), publish("a", "m", 2, 3));

        assertThat(stored()).isEmpty();
        fakes.writes.open();
        old.run();
        assertThat(stored()).containsExactly("m");
    }

    @Test
    void anotherPacketIdIsRecordedFirstAndReplacesTheReservation() {
        connectAndComplete(1, 2);
        fakes.writes.shut();

        device.send(publish("a", "m", 2, 9));

        assertThat(stored()).isEmpty();
        fakes.writes.open();
        old.run();
        assertThat(stored()).containsExactly("m");
        assertThat(recordedIds()).containsExactly(9);
    }

    @Test
    void theEndOfTheConnectionLeavesNoReservation() {
        connectAndComplete(1, 2);
        assertThat(recordedIds()).containsExactly(3);

        device.drop();

        assertThat(recordedIds()).isEmpty();
    }

    @Test
    void aMoveLeavesNoReservation() {
        connectAndComplete(1, 2);

        device.fire(MoveRequest.REQUIRED);
        device.arriveAt(next);

        assertThat(recordedIds()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMessageIsStoredOnceThroughACrash_MQTT_4_3_3_2(boolean hasArrived) {
        connectAndComplete(1, 2);
        if (hasArrived) {
            device.send(publish("a", "m", 2, 3));
        }

        crash();
        device.send(CONNECT, publishAgain("a", "m", 2, 3));

        assertThat(device.received()).containsExactly("CONNACK 0 present", "PUBREC 3");
        assertThat(stored()).containsExactly("m");
    }

    @Test
    void aRepeatedPacketIdHasANewKeyAfterACrash() {
        connectAndComplete(1, 1);

        crash();
        device.send(CONNECT, publish("a", "m", 2, 1));

        assertThat(stored()).containsExactly("m");
    }

    @Test
    void aMessageThatComesAgainWithoutDupIsStoredOnceThroughACrash() {
        connectAndComplete(1, 2);
        device.send(publish("a", "m", 2, 3));

        crash();
        device.send(CONNECT, publish("a", "new", 2, 4), publish("a", "m", 2, 3));

        assertThat(stored()).containsExactly("m", "new");
    }

    @Test
    void aMessageMayComeAgainAfterLaterOnesIfNoGatewayHasCrashed() {
        connectAndComplete(1, 2);
        device.send(publish("a", "m", 2, 3));
        device.drop();

        device = old.open();
        connectAndComplete(4, 5);
        device.send(publishAgain("a", "m", 2, 3));

        assertThat(device.received()).containsExactly("PUBREC 3");
        assertThat(stored()).containsExactly("m");
    }

    @ParameterizedTest
    @CsvSource({"a, new, false", "a, new, true", "b, m, false"})
    void aReservationInAnOldImageOfTheMetadataHidesNoNewMessage(String topic, String payload, boolean dup) {
        connectAndComplete(1, 2);
        SessionChange backup = new SessionChange.Received(
                3, fakes.metadata.state(DEVICE).received().get(3));
        device.send(publish("a", "m", 2, 3));
        device.send(pubRel(3));
        crash();
        fakes.metadata
                .claim(DEVICE, false, null)
                .thenCompose(claimed ->
                        fakes.metadata.release(claimed.claim(), List.of(new SessionChange.Forgotten(4), backup)))
                .toCompletableFuture()
                .join();

        device.send(CONNECT, dup ? publishAgain(topic, payload, 2, 3) : publish(topic, payload, 2, 3));

        assertThat(device.received()).containsExactly("CONNACK 0 present", "PUBREC 3");
        assertThat(stored()).containsExactly("m", payload);
    }

    @ParameterizedTest
    @CsvSource({"m, true, 1", "m, false, 2", "new, true, 2"})
    void afterARestoreARepeatNeedsDupAndTheSameContent(String payload, boolean dup, int messages) {
        device.send(CONNECT, publish("a", "m", 2, 9));
        SessionChange restored = new SessionChange.Received(
                9, RestoredKeys.mark(fakes.metadata.state(DEVICE).received().get(9)));
        crash();
        fakes.metadata
                .claim(DEVICE, false, null)
                .thenCompose(claimed -> fakes.metadata.release(claimed.claim(), List.of(restored)))
                .toCompletableFuture()
                .join();

        device.send(CONNECT, dup ? publishAgain("a", payload, 2, 9) : publish("a", payload, 2, 9));

        assertThat(device.received()).containsExactly("CONNACK 0 present", "PUBREC 9");
        assertThat(stored()).hasSize(messages).endsWith(payload);
    }

    @Test
    void aReservationThatACrashHasLeftEndsWhenANewMessageIsReleased() {
        connectAndComplete(7, 8);

        crash();
        connectAndComplete(1, 2);

        assertThat(recordedIds()).containsExactly(3);
    }

    @Test
    void aReservationThatACrashHasLeftLetsNoMessageOvertakeWithoutTheMetadata_MQTT_4_6_0_5() {
        connectAndComplete(7, 8);
        crash();
        device.send(CONNECT);
        fakes.writes.shut();

        device.send(publish("a", "first", 2, 1), publish("a", "second", 2, 9));
        next.pass(Duration.ofMinutes(1));
        fakes.writes.open();
        next.run();

        assertThat(stored()).containsExactly("first", "second");
    }

    @ParameterizedTest
    @CsvSource({"a, new, 9", "b, m, 9", "a, new, 3"})
    void afterARebootAnotherMessageWithAnOpenPacketIdIsNew(String topic, String payload, int packetId) {
        connectAndComplete(1, 2);
        device.send(publish("a", "m", 2, packetId));
        device.drop();
        device = old.open();
        device.send(CONNECT, publish(topic, payload, 2, packetId));
        assertThat(device.received()).containsExactly("CONNACK 0 present", "PUBREC " + packetId);
        assertThat(stored()).containsExactly("m", payload);

        crash();
        device.send(CONNECT, publishAgain(topic, payload, 2, packetId));
        assertThat(device.received()).containsExactly("CONNACK 0 present", "PUBREC " + packetId);
        assertThat(stored()).containsExactly("m", payload);
    }

    @ParameterizedTest
    @CsvSource({"m, false", "m, true", "other, true"})
    void aMessageWithDupOrTheSameContentIsARepeat_MQTT_4_3_3_2(String payload, boolean dup) {
        device.send(CONNECT, publish("a", "m", 2, 9));
        crash();
        device.send(CONNECT, dup ? publishAgain("a", payload, 2, 9) : publish("a", payload, 2, 9));
        assertThat(device.received()).containsExactly("CONNACK 0 present", "PUBREC 9");
        assertThat(stored()).containsExactly("m");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReservationDoesNotReplaceTheKeyOfAnUnreleasedMessage_MQTT_4_3_3_2(boolean isOfEarlierConnection) {
        device.send(CONNECT, publish("a", "m", 2, 3));
        if (isOfEarlierConnection) {
            device.drop();
            device = old.open();
            device.send(CONNECT);
        }
        for (int packetId = 1; packetId <= 2; packetId++) {
            device.send(publish("a", "early", 2, packetId));
            device.send(pubRel(packetId));
        }
        crash();

        device.send(CONNECT, publishAgain("a", "m", 2, 3));

        assertThat(stored()).containsExactly("m");
    }

    @Test
    void aSecondPubRelKeepsTheReservation() {
        device.send(CONNECT, publish("a", "early", 2, 1), publish("a", "early", 2, 2));
        device.send(pubRel(1));
        String key = fakes.metadata.state(DEVICE).received().get(3);

        device.send(pubRel(2));

        assertThat(fakes.metadata.state(DEVICE).received()).containsEntry(3, key);
    }

    @Test
    void nothingIsReservedBehindTheLastPacketId() {
        connectAndComplete(65_534, 65_535);

        assertThat(recordedIds()).isEmpty();
    }

    @Test
    void aPubRelFreesThePacketIdOfAnEarlierConnection() {
        device.send(CONNECT, publish("a", "m", 2, 9));
        crash();

        device.send(CONNECT, pubRel(9));

        assertThat(recordedIds()).isEmpty();
    }
}
