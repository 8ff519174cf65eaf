// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.apache.rocketmq.mqtt.cs.Bytes.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes.disconnect;
import static org.apache.rocketmq.mqtt.cs.Bytes.publish;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.time.Duration;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.Bytes5;
import org.apache.rocketmq.mqtt.cs.ChallengeAuthenticator;
import org.apache.rocketmq.mqtt.cs.EndRequest;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.MoveRequest;
import org.apache.rocketmq.mqtt.cs.Slices;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What makes a move wait, and what happens to requests that come during a move. */
final class MoveObstaclesTest {
    private static final byte[] WITH_WILL = Bytes.connectWithWill("device", "status", "will");
    private static final byte[] PERSISTENT = connect("MQTT", 4, 0, 0, text("device"));
    private static final Duration CHECK = Duration.ofMillis(5);

    private final FakePorts fakes = new FakePorts();
    private final InMemoryCluster.Member nextNode = fakes.cluster.join("next");
    private final TestGateway old = new TestGateway(fakes, TestSettings.defaults());
    private final TestGateway next = new TestGateway(fakes, fakes.ports(nextNode), TestSettings.defaults());

    @AfterEach
    void releasesAllResources() {
        old.abandon();
        next.close();
        old.close();
    }

    private TestClient device(byte[] connect) {
        TestClient device = old.openAtFront();
        device.send(connect);
        return device;
    }

    private void assertStaysAndThenWaitsFor(TestClient device, Runnable endOfObstacle) {
        device.fire(MoveRequest.IF_EASY);
        assertThat(device.stays()).isOne();
        device.fire(MoveRequest.REQUIRED);
        old.pass(CHECK);
        assertThat(device.handover()).isNull();

        endOfObstacle.run();
        old.pass(CHECK);

        device.arriveAt(next);
        assertThat(device.isOpen()).isTrue();
    }

    @Test
    void aMoveWaitsForASureLease() {
        TestClient device = device(WITH_WILL);
        fakes.member.leaseIsSure(false);

        assertStaysAndThenWaitsFor(device, () -> fakes.member.leaseIsSure(true));
    }

    @Test
    void aMoveWaitsForTheWillOfTheLastConnection() {
        TestClient first = device(WITH_WILL);
        fakes.appends.shut();
        first.drop();

        assertStaysAndThenWaitsFor(device(WITH_WILL), fakes.appends::open);
    }

    @Test
    void aMoveWaitsForTheConnAck() {
        device(PERSISTENT).drop();
        fakes.ends.shut();
        TestClient device = device(PERSISTENT);

        assertStaysAndThenWaitsFor(device, fakes.ends::open);
        assertThat(device.received()).containsExactly("CONNACK 0 present");
    }

    @Test
    void aRequiredMoveDoesNotWaitForItsNoticesUntilItFails() {
        TestClient device = device(WITH_WILL);
        fakes.isAnnouncing = true;
        device.fire(MoveRequest.REQUIRED);

        old.pass(TestSettings.defaults().closeTimeout.dividedBy(2).plus(CHECK));
        old.pass(CHECK);

        device.arriveAt(next);
        assertThat(device.isOpen()).isTrue();
    }

    @Test
    void aConnectionWhoseDisconnectWaitsDoesNotMove() {
        TestClient device = next.openAtFront();
        fakes.appends.shut();
        device.send(PERSISTENT, publish("a", "last", 1, 1), disconnect());

        device.fire(MoveRequest.REQUIRED);

        assertThat(next.gauge("mqtt_connections_leaving")).isZero();
        fakes.appends.open();
        next.run();
        assertThat(device.isOpen()).isFalse();
    }

    @Test
    void aTakeoverDuringAMoveReadsTheWaitingDisconnect_MQTT_3_14_4_3() {
        TestClient device = device(WITH_WILL);
        fakes.isAnnouncing = true;
        device.fire(MoveRequest.REQUIRED);
        device.send(publish("a", "last"), disconnect());

        TestClient again = device(connect("device"));

        assertThat(again.received()).containsExactly("CONNACK 0");
        assertThat(fakes.store.appended())
                .extracting(each -> each.payload().utf8())
                .containsExactly("last");
    }

    @ParameterizedTest
    @CsvSource({"DISMISSED, 1", "DISMISSED_WITHOUT_WILL, 0"})
    void anOperatorEndsASessionThatIsBeingParked(EndRequest request, int wills) {
        TestClient device = device(WITH_WILL);
        fakes.releases.shut();
        device.fire(MoveRequest.REQUIRED);

        device.fire(request);
        fakes.releases.open();
        old.run();

        assertThat(device.handover()).isNull();
        assertThat(device.isOpen()).isFalse();
        assertThat(fakes.store.appended()).hasSize(wills);
    }

    @Test
    void aGatewayWithoutASureLeaseGivesTheTicketBack() {
        TestClient device = device(WITH_WILL);
        nextNode.leaseIsSure(false);

        device.move(next);

        assertThat(device.handover()).isNotNull();
        device.arriveAt(old);
        assertThat(device.isOpen()).isTrue();
    }

