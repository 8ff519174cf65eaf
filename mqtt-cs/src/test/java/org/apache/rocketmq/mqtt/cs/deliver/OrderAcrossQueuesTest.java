// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import static org.apache.rocketmq.mqtt.cs.Bytes.pubAck;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.UnreadMessages.Content;
import org.apache.rocketmq.mqtt.common.port.InMemoryQueue;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A session with several filters gets the messages of each publisher in order, and each of them once. */
final class OrderAcrossQueuesTest {

    private static final int WINDOW = 4;
    private static final List<String> FILTERS = List.of("a", "b", "c/#", "c/1");
    private static final List<String> TOPICS = List.of("a", "b", "c/1", "c/2");
    private static final Pattern PUBLISH = Pattern.compile("PUBLISH q(\\d)(?: id=(\\d+))?( dup)? \\S+ (\\d+)");

    private final FakePorts fakes = new FakePorts(1, 8);
    private final TestGateway gateway =
            new TestGateway(fakes, TestSettings.defaults().with(s -> {
                s.maxInflight = WINDOW;
                s.retryAfter = Duration.ofDays(1);
            }));
    private TestClient client = connect();

    @AfterEach
    void close() {
        gateway.close();
    }

    private TestClient connect() {
        TestClient connected = gateway.open();
        connected.send(Bytes.connect("MQTT", 4, 0, 0, text("c")));
        return connected;
    }

    private static Message message(String topic, Object payload, int qos) {
        return new Message(new TopicName(topic), Payload.ofUtf8(payload.toString()), Qos.of(qos), false, null);
    }

    private InMemoryQueue queue(String filter) {
        return fakes.store.queue(fakes.store.queueOf(new TopicFilter(filter)));
    }

    private long logEnd() {
        return fakes.store.recentPoint().at("broker-0");
    }

    private void read(String filter, int most) {
        queue(filter).read(most);
        fakes.store.notifyListeners(queue(filter));
        gateway.run();
    }

    /** Stores a message that the gateway knows of, but must read. */
    private void announce(String topic, String payload) {
        long position = logEnd();
        fakes.store.setReadsAtOnce(false);
        fakes.store.append(message(topic, payload, 0));
        queue(topic).announce(position, null);
    }

    @Test
    void mergesTheBacklogsOfSeveralFilters_MQTT_4_6_0_5() {
        client.subscribe("a", 1);
        client.subscribe("b", 1);
        client.drop();
        List<String> sent = IntStream.range(0, 50).mapToObj(Integer::toString).toList();
        sent.forEach(number -> gateway.store(number.hashCode() % 3 == 0 ? "a" : "b", number, 1));
        client = connect();
        List<String> received = new ArrayList<>(client.payloads());
        for (int id = 1; id <= sent.size(); id++) {
            client.send(pubAck(id));
            received.addAll(client.payloads());
        }
        assertThat(received).isEqualTo(sent);
    }

    @Test
    void sendsWhatHasWaitedBeforeTheFirstAnswer() {
        client.subscribe("a", 1);
        client.drop();
        long position = logEnd();
        fakes.store.setReadsAtOnce(false);
        gateway.store("a", "command", 1);
        queue("a").announce(position, null);
        client = connect();
        client.ignore();

        client.send(Bytes.publish("b", "value", 1, 7), Bytes.pingReq());
        assertThat(client.received()).isEmpty();
        gateway.pass(Duration.ofSeconds(5));
        assertThat(client.received()).containsExactly("PINGRESP");
        read("a", 1);

        assertThat(client.received()).containsExactly("PUBLISH q1 id=1 a command", "PUBACK 7");
    }

    @Test
    void sendsAFullWindowAgainBeforeTheFirstSubAck() {
        client.subscribe("a", 1);
        for (int i = 0; i < WINDOW; i++) {
            gateway.store("a", "command", 1);
        }
        assertThat(client.received()).hasSize(WINDOW);
        client.drop();
        fakes.reads.shut();
        client = connect();
        client.ignore();

        client.send(Bytes.subscribe(2, "a", 1));
        assertThat(client.received()).isEmpty();
        fakes.reads.open();
        gateway.run();

        List<String> packets = client.received();
        assertThat(packets.subList(0, WINDOW)).allMatch(each -> each.contains(" dup"));
        assertThat(packets.get(WINDOW)).startsWith("SUBACK");
    }

