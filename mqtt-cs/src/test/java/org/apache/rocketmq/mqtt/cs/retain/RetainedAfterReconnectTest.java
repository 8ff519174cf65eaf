// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.retain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.state.SessionField;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The connection of a stored session ends before it has all retained messages [MQTT-3.3.1-6]. */
final class RetainedAfterReconnectTest {
    private static final ClientId C = new ClientId("c");
    private static final byte[] CONNECT = Bytes.connect("MQTT", 4, 0, 0, Bytes.text("c"));
    private static final List<String> ALL =
            IntStream.range(100, 600).mapToObj(String::valueOf).toList();

    private final FakePorts fakes = new FakePorts();
    private final TestGateway here = new TestGateway(fakes, TestSettings.defaults());
    private final TestGateway there =
            new TestGateway(fakes, fakes.ports(fakes.cluster.join("there")), TestSettings.defaults());
    private final TestClient publisher = here.connect("publisher");
    private final List<String> taken = new ArrayList<>();
    private TestClient client;

    @BeforeEach
    void retainAll() {
        ALL.forEach(number -> retain(number, number));
        connect(here);
    }

    @AfterEach
    void releasesAllResources() {
        client.drop();
        here.close();
        there.close();
    }

    private void retain(String number, String payload) {
        publisher.send(Bytes.frame(0x35, Bytes.text("a/" + number), Bytes.number(7), Bytes.utf8(payload)));
        publisher.send(Bytes.pubRel(7));
    }

    private void connect(TestGateway gateway) {
        client = gateway.openAtFront();
        client.send(CONNECT);
    }

    private void subscribe(int qos) {
        client.send(Bytes.subscribe(1, "a/#", qos));
    }

    /** Acknowledges messages up to a total. Further ones are lost on the link. */
    private void takeUpTo(int total) {
        for (List<String> packets = client.received(); !packets.isEmpty(); packets = client.received()) {
            for (String packet : packets) {
                String[] words = packet.split("[ =]", -1);
                if (words[0].equals("PUBREL")) {
                    client.send(Bytes.pubComp(Integer.parseInt(words[1])));
                } else if (words[0].equals("PUBLISH") && taken.size() < total) {
                    taken.add(words[words.length - 1]);
                    int id = Integer.parseInt(words[3]);
                    client.send(words[1].equals("q1") ? Bytes.pubAck(id) : Bytes.pubRec(id));
                }
            }
        }
    }

    private void takeTheRest() {
        takeUpTo(Integer.MAX_VALUE);
        here.pass(Duration.ofSeconds(16));
        there.pass(Duration.ofSeconds(16));
        takeUpTo(Integer.MAX_VALUE);
        client.drop();
        assertThat(fakes.metadata.state(C).positions().keySet()).noneMatch(SessionField::isRetained);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void eachComesOnceAcrossReconnectsAndMoves(int qos) {
        subscribe(qos);
        for (int total = 0; total < 500; total += 100) {
            client.move(there);
            takeUpTo(total);
            client.drop();
            connect(here);
        }
        takeTheRest();

        assertThat(taken).isEqualTo(ALL);
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "2, 100"})
    void theRestFollowsACrash(int qos, int before) {
        subscribe(qos);
        takeUpTo(before);
        fakes.releases.shut();
        client.drop();

        connect(there);
        fakes.releases.open();
        takeTheRest();

        assertThat(taken).isEqualTo(ALL);
    }

    @Test
    void newerMessagesComeOnceAndInOrder() {
        subscribe(1);
        retain("598", "connected");
        takeUpTo(200);
        client.drop();
        retain("599", "first");
        retain("599", "second");

        connect(here);
        takeTheRest();

        assertThat(taken)
                .hasSize(501)
                .containsAll(ALL.subList(0, 498))
                .containsSubsequence("connected", "first", "second");
    }

    @Test
    void aSubscriptionWithoutASubackGetsThemToo() {
        fakes.finds.shut();
        subscribe(1);
        client.drop();
        fakes.finds.open();
        retain("100", "new");

        connect(here);
        takeTheRest();

        assertThat(taken).hasSize(500).contains("new").containsAll(ALL.subList(1, 500));
    }

    @Test
    void anUnsubscribeLeavesOnlyTheMessagesInFlight() {
        subscribe(1);
        client.send(Bytes.unsubscribe(2, "a/#"));
        client.drop();

        connect(here);
        takeTheRest();

        assertThat(taken).isEqualTo(ALL.subList(0, 32));
    }

    @Test
    void aRepeatedSubscribeThatFinishesAtOnceWritesNothing() {
        subscribe(1);
        takeTheRest();
        connect(here);
        fakes.writes.shut();

        subscribe(1);
        takeUpTo(Integer.MAX_VALUE);
        here.pass(Duration.ofSeconds(2));

        assertThat(taken).hasSize(1_000);
        assertThat(fakes.writes.size()).isZero();
    }

    @Test
    void anOperatorsSubscriptionForAnAbsentClientGetsThem() {
        client.drop();
        assertThat(here.subscriptionEditor().subscribe(C, new TopicFilter("a/#"), Qos.AT_LEAST_ONCE, 3_600))
                .isNotCompletedExceptionally();
        here.run();

        connect(here);
        takeTheRest();

        assertThat(taken).isEqualTo(ALL);
    }
}