    @Test
    void aRouteThatIsAddedAfterTheTicketWasGivenBackIsRemoved() {
        TestClient device = device(WITH_WILL);
        device.subscribe("a", 0);
        fakes.routeAdds.shut();
        fakes.claims.breakDown();
        device.move(next);

        fakes.claims.repair();
        fakes.routeAdds.open();
        device.arriveAt(next);
        device.drop();

        assertThat(fakes.routes.isEmpty()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRequestDuringTheArrivalReachesTheSession(boolean isMove) {
        TestClient device = device(WITH_WILL);
        fakes.claimAnswers.shut();
        device.move(next);

        device.fire(isMove ? MoveRequest.REQUIRED : EndRequest.DISMISSED);
        fakes.claimAnswers.open();
        next.run();

        assertThat(device.isOpen()).isFalse();
        if (isMove) {
            device.arriveAt(old);
        }
    }

    @Test
    void aClientOfMqtt5LearnsThatItsParkedSessionWasTakenOver_MQTT5_3_1_4_3() {
        TestClient device = device(Bytes5.connect("device"));
        device.fire(MoveRequest.REQUIRED);
        device.ignore();
        fakes.metadata.patiencePasses(new ClientId("device"));

        device.arriveAt(next);

        assertThat(device.receivedBytes()).as("DISCONNECT, session taken over").matches("e0..8e.*");
        assertThat(device.handover()).isNull();
    }

    @Test
    void anAbandonedConnectStaysOpenAtTheFrontUntilItsClaimIsAnswered() {
        fakes.claims.shut();
        TestClient device = device(WITH_WILL);

        device.fire(ChannelInputShutdownEvent.INSTANCE);
        assertThat(device.isOpen()).isTrue();
        fakes.claims.open();
        old.run();

        assertThat(device.isOpen()).isFalse();
    }

    @Test
    void aSessionWithManySubscriptionsMovesOnlyIfItMust() {
        TestClient device = device(WITH_WILL);
        for (int i = 0; i <= Slices.SIZE; i++) {
            device.subscribe("a/" + i, 0);
        }

        device.fire(MoveRequest.IF_EASY);
        assertThat(device.stays()).isOne();

        device.move(next);
        assertThat(device.isOpen()).isTrue();
    }

    @Test
    void aClientThatMustMoveCountsAsSentAwayWhileItWaits() {
        TestClient device = device(WITH_WILL);
        fakes.isAnnouncing = true;

        device.fire(MoveRequest.REQUIRED);

        assertThat(device.handover()).isNull();
        assertThat(((LocalClients) old.operations()).countStaying()).isZero();
    }

    @Test
    void aLoginThatBeginsDuringAMoveIsFinishedFirst() {
        fakes.authenticator = new ChallengeAuthenticator();
        byte[] method = Bytes5.authenticationMethod(ChallengeAuthenticator.METHOD);
        byte[] answer = Bytes5.authenticationData("answer");
        TestClient device = device(Bytes5.connect("device", method, answer));
        fakes.routeAdds.shut();
        device.send(Bytes5.subscribe(1, "a", 0), Bytes5.auth(0x19, method));
        device.fire(MoveRequest.REQUIRED);
        fakes.routeAdds.open();
        old.run();
        old.pass(CHECK);
        assertThat(device.handover()).isNull();

        device.send(Bytes5.auth(0x18, method, answer));
        old.pass(CHECK);

        device.arriveAt(next);
        assertThat(device.isOpen()).isTrue();
    }

    @Test
    void anEndOfTheInputBehindUnreadPacketsMovesWithThem() {
        TestClient device = device(WITH_WILL);
        fakes.isAnnouncing = true;
        device.fire(MoveRequest.REQUIRED);
        device.send(publish("a", "last"));
        device.fire(ChannelInputShutdownEvent.INSTANCE);

        fakes.isAnnouncing = false;
        old.pass(CHECK);

        assertThat(fakes.store.appended()).isEmpty();
        device.arriveAt(next);
        assertThat(fakes.store.appended()).hasSize(1);
    }

    @Test
    void anOptionalMoveDoesNotBeginInTheMiddleOfALargeMessage() {
        TestClient device = device(WITH_WILL);
        device.subscribe("a", 0);
        device.stopReading();
        old.store("a", "x".repeat(1 << 20), 0);

        device.fire(MoveRequest.IF_EASY);

        assertThat(device.stays()).isOne();
    }

    @Test
    void aConnectionWhoseParkingIsRefusedEndsAsTakenOver() {
        TestClient device = device(WITH_WILL);
        fakes.releases.shut();
        device.fire(MoveRequest.REQUIRED);
        device(connect("device"));

        fakes.releases.open();
        old.run();

        assertThat(old.count("mqtt_disconnects", "reason", "taken_over")).isOne();
    }
}
