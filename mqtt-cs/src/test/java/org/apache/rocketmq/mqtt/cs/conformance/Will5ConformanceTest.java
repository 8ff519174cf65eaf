// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.conformance;

import static org.apache.rocketmq.mqtt.cs.Bytes.bytes;
import static org.apache.rocketmq.mqtt.cs.Bytes.number;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.apache.rocketmq.mqtt.cs.Bytes5.CLEAN_START;
import static org.apache.rocketmq.mqtt.cs.Bytes5.RETAIN_AS_PUBLISHED;
import static org.apache.rocketmq.mqtt.cs.Bytes5.WILL;
import static org.apache.rocketmq.mqtt.cs.Bytes5.WILL_QOS_1;
import static org.apache.rocketmq.mqtt.cs.Bytes5.WILL_QOS_2;
import static org.apache.rocketmq.mqtt.cs.Bytes5.WILL_RETAIN;
import static org.apache.rocketmq.mqtt.cs.Bytes5.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes5.connectWithWill;
import static org.apache.rocketmq.mqtt.cs.Bytes5.contentType;
import static org.apache.rocketmq.mqtt.cs.Bytes5.correlationData;
import static org.apache.rocketmq.mqtt.cs.Bytes5.disconnect;
import static org.apache.rocketmq.mqtt.cs.Bytes5.messageExpiry;
import static org.apache.rocketmq.mqtt.cs.Bytes5.payloadFormat;
import static org.apache.rocketmq.mqtt.cs.Bytes5.properties;
import static org.apache.rocketmq.mqtt.cs.Bytes5.responseTopic;
import static org.apache.rocketmq.mqtt.cs.Bytes5.resume;
import static org.apache.rocketmq.mqtt.cs.Bytes5.sessionExpiry;
import static org.apache.rocketmq.mqtt.cs.Bytes5.topicAlias;
import static org.apache.rocketmq.mqtt.cs.Bytes5.userProperty;
import static org.apache.rocketmq.mqtt.cs.Bytes5.willDelay;
import static org.apache.rocketmq.mqtt.cs.PacketText5.connected;
import static org.apache.rocketmq.mqtt.cs.PacketText5.received;
import static org.apache.rocketmq.mqtt.cs.PacketText5.subscribe;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.cs.AlsoWithMoves;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.Bytes5;
import org.apache.rocketmq.mqtt.cs.ConformanceRun;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** MQTT 5.0, sections 3.1.2.5 and 3.1.3.2: wills and their delay. */
@AlsoWithMoves
final class Will5ConformanceTest {

    private static final String GONE = "PUBLISH q0 will gone";
    private static final byte[] KEPT = sessionExpiry(3_600);
    private static final byte[] DELAYED = properties(willDelay(60));

    private final TestGateway gateway = new TestGateway();
    private final TestClient watcher = connected(gateway, connect("watcher"));

    @BeforeEach
    void watch() {
        gateway.publishDueWills();
        subscribe(watcher, "will", 2 | RETAIN_AS_PUBLISHED);
    }

    @AfterEach
    void everythingIsGivenBack() {
        gateway.close();
    }

    /** Connects a client with a will of QoS 0. */
    private TestClient device(byte[] willProperties, byte[]... properties) {
        return connected(gateway, connectWithWill("device", CLEAN_START, willProperties, "will", "gone", properties));
    }

    private void delayPasses() {
        ConformanceRun.needsFakes();
        gateway.fakes.metadata.willDelayPasses(new ClientId("device"));
        gateway.run();
    }

    @Test
    void publishesTheWillWithAllItsProperties_MQTT5_3_1_2_7_MQTT5_3_1_3_10() {
        byte[] properties = properties(
                userProperty("a", "1"),
                contentType("text/plain"),
                userProperty("b", ""),
                correlationData("id"),
                payloadFormat(1),
                responseTopic("answers"),
                userProperty("a", "0"));
        device(properties).drop();
        assertThat(received(watcher))
                .containsExactly(GONE + " {payloadFormat=1, contentType=text/plain, responseTopic=answers,"
                        + " correlationData=id, user=a:1, user=b:, user=a:0}");
    }

    @Test
    void publishesTheWillWhenItsDelayHasPassed_MQTT5_3_1_2_8() {
        device(DELAYED, KEPT).drop();
        assertThat(received(watcher)).isEmpty();
        delayPasses();
        assertThat(received(watcher)).containsExactly(GONE);
        delayPasses();
        connected(gateway, resume("device", KEPT)).drop();
        assertThat(received(watcher)).as("a second will").isEmpty();
    }

    @Test
    void theLifetimeOfAWillBeginsWhenItIsPublished() {
        device(properties(willDelay(60), messageExpiry(1)), KEPT).drop();
        delayPasses();
        assertThat(received(watcher)).containsExactly(GONE + " {messageExpiry=1}");
    }

    @Test
    void publishesADelayedWillAtTheEndOfTheSession_MQTT5_3_1_2_8() {
        device(DELAYED).drop();
        assertThat(received(watcher)).containsExactly(GONE);
    }

    @Test
    void publishesADelayedWillWhenACleanStartEndsTheSession_MQTT5_3_1_2_8() {
        device(DELAYED, KEPT).drop();
        connected(gateway, connect("device"));
        assertThat(received(watcher)).containsExactly(GONE);
    }

    @Test
    void publishesADelayedWillWhenATakeoverEndsTheSession_MQTT5_3_1_2_8() {
        device(DELAYED, KEPT);
        connected(gateway, connect("device"));
        assertThat(received(watcher)).containsExactly(GONE);
    }

