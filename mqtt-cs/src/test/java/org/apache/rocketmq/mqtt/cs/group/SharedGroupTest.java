// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import static org.apache.rocketmq.mqtt.cs.Bytes.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes.disconnect;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubAck;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubComp;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubRec;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.apache.rocketmq.mqtt.cs.Bytes.unsubscribe;
import static org.apache.rocketmq.mqtt.cs.Bytes5.receiveMaximum;
import static org.apache.rocketmq.mqtt.cs.PacketText5.connected;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.Bytes5;
import org.apache.rocketmq.mqtt.cs.PacketText5;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SharedGroupTest {

    private static final String SHARED = "$share/g/a/+";

    private final TestGateway gateway = new TestGateway();
    private final TestClient one = gateway.connect("one");
    private final TestClient two = gateway.connect("two");

    @AfterEach
    void releasesAllResources() {
        gateway.close();
    }

    private static byte[] stored() {
        return connect("MQTT", 4, 0, 0, text("stored"));
    }

    private void store(int count, int qos) {
        IntStream.range(0, count).forEach(i -> gateway.store("a/" + i, "m" + i, qos));
    }

    private static List<String> messages(int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> "m" + i).toList();
    }

    private static void acknowledge(TestClient client, int from, int to) {
        IntStream.rangeClosed(from, to).forEach(id -> client.send(pubAck(id)));
    }

    @Test
    void eachMessageGoesToOneMember_MQTT5_4_8_2_3() {
        one.subscribe(SHARED, 1);
        two.subscribe(SHARED, 0);
        store(10, 1);
        List<String> ofOne = one.payloads();
        List<String> ofTwo = two.payloads();
        assertThat(ofOne).isNotEmpty();
        assertThat(ofTwo).isNotEmpty();
        List<String> all = new ArrayList<>(ofOne);
        all.addAll(ofTwo);
        assertThat(all).containsExactlyInAnyOrderElementsOf(messages(0, 10));
    }

    @Test
    void aPlainSubscriptionGetsItsOwnCopies() {
        one.subscribe(SHARED, 0);
        two.subscribe("a/+", 0);
        store(3, 0);
        assertThat(one.payloads()).isEqualTo(messages(0, 3));
        assertThat(two.payloads()).isEqualTo(messages(0, 3));
    }

    @Test
    void aMessageOfAGroupIsCountedOnce() {
        one.subscribe(SHARED, 1);
        store(3, 1);
        assertThat(one.payloads()).hasSize(3);
        assertThat(gateway.fakes.meters.count("mqtt_deliver", "qos", "1")).isEqualTo(3);
    }

    @Test
    void theMessagesOfALostMemberGoToAnother() {
        one.subscribe(SHARED, 1);
        store(5, 1);
        assertThat(one.payloads()).isEqualTo(messages(0, 5));
        one.send(pubAck(1));
        two.subscribe(SHARED, 1);
        assertThat(two.payloads()).isEmpty();
        one.drop();
        gateway.run();
        assertThat(two.payloads()).isEqualTo(messages(1, 5));
    }

    @Test
    void aMemberThatLeavesBeforeTheGroupIsReadyGetsNoMessages() {
        gateway.fakes.claims.shut();
        one.send(Bytes.subscribe(1, SHARED, 1));
        two.send(Bytes.subscribe(1, SHARED, 1));
        one.drop();
        gateway.run();
        gateway.fakes.claims.open();
        gateway.run();
        store(4, 1);
        assertThat(two.payloads()).isEqualTo(messages(0, 4));
    }

    @Test
    void aClientThatSubscribesAgainBeforeItsSessionHasJoinedIsAnswered() {
        TestClient client = gateway.connect(stored());
        client.subscribe(SHARED, 1);
        client.drop();
        gateway.run();
        gateway.fakes.claims.shut();
        TestClient again = gateway.open();
        again.send(stored());
        gateway.fakes.claims.carryOut(0); // that of the client; the group's session waits for its own
        gateway.run();
        assertThat(again.received()).containsExactly("CONNACK 0 present");

        again.send(Bytes.subscribe(7, SHARED, 2));
        assertThat(again.received()).isEmpty();
        gateway.fakes.claims.open();
        gateway.run();

        assertThat(again.received()).containsExactly("SUBACK 7 [2]");
    }

    @Test
    void theStoreKnowsAllMessagesBeforeMembersTakeThem() {
        TestClient first = gateway.connect(stored());
        first.subscribe(SHARED, 2);
        TestClient second = gateway.connect(connect("MQTT", 4, 0, 0, text("second")));
        second.subscribe(SHARED, 2);
        gateway.fakes.writes.shut();
        gateway.store("a/x", "m0", 2);
        carryOutWrites(1); // the first member takes m0
        gateway.store("a/x", "m1", 2);
        first.drop(); // the group's session begins again without an answer for m1
        carryOutWrites(4);
        assertThat(second.payloads()).isEqualTo(messages(0, 2));
        gateway.fakes.writes.open();
    }

    private void carryOutWrites(int count) {
        for (int i = 0; i < count && gateway.fakes.writes.size() > 0; i++) {
            gateway.fakes.writes.carryOut(0);
            gateway.run();
        }
    }

    @Test
    void aGroupThatCannotBeClaimedAgainIsGivenUp() {
        TestClient stored = gateway.connect(stored());
        stored.subscribe(SHARED, 2);
        gateway.fakes.writes.shut();
        gateway.store("a/x", "m0", 2);
        carryOutWrites(1);
        assertThat(gateway.present()).isEqualTo(4); // three clients and the group
        gateway.fakes.claims.breakDown();
        stored.drop();
        gateway.run();
        gateway.fakes.claims.repair();
        gateway.fakes.writes.open();
        gateway.run();
        assertThat(gateway.present()).isEqualTo(2);
    }

    @Test
    void aMessageDoesNotOvertakeOneThatIsStillBeingStored() {
        one.subscribe("$oshare/g/a/+", 2);
        gateway.fakes.writes.shut();
        gateway.store("a/x", "m0", 2);
        carryOutWrites(1); // the group gives m0 up before the client gets it
        gateway.store("a/x", "m1", 1);
        assertThat(one.payloads()).isEmpty();
        gateway.fakes.writes.open();
        gateway.run();
        assertThat(one.payloads()).isEqualTo(messages(0, 2));
    }

    @Test
    void aGroupThatResumesWithoutRoomKnowsItsBacklog() {
        one.subscribe(SHARED, 1);
        store(1_000, 1);
        gateway.pass(Duration.ofSeconds(2));
        one.drop();
        gateway.run();

        two.send(Bytes.subscribe(1, SHARED, 1));
        gateway.pass(Duration.ofSeconds(1));
        gateway.pass(Duration.ofSeconds(1));
        gateway.pass(Duration.ofSeconds(1));

        assertThat(gateway.fakes.meters.gauge("mqtt_shared_backlog")
                        + gateway.fakes.meters.gauge("mqtt_shared_unfinished"))
                .isEqualTo(1_000);
    }

    @Test
    void theBacklogWaitsForTheNextMember() {
        one.subscribe(SHARED, 1);
        store(2, 1);
        assertThat(one.payloads()).isEqualTo(messages(0, 2));
        one.send(pubAck(1), disconnect());
        for (int i = 2; i < 6; i++) {
            gateway.store("a/x", "m" + i, 1);
        }
        two.send(Bytes.subscribe(1, SHARED, 1));
        assertThat(two.payloads()).isEqualTo(messages(1, 6));
    }

    @Test
    void aMessageOfQos2BelongsToTheSessionThatItWasSentTo_MQTT5_4_8_2_4() {
        TestClient stored = gateway.connect(stored());
        stored.subscribe(SHARED, 2);
        gateway.store("a/b", "m", 2);
        assertThat(stored.received()).containsExactly("PUBLISH q2 id=1 a/b m");
        one.subscribe(SHARED, 2);
        stored.drop();
        gateway.run();
        assertThat(one.payloads()).isEmpty();
        TestClient again = gateway.open();
        again.send(stored());
        assertThat(again.received()).containsExactly("CONNACK 0 present", "PUBLISH q2 id=1 dup a/b m");
        again.send(pubRec(1), pubComp(1));
    }

    @Test
    void aMessageOfQos2DiesWithAnUnstoredSession_MQTT5_4_8_2_5() {
        one.subscribe(SHARED, 2);
        gateway.store("a/b", "m", 2);
        assertThat(one.payloads()).containsExactly("m");
        two.subscribe(SHARED, 2);
        one.drop();
        gateway.run();
        assertThat(two.payloads()).isEmpty();
    }

    @Test
    void aSlowMemberThatMakesProgressKeepsItsMessages() {
        one.subscribe(SHARED, 1);
        store(20, 1);
        two.subscribe(SHARED, 1);
        for (int id = 1; id <= 20; id++) {
            gateway.pass(Duration.ofSeconds(20));
            acknowledge(one, id, id);
        }
        assertThat(one.payloads()).isEqualTo(messages(0, 20));
        assertThat(two.payloads()).isEmpty();
    }

    @Test
    void aSilentMemberLosesItsMessagesToAnother() {
        one.subscribe(SHARED, 1);
        store(2, 1);
        assertThat(one.payloads()).hasSize(2);
        two.subscribe(SHARED, 1);
        gateway.pass(Duration.ofMinutes(1));
        gateway.pass(Duration.ofMinutes(1));
        assertThat(two.payloads()).isEqualTo(messages(0, 2));
        store(2, 1);
        assertThat(one.payloads()).isEmpty();
        acknowledge(one, 1, 1);
        acknowledge(two, 1, 4);
        store(2, 1);
        assertThat(one.payloads()).isNotEmpty();
    }

    @Test
    void aMemberThatSkipsOneMessageGetsFurtherOnesAndLosesThatOneToAnother() {
        one.subscribe(SHARED, 1);
        store(2, 1);
        assertThat(one.payloads()).isEqualTo(messages(0, 2));
        acknowledge(one, 2, 2);
        gateway.pass(Duration.ofMinutes(1));
        gateway.pass(Duration.ofMinutes(1));
        gateway.store("a/x", "next", 1);
        assertThat(one.payloads()).containsExactly("next");
        acknowledge(one, 3, 3);

        two.subscribe(SHARED, 1);
        gateway.pass(Duration.ofMinutes(1));
        gateway.pass(Duration.ofMinutes(1));
        assertThat(two.payloads()).containsExactly("m0");
        assertThat(one.payloads()).isEmpty();
        gateway.store("a/x", "last", 1);
        assertThat(one.payloads()).containsExactly("last");
    }

    @Test
    void messagesBehindAnotherSubscriptionGoToAnotherMember() {
        TestClient busy = connected(gateway, Bytes5.connect("busy", receiveMaximum(1)));
        PacketText5.subscribe(busy, SHARED, 1);
        PacketText5.subscribe(busy, "b", 1);
        gateway.store("b", "unacknowledged", 1);
        gateway.store("a/x", "m0", 1);
        assertThat(PacketText5.received(busy)).containsExactly("PUBLISH q1 id=1 b unacknowledged");
        two.subscribe(SHARED, 1);
        gateway.pass(Duration.ofMinutes(1));
        gateway.pass(Duration.ofMinutes(1));
        assertThat(two.payloads()).containsExactly("m0");

        busy.send(pubAck(1));
        two.send(pubAck(1), disconnect());
        gateway.store("a/x", "m1", 1);
        assertThat(PacketText5.received(busy)).containsExactly("PUBLISH q1 id=2 a/x m1");
    }

    @Test
    void messagesThatAMemberCannotReceiveGoToAnother() {
        one.subscribe(SHARED, 1);
        store(1, 1);
        assertThat(one.payloads()).hasSize(1);
        one.setWritable(false);
        gateway.store("a/x", "m1", 1);
        two.subscribe(SHARED, 1);
        gateway.pass(Duration.ofMinutes(1));
        gateway.pass(Duration.ofMinutes(1));
        assertThat(two.payloads()).containsExactlyInAnyOrder("m0", "m1");
    }

    @Test
    void aGroupIsKeptAsLongAsTheSessionsOfItsMembers() {
        long day = Duration.ofDays(1).toSeconds();
        ClientId group = new ClientId(SHARED);
        one.subscribe(SHARED, 1);
        one.send(unsubscribe(2, SHARED));
        assertThat(gateway.fakes.metadata.expirySeconds(group)).isEqualTo(day);
        TestClient stored = gateway.connect(stored());
        stored.subscribe(SHARED, 1);
        stored.send(disconnect());
        two.subscribe(SHARED, 1);
        assertThat(gateway.fakes.metadata.expirySeconds(group)).isEqualTo(7 * day); // if the gateway fails now
        two.send(disconnect());
        assertThat(gateway.fakes.metadata.expirySeconds(group)).isEqualTo(7 * day);
    }

    @Test
    void aMessageForAClientWithoutStoredSessionIsNotLostWhenTheGroupBeginsAgain() {
        TestClient stored = gateway.connect(stored());
        stored.subscribe(SHARED, 2);
        one.subscribe(SHARED, 2);
        gateway.fakes.writes.shut();
        gateway.store("a/x", "m0", 2);
        carryOutWrites(1); // the stored member takes m0
        gateway.store("a/x", "m1", 2);
        gateway.fakes.writes.carryOut(1); // the group gives m1 up for the other one
        gateway.run();
        stored.drop();
        gateway.run();
        gateway.fakes.writes.open();
        gateway.run();
        assertThat(one.payloads()).containsExactlyInAnyOrder("m0", "m1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anAcknowledgementCountsWhileTheGroupBeginsAgain(boolean leaves) {
        one.subscribe(SHARED, 1);
        gateway.store("a/x", "acknowledged", 1);
        assertThat(one.payloads()).containsExactly("acknowledged");
        TestClient stored = gateway.connect(stored());
        stored.subscribe(SHARED, 2);
        gateway.fakes.writes.shut();
        gateway.store("a/x", "m0", 2);
        carryOutWrites(1); // the stored member begins to take m0
        gateway.fakes.ends.shut();
        stored.drop();
        gateway.fakes.writes.open();
        gateway.run();

        one.send(pubAck(1));
        if (leaves) {
            one.send(disconnect());
        }
        gateway.fakes.ends.open();
        gateway.pass(Duration.ofSeconds(1));
        two.send(Bytes.subscribe(1, SHARED, 1));
        gateway.store("a/x", "m1", 1);

        assertThat(Stream.concat(one.payloads().stream(), two.payloads().stream()))
                .containsExactlyInAnyOrder("m0", "m1");
    }

    @Test
    void messagesInFlightStayInFlightAfterUnsubscribe_MQTT_3_10_4_3() {
        one.subscribe(SHARED, 1);
        store(1, 1);
        assertThat(one.payloads()).hasSize(1);
        one.send(unsubscribe(2, SHARED));
        two.subscribe(SHARED, 1);
        one.send(pubAck(1));
        store(1, 1);
        assertThat(one.payloads()).isEmpty();
        assertThat(two.payloads()).containsExactly("m0");
    }

    @Test
    void anOrderedGroupKeepsATopicWithItsMember() {
        one.subscribe("$oshare/g/a/+", 1);
        two.subscribe("$oshare/g/a/+", 1);
        for (int i = 0; i < 6; i++) {
            gateway.store("a/same", "m" + i, 1);
        }
        List<String> first = one.payloads();
        List<String> second = two.payloads();
        assertThat(first.isEmpty() ? second : first).isEqualTo(messages(0, 6));
        assertThat(first.isEmpty() || second.isEmpty()).isTrue();
    }

    @Test
    void noClientCanUseTheSessionOfAGroup() {
        TestClient client = gateway.open();
        client.send(Bytes.connect("$share/g/a"));
        assertThat(client.received()).containsExactly("CONNACK 2");
    }
}
