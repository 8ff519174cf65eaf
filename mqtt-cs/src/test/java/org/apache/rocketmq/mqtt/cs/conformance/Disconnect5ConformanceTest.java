// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.conformance;

import static org.apache.rocketmq.mqtt.cs.Bytes.bytes;
import static org.apache.rocketmq.mqtt.cs.Bytes.frame;
import static org.apache.rocketmq.mqtt.cs.Bytes.pingReq;
import static org.apache.rocketmq.mqtt.cs.Bytes5.CLEAN_START;
import static org.apache.rocketmq.mqtt.cs.Bytes5.auth;
import static org.apache.rocketmq.mqtt.cs.Bytes5.authenticationData;
import static org.apache.rocketmq.mqtt.cs.Bytes5.authenticationMethod;
import static org.apache.rocketmq.mqtt.cs.Bytes5.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes5.connectWithWill;
import static org.apache.rocketmq.mqtt.cs.Bytes5.disconnect;
import static org.apache.rocketmq.mqtt.cs.Bytes5.maximumPacketSize;
import static org.apache.rocketmq.mqtt.cs.Bytes5.properties;
import static org.apache.rocketmq.mqtt.cs.Bytes5.publish;
import static org.apache.rocketmq.mqtt.cs.Bytes5.reasonString;
import static org.apache.rocketmq.mqtt.cs.Bytes5.resume;
import static org.apache.rocketmq.mqtt.cs.Bytes5.sessionExpiry;
import static org.apache.rocketmq.mqtt.cs.Bytes5.userProperty;
import static org.apache.rocketmq.mqtt.cs.PacketText5.received;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Cause;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Refused;
import org.apache.rocketmq.mqtt.cs.AlsoWithMoves;
import org.apache.rocketmq.mqtt.cs.ChallengeAuthenticator;
import org.apache.rocketmq.mqtt.cs.ConformanceRun;
import org.apache.rocketmq.mqtt.cs.PacketText5;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** MQTT 5.0, sections 3.14 and 3.15: DISCONNECT and AUTH. */
@AlsoWithMoves
final class Disconnect5ConformanceTest {

    private static final byte[] METHOD = authenticationMethod(ChallengeAuthenticator.METHOD);

    private final TestGateway gateway = new TestGateway();

    @AfterEach
    void everythingIsGivenBack() {
        gateway.close();
    }

    private void refuses(TestClient client, byte[] packet, String disconnect) {
        client.send(packet, publish("a", "behind"));
        assertThat(received(client)).singleElement().asString().startsWith(disconnect);
        assertThat(client.isOpen()).isFalse();
        assertThat(gateway.fakes.store.appended()).isEmpty();
    }

    private TestClient connected(byte[]... properties) {
        return PacketText5.connected(gateway, connect("c", properties));
    }

    @Test
    void sendsNoDisconnectBeforeAConnAck_MQTT5_3_14_0_1() {
        gateway.fakes.claimAnswers.shut();
        TestClient overtaken = gateway.open();
        TestClient later = gateway.open();
        overtaken.send(connect("c"));
        later.send(connect("c"));
        gateway.fakes.claimAnswers.carryOut(1);
        gateway.run();
        gateway.fakes.claimAnswers.carryOut(0);
        gateway.run();
        assertThat(overtaken.isOpen()).isFalse();
        assertThat(received(overtaken)).isEmpty();
        gateway.fakes.claimAnswers.open();
        gateway.fakes.authenticator =
                credentials -> CompletableFuture.completedStage(new Refused(Cause.BAD_CREDENTIALS));
        TestClient refused = gateway.open();
        refused.send(connect("d"));
        assertThat(received(refused)).containsExactly("CONNACK 0x86");
    }

    @Test
    void refusesADisconnectWithFlags_MQTT5_3_14_1_1() {
        refuses(connected(), frame(0xE1), "DISCONNECT 0x81");
        refuses(connected(), frame(0xE8, bytes(0)), "DISCONNECT 0x81");
    }

    /** Codes that no packet has, that only a server sends, and of other packets. */
    @ParameterizedTest
    @ValueSource(ints = {0x01, 0x18, 0x87, 0x8B, 0x8E, 0x92, 0xFF})
    void refusesOtherReasonCodesThanThoseOfADisconnect_MQTT5_3_14_2_1(int reasonCode) {
        refuses(connected(), disconnect(reasonCode), "DISCONNECT 0x8");
    }

    @ParameterizedTest
    @ValueSource(ints = {0x00, 0x04, 0x80, 0x81, 0x82, 0x83, 0x90, 0x93, 0x94, 0x95, 0x96, 0x97, 0x98, 0x99})
    void acceptsEachReasonCodeOfAClient_MQTT5_3_14_2_1(int reasonCode) {
        TestClient client = connected();
        client.send(disconnect(reasonCode, reasonString("because"), userProperty("name", "value")));
        assertThat(client.isOpen()).isFalse();
        assertThat(received(client)).isEmpty();
        assertThat(gateway.count("mqtt_protocol_errors", "reason", "protocol")).isZero();
    }

