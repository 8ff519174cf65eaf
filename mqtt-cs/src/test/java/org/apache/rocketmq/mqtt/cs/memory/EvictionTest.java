// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Clients that stop reading, with far more messages than fit into the memory budget. */
final class EvictionTest {
    private static final int LIMIT = 1 << 20;
    private static final int LARGE = 100_000;
    private static final int CLIENTS = 24;

    private final FakePorts fakes = withSmallBudget();
    private final TestGateway gateway = new TestGateway(fakes, TestSettings.defaults());

    private static FakePorts withSmallBudget() {
        FakePorts fakes = new FakePorts(1, 1);
        fakes.memory = new MemoryBudget(LIMIT, fakes.meters);
        return fakes;
    }

    @AfterEach
    void releasesAllResources() {
        gateway.close();
    }

    private static String payload(int number, int size) {
        return "%05d".formatted(number).repeat(size / 5);
    }

    private TestClient connect(String id) {
        TestClient client = gateway.open();
        client.send(Bytes.connect("MQTT", 4, 0, 0, Bytes.text(id)));
        return client;
    }

    private TestClient stalled(String id, String filter, int qos) {
        TestClient client = connect(id);
        client.ignore();
        client.stopReading();
        client.send(Bytes.subscribe(1, filter, qos));
        return client;
    }

    private List<TestClient> stalledFleet(String filter, int qos) {
        return IntStream.range(0, CLIENTS)
                .mapToObj(i -> stalled("c" + i, filter.replace("N", "" + i), qos))
                .toList();
    }

    private void retain(String topic, String payload, int qos) {
        fakes.metadata.put(
                new Message(new TopicName(topic), Payload.ofUtf8(payload), Qos.of(qos), true, null),
                new RetainedStore.Origin.Backend(0, false));
    }

    private void passRereads() {
        for (int i = 0; i < 8 * CLIENTS; i++) {
            gateway.pass(Duration.ofMillis(5));
        }
    }

    private void assertWithinBudget() {
        assertThat(fakes.memory.used()).isLessThan(LIMIT + LARGE);
        assertThat(gateway.memory()).isLessThan(CLIENTS * 3 * MemoryBudget.MIN_ALLOWANCE);
    }

    /** Compares hash codes, so that a failure stays readable. */
    private static void assertGot(TestClient client, String... payloads) {
        assertThat(client.payloads().stream().map(String::hashCode))
                .containsExactlyElementsOf(
                        Stream.of(payloads).map(String::hashCode).toList());
    }

    @Test
    void aRetainedMessageIsHeldOnceForAllClients() {
        retain("firmware", payload(0, LARGE), 1);
        List<TestClient> fleet = stalledFleet("firmware", 1);
        assertThat(fakes.memory.used()).isBetween((long) LARGE, 2L * LARGE);
        assertWithinBudget();
        fleet.forEach(TestClient::continueReading);
        fleet.forEach(each -> assertGot(each, payload(0, LARGE)));
        assertThat(gateway.count("mqtt_memory_rereads")).isZero();
    }

    @ParameterizedTest
    @CsvSource({"d/N, 0", "d/N, 1", "d/N, 2", "$share/g/d/N, 1", "$share/g/d/N, 2"})
    void evictedMessagesArriveWholeAndInOrder(String filter, int qos) {
        List<TestClient> fleet = stalledFleet(filter, qos);
        for (int i = 0; i < 2 * CLIENTS; i++) {
            gateway.store("d/" + i % CLIENTS, payload(i, LARGE), qos);
        }
        assertWithinBudget();
        fleet.forEach(TestClient::continueReading);
        passRereads();
        for (int i = 0; i < CLIENTS; i++) {
            assertGot(fleet.get(i), payload(i, LARGE), payload(CLIENTS + i, LARGE));
        }
        assertThat(gateway.count("mqtt_memory_rereads")).isPositive();
    }

    @Test
    void aClientThatReadsDoesNotWaitForStalledOnes() {
        stalledFleet("d/N", 1);
        TestClient reader = connect("reader");
        reader.subscribe("d/" + CLIENTS, 1);
        IntStream.rangeClosed(0, CLIENTS).forEach(i -> gateway.store("d/" + i, payload(i, LARGE), 1));
        assertGot(reader, payload(CLIENTS, LARGE));
    }

