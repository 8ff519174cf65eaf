// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.conformance;

import static org.apache.rocketmq.mqtt.cs.Bytes.bytes;
import static org.apache.rocketmq.mqtt.cs.Bytes.frame;
import static org.apache.rocketmq.mqtt.cs.Bytes.number;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.apache.rocketmq.mqtt.cs.Bytes5.NO_LOCAL;
import static org.apache.rocketmq.mqtt.cs.Bytes5.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes5.contentType;
import static org.apache.rocketmq.mqtt.cs.Bytes5.maximumPacketSize;
import static org.apache.rocketmq.mqtt.cs.Bytes5.properties;
import static org.apache.rocketmq.mqtt.cs.Bytes5.publish;
import static org.apache.rocketmq.mqtt.cs.Bytes5.subscribe;
import static org.apache.rocketmq.mqtt.cs.Bytes5.subscriptionIdentifier;
import static org.apache.rocketmq.mqtt.cs.Bytes5.unsubscribe;
import static org.apache.rocketmq.mqtt.cs.Bytes5.userProperty;
import static org.apache.rocketmq.mqtt.cs.PacketText5.connected;
import static org.apache.rocketmq.mqtt.cs.PacketText5.received;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.cs.AlsoWithMoves;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.DenyingAuthorizer;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** MQTT 5.0, sections 3.8 to 3.11: SUBSCRIBE, UNSUBSCRIBE and their answers. */
@AlsoWithMoves
final class Subscribe5ConformanceTest {

    private final FakePorts fakes = new FakePorts();
    private final DenyingAuthorizer denials = new DenyingAuthorizer();
    private final TestGateway gateway = gateway();
    private final TestClient client = connected(gateway, connect("c"));

    private TestGateway gateway() {
        fakes.authorizer = denials;
        return new TestGateway(fakes, TestSettings.defaults().with(s -> s.maxSubscriptionsPerClient = 3));
    }

    @AfterEach
    void everythingIsGivenBack() {
        gateway.close();
    }

