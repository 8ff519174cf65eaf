// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.apache.rocketmq.mqtt.cs.Bytes.pubAck;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.EndRequest;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A client has acknowledged the first of two messages, and the metadata knows of neither. Its next connection must get
 * only the second, with DUP and its packet id [MQTT-4.4.0-1].
 */
final class ReconnectTest {

    private static final ClientId C = new ClientId("c");
    private static final String PRESENT = "CONNACK 0 present";
    private static final String SECOND_AGAIN = "PUBLISH q1 id=2 dup a second";

    private final FakePorts fakes = new FakePorts();
    private final TestGateway here = new TestGateway(fakes, TestSettings.defaults());
    private final TestGateway there =
            new TestGateway(fakes, fakes.ports(fakes.cluster.join("there")), TestSettings.defaults());
    private TestClient first;
    private TestClient last;

    @BeforeEach
    void acknowledgeOneOfTwo() {
        last = connect(here);
        first = last;
        first.subscribe("a", 1);
        here.store("a", "first", 1);
        here.store("a", "second", 1);
        assertThat(first.payloads()).containsExactly("first", "second");
        first.send(pubAck(1));
    }

    @AfterEach
    void releasesAllResources() {
        fakes.releases.open();
        last.drop();
        settle();
        here.close();
        there.close();
    }

    private TestGateway gateway(String name) {
        return name.equals("here") ? here : there;
    }

    private TestClient connect(TestGateway gateway) {
        last = gateway.open();
        last.send(Bytes.connect("MQTT", 4, 0, 0, Bytes.text("c")));
        return last;
    }

    /** Connects while the metadata has the claim of the gateway {@code from}. */
    private TestClient move(String from, String to) {
        if (!from.equals(to)) {
            fakes.metadata.claimedElsewhere(C, from);
        }
        return connect(gateway(to));
    }

    /** Less than the commit interval and the time-out of a takeover. */
    private void settle() {
        for (int i = 0; i < 3; i++) {
            here.pass(Duration.ofMillis(100));
            there.pass(Duration.ofMillis(100));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"here", "there"})
    void takeoverContinuesWhereTheOldConnectionEnded(String to) {
        TestClient next = move("here", to);
        settle();

        assertThat(first.isOpen()).isFalse();
        assertThat(next.received()).containsExactly(PRESENT, SECOND_AGAIN);
    }

    @ParameterizedTest
    @ValueSource(strings = {"here", "there"})
    void acknowledgementsOutlastTheLossOfTheLease(String to) {
        fakes.metadata.takenForDead();
        settle();
        assertThat(first.isOpen()).isFalse();

        TestClient next = connect(gateway(to));
        settle();

        assertThat(next.received()).containsExactly(PRESENT, SECOND_AGAIN);
    }

    @ParameterizedTest
    @ValueSource(strings = {"here", "there"})
    void claimMayOvertakeTheRelease(String to) {
        fakes.releases.shut();
        first.send(Bytes.disconnect());

        TestClient next = move("here", to);
        settle();

        assertThat(next.received()).containsExactly(PRESENT, SECOND_AGAIN);
    }

    @ParameterizedTest
    @ValueSource(strings = {"here", "there"})
    void releaseWithoutEffectMayBeAnsweredBeforeTheClaim(String to) {
        fakes.releases.shut();
        first.drop();
        fakes.claimAnswers.shut();
        TestClient next = move("here", to);

        fakes.releases.open();
        settle();
        fakes.claimAnswers.open();
        settle();

        assertThat(next.received()).containsExactly(PRESENT, SECOND_AGAIN);
    }

    @ParameterizedTest
    @ValueSource(strings = {"here", "there"})
    void connectionWithoutConnackPassesTheChangesOn(String between) {
        fakes.claimAnswers.shut();
        TestClient cancelled = move("here", between);
        cancelled.drop();
        TestClient next = move(between, "here");

        fakes.claimAnswers.carryOut(1);
        settle();
        fakes.claimAnswers.open();
        settle();

        assertThat(next.received()).containsExactly(PRESENT, SECOND_AGAIN);
    }

