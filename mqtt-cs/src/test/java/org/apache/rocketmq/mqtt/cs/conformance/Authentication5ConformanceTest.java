// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.conformance;

import static org.apache.rocketmq.mqtt.cs.Bytes5.auth;
import static org.apache.rocketmq.mqtt.cs.Bytes5.authenticationData;
import static org.apache.rocketmq.mqtt.cs.Bytes5.authenticationMethod;
import static org.apache.rocketmq.mqtt.cs.Bytes5.connect;
import static org.apache.rocketmq.mqtt.cs.PacketText5.received;
import static org.assertj.core.api.Assertions.assertThat;

import org.apache.rocketmq.mqtt.cs.AlsoWithMoves;
import org.apache.rocketmq.mqtt.cs.ChallengeAuthenticator;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** MQTT 5.0, section 4.12: authentication in several steps. */
@AlsoWithMoves
final class Authentication5ConformanceTest {

    private static final byte[] METHOD = authenticationMethod(ChallengeAuthenticator.METHOD);
    private static final byte[] ANSWER = authenticationData("answer");

    private final TestGateway gateway = new TestGateway();

    @BeforeEach
    void authenticateInSteps() {
        gateway.fakes.authenticator = new ChallengeAuthenticator();
    }

    @AfterEach
    void everythingIsGivenBack() {
        gateway.close();
    }

    /** A client that the gateway has asked for an answer. */
    private TestClient asked() {
        TestClient client = gateway.open();
        client.send(connect("c", METHOD));
        assertThat(received(client))
                .containsExactly("AUTH 0x18 {authenticationMethod=challenge, authenticationData=question}");
        return client;
    }

    private void refuses(byte[] auth, String connAck) {
        TestClient client = asked();
        client.send(auth);
        assertThat(received(client)).singleElement().asString().startsWith(connAck);
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void asksAndExpectsAnAnswerToContinue_MQTT5_4_12_0_2_MQTT5_4_12_0_3() {
        refuses(auth(0x19, METHOD, ANSWER), "CONNACK 0x82");
    }

    @Test
    void closesAfterAWrongAnswer_MQTT5_4_12_0_4() {
        refuses(auth(0x18, METHOD, authenticationData("wrong")), "CONNACK 0x86");
    }

    @Test
    void keepsToTheMethodOfTheConnect_MQTT5_4_12_0_5() {
        TestClient client = asked();
        client.send(auth(0x18, METHOD, ANSWER));
        assertThat(received(client))
                .singleElement()
                .asString()
                .startsWith("CONNACK 0x00")
                .contains("authenticationMethod=challenge", "authenticationData=welcome");
        refuses(auth(0x18, authenticationMethod("another"), ANSWER), "CONNACK 0x82");
        refuses(auth(0x18, ANSWER), "CONNACK 0x82");
    }

    @Test
    void usesNoAuthWithoutAMethod_MQTT5_4_12_0_6_MQTT5_4_12_0_7() {
        TestClient client = gateway.open();
        client.send(connect("c"));
        assertThat(received(client))
                .singleElement()
                .asString()
                .startsWith("CONNACK 0x00")
                .doesNotContain("authentication");
        client.send(auth(0x19, METHOD, ANSWER));
        assertThat(received(client)).singleElement().asString().startsWith("DISCONNECT 0x82");
        assertThat(client.isOpen()).isFalse();
    }
}
