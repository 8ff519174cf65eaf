// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.publish;

import static org.apache.rocketmq.mqtt.cs.Bytes.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes.disconnect;
import static org.apache.rocketmq.mqtt.cs.Bytes.frame;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubRel;
import static org.apache.rocketmq.mqtt.cs.Bytes.publish;
import static org.apache.rocketmq.mqtt.cs.Bytes.publishAgain;
import static org.apache.rocketmq.mqtt.cs.Bytes.subscribe;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.apache.rocketmq.mqtt.cs.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which of a connection's unfinished messages are stored at its end, and which are left for the client to repeat. */
final class LastMessagesTest {
    private static final int PERSISTENT = 0x00;
    private static final int CLEAN = 0x02;

    private final FakePorts fakes = new FakePorts();
    private final TestGateway gateway = new TestGateway(fakes, TestSettings.defaults());

    @AfterEach
    void releasesAllResources() {
        gateway.close();
    }

    private TestClient device(int flags) {
        TestClient device = gateway.open();
        device.send(connect("MQTT", 4, flags, 0, text("device")));
        return device;
    }

    private static byte[] retain(String payload, int qos, int packetId) {
        return qos == 0
                ? frame(0x31, text("a"), utf8(payload))
                : frame(0x31 | qos << 1, text("a"), Bytes.number(packetId), utf8(payload));
    }

    private static Message messageOf(Qos qos) {
        return new Message(new TopicName("a"), Payload.EMPTY, qos, false, new ClientId("device"));
    }

    private void openAll() {
        fakes.writes.open();
        fakes.routeAdds.open();
        fakes.puts.open();
        fakes.appends.open();
        gateway.pass(Duration.ofMillis(100));
    }

    private List<String> stored() {
        return fakes.store.appended().stream()
                .map(message -> message.payload().utf8())
                .toList();
    }

    private List<String> retained() {
        TestClient late = gateway.connect("late");
        late.send(subscribe(1, "a", 0));
        return late.payloads();
    }

    private void passWithoutAPause(Duration time) {
        fakes.stallClock.addAndGet(time.toNanos());
    }

    @Test
    void noMessageOvertakesOneThatCameAfterTheTakeover_MQTT_4_6_0_5() {
        TestClient device = device(PERSISTENT);
        device.subscribe("down", 1);
        gateway.store("down", "unacknowledged", 1);
        device(PERSISTENT);
        assertThat(device.isOpen()).isTrue();
        fakes.writes.shut();

        device.send(publish("a", "first", 1, 1), subscribe(2, "b", 1), publish("a", "second", 1, 3), disconnect());
        gateway.pass(Duration.ofMillis(100));
        openAll();

        assertThat(stored()).containsExactly("unacknowledged");
    }

    @Test
    void noMessageOvertakesOneOfQos2WithoutItsPubRec_MQTT_4_6_0_5() {
        TestClient device = device(PERSISTENT);
        fakes.appends.shut();
        device.send(publish("a", "first", 2, 1), subscribe(2, "b", 1), publish("a", "second", 1, 3), disconnect());

        device(CLEAN);

        assertThat(fakes.appends.size())
                .as("only the first has reached the store")
                .isOne();
        openAll();
        assertThat(stored()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"nothing, 1", "time, 0", "pause, 0"})
    void aWaitingMessageIsStoredOnlyWhileTheNextConnectionStillWaits(String between, int stored) {
        TestClient device = device(PERSISTENT);
        if (between.equals("pause")) {
            fakes.stalls.tick();
            fakes.stallClock.addAndGet(Duration.ofSeconds(20).toNanos());
            fakes.stalls.tick();
        }
        fakes.writes.shut();
        device.send(subscribe(1, "b", 1), publish("a", "last", 1, 2), disconnect());
        if (between.equals("time")) {
            passWithoutAPause(Duration.ofSeconds(20));
        }

        device(CLEAN);
        openAll();

        assertThat(stored()).hasSize(stored);
    }

