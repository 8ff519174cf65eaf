// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.apache.rocketmq.mqtt.cs.Bytes.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes.publish;
import static org.apache.rocketmq.mqtt.cs.Bytes.publishAgain;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.state.SessionField;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;
import org.apache.rocketmq.mqtt.common.port.Peers.Service;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.Bytes5;
import org.apache.rocketmq.mqtt.cs.EndRequest;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.persist.LastChanges;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A client moves from one node to another. */
final class TakeoverTest {

    private static final ClientId C = new ClientId("c");
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    private final FakePorts fakes = new FakePorts();
    private final TestGateway here = new TestGateway(fakes, TestSettings.defaults());
    private final InMemoryCluster.Member there = fakes.cluster.join("there");
    private final List<Claim> asked = new ArrayList<>();
    private CompletableFuture<Payload> answer = CompletableFuture.completedFuture(Payload.EMPTY);

    @AfterEach
    void releasesAllResources() {
        here.close();
    }

    /** The test answers for the other node. */
    private void thereAnswers() {
        there.serve(Service.TAKEOVER, (node, request) -> {
            assertThat(node).isEqualTo("here");
            asked.add(Takeovers.decode(request));
            return answer;
        });
    }

    private TestClient connectFromThere() {
        fakes.metadata.claimedElsewhere(C, "there");
        TestClient client = here.open();
        client.send(connect("c"));
        return client;
    }

    /** Sends the request of the other node. */
    private CompletableFuture<Payload> takeOver(long epoch) {
        CompletableFuture<Payload> done = there.ask("here", Service.TAKEOVER, Takeovers.encode(new Claim(C, epoch)))
                .toCompletableFuture();
        here.run();
        return done;
    }

    private long unanswered() {
        return here.count("mqtt_takeovers_unanswered");
    }

    @Test
    void sendsConnackAfterTheOtherNodeHasClosedItsConnection_MQTT_3_1_4_2() {
        thereAnswers();
        answer = new CompletableFuture<>();
        TestClient client = connectFromThere();
        assertThat(asked).extracting(Claim::client).containsExactly(C);
        assertThat(client.received()).isEmpty();

        answer.complete(Payload.EMPTY);
        here.run();

        assertThat(client.received()).containsExactly("CONNACK 0");
        assertThat(unanswered()).isZero();
    }

    /** Ends a connection with DISCONNECT, which does not reach the metadata before the next claim. */
    private void disconnectWithWill() {
        TestClient client = here.connect(connect("MQTT", 4, 0x06, 0, text("c"), text("status"), text("will")));
        fakes.releases.shut();
        client.send(new byte[] {(byte) 0xE0, 0});
    }

    @Test
    void tellsTheNextGatewayThatADisconnectHasDiscardedTheWill() {
        disconnectWithWill();

        assertThat(LastChanges.decode(takeOver(1_000).join()).disconnected()).isPositive();
        fakes.releases.open();
    }

    @Test
    void publishesNoWillIfTheLastGatewayHasReadADisconnect() {
        Will will = new Will(new TopicName("status"), Payload.ofUtf8("will"), Qos.AT_MOST_ONCE, false);
        Claim last = fakes.metadata
                .claim(new ClaimRequest(C, true, 0, will, Map.of()))
                .toCompletableFuture()
                .join()
                .claim();
        thereAnswers();
        answer = CompletableFuture.completedFuture(new LastChanges(0, List.of(), last.epoch()).encode());

        assertThat(connectFromThere().received()).containsExactly("CONNACK 0");
        assertThat(fakes.store.appended()).isEmpty();
    }

    @Test
    void sendsConnackIfTheMetadataHasToldANodeWhoseLinkIsSilent() {
        fakes.claimBarriers.shut();
        thereAnswers();
        answer = new CompletableFuture<>();
        TestClient client = connectFromThere();
        here.pass(PATIENCE);
        here.pass(PATIENCE.multipliedBy(4));
        fakes.claimBarriers.open();
        here.run();
        assertThat(client.received())
                .as("a node that has only hung answers now")
                .isEmpty();

        here.pass(PATIENCE.multipliedBy(3));

        assertThat(client.received()).containsExactly("CONNACK 0");
        assertThat(unanswered()).isOne();
    }

