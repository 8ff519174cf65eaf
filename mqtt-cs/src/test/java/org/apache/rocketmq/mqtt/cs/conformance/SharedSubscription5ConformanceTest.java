// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.conformance;

import static org.apache.rocketmq.mqtt.cs.Bytes5.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes5.disconnect;
import static org.apache.rocketmq.mqtt.cs.Bytes5.maximumPacketSize;
import static org.apache.rocketmq.mqtt.cs.Bytes5.pubAck;
import static org.apache.rocketmq.mqtt.cs.Bytes5.pubRec;
import static org.apache.rocketmq.mqtt.cs.Bytes5.resume;
import static org.apache.rocketmq.mqtt.cs.Bytes5.sessionExpiry;
import static org.apache.rocketmq.mqtt.cs.Bytes5.userProperty;
import static org.apache.rocketmq.mqtt.cs.PacketText5.connected;
import static org.apache.rocketmq.mqtt.cs.PacketText5.received;
import static org.apache.rocketmq.mqtt.cs.PacketText5.subscribe;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.rocketmq.mqtt.cs.AlsoWithMoves;
import org.apache.rocketmq.mqtt.cs.Bytes5;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** MQTT 5.0, section 4.8.2: shared subscriptions. */
@AlsoWithMoves
final class SharedSubscription5ConformanceTest {

    private static final int REFUSED = 0x80;

    private final TestGateway gateway = new TestGateway();
    private final TestClient one = connected(gateway, connect("one"));
    private final TestClient two = connected(gateway, connect("two"));

    @AfterEach
    void everythingIsGivenBack() {
        gateway.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"$share//a", "$share/+/a", "$share/g", "$share/g/", "$oshare//a", "$share/#", "$queue/"})
    void refusesAGroupWithoutNameOrFilter_MQTT5_4_8_2_1_MQTT5_4_8_2_2(String filter) {
        one.send(Bytes5.subscribe(1, filter, 0));
        assertThat(received(one)).singleElement().asString().startsWith("DISCONNECT 0x82");
    }

    @Test
    void eachMemberHasItsOwnQos_MQTT5_4_8_2_3() {
        subscribe(one, "$share/g/a", 0);
        gateway.store("a", "m", 2);
        assertThat(received(one)).containsExactly("PUBLISH q0 a m");
        subscribe(two, "$share/g/a", 1);
        one.send(disconnect(0));
        gateway.store("a", "m", 2);
        assertThat(received(two)).containsExactly("PUBLISH q1 id=1 a m");
    }

    @Test
    void aRefusedMessageGoesToNobodyElse_MQTT5_4_8_2_6() {
        subscribe(one, "$share/g/a", 2);
        gateway.store("a", "first", 1);
        gateway.store("a", "second", 2);
        assertThat(received(one)).hasSize(2);
        subscribe(two, "$share/g/a", 2);
        one.send(pubAck(1, REFUSED), pubRec(2, REFUSED), disconnect(0));
        assertThat(received(two)).isEmpty();
    }

    @Test
    void aMessageThatIsTooLargeForOneMemberGoesToAnother() {
        TestClient small = connected(gateway, connect("small", maximumPacketSize(30)));
        subscribe(small, "$share/g/a", 1);
        subscribe(one, "$share/g/a", 0);
        String large = "x".repeat(40);
        gateway.store("a", large, 0);
        gateway.store("a", large, 0);
        assertThat(received(one)).containsExactly("PUBLISH q0 a " + large, "PUBLISH q0 a " + large);
        assertThat(received(small)).isEmpty();
    }

    @Test
    void keepsTheOrderOfATopicOnRequest() {
        subscribe(one, "$share/g/#", 1, userProperty("order-by", "topic"));
        subscribe(two, "$share/g/#", 1);
        for (String payload : List.of("1", "2", "3")) {
            gateway.store("a", payload, 1);
        }
        List<String> ofOne = received(one);
        List<String> ofTwo = received(two);
        assertThat(ofOne.isEmpty() ? ofTwo : ofOne)
                .containsExactly("PUBLISH q1 id=1 a 1", "PUBLISH q1 id=2 a 2", "PUBLISH q1 id=3 a 3");
    }

    @Test
    void refusesAnOrderWithATooLongName() {
        one.send(Bytes5.subscribe(1, "$share/g/a", 1, userProperty("order-by", "#".repeat(30_000))));
        assertThat(received(one)).containsExactly("SUBACK 1 [0x83]");
        subscribe(two, "$share/g/a", 1);
        gateway.store("a", "m", 1);
        assertThat(received(two)).containsExactly("PUBLISH q1 id=1 a m");
    }

    @Test
    void remembersTheOrderWithoutMembers() {
        subscribe(one, "$share/g/#", 1, userProperty("order-by", "topic"));
        one.send(disconnect(0));
        subscribe(two, "$share/g/#", 1);
        TestClient three = connected(gateway, connect("three"));
        subscribe(three, "$share/g/#", 1);
        for (String payload : List.of("1", "2", "3", "4")) {
            gateway.store("a", payload, 1);
        }
        assertThat(List.of(received(two).size(), received(three).size())).containsExactlyInAnyOrder(0, 4);
    }

    @Test
    void aStoredSessionContinuesItsSharedSubscription() {
        TestClient stored = connected(gateway, connect("stored", sessionExpiry(100)));
        subscribe(stored, "$share/g/a", 1);
        stored.send(disconnect(0));
        gateway.store("a", "m", 1);
        TestClient again = gateway.open();
        again.send(resume("stored", sessionExpiry(100)));
        assertThat(received(again)).last().isEqualTo("PUBLISH q1 id=1 a m");
    }
}
