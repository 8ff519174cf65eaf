// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.apache.rocketmq.mqtt.cs.Bytes.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes.disconnect;
import static org.apache.rocketmq.mqtt.cs.Bytes.frame;
import static org.apache.rocketmq.mqtt.cs.Bytes.pingReq;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubAck;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubRel;
import static org.apache.rocketmq.mqtt.cs.Bytes.publish;
import static org.apache.rocketmq.mqtt.cs.Bytes.subscribe;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.apache.rocketmq.mqtt.cs.Bytes.unsubscribe;
import static org.apache.rocketmq.mqtt.cs.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelOutputShutdownEvent;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claimed;
import org.apache.rocketmq.mqtt.cs.Bytes5;
import org.apache.rocketmq.mqtt.cs.EndRequest;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.PortControl;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Packets that a client sends back to back, while the stores are slow. */
final class PacketOrderTest {

    private static final int PERSISTENT = 0x00;
    private static final int CLEAN = 0x02;
    private static final int WILL = 0x04;
    private static final int DUP = 0x08;

    private final FakePorts fakes = new FakePorts();
    private final TestGateway gateway = new TestGateway(fakes, TestSettings.defaults());
    private final TestClient client = gateway.connect("client");

    @AfterEach
    void releasesAllResources() {
        gateway.close();
    }

    private void open(PortControl port) {
        port.open();
        gateway.run();
    }

    private static byte[] retain(String topic, String payload) {
        return frame(0x31, text(topic), utf8(payload));
    }

    private static byte[] device(int flags) {
        return (flags & WILL) == 0
                ? connect("MQTT", 4, flags, 0, text("device"))
                : connect("MQTT", 4, flags, 0, text("device"), text("status"), text("will"));
    }

    private List<String> stored() {
        return fakes.store.appended().stream()
                .map(message -> message.payload().utf8())
                .toList();
    }

    private List<String> filtersOfDevice() {
        return fakes.metadata.state(new ClientId("device")).subscriptions().keySet().stream()
                .map(TopicFilter::value)
                .toList();
    }

    @Test
    void aRepeatedSubscribeOfAResumedSessionWaitsForItsRoute() {
        TestClient device = gateway.connect(device(PERSISTENT));
        device.subscribe("a", 1);
        device.drop();
        fakes.routeAdds.shut();
        TestClient back = gateway.open();
        back.send(device(PERSISTENT));
        back.ignore();

        back.send(subscribe(1, "a", 1));
        assertThat(back.received()).isEmpty();

        open(fakes.routeAdds);
        assertThat(back.received()).containsExactly("SUBACK 1 [1]");
    }

    @Test
    void aStopLetsAWaitingUnsubscribeFollowItsMessages() {
        TestClient device = gateway.connect(device(PERSISTENT));
        device.subscribe("a", 0);
        fakes.appends.shut();
        device.send(publish("a", "own"), unsubscribe(2, "a"));
        device.fire(EndRequest.STOP);
        device.send(subscribe(3, "b", 0));

        open(fakes.appends);
        gateway.pass(Duration.ofSeconds(1));

        assertThat(device.received()).containsExactly("PUBLISH q0 a own", "UNSUBACK 2");
        assertThat(device.isOpen()).isFalse();
        assertThat(filtersOfDevice()).isEmpty();
    }

    @Test
    void aDisconnectDuringAStopDiscardsTheWill_MQTT_3_14_4_3() {
        TestClient device = gateway.connect(device(PERSISTENT | WILL));
        fakes.routeAdds.shut();
        device.send(subscribe(1, "a", 0));
        device.fire(EndRequest.STOP);
        gateway.pass(Duration.ofSeconds(1));

        device.send(disconnect());
        open(fakes.routeAdds);

        assertThat(device.isOpen()).isFalse();
        assertThat(stored()).isEmpty();
    }

    @Test
    void aStopAnswersPingsWhileASubscribeIsOpen() {
        fakes.routeAdds.shut();
        client.send(subscribe(1, "a", 0));
        client.fire(EndRequest.STOP);
        gateway.pass(Duration.ofSeconds(1));

        client.send(publish("a", "too late"), pingReq());
        gateway.pass(Duration.ofSeconds(1));

        assertThat(client.received()).containsExactly("PINGRESP");
        open(fakes.routeAdds);
        assertThat(client.received()).containsExactly("SUBACK 1 [0]");
        assertThat(client.isOpen()).isFalse();
        assertThat(stored()).isEmpty();
    }

