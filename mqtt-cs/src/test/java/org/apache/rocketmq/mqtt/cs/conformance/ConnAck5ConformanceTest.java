// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.conformance;

import static org.apache.rocketmq.mqtt.cs.Bytes.frame;
import static org.apache.rocketmq.mqtt.cs.Bytes.number;
import static org.apache.rocketmq.mqtt.cs.Bytes.pingReq;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.apache.rocketmq.mqtt.cs.Bytes5.CLEAN_START;
import static org.apache.rocketmq.mqtt.cs.Bytes5.WILL_QOS_2;
import static org.apache.rocketmq.mqtt.cs.Bytes5.WILL_RETAIN;
import static org.apache.rocketmq.mqtt.cs.Bytes5.authenticationMethod;
import static org.apache.rocketmq.mqtt.cs.Bytes5.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes5.connectWithWill;
import static org.apache.rocketmq.mqtt.cs.Bytes5.maximumPacketSize;
import static org.apache.rocketmq.mqtt.cs.Bytes5.properties;
import static org.apache.rocketmq.mqtt.cs.Bytes5.publish;
import static org.apache.rocketmq.mqtt.cs.Bytes5.resume;
import static org.apache.rocketmq.mqtt.cs.Bytes5.sessionExpiry;
import static org.apache.rocketmq.mqtt.cs.Bytes5.subscribe;
import static org.apache.rocketmq.mqtt.cs.Bytes5.topicAlias;
import static org.apache.rocketmq.mqtt.cs.Bytes5.topicAliasMaximum;
import static org.apache.rocketmq.mqtt.cs.PacketText5.connected;
import static org.apache.rocketmq.mqtt.cs.PacketText5.received;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Cause;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Refused;
import org.apache.rocketmq.mqtt.cs.AlsoWithMoves;
import org.apache.rocketmq.mqtt.cs.ChallengeAuthenticator;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** MQTT 5.0, section 3.2: CONNACK. */
@AlsoWithMoves
final class ConnAck5ConformanceTest {

    private static final byte[] KEPT = sessionExpiry(100);

    /** The reason codes of table 3-1. */
    private static final List<Integer> REASON_CODES = List.of(
            0x00, 0x80, 0x81, 0x82, 0x83, 0x84, 0x85, 0x86, 0x87, 0x88, 0x89, 0x8A, 0x8C, 0x90, 0x95, 0x97, 0x99, 0x9A,
            0x9B, 0x9C, 0x9D, 0x9F);

    private final TestGateway gateway = new TestGateway();

    @AfterEach
    void everythingIsGivenBack() {
        gateway.close();
    }

    private String answerTo(byte[] connect) {
        return answerTo(gateway, connect);
    }

    private static String answerTo(TestGateway gateway, byte[] connect) {
        TestClient client = gateway.open();
        client.send(connect);
        return received(client).get(0);
    }

    @Test
    void sendsConnAckFirst_MQTT5_3_2_0_1() {
        TestClient client = gateway.open();
        client.send(connect("c"), pingReq(), publish("a", "m", 1, 1));
        assertThat(received(client))
                .hasSize(3)
                .endsWith("PINGRESP", "PUBACK 1 0x00")
                .first()
                .asString()
                .startsWith("CONNACK 0x00");
    }

    @Test
    void sendsOneConnAck_MQTT5_3_2_0_2() {
        TestClient client = connected(gateway, connect("c"));
        client.send(connect("c"));
        assertThat(received(client)).isNotEmpty().noneMatch(packet -> packet.startsWith("CONNACK"));
    }

    @Test
    void clearsTheReservedFlags_MQTT5_3_2_2_1() {
        for (byte[] connect : List.of(connect("c", KEPT), resume("c", KEPT))) {
            TestClient client = gateway.open();
            client.send(connect);
            assertThat(client.takenBytes()[2] & 0xFE).isZero();
        }
    }

    @Test
    void clearsSessionPresentAfterCleanStart_MQTT5_3_2_2_2() {
        connected(gateway, connect("c", KEPT)).drop();
        assertThat(answerTo(connect("c", KEPT))).startsWith("CONNACK 0x00 {");
    }

