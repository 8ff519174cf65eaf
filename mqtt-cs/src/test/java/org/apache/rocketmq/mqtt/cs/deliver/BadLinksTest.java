// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Slow links, and links that break without a FIN, with the default settings. */
final class BadLinksTest {
    private static final Duration STEP = Duration.ofSeconds(10);
    private static final String LARGE = "x".repeat(900_000);

    private final TestGateway gateway = new TestGateway();

    @AfterEach
    void releasesAllResources() {
        gateway.close();
    }

    private TestClient connect(int keepAliveSeconds) {
        TestClient client = gateway.open();
        client.send(Bytes.connect("MQTT", 4, 0, keepAliveSeconds, Bytes.text("c")));
        return client;
    }

    private TestClient subscriber(String filter, int keepAliveSeconds) {
        TestClient client = connect(keepAliveSeconds);
        client.subscribe(filter, 1);
        return client;
    }

    private void steps(int count, IntConsumer each) {
        for (int i = 0; i < count; i++) {
            each.accept(i);
            gateway.pass(STEP);
        }
    }

    private void silence(int steps) {
        steps(steps, i -> {});
    }

    /** Acknowledges each message, and returns the payloads. */
    private static List<String> takeAll(TestClient client) {
        List<String> payloads = new ArrayList<>();
        for (List<String> packets = client.received(); !packets.isEmpty(); packets = client.received()) {
            for (String packet : packets) {
                String[] words = packet.split("[ =]", -1);
                if (words[0].equals("PUBLISH")) {
                    payloads.add(words[words.length - 1]);
                    client.send(Bytes.pubAck(Integer.parseInt(words[3])));
                }
            }
        }
        return payloads;
    }

    private static List<String> commands(int count) {
        return IntStream.range(0, count).mapToObj(i -> "m" + i).toList();
    }

    private void assertNothingWasRepeated() {
        assertThat(gateway.count("mqtt_redeliver")).isZero();
        assertThat(gateway.count("mqtt_set_aside")).isZero();
    }

    @ParameterizedTest
    @CsvSource({"a, 70", "a, 1", "$share/g/a, 70"})
    void deadLinksChangeNoOrderAndMakeNoDeadLetter_MQTT_4_6_0_1(String filter, int count) {
        subscriber(filter, 0);
        steps(count, i -> gateway.store("a", "m" + i, 1));
        silence(2_000);
        for (int i = 0; i < 20; i++) {
            connect(0).send(Bytes.pingReq());
            silence(12);
        }

        TestClient last = connect(0);
        silence(1);

        assertThat(takeAll(last)).isEqualTo(commands(count));
        assertThat(gateway.fakes.store.buried()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"a", "$share/g/a"})
    void aLinkThatWorksAgainBringsEachMessageOnce(String filter) {
        TestClient client = subscriber(filter, 0);
        steps(70, i -> gateway.store("a", "m" + i, 1));

        client.send(Bytes.pingReq());
        silence(3);

        assertThat(takeAll(client)).isEqualTo(commands(70));
    }

    @Test
    void aClientThatOnlyPingsGetsItsMessagesInOrderAfterAReconnect() {
        TestClient client = subscriber("a", 60);
        steps(70, i -> {
            gateway.store("a", "m" + i, 1);
            client.send(Bytes.pingReq());
        });
        client.drop();

        assertThat(takeAll(connect(60))).isEqualTo(commands(70));
    }

    @ParameterizedTest
    @CsvSource({"2, id=1 dup a m0", "1, id=2 dup a m1"})
    void aClientWithoutPingsGetsASkippedMessageAgain(int acknowledged, String again) {
        TestClient client = subscriber("a", 0);
        commands(2).forEach(payload -> gateway.store("a", payload, 1));
        client.send(Bytes.pubAck(acknowledged));
        client.ignore();

        silence(10);

        assertThat(client.received()).containsExactly("PUBLISH q1 " + again);
    }

    @Test
    void aLargeMessageInTheBuffersOfTheNetworkHasMoreTime() {
        TestClient client = subscriber("a", 60);
        gateway.store("a", LARGE, 1);
        silence(4);
        gateway.store("a", "small", 1);

        steps(90, i -> client.send(Bytes.pingReq()));
        assertThat(client.payloads()).hasSize(2);

        steps(15, i -> client.send(Bytes.pingReq()));
        assertThat(client.payloads()).hasSize(2);
        assertThat(gateway.count("mqtt_redeliver")).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"a", "$share/g/a"})
    void aClientThatReadsIsAliveAndKeepsItsMessage(String filter) {
        TestClient client = subscriber(filter, 15);
        client.stopReading();
        gateway.store("a", LARGE, 1);
        TestClient other = gateway.connect("other");
        other.subscribe(filter, 1);

        steps(200, i -> client.read(1_000));

        assertThat(client.isOpen()).isTrue();
        assertThat(other.received()).isEmpty();
        assertNothingWasRepeated();
        silence(4);
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void pingsAreReadWhileALargeMessageWaits() {
        TestClient client = subscriber("a", 15);
        client.stopReading();
        gateway.store("a", LARGE, 1);

        steps(200, i -> client.send(Bytes.pingReq()));

        assertThat(client.isOpen()).isTrue();
        assertNothingWasRepeated();
    }

    @Test
    void aClientThatSendsALongPacketIsAliveUntilItsBytesStop_MQTT_3_1_2_24() {
        TestClient client = subscriber("a", 15);
        gateway.store("a", "m", 1);
        byte[] upload = Bytes.publish("b", "x".repeat(100));

        steps(50, i -> client.send(new byte[] {upload[i]}));

        assertThat(client.isOpen()).isTrue();
        assertNothingWasRepeated();
        silence(3);
        assertThat(client.isOpen()).isFalse();
    }
}