    @Test
    void waitsForAnEarlierMessageThatIsNotReadYet() {
        client.subscribe("a", 0);
        client.subscribe("b", 0);
        announce("a", "first");
        announce("b", "second");
        read("b", 1);
        assertThat(client.payloads()).isEmpty();
        read("a", 1);
        assertThat(client.payloads()).containsExactly("first", "second");
    }

    @Test
    void doesNotLookAtIdleQueuesAndStillWaitsForThem() {
        List<String> topics = IntStream.range(0, 20).mapToObj(i -> "t/" + i).toList();
        topics.forEach(topic -> client.subscribe(topic, 1));
        topics.forEach(topic -> gateway.store(topic, "creates", 0));
        gateway.store("t/0", "creates", 0);
        client.ignore();
        int looks = queue("t/7").looks();
        IntStream.range(0, 30).forEach(i -> gateway.store("t/" + i % 3, "busy", 0));
        assertThat(client.payloads()).hasSize(30);
        assertThat(queue("t/7").looks()).isEqualTo(looks);

        announce("t/7", "first");
        announce("t/0", "second");
        read("t/0", 1);
        assertThat(client.payloads()).isEmpty();
        read("t/7", 1);
        assertThat(client.payloads()).containsExactly("first", "second");
    }

    @Test
    void looksAtFewQueuesForEachMessageOfABacklog() {
        List<String> topics = IntStream.range(0, 64).mapToObj(i -> "t/" + i).toList();
        topics.forEach(topic -> client.subscribe(topic, 1));
        client.drop();
        List<String> sent = IntStream.range(0, 640).mapToObj(Integer::toString).toList();
        sent.forEach(number -> gateway.store(topics.get(Integer.parseInt(number) % 64), number, 1));
        client = connect();
        List<String> received = new ArrayList<>(client.payloads());
        for (int id = 1; id <= sent.size(); id++) {
            client.send(pubAck(id));
            received.addAll(client.payloads());
        }
        assertThat(received).isEqualTo(sent);
        assertThat(topics.stream().mapToInt(topic -> queue(topic).looks()).sum())
                .isLessThan(sent.size() * topics.size() / 2);
    }

    @Test
    void keepsTheOrderOfMessagesAndPacketsHoweverSlowTheBrokerIs() {
        client.subscribe("a", 0);
        client.subscribe("b", 0);
        announce("a", "first");
        announce("b", "second");
        read("b", 1);
        client.send(Bytes.unsubscribe(2, "a"));
        for (int i = 0; i < 3; i++) {
            gateway.pass(BrokerMerge.LONGEST_WAIT);
        }
        assertThat(client.received()).isEmpty();
        read("a", 1);
        assertThat(client.received()).containsExactly("PUBLISH q0 a first", "PUBLISH q0 b second", "UNSUBACK 2");
    }

    @Test
    void stopsWaitingForAQueueThatCannotBeRead() {
        fakes.brokersHaveFailed = true;
        client.subscribe("a", 0);
        client.subscribe("b", 0);
        announce("a", "first");
        announce("b", "second");
        read("b", 1);
        gateway.pass(BrokerMerge.LONGEST_WAIT);
        assertThat(client.payloads()).containsExactly("second");
        assertThat(gateway.count("mqtt_order_given_up")).isEqualTo(1);
        read("a", 1);
        assertThat(client.payloads()).containsExactly("first");
    }

    @Test
    void waitsAgainForAQueueThatHasRecovered() {
        fakes.brokersHaveFailed = true;
        client.subscribe("a", 0);
        client.subscribe("b", 0);
        client.drop();
        fakes.routeAdds.shut();
        client = connect();
        gateway.store("b", "early", 0);
        gateway.store("b", "later", 0);
        gateway.pass(BrokerMerge.LONGEST_WAIT);
        gateway.pass(BrokerMerge.LONGEST_WAIT);
        assertThat(client.payloads()).containsExactly("early", "later");
        fakes.routeAdds.open();
        gateway.run();
        announce("a", "first");
        announce("b", "second");
        read("b", 1);
        assertThat(client.payloads()).isEmpty();
        read("a", 1);
        assertThat(client.payloads()).containsExactly("first", "second");
    }