    @Test
    void waitsForANodeThatIsSlow() {
        fakes.claimBarriers.shut();
        thereAnswers();
        answer = new CompletableFuture<>();
        TestClient client = connectFromThere();

        here.pass(PATIENCE.multipliedBy(8));
        assertThat(client.received()).isEmpty();

        answer.complete(Payload.EMPTY);
        here.run();
        assertThat(client.received()).containsExactly("CONNACK 0");
        assertThat(asked).hasSize(1);
    }

    @Test
    void refusesAConnectThatHasWaitedTooLongAndLetsTheNextOneWaitToo() {
        fakes.claimBarriers.shut();
        thereAnswers();
        answer = new CompletableFuture<>();
        fakes.metadata.claimedElsewhere(C, "there");
        TestClient first = here.open();
        first.send(connect("MQTT", 4, 0x06, 0, text("c"), text("status"), text("will")));
        here.pass(PATIENCE.multipliedBy(11));
        assertThat(first.received()).containsExactly("CONNACK 3");

        TestClient second = here.open();
        second.send(connect("c"));
        assertThat(second.received()).isEmpty();

        answer.complete(Payload.EMPTY);
        here.run();
        assertThat(second.received()).containsExactly("CONNACK 0");
        assertThat(stored()).as("the will of a refused connection").isEmpty();
    }

    @Test
    void waitsForTheEndOfTheLeaseOfANodeThatCannotBeTold() {
        fakes.cluster.cut("here", "there");
        fakes.claimBarriers.shut();
        TestClient client = connectFromThere();
        here.pass(PATIENCE.multipliedBy(5));
        assertThat(client.received()).isEmpty();

        fakes.cluster.kill("there");
        here.pass(PATIENCE);

        assertThat(client.received()).containsExactly("CONNACK 0");
        assertThat(unanswered()).isOne();
    }

    @Test
    void sendsConnackIfTheMetadataHasToldAnUnreachableNode() {
        fakes.cluster.cut("here", "there");
        TestClient client = connectFromThere();
        here.pass(PATIENCE);
        assertThat(client.received()).containsExactly("CONNACK 0");
        assertThat(unanswered()).isOne();
    }

    @Test
    void asksAgainAfterABrokenConnection() {
        thereAnswers();
        fakes.cluster.cut("here", "there");
        TestClient client = connectFromThere();
        assertThat(client.received()).isEmpty();

        fakes.cluster.mend("here", "there");
        here.pass(PATIENCE);
        assertThat(client.received()).containsExactly("CONNACK 0");
        assertThat(unanswered()).isZero();
    }

    @Test
    void doesNotRepeatTheRequestToADeadNode() {
        fakes.cluster.cut("here", "there");
        connectFromThere();
        fakes.cluster.kill("there");
        here.run();
        InMemoryCluster.Member reborn = fakes.cluster.join("there");
        reborn.serve(Service.TAKEOVER, (node, request) -> {
            asked.add(Takeovers.decode(request));
            return answer;
        });
        fakes.cluster.mend("here", "there");
        here.pass(PATIENCE.multipliedBy(3));

        assertThat(asked).isEmpty();
    }

    @Test
    void repeatsTheRequestAfterAFailure() {
        fakes.claimBarriers.shut();
        thereAnswers();
        answer = CompletableFuture.failedFuture(new IllegalStateException("no"));
        connectFromThere();
        here.pass(PATIENCE);
        here.pass(PATIENCE);
        assertThat(asked).hasSize(3);

        answer = CompletableFuture.completedFuture(Payload.EMPTY);
        here.pass(PATIENCE);
        here.pass(PATIENCE.multipliedBy(5));
        assertThat(asked).hasSize(4);
    }

    @Test
    void closesTheOldConnectionEvenIfTheNewOneIsLost() {
        thereAnswers();
        fakes.claimAnswers.shut();
        TestClient client = connectFromThere();
        client.drop();
        fakes.claimAnswers.open();
        here.run();

        assertThat(asked).hasSize(1);
    }

    @Test
    void closesTheConnectionBeforeAnsweringTheOtherNode_MQTT_3_1_4_2() {
        TestClient client = here.connect("c");
        client.subscribe("a", 1);

        assertThat(takeOver(1_000)).isCompleted();
        assertThat(client.isOpen()).isFalse();
        assertThat(here.count("mqtt_disconnects", "reason", "taken_over")).isOne();
        assertThat(here.present()).isZero();
        expire();
    }

