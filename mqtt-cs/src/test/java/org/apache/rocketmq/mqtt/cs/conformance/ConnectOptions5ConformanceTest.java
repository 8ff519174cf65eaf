// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.conformance;

import static org.apache.rocketmq.mqtt.cs.Bytes.bytes;
import static org.apache.rocketmq.mqtt.cs.Bytes.disconnect;
import static org.apache.rocketmq.mqtt.cs.Bytes.frame;
import static org.apache.rocketmq.mqtt.cs.Bytes.joined;
import static org.apache.rocketmq.mqtt.cs.Bytes.number;
import static org.apache.rocketmq.mqtt.cs.Bytes.pingReq;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubAck;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.apache.rocketmq.mqtt.cs.Bytes5.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes5.maximumPacketSize;
import static org.apache.rocketmq.mqtt.cs.Bytes5.properties;
import static org.apache.rocketmq.mqtt.cs.Bytes5.pubRel;
import static org.apache.rocketmq.mqtt.cs.Bytes5.publish;
import static org.apache.rocketmq.mqtt.cs.Bytes5.receiveMaximum;
import static org.apache.rocketmq.mqtt.cs.Bytes5.requestProblemInformation;
import static org.apache.rocketmq.mqtt.cs.Bytes5.requestResponseInformation;
import static org.apache.rocketmq.mqtt.cs.Bytes5.resume;
import static org.apache.rocketmq.mqtt.cs.Bytes5.sessionExpiry;
import static org.apache.rocketmq.mqtt.cs.Bytes5.topicAliasMaximum;
import static org.apache.rocketmq.mqtt.cs.Bytes5.unsubscribe;
import static org.apache.rocketmq.mqtt.cs.PacketText5.connected;
import static org.apache.rocketmq.mqtt.cs.PacketText5.received;
import static org.apache.rocketmq.mqtt.cs.PacketText5.subscribe;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.cs.AlsoWithMoves;
import org.apache.rocketmq.mqtt.cs.Bytes5;
import org.apache.rocketmq.mqtt.cs.DenyingAuthorizer;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** MQTT 5.0, section 3.1: what the client requests with Clean Start and with the properties of its CONNECT. */
@AlsoWithMoves
final class ConnectOptions5ConformanceTest {

    private static final byte[] KEPT = sessionExpiry(100);
    private static final Pattern ALIASED = Pattern.compile("PUBLISH q0 (\\S*) \\S+ \\{topicAlias=(\\d+)}");

    private final TestGateway gateway = new TestGateway();

    @AfterEach
    void everythingIsGivenBack() {
        gateway.close();
    }

    private String answerTo(byte[] connect) {
        TestClient client = gateway.open();
        client.send(connect);
        return received(client).get(0);
    }

    @Test
    void cleanStartDiscardsTheSession_MQTT5_3_1_2_4() {
        TestClient client = connected(gateway, connect("c", KEPT));
        subscribe(client, "a", 1);
        client.drop();
        gateway.store("a", "while away", 1);
        assertThat(answerTo(connect("c", KEPT))).doesNotContain("present");
        TestClient resumed = connected(gateway, resume("c", KEPT));
        gateway.store("a", "later", 1);
        assertThat(received(resumed)).isEmpty();
    }

    @Test
    void resumesTheSession_MQTT5_3_1_2_5() {
        TestClient client = connected(gateway, connect("c", KEPT));
        subscribe(client, "a", 1);
        client.drop();
        gateway.store("a", "while away", 1);
        TestClient resumed = gateway.open();
        resumed.send(resume("c", KEPT));
        assertThat(received(resumed))
                .hasSize(2)
                .endsWith("PUBLISH q1 id=1 a while away")
                .first()
                .asString()
                .startsWith("CONNACK 0x00 present");
    }

    @Test
    void createsASessionWithoutCleanStart_MQTT5_3_1_2_6() {
        TestClient client = connected(gateway, resume("c", KEPT));
        subscribe(client, "a", 1);
        client.drop();
        assertThat(answerTo(resume("c", KEPT))).startsWith("CONNACK 0x00 present");
    }

    @Test
    void processesCleanStart_MQTT5_3_1_4_4() {
        connected(gateway, connect("c", KEPT)).drop();
        assertThat(answerTo(resume("c", KEPT))).startsWith("CONNACK 0x00 present");
        assertThat(answerTo(connect("c", KEPT))).startsWith("CONNACK 0x00 {");
    }

    @Test
    void keepsTheSessionForItsExpiryInterval_MQTT5_3_1_2_23() {
        TestClient kept = connected(gateway, connect("kept", KEPT));
        subscribe(kept, "a", 1);
        kept.send(disconnect());
        TestClient ended = connected(gateway, connect("ended"));
        subscribe(ended, "a", 1);
        ended.drop();
        assertThat(answerTo(resume("kept", KEPT))).startsWith("CONNACK 0x00 present");
        assertThat(answerTo(resume("ended", KEPT))).doesNotContain("present");
    }

    /** The expiry of each CONNECT replaces that of the one before. */
    @Test
    void endsAResumedSessionWithoutAnExpiryInterval_MQTT5_3_1_2_23() {
        connected(gateway, connect("c", KEPT)).drop();
        TestClient resumed = gateway.open();
        resumed.send(resume("c"));
        assertThat(received(resumed)).singleElement().asString().startsWith("CONNACK 0x00 present");
        resumed.drop();
        assertThat(answerTo(resume("c"))).doesNotContain("present");
    }

