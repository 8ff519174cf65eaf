// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.conformance;

import static org.apache.rocketmq.mqtt.cs.Bytes.bytes;
import static org.apache.rocketmq.mqtt.cs.Bytes.number;
import static org.apache.rocketmq.mqtt.cs.Bytes.pingReq;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.apache.rocketmq.mqtt.cs.Bytes5.CLEAN_START;
import static org.apache.rocketmq.mqtt.cs.Bytes5.PASSWORD;
import static org.apache.rocketmq.mqtt.cs.Bytes5.USER_NAME;
import static org.apache.rocketmq.mqtt.cs.Bytes5.WILL;
import static org.apache.rocketmq.mqtt.cs.Bytes5.auth;
import static org.apache.rocketmq.mqtt.cs.Bytes5.authenticationData;
import static org.apache.rocketmq.mqtt.cs.Bytes5.authenticationMethod;
import static org.apache.rocketmq.mqtt.cs.Bytes5.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes5.contentType;
import static org.apache.rocketmq.mqtt.cs.Bytes5.maximumPacketSize;
import static org.apache.rocketmq.mqtt.cs.Bytes5.properties;
import static org.apache.rocketmq.mqtt.cs.Bytes5.publish;
import static org.apache.rocketmq.mqtt.cs.Bytes5.receiveMaximum;
import static org.apache.rocketmq.mqtt.cs.Bytes5.requestProblemInformation;
import static org.apache.rocketmq.mqtt.cs.Bytes5.requestResponseInformation;
import static org.apache.rocketmq.mqtt.cs.Bytes5.resume;
import static org.apache.rocketmq.mqtt.cs.Bytes5.sessionExpiry;
import static org.apache.rocketmq.mqtt.cs.Bytes5.topicAlias;
import static org.apache.rocketmq.mqtt.cs.PacketText5.connected;
import static org.apache.rocketmq.mqtt.cs.PacketText5.received;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Accepted;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Cause;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Credentials;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Refused;
import org.apache.rocketmq.mqtt.cs.AlsoWithMoves;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.Bytes5;
import org.apache.rocketmq.mqtt.cs.ChallengeAuthenticator;
import org.apache.rocketmq.mqtt.cs.PacketText5;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** MQTT 5.0, section 3.1: CONNECT, except its wills and what the client requests with its properties. */
@AlsoWithMoves
final class Connect5ConformanceTest {

    private static final byte[] NONE = properties();

    private final TestGateway gateway = new TestGateway();

    @AfterEach
    void everythingIsGivenBack() {
        gateway.close();
    }

    private static byte[] connectWith(int flags, byte[]... payload) {
        return connect(flags, 0, NONE, payload);
    }

    /** Expects a CONNACK with an error, the end of the connection, and no effect of what follows. */
    private void refuses(byte[] connect, int reasonCode) {
        TestClient client = gateway.open();
        client.send(connect, publish("a", "behind"));
        assertThat(received(client))
                .singleElement()
                .asString()
                .startsWith(String.format("CONNACK 0x%02X", reasonCode))
                .doesNotContain("present");
        assertThat(client.isOpen()).isFalse();
        assertThat(stored()).isEmpty();
    }

    private void closes(byte[]... packets) {
        TestClient client = gateway.open();
        client.send(packets);
        assertThat(client.isOpen()).isFalse();
        assertThat(stored()).isEmpty();
    }

    private List<Message> stored() {
        return gateway.fakes.store.appended();
    }

    private List<Credentials> recordCredentials() {
        List<Credentials> shown = new ArrayList<>();
        gateway.fakes.authenticator = credentials -> {
            shown.add(credentials);
            return CompletableFuture.completedStage(new Accepted("somebody"));
        };
        return shown;
    }

    @Test
    void closesWhenTheFirstPacketIsNotConnect_MQTT5_3_1_0_1() {
        closes(publish("a", "m", 1, 1));
        closes(pingReq());
        closes(auth(0x18, authenticationMethod("challenge")), connect("c"));
    }

    @Test
    void aSecondConnectIsAProtocolError_MQTT5_3_1_0_2() {
        TestClient client = connected(gateway, connect("c"));
        client.send(connect("c"), publish("a", "behind"));
        assertThat(received(client)).singleElement().asString().startsWith("DISCONNECT 0x82");
        assertThat(client.isOpen()).isFalse();
        assertThat(stored()).isEmpty();
    }

    @Test
    void closesOnAnotherProtocolName_MQTT5_3_1_2_1() {
        closes(Bytes.connect("AMQP", 5, CLEAN_START, 0, NONE, text("c")), publish("a", "behind"));
        closes(Bytes.connect("mqtt", 5, CLEAN_START, 0, NONE, text("c")), publish("a", "behind"));
    }

    @Test
    void closesOnAnotherProtocolVersion_MQTT5_3_1_2_2() {
        closes(Bytes.connect("MQTT", 6, CLEAN_START, 0, NONE, text("c")), publish("a", "behind"));
    }