    @ParameterizedTest
    @CsvSource({"0, 0, true", "0, 20, false", "1, 0, false"})
    void aFencedMessageIsRetainedOnlyIfItIsRecentAndDoesNotComeAgain(int qos, int seconds, boolean isRetained) {
        TestClient device = device(PERSISTENT);
        fakes.puts.shut();
        device.send(retain("last", qos, 1), disconnect());
        passWithoutAPause(Duration.ofSeconds(seconds));

        device(PERSISTENT);
        openAll();

        assertThat(retained()).hasSize(isRetained ? 1 : 0);
        assertThat(fakes.meters.discarded("store_failed")).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFencedMessageOfACleanSessionIsRetainedOnlyWithASureLease(boolean isSure) {
        TestClient device = device(CLEAN);
        fakes.puts.shut();
        device.send(retain("last", 1, 1));
        fakes.claimAnswers.shut();
        device(CLEAN);
        fakes.member.leaseIsSure(isSure);

        fakes.claimAnswers.open();
        gateway.run();
        fakes.member.leaseIsSure(true);
        openAll();

        assertThat(retained()).hasSize(isSure ? 1 : 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMessageIsNotRetainedAheadOfOneOfQos2(boolean isBehindTheSubscribe) {
        TestClient device = device(PERSISTENT);
        fakes.writes.shut();
        byte[] subscribe = subscribe(1, "b", 1);
        byte[] old = retain("old", 2, 2);

        device.send(isBehindTheSubscribe ? subscribe : old, isBehindTheSubscribe ? old : subscribe);
        device.send(retain("new", 0, 0), disconnect());

        assertThat(retained()).isEmpty();
        openAll();
        assertThat(stored()).containsExactly("old", "new");
    }

    @Test
    void aMessageIsNotRetainedAheadOfTheWillOfTheLastConnection() {
        TestClient first = gateway.connect(Bytes.connectWithWill("device", "status", "offline"));
        fakes.appends.shut();
        first.drop();
        TestClient device = device(PERSISTENT);
        fakes.writes.shut();

        device.send(subscribe(1, "b", 1), retain("online", 0, 0), disconnect());

        assertThat(retained()).isEmpty();
        openAll();
        assertThat(stored()).containsExactly("offline", "online");
    }

    @Test
    void aPubRelBeforeItsPubRecDoesNotFreeThePacketIdAtTheEnd_MQTT_4_3_3_2() {
        TestClient device = device(PERSISTENT);
        fakes.appendAnswers.shut();
        device.send(publish("a", "once", 2, 7), pubRel(7));
        device.drop();
        fakes.appendAnswers.open();
        gateway.run();

        device(PERSISTENT).send(publishAgain("a", "once", 2, 7));

        assertThat(stored()).containsExactly("once");
    }

    @Test
    void aFailureWithdrawsTheLaterMessagesFromTheStore_MQTT_4_6_0_5() {
        fakes.appends.shut();
        device(CLEAN).send(publish("a", "first", 1, 1));

        fakes.appends.fail(0);

        assertThat(fakes.histories.element().isWithdrawn(messageOf(Qos.AT_LEAST_ONCE)))
                .isTrue();
        openAll();
    }

    @ParameterizedTest
    @CsvSource({"true, sure, false", "true, unsure, true", "true, lost, true", "false, unsure, false"})
    void qos0IsWithdrawnIfTheNextConnectionMayNotHaveWaited(boolean isTakenOver, String lease, boolean isWithdrawn) {
        fakes.appends.shut();
        device(CLEAN).send(publish("a", "old"));
        if (isTakenOver) {
            device(CLEAN);
        }
        fakes.member.leaseIsSure(!lease.equals("unsure"));
        if (lease.equals("lost")) {
            fakes.metadata.takenForDead();
        }

        assertThat(fakes.histories.element().isWithdrawn(messageOf(Qos.AT_MOST_ONCE)))
                .isEqualTo(isWithdrawn);
        openAll();
    }

    @ParameterizedTest
    @CsvSource({"2, 1", "0, 0"})
    void aKeepAliveTimeoutStoresWaitingMessagesOnlyIfTheSessionEnds(int flags, int stored) {
        TestClient device = gateway.connect(connect("MQTT", 4, flags, 1, text("device")));
        fakes.routeAdds.shut();
        device.send(subscribe(1, "b", 1), publish("a", "last", 1, 2));

        gateway.pass(Duration.ofSeconds(2));

        assertThat(device.isOpen()).isFalse();
        openAll();
        assertThat(stored()).hasSize(stored);
    }
}
