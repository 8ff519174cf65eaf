// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.conformance;

import static org.apache.rocketmq.mqtt.cs.Bytes.bytes;
import static org.apache.rocketmq.mqtt.cs.Bytes.frame;
import static org.apache.rocketmq.mqtt.cs.Bytes.number;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.apache.rocketmq.mqtt.cs.Bytes5.NO_LOCAL;
import static org.apache.rocketmq.mqtt.cs.Bytes5.NO_RETAINED;
import static org.apache.rocketmq.mqtt.cs.Bytes5.RETAIN_AS_PUBLISHED;
import static org.apache.rocketmq.mqtt.cs.Bytes5.RETAIN_IF_NEW;
import static org.apache.rocketmq.mqtt.cs.Bytes5.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes5.properties;
import static org.apache.rocketmq.mqtt.cs.Bytes5.publish;
import static org.apache.rocketmq.mqtt.cs.Bytes5.retain;
import static org.apache.rocketmq.mqtt.cs.Bytes5.subscribe;
import static org.apache.rocketmq.mqtt.cs.Bytes5.subscriptionIdentifier;
import static org.apache.rocketmq.mqtt.cs.Bytes5.unsubscribe;
import static org.apache.rocketmq.mqtt.cs.PacketText5.connected;
import static org.apache.rocketmq.mqtt.cs.PacketText5.received;
import static org.assertj.core.api.Assertions.assertThat;

import org.apache.rocketmq.mqtt.cs.AlsoWithMoves;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** MQTT 5.0, sections 3.8.2.1.2 and 3.8.3.1: subscription identifiers and options, also after a resume. */
@AlsoWithMoves
final class SubscriptionOptions5ConformanceTest {

    private final TestGateway gateway = new TestGateway();
    private final TestClient publisher = connected(gateway, connect("publisher"));

    @AfterEach
    void everythingIsGivenBack() {
        gateway.close();
    }

    @Test
    void sendsRetainedMessagesForEachSubscribe_MQTT5_3_3_1_9_MQTT5_3_8_4_4() {
        publisher.send(retain("a", "m"));
        TestClient client = StoredSession5.begin(gateway);
        client.send(subscribe(1, "a", 0));
        client.send(subscribe(2, "a", 0));
        client.drop();
        assertThat(received(client))
                .containsExactly(
                        "SUBACK 1 [0x00]", "PUBLISH q0 retain a m", "SUBACK 2 [0x00]", "PUBLISH q0 retain a m");
        client = StoredSession5.resume(gateway);
        client.send(subscribe(3, "a", 0));
        assertThat(StoredSession5.afterConnAck(client)).containsExactly("SUBACK 3 [0x00]", "PUBLISH q0 retain a m");
    }

    @Test
    void sendsRetainedMessagesOnlyForANewSubscription_MQTT5_3_3_1_10() {
        publisher.send(retain("a", "m"));
        TestClient client = StoredSession5.begin(gateway);
        client.send(subscribe(1, "a", RETAIN_IF_NEW));
        client.send(subscribe(2, "a", RETAIN_IF_NEW));
        assertThat(received(client)).containsExactly("SUBACK 1 [0x00]", "PUBLISH q0 retain a m", "SUBACK 2 [0x00]");
        client.drop();
        client = StoredSession5.resume(gateway);
        client.send(subscribe(3, "a", RETAIN_IF_NEW));
        assertThat(StoredSession5.afterConnAck(client)).containsExactly("SUBACK 3 [0x00]");
        client.send(unsubscribe(4, "a"), subscribe(5, "a", RETAIN_IF_NEW));
        assertThat(received(client)).containsExactly("UNSUBACK 4 [0x00]", "SUBACK 5 [0x00]", "PUBLISH q0 retain a m");
    }

    @Test
    void sendsNoRetainedMessagesIfTheClientWantsNone_MQTT5_3_3_1_11() {
        publisher.send(retain("a", "m"));
        TestClient client = connected(gateway, connect("c"));
        client.send(subscribe(1, "a", NO_RETAINED), subscribe(2, "a", NO_RETAINED));
        publisher.send(retain("a", "live"));
        assertThat(received(client)).containsExactly("SUBACK 1 [0x00]", "SUBACK 2 [0x00]", "PUBLISH q0 a live");
    }

    @ParameterizedTest
    @CsvSource({"0,32,1", "32,0,1", "16,32,1", "32,16,0", "32,32,0"})
    void handlesARepeatedFilterLikeTwoSubscribes_MQTT5_3_8_4_5(int first, int second, int retained) {
        publisher.send(retain("a", "m"));
        TestClient client = connected(gateway, connect("c"));
        client.send(frame(0x82, number(1), properties(), text("a"), bytes(first), text("a"), bytes(second)));
        assertThat(received(client)).hasSize(1 + retained);
        publisher.send(publish("a", "live"));
        assertThat(received(client)).containsExactly("PUBLISH q0 a live");
    }