    @Test
    void aStopAnswersAPingBehindASubscribeThatItDoesNotRead() {
        fakes.appends.shut();
        client.send(publish("a", "own"), subscribe(1, "a", 0));
        client.fire(EndRequest.STOP);

        client.send(subscribe(2, "b", 0), pingReq());
        gateway.pass(Duration.ofSeconds(1));

        assertThat(client.received()).containsExactly("PINGRESP");
    }

    @Test
    void aPublishBehindASubscribeReachesTheSubscription() {
        fakes.routeAdds.shut();
        client.send(subscribe(1, "a", 0), publish("a", "own"));
        assertThat(stored()).isEmpty();
        open(fakes.routeAdds);
        assertThat(client.received()).containsExactly("SUBACK 1 [0]", "PUBLISH q0 a own");
    }

    @Test
    void aRetainedPublishBehindASubscribeComesLiveOnly() {
        fakes.finds.shut();
        client.send(subscribe(1, "a", 0), retain("a", "own"));
        open(fakes.finds);
        assertThat(client.received()).containsExactly("SUBACK 1 [0]", "PUBLISH q0 a own");
    }

    @Test
    void aPublishBehindAnUnsubscribeDoesNotReachTheSubscription() {
        TestClient device = gateway.connect(device(PERSISTENT));
        device.subscribe("a", 1);
        fakes.writes.shut();
        device.send(unsubscribe(2, "a"), publish("a", "own", 1, 3));
        open(fakes.writes);
        assertThat(device.received()).containsExactly("UNSUBACK 2", "PUBACK 3");
    }

    @Test
    void aPublishBeforeASubscribeComesOnlyIfItIsRetained() {
        fakes.puts.shut();
        fakes.appends.shut();
        client.send(publish("a/1", "plain"), retain("a/2", "kept"), subscribe(1, "a/+", 0));
        open(fakes.puts);
        assertThat(client.received()).isEmpty();
        open(fakes.appends);
        assertThat(client.received()).containsExactly("SUBACK 1 [0]", "PUBLISH q0 retain a/2 kept");
    }

    @Test
    void aPublishBeforeAnUnsubscribeStillArrives() {
        client.subscribe("a", 1);
        fakes.appends.shut();
        client.send(publish("a", "own", 1, 2), unsubscribe(3, "a"));
        open(fakes.appends);
        assertThat(client.received()).containsExactly("PUBACK 2", "PUBLISH q1 id=1 a own", "UNSUBACK 3");
    }

    @Test
    void aPublishBeforeAChangeOfTheSubscriptionArrivesWithTheFormerQos() {
        client.subscribe("a", 1);
        fakes.appends.shut();
        client.send(publish("a", "before", 1, 2), subscribe(3, "a", 0), publish("a", "after", 1, 4));
        open(fakes.appends);
        assertThat(client.received())
                .containsExactly(
                        "PUBACK 2", "PUBLISH q1 id=1 a before", "SUBACK 3 [0]", "PUBACK 4", "PUBLISH q0 a after");
    }

    @Test
    void subscribesRunInParallelAndAreAnsweredInOrder() {
        client.send(retain("a", "1"), retain("b", "2"));
        fakes.routeAdds.shut();
        client.send(subscribe(1, "a", 0), subscribe(2, "b", 0));
        assertThat(fakes.routeAdds.size()).isEqualTo(2);
        fakes.routeAdds.carryOut(1);
        gateway.run();
        assertThat(client.received()).isEmpty();
        open(fakes.routeAdds);
        assertThat(client.received())
                .containsExactly("SUBACK 1 [0]", "PUBLISH q0 retain a 1", "SUBACK 2 [0]", "PUBLISH q0 retain b 2");
    }

    @Test
    void anUnsubscribeBehindASubscribeFollowsTheRetainedMessages() {
        client.send(retain("a", "kept"));
        fakes.routeAdds.shut();
        client.send(subscribe(1, "a", 0), unsubscribe(2, "a"));
        open(fakes.routeAdds);
        assertThat(client.received()).containsExactly("SUBACK 1 [0]", "PUBLISH q0 retain a kept", "UNSUBACK 2");
    }

    @Test
    void aMessageStaysBehindOneOfQos2ThatIsBeingRecorded() {
        TestClient device = gateway.connect(device(PERSISTENT));
        fakes.writes.shut();
        device.send(publish("a", "1", 2, 7), publish("a", "2", 1, 8), publish("a", "3", 2, 9), publish("a", "4"));
        open(fakes.writes);
        assertThat(stored()).containsExactly("1", "2", "3", "4");
    }

    @Test
    void aMessagePassesOneOfQos2IfTheMetadataDoesNotAnswer() {
        TestClient device = gateway.connect(device(PERSISTENT));
        fakes.writes.shut();
        device.send(publish("a", "1", 2, 7), publish("a", "2", 1, 8));
        gateway.pass(Duration.ofMinutes(1));
        assertThat(device.received()).containsExactly("PUBACK 8");
        open(fakes.writes);
        assertThat(stored()).containsExactly("2", "1");
    }