    @Test
    void setsSessionPresentIfThereIsOne_MQTT5_3_2_2_3() {
        assertThat(answerTo(resume("c", KEPT))).startsWith("CONNACK 0x00 {");
        assertThat(answerTo(resume("c", KEPT))).startsWith("CONNACK 0x00 present");
        assertThat(answerTo(resume("other", KEPT))).startsWith("CONNACK 0x00 {");
    }

    static Stream<Arguments> refused() {
        Authenticator failing = credentials -> CompletableFuture.failedStage(new IllegalStateException("down"));
        return Stream.of(
                Arguments.of("malformed", null, connect(CLEAN_START | 1, 0, properties(), text("c"))),
                Arguments.of("protocol error", null, connect("c", sessionExpiry(1), sessionExpiry(1))),
                Arguments.of("wildcard in the will topic", null, connectWithWill("c", 0, properties(), "a/#", "")),
                Arguments.of("client id", null, connect("a\u0002b")),
                Arguments.of("bad credentials", refusing(Cause.BAD_CREDENTIALS), connect("c")),
                Arguments.of("not authorized", refusing(Cause.NOT_AUTHORIZED), connect("c")),
                Arguments.of("unknown method", null, connect("c", authenticationMethod("unknown"))),
                Arguments.of("server unavailable", failing, connect("c")));
    }