    @Test
    void refusesTheReservedConnectFlag_MQTT5_3_1_2_3() {
        refuses(connectWith(CLEAN_START | 1, text("c")), 0x81);
    }

    @Test
    void refusesAUserNameWithoutItsFlag_MQTT5_3_1_2_16() {
        refuses(connectWith(CLEAN_START, text("c"), text("user")), 0x81);
    }

    @Test
    void refusesAUserNameFlagWithoutOne_MQTT5_3_1_2_17() {
        refuses(connectWith(CLEAN_START | USER_NAME, text("c")), 0x81);
    }

    @Test
    void refusesAPasswordWithoutItsFlag_MQTT5_3_1_2_18() {
        refuses(connectWith(CLEAN_START | USER_NAME, text("c"), text("user"), text("password")), 0x81);
    }

    @Test
    void refusesAPasswordFlagWithoutOne_MQTT5_3_1_2_19() {
        refuses(connectWith(CLEAN_START | USER_NAME | PASSWORD, text("c"), text("user")), 0x81);
    }

    /** MQTT 3.1.1 forbids it. */
    @Test
    void acceptsAPasswordWithoutAUserName_MQTT5_3_1_2_19() {
        List<Credentials> shown = recordCredentials();
        connected(gateway, connectWith(CLEAN_START | PASSWORD, text("c"), text("token")));
        assertThat(shown).singleElement().satisfies(credentials -> {
            assertThat(credentials.username()).isNull();
            assertThat(credentials.password()).isNotNull();
            assertThat(credentials.password().utf8()).isEqualTo("token");
        });
    }

    @Test
    void closesAfterOneAndAHalfTimesTheKeepAlive_MQTT5_3_1_2_22() {
        TestClient client = connected(gateway, connect(CLEAN_START, 10, NONE, text("c")));
        gateway.pass(Duration.ofMillis(14_900));
        assertThat(client.isOpen()).isTrue();
        gateway.pass(Duration.ofMillis(200));
        assertThat(client.isOpen()).isFalse();
        assertThat(received(client)).containsExactly("DISCONNECT 0x8D {reasonString=keep_alive}");
    }

    @Test
    void readsTheFieldsOfThePayloadInOrder_MQTT5_3_1_3_1() {
        List<Credentials> shown = recordCredentials();
        connected(
                        gateway,
                        connectWith(
                                CLEAN_START | WILL | USER_NAME | PASSWORD,
                                text("id"),
                                properties(contentType("text/plain")),
                                text("topic"),
                                text("message"),
                                text("user"),
                                text("password")))
                .drop();
        assertThat(shown).singleElement().satisfies(credentials -> {
            assertThat(credentials.client().value()).isEqualTo("id");
            assertThat(credentials.username()).isEqualTo("user");
            assertThat(credentials.password()).isNotNull();
            assertThat(credentials.password().utf8()).isEqualTo("password");
        });
        assertThat(stored()).singleElement().satisfies(will -> {
            assertThat(will.topic().value()).isEqualTo("topic");
            assertThat(will.payload().utf8()).isEqualTo("message");
            assertThat(will.properties().contentType()).isEqualTo("text/plain");
        });
    }

    @Test
    void keepsTheStateOfClientsApartByTheirIds_MQTT5_3_1_3_2() {
        TestClient upper = connected(gateway, connect("C"));
        TestClient lower = connected(gateway, connect("c"));
        PacketText5.subscribe(upper, "a", 1);
        gateway.store("a", "m", 1);
        assertThat(received(upper)).containsExactly("PUBLISH q1 id=1 a m");
        assertThat(received(lower)).isEmpty();
    }

    @Test
    void refusesAConnectWithoutAClientId_MQTT5_3_1_3_3() {
        refuses(connectWith(CLEAN_START), 0x81);
    }

