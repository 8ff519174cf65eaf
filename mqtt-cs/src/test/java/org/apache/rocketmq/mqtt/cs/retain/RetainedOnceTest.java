// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.retain;

import static org.apache.rocketmq.mqtt.cs.Bytes.connect;
import static org.apache.rocketmq.mqtt.cs.Bytes.frame;
import static org.apache.rocketmq.mqtt.cs.Bytes.number;
import static org.apache.rocketmq.mqtt.cs.Bytes.subscribe;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.apache.rocketmq.mqtt.cs.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.cs.AlsoWithMoves;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A new subscriber gets each message once, retained or live, and no older message of the topic later. Two brokers. */
@AlsoWithMoves
final class RetainedOnceTest {

    private static final Duration LIVE_COPY_TIME = Duration.ofSeconds(16);

    private final FakePorts fakes = new FakePorts(2, 4_096);
    private final TestGateway gateway = new TestGateway(fakes, TestSettings.defaults());
    private final TestClient publisher = gateway.connect("publisher");
    private final TestClient client = gateway.connect("subscriber");

    @AfterEach
    void releasesAllResources() {
        gateway.close();
        assertThat(gateway.gauge("mqtt_retained_due")).isZero();
    }

    /** {@code fakes.finds.shut()} stops a SUBSCRIBE after its start point is known. */
    private void retain(String topic, String payload, int qos) {
        byte[] id = qos == 0 ? new byte[0] : number(7);
        publisher.send(frame(0x31 | qos << 1, text(topic), id, utf8(payload)));
    }

    /** Retains enough messages for several pages. */
    private void retainManyPages() {
        IntStream.range(0, 1_000).forEach(i -> retain("a/" + i, "old", 0));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void deliversAMessageAfterTheSubackOnceWithoutRetain_MQTT_3_3_1_9(int qos) {
        client.setWritable(false); // delays the messages until the next one is published
        client.send(subscribe(1, "a", qos));
        assertThat(client.received()).containsExactly("SUBACK 1 [" + qos + "]");
        retain("a", "m", qos);
        client.setWritable(true);
        assertThat(client.received()).containsExactly("PUBLISH q" + qos + (qos == 0 ? "" : " id=1") + " a m");
    }

    @Test
    void neverDeliversAnOlderValueAfterANewerOne() {
        fakes.finds.shut();
        client.send(subscribe(1, "a", 0));
        IntStream.range(0, 30).forEach(i -> retain("a", "m" + i, i % 2));
        fakes.findAnswers.shut();
        fakes.finds.open();
        gateway.run();
        IntStream.range(30, 33).forEach(i -> retain("a", "m" + i, i % 2));
        fakes.findAnswers.open();
        gateway.run();
        assertThat(client.received())
                .containsExactly(
                        "SUBACK 1 [0]",
                        "PUBLISH q0 retain a m29",
                        "PUBLISH q0 a m30",
                        "PUBLISH q0 a m31",
                        "PUBLISH q0 a m32");
    }

    @Test
    void doesNotSendARemovedRetainedMessage() {
        fakes.finds.shut();
        client.send(subscribe(1, "a", 0));
        retain("a", "m", 1);
        retain("a", "", 1);
        fakes.finds.open();
        gateway.run();
        retain("a", "", 1);
        assertThat(client.received()).containsExactly("SUBACK 1 [0]", "PUBLISH q0 a ");
    }

    @Test
    void deliversAllMessagesWithoutRetain() {
        fakes.finds.shut();
        client.send(subscribe(1, "a", 0));
        retain("a", "kept", 0);
        gateway.store("a", "passes", 0);
        fakes.finds.open();
        gateway.run();
        assertThat(client.received())
                .containsExactly("SUBACK 1 [0]", "PUBLISH q0 retain a kept", "PUBLISH q0 a passes");
    }

    @Test
    void sendsRetainedMessagesForEachPipelinedSubscribe_MQTT_3_8_4_3() {
        retain("a", "m", 0);
        byte[][] packets = new byte[20][];
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < packets.length; i++) {
            packets[i] = subscribe(i + 1, "a", 0);
            expected.add("SUBACK " + (i + 1) + " [0]");
            expected.add("PUBLISH q0 retain a m");
        }
        client.send(packets);
        assertThat(client.received()).containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void deliversChangesDuringALongListOnceWithoutRetain() {
        retainManyPages();
        client.setWritable(false);
        client.send(subscribe(1, "a/+", 0));
        assertThat(client.received()).containsExactly("SUBACK 1 [0]");
        IntStream.range(0, 1_000).forEach(i -> retain("a/" + i, "new", 0));
        client.setWritable(true);
        gateway.run();
        gateway.pass(LIVE_COPY_TIME);
        List<String> received = client.received();
        for (int i = 0; i < 1_000; i++) {
            String topic = " a/" + i + " ";
            assertThat(received.stream().filter(packet -> packet.contains(topic) && packet.endsWith("new")))
                    .containsExactly("PUBLISH q0" + topic + "new");
            assertThat(received.lastIndexOf("PUBLISH q0 retain" + topic + "old"))
                    .isLessThan(received.indexOf("PUBLISH q0" + topic + "new"));
        }
    }

    @Test
    void sendsAChangeThatWasNotStoredAsRetainedMessage() {
        retainManyPages();
        client.setWritable(false);
        client.send(subscribe(1, "a/+", 0));
        fakes.appends.shut();
        retain("a/999", "new", 0);
        fakes.appends.fail(0);
        fakes.appends.open();
        client.setWritable(true);
        gateway.run();
        assertThat(client.received()).hasSize(1_000).noneMatch(packet -> packet.contains("a/999"));
        gateway.pass(LIVE_COPY_TIME);
        assertThat(client.received()).containsExactly("PUBLISH q0 retain a/999 new");
    }

    @Test
    void doesNotContinueAQueryInAResumedSession() {
        TestClient persistent = gateway.open();
        persistent.send(connect("MQTT", 4, 0, 0, text("persistent")));
        fakes.finds.shut();
        persistent.send(subscribe(1, "a", 1));
        retain("a", "1", 1);
        retain("a", "2", 1);
        fakes.finds.open();
        gateway.run();
        assertThat(persistent.received()).containsExactly("CONNACK 0", "SUBACK 1 [1]", "PUBLISH q1 id=1 retain a 2");
        persistent.drop();
        gateway.run();
        TestClient again = gateway.open();
        again.send(connect("MQTT", 4, 0, 0, text("persistent")));
        assertThat(again.received()).containsExactly("CONNACK 0 present", "PUBLISH q1 id=1 dup retain a 2");
    }
}