    static Stream<Arguments> invalidRequests() {
        byte[] none = properties();
        return Stream.of(
                Arguments.of("flags of SUBSCRIBE [3.8.1-1]", 0x81, frame(0x80, number(1), none, text("a"), bytes(0))),
                Arguments.of(
                        "ill-formed filter [3.8.3-1]", 0x81, frame(0x82, number(1), none, number(1), bytes(0xFF, 0))),
                Arguments.of("no filter [3.8.3-2]", 0x82, frame(0x82, number(1), none)),
                Arguments.of("no options [3.8.3-2]", 0x81, frame(0x82, number(1), none, text("a"))),
                Arguments.of("No Local of a group [3.8.3-4]", 0x82, subscribe(1, "$share/g/a", NO_LOCAL)),
                Arguments.of("group without a name [4.8.2-1]", 0x82, subscribe(1, "$share//a", 0)),
                Arguments.of("group name with a wildcard [4.8.2-2]", 0x82, subscribe(1, "$share/+/a", 0)),
                Arguments.of("group without a filter [4.8.2-2]", 0x82, subscribe(1, "$share/g", 0)),
                Arguments.of("reserved bit 6 [3.8.3-5]", 0x81, subscribe(1, "a", 0x40)),
                Arguments.of("reserved bit 7 [3.8.3-5]", 0x81, subscribe(1, "a", 0x80)),
                Arguments.of("QoS 3", 0x82, subscribe(1, "a", 3)),
                Arguments.of("Retain Handling 3", 0x82, subscribe(1, "a", 0x30)),
                Arguments.of("identifier 0", 0x82, subscribe(1, "a", 0, subscriptionIdentifier(0))),
                Arguments.of(
                        "two identifiers",
                        0x82,
                        subscribe(1, "a", 0, subscriptionIdentifier(1), subscriptionIdentifier(2))),
                Arguments.of("property of another packet", 0x81, subscribe(1, "a", 0, contentType("a"))),
                Arguments.of("packet id 0 [2.2.1-3]", 0x82, subscribe(0, "a", 0)),
                Arguments.of("flags of UNSUBSCRIBE [3.10.1-1]", 0x81, frame(0xA0, number(1), none, text("a"))),
                Arguments.of(
                        "ill-formed filter [3.10.3-1]", 0x81, frame(0xA2, number(1), none, number(1), bytes(0xFF))),
                Arguments.of("nothing to unsubscribe [3.10.3-2]", 0x82, frame(0xA2, number(1), none)),
                Arguments.of("UNSUBSCRIBE with identifier", 0x81, unsubscribe(1, "a", subscriptionIdentifier(1))));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("invalidRequests")
    void
            closesOnAnInvalidRequest_MQTT5_3_8_1_1_MQTT5_3_8_3_1_MQTT5_3_8_3_2_MQTT5_3_8_3_4_MQTT5_3_8_3_5_MQTT5_3_10_1_1_MQTT5_3_10_3_1_MQTT5_3_10_3_2_MQTT5_4_8_2_1_MQTT5_4_8_2_2(
                    String what, int reasonCode, byte[] packet) {
        client.send(packet);
        assertThat(received(client))
                .singleElement()
                .asString()
                .startsWith(String.format("DISCONNECT 0x%02X", reasonCode));
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void
            answersEachFilterInOrder_MQTT5_3_8_4_1_MQTT5_3_8_4_2_MQTT5_3_8_4_5_MQTT5_3_8_4_6_MQTT5_3_8_4_7_MQTT5_3_9_2_1_MQTT5_3_9_2_2() {
        denials.closed.add("shut");
        client.send(frame(
                0x82,
                number(513),
                properties(userProperty("k", "v"), subscriptionIdentifier(7), userProperty("k", "v")),
                text("b"),
                bytes(2),
                text("shut"),
                bytes(1),
                text("a"),
                bytes(0),
                text("c"),
                bytes(1),
                text("over the limit"),
                bytes(1)));
        assertThat(received(client)).containsExactly("SUBACK 513 [0x02, 0x87, 0x00, 0x01, 0x97]");
    }

    @Test
    void usesOnlyCodesOfTheStandard_MQTT5_3_9_3_1_MQTT5_3_9_3_2() {
        fakes.routeAdds.shut();
        client.send(subscribe(1, "a", 1), subscribe(2, "b", 1));
        fakes.routeAdds.refuse(1);
        fakes.routeAdds.open();
        gateway.run();
        assertThat(received(client)).containsExactlyInAnyOrder("SUBACK 1 [0x01]", "SUBACK 2 [0x80]");
    }

    @ParameterizedTest
    @CsvSource({"0,0", "0,1", "0,2", "1,0", "1,1", "1,2", "2,0", "2,1", "2,2"})
    void deliversAtTheLowerOfPublishedAndGrantedQos_MQTT5_3_8_4_8(int published, int granted) {
        client.send(subscribe(1, "a", granted));
        gateway.store("a", "m", published);
        assertThat(received(client)).last().asString().startsWith("PUBLISH q" + Math.min(published, granted) + " ");
    }

    @Test
    void aRepeatedSubscribeReplacesAllOptionsWithoutLoss_MQTT5_3_8_4_3_MQTT5_3_8_4_4() {
        client.send(subscribe(1, "a", 1 | NO_LOCAL, subscriptionIdentifier(5)));
        gateway.store("a", "1", 1);
        client.write(subscribe(2, "a", 0));
        gateway.store("a", "2", 1);
        client.send(publish("a", "local"));
        assertThat(received(client))
                .containsExactly(
                        "SUBACK 1 [0x01]",
                        "PUBLISH q1 id=1 a 1 {subscriptionIdentifier=5}",
                        "SUBACK 2 [0x00]",
                        "PUBLISH q0 a 2",
                        "PUBLISH q0 a local");
    }

    @Test
    void
            answersEachFilterOfAnUnsubscribe_MQTT5_3_10_4_4_MQTT5_3_10_4_5_MQTT5_3_10_4_6_MQTT5_3_11_2_1_MQTT5_3_11_2_2_MQTT5_3_11_3_1_MQTT5_3_11_3_2() {
        client.send(subscribe(1, "a", 0), subscribe(2, "b/+", 0));
        client.send(frame(0xA2, number(513), properties(), text("b/+"), text("none"), text("a"), text("a")));
        assertThat(received(client)).last().isEqualTo("UNSUBACK 513 [0x00, 0x11, 0x00, 0x11]");
        client.send(unsubscribe(2, "a"));
        assertThat(received(client)).containsExactly("UNSUBACK 2 [0x11]");
    }

    @Test
    void unsubscribesOnlyTheIdenticalFilter_MQTT5_3_10_4_1_MQTT5_3_10_4_2() {
        client.send(subscribe(1, "a/+", 0), subscribe(2, "a/b", 0), unsubscribe(3, "a/b"), unsubscribe(4, "a/#"));
        gateway.store("a/b", "m", 0);
        assertThat(received(client))
                .containsExactly(
                        "SUBACK 1 [0x00]",
                        "SUBACK 2 [0x00]",
                        "UNSUBACK 3 [0x00]",
                        "UNSUBACK 4 [0x11]",
                        "PUBLISH q0 a/b m");
    }

    @Test
    void completesMessagesInFlightAfterAnUnsubscribe_MQTT5_3_10_4_3() {
        TestClient stored = StoredSession5.begin(gateway);
        stored.send(subscribe(1, "a", 2, subscriptionIdentifier(3)));
        gateway.store("a", "1", 1);
        gateway.store("a", "2", 2);
        stored.send(unsubscribe(2, "a"), Bytes.pubRec(2));
        assertThat(received(stored)).hasSize(5).last().isEqualTo("PUBREL 2 0x00");
        stored.drop();
        stored = StoredSession5.resume(gateway);
        assertThat(StoredSession5.afterConnAck(stored))
                .containsExactlyInAnyOrder("PUBLISH q1 id=1 dup a 1", "PUBREL 2 0x00");
    }

    @Test
    void sendsNoAnswerThatIsTooLarge_MQTT5_3_1_2_24_MQTT5_3_1_2_25() {
        TestClient small = connected(gateway, connect("small", maximumPacketSize(40)));
        byte[] filters = {};
        for (int i = 0; i < 40; i++) {
            filters = Bytes.joined(filters, text("a"), bytes(0));
        }
        small.send(frame(0x82, number(1), properties(), filters));
        assertThat(received(small)).isEmpty();
        gateway.store("a", "m", 0);
        assertThat(received(small)).containsExactly("PUBLISH q0 a m");
    }
}