    /** A search takes so long on a busy broker that the will would follow the messages of the new connection. */
    @Test
    void theWillOfATakeoverIsStoredWithoutASearch() {
        gateway.connect(device(PERSISTENT | WILL));
        gateway.open().send(device(PERSISTENT), publish("status", "online"));
        assertThat(stored()).containsExactly("will", "online");
        assertThat(fakes.lookedFor).hasValue(0);
    }

    @Test
    void aRepeatedMessageOfQos2DoesNotReplaceALaterRetainedOne() {
        TestClient device = gateway.connect(device(PERSISTENT));
        device.send(retainOnce(0, 7, "old"));
        device.drop();
        client.send(retain("a", "new"));

        TestClient again = gateway.open();
        again.send(device(PERSISTENT), retainOnce(DUP, 7, "old"));

        assertThat(again.received()).containsExactly("CONNACK 0 present", "PUBREC 7");
        assertThat(stored()).containsExactly("old", "new");
        client.send(subscribe(1, "a", 0));
        assertThat(client.received()).containsExactly("SUBACK 1 [0]", "PUBLISH q0 retain a new");
    }

    @Test
    void aRepeatedMessageOfQos2ThatWasNotStoredIsRetainedBeforeTheNext() {
        TestClient device = gateway.connect(device(PERSISTENT));
        fakes.puts.breakDown();
        device.send(retainOnce(0, 7, "old"));
        device.drop();
        fakes.puts.repair();
        fakes.appends.shut();

        gateway.open().send(device(PERSISTENT), retainOnce(DUP, 7, "old"), retain("a", "new"));
        open(fakes.appends);

        assertThat(stored()).containsExactly("old", "new");
        client.send(subscribe(1, "a", 0));
        assertThat(client.received()).containsExactly("SUBACK 1 [0]", "PUBLISH q0 retain a new");
    }

    private static byte[] retainOnce(int flags, int packetId, String payload) {
        return frame(0x35 | flags, text("a"), new byte[] {0, (byte) packetId}, utf8(payload));
    }

    @Test
    void retainedMessagesOfASubscribeBeforeDisconnectComeOnTheNextConnection() {
        client.send(retainOnce(0, 7, "kept"));
        TestClient device = gateway.connect(device(PERSISTENT));
        device.send(subscribe(1, "a", 2), subscribe(2, "b", 2));
        device.ignore();
        fakes.writes.shut();
        gateway.store("b", "m", 2); // nothing is sent until this is recorded
        device.send(subscribe(3, "a", 2), frame(0xE0));
        open(fakes.writes);

        TestClient again = gateway.open();
        again.send(device(PERSISTENT));

        assertThat(again.received())
                .filteredOn(packet -> packet.endsWith("a kept"))
                .hasSize(2);
    }

    @Test
    void theBacklogOfASessionComesBeforeTheRetainedMessagesOfItsSubscribe() {
        TestClient device = gateway.connect(device(PERSISTENT));
        device.subscribe("a", 1);
        device.drop();
        client.send(publish("a", "old", 1, 1), frame(0x33, text("a"), new byte[] {0, 2}, utf8("new")));

        TestClient again = gateway.open();
        again.send(device(PERSISTENT), subscribe(1, "a", 1));

        assertThat(again.received())
                .filteredOn(packet -> packet.startsWith("PUBLISH"))
                .extracting(packet -> packet.replaceAll("id=\\d+ ", ""))
                .containsExactly("PUBLISH q1 a old", "PUBLISH q1 a new", "PUBLISH q1 retain a new");
    }

    @Test
    void unsubscribesAreAnsweredInOrder() {
        TestClient device = gateway.connect(device(PERSISTENT));
        device.subscribe("a", 2);
        fakes.writes.shut();
        gateway.store("a", "m", 2);
        device.send(unsubscribe(2, "x"));
        gateway.pass(Duration.ofSeconds(2)); // the first stops waiting for the message, and waits for the same write
        device.send(unsubscribe(3, "y"));
        open(fakes.writes);
        assertThat(device.received()).containsExactly("PUBLISH q2 id=1 a m", "UNSUBACK 2", "UNSUBACK 3");
    }

    @Test
    void aPublishBehindASubscribeFollowsRetainedMessagesThatAreReadLate() {
        client.send(retain("a/1", "old"), subscribe(1, "a/+", 0));
        client.ignore();
        fakes.finds.shut();
        client.send(subscribe(2, "a/#", 0), publish("a/1", "new"));
        fakes.finds.fail(0);
        gateway.run();
        open(fakes.finds);
        assertThat(client.received())
                .containsExactly("SUBACK 2 [0]", "PUBLISH q0 retain a/1 old", "PUBLISH q0 a/1 new");
    }