    @Test
    void leavesUnsentQos2MessagesToTheOtherNode_MQTT_4_3_3_2() {
        TestClient client = here.connect(connect("MQTT", 4, 0, 0, text("c")));
        fakes.appends.shut();
        client.send(publish("a", "waits", 2, 1), publish("a", "is not kept by its client"));
        CompletionStage<Payload> answered = takeOver(1_000);
        assertThat(answered).as("before the last messages are stored").isNotDone();
        fakes.appends.open();
        here.run();

        assertThat(answered).isCompleted();

        assertThat(stored()).containsExactly("is not kept by its client");
        assertThat(fakes.meters.discarded("store_failed")).isZero();
        expire();
    }

    @Test
    void leavesUnsentQos2MessagesToTheNewConnection_MQTT_4_3_3_2() {
        TestClient client = here.open();
        client.send(connect("MQTT", 4, 0, 0, text("c")));
        fakes.appends.shut();
        client.send(publish("a", "m", 2, 1));
        TestClient again = here.open();
        again.send(connect("MQTT", 4, 0, 0, text("c")));
        assertThat(client.isOpen()).isFalse();
        again.send(publishAgain("a", "m", 2, 1));
        fakes.appends.carryOut(1);
        fakes.appends.open();
        here.run();

        assertThat(stored()).containsExactly("m");
        assertThat(again.received()).containsExactly("CONNACK 0 present", "PUBREC 1");
    }

    @Test
    void answersTheOtherNodeAfterQos2MessagesBeingSentAreSettled() {
        TestClient client = here.connect("c");
        fakes.appendAnswers.shut();
        client.send(publish("a", "begun", 2, 1));
        CompletableFuture<Payload> answered = takeOver(1_000);
        assertThat(client.isOpen()).isFalse();
        assertThat(answered).isNotDone();
        fakes.appendAnswers.fail(0);

        assertThat(answered).isCompleted();
        expire();
    }

    @Test
    void storesNoQos2MessagesAfterTheLossOfTheLease() {
        TestClient client = here.connect("c");
        fakes.appends.shut();
        client.send(publish("a", "m", 2, 1));
        fakes.metadata.takenForDead();
        fakes.appends.open();
        here.run();

        assertThat(stored()).isEmpty();
        assertThat(client.isOpen()).isFalse();
    }

    private List<String> stored() {
        return fakes.store.appended().stream()
                .map(message -> message.payload().utf8())
                .toList();
    }

    /** Ends all claims, because no node releases that of the replaced connection. */
    private void expire() {
        fakes.metadata.nodeDied();
    }

    @Test
    void doesNotCloseAConnectionForAnOlderClaim() {
        TestClient client = here.connect("c");

        assertThat(takeOver(1)).isCompleted();
        assertThat(client.isOpen()).isTrue();
    }

    @Test
    void refusesAPendingConnectIfAnotherNodeHasANewerClaim() {
        fakes.claimAnswers.shut();
        TestClient client = here.open();
        client.send(connect("c"));
        assertThat(takeOver(1_000)).isCompleted();
        fakes.claimAnswers.open();
        here.run();

        assertThat(client.received()).isEmpty();
        assertThat(client.isOpen()).isFalse();
        assertThat(here.count("mqtt_connects", "result", "overtaken")).isOne();
    }

    @Test
    void acceptsAPendingConnectIfAnotherNodeHasAnOlderClaim() {
        fakes.claimAnswers.shut();
        TestClient client = here.open();
        client.send(connect("c"));
        assertThat(takeOver(0)).isCompleted();
        fakes.claimAnswers.open();
        here.run();

        assertThat(client.received()).containsExactly("CONNACK 0");
    }

    @Test
    void refusesAPendingConnectIfANewerConnectionHasComeAndGone() {
        fakes.claimAnswers.shut();
        TestClient first = here.open();
        first.send(connect("c"));
        TestClient second = here.open();
        second.send(connect("c"));
        fakes.claimAnswers.carryOut(1);
        here.run();
        assertThat(second.received()).containsExactly("CONNACK 0");
        second.drop();
        fakes.claimAnswers.open();
        here.run();

        assertThat(first.received()).isEmpty();
        assertThat(first.isOpen()).isFalse();
    }

    @Test
    void answersAThirdNodeAfterTheFirstHasAnswered() {
        thereAnswers();
        answer = new CompletableFuture<>();
        TestClient client = connectFromThere();
        CompletableFuture<Payload> third = takeOver(1_000);
        assertThat(client.isOpen()).isFalse();
        assertThat(third).as("the first node has not answered").isNotDone();

        answer.complete(Payload.EMPTY);
        here.run();
        assertThat(third).isCompleted();
    }