    @Test
    void sendsNoSessionExpiryAndNoUserProperties_MQTT5_3_14_2_2_MQTT5_3_14_2_4() {
        TestClient client = connected(sessionExpiry(100));
        client.send(connect("c"));
        assertThat(received(client))
                .singleElement()
                .asString()
                .startsWith("DISCONNECT 0x82")
                .doesNotContain("sessionExpiry", "user=");
    }

    @Test
    void omitsAReasonThatIsTooLong_MQTT5_3_14_2_3() {
        TestClient told = connected();
        told.send(connect("c"));
        assertThat(received(told)).singleElement().asString().contains("reasonString=");
        TestClient small = connected(maximumPacketSize(20));
        small.send(connect("c"));
        assertThat(received(small)).containsExactly("DISCONNECT 0x82");
    }

    @Test
    void sendsNothingAfterADisconnectAndCloses_MQTT5_3_14_4_1_MQTT5_3_14_4_2() {
        TestClient client = connected();
        client.send(pingReq(), connect("c"), pingReq(), publish("a", "m", 1, 1));
        assertThat(received(client))
                .hasSize(2)
                .startsWith("PINGRESP")
                .last()
                .asString()
                .startsWith("DISCONNECT 0x82");
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void discardsTheWillOnlyAfterReasonCode0_MQTT5_3_14_4_3() {
        byte[] connect = connectWithWill("c", CLEAN_START, properties(), "will", "gone");
        for (byte[] normal : List.of(disconnect(0), frame(0xE0), frame(0xE0, bytes(0)))) {
            TestClient client = PacketText5.connected(gateway, connect);
            client.send(normal);
            assertThat(client.isOpen()).isFalse();
        }
        assertThat(gateway.fakes.store.appended()).isEmpty();
        PacketText5.connected(gateway, connect).send(disconnect(0x04));
        assertThat(gateway.fakes.store.appended()).hasSize(1);
    }

    /** Section 3.14.2.2.2. */
    @Test
    void aDisconnectCanChangeTheSessionExpiryUnlessItWas0() {
        connected(sessionExpiry(100)).send(disconnect(0, sessionExpiry(0)));
        TestClient again = gateway.open();
        again.send(resume("c", sessionExpiry(100)));
        assertThat(received(again)).singleElement().asString().doesNotContain("present");
        refuses(connected(), disconnect(0, sessionExpiry(1)), "DISCONNECT 0x82");
    }

    /** Clients may stay away after 0x8E, because another one uses their id. */
    @Test
    void tellsATakeoverFromALostLease() {
        ConformanceRun.needsFakes();
        TestClient first = connected();
        connected();
        assertThat(received(first)).containsExactly("DISCONNECT 0x8E {reasonString=taken_over}");
        TestClient client = connected();
        gateway.fakes.metadata.takenForDead();
        gateway.run();
        assertThat(received(client)).containsExactly("DISCONNECT 0x89 {reasonString=lease_lost}");
        assertThat(client.isOpen()).isFalse();
    }

    private TestClient authenticated() {
        gateway.fakes.authenticator = new ChallengeAuthenticator();
        TestClient client = gateway.open();
        client.send(connect("c", METHOD));
        client.send(auth(0x18, METHOD, authenticationData("answer")));
        assertThat(received(client)).last().asString().startsWith("CONNACK 0x00");
        return client;
    }

    @Test
    void refusesAnAuthWithFlags_MQTT5_3_15_1_1() {
        refuses(authenticated(), frame(0xF1, bytes(0x19), properties(METHOD)), "DISCONNECT 0x81");
    }

    /** Only the server sends 0x00, also as an AUTH without a reason code. */
    @Test
    void refusesOtherReasonCodesThanThoseOfAuth_MQTT5_3_15_2_1() {
        refuses(authenticated(), auth(0x00, METHOD), "DISCONNECT 0x82");
        refuses(authenticated(), frame(0xF0), "DISCONNECT 0x82");
        refuses(authenticated(), auth(0x87, METHOD), "DISCONNECT 0x82");
    }

    @Test
    void sendsAuthWithItsReasonCodeAndWithoutExplanations_MQTT5_3_15_2_1_MQTT5_3_15_2_2_MQTT5_3_15_2_3() {
        TestClient client = authenticated();
        client.send(auth(0x19, METHOD));
        client.send(auth(0x18, METHOD, authenticationData("answer")));
        assertThat(received(client))
                .containsExactly(
                        "AUTH 0x18 {authenticationMethod=challenge, authenticationData=question}",
                        "AUTH 0x00 {authenticationMethod=challenge, authenticationData=welcome}");
    }
}