    @Test
    void anUnsubscribeIsAnsweredIfTheChangesBeforeItCancelEachOther() {
        client.send(frame(0x33, text("a"), new byte[] {0, 1}, utf8("kept")));
        TestClient device = gateway.connect(device(PERSISTENT));
        device.send(subscribe(1, "a", 1), subscribe(2, "b", 1));
        device.send(pubAck(1));
        fakes.writes.shut();
        device.send(unsubscribe(3, "b"));
        fakes.writes.carryOut(0);
        gateway.run();
        gateway.store("a", "m", 1);
        device.send(pubAck(2));
        gateway.pass(Duration.ofSeconds(1)); // this write stays open
        device.send(subscribe(4, "a", 1));
        device.send(unsubscribe(5, "x"));
        device.send(pubAck(3));
        open(fakes.writes);
        assertThat(device.received()).contains("UNSUBACK 5");
    }

    @Test
    void aPubrelBehindItsPublishIsAnsweredAfterIt() {
        fakes.appends.shut();
        client.send(publish("a", "1", 2, 7), pubRel(7), publish("a", "2", 2, 7), pubRel(7));
        open(fakes.appends);
        assertThat(client.received()).containsExactly("PUBREC 7", "PUBCOMP 7", "PUBREC 7", "PUBCOMP 7");
        assertThat(stored()).containsExactly("1", "2");
    }

    @Test
    void pingsAndAcknowledgementsDoNotWaitForASlowSubscribe() {
        TestClient device = gateway.connect(connect("device", 1));
        device.subscribe("a", 1);
        gateway.store("a", "m", 1);
        device.ignore();
        fakes.routeAdds.shut();
        device.send(subscribe(2, "b", 0), publish("b", "own"), pubAck(1));
        assertThat(gateway.gauge("mqtt_inflight")).isZero();
        for (int i = 0; i < 3; i++) {
            device.send(pingReq());
            gateway.pass(Duration.ofSeconds(1));
            assertThat(device.received()).containsExactly("PINGRESP");
        }
        open(fakes.routeAdds);
        assertThat(device.received()).containsExactly("SUBACK 2 [0]", "PUBLISH q0 b own");
    }

