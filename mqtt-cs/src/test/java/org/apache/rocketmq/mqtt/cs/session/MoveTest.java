// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.apache.rocketmq.mqtt.cs.Bytes.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes.connectWithWill;
import static org.apache.rocketmq.mqtt.cs.Bytes.disconnect;
import static org.apache.rocketmq.mqtt.cs.Bytes.pingReq;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubAck;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubComp;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubRec;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubRel;
import static org.apache.rocketmq.mqtt.cs.Bytes.publish;
import static org.apache.rocketmq.mqtt.cs.Bytes.publishAgain;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.cs.Bytes5;
import org.apache.rocketmq.mqtt.cs.DenyingAuthorizer;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.FrontConnection.Handover;
import org.apache.rocketmq.mqtt.cs.MoveRequest;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What happens while a connection is between two gateways. The conformance tests move it between its packets. */
final class MoveTest {
    private static final ClientId DEVICE = new ClientId("device");
    private static final int WILL = 0x04;
    private static final int CLEAN = 0x02;

    private final FakePorts fakes = new FakePorts();
    private final List<ClientEvent> events = new ArrayList<>();
    private final DenyingAuthorizer rules = new DenyingAuthorizer();
    private final TestGateway old = gateway("old");
    private final TestGateway next = gateway("next");
    private final TestClient watcher = next.connect("watcher");

    private TestGateway gateway(String name) {
        fakes.authorizer = rules;
        fakes.events = new ClientEvents() {
            @Override
            public boolean areUsed() {
                return true;
            }

            @Override
            public void add(ClientEvent event) {
                if (event.client().equals(DEVICE)) {
                    events.add(event);
                }
            }
        };
        return new TestGateway(fakes, fakes.ports(fakes.cluster.join(name)), TestSettings.defaults());
    }

    @BeforeEach
    void watch() {
        next.publishDueWills();
        watcher.subscribe("up/#", 0);
    }

    @AfterEach
    void everythingIsGivenBack() {
        old.abandon();
        next.close();
        old.close();
    }

    private TestClient device(boolean clean) {
        TestClient device = old.openAtFront();
        device.send(connect("MQTT", 4, WILL | (clean ? CLEAN : 0), 0, text("device"), text("up/will"), text("gone")));
        device.subscribe("down", 2);
        return device;
    }

