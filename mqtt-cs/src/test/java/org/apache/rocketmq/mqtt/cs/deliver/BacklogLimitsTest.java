// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogLimits;
import org.apache.rocketmq.mqtt.common.internal.backlog.FilterLimits;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.InMemoryQueue;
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
import org.junit.jupiter.params.provider.ValueSource;

/** The client {@code c} speaks MQTT 3.1.1. The window of a queue has only its last messages. */
final class BacklogLimitsTest {

    private static final String PRESENT = "CONNACK 0 present";
    private static final String TOO_OLD = "backlog_max_age";
    private static final String TOO_MANY = "backlog_max_messages";
    private static final String SUPERSEDED = "backlog_latest_only";
    private static final long TWO_DAYS = Duration.ofDays(2).toMillis();
    private static final int MANY = 2_000;

    private final FakePorts fakes = new FakePorts(1, 8);
    private TestGateway gateway;

    @AfterEach
    void close() {
        gateway.close();
    }

    @Test
    void aCarThatReturnsAfterTwoDaysDoesNotOpenItsDoor() {
        start("car/+/update:none, car/+/door:30s, car/#:3d", "", "");
        subscribeAndLeave(1, "car/1/#");
        store("car/1/update", 1);
        store("car/1/door", 1);
        store("car/1/news", 1);
        fakes.laterMillis = TWO_DAYS;

        assertThat(connect().received())
                .containsExactly(PRESENT, "PUBLISH q1 id=1 car/1/update 0", "PUBLISH q1 id=2 car/1/news 0");
        assertThat(fakes.meters.discarded(TOO_OLD)).isOne();
    }

    @Test
    void anOldBacklogIsSkippedAndStaysPassed() {
        start("a/#:1h", "", "");
        subscribeAndLeave(1, "a/#");
        store("a/x", MANY);
        fakes.laterMillis = TWO_DAYS;
        connect().drop();
        fakes.laterMillis = 0;

        assertThat(connect().received()).containsExactly(PRESENT);
        assertThat(queue("a/#").fetches()).isLessThan(4);
        assertThat(fakes.meters.discarded(TOO_OLD)).isEqualTo(MANY);
    }

    @Test
    void aSkipPassesNoMessageWithALongerLimit() {
        start("a/keep:3d, a/free:none, a/#:1h", "", "");
        subscribeAndLeave(1, "a/#");
        store("a/x", 100);
        store("a/keep", 1);
        store("a/x", 100);
        store("a/free", 1);
        store("a/x", 100);
        fakes.laterMillis = TWO_DAYS;

        assertThat(connect().received())
                .containsExactly(PRESENT, "PUBLISH q1 id=1 a/keep 0", "PUBLISH q1 id=2 a/free 0");
    }

    @Test
    void aSkipUsesTheLongestAgeOfTheTopicsInTheQueue() {
        start("a/keep:3d, a/#:1h", "", "");
        subscribeAndLeave(1, "a/#");
        store("a/x", 100);
        store("a/keep", 1);
        store("a/x", 100);
        fakes.laterMillis = TWO_DAYS;

        assertThat(connect().received()).containsExactly(PRESENT, "PUBLISH q1 id=1 a/keep 0");
    }

    @ParameterizedTest
    @CsvSource({"'a/x:2, a/#:1', ''", "a/#:2, a/rare"})
    void aSkipPassesNoMessageOfAnotherRule(String maxMessages, String latestOnly) {
        start("", maxMessages, latestOnly);
        subscribeAndLeave(1, "a/#");
        store("a/x", 100);
        store("a/rare", 2);
        store("a/x", 100);

        assertThat(connect().payloads()).containsExactly("1", "98", "99");
    }

    @Test
    void skipsToTheLatestMessageOfAQueueWithOneTopic() {
        start("", "", "a");
        subscribeAndLeave(1, "a");
        store("a", MANY);

        assertThat(connect().payloads()).containsExactly("1999");
        assertThat(queue("a").fetches()).isLessThan(4);
    }