    /** The fixed header and the empty properties count too. */
    @Test
    void sendsNoMessageLargerThanTheClientAccepts_MQTT5_3_1_2_24() {
        TestClient client = connected(gateway, connect("c", maximumPacketSize(20)));
        subscribe(client, "a", 0);
        gateway.store("a", "x".repeat(14), 0);
        assertThat(client.takenBytes()).hasSize(20);
        gateway.store("a", "x".repeat(15), 0);
        assertThat(received(client)).isEmpty();
        assertThat(client.isOpen()).isTrue();
    }

    @Test
    void sendsNoOtherPacketLargerThanTheClientAccepts_MQTT5_3_1_2_24() {
        TestClient client = connected(gateway, connect("c", maximumPacketSize(8)));
        byte[] filter = joined(text("a"), bytes(0));
        client.send(frame(0x82, number(1), properties(), filter, filter, filter));
        assertThat(client.takenBytes()).hasSize(8);
        client.send(frame(0x82, number(1), properties(), filter, filter, filter, filter), pingReq());
        assertThat(received(client)).containsExactly("PINGRESP");
    }

    @Test
    void refusesAClientForWhichItsConnAckIsTooLarge_MQTT5_3_1_2_24() {
        TestClient client = gateway.open();
        client.send(connect("", maximumPacketSize(40)));
        assertThat(received(client)).containsExactly("CONNACK 0x83");
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void treatsATooLargeMessageAsDelivered_MQTT5_3_1_2_25() {
        TestClient client = connected(gateway, connect("c", KEPT, maximumPacketSize(20), receiveMaximum(1)));
        subscribe(client, "a", 1);
        gateway.store("a", "much too large for it", 1);
        gateway.store("a", "small", 1);
        assertThat(received(client)).containsExactly("PUBLISH q1 id=1 a small");
        client.send(pubAck(1));
        client.drop();
        TestClient resumed = gateway.open();
        resumed.send(resume("c", KEPT));
        assertThat(received(resumed)).singleElement().asString().startsWith("CONNACK 0x00 present");
    }

    @Test
    void usesOnlyTopicAliasesThatTheClientAccepts_MQTT5_3_1_2_26() {
        TestClient client = connected(gateway, connect("c", topicAliasMaximum(2)));
        subscribe(client, "#", 0);
        List<String> sent = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            sent.add("topic/number/" + i % 4 % 3);
            gateway.store(sent.get(i), "m" + i, 0);
        }
        Map<String, String> topics = new HashMap<>();
        List<String> meant = new ArrayList<>();
        for (String packet : received(client)) {
            Matcher publish = ALIASED.matcher(packet);
            assertThat(publish.matches()).as(packet).isTrue();
            assertThat(Integer.parseInt(publish.group(2))).isBetween(1, 2);
            if (!publish.group(1).isEmpty()) {
                topics.put(publish.group(2), publish.group(1));
            }
            meant.add(topics.get(publish.group(2)));
        }
        assertThat(meant).isEqualTo(sent);
    }

    @Test
    void usesNoTopicAliasesUnlessTheClientAcceptsThem_MQTT5_3_1_2_27() {
        for (byte[] connect : List.of(connect("c"), connect("c", topicAliasMaximum(0)))) {
            TestClient client = connected(gateway, connect);
            subscribe(client, "a long topic", 0);
            gateway.store("a long topic", "one", 0);
            gateway.store("a long topic", "two", 0);
            assertThat(received(client)).containsExactly("PUBLISH q0 a long topic one", "PUBLISH q0 a long topic two");
        }
    }

    @Test
    void returnsResponseInformationOnlyOnRequest_MQTT5_3_1_2_28() {
        assertThat(answerTo(connect("c"))).doesNotContain("responseInformation");
        assertThat(answerTo(connect("c", requestResponseInformation(0)))).doesNotContain("responseInformation");
        assertThat(answerTo(connect("c", requestResponseInformation(1)))).contains("responseInformation=response/c/");
    }

    @Test
    void explainsProblemsOnlyWhereTheClientAllowsIt_MQTT5_3_1_2_29() {
        DenyingAuthorizer authorizer = new DenyingAuthorizer();
        authorizer.closed.add("closed");
        FakePorts fakes = new FakePorts();
        fakes.authorizer = authorizer;
        try (TestGateway guarded = new TestGateway(fakes, TestSettings.defaults())) {
            explainsNoProblems(connected(guarded, connect("c", requestProblemInformation(0))));
        }
    }

    private static void explainsNoProblems(TestClient client) {
        client.send(
                Bytes5.subscribe(1, "closed", 0),
                unsubscribe(2, "unknown"),
                publish("closed", "m", 1, 3),
                publish("closed", "m", 2, 4),
                pubRel(5, 0));
        assertThat(received(client))
                .containsExactly(
                        "SUBACK 1 [0x87]", "UNSUBACK 2 [0x11]", "PUBACK 3 0x87", "PUBREC 4 0x87", "PUBCOMP 5 0x92");
    }
}