    private List<String> watched() {
        old.run();
        next.run();
        return watcher.payloads();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void deliversTheMessagesOfTheGapAndRepeatsNoneInFlight(boolean clean) {
        TestClient device = device(clean);
        old.store("down", "a", 1);
        old.store("down", "b", 2);
        old.store("down", "c", 2);
        device.send(pubRec(2));
        device.fire(MoveRequest.REQUIRED);
        next.store("down", "d", 0);
        next.store("down", "e", 1);

        device.arriveAt(next);
        device.send(pubAck(1), pubComp(2), pubRec(3), pubComp(3), pubAck(4));

        assertThat(device.received())
                .containsExactly(
                        "PUBLISH q1 id=1 down a",
                        "PUBLISH q2 id=2 down b",
                        "PUBLISH q2 id=3 down c",
                        "PUBREL 2",
                        "PUBLISH q0 down d",
                        "PUBLISH q1 id=4 down e",
                        "PUBREL 3");
        assertThat(next.describe("device").inflight()).isEmpty();
        assertThat(watched()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void finishesRequestsAndPassesUnreadPacketsOn(boolean clean) {
        TestClient device = device(clean);
        byte[] cut = publish("up/a", "second", 1, 8);
        fakes.appends.shut();
        device.send(publish("up/a", "first", 2, 7));
        device.fire(MoveRequest.REQUIRED);
        device.send(publishAgain("up/a", "first", 2, 7), pubRel(7), Arrays.copyOf(cut, 5));
        assertThat(device.handover()).isNull();

        fakes.appends.open();
        old.run();
        device.arriveAt(next);
        device.send(Arrays.copyOfRange(cut, 5, cut.length));

        assertThat(device.received()).containsExactly("PUBREC 7", "PUBREC 7", "PUBCOMP 7", "PUBACK 8");
        assertThat(watched()).containsExactly("first", "second");
    }

    @Test
    void keepsTheWillAndShowsOneConnectionInEvents() {
        TestClient device = device(true);
        device.move(next);
        assertThat(next.describe("device").connection().epoch())
                .isEqualTo(events.get(0).epoch());
        device.drop();

        assertThat(watched()).containsExactly("gone");
        assertThat(events)
                .extracting(ClientEvent::change)
                .filteredOn(each -> !(each instanceof ClientEvent.Subscribed))
                .hasExactlyElementsOfTypes(ClientEvent.Connected.class, ClientEvent.Disconnected.class);
        assertThat(events)
                .extracting(ClientEvent::epoch)
                .containsOnly(events.get(0).epoch());
        assertThat(events).extracting(ClientEvent::sequence).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void aDisconnectInTheGapDiscardsTheWill() {
        TestClient device = device(true);
        device.fire(MoveRequest.REQUIRED);
        device.send(publish("up/a", "last"), disconnect());

        device.arriveAt(next);

        assertThat(device.isOpen()).isFalse();
        assertThat(watched()).containsExactly("last");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTakeoverThatIsFasterThanTheArrivalSeesTheDisconnect(boolean isElsewhere) {
        TestClient device = device(true);
        device.fire(MoveRequest.REQUIRED);
        device.send(publish("up/a", "last"), disconnect());
        fakes.claimAnswers.shut();
        device.arriveAt(next);
        if (isElsewhere) {
            fakes.metadata.claimedElsewhere(DEVICE, "next");
        }

        TestClient again = (isElsewhere ? old : next).open();
        again.send(connect("device"));
        fakes.claimAnswers.carryOut(1);
        assertThat(watched()).isEmpty();
        fakes.claimAnswers.open();

        assertThat(watched()).containsExactly("last");
        assertThat(watched()).isEmpty();
        assertThat(again.received()).containsExactly("CONNACK 0");
    }

    @Test
    void publishesTheWillIfNoGatewayContinuesInTime() {
        TestClient device = device(true);
        device.fire(MoveRequest.REQUIRED);
        fakes.metadata.patiencePasses(DEVICE);

        device.arriveAt(next);

        assertThat(device.isOpen()).isFalse();
        assertThat(watched()).containsExactly("gone");
    }

    @Test
    void acceptsNoChangedTicketAndTheRightOneOnce() {
        TestClient device = device(true);
        device.fire(MoveRequest.REQUIRED);
        Handover right = Objects.requireNonNull(device.handover());
        for (int i = 0; i < right.ticket().size(); i++) {
            byte[] changed = right.ticket().bytes().clone();
            changed[i] ^= 1;
            assertThat(isAccepted(new Handover(Payload.of(changed), right.patience())))
                    .as("byte %d", i)
                    .isFalse();
        }

        device.arriveAt(next);

        assertThat(isAccepted(right)).isFalse();
        device.send(pingReq());
        assertThat(device.received()).containsExactly("PINGRESP");
    }

    private boolean isAccepted(Handover handover) {
        TestClient stranger = next.openAtFront();
        stranger.fire(MoveRequest.REQUIRED);
        stranger.arriveAt(next, handover);
        return stranger.isOpen();
    }

    @Test
    void givesTheTicketBackWhileTheMetadataIsAway() {
        TestClient device = device(true);
        fakes.claims.breakDown();
        device.move(next);
        device.send(pingReq());
        next.store("down", "a", 0);

        fakes.claims.repair();
        device.arriveAt(next);

        assertThat(device.received()).containsExactlyInAnyOrder("PINGRESP", "PUBLISH q0 down a");
    }

    @Test
    void aCleanSessionContinuesOnlyWithItsRoutes() {
        TestClient device = device(true);
        fakes.routeAdds.shut();
        device.move(next);
        device.send(pingReq());
        assertThat(device.received()).isEmpty();

        fakes.routeAdds.open();
        next.run();

        assertThat(device.received()).containsExactly("PINGRESP");
    }

    @Test
    void givesTheTicketBackIfRoutesAreRefusedAtOnce() {
        TestClient device = device(true);
        fakes.routeAdds.breakDown();
        device.move(next);
        next.store("down", "a", 0);
        fakes.routeAdds.repair();

        device.arriveAt(next);

        assertThat(device.payloads()).containsExactly("a");
    }

    @Test
    void aCleanSessionThatLosesItsRoutesEndsWithItsWill() {
        TestClient device = device(true);
        fakes.routeAdds.shut();
        device.move(next);
        fakes.routeAdds.fail(0);
        fakes.routeAdds.open();
        next.run();

        device.arriveAt(next);

        assertThat(device.isOpen()).isFalse();
        assertThat(watched()).containsExactly("gone");
    }

    @Test
    void aConnectionThatBreaksWhileItIsParkedHasItsWillAtOnce() {
        TestClient device = device(true);
        fakes.releases.shut();
        device.fire(MoveRequest.REQUIRED);
        device.drop();

        fakes.releases.open();

        assertThat(watched()).containsExactly("gone");
    }

    @Test
    void aConnectionThatBreaksWhileItArrivesHasItsWill() {
        TestClient device = device(true);
        fakes.claimAnswers.shut();
        device.move(next);
        device.drop();

        fakes.claimAnswers.open();

        assertThat(watched()).containsExactly("gone");
    }

    @Test
    void aTakeoverThatIsFasterThanParkingSeesTheDisconnect() {
        TestClient device = device(true);
        fakes.releases.shut();
        device.fire(MoveRequest.REQUIRED);
        device.send(disconnect());
        TestClient again = old.open();
        again.send(connect("device"));

        fakes.releases.open();

        assertThat(watched()).isEmpty();
        assertThat(device.handover()).isNull();
        assertThat(again.received()).containsExactly("CONNACK 0");
    }

    @Test
    void movesBeforeTheConnectAndAfterALogin() {
        TestClient device = next.openAtFront();
        byte[] connect = connectWithWill("device", "up/will", "gone");
        device.send(Arrays.copyOf(connect, 4));
        device.move(old);
        fakes.logins.shut();
        device.send(Arrays.copyOfRange(connect, 4, connect.length), pingReq());
        device.fire(MoveRequest.REQUIRED);

        fakes.logins.open();
        old.run();
        device.arriveAt(next);

        assertThat(device.received()).containsExactly("CONNACK 0", "PINGRESP");
    }

    @Test
    void aLateAcknowledgementAtTheNextGatewayCancelsTheRetry() {
        TestClient device = device(true);
        old.store("down", "a", 1);
        old.store("down", "b", 1);
        device.send(pubAck(2));
        old.pass(Duration.ofSeconds(31));
        device.send(pingReq());
        old.pass(Duration.ofSeconds(31));
        assertThat(old.describe("device").inflight()).isEmpty();

        device.move(next);
        device.send(pubAck(1));
        next.pass(Duration.ofMinutes(5));

        assertThat(device.payloads()).containsExactly("a", "b");
    }

    @Test
    void staysAndDeliversIfItsSessionCannotBeWritten() {
        TestClient device = device(false);
        fakes.writes.shut();
        old.store("down", "a", 1);
        device.fire(MoveRequest.IF_EASY);
        device.send(pingReq());
        old.store("down", "b", 0);

        old.pass(Duration.ofSeconds(1));

        assertThat(device.stays()).isOne();
        assertThat(device.received())
                .containsExactlyInAnyOrder("PUBLISH q1 id=1 down a", "PINGRESP", "PUBLISH q0 down b");
        fakes.writes.open();
    }

    @Test
    void closesAClientWhoseSubscriptionTheNextGatewayForbids() {
        TestClient device = device(true);
        rules.closed.add("down");

        device.move(next);

        assertThat(device.isOpen()).isFalse();
    }

    @Test
    void leavesOnlyWhenOtherGatewaysKnowItsLastMessages() {
        TestClient device = device(true);
        fakes.isAnnouncing = true;
        device.fire(MoveRequest.REQUIRED);
        old.pass(Duration.ofSeconds(1));
        assertThat(device.handover()).isNull();

        fakes.isAnnouncing = false;
        old.pass(Duration.ofMillis(5));
        device.arriveAt(next);
        assertThat(device.isOpen()).isTrue();
    }

    @Test
    void skipsTheOldMessagesOfABrokerThatHasComeSinceItsSubscription() {
        TestClient device = device(false);
        fakes.firstPoint = StartPoint.EARLIEST.with("later", 700);
        device.move(next);
        device.drop();

        SessionStore.Claimed stored =
                fakes.metadata.claim(DEVICE, false, null).toCompletableFuture().join();
        assertThat(stored.state().positions().values())
                .extracting(each -> each.at("later"))
                .containsExactly(700L, 700L);
        assertThat(fakes.metadata.release(stored.claim(), List.of())).isCompleted();
    }

    @Test
    void keepsTheTopicAliasesThatTheClientKnows() {
        TestClient device = old.openAtFront();
        device.send(Bytes5.connect("device", Bytes5.topicAliasMaximum(1)), Bytes5.subscribe(1, "down", 0));
        old.store("down", "a", 0);
        device.move(next);
        device.ignore();

        next.store("down", "b", 0);

        assertThat(device.receivedBytes()).as("no topic, alias 1").isEqualTo("300700000323000162");
    }

    @Test
    void staysIfTheMetadataIsSilentAlthoughTheLeaseIsStillSure() {
        TestClient device = device(true);
        fakes.claimBarriers.shut();

        device.fire(MoveRequest.IF_EASY);
        old.pass(Duration.ofSeconds(1));

        assertThat(device.stays()).isOne();
    }
}