    @Test
    void anOldMessageInFlightIsNotRepeatedButQos2EndsItsHandshake_MQTT_4_3_3_2() {
        start("a:30s", "", "");
        TestClient client = connect();
        client.subscribe("a", 2);
        gateway.store("a", "one", 1);
        gateway.store("a", "two", 2);
        client.drop();
        fakes.laterMillis = TWO_DAYS;

        client = connect();
        assertThat(client.received()).containsExactly(PRESENT, "PUBREL 2");
        client.send(Bytes.pubComp(2));
        client.drop();

        assertThat(connect().received()).containsExactly(PRESENT);
        assertThat(fakes.meters.discarded(TOO_OLD)).isEqualTo(2);
    }

    @Test
    void anOldMessageIsNotRepeatedOnItsConnection() {
        start("a:30s", "", "");
        TestClient client = connect();
        client.subscribe("a", 1);
        gateway.store("a", "one", 1);
        client.ignore();
        fakes.laterMillis = TWO_DAYS;
        for (int i = 0; i < 20; i++) {
            client.send(Bytes.pingReq());
            gateway.pass(Duration.ofSeconds(30));
        }

        assertThat(client.received()).containsOnly("PINGRESP");
    }

    @Test
    void keepsTheNewestMessagesWithoutReadingTheOthers() {
        start("", "a/#:3", "");
        subscribeAndLeave(1, "a/#");
        store("a/x", MANY);

        assertThat(connect().payloads()).containsExactly("1997", "1998", "1999");
        assertThat(queue("a/#").fetches()).isLessThan(4);
        assertThat(fakes.meters.discarded(TOO_MANY)).isEqualTo(MANY - 3);
    }

    @ParameterizedTest
    @ValueSource(ints = {19, 20, 21})
    void countsTheMessagesOfBursts(int limit) {
        start("", "a:" + limit, "");
        subscribeAndLeave(1, "a");
        for (int i = 0; i < 20; i += 2) {
            fakes.store.appendTogether(List.of(message("a", i, 1), message("a", i + 1, 1)));
        }

        assertThat(connect().payloads()).isEqualTo(numbers(Math.max(0, 20 - limit), 20));
    }

    @Test
    void eachRuleCountsItsOwnTopicsOfAQueue() {
        start("", "a/free:none, a/news:1, a/#:2", "a/state/+");
        subscribeAndLeave(1, "a/#");
        store("a/free", 1);
        store("a/cmd", 50);
        store("a/state/1", 50);
        store("a/news", 50);
        store("a/state/2", 50);

        assertThat(connect().received())
                .containsExactly(
                        PRESENT,
                        "PUBLISH q1 id=1 a/free 0",
                        "PUBLISH q1 id=2 a/cmd 48",
                        "PUBLISH q1 id=3 a/cmd 49",
                        "PUBLISH q1 id=4 a/state/1 49",
                        "PUBLISH q1 id=5 a/news 49",
                        "PUBLISH q1 id=6 a/state/2 49");
        assertThat(fakes.meters.discarded(TOO_MANY)).isEqualTo(48 + 49);
        assertThat(fakes.meters.discarded(SUPERSEDED)).isEqualTo(2 * 49);
    }

    @Test
    void aMessageThatTheClientDoesNotGetDisplacesNone() {
        start("", "", "a");
        subscribeAndLeave(1, "a");
        store("a", 2);
        fakes.store.append(message("a", 2, 0));

        assertThat(connect().payloads()).containsExactly("1");
    }

    @Test
    void waitsWhileTheNewestMessagesCannotBeRead() {
        start("", "a:20", "");
        TestClient client = connect();
        client.subscribe("a", 1);
        client.setWritable(false);
        store("a", 100);
        client.ignore();
        fakes.laterMillis = TWO_DAYS;
        queue("a").forgetRead();
        queue("a").failNext(3);
        client.setWritable(true);
        for (int i = 0; i < 4; i++) {
            gateway.pass(Duration.ofSeconds(1));
        }

        assertThat(client.payloads()).isEqualTo(numbers(80, 100));
    }

    @Test
    void aClientThatKeepsUpGetsAllAndASlowOneTheLatest() {
        fakes.laterMillis = -TWO_DAYS;
        start("", "", "a/#");
        TestClient client = connect();
        client.subscribe("a/#", 0);
        client.ignore();
        store("a/x", 5);
        assertThat(client.payloads()).isEqualTo(numbers(0, 5));

        fakes.laterMillis = TWO_DAYS;
        for (int round = 0; round < 2; round++) {
            client.setWritable(false);
            store("a/x", 40);
            client.setWritable(true);
            gateway.run();
            assertThat(client.payloads()).containsExactly("39");
        }
    }