    @Test
    void stopsWaitingForAQueueWhenItsSubscriptionEnds() {
        fakes.brokersHaveFailed = true;
        client.subscribe("a", 0);
        client.subscribe("b", 0);
        announce("a", "first");
        announce("b", "second");
        read("b", 1);
        client.send(Bytes.unsubscribe(2, "a"));
        gateway.pass(KnownMessagesWait.CHECK_INTERVAL);
        assertThat(client.payloads()).containsExactly("second");
    }

    @Test
    void aSubscriptionThatEndsBeforeItsRetainedMessagesAreSentHoldsNoOtherBack() {
        TestClient publisher = gateway.connect("publisher");
        for (int id = 1; id <= 2 * WINDOW; id++) {
            publisher.send(Bytes.frame(0x33, text("c/" + id), Bytes.number(id), Bytes.utf8("retained")));
        }
        client.subscribe("a", 1);
        client.send(Bytes.subscribe(1, "c/#", 1));
        gateway.store("c/1", "waits", 1);
        client.send(Bytes.unsubscribe(2, "c/#"));
        gateway.pass(KnownMessagesWait.CHECK_INTERVAL);
        assertThat(client.received()).last().isEqualTo("UNSUBACK 2");
        for (int id = 1; id <= WINDOW; id++) {
            client.send(Bytes.frame(0x40, Bytes.number(id)));
        }

        gateway.store("a", "later", 1);

        assertThat(client.payloads()).containsExactly("later");
    }

    @Test
    void keepsTheOrderOfTheOtherQueuesWhenItGivesUpOne() {
        fakes.brokersHaveFailed = true;
        List.of("a", "b", "c/1").forEach(filter -> client.subscribe(filter, 0));
        announce("a", "unreadable");
        fakes.store.setReadsAtOnce(true);
        List<String> numbers =
                IntStream.range(0, 60).mapToObj(Integer::toString).toList();
        numbers.forEach(number -> gateway.store(Integer.parseInt(number) % 2 == 0 ? "b" : "c/1", number, 0));
        assertThat(client.payloads()).isEmpty();

        gateway.pass(BrokerMerge.LONGEST_WAIT);

        assertThat(client.payloads()).isEqualTo(numbers);
    }

    @Test
    void sendsQos0WhileAnotherFilterWaitsForTheWindow() {
        client.subscribe("a", 1);
        client.subscribe("b", 1);
        IntStream.range(0, 50).forEach(number -> gateway.store("a", "waits", 1));
        assertThat(client.payloads()).hasSize(WINDOW);
        gateway.store("b", "urgent", 0);
        assertThat(client.payloads()).containsExactly("urgent");
    }

    @Test
    void keepsTheOrderOfQos0BehindAnOverlapThatWaitsForTheWindow() {
        client.subscribe("c/#", 0);
        client.subscribe("c/1", 1);
        client.subscribe("a", 0);
        IntStream.range(0, WINDOW + 1).forEach(number -> gateway.store("c/1", "waits", 1));
        assertThat(client.payloads()).hasSize(WINDOW);

        gateway.store("c/2", "first", 1);
        gateway.store("a", "second", 1);
        client.send(pubAck(1));

        assertThat(client.payloads()).containsExactly("waits", "first", "second");
    }

