// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.conformance;

import static org.apache.rocketmq.mqtt.cs.Bytes.bytes;
import static org.apache.rocketmq.mqtt.cs.Bytes.frame;
import static org.apache.rocketmq.mqtt.cs.Bytes.joined;
import static org.apache.rocketmq.mqtt.cs.Bytes.number;
import static org.apache.rocketmq.mqtt.cs.Bytes.pingReq;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.apache.rocketmq.mqtt.cs.Bytes5.NO_LOCAL;
import static org.apache.rocketmq.mqtt.cs.Bytes5.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes5.properties;
import static org.apache.rocketmq.mqtt.cs.Bytes5.pubRec;
import static org.apache.rocketmq.mqtt.cs.Bytes5.pubRel;
import static org.apache.rocketmq.mqtt.cs.Bytes5.publish;
import static org.apache.rocketmq.mqtt.cs.Bytes5.responseTopic;
import static org.apache.rocketmq.mqtt.cs.Bytes5.subscribe;
import static org.apache.rocketmq.mqtt.cs.Bytes5.subscriptionIdentifier;
import static org.apache.rocketmq.mqtt.cs.Bytes5.unsubscribe;
import static org.apache.rocketmq.mqtt.cs.PacketText5.connected;
import static org.apache.rocketmq.mqtt.cs.PacketText5.received;
import static org.assertj.core.api.Assertions.assertThat;

import org.apache.rocketmq.mqtt.cs.AlsoWithMoves;
import org.apache.rocketmq.mqtt.cs.PacketText5;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** MQTT 5.0, sections 3.3 to 3.12: invalid packets, and the form of the answers. */
@AlsoWithMoves
final class Packets5ConformanceTest {

    private static final byte[] NONE = properties();
    private static final byte[] ILL_FORMED = bytes(0, 1, 0xFF);

    private final TestGateway gateway = new TestGateway();

    @AfterEach
    void everythingIsGivenBack() {
        gateway.close();
    }

    private void refuses(byte[] packet, String disconnect) {
        TestClient client = connected(gateway, connect("c"));
        client.send(packet, publish("a", "behind"));
        assertThat(received(client)).singleElement().asString().startsWith(disconnect);
        assertThat(client.isOpen()).isFalse();
        assertThat(gateway.fakes.store.appended()).isEmpty();
    }

    /** The answers have no properties, so that no Reason String or User Property can make them too large. */
    private void answers(byte[] packet, String... answers) {
        TestClient client = connected(gateway, connect("c"));
        client.send(packet);
        assertThat(received(client)).containsExactly(answers);
    }

    @Test
    void refusesDupAtQos0_MQTT5_3_3_1_2() {
        refuses(frame(0x38, text("a"), NONE), "DISCONNECT 0x81");
    }

    @Test
    void refusesQos3_MQTT5_3_3_1_4() {
        refuses(frame(0x36, text("a"), number(1), NONE), "DISCONNECT 0x81");
    }

    @Test
    void refusesIllFormedTextsOfAMessage_MQTT5_3_3_2_1_MQTT5_3_3_2_13_MQTT5_3_3_2_19() {
        refuses(frame(0x30, ILL_FORMED, NONE), "DISCONNECT 0x81");
        refuses(frame(0x30, text("a"), properties(joined(bytes(0x08), ILL_FORMED))), "DISCONNECT 0x81");
        refuses(frame(0x30, text("a"), properties(joined(bytes(0x03), ILL_FORMED))), "DISCONNECT 0x81");
    }

    @Test
    void refusesWildcardsInTopics_MQTT5_3_3_2_2_MQTT5_3_3_2_14() {
        refuses(publish("a/+", "m"), "DISCONNECT 0x90");
        refuses(publish("a", "m", responseTopic("a/#")), "DISCONNECT 0x82");
    }

    @Test
    void refusesSubscriptionIdentifiersOfPublishers_MQTT5_3_3_4_6() {
        refuses(publish("a", "m", subscriptionIdentifier(1)), "DISCONNECT 0x82");
    }