    @Test
    void theNextGatewayOfAConnectionKeepsTheSameMessages() {
        fakes.laterMillis = -TWO_DAYS; // only the absence shows that they have waited
        start("", "a:3", "");
        subscribeAndLeave(1, "a");
        store("a", 50);
        try (TestGateway old = new TestGateway(
                fakes,
                fakes.ports(fakes.cluster.join("old")),
                TestSettings.defaults().with(settings -> settings.maxInflight = 1))) {
            TestClient client = old.openAtFront();
            client.send(Bytes.connect("MQTT", 4, 0, 0, Bytes.text("c")));
            client.move(gateway);

            assertThat(client.payloads()).isEqualTo(numbers(47, 50));
            assertThat(fakes.meters.discarded(TOO_MANY)).isEqualTo(47);
            client.drop();
            gateway.run();
        }
    }

    @Test
    void deliversTheTopicsForWhichItHasNoMemory() {
        fakes.memory = new MemoryBudget(MemoryBudget.MIN_ALLOWANCE, fakes.meters);
        start("", "", "a/#");
        TestClient client = connect();
        client.subscribe("a/#", 0);
        client.setWritable(false);
        for (int i = 0; i < 200; i++) {
            store("a/" + i, 2);
        }
        client.ignore();
        fakes.laterMillis = TWO_DAYS;
        client.setWritable(true);
        gateway.run();

        assertThat(client.payloads()).filteredOn("1"::equals).hasSize(200);
        assertThat(fakes.meters.discarded(SUPERSEDED)).isBetween(1L, 100L);
    }

    @Test
    void aRetainedMessageInFlightDoesNotOutlastItsDeletion() {
        fakes.backlogs = new BacklogLimits(
                FilterLimits.NONE, FilterLimits.NONE, FilterLimits.NONE, FilterLimits.ofAges(List.of("a:1h")));
        gateway = new TestGateway(fakes, TestSettings.defaults());
        retain("open");
        TestClient client = connect();
        client.send(Bytes.subscribe(1, "a", 1));
        assertThat(client.payloads()).containsExactly("open");
        client.drop();
        client = connect();
        assertThat(client.payloads()).containsExactly("open");
        client.drop();
        retain("");

        assertThat(connect().received()).containsExactly(PRESENT);
    }

    private void retain(String payload) {
        Message message = new Message(new TopicName("a"), Payload.ofUtf8(payload), Qos.AT_LEAST_ONCE, true, null);
        fakes.metadata.put(message, new RetainedStore.Origin.Backend(1, false));
    }

    private void start(String maxAge, String maxMessages, String latestOnly) {
        fakes.backlogs = new BacklogLimits(
                FilterLimits.ofAges(rules(maxAge)),
                FilterLimits.ofCounts(rules(maxMessages)),
                FilterLimits.ofFilters(rules(latestOnly)),
                FilterLimits.NONE);
        gateway = new TestGateway(fakes, TestSettings.defaults());
    }

    private static List<String> rules(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split(", "));
    }

    private void subscribeAndLeave(int qos, String filter) {
        TestClient client = connect();
        client.subscribe(filter, qos);
        client.drop();
    }

    private TestClient connect() {
        TestClient client = gateway.open();
        client.send(Bytes.connect("MQTT", 4, 0, 0, Bytes.text("c")));
        return client;
    }

    /** Their payloads are their numbers. */
    private void store(String topic, int count) {
        for (int i = 0; i < count; i++) {
            fakes.store.append(message(topic, i, 1));
        }
        gateway.run();
    }

    private static Message message(String topic, int number, int qos) {
        return new Message(new TopicName(topic), Payload.ofUtf8("" + number), Qos.of(qos), false, null);
    }

    private static List<String> numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(Integer::toString).toList();
    }

    private InMemoryQueue queue(String filter) {
        return fakes.store.queue(fakes.store.queueOf(new TopicFilter(filter)));
    }
}