    @Test
    void sendsOneCopyWithTheHighestQosForOverlappingFilters_MQTT_3_3_5_1() {
        client.subscribe("c/#", 0);
        client.subscribe("c/1", 1);
        gateway.store("c/1", "both", 1);
        gateway.store("c/2", "one", 1);
        assertThat(client.received()).containsExactly("PUBLISH q1 id=1 c/1 both", "PUBLISH q0 c/2 one");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewFilterRepeatsNothingOfAnEarlierConnectionWhileTheBrokerIsAway(boolean isAcknowledged) {
        gateway.connect("other").subscribe("c/1", 0);
        client.subscribe("c/#", 1);
        gateway.store("c/1", "old", 1);
        if (isAcknowledged) {
            client.send(pubAck(1));
        }
        client.drop();
        fakes.brokersHaveFailed = true;
        fakes.knowsLogEnds = false;
        client = connect();
        client.ignore();

        client.send(Bytes.subscribe(1, "c/1", 1));
        gateway.store("c/1", "new", 1);

        assertThat(client.received())
                .containsExactly("SUBACK 1 [1]", "PUBLISH q1 id=" + (isAcknowledged ? 1 : 2) + " c/1 new");
    }

    @Test
    void anUnfinishedSubscriptionRepeatsNothingWhileTheBrokerIsAway() {
        gateway.connect("other").subscribe("c/1", 0);
        client.subscribe("c/#", 1);
        fakes.known = fakes.store.recentPoint();
        gateway.store("c/1", "old", 1);
        client.send(pubAck(1));
        client.drop();
        fakes.brokersHaveFailed = true;
        client = connect();
        fakes.starts.shut();
        client.send(Bytes.subscribe(1, "c/1", 1));
        fakes.endsAreUnknown = true;
        client.drop();
        gateway.pass(Duration.ofSeconds(1));
        fakes.starts.open();
        fakes.endsAreUnknown = false;

        client = connect();
        gateway.store("c/1", "new", 1);

        assertThat(client.received()).containsExactly("CONNACK 0 present", "PUBLISH q1 id=1 c/1 new");
    }

    /** Returns the log position of the message. */
    private long makeRoomForAMessageThatOneFilterMustFetch(List<String> both, String behind) {
        both.forEach(filter -> client.subscribe(filter, 2));
        IntStream.range(0, WINDOW).forEach(number -> gateway.store("c/1", "fills", 1));
        long position = logEnd();
        gateway.store("c/1", "once", 2);
        client.ignore();
        queue(behind).forgetRead();
        queue(behind).failNext(1);
        client.send(pubAck(1));
        return position;
    }

    @Test
    void aMessageOfQos2DoesNotWaitForAnOverlappingFilter() {
        long position = makeRoomForAMessageThatOneFilterMustFetch(List.of("c/#", "c/1"), "c/#");

        assertThat(client.payloads()).containsExactly("once");
        assertThat(fakes.metadata.state(new ClientId("c")).sentAhead())
                .containsEntry(fakes.store.queueOf(new TopicFilter("c/#")), Map.of("broker-0", List.of(position)));
    }

    @Test
    void storesThatAnUnreadableOverlappingFilterHasPassedAMessageOfQos2() {
        fakes.brokersHaveFailed = true;
        client.subscribe("c/#", 2);
        client.subscribe("c/1", 2);
        long position = logEnd();
        fakes.store.setReadsAtOnce(false);
        fakes.store.append(message("c/1", "once", 2));
        queue("c/1").announce(position, null);
        read("c/#", 1);

        gateway.pass(BrokerMerge.LONGEST_WAIT);

        assertThat(client.payloads()).containsExactly("once");
        assertThat(fakes.metadata.state(new ClientId("c")).sentAhead())
                .containsEntry(fakes.store.queueOf(new TopicFilter("c/1")), Map.of("broker-0", List.of(position)));
    }

    @Test
    void continuesInTheMiddleOfABurstAfterAReconnect() {
        client.subscribe("c/#", 1);
        fakes.store.appendTogether(
                IntStream.range(0, 6).mapToObj(i -> message("c/" + i, i, 1)).toList());
        gateway.run();
        assertThat(gateway.describe("c").connection().behind()).isEqualTo(2);
        client.send(pubAck(1));
        client.drop();
        client = connect();
        client.send(pubAck(2));
        assertThat(client.received())
                .containsExactly(
                        "CONNACK 0 present",
                        "PUBLISH q1 id=2 dup c/1 1",
                        "PUBLISH q1 id=3 dup c/2 2",
                        "PUBLISH q1 id=4 dup c/3 3",
                        "PUBLISH q1 id=5 dup c/4 4",
                        "PUBLISH q1 id=6 c/5 5");
    }

    /** Publishers store single messages and bursts, which are announced and read in any order that a gateway allows. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void keepsTheOrderOfEachPublisherAndQos_MQTT_4_6_0_5(long seed) {
        FILTERS.forEach(filter -> client.subscribe(filter, 1));
        TOPICS.forEach(topic -> gateway.store(topic, "creates", 0));
        client.ignore();
        fakes.store.setReadsAtOnce(false);
        Simulation simulation = new Simulation(new Random(seed), seed % 2 == 0);
        for (int i = 0; i < 5_000; i++) {
            simulation.step();
        }
        simulation.finish();
        assertThat(gateway.count("mqtt_deliver_from_memory")).isPositive();
        assertThat(gateway.count("mqtt_order_given_up")).isZero();
    }

    private final class Simulation {

        private final Random random;
        private final boolean reconnects;
        /** For each publisher, the announcement that must precede its next message. */
        private final Map<Integer, Runnable> unannounced = new HashMap<>();
        /** The publisher and QoS of each message, by its number. */
        private final List<String> streams = new ArrayList<>();

        private final Map<String, Integer> latest = new HashMap<>();
        private final Set<Integer> received = new HashSet<>();
        private final Map<Integer, Integer> unacknowledged = new LinkedHashMap<>();

        Simulation(Random random, boolean reconnects) {
            this.random = random;
            this.reconnects = reconnects;
        }

        void step() {
            int kind = random.nextInt(100);
            String filter = FILTERS.get(random.nextInt(FILTERS.size()));
            if (kind < 20) {
                publish(random.nextInt(3), kind == 0 ? 6 : 1);
            } else if (kind < 45) {
                announceLast(random.nextInt(3));
            } else if (kind < 60) {
                read(filter, 1 + random.nextInt(6));
            } else if (kind < 92) {
                acknowledge();
            } else if (kind < 95) {
                client.setWritable(random.nextInt(3) > 0);
            } else if (kind < 99) {
                queue(filter).forgetRead();
            } else if (reconnects) {
                client.drop();
                client = connect();
            }
            receive();
        }

        private void publish(int publisher, int count) {
            announceLast(publisher);
            List<Message> messages = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                int qos = reconnects || random.nextBoolean() ? 1 : 0; // QoS 0 is not kept between connections
                messages.add(message(TOPICS.get(random.nextInt(TOPICS.size())), streams.size(), qos));
                streams.add(publisher + " " + qos);
            }
            long position = logEnd() + count - 1;
            Content content = count == 1 && random.nextInt(10) > 0 ? new Content(messages.get(0), 0) : null;
            List<String> filters = FILTERS.stream()
                    .filter(each -> messages.stream().anyMatch(one -> new TopicFilter(each).matches(one.topic())))
                    .toList();
            unannounced.put(
                    publisher,
                    () -> filters.forEach(each -> {
                        queue(each).announce(position, content);
                        fakes.store.notifyListeners(queue(each));
                    }));
            if (count == 1) {
                fakes.store.append(messages.get(0));
            } else {
                fakes.store.appendTogether(messages);
                announceLast(publisher); // a reader that finds a burst announces it to the other queues
            }
        }