    @Test
    void publishesAWillWithoutDelayAfterATakeover_MQTT5_3_1_2_8() {
        device(properties(), KEPT);
        connected(gateway, resume("device", KEPT));
        assertThat(received(watcher)).containsExactly(GONE);
    }

    @Test
    void publishesADelayedWillAfterATakeoverIfTheSessionEndsWithItsConnection_MQTT5_3_1_2_8() {
        device(DELAYED);
        connected(gateway, resume("device", KEPT));
        assertThat(received(watcher)).containsExactly(GONE);
    }

    @Test
    void publishesTheWillAfterAProtocolError_MQTT5_3_1_2_8() {
        device(properties()).send(bytes(0xF1, 0));
        assertThat(received(watcher)).containsExactly(GONE);
    }

    @ParameterizedTest
    @CsvSource({"false,false", "true,false", "false,true", "true,true"})
    void dropsTheWillIfTheClientIsBackBeforeTheDelay_MQTT5_3_1_3_9(boolean isTakeover, boolean isMqtt3) {
        TestClient device = device(DELAYED, KEPT);
        if (!isTakeover) {
            device.drop();
        }
        TestClient back = gateway.open();
        back.send(isMqtt3 ? Bytes.connect("MQTT", 4, 0, 0, text("device")) : resume("device", KEPT));
        assertThat(back.takenBytes()).startsWith(0x20);
        delayPasses();
        back.drop();
        delayPasses();
        assertThat(received(watcher)).isEmpty();
    }

    @Test
    void dropsTheWillAfterANormalDisconnect_MQTT5_3_1_2_10_MQTT5_3_14_4_3() {
        device(DELAYED, KEPT).send(disconnect(0));
        delayPasses();
        device(properties()).send(Bytes.disconnect());
        assertThat(received(watcher)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"4", "128", "130"})
    void publishesTheWillAfterADisconnectWithAnotherReason_MQTT5_3_1_2_8(int reasonCode) {
        device(properties()).send(disconnect(reasonCode));
        assertThat(received(watcher)).containsExactly(GONE);
    }

    @Test
    void aDisconnectWithWillKeepsTheDelay_MQTT5_3_1_2_8() {
        device(DELAYED, KEPT).send(disconnect(4));
        assertThat(received(watcher)).isEmpty();
        delayPasses();
        assertThat(received(watcher)).containsExactly(GONE);
    }

    @Test
    void publishesADelayedWillIfTheDisconnectEndsTheSession_MQTT5_3_1_2_8() {
        device(DELAYED, KEPT).send(disconnect(4, sessionExpiry(0)));
        assertThat(received(watcher)).containsExactly(GONE);
    }

    @ParameterizedTest
    @CsvSource({"0,0", "8,1", "16,2"})
    void publishesTheWillWithItsQos_MQTT5_3_1_2_12(int flags, int qos) {
        connected(gateway, connectWithWill("device", CLEAN_START | flags, properties(), "will", "gone"))
                .drop();
        assertThat(received(watcher)).singleElement().asString().startsWith("PUBLISH q" + qos + " ");
    }

    @ParameterizedTest
    @CsvSource({"0,''", "32,' retain'"})
    void retainsTheWillOnlyIfTheClientWantsIt_MQTT5_3_1_2_14_MQTT5_3_1_2_15(int flags, String retain) {
        connected(gateway, connectWithWill("device", CLEAN_START | flags, properties(), "will", "gone"))
                .drop();
        assertThat(received(watcher)).containsExactly("PUBLISH q0" + retain + " will gone");
        TestClient later = connected(gateway, connect("later"));
        later.send(Bytes5.subscribe(1, "will", 0));
        assertThat(received(later)).hasSize(retain.isEmpty() ? 1 : 2);
    }

    static Stream<Arguments> invalidWills() {
        byte[] id = text("device");
        byte[] will = text("will");
        byte[] none = properties();
        return Stream.of(
                Arguments.of("no will at all [3.1.2-9]", WILL, new byte[][] {id}),
                Arguments.of("no payload [3.1.2-9]", WILL, new byte[][] {id, none, will}),
                Arguments.of("no properties [3.1.2-9]", WILL, new byte[][] {id, text("will"), text("gone")}),
                Arguments.of("QoS without will [3.1.2-11]", WILL_QOS_1, new byte[][] {id}),
                Arguments.of("QoS 3 [3.1.2-12]", WILL | WILL_QOS_1 | WILL_QOS_2, new byte[][] {id, none, will, will}),
                Arguments.of("RETAIN without will [3.1.2-13]", WILL_RETAIN, new byte[][] {id}),
                Arguments.of(
                        "ill-formed topic [3.1.3-11]", WILL, new byte[][] {id, none, number(1), bytes(0xFF), will}),
                Arguments.of("wildcard in the topic", WILL, new byte[][] {id, none, text("a/#"), will}),
                Arguments.of("empty topic", WILL, new byte[][] {id, none, text(""), will}),
                Arguments.of("topic alias", WILL, new byte[][] {id, properties(topicAlias(1)), will, will}),
                Arguments.of(
                        "two delays", WILL, new byte[][] {id, properties(willDelay(1), willDelay(1)), will, will}));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("invalidWills")
    void refusesAnInvalidWill_MQTT5_3_1_2_9_MQTT5_3_1_2_11_MQTT5_3_1_2_12_MQTT5_3_1_2_13_MQTT5_3_1_3_11(
            String what, int flags, byte[][] payload) {
        TestClient client = gateway.open();
        client.send(connect(CLEAN_START | flags, 0, properties(), payload));
        assertThat(client.isOpen()).isFalse();
        assertThat(received(client)).allMatch(answer -> answer.matches("CONNACK 0x[89].*"));
    }
}