    @Test
    void closesAClientThatTheMetadataReportsElsewhere() {
        TestClient client = here.connect("c");
        fakes.routes.addPeerElsewhere(C, "there");
        here.run();

        assertThat(client.isOpen()).isFalse();
        fakes.routes.removePeerElsewhere(C, "there");
        expire();
    }

    @Test
    void rejectsInvalidTakeoverRequests() {
        assertThatThrownBy(() -> there.ask("here", Service.TAKEOVER, Payload.ofUtf8("short"))
                        .toCompletableFuture()
                        .join())
                .hasMessageContaining("takeover of 5 bytes");
    }

    @Test
    void movesAPersistentSessionToAnotherNode() {
        TestGateway second = new TestGateway(fakes, fakes.ports(there), TestSettings.defaults());
        TestClient old = here.open();
        old.send(connect("MQTT", 4, 0, 0, text("c")));
        old.subscribe("a", 1);
        fakes.metadata.claimedElsewhere(C, "here");
        TestClient young = second.open();
        young.send(connect("MQTT", 4, 0, 0, text("c")));
        here.run();
        second.run();

        assertThat(old.isOpen()).isFalse();
        assertThat(young.received()).first().isEqualTo("CONNACK 0 present");
        second.store("a", "m", 1);
        assertThat(young.received()).containsExactly("PUBLISH q1 id=1 a m");
        here.pass(Duration.ofSeconds(10));
        young.drop();
        second.close();
    }

    @Test
    void keepsTheConnectionWithTheNewestClaimOfTwoNodes() {
        TestGateway second = new TestGateway(fakes, fakes.ports(there), TestSettings.defaults());
        fakes.claimAnswers.shut();
        TestClient one = here.open();
        one.send(connect("c"));
        fakes.metadata.claimedElsewhere(C, "here");
        TestClient two = second.open();
        two.send(connect("c"));
        fakes.claimAnswers.carryOut(1); // the later claim is answered first
        second.run();
        here.run();
        assertThat(two.received()).containsExactly("CONNACK 0");
        fakes.claimAnswers.open();
        here.run();

        assertThat(one.received()).isEmpty();
        assertThat(one.isOpen()).isFalse();
        assertThat(two.isOpen()).isTrue();
        two.drop();
        second.close();
    }

    @Test
    void refusesPendingConnectsAfterTheLossOfTheLease() {
        fakes.claimAnswers.shut();
        TestClient client = here.open();
        client.send(connect("c"));
        fakes.metadata.takenForDead();
        fakes.claimAnswers.open();
        here.run();

        assertThat(client.received()).isEmpty();
        assertThat(client.isOpen()).isFalse();
        assertThat(here.connect("c").isOpen()).isTrue();
    }

    @Test
    void takesTheConnectionAndTheProgressFromANodeWithoutALease() {
        TestGateway second = new TestGateway(fakes, fakes.ports(there), TestSettings.defaults());
        TestClient old = here.connect(connect("MQTT", 4, 0, 0, text("c")));
        old.subscribe("a", 1);
        fakes.metadata.nodeDied();
        fakes.cluster.endLease("here");
        here.store("a", "acknowledged", 1);
        old.send(Bytes.pubAck(1));
        fakes.releases.shut();

        TestClient young = second.open();
        young.send(connect("MQTT", 4, 0, 0, text("c")));
        here.run();
        assertThat(old.isOpen()).isFalse();
        assertThat(young.received()).isEmpty();
        fakes.releases.open();
        second.run();

        assertThat(young.received()).containsExactly("CONNACK 0 present");
        young.drop();
        second.close();
    }

    @Test
    void keepsItsClientsIfAnotherNodeDoesNotKnowOfItsNewLease() {
        TestClient client = here.connect("c");

        assertThat(takeOver(-1)).isCompleted();
        assertThat(client.isOpen()).isTrue();
    }

    @Test
    void storesQos2MessagesOfAStoredSessionOnlyWithASureLease_MQTT_4_3_3_2() {
        TestClient client = here.connect(connect("MQTT", 4, 0, 0, text("c")));
        fakes.member.leaseIsSure(false);
        client.send(publish("a", "first", 2, 1), publish("a", "second", 2, 2));
        here.pass(PATIENCE.multipliedBy(5));
        assertThat(stored()).isEmpty();

        fakes.member.leaseIsSure(true);
        here.pass(PATIENCE);
        assertThat(stored()).containsExactly("first", "second");
    }