    @ParameterizedTest
    @CsvSource({"0,''", "8,' retain'"})
    void setsRetainOfLiveMessagesAsRequested_MQTT5_3_3_1_12_MQTT5_3_3_1_13(int option, String retain) {
        TestClient client = StoredSession5.begin(gateway);
        client.send(subscribe(1, "a", 1 | option));
        byte[] retained = frame(0x33, text("a"), number(7), properties(), Bytes.utf8("live"));
        publisher.send(retained);
        assertThat(received(client)).last().isEqualTo("PUBLISH q1 id=1" + retain + " a live");
        client.drop();
        publisher.send(retained, publish("a", "plain", 1, 8));
        assertThat(StoredSession5.afterConnAck(StoredSession5.resume(gateway)))
                .containsExactly(
                        "PUBLISH q1 id=1 dup" + retain + " a live",
                        "PUBLISH q1 id=2" + retain + " a live",
                        "PUBLISH q1 id=3 a plain");
    }

    @Test
    void sendsNoMessageToItsPublisher_MQTT5_3_8_3_3() {
        TestClient client = StoredSession5.begin(gateway);
        client.send(subscribe(1, "a", 2 | NO_LOCAL), publish("a", "own", 1, 7), retain("a", "own"));
        publisher.send(publish("a", "other"));
        assertThat(received(client))
                .containsExactlyInAnyOrder("SUBACK 1 [0x02]", "PUBACK 7 0x00", "PUBLISH q0 a other");
        client.send(publish("a", "own, read after the resume", 1, 8));
        client.drop();
        TestClient old = gateway.open();
        old.send(Bytes.connect("MQTT", 4, 0, 0, text("c")), Bytes.publish("a", "own, with MQTT 3.1.1"));
        publisher.send(publish("a", "other"));
        assertThat(old.received()).containsExactly("CONNACK 0 present", "PUBLISH q0 a other");
        old.send(Bytes.subscribe(1, "a", 0), Bytes.publish("a", "own"));
        assertThat(old.received()).containsExactly("SUBACK 1 [0]", "PUBLISH q0 retain a own", "PUBLISH q0 a own");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 127, 128, 16_384, 268_435_455})
    void sendsTheIdentifierWithEveryMessage_MQTT5_3_3_4_3(int identifier) {
        String suffix = " {subscriptionIdentifier=" + identifier + "}";
        publisher.send(frame(0x33, text("a"), number(7), properties(), Bytes.utf8("retained")));
        TestClient client = StoredSession5.begin(gateway);
        client.send(subscribe(1, "a", 2, subscriptionIdentifier(identifier)));
        publisher.send(publish("a", "live", 2, 8), publish("a", "last"));
        assertThat(received(client))
                .containsExactly(
                        "SUBACK 1 [0x02]",
                        "PUBLISH q1 id=1 retain a retained" + suffix,
                        "PUBLISH q2 id=2 a live" + suffix,
                        "PUBLISH q0 a last" + suffix);
        client.drop();
        publisher.send(publish("a", "waited", 1, 9));
        assertThat(StoredSession5.afterConnAck(StoredSession5.resume(gateway)))
                .containsExactly(
                        "PUBLISH q1 id=1 dup retain a retained" + suffix,
                        "PUBLISH q2 id=2 dup a live" + suffix,
                        "PUBLISH q1 id=3 a waited" + suffix);
    }

    /** The gateway sends one copy for each subscription. */
    @Test
    void eachCopyHasTheQosAndIdentifierOfItsSubscription_MQTT5_3_3_4_2_MQTT5_3_3_4_4_MQTT5_3_3_4_5() {
        TestClient client = connected(gateway, connect("c"));
        client.send(
                subscribe(1, "a/b", 0, subscriptionIdentifier(1)),
                subscribe(2, "a/+", 2, subscriptionIdentifier(2)),
                subscribe(3, "a/#", 1),
                subscribe(4, "#", 0, subscriptionIdentifier(2)),
                subscribe(5, "b", 0, subscriptionIdentifier(3)));
        assertThat(received(client)).hasSize(5);
        publisher.send(publish("a/b", "m", 2, 7));
        assertThat(received(client).stream().map(packet -> packet.replaceAll("id=\\d+ ", "")))
                .containsExactlyInAnyOrder(
                        "PUBLISH q0 a/b m {subscriptionIdentifier=1}",
                        "PUBLISH q2 a/b m {subscriptionIdentifier=2}",
                        "PUBLISH q1 a/b m",
                        "PUBLISH q0 a/b m {subscriptionIdentifier=2}");
    }

    @Test
    void eachCopyHasItsOwnIdentifierAfterAResumeToo_MQTT5_3_3_4_5() {
        publisher.send(frame(0x33, text("a/b"), number(7), properties(), Bytes.utf8("retained")));
        TestClient client = StoredSession5.begin(gateway);
        client.send(
                subscribe(1, "a/b", 0, subscriptionIdentifier(1)),
                subscribe(2, "a/+", 1, subscriptionIdentifier(2)),
                subscribe(3, "a/#", 2, subscriptionIdentifier(3)),
                subscribe(4, "b", 2, subscriptionIdentifier(4)));
        publisher.send(publish("a/b", "live", 1, 8));
        assertThat(received(client)).hasSize(4 + 6);
        client.drop();
        assertThat(StoredSession5.afterConnAck(StoredSession5.resume(gateway)).stream()
                        .map(packet -> packet.replaceAll("id=\\d+ ", "")))
                .containsExactlyInAnyOrder(
                        "PUBLISH q1 dup retain a/b retained {subscriptionIdentifier=2}",
                        "PUBLISH q1 dup retain a/b retained {subscriptionIdentifier=3}",
                        "PUBLISH q1 dup a/b live {subscriptionIdentifier=2}",
                        "PUBLISH q1 dup a/b live {subscriptionIdentifier=3}");
    }

    @Test
    void aRetainedMessageKeepsItsIdentifierAfterAChangeOfTheQosAndAResume_MQTT5_3_8_4_8() {
        publisher.send(frame(0x35, text("a/b"), number(7), properties(), Bytes.utf8("retained")));
        TestClient client = StoredSession5.begin(gateway);
        client.send(subscribe(1, "a/#", 0, subscriptionIdentifier(1)));
        client.send(subscribe(2, "a/+", 1, subscriptionIdentifier(2)));
        client.send(subscribe(3, "a/+", 1, subscriptionIdentifier(2)));
        client.send(subscribe(4, "a/+", 2 | NO_RETAINED, subscriptionIdentifier(2)));
        client.drop();

        assertThat(StoredSession5.afterConnAck(StoredSession5.resume(gateway)).stream()
                        .map(packet -> packet.replaceAll("id=\\d+ ", "")))
                .hasSize(2)
                .containsOnly("PUBLISH q1 dup retain a/b retained {subscriptionIdentifier=2}");
    }

    @Test
    void theLastSubscribeDecidesTheStoredOptions_MQTT5_3_8_4_3() {
        TestClient client = StoredSession5.begin(gateway);
        client.send(subscribe(1, "a", 0), subscribe(2, "b", 1, subscriptionIdentifier(9)));
        gateway.fakes.writes.shut();
        client.send(
                subscribe(3, "c", 0),
                subscribe(4, "a", 1, subscriptionIdentifier(1)),
                subscribe(5, "a", 1 | RETAIN_AS_PUBLISHED, subscriptionIdentifier(2)),
                subscribe(6, "b", 1));
        gateway.fakes.writes.open();
        gateway.run();
        assertThat(received(client)).hasSize(6);
        client.drop();
        client = StoredSession5.resume(gateway);
        publisher.send(retain("a", "m"), publish("b", "n"));
        assertThat(StoredSession5.afterConnAck(client))
                .containsExactly("PUBLISH q0 retain a m {subscriptionIdentifier=2}", "PUBLISH q0 b n");
    }

    @Test
    void aMessageOfAGroupHasItsIdentifierAfterAResume_MQTT5_3_3_4_3() {
        TestClient client = StoredSession5.begin(gateway);
        client.send(subscribe(1, "$share/g/a", 2, subscriptionIdentifier(5)));
        publisher.send(publish("a", "m", 2, 8));
        client.drop();

        assertThat(StoredSession5.afterConnAck(StoredSession5.resume(gateway)))
                .singleElement()
                .asString()
                .endsWith("a m {subscriptionIdentifier=5}");
    }

    @Test
    void aResentRetainedMessageHasItsIdentifierAfterAChangeOfTheQos() {
        publisher.send(Bytes.frame(0x33, Bytes.text("a"), new byte[] {0, 1, 0}, Bytes.utf8("m")));
        TestClient client = StoredSession5.begin(gateway);
        client.send(subscribe(1, "a", 1, subscriptionIdentifier(5)));
        client.send(subscribe(2, "a", 0, subscriptionIdentifier(5)));
        client.drop();

        assertThat(StoredSession5.afterConnAck(StoredSession5.resume(gateway)))
                .singleElement()
                .asString()
                .endsWith("a m {subscriptionIdentifier=5}");
    }
}