    @Test
    void answersQos1WithoutProperties_MQTT5_3_4_2_2_MQTT5_3_4_2_3() {
        answers(publish("a", "m", 1, 7), "PUBACK 7 0x00");
    }

    @Test
    void answersQos2WithoutProperties_MQTT5_3_5_2_2_MQTT5_3_5_2_3() {
        answers(publish("a", "m", 2, 7), "PUBREC 7 0x00");
    }

    @Test
    void releasesWithoutProperties_MQTT5_3_6_2_2_MQTT5_3_6_2_3() {
        TestClient client = connected(gateway, connect("c"));
        PacketText5.subscribe(client, "a", 2);
        gateway.store("a", "m", 2);
        client.ignore();
        client.send(pubRec(1, 0));
        assertThat(received(client)).containsExactly("PUBREL 1 0x00");
    }

    @Test
    void completesWithoutProperties_MQTT5_3_7_2_2_MQTT5_3_7_2_3() {
        answers(pubRel(7, 0), "PUBCOMP 7 0x92");
    }

    @Test
    void refusesOtherFlagsOfSubscribeAndUnsubscribe_MQTT5_3_8_1_1_MQTT5_3_10_1_1() {
        refuses(frame(0x80, number(1), NONE, text("a"), bytes(0)), "DISCONNECT 0x81");
        refuses(frame(0xA0, number(1), NONE, text("a")), "DISCONNECT 0x81");
    }

    @Test
    void refusesIllFormedFilters_MQTT5_3_8_3_1_MQTT5_3_10_3_1() {
        refuses(frame(0x82, number(1), NONE, ILL_FORMED, bytes(0)), "DISCONNECT 0x81");
        refuses(frame(0xA2, number(1), NONE, ILL_FORMED), "DISCONNECT 0x81");
    }

    @Test
    void refusesRequestsWithoutFilters_MQTT5_3_8_3_2_MQTT5_3_10_3_2() {
        refuses(frame(0x82, number(1), NONE), "DISCONNECT 0x82");
        refuses(frame(0xA2, number(1), NONE), "DISCONNECT 0x82");
    }

    @Test
    void refusesInvalidSubscriptionOptions_MQTT5_3_8_3_4_MQTT5_3_8_3_5() {
        refuses(subscribe(1, "$share/group/a", NO_LOCAL), "DISCONNECT 0x82");
        refuses(subscribe(1, "a", 0x40), "DISCONNECT 0x81");
        refuses(subscribe(1, "a", 0x80), "DISCONNECT 0x81");
    }

    @Test
    void grantsEachFilter_MQTT5_3_8_4_1_MQTT5_3_8_4_2_MQTT5_3_8_4_6_MQTT5_3_8_4_7() {
        byte[] filters = joined(text("a"), bytes(2), text("b"), bytes(0), text("c"), bytes(1));
        answers(frame(0x82, number(300), NONE, filters), "SUBACK 300 [0x02, 0x00, 0x01]");
    }

    @Test
    void subscribesWithoutProperties_MQTT5_3_9_2_1_MQTT5_3_9_2_2() {
        answers(subscribe(7, "a", 1), "SUBACK 7 [0x01]");
    }

    @Test
    void answersEachFilterOfAnUnsubscribe_MQTT5_3_10_4_4_MQTT5_3_10_4_5_MQTT5_3_10_4_6() {
        answers(frame(0xA2, number(300), NONE, text("a"), text("b")), "UNSUBACK 300 [0x11, 0x11]");
    }

    @Test
    void answersAnUnsubscribeInOrderWithoutProperties_MQTT5_3_11_2_1_MQTT5_3_11_2_2_MQTT5_3_11_3_1_MQTT5_3_11_3_2() {
        TestClient client = connected(gateway, connect("c"));
        PacketText5.subscribe(client, "b", 0);
        client.send(frame(0xA2, number(7), NONE, text("a"), text("b"), text("c")), unsubscribe(8, "b"));
        assertThat(received(client)).containsExactly("UNSUBACK 7 [0x11, 0x00, 0x11]", "UNSUBACK 8 [0x11]");
    }

    @Test
    void answersAPing_MQTT5_3_12_4_1() {
        answers(pingReq(), "PINGRESP");
    }
}