    @Test
    void aSlowSendHoldsUpItsRepetitionButNotTheConnack_MQTT_4_3_3_2() {
        TestGateway second = new TestGateway(fakes, fakes.ports(there), TestSettings.defaults());
        TestClient young = repeatASlowSendAt(second);

        fakes.appendAnswers.open();
        second.pass(PATIENCE);
        second.pass(PATIENCE);
        assertThat(young.received()).containsExactly("PUBREC 1");
        assertThat(stored()).containsExactly("m");
        young.drop();
        assertThat(fakes.metadata.state(C).positions()).doesNotContainKey(SessionField.UNFINISHED_SENDS.name());
        second.close();
    }

    @Test
    void aRepetitionWaitsForASilentSenderUntilItPassesTheBarrier_MQTT_4_3_3_2() {
        TestGateway second = new TestGateway(fakes, fakes.ports(there), TestSettings.defaults());
        TestClient young = repeatASlowSendAt(second);
        fakes.claimBarriers.shut();
        fakes.cluster.cut("here", "there");
        second.pass(PATIENCE);
        second.pass(PATIENCE);
        assertThat(fakes.lookedFor).hasValue(0);

        fakes.claimBarriers.open();
        second.pass(PATIENCE);
        assertThat(fakes.lookedFor).hasValue(1);
        fakes.appendAnswers.open();
        young.drop();
        second.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLowerQosPassesAWaitingRepetitionOnlyWithoutMetadata(boolean hasMetadata) {
        TestGateway second = new TestGateway(fakes, fakes.ports(there), TestSettings.defaults());
        TestClient young = repeatASlowSendAt(second);
        young.send(publish("a", "second", 2, 2), publish("a", "third", 1, 3));
        second.pass(PATIENCE.multipliedBy(6));
        assertThat(stored()).containsExactly("m");

        there.leaseIsSure(hasMetadata);
        second.pass(PATIENCE.multipliedBy(6));
        there.leaseIsSure(true);
        fakes.appendAnswers.open();
        second.pass(PATIENCE);
        second.pass(PATIENCE);
        assertThat(stored()).isEqualTo(hasMetadata ? List.of("m", "second", "third") : List.of("m", "third", "second"));
        young.drop();
        second.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void waitsForHeldMessagesUntilTheyAreStoredOrHaveFailed(boolean fails) {
        try (TestGateway second = new TestGateway(fakes, fakes.ports(there), TestSettings.defaults())) {
            TestClient old = here.connect("c");
            fakes.hold = new CompletableFuture<>();
            fakes.appends.shut();
            old.send(publish("a", "held", 0, 0));
            fakes.metadata.claimedElsewhere(C, "here");
            TestClient young = second.open();
            young.send(connect("c"));
            for (int i = 0; i < 6; i++) { // longer than the wait for a silent link
                here.run();
                here.pass(PATIENCE);
                second.pass(PATIENCE);
            }
            assertThat(young.received()).isEmpty();

            if (fails) {
                fakes.appends.fail(0);
            }
            fakes.appends.open();
            here.run();
            second.run();

            assertThat(young.received()).containsExactly("CONNACK 0");
        }
    }

    private TestClient repeatASlowSendAt(TestGateway second) {
        TestClient old = here.connect(connect("MQTT", 4, 0, 0, text("c")));
        fakes.appendAnswers.shut();
        old.send(publish("a", "m", 2, 1));
        fakes.metadata.claimedElsewhere(C, "here");

        TestClient young = second.open();
        young.send(connect("MQTT", 4, 0, 0, text("c")), publishAgain("a", "m", 2, 1));
        here.run();
        here.pass(PATIENCE);
        second.pass(PATIENCE);
        assertThat(young.received()).containsExactly("CONNACK 0 present");
        assertThat(fakes.lookedFor).hasValue(0);
        return young;
    }

    @Test
    void findsTheUnreadDisconnectOfAThrottledClient_MQTT_3_14_4_3() {
        try (TestGateway narrow = new TestGateway(
                fakes, fakes.ports(there), TestSettings.defaults().with(s -> s.maxUnansweredPublishes = 1))) {
            TestClient old = narrow.connect(connect("MQTT", 4, 0x04, 0, text("c"), text("status"), text("will")));
            fakes.appends.shut();
            old.send(publish("a", "read", 1, 1), publish("a", "unread", 1, 2), Bytes.disconnect());

            TestClient young = narrow.open();
            young.send(connect("MQTT", 4, 0, 0, text("c")));
            fakes.appends.open();
            narrow.pass(PATIENCE);

            assertThat(young.received()).containsExactly("CONNACK 0 present");
            assertThat(stored()).containsExactly("read");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theClaimOfAClosedConnectionLastsWhileItsMessageOrWillIsHeld(boolean hasWill) {
        TestClient client = here.connect(hasWill ? Bytes.connectWithWill("c", "status", "will") : connect("c"));
        fakes.hold = new CompletableFuture<>();
        fakes.appends.shut();
        if (!hasWill) {
            client.send(publish("a", "held"));
        }
        fakes.releases.shut();

        client.drop();
        assertThat(fakes.releases.size()).isZero();
        fakes.hold.complete(null);
        fakes.appends.open();
        here.run();

        assertThat(fakes.releases.size()).isOne();
        fakes.releases.open();
    }

    @ParameterizedTest
    @CsvSource({
        "true, true, true, true",
        "true, false, true, true",
        "false, true, true, true",
        "false, false, true, false",
        "true, true, false, false"
    })
    void asksForANewQuestionOnlyAfterAHoldAndWithASureLease(
            boolean holdsAtFirst, boolean holdsAtLast, boolean isLeaseSure, boolean asksAgain) {
        fakes.appends.shut();
        here.connect("c").send(publish("a", "unfinished"));
        fakes.hold = holdsAtFirst ? new CompletableFuture<>() : CompletableFuture.completedFuture(null);
        CompletableFuture<Payload> answered = takeOver(1_000);

        fakes.hold = holdsAtLast ? new CompletableFuture<>() : CompletableFuture.completedFuture(null);
        fakes.member.leaseIsSure(isLeaseSure);
        here.pass(PATIENCE);

        assertThat(answered).isCompletedWithValueMatching(answer -> LastChanges.asksAgain(answer) == asksAgain);
        fakes.appends.open();
        expire();
    }

    private TestClient withAMessageInFlight() {
        TestClient client = here.connect(connect("MQTT", 4, 0, 0, text("c")));
        client.subscribe("a", 1);
        here.store("a", "m", 1);
        return client;
    }

    @Test
    void aClaimEndsWithoutChangesThatTheMetadataRefuses() {
        TestClient client = withAMessageInFlight();
        fakes.releases.shut();
        client.drop();

        fakes.releases.refuse(0);
        here.run();

        assertThat(fakes.releases.size()).isOne();
        fakes.releases.open();
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "false, 1"})
    void aReplacedConnectionWritesItsChangesItselfIfItsLeaseIsInDoubt(boolean isLeaseSure, int releases) {
        withAMessageInFlight();
        fakes.claims.shut();
        here.open().send(connect("MQTT", 4, 0, 0, text("c")));
        fakes.member.leaseIsSure(isLeaseSure);
        fakes.releases.shut();

        fakes.claims.open();
        here.pass(Duration.ofMillis(100));

        assertThat(fakes.releases.size()).isEqualTo(releases);
        fakes.releases.open();
        expire();
    }

    @Test
    void aTakeoverShortensTheWaitOfAStop() {
        TestClient client = withAMessageInFlight();
        client.fire(EndRequest.STOP);

        CompletableFuture<Payload> answered = takeOver(1_000);
        here.pass(Duration.ofMillis(100));

        assertThat(answered).isCompleted();
        assertThat(here.count("mqtt_disconnects", "reason", "taken_over")).isOne();
        expire();
    }

    @Test
    void theLossOfTheLeaseEndsAConnectThatWaitsForAnotherNode() {
        thereAnswers();
        answer = new CompletableFuture<>();
        TestClient client = connectFromThere();

        fakes.metadata.takenForDead();
        answer.complete(Payload.EMPTY);
        here.run();

        assertThat(client.received()).isEmpty();
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void doesNotAskANodeThatHasNeitherALeaseNorALink() {
        fakes.cluster.kill("there");

        assertThat(connectFromThere().received()).containsExactly("CONNACK 0");
        assertThat(here.count("mqtt_takeovers")).isZero();
    }

    private TestClient waitsForItsLogin() {
        fakes.logins.shut();
        TestClient client = here.open();
        client.send(connect("c"));
        here.pass(LaterConnections.LONG_WAIT);
        fakes.routes.addPeerElsewhere(C, "there");
        return client;
    }

    @Test
    void aSlowLoginDoesNotTakeOverALaterConnectionAtAnotherNode() {
        try (TestGateway second = new TestGateway(fakes, fakes.ports(there), TestSettings.defaults())) {
            TestClient abandoned = waitsForItsLogin();
            TestClient present = second.open();
            present.send(connect("c"));
            fakes.logins.carryOut(1);
            second.run();

            fakes.logins.open();
            here.run();
            second.run();
            here.run();

            assertThat(abandoned.received()).isEmpty();
            assertThat(abandoned.isOpen()).isFalse();
            assertThat(present.received()).containsExactly("CONNACK 0");
            fakes.routes.removePeerElsewhere(C, "there");
        }
    }

    @Test
    void aSlowLoginDoesNotAskANodeWithoutALeaseForALaterConnection() {
        TestClient client = waitsForItsLogin();
        fakes.cluster.kill("there");

        fakes.logins.open();
        here.run();

        assertThat(client.received()).containsExactly("CONNACK 0");
        fakes.routes.removePeerElsewhere(C, "there");
    }

    @Test
    void aRepetitionDoesNotWaitForASenderThatHasLostItsLease() {
        try (TestGateway second = new TestGateway(fakes, fakes.ports(there), TestSettings.defaults())) {
            repeatASlowSendAt(second);
            fakes.claimBarriers.shut();

            fakes.cluster.kill("here");
            second.pass(PATIENCE);

            assertThat(fakes.lookedFor).hasValue(1);
            fakes.appendAnswers.open();
        }
    }

    @Test
    void aRepetitionWaitsForASlowSendOfTheSameGateway_MQTT_4_3_3_2() {
        TestClient old = here.connect(connect("MQTT", 4, 0, 0, text("c")));
        fakes.appendAnswers.shut();
        old.send(publish("a", "m", 2, 1));
        TestClient young = here.open();

        young.send(connect("MQTT", 4, 0, 0, text("c")), publishAgain("a", "m", 2, 1));
        here.pass(PATIENCE);
        assertThat(fakes.lookedFor).hasValue(0);
        fakes.appendAnswers.open();
        here.pass(PATIENCE);

        assertThat(young.received()).containsExactly("CONNACK 0 present", "PUBREC 1");
    }

    @ParameterizedTest
    @CsvSource({"false, false, 1", "false, true, 1", "true, false, 0"})
    void aReplacedConnectionLeavesItsEndInTheMetadataForAnotherNode(
            boolean isNextHere, boolean endsSession, int releases) {
        TestClient client = here.open();
        client.send(Bytes5.resume("c", Bytes5.sessionExpiry(60)));
        fakes.writes.shut();
        fakes.releases.shut();
        if (endsSession) {
            client.send(Bytes5.publish("a", "m", 2, 1), Bytes5.disconnect(0, Bytes5.sessionExpiry(0)));
        }

        if (isNextHere) {
            here.open().send(connect("c"));
        } else {
            CompletionStage<Payload> unusedAnswer = takeOver(1_000);
        }

        assertThat(fakes.releases.size()).isEqualTo(releases);
        assertThat(fakes.released.contains(LastChanges.SESSION_ENDS)).isEqualTo(endsSession);
        fakes.writes.open();
        fakes.releases.open();
        here.pass(PATIENCE);
    }

    @Test
    void aReleaseStoresTheChangesIfTheEndWithAWillIsRefused() {
        TestClient client = here.connect(connect("MQTT", 4, 0x04, 0, text("c"), text("status"), text("will")));
        client.subscribe("a", 1);
        here.store("a", "m", 1);
        fakes.releases.shut();
        client.drop();

        fakes.releases.refuse(0);
        fakes.releases.open();
        here.run();

        assertThat(fakes.metadata.state(C).inflight()).hasSize(1);
        assertThat(stored()).containsExactly("m", "will");
    }

    @Test
    void inheritsFromAnOpenConnection() {
        withAMessageInFlight().send(Bytes.pubAck(1));

        TestClient young = here.open();
        young.send(connect("MQTT", 4, 0, 0, text("c")));

        assertThat(young.received()).containsExactly("CONNACK 0 present");
    }
}