    @Test
    void refusesAnIllFormedClientId_MQTT5_3_1_3_4() {
        refuses(connectWith(CLEAN_START, number(3), bytes(0xED, 0xBF, 0xBF)), 0x81);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "0123456789abcdefghijklm", "nopqrstuvwxyzABCDEFGHIJ", "KLMNOPQRSTUVWXYZ"})
    void acceptsAllRequiredClientIds_MQTT5_3_1_3_5(String clientId) {
        assertThat(connected(gateway, connect(clientId)).isOpen()).isTrue();
    }

    /** Also without Clean Start, which MQTT 3.1.1 forbids. */
    @ParameterizedTest
    @ValueSource(ints = {0, CLEAN_START})
    void assignsUniqueClientIds_MQTT5_3_1_3_6(int flags) {
        List<Credentials> shown = recordCredentials();
        connected(gateway, connectWith(flags, text("")));
        connected(gateway, connectWith(flags, text("")));
        assertThat(shown)
                .extracting(credentials -> credentials.client().value())
                .hasSize(2)
                .doesNotHaveDuplicates()
                .doesNotContain("");
    }

    @Test
    void continuesTheSessionOfAnAssignedClientId_MQTT5_3_1_3_7() {
        TestClient client = gateway.open();
        client.send(connect("", sessionExpiry(100)));
        Matcher assigned = Pattern.compile("CONNACK 0x00 .*assignedClientIdentifier=([^,}]+).*")
                .matcher(received(client).get(0));
        assertThat(assigned.matches()).isTrue();
        client.drop();
        TestClient again = gateway.open();
        again.send(resume(assigned.group(1), sessionExpiry(100)));
        assertThat(received(again)).singleElement().asString().startsWith("CONNACK 0x00 present");
    }

    @Test
    void refusesAnInvalidClientIdWithItsReasonCode_MQTT5_3_1_3_8() {
        refuses(connect("a\u0002b"), 0x85);
    }

    @Test
    void refusesAnIllFormedUserName_MQTT5_3_1_3_12() {
        refuses(connectWith(CLEAN_START | USER_NAME, text("c"), number(1), bytes(0xFF)), 0x81);
    }

    static Stream<Arguments> invalid() {
        return Stream.of(
                Arguments.of("bytes behind the last field", 0x81, connectWith(CLEAN_START, text("c"), bytes(0))),
                Arguments.of("field longer than the packet", 0x81, connectWith(CLEAN_START, number(5), bytes('c'))),
                Arguments.of("no properties", 0x81, Bytes.connect("MQTT", 5, CLEAN_START, 0)),
                Arguments.of("properties that are too long", 0x81, connect(CLEAN_START, 0, bytes(9), text("c"))),
                Arguments.of("unknown property", 0x81, connect("c", bytes(0x7F, 0))),
                Arguments.of("property of a PUBLISH", 0x81, connect("c", topicAlias(1))),
                Arguments.of("property of a CONNACK", 0x81, connect("c", bytes(0x24, 1))),
                Arguments.of("session expiry twice", 0x82, connect("c", sessionExpiry(1), sessionExpiry(1))),
                Arguments.of("Receive Maximum of 0", 0x82, connect("c", receiveMaximum(0))),
                Arguments.of("Maximum Packet Size of 0", 0x82, connect("c", maximumPacketSize(0))),
                Arguments.of("Request Problem Information of 2", 0x82, connect("c", requestProblemInformation(2))),
                Arguments.of("Request Response Information of 2", 0x82, connect("c", requestResponseInformation(2))),
                Arguments.of("Authentication Data alone", 0x82, connect("c", authenticationData("secret"))));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("invalid")
    void refusesAnInvalidConnect_MQTT5_3_1_4_1(String what, int reasonCode, byte[] connect) {
        refuses(connect, reasonCode);
    }

    @ParameterizedTest
    @CsvSource({"BAD_CREDENTIALS, 0x86", "NOT_AUTHORIZED, 0x87"})
    void refusesWhomItDoesNotAuthenticate_MQTT5_3_1_4_2(Cause cause, String reasonCode) {
        gateway.fakes.authenticator = credentials -> CompletableFuture.completedStage(new Refused(cause));
        refuses(connect("c"), Integer.decode(reasonCode));
    }

    @Test
    void tellsThePreviousConnectionThatItIsTakenOver_MQTT5_3_1_4_3() {
        TestClient old = connected(gateway, connect("c"));
        TestClient now = connected(gateway, connect("c"));
        assertThat(received(old)).containsExactly("DISCONNECT 0x8E {reasonString=taken_over}");
        assertThat(old.isOpen()).isFalse();
        now.send(pingReq());
        assertThat(received(now)).containsExactly("PINGRESP");
    }

    @Test
    void acknowledgesWithReasonCode0_MQTT5_3_1_4_5() {
        TestClient client = gateway.open();
        client.send(connect("c"));
        assertThat(received(client)).singleElement().asString().startsWith("CONNACK 0x00 {");
    }

    @Test
    void ignoresPacketsAfterARefusedConnect_MQTT5_3_1_4_6() {
        gateway.fakes.authenticator =
                credentials -> CompletableFuture.completedStage(new Refused(Cause.BAD_CREDENTIALS));
        refuses(connect("c"), 0x86);
    }

    static Stream<Arguments> beforeTheAuthenticationEnds() {
        return Stream.of(
                Arguments.of("PINGREQ", pingReq()),
                Arguments.of("PUBLISH", publish("a", "m", 1, 1)),
                Arguments.of("SUBSCRIBE", Bytes5.subscribe(1, "a", 0)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("beforeTheAuthenticationEnds")
    void refusesOtherPacketsThanAuthBeforeTheConnAck_MQTT5_3_1_2_30(String what, byte[] packet) {
        gateway.fakes.authenticator = new ChallengeAuthenticator();
        TestClient client = gateway.open();
        client.send(connect("c", authenticationMethod(ChallengeAuthenticator.METHOD)));
        assertThat(received(client)).singleElement().asString().startsWith("AUTH 0x18");
        client.send(packet, publish("a", "behind"));
        assertThat(received(client)).singleElement().asString().startsWith("CONNACK 0x82");
        assertThat(client.isOpen()).isFalse();
        assertThat(stored()).isEmpty();
    }
}
