// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.store.FirstWillAttempt;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.PublishHistory;
import org.apache.rocketmq.mqtt.common.port.SharedQueue;
import org.apache.rocketmq.mqtt.common.port.StoredQueues;
import org.apache.rocketmq.mqtt.ds.TestGateways.Gateway;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The messages of one publisher to many topics keep their order in the light queues of a real broker. */
@Tag("any-index")
final class PublisherOrderTest {

    private static final TestGateways GATEWAYS = new TestGateways();
    private static Gateway a;
    private static Gateway b;

    private final String parent = "t" + UUID.randomUUID().toString().replace("-", "");
    private final ClientId publisher = new ClientId(parent);
    private long referencesBefore;

    @BeforeAll
    static void start() {
        a = GATEWAYS.start("a");
        b = GATEWAYS.start("b");
    }

    @BeforeEach
    void count() {
        referencesBefore = a.meters.count("mqtt_store_references");
    }

    @AfterAll
    static void stop() {
        GATEWAYS.close();
    }

    private static <T> T done(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(30, SECONDS);
    }

    private static List<String> numbers(int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).toList();
    }

    private Message message(int number, Qos qos) {
        return new Message(
                new TopicName(parent + "/" + number % 10),
                Payload.ofUtf8(Integer.toString(number)),
                qos,
                false,
                publisher);
    }

    private CompletionStage<Void> publish(int number) {
        return a.server.store().append(message(number, Qos.AT_LEAST_ONCE));
    }

    private CompletionStage<Void> publishOnce(int number, boolean again, BooleanSupplier permit) {
        return a.server.store().appendOnce(message(number, Qos.EXACTLY_ONCE), parent + number, again, permit);
    }

    /** Publishes message 0, and further ones before it is sent, so that they wait together. */
    private List<CompletionStage<Void>> burst(Supplier<List<CompletionStage<Void>>> others) throws Exception {
        AtomicReference<List<CompletionStage<Void>>> results = new AtomicReference<>();
        done(publishOnce(0, false, () -> {
            if (results.get() == null) {
                results.set(others.get());
            }
            return true;
        }));
        return Objects.requireNonNull(results.get());
    }

    private void publishAll(int count) throws Exception {
        done(Stages.all(
                burst(() -> IntStream.range(1, count).mapToObj(this::publish).toList())));
    }

    private long references() {
        return a.meters.count("mqtt_store_references") - referencesBefore;
    }

    private static void awaitPayloads(Subscriber subscriber, List<String> expected) {
        await().atMost(20, SECONDS)
                .untilAsserted(() -> assertThat(subscriber.payloads()).isEqualTo(expected));
    }

    @Test
    void keepsTheOrderAcrossTopicsAtEveryGateway_MQTT_4_6_0_5() throws Exception {
        try (Subscriber here = a.subscribe(parent + "/#");
                Subscriber there = b.subscribe(parent + "/+");
                Subscriber ofOneTopic = b.subscribe(parent + "/3")) {
            publishAll(200);
            awaitPayloads(here, numbers(200));
            awaitPayloads(there, numbers(200));
            awaitPayloads(
                    ofOneTopic,
                    numbers(200).stream().filter(number -> number.endsWith("3")).toList());
            assertThat(references()).isEqualTo(4);
            assertThat(there.stored().stream().map(StoredMessage::commitLogOffset))
                    .isSorted()
                    .doesNotHaveDuplicates();
            assertThat(there.stored()).usingRecursiveComparison().isEqualTo(here.stored());
        }
    }

    @Test
    void storesTheMessagesOfOneTopicInBurstsIfTheBrokerMayChangeTheirOrder_MQTT_4_6_0_5() throws Exception {
        try (TestGateways alone = new TestGateways()) {
            Gateway gateway = alone.start("c");
            gateway.server.eventStores().cluster().brokers().forEach(Broker::changedOrder);
            try (Subscriber subscriber = gateway.subscribe(parent + "/0")) {
                done(gateway.server.store().append(message(1, Qos.AT_LEAST_ONCE))); // creates the RocketMQ topic
                List<CompletionStage<Void>> waiting = new ArrayList<>();
                AtomicBoolean isFirst = new AtomicBoolean(true);
                done(gateway.server.store().appendOnce(message(0, Qos.EXACTLY_ONCE), parent, false, () -> {
                    for (int i = 1; i <= 128 && isFirst.get(); i++) {
                        waiting.add(gateway.server.store().append(message(10 * i, Qos.AT_LEAST_ONCE)));
                    }
                    isFirst.set(false);
                    return true;
                }));
                done(Stages.all(waiting));

                awaitPayloads(
                        subscriber,
                        IntStream.rangeClosed(0, 128)
                                .mapToObj(i -> Integer.toString(10 * i))
                                .toList());
                assertThat(gateway.meters.count("mqtt_store_references")).isEqualTo(2);
            }
        }
    }

    @Test
    void dropsAMessageOfQos0ThatTheNextConnectionOvertakesWhileItWaits() throws Exception {
        AtomicBoolean isOvertaken = new AtomicBoolean();
        PublishHistory history = new PublishHistory(isOvertaken::get);
        try (Subscriber all = a.subscribe(parent + "/#")) {
            List<CompletionStage<Void>> waiting = burst(() -> {
                CompletionStage<Void> late = a.server.store().append(message(1, Qos.AT_MOST_ONCE), history);
                isOvertaken.set(true);
                return List.of(late);
            });

            assertThatThrownBy(() -> done(waiting.get(0))).hasMessageContaining("another gateway may store");
            done(publish(2));
            awaitPayloads(all, List.of("0", "2"));
        }
    }

    @Test
    void offersTheMessagesOfABurstFromMemoryAtEveryGateway() throws Exception {
        PublishHistory history = new PublishHistory();
        try (Subscriber ofFirst = a.subscribe(parent + "/0");
                Subscriber here = a.subscribe(parent + "/3");
                Subscriber there = b.subscribe(parent + "/4")) {
            // The first messages to a topic are read from the broker, and so are those that a pull finds first.
            await().atMost(20, SECONDS).until(() -> {
                done(Stages.all(burst(() -> IntStream.range(1, 10)
                        .mapToObj(i -> a.server.store().append(message(i, Qos.AT_LEAST_ONCE), history))
                        .toList())));
                return !here.early().isEmpty() && !there.early().isEmpty();
            });

            assertThat(here.early()).containsOnly("3");
            assertThat(there.early()).containsOnly("4");
            awaitPayloads(there, Collections.nCopies((int) references(), "4"));
            awaitPayloads(ofFirst, Collections.nCopies((int) references(), "0"));
        }
    }

    @Test
    void takesEntriesFromMemoryAsAReaderOfTheBrokerFindsThem() throws Exception {
        PublishHistory history = new PublishHistory();
        TopicFilter filter = new TopicFilter(parent + "/3");
        long before = b.meters.count("mqtt_pull_confirmed");
        AtomicInteger rounds = new AtomicInteger();
        try (Subscriber ofFirst = a.subscribe(parent + "/0");
                Subscriber ofNext = a.subscribe(parent + "/4");
                Subscriber there = b.subscribe(filter.value())) {
            await().atMost(20, SECONDS).pollInterval(Duration.ofMillis(10)).until(() -> {
                rounds.incrementAndGet();
                done(a.server.store().append(message(3, Qos.AT_LEAST_ONCE), history));
                done(Stages.all(burst(() -> IntStream.of(4, 13, 14, 23, 24)
                        .mapToObj(i -> a.server.store().append(message(i, Qos.AT_LEAST_ONCE), history))
                        .toList())));
                return b.meters.count("mqtt_pull_confirmed") >= before + 4;
            });
            List<String> expected = Collections.nCopies(rounds.get(), List.of("3", "13", "23")).stream()
                    .flatMap(List::stream)
                    .toList();
            awaitPayloads(there, expected);
            awaitPayloads(ofFirst, Collections.nCopies(rounds.get(), "0"));
            await().atMost(20, SECONDS).until(() -> ofNext.payloads().size() == expected.size());

            try (Subscriber resumed = Subscriber.resuming(filter, StartPoint.EARLIEST, a.server)) {
                awaitPayloads(resumed, expected);
                assertThat(there.stored())
                        .usingRecursiveFieldByFieldElementComparatorIgnoringFields("storedAtMillis")
                        .isEqualTo(resumed.stored());
            }
        }
    }

    @Test
    void givesEachReturningSubscriberItsPartOfTheBursts() throws Exception {
        try (Subscriber all = a.subscribe(parent + "/#");
                Subscriber three = a.subscribe(parent + "/3");
                Subscriber four = a.subscribe(parent + "/4")) {
            publishAll(400);
            awaitPayloads(all, numbers(400));
            awaitPayloads(three, endingWith("3"));
            awaitPayloads(four, endingWith("4"));
        }

        for (String level : List.of("3", "4")) { // at the other gateway, which lacks the bursts in memory
            TopicFilter filter = new TopicFilter(parent + "/" + level);
            try (Subscriber resumed = Subscriber.resuming(filter, StartPoint.EARLIEST, b.server)) {
                awaitPayloads(resumed, endingWith(level));
            }
        }
    }

    @Test
    void subscribersThatReturnTogetherShareTheReferencesOfALongBacklog() throws Exception {
        List<TopicFilter> filters = numbers(10).stream()
                .map(level -> new TopicFilter(parent + "/" + level))
                .toList();
        for (TopicFilter filter : filters) {
            a.subscribe(filter.value()).close(); // the route stays
        }
        publishAll(3_200);
        long before = b.meters.count("mqtt_pull_shared");

        List<Subscriber> resumed = filters.stream()
                .map(filter -> Subscriber.resuming(filter, StartPoint.EARLIEST, b.server))
                .toList();
        try {
            numbers(10).forEach(level -> awaitPayloads(resumed.get(Integer.parseInt(level)), endingWith(level, 3_200)));
        } finally {
            resumed.forEach(Subscriber::close);
        }
        assertThat(b.meters.count("mqtt_pull_shared")).isGreaterThan(before);
    }

    private static List<String> endingWith(String digit) {
        return endingWith(digit, 400);
    }

    private static List<String> endingWith(String digit, int count) {
        return numbers(count).stream().filter(number -> number.endsWith(digit)).toList();
    }

    @Test
    void continuesAndReadsAgainInTheMiddleOfABurst() throws Exception {
        TopicFilter filter = new TopicFilter(parent + "/#");
        QueueName queue = b.server.queues().queueOf(filter);
        StoredMessage fifth;
        String broker;
        try (Subscriber first = a.subscribe(filter.value())) {
            publishAll(10);
            awaitPayloads(first, numbers(10));
            fifth = first.stored().get(5);
            broker = first.arrived().get(5).broker();
        }
        StartPoint position = StartPoint.EARLIEST.with(broker, fifth.commitLogOffset() + 1);
        try (Subscriber resumed = Subscriber.resuming(filter, position, b.server)) {
            awaitPayloads(resumed, List.of("6", "7", "8", "9"));
        }
        assertThat(done(b.server
                        .queues()
                        .read(new Delivery.Queued(queue, broker, fifth.offset(), fifth.commitLogOffset()))))
                .hasValueSatisfying(
                        again -> assertThat(again.message().payload().utf8()).isEqualTo("5"));
        assertThat(done(b.server.inspector().waiting(queue, position)).messages())
                .isEqualTo(4);
        assertThat(done(b.server.inspector().count(queue, broker, 0, position.at(broker))))
                .isEqualTo(6);
    }

    @Test
    void readsOnlySomeLargeBurstsAtOnce() throws Exception {
        TopicFilter filter = new TopicFilter(parent + "/#");
        done(a.routes.add(filter));
        StartPoint from = done(a.server.queues().startPoint(filter));
        done(Stages.all(burst(() -> IntStream.range(1, 31)
                .mapToObj(i -> a.server
                        .store()
                        .append(new Message(
                                new TopicName(parent + "/" + i),
                                Payload.of(new byte[70_000]),
                                Qos.AT_LEAST_ONCE,
                                false,
                                publisher)))
                .toList())));
        assertThat(references()).isEqualTo(10);
        CompletableFuture<SharedQueue> queue = new CompletableFuture<>();
        LightQueues.Interest interest = b.server
                .queues()
                .resume(b.server.queues().queueOf(filter), from, Map.of(), queue::complete, Runnable::run);
        try (interest) {
            await().atMost(20, SECONDS).until(() -> done(queue).window().end() == 11);
            assertThat(done(done(queue).fetch(1, 32)).messages()).hasSize(2);
        }
    }

    @Test
    void countsABacklogOfSingleMessagesAndBursts() throws Exception {
        QueueName queue = b.server.queues().queueOf(new TopicFilter(parent + "/#"));
        try (Subscriber subscriber = a.subscribe(parent + "/#")) {
            for (int i = 0; i < 40; i++) {
                done(publish(i));
            }
            publishAll(300);
            await().atMost(20, SECONDS).until(() -> subscriber.payloads().size() == 340);
            assertThat(done(b.server.inspector().waiting(queue, StartPoint.EARLIEST))
                            .messages())
                    .isEqualTo(340);
        }
    }

    @Test
    void showsTheMessagesOfABurstToOperators() throws Exception {
        QueueName queue = b.server.queues().queueOf(new TopicFilter(parent + "/#"));
        try (Subscriber subscriber = a.subscribe(parent + "/#")) {
            publishAll(10);
            awaitPayloads(subscriber, numbers(10));
            List<StoredQueues.Entry> latest = done(b.server.inspector().latest(queue, 3));
            assertThat(latest)
                    .extracting(entry -> entry.message().payload().utf8())
                    .containsExactlyInAnyOrder("9", "8", "7");
            StoredQueues.Entry entry = latest.get(0);
            await().atMost(20, SECONDS)
                    .untilAsserted(() -> assertThat(done(b.server.archive().find(entry.id())))
                            .hasValueSatisfying(found -> {
                                assertThat(found.queues()).containsExactly(queue);
                                assertThat(found.position()).isEqualTo(entry.position());
                            }));
        }
    }

    @Test
    void deliversEachMessageOnceIfTheConnectionEndsBetweenTheStepsOfABurst_MQTT_4_3_3_2() throws Exception {
        try (Subscriber subscriber = b.subscribe(parent + "/#")) {
            AtomicBoolean isConnected = new AtomicBoolean(true);
            List<CompletionStage<Void>> results = burst(() ->
                    List.of(publish(1), publishOnce(2, false, isConnected::get), publishOnce(3, false, () -> {
                        isConnected.set(false); // message 2 is on its way, the reference is not
                        return true;
                    })));
            done(results.get(0));
            assertThat(results.get(1)).failsWithin(20, SECONDS);
            done(results.get(2).exceptionally(fault -> null));
            assertThat(references()).isZero();
            Supplier<CompletionStage<Void>> again =
                    () -> Stages.all(List.of(publishOnce(2, true, () -> true), publishOnce(3, true, () -> true)));
            // Until the failed burst has ended, the publisher's messages fail with it, and a client sends them once
            // more.
            await().atMost(20, SECONDS).until(() -> done(again.get().handle((stored, fault) -> fault == null)));
            done(again.get());
            done(publish(4));
            awaitPayloads(subscriber, numbers(5));
        }
    }

    @Test
    void addsNothingForARepeatedMessageOfACompleteBurst_MQTT_4_3_3_2() throws Exception {
        try (Subscriber subscriber = b.subscribe(parent + "/#")) {
            done(Stages.all(burst(() -> IntStream.range(1, 4)
                    .mapToObj(i -> publishOnce(i, false, () -> true))
                    .toList())));
            assertThat(references()).isEqualTo(1);
            done(publishOnce(2, true, () -> true));
            done(publish(4));
            awaitPayloads(subscriber, numbers(5));
        }
    }

    private CompletionStage<Void> publishWill(int number, boolean again, BooleanSupplier isLeaseSure) {
        Message will = new Message(
                new TopicName(parent + "/" + number),
                Payload.ofUtf8(Integer.toString(number)),
                number % 2 == 0 ? Qos.AT_MOST_ONCE : Qos.AT_LEAST_ONCE,
                false,
                new ClientId(parent + number));
        String key = parent + number;
        return a.server
                .store()
                .appendOnce(will, key, again, again ? () -> true : new FirstWillAttempt(key, 0, isLeaseSure));
    }

    /** Publishes will 0 of a dead gateway, and further ones before it is sent, so that they wait together. */
    private List<CompletionStage<Void>> willsBehindFirst(Supplier<List<CompletionStage<Void>>> others)
            throws Exception {
        AtomicReference<List<CompletionStage<Void>>> results = new AtomicReference<>();
        done(publishWill(0, false, () -> {
            if (results.get() == null) {
                results.set(others.get());
            }
            return true;
        }));
        return Objects.requireNonNull(results.get());
    }

    private static void awaitInAnyOrder(Subscriber subscriber, List<String> expected) {
        await().atMost(20, SECONDS)
                .untilAsserted(() -> assertThat(subscriber.payloads()).containsExactlyInAnyOrderElementsOf(expected));
    }

    @Test
    void storesTheWillsOfADeadGatewayInBurstsAndOnlyOnce() throws Exception {
        try (Subscriber ofAll = b.subscribe(parent + "/#");
                Subscriber ofOne = a.subscribe(parent + "/70")) {
            done(Stages.all(willsBehindFirst(() -> IntStream.range(1, 150)
                    .mapToObj(i -> publishWill(i, false, () -> true))
                    .toList())));
            assertThat(references()).isEqualTo(3);

            done(publishWill(70, true, () -> true)); // as the next gateway, if this one dies now
            done(publish(150));

            awaitInAnyOrder(ofAll, numbers(151));
            awaitPayloads(ofOne, List.of("70"));
        }
    }

    @Test
    void deliversEachWillOnceIfTheLeaseEndsBetweenTheStepsOfABurst() throws Exception {
        try (Subscriber subscriber = b.subscribe(parent + "/#")) {
            AtomicBoolean isLeaseSure = new AtomicBoolean(true);
            List<CompletionStage<Void>> results = willsBehindFirst(() ->
                    List.of(publishWill(1, false, isLeaseSure::get), publishWill(2, false, () -> {
                        isLeaseSure.set(false); // will 1 is on its way, the reference is not
                        return true;
                    })));
            results.forEach(result -> assertThat(result).failsWithin(20, SECONDS));
            assertThat(references()).isZero();

            for (int gateway = 0; gateway < 2; gateway++) {
                done(Stages.all(List.of(publishWill(1, true, () -> true), publishWill(2, true, () -> true))));
            }
            done(publish(3));

            awaitInAnyOrder(subscriber, numbers(4));
        }
    }
}
