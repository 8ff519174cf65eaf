// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import static org.apache.rocketmq.mqtt.cs.Bytes.pubComp;
import static org.apache.rocketmq.mqtt.cs.Bytes.pubRec;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.Bytes5;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.MoveRequest;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A persistent subscriber with a window of two has the first two messages of QoS 2 in flight. */
final class RecordedAheadTest {

    private static final byte[] CONNECT = Bytes5.resume("c", Bytes5.sessionExpiry(60), Bytes5.receiveMaximum(2));

    private final FakePorts fakes = new FakePorts();
    private final TestGateway gateway = new TestGateway(fakes, TestSettings.defaults());
    private final TestGateway next =
            new TestGateway(fakes, fakes.ports(fakes.cluster.join("next")), TestSettings.defaults());
    private TestClient client = gateway.openAtFront();

    @BeforeEach
    void fillsTheWindow() {
        client.send(CONNECT, Bytes5.subscribe(1, "a", 2));
        store(2, "m1", "m2");
        client.ignore();
    }

    @AfterEach
    void releasesAllResources() {
        gateway.abandon();
        next.close();
        gateway.close();
    }

    private void store(int qos, String... payloads) {
        for (String payload : payloads) {
            gateway.store("a", payload, qos);
        }
    }

    /** Without the empty properties of MQTT 5.0. */
    private List<String> received() {
        return client.received().stream().map(each -> each.replace("\0", "")).toList();
    }

    private List<String> payloads() {
        return client.payloads().stream().map(each -> each.replace("\0", "")).toList();
    }

    private void storeExpiring(String payload, Duration lifetime) {
        gateway.store(new Message(new TopicName("a"), Payload.ofUtf8(payload), Qos.EXACTLY_ONCE, false, null)
                .with(PublishProperties.NONE.expiringAt(System.currentTimeMillis() + lifetime.toMillis())));
    }

    @Test
    void aMessageThatExpiresWhileItWaitsForRoomIsNotSent_MQTT5_3_3_2_5() {
        storeExpiring("short", Duration.ofMinutes(1));
        store(2, "m4");
        client.send(pubRec(1), pubRec(2));
        client.ignore();

        fakes.laterMillis = Duration.ofMinutes(2).toMillis();
        client.send(pubComp(1));

        assertThat(received()).containsExactly("PUBLISH q2 id=4 a m4");
    }

    @Test
    void aMessageThatExpiresWhileItWaitsForItsRecordIsNeverSent_MQTT5_3_3_2_5() {
        client.send(pubRec(1), pubRec(2));
        client.send(pubComp(1), pubComp(2));
        client.ignore();
        fakes.writes.shut();
        storeExpiring("short", Duration.ofMinutes(1));
        store(2, "m4");

        fakes.laterMillis = Duration.ofMinutes(2).toMillis();
        fakes.writes.open();
        gateway.run();
        assertThat(received()).containsExactly("PUBLISH q2 id=4 a m4");

        gateway.pass(Duration.ofSeconds(2));
        fakes.cluster.kill("here");
        fakes.metadata.nodeDied();
        client = next.open();
        client.send(CONNECT);
        assertThat(new String(
                        HexFormat.of().parseHex(client.receivedBytes().replace(" ", "")), StandardCharsets.ISO_8859_1))
                .endsWith("m4")
                .doesNotContain("short");
    }

    @Test
    void aWindowNeedsOneWrite_MQTT5_3_3_4_9() {
        store(2, "m3", "m4", "m5");
        int writes = fakes.metadata.writes();

        client.send(pubRec(1), pubRec(2));
        assertThat(received()).containsExactly("PUBREL 1", "PUBREL 2");
        client.send(pubComp(1));
        assertThat(received()).containsExactly("PUBLISH q2 id=3 a m3");
        client.send(pubComp(2));
        assertThat(received()).containsExactly("PUBLISH q2 id=4 a m4");

        assertThat(fakes.metadata.writes()).isEqualTo(writes + 1);
    }

    @Test
    void pubRecsOfSeparateReadsShareTheWriteAfterASlowOne() {
        store(2, "m3", "m4", "m5", "m6");
        fakes.writes.shut();
        client.send(pubRec(1), pubRec(2));
        gateway.pass(Duration.ofMillis(200));
        fakes.writes.open();
        gateway.run();
        client.send(pubComp(1), pubComp(2));
        client.ignore();
        int writes = fakes.metadata.writes();

        client.send(pubRec(3));
        client.send(pubRec(4));

        assertThat(received()).containsExactly("PUBREL 3", "PUBREL 4");
        assertThat(fakes.metadata.writes()).isEqualTo(writes + 1);
    }