    @Test
    void smallMessagesFillOnlyTheAllowanceOfASocket() {
        List<TestClient> fleet = stalledFleet("d/N", 0);
        for (int i = 0; i < 20 * CLIENTS; i++) {
            gateway.store("d/" + i % CLIENTS, payload(i, 2_000), 0);
        }
        assertWithinBudget();
        fleet.forEach(TestClient::continueReading);
        passRereads();
        assertThat(fleet)
                .allSatisfy(each -> assertThat(each.payloads()).hasSize(20).isSorted());
    }

    @Test
    void aWindowThatIsLargerThanTheBudgetIsSentAgainInOrder_MQTT_4_6_0_1() {
        TestClient first = connect("c");
        first.subscribe("a", 1);
        String[] all = IntStream.range(0, 21).mapToObj(i -> payload(i, LARGE)).toArray(String[]::new);
        Stream.of(all).limit(20).forEach(each -> gateway.store("a", each, 1));
        gateway.forget(first);
        gateway.store("a", all[20], 1);
        TestClient second = gateway.open();
        second.stopReading();
        second.send(Bytes.connect("MQTT", 4, 0, 0, Bytes.text("c")));
        assertWithinBudget();
        second.continueReading();
        passRereads();
        second.send(Bytes.pingReq()); // the last message waits for the answer to the first packet
        passRereads();
        assertGot(second, all);
    }

    @Test
    void aLargeRetainedMessageInFlightComesAgainAfterAReconnect() {
        retain("firmware", payload(0, LARGE), 1);
        gateway.forget(stalled("c", "firmware", 1));
        assertGot(connect("c"), payload(0, LARGE));
    }

    @Test
    void thePacketIdOfAReplacedRetainedMessageIsReleased() {
        retain("firmware", payload(0, LARGE), 2);
        gateway.forget(stalled("c", "firmware", 2));
        retain("firmware", payload(1, LARGE), 2);
        assertThat(connect("c").received()).containsExactly("CONNACK 0 present", "PUBREL 1");
        assertThat(gateway.count("mqtt_discard", "reason", "retained_replaced")).isOne();
    }

    @Test
    void anEvictedRetainedMessageIsNotFinishedWithTheBytesOfItsSuccessor() {
        IntStream.range(0, CLIENTS).forEach(i -> retain("d/" + i, payload(i, LARGE), 1));
        List<TestClient> fleet = stalledFleet("d/N", 1);
        retain("d/0", payload(99, LARGE), 1);
        retain("d/1", payload(1, LARGE), 1);
        fleet.forEach(TestClient::continueReading);
        passRereads();
        assertThat(fleet.get(0).isOpen()).isFalse();
        assertGot(fleet.get(1), payload(1, LARGE));
    }

    @Test
    void anEvictedPayloadIsSharedAgainWhenAnotherClientBringsIt() {
        retain("firmware", payload(99, LARGE), 1);
        TestClient first = stalled("first", "firmware", 1);
        stalledFleet("d/N", 1);
        IntStream.range(0, CLIENTS).forEach(i -> gateway.store("d/" + i, payload(i, LARGE), 1));
        stalled("second", "firmware", 1);
        first.continueReading();
        assertGot(first, payload(99, LARGE));
        assertThat(gateway.count("mqtt_memory_rereads")).isZero();
    }

    @Test
    void aPingIsAnsweredWhileAMessageWaitsForItsStart() {
        List<TestClient> fleet = stalledFleet("d/N", 1);
        TestClient late = connect("late");
        late.subscribe("late", 1);
        IntStream.range(0, CLIENTS).forEach(i -> gateway.store("d/" + i, payload(i, LARGE), 1));
        fleet.forEach(TestClient::continueReading);
        gateway.store("late", payload(99, LARGE), 1);
        late.send(Bytes.pingReq());
        assertThat(late.received()).containsExactly("PINGRESP");
        passRereads();
        assertGot(late, payload(99, LARGE));
    }
}