        private void announceLast(int publisher) {
            Runnable announcement = unannounced.remove(publisher);
            if (announcement != null) {
                announcement.run();
                gateway.run();
            }
        }

        private void acknowledge() {
            unacknowledged.keySet().stream().findFirst().ifPresent(id -> {
                unacknowledged.remove(id);
                client.send(pubAck(id));
            });
        }

        private void receive() {
            for (String packet : client.received()) {
                Matcher publish = PUBLISH.matcher(packet);
                if (!publish.matches()) {
                    continue;
                }
                int number = Integer.parseInt(publish.group(4));
                Integer before =
                        publish.group(2) == null ? null : unacknowledged.put(Integer.valueOf(publish.group(2)), number);
                if (publish.group(3) != null) {
                    assertThat(before)
                            .as("the unacknowledged message of %s", packet)
                            .isEqualTo(number);
                } else {
                    assertThat(received.add(number)).as("%s is new", packet).isTrue();
                    assertThat(latest.getOrDefault(streams.get(number), -1))
                            .as("before %s", packet)
                            .isLessThan(number);
                    latest.put(streams.get(number), number);
                }
            }
        }

        void finish() {
            client.setWritable(true);
            List.copyOf(unannounced.keySet()).forEach(this::announceLast);
            FILTERS.forEach(filter -> read(filter, Integer.MAX_VALUE));
            for (receive(); !unacknowledged.isEmpty(); receive()) {
                acknowledge();
            }
            assertThat(received).hasSameSizeAs(streams);
        }
    }
}