    @Test
    void connectionWithoutConnackStoresTheChanges() {
        fakes.claimAnswers.shut();
        move("here", "there").drop();
        fakes.claimAnswers.open();
        settle();

        assertThat(connect(there).received()).containsExactly(PRESENT, SECOND_AGAIN);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void changesDoNotApplyAfterALaterConnection(boolean isReleased) {
        first.drop();
        TestClient second = connect(there);
        second.send(pubAck(2));
        if (isReleased) {
            second.drop();
        }

        TestClient third = move(isReleased ? "here" : "there", "here");
        settle();

        assertThat(third.received()).containsExactly(PRESENT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"here", "there"})
    void takeoverWaitsForAnAcknowledgementOnItsWay(String to) {
        TestClient next = move("here", to);
        here.store("a", "third", 1);
        assertThat(next.received()).isEmpty();

        first.send(pubAck(2));
        there.run();

        assertThat(first.isOpen()).isFalse();
        assertThat(first.received()).isEmpty();
        assertThat(next.received()).containsExactly(PRESENT, "PUBLISH q1 id=1 a third");
    }

    @Test
    void takeoverFindsAnAcknowledgementBehindPacketsThatTheGatewayDoesNotRead() {
        fakes.appends.shut();
        int sent = 0;
        while (first.isRead()) {
            first.send(Bytes.publish("b", "m", 1, ++sent));
        }
        first.send(Bytes.publish("b", "unread", 1, sent + 1), pubAck(2));

        TestClient next = connect(here);

        assertThat(first.isOpen()).isFalse();
        fakes.appends.open();
        settle();
        assertThat(next.received()).containsExactly(PRESENT);
    }

    @Test
    void gatewayThatStopsStoresTheLastAcknowledgementBeforeItCloses() {
        fakes.writes.shut();
        first.fire(EndRequest.STOP);
        first.send(pubAck(2));
        assertThat(first.isOpen()).isTrue();

        fakes.releases.shut();
        fakes.writes.open();
        here.run();
        assertThat(first.isOpen()).isFalse();
        fakes.cluster.cut("here", "there");

        TestClient next = move("here", "there");
        settle();
        there.pass(Duration.ofSeconds(1));
        there.pass(Duration.ofSeconds(3)); // it waits in vain for the end of the claim
        settle();
        assertThat(next.received()).containsExactly(PRESENT);
    }

    @ParameterizedTest
    @EnumSource(names = {"STOP", "DISMISSED"})
    void gatewayClosesWithoutTheAcknowledgementAfterATime(EndRequest event) {
        first.fire(event);
        assertThat(first.isOpen()).isTrue();

        here.pass(Duration.ofSeconds(1));

        assertThat(first.isOpen()).isFalse();
        assertThat(connect(there).received()).containsExactly(PRESENT, SECOND_AGAIN);
    }

    @Test
    void copyOfAMessageThatWasAcknowledgedLateStaysSkipped() {
        Duration interval = TestSettings.defaults().retryAfter;
        here.store("a", "third", 1);
        first.send(pubAck(3));
        for (int i = 0; i < 3 && fakes.metadata.state(C).positions().size() < 3; i++) {
            first.send(Bytes.pingReq());
            first.ignore();
            here.pass(interval);
            here.pass(Duration.ofSeconds(1)); // stores the start of the retry queue
        }
        assertThat(fakes.metadata.state(C).positions()).containsKey(fakes.store.retryQueueOf(C));
        first.send(pubAck(2));
        here.pass(interval);
        assertThat(first.received()).isEmpty();
        first.drop();

        assertThat(connect(here).received()).containsExactly(PRESENT);
    }

    @Test
    void operatorMovesOneSubscriptionAndKeepsTheProgressOfAnother() {
        first.subscribe("b", 1);
        here.store("a", "third", 1);
        here.store("b", "skipped", 1);
        first.send(pubAck(3));

        CompletionStage<Void> moved = here.operations()
                .move(
                        C,
                        Map.of(fakes.store.queueOf(new TopicFilter("b")), fakes.store.recentPoint()),
                        ClaimRequest.LONGEST);
        settle();

        assertThat(moved).isCompleted();
        assertThat(connect(here).received()).containsExactly(PRESENT, SECOND_AGAIN);
    }
}