    @Test
    void aSinglePubRecIsRecordedAfterThePause() {
        store(2, "m3", "m4");
        fakes.writes.shut();
        client.send(pubRec(1), pubRec(2));
        gateway.pass(Duration.ofMillis(200));
        fakes.writes.open();
        gateway.run();
        client.send(pubComp(1), pubComp(2));
        client.ignore();

        client.send(pubRec(3));
        gateway.pass(Duration.ofMillis(100));

        assertThat(received()).containsExactly("PUBREL 3");
    }

    @Test
    void aMessageWaitsForItsRecordAlsoIfTheWindowHasRoom() {
        client.send(pubRec(1));
        store(2, "m3");
        fakes.writes.shut();

        client.send(pubRec(2));
        client.send(pubComp(1));

        assertThat(received()).containsExactly("PUBREL 1");
        fakes.writes.open();
        gateway.run();
        assertThat(received()).containsExactlyInAnyOrder("PUBREL 2", "PUBLISH q2 id=3 a m3");
    }

    @Test
    void messagesKeepTheirOrderAndOnlyThoseOfQos0InOtherQueuesPass() {
        client.send(Bytes5.subscribe(2, "b", 0));
        store(2, "m3");
        client.send(pubRec(1), pubRec(2));
        gateway.store("b", "now", 0);
        store(0, "x1");
        store(1, "m4");
        store(0, "x2", "x3", "x4");
        store(1, "m5");
        assertThat(payloads()).containsExactly("now");

        client.send(pubComp(1), pubComp(2));

        assertThat(payloads()).containsExactly("m3", "x1", "m4", "x2", "x3", "x4");
    }

    @Test
    void aMessageOfQos0PassesNoOtherThatWaits() {
        client.send(Bytes5.subscribe(2, "b", 0));
        store(2, "m3");
        store(0, "x1");
        client.send(pubRec(1), pubRec(2));
        gateway.store("b", "x2", 0);
        assertThat(payloads()).isEmpty();

        client.send(pubComp(1), pubComp(2));

        assertThat(payloads()).containsExactly("m3", "x1", "x2");
    }

    @Test
    void retainedMessagesGetAPlaceBesideABacklog() {
        gateway.connect("other").send(Bytes.frame(0x33, Bytes.text("b"), Bytes.number(1), Bytes.utf8("kept")));
        store(2, "m3", "m4", "m5", "m6");
        client.send(Bytes5.subscribe(2, "b", 1));

        client.send(pubRec(1), pubRec(2));
        client.send(pubComp(1), pubComp(2));
        client.send(pubRec(3), pubRec(4));
        client.send(pubComp(3), pubComp(4));

        assertThat(payloads()).contains("kept");
    }

    @Test
    void theNextGatewaySendsThemOnceAfterACrash_MQTT_4_3_3_1() {
        store(2, "m3", "m4", "m5");
        client.send(pubRec(1), pubRec(2));
        client.send(pubComp(1));

        fakes.cluster.kill("here");
        fakes.metadata.nodeDied();
        client = next.open();
        client.send(CONNECT);
        client.ignore();
        client.send(pubComp(1), pubComp(2));

        assertThat(received()).containsExactly("PUBLISH q2 id=3 dup a m3", "PUBLISH q2 id=4 dup a m4");
    }

    @Test
    void aMoveWaitsUntilTheyAreSent() {
        store(2, "m3", "m4", "m5");
        client.send(pubRec(1));
        client.ignore();

        client.fire(MoveRequest.REQUIRED);
        client.send(pubRec(2));
        client.send(pubComp(1));
        gateway.pass(Duration.ofMillis(100));
        client.arriveAt(next);
        client.send(pubComp(2));

        assertThat(received()).containsExactly("PUBREL 2", "PUBLISH q2 id=3 a m3", "PUBLISH q2 id=4 a m4");
    }

    @Test
    void theyMoveWithAClientThatDoesNotAnswer() {
        store(2, "m3");
        store(0, "x");
        client.send(pubRec(1));
        client.ignore();

        client.fire(MoveRequest.REQUIRED);
        gateway.pass(TestSettings.defaults().closeTimeout.dividedBy(2).plusMillis(100));
        client.arriveAt(next);
        assertThat(received()).containsExactly("PUBLISH q0 a x");
        client.send(pubComp(1));

        assertThat(received()).containsExactly("PUBLISH q2 id=3 dup a m3");
    }
}
