// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Serial;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.MoveRequest;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The start and the end of a stored session, and what an operator asks of it. */
final class SessionTest {

    private static final ClientId DEVICE = new ClientId("device");
    private static final TopicFilter A = new TopicFilter("a");
    private static final byte[] CONNECT = Bytes.connect("MQTT", 4, 0, 0, Bytes.text("device"));

    private final FakePorts fakes = new FakePorts();
    private final SpiedPorts spied = new SpiedPorts(fakes.ports());
    private final TestGateway gateway = new TestGateway(fakes, spied.ports, TestSettings.defaults());

    @AfterEach
    void releasesAllResources() {
        gateway.close();
    }

    private TestClient connect() {
        TestClient device = gateway.openAtFront();
        device.send(CONNECT);
        return device;
    }

    private CompletionStage<Void> subscribeAsOperator() {
        CompletionStage<Void> done = gateway.subscriptionEditor().subscribe(DEVICE, A, Qos.AT_LEAST_ONCE, 60);
        gateway.run();
        return done;
    }

    private static void assertAsksToTryAgain(CompletionStage<?> request) {
        assertThat(request.handle((done, fault) -> fault == null ? "" : GatewayException.plainText(fault)))
                .isCompletedWithValueMatching(text -> text.contains("connecting or leaving"));
    }

    @Test
    void aSessionThatAnOperatorHasPreparedIsNotPresentAtItsFirstConnect() {
        assertThat(subscribeAsOperator()).isCompleted();
        gateway.store("a", "m", 1);

        TestClient first = connect();
        assertThat(first.received()).containsExactly("CONNACK 0", "PUBLISH q1 id=1 a m");
        first.drop();

        assertThat(connect().received()).startsWith("CONNACK 0 present");
    }

    @Test
    void storesTheStartOfTheDirectQueueIfTheClaimHasNot() {
        spied.answer("claim", any -> fakes.metadata.claim(DEVICE, false, null).thenApply(SessionStore.Granted::new));
        connect().drop();
        gateway.store("a/p2p/device", "direct", 1);

        assertThat(connect().payloads()).containsExactly("direct");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void usesAReservedPacketIdOnlyWithASureLease(boolean isLeaseSure) {
        TestClient device = connect();
        device.subscribe("a", 2);
        for (int number = 0; number < 2; number++) {
            gateway.store(ofSeries(number));
            device.send(Bytes.pubRec(number + 1));
            device.send(Bytes.pubComp(number + 1));
        }
        gateway.pass(Duration.ofSeconds(2));
        device.ignore();
        fakes.writes.shut();
        fakes.member.leaseIsSure(isLeaseSure);

        gateway.store(ofSeries(2));

        assertThat(device.payloads()).as("before a write").hasSize(isLeaseSure ? 1 : 0);
        fakes.writes.open();
    }

    private static Message ofSeries(int number) {
        return new Message(new TopicName("a"), Payload.ofUtf8("m" + number), Qos.EXACTLY_ONCE, false, null)
                .withSerial(new Serial("1-0", number));
    }

    @Test
    void subscribersReadAMessageFromTheBrokerIfItMayAnswerACommand() {
        TestClient device = connect();
        device.subscribe("command", 0);
        device.send(Bytes.publish("state", "first"), Bytes.publish("state", "second"));
        gateway.store("command", "open", 0);
        device.send(Bytes.publish("state", "answer"));

        Message state = fakes.store.appended().get(0);
        List<Boolean> fromMemory = fakes.histories.stream()
                .map(history -> history.stored(state, "broker-0"))
                .toList();
        assertThat(fromMemory).containsExactly(false, true, false);
    }

    @Test
    void anUnfinishedSubscriptionGetsTheAnswerToAMessageBehindIt() {
        gateway.connect("other").subscribe("a", 1);
        TestClient device = connect();
        fakes.starts.shut();
        fakes.ends.shut();
        device.send(Bytes.subscribe(1, "a", 1), Bytes.publish("request", "m"));

        device.drop();
        gateway.store("a", "answer", 1);
        fakes.starts.open();
        fakes.ends.open();
        gateway.run();

        assertThat(connect().payloads()).containsExactly("answer");
    }

    @Test
    void anUnfinishedSubscriptionKeepsItsOlderStartAtASilentBroker() {
        gateway.connect("other").subscribe("a", 1);
        TestClient device = connect();
        fakes.starts.shut();
        device.send(Bytes.subscribe(1, "a", 1));
        fakes.ends.shut();
        fakes.endsAreUnknown = true;

        device.drop();
        gateway.pass(Duration.ofSeconds(1));

        assertThat(fakes.metadata.state(DEVICE).positions())
                .containsEntry(fakes.store.queueOf(A), fakes.store.recentPoint());
    }

    @Test
    void anOperatorCannotChangeASessionThatIsBeingParked() {
        TestClient device = connect();
        fakes.releases.shut();
        device.fire(MoveRequest.REQUIRED);

        CompletionStage<Boolean> unsubscribed = gateway.subscriptionEditor().unsubscribe(DEVICE, A, 60);
        assertAsksToTryAgain(subscribeAsOperator());
        assertAsksToTryAgain(unsubscribed);

        fakes.releases.open();
        gateway.run();
        device.arriveAt(gateway);
    }

    @Test
    void theRequestOfAnOperatorFailsWithTheConnection() {
        TestClient device = connect();
        fakes.starts.shut();
        CompletionStage<Void> subscribed = subscribeAsOperator();

        device.drop();

        assertAsksToTryAgain(subscribed);
    }

    @Test
    void aDisconnectThatATakeoverHasOvertakenSendsNoRelease() {
        TestClient device = connect();
        fakes.appends.shut();
        device.send(Bytes.publish("a", "last", 1, 1), Bytes.disconnect());
        assertThat(device.isOpen()).isTrue();

        connect();
        fakes.appends.open();
        gateway.run();

        assertThat(device.isOpen()).isFalse();
        assertThat(spied.arguments("release", Claim.class)).isEmpty();
    }

    @Test
    void aPubRelThatWaitsFreesItsPacketIdWhenTheClientLeaves() {
        TestClient device = connect();
        device.send(Bytes.publish("b", "once", 2, 7));
        fakes.routeAdds.shut();
        device.send(Bytes.subscribe(1, "a", 1), Bytes.publish("b", "m"), Bytes.pubRel(7));
        assertThat(fakes.metadata.state(DEVICE).received()).containsKey(7);

        device.drop();

        assertThat(fakes.metadata.state(DEVICE).received()).isEmpty();
        fakes.routeAdds.open();
    }
}