    private static Authenticator refusing(Cause cause) {
        return credentials -> CompletableFuture.completedStage(new Refused(cause));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("refused")
    void closesAfterARefusalWithAValidReasonCode_MQTT5_3_2_2_6_MQTT5_3_2_2_7_MQTT5_3_2_2_8_MQTT5_4_13_2_1(
            String why, Authenticator authenticator, byte[] connect) {
        connected(gateway, connect("c", KEPT)).drop();
        if (authenticator != null) {
            gateway.fakes.authenticator = authenticator;
        }
        TestClient client = gateway.open();
        client.send(connect);
        byte[] connAck = client.takenBytes();
        assertThat(connAck[2]).as("session present").isZero();
        assertThat(connAck[3] & 0xFF).isGreaterThanOrEqualTo(0x80).isIn(REASON_CODES);
        assertThat(client.isOpen()).isFalse();
    }

    static Stream<Arguments> duringTheAuthentication() {
        return Stream.of(
                Arguments.of("topic alias 0", publish("a", "m", topicAlias(0))),
                Arguments.of("invalid filter", subscribe(1, "a/#/b", 0)),
                Arguments.of("invalid topic", publish("a/#", "m")),
                Arguments.of("malformed", frame(0x30, number(5))));
    }

    /** The errors of other packets have reason codes that a CONNACK does not have. */
    @ParameterizedTest(name = "{0}")
    @MethodSource("duringTheAuthentication")
    void usesReasonCodesOfConnAckDuringTheAuthentication_MQTT5_3_2_2_8(String what, byte[] packet) {
        gateway.fakes.authenticator = new ChallengeAuthenticator();
        TestClient client = gateway.open();
        client.send(connect("c", authenticationMethod(ChallengeAuthenticator.METHOD)));
        client.ignore();
        client.send(packet);
        byte[] connAck = client.takenBytes();
        assertThat(connAck[0]).isEqualTo((byte) 0x20);
        assertThat(connAck[3] & 0xFF).isGreaterThanOrEqualTo(0x80).isIn(REASON_CODES);
        assertThat(client.isOpen()).isFalse();
    }

    /** A server without QoS 2 would have to send a Maximum QoS. */
    @Test
    void supportsEachQosAndSendsNoMaximum_MQTT5_3_2_2_9_MQTT5_3_2_2_10() {
        assertThat(answerTo(connect("c"))).doesNotContain("maximumQos");
        TestClient client = connected(gateway, connect("c"));
        client.send(subscribe(1, "a", 0), subscribe(2, "a", 1), subscribe(3, "a", 2), publish("b", "m", 2, 4));
        assertThat(received(client))
                .containsExactly("SUBACK 1 [0x00]", "SUBACK 2 [0x01]", "SUBACK 3 [0x02]", "PUBREC 4 0x00");
    }

    @Test
    void acceptsWillsOfQos2WithRetain_MQTT5_3_2_2_12_MQTT5_3_2_2_13() {
        String answer =
                answerTo(connectWithWill("c", CLEAN_START | WILL_QOS_2 | WILL_RETAIN, properties(), "a", "gone"));
        assertThat(answer).startsWith("CONNACK 0x00").doesNotContain("maximumQos", "retainAvailable");
    }

    @Test
    void refusesPacketsAboveItsMaximumPacketSize_MQTT5_3_2_2_15() {
        try (TestGateway small = new TestGateway(TestSettings.defaults().with(s -> s.maxPacketSize = 100))) {
            assertThat(answerTo(small, connect("c"))).contains("maximumPacketSize=100");
            TestClient client = connected(small, connect("c"));
            client.send(publish("a", "x".repeat(94), 1, 1));
            assertThat(received(client)).singleElement().asString().startsWith("DISCONNECT 0x95");
            assertThat(client.isOpen()).isFalse();
        }
    }

    @Test
    void returnsAssignedClientIds_MQTT5_3_2_2_16() {
        assertThat(answerTo(connect("c"))).doesNotContain("assignedClientIdentifier");
        String one = answerTo(connect(""));
        String other = answerTo(connect(""));
        assertThat(one).contains("assignedClientIdentifier=").isNotEqualTo(other);
    }

    /** The part of the statement that the gateway can check; the client must not send more. */
    @Test
    void refusesTopicAliasesAboveItsMaximum_MQTT5_3_2_2_17() {
        TestClient client = gateway.open();
        client.send(connect("c", topicAliasMaximum(1)));
        assertThat(received(client)).singleElement().asString().contains("topicAliasMaximum=16");
        client.send(publish("a", "m", 1, 1, topicAlias(16)), publish("a", "m", 1, 2, topicAlias(17)));
        assertThat(received(client)).last().asString().startsWith("DISCONNECT 0x94");
        assertThat(client.isOpen()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 40})
    void omitsAReasonThatIsTooLong_MQTT5_3_2_2_19(int largest) {
        TestClient client = gateway.open();
        client.send(connect(CLEAN_START, 0, properties(maximumPacketSize(largest)), text("c"), text("too much")));
        assertThat(received(client)).containsExactly("CONNACK 0x81");
    }

    @Test
    void sendsNoUserProperties_MQTT5_3_2_2_20() {
        assertThat(answerTo(connect("c"))).doesNotContain("user=");
        assertThat(answerTo(connect("a\u0002b"))).doesNotContain("user=");
    }

    @Test
    void tellsTheKeepAliveThatItUses_MQTT5_3_2_2_21() {
        try (TestGateway impatient = new TestGateway(TestSettings.defaults().with(s -> s.maxKeepAliveSeconds = 10))) {
            TestClient client = impatient.open();
            client.send(connect(CLEAN_START, 60, properties(), text("c")));
            assertThat(received(client)).singleElement().asString().contains("serverKeepAlive=10");
            impatient.pass(Duration.ofMillis(14_900));
            assertThat(client.isOpen()).isTrue();
            impatient.pass(Duration.ofMillis(200));
            assertThat(client.isOpen()).isFalse();
        }
    }

    @Test
    void usesTheKeepAliveOfTheClientOtherwise_MQTT5_3_2_2_22() {
        TestClient client = gateway.open();
        client.send(connect(CLEAN_START, 60, properties(), text("c")));
        assertThat(received(client)).singleElement().asString().doesNotContain("serverKeepAlive");
        gateway.pass(Duration.ofMillis(89_900));
        assertThat(client.isOpen()).isTrue();
        gateway.pass(Duration.ofMillis(200));
        assertThat(client.isOpen()).isFalse();
    }

    /** Section 3.2.2.3.2: the client must use the value of the server. */
    @Test
    void tellsTheSessionExpiryThatItUsesInsteadOfALongerOne() {
        assertThat(answerTo(connect("c", KEPT))).doesNotContain("sessionExpiry");
        assertThat(answerTo(connect("c", sessionExpiry(0xFFFF_FFFFL)))).contains("sessionExpiry=604800");
    }
}