    @Test
    void stopsReadingWhileManyPacketsWaitWithoutEndingTheKeepAlive() {
        TestClient device = gateway.connect(connect("device", 1));
        fakes.routeAdds.shut();
        device.send(subscribe(1, "a", 0));
        device.send(IntStream.range(0, 200).mapToObj(i -> publish("a", "m" + i)).toArray(byte[][]::new));
        assertThat(device.isRead()).isFalse();
        gateway.pass(Duration.ofSeconds(3));
        open(fakes.routeAdds);
        assertThat(device.payloads())
                .isEqualTo(IntStream.range(0, 200).mapToObj(i -> "m" + i).toList());
        assertThat(device.isRead()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {CLEAN, CLEAN | WILL, PERSISTENT, PERSISTENT | WILL})
    void packetsBeforeADisconnectTakeEffect(int flags) {
        TestClient device = gateway.connect(device(flags));
        fakes.routeAdds.shut();
        fakes.writes.shut();
        device.send(subscribe(1, "a", 1), publish("b", "0"), publish("b", "1", 1, 2), publish("b", "2", 2, 3));
        device.send(disconnect());
        open(fakes.routeAdds);
        fakes.writes.open();
        gateway.run();
        assertThat(device.isOpen()).isFalse();
        assertThat(stored()).containsExactly("0", "1", "2");
        assertThat(gateway.count("mqtt_disconnects", "reason", "disconnect")).isEqualTo(1);
        if ((flags & CLEAN) == 0) {
            assertThat(filtersOfDevice()).containsExactly("a");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {CLEAN, PERSISTENT | WILL})
    void packetsBeforeADisconnectTakeEffectIfTheClientReturnsAtOnce(int flags) {
        TestClient device = gateway.connect(device(flags));
        fakes.routeAdds.shut();
        device.send(subscribe(1, "a", 1), publish("b", "0"), subscribe(2, "c", 1), disconnect());
        TestClient back = gateway.open();
        back.send(device(flags));
        open(fakes.routeAdds);
        assertThat(stored()).as("no will").containsExactly("0");
        gateway.store("a", "first", 0);
        gateway.store("c", "second", 0);
        assertThat(back.payloads()).isEqualTo(flags == CLEAN ? List.of() : List.of("first", "second"));
        assertThat(gateway.count("mqtt_disconnects", "reason", "disconnect")).isEqualTo(1);
        back.send(disconnect());
    }

    @Test
    void waitingMessagesOfQos1BeforeADisconnectAreStoredIfTheClientReturnsWithANewSession() {
        TestClient device = gateway.connect(device(PERSISTENT));
        fakes.writes.shut();
        device.send(subscribe(1, "a", 1), publish("b", "first", 1, 2), publish("b", "once", 2, 3));
        device.send(publish("b", "would overtake", 1, 4), disconnect());
        gateway.open().send(device(CLEAN));
        open(fakes.writes);

        assertThat(stored()).containsExactly("first");
    }

    @Test
    void aRetainedMessageBeforeTheDisconnectOfACleanSessionIsKeptIfTheClientReturnsAtOnce() {
        TestClient device = gateway.connect(device(CLEAN));
        fakes.routeAdds.shut();
        device.send(subscribe(1, "b", 1), retainOnce(0, 7, "kept"), publish("b", "next", 1, 8), disconnect());
        gateway.open().send(device(CLEAN));
        open(fakes.routeAdds);
        assertThat(stored()).containsExactly("kept", "next");
        client.send(subscribe(1, "a", 0));
        assertThat(client.received()).containsExactly("SUBACK 1 [0]", "PUBLISH q0 retain a kept");
    }

    @ParameterizedTest
    @CsvSource({"0, true", "0, false", "2, false"})
    void aRetainedMessageBehindASubscribeIsKeptIfTheClientReturnsAtOnce(int flags, boolean disconnects) {
        TestClient device = gateway.connect(device(flags));
        fakes.routeAdds.shut();
        device.send(subscribe(1, "b", 1), retain("a", "old"), publish("c", "plain"), retain("a", "kept"));
        if (disconnects) {
            device.send(disconnect());
        } else {
            device.fire(ChannelInputShutdownEvent.INSTANCE);
        }

        gateway.open().send(device(flags));
        open(fakes.routeAdds);

        assertThat(stored()).containsExactly("old", "plain", "kept");
        client.send(subscribe(1, "a", 0));
        assertThat(client.received()).containsExactly("SUBACK 1 [0]", "PUBLISH q0 retain a kept");
        assertThat(gateway.count("mqtt_discard", "reason", "retain_failed")).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"subscribe qos2", "qos2", "own"})
    void aRetainedMessageOfQos0ThatKeepsItsTurnIsKeptIfTheClientReturnsAtOnce(String before) {
        leaveAndReturn(before);

        client.send(subscribe(1, "a", 0));
        assertThat(client.received()).containsExactly("SUBACK 1 [0]", "PUBLISH q0 retain a kept");
        assertThat(stored()).containsOnlyOnce("kept");
        assertThat(gateway.count("mqtt_discard", "reason", "retain_failed")).isZero();
    }

    @Test
    void aRetainedMessageOfTheNextConnectionStays() {
        fakes.puts.shut();
        TestClient back = leaveAndReturn("subscribe qos2");
        back.send(retain("a", "newer"));
        open(fakes.puts);

        client.send(subscribe(1, "a", 0));
        assertThat(client.received()).containsExactly("SUBACK 1 [0]", "PUBLISH q0 retain a newer");
    }

    private TestClient leaveAndReturn(String before) {
        TestClient device = gateway.connect(device(PERSISTENT));
        fakes.writes.shut();
        if (!before.equals("qos2")) {
            device.send(subscribe(1, before.equals("own") ? "a" : "b", 1));
        }
        if (before.endsWith("qos2")) {
            device.send(publish("c", "once", 2, 2));
        }
        device.send(retain("a", "old"), retain("a", "kept"), disconnect());
        TestClient back = gateway.open();
        back.send(device(PERSISTENT));
        open(fakes.writes);
        return back;
    }

    @Test
    void aRetainedMessageBetweenSubscribeAndDisconnectReachesTheSubscriptionOnce() {
        client.subscribe("a", 0);
        TestClient device = gateway.connect(device(PERSISTENT));
        fakes.writes.shut();
        device.send(subscribe(1, "a", 1), frame(0x33, text("a"), new byte[] {0, 2}, utf8("own")), disconnect());
        open(fakes.writes);

        TestClient back = gateway.open();
        back.send(device(PERSISTENT));

        assertThat(back.payloads()).containsExactly("own");
        assertThat(client.received()).containsExactly("PUBLISH q0 a own");
    }

    @Test
    void aRetainedMessageBehindARefusedOneIsNotKept() {
        TestClient device = gateway.connect(device(PERSISTENT));
        fakes.routeAdds.shut();
        device.send(subscribe(1, "b", 1), publish("x/".repeat(1_000), "refused"), retain("a", "late"), disconnect());
        open(fakes.routeAdds);

        client.send(subscribe(1, "a", 0));
        assertThat(client.received()).containsExactly("SUBACK 1 [0]");
        assertThat(gateway.count("mqtt_disconnects", "reason", "over_limit")).isOne();
    }

    @Test
    void aDisconnectEndsTheSessionIfTheClientReturnsAtOnce() {
        TestClient device = gateway.open();
        device.send(Bytes5.resume("device", Bytes5.sessionExpiry(60)));
        fakes.routeAdds.shut();
        device.send(
                Bytes5.subscribe(1, "a", 1),
                Bytes5.publish("b", "last", 1, 2),
                Bytes5.disconnect(0, Bytes5.sessionExpiry(0)));
        TestClient back = gateway.open();
        back.send(device(PERSISTENT));
        open(fakes.routeAdds);
        assertThat(back.received()).containsExactly("CONNACK 0");
        assertThat(filtersOfDevice()).isEmpty();
        assertThat(stored()).containsExactly("last");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDisconnectThatEndsTheSessionKeepsAMessageOfQos2(boolean isBehindASubscribe) {
        TestClient device = gateway.open();
        device.send(Bytes5.resume("device", Bytes5.sessionExpiry(60)));
        fakes.writes.shut();
        if (isBehindASubscribe) {
            device.send(Bytes5.subscribe(1, "a", 1));
        }
        device.send(Bytes5.publish("b", "last", 2, 2), Bytes5.disconnect(0, Bytes5.sessionExpiry(0)));
        open(fakes.writes);
        assertThat(stored()).containsExactly("last");
        assertThat(fakes.metadata.expirySeconds(new ClientId("device"))).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWorkerGetsNoJobsWhileItsDisconnectWaits(boolean joinsLate) {
        client.subscribe("$share/g/jobs", 0);
        TestClient device = gateway.connect(device(PERSISTENT));
        if (joinsLate) {
            device.send(subscribe(1, "b", 0));
        } else {
            device.subscribe("$share/g/jobs", 0);
        }
        fakes.puts.shut();
        fakes.writes.shut();
        if (joinsLate) {
            device.send(subscribe(2, "$share/g/jobs", 0), disconnect());
        } else {
            device.send(retain("b", "result"), unsubscribe(2, "$share/g/jobs"), disconnect());
        }
        IntStream.range(0, 4).forEach(i -> gateway.store("jobs", "m" + i, 0));
        assertThat(device.isOpen()).isTrue();
        assertThat(client.payloads()).containsExactly("m0", "m1", "m2", "m3");
        open(fakes.puts);
        open(fakes.writes);
        assertThat(device.isOpen()).isFalse();
    }

    @Test
    void aSubscribeBehindAStuckPublishClosesTheConnectionAtItsDeadline() {
        fakes.appends.shut();
        client.send(publish("a", "stuck", 2, 7), subscribe(1, "b", 0));
        passMetadataTimeouts(4);
        assertThat(client.isOpen()).isTrue();
        passMetadataTimeouts(1);
        assertThat(client.isOpen()).isFalse();
        assertThat(gateway.count("mqtt_disconnects", "reason", "subscribe_failed"))
                .isOne();
        open(fakes.appends);
    }

    @Test
    void theDeadlineOfAWaitingSubscribeEndsWithItsSuback() {
        fakes.appends.shut();
        client.send(publish("a", "slow", 1, 7), subscribe(1, "b", 0));
        passMetadataTimeouts(2);
        open(fakes.appends);
        passMetadataTimeouts(5);
        assertThat(client.received()).containsExactly("PUBACK 7", "SUBACK 1 [0]");
        assertThat(client.isOpen()).isTrue();
    }

    private void passMetadataTimeouts(int count) {
        for (int i = 0; i < count; i++) {
            gateway.pass(TestSettings.defaults().metadataTimeout);
        }
    }

    @Test
    void packetsBeforeABrokenConnectionTakeEffectBeforeTheWill() {
        TestClient device = gateway.connect(device(PERSISTENT | WILL));
        device.subscribe("old", 1);
        fakes.routeAdds.shut();
        device.send(subscribe(2, "a", 1), publish("b", "0"), publish("b", "1", 1, 3), unsubscribe(4, "old"));
        device.drop();
        open(fakes.routeAdds);
        assertThat(stored()).containsExactly("0", "1", "will");
        assertThat(filtersOfDevice()).containsExactly("a");
    }

    @Test
    void aWillThatADisconnectAsksForFollowsTheMessages() {
        TestClient device = gateway.open();
        device.send(Bytes5.connect(
                Bytes5.CLEAN_START | Bytes5.WILL,
                0,
                Bytes5.properties(),
                text("device"),
                Bytes5.properties(),
                text("status"),
                text("will")));
        fakes.puts.shut();
        device.send(Bytes5.retain("b", "last"), Bytes5.disconnect(0x04));
        open(fakes.puts);
        assertThat(stored()).containsExactly("last", "will");
    }

    @Test
    void packetsBeforeAMalformedOneTakeEffectBeforeTheWill() {
        TestClient device = gateway.connect(device(CLEAN | WILL));
        fakes.routeAdds.shut();
        fakes.puts.shut();
        device.send(subscribe(1, "a", 0), retain("b", "last"), frame(0x00), disconnect());
        open(fakes.routeAdds);
        open(fakes.puts);
        assertThat(device.isOpen()).isFalse();
        assertThat(stored()).containsExactly("last", "will");
    }

    @Test
    void aPublishIsStoredWhileRetainedMessagesWaitForTheMetadata() {
        fakes.finds.shut();
        client.send(subscribe(1, "a", 0));
        gateway.pass(TestSettings.defaults().metadataTimeout);
        assertThat(client.received()).containsExactly("SUBACK 1 [0]");
        client.send(publish("b", "own", 1, 2));
        assertThat(client.received()).containsExactly("PUBACK 2");
        open(fakes.finds);
    }

    @Test
    void anUnsubscribeFollowsRetainedMessagesThatWaitForTheMetadata() {
        unsubscribeWithoutMetadata();
        passMetadataTimeouts(2);
        assertThat(client.received()).isEmpty();

        open(fakes.finds);

        assertThat(client.received()).containsExactly("PUBLISH q0 retain a kept", "UNSUBACK 2");
    }

    @Test
    void anUnsubscribeClosesTheConnectionIfRetainedMessagesCannotBeRead() {
        unsubscribeWithoutMetadata();

        passMetadataTimeouts(6);

        assertThat(client.received()).isEmpty();
        assertThat(client.isOpen()).isFalse();
        open(fakes.finds);
    }

    @ParameterizedTest
    @CsvSource({"true, UNSUBACK 2", "false, SUBACK 2 [0]"})
    void aChangeOfASubscriptionFollowsMessagesThatWaitForTheMetadata(boolean isEnd, String answer) {
        TestClient device = changeBehindAnUnrecordedMessage(isEnd);
        passMetadataTimeouts(1);

        open(fakes.writes);

        assertThat(device.received()).containsExactly("PUBLISH q2 id=1 a first", "PUBLISH q2 id=2 a second", answer);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aChangeOfASubscriptionClosesTheConnectionIfEarlierMessagesCannotBeRecorded(boolean isEnd) {
        TestClient device = changeBehindAnUnrecordedMessage(isEnd);

        passMetadataTimeouts(5);

        assertThat(device.received()).isEmpty();
        assertThat(device.isOpen()).isFalse();
        open(fakes.writes);
    }

    private TestClient changeBehindAnUnrecordedMessage(boolean isEnd) {
        TestClient device = gateway.connect(device(PERSISTENT));
        device.subscribe("a", 2);
        fakes.writes.shut();
        gateway.store("a", "first", 2);
        gateway.store("a", "second", 2);
        device.send(isEnd ? unsubscribe(2, "a") : subscribe(2, "a", 0));
        return device;
    }

    private void unsubscribeWithoutMetadata() {
        client.send(retain("a", "kept"));
        fakes.finds.shut();
        client.send(subscribe(1, "a", 0), unsubscribe(2, "a"));
        passMetadataTimeouts(1);
        assertThat(client.received()).containsExactly("SUBACK 1 [0]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"closes", "resets", "vanishes"})
    void waitingMessagesOfACleanSessionAreStoredIfItsClientReturnsAtOnce(String end) {
        TestClient device = gateway.connect(device(CLEAN | WILL));
        fakes.routeAdds.shut();
        fakes.appends.shut();
        device.send(publish("b", "first", 2, 6), subscribe(1, "c", 1), publish("b", "1", 1, 8));
        device.send(retainOnce(0, 7, "kept"), publish("b", "last", 1, 9));
        switch (end) {
            case "closes" -> device.fire(ChannelInputShutdownEvent.INSTANCE);
            case "resets" -> device.drop();
            default -> {}
        }

        gateway.open().send(device(CLEAN));
        open(fakes.appends);
        open(fakes.routeAdds);

        assertThat(stored()).containsExactly("first", "1", "kept", "last", "will");
        client.send(subscribe(1, "a", 0));
        assertThat(client.received()).containsExactly("SUBACK 1 [0]", "PUBLISH q0 retain a kept");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void messagesBeforeADisconnectThatEndsTheSessionAreStoredIfTheClientReturnsAtOnce(boolean isBehindASubscribe) {
        TestClient device = gateway.open();
        device.send(Bytes5.resume("device", Bytes5.sessionExpiry(60)));
        fakes.writes.shut();
        if (isBehindASubscribe) {
            device.send(Bytes5.subscribe(1, "a", 1));
        }
        device.send(Bytes5.publish("b", "once", 2, 2), Bytes5.publish("b", "last", 1, 3));
        device.send(Bytes5.disconnect(0, Bytes5.sessionExpiry(0)));

        TestClient back = gateway.open();
        back.send(device(PERSISTENT));
        open(fakes.writes);

        assertThat(back.received()).containsExactly("CONNACK 0");
        assertThat(stored()).containsExactly("once", "last");
    }

    @Test
    void aWillDoesNotWaitForMessagesThatTheClientCannotGet() {
        TestClient device = gateway.connect(device(CLEAN | WILL));
        fakes.finds.shut();
        device.send(subscribe(1, "a", 0), publish("b", "last"));
        fakes.finds.fail(0);
        gateway.run();
        device.fire(ChannelInputShutdownEvent.INSTANCE);
        assertThat(stored()).isEmpty();

        device.setWritable(false);
        device.fire(ChannelOutputShutdownEvent.INSTANCE);

        assertThat(stored()).containsExactly("last", "will");
        open(fakes.finds);
    }

    @Test
    void aDisconnectThatDiscardsAWillDoesNotWaitForTheBroker() {
        TestClient device = gateway.connect(device(PERSISTENT | WILL));
        fakes.appends.shut();

        device.send(publish("a", "last", 1, 1), disconnect());

        assertThat(device.isOpen()).isFalse();
        open(fakes.appends);
        assertThat(stored()).containsExactly("last");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 60})
    void aDisconnectThatEndsTheSessionDoesNotWaitForASubscribe(int expirySeconds) {
        TestClient device = gateway.open();
        device.send(Bytes5.resume("device", Bytes5.sessionExpiry(expirySeconds)));
        fakes.routeAdds.shut();

        device.send(Bytes5.subscribe(1, "a", 1), Bytes5.publish("b", "last", 1, 2));
        device.send(Bytes5.disconnect(0, Bytes5.sessionExpiry(0)));

        assertThat(device.isOpen()).isFalse();
        assertThat(stored()).containsExactly("last");
        open(fakes.routeAdds);
    }

    @Test
    void aDisconnectThatWaitsTellsTheMetadataOfTheDiscardedWill_MQTT_3_14_4_3() {
        TestClient device = gateway.connect(device(PERSISTENT | WILL));
        fakes.routeAdds.shut();

        device.send(subscribe(1, "a", 1), disconnect());

        assertThat(device.isOpen()).isTrue();
        Claimed next = fakes.metadata
                .claim(new ClientId("device"), false, null)
                .toCompletableFuture()
                .join();
        assertThat(next.overtaken()).isNull();
        assertThat(fakes.metadata.release(next.claim(), List.of())).isCompleted();
        open(fakes.routeAdds);
    }

    @ParameterizedTest
    @CsvSource({"true, PUBACK 1", "false, SUBACK 1 [0]"})
    void aRequestBeforeAMalformedPacketIsAnswered(boolean isPublish, String answer) {
        fakes.appends.shut();
        fakes.routeAdds.shut();
        client.send(isPublish ? publish("a", "m", 1, 1) : subscribe(1, "a", 0), frame(0x00));

        open(fakes.appends);
        open(fakes.routeAdds);

        assertThat(client.received()).containsExactly(answer);
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void aSubscribeThatNeedsNoWriteIsAnsweredBehindAnUnsubscribe() {
        TestClient device = gateway.connect(device(PERSISTENT));
        device.subscribe("a", 1);
        device.subscribe("b", 1);
        fakes.writes.shut();

        device.send(unsubscribe(2, "a"), subscribe(3, "b", 1));
        open(fakes.writes);

        assertThat(device.received()).containsExactly("UNSUBACK 2", "SUBACK 3 [1]");
    }

    @Test
    void aRepeatedRetainedMessageOfQos2WaitsForEarlierMessages() {
        TestClient device = gateway.connect(device(PERSISTENT));
        device.send(retainOnce(0, 7, "old"));
        device.drop();
        fakes.appends.shut();

        gateway.open().send(device(PERSISTENT), publish("b", "first", 1, 6), retainOnce(DUP, 7, "old"));

        assertThat(fakes.lookedFor).hasValue(0);
        open(fakes.appends);
        assertThat(fakes.lookedFor).hasValue(1);
    }
}
