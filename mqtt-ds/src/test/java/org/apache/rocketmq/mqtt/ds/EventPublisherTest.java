// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.common.message.MessageClientIDSetter;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.port.OpenConnections;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable.Entry;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Duties;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.Redelivery;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.SingleNode;
import org.apache.rocketmq.mqtt.common.port.StoredQueues;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.ds.TestGateways.Gateway;
import org.apache.rocketmq.mqtt.ds.event.EventPublisher;
import org.apache.rocketmq.mqtt.ds.event.Events;
import org.apache.rocketmq.mqtt.ds.event.FigureSource;
import org.apache.rocketmq.mqtt.ds.event.ReceiptPublisher;
import org.apache.rocketmq.mqtt.ds.internal.Gateways;
import org.apache.rocketmq.mqtt.ds.webhook.Receiver;
import org.apache.rocketmq.mqtt.ds.webhook.WebhookSettings;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.apache.rocketmq.mqtt.embedded.SharedRocketMq;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Events and figures as RocketMQ consumers and MQTT subscribers receive them. */
final class EventPublisherTest {

    private static final long LATER = Long.MAX_VALUE;
    private static final TestGateways GATEWAYS = new TestGateways();
    private static final Gateway ONE = GATEWAYS.start("one");
    private static final Gateway OTHER = GATEWAYS.start("other");
    private static final DefaultMQAdminExt ADMIN = SdkClients.admin();
    private static final EventPublisher.Settings QUIET = new EventPublisher.Settings("", false, Optional.empty());

    private final String topic = "EVENTS_" + UUID.randomUUID();
    private final String client = "client-" + UUID.randomUUID();

    @BeforeAll
    static void connect() throws MQClientException {
        SdkClients.start(ADMIN, SharedRocketMq.get().namesrvAddr());
    }

    @AfterAll
    static void close() {
        SdkClients.inBackground(ADMIN::shutdown);
        GATEWAYS.close();
    }

    private static EventPublisher publisher(
            Gateway gateway, EventPublisher.Settings settings, ToLongFunction<String> metrics) {
        return publisher(gateway, settings, metrics, gateway.member);
    }

    private static EventPublisher publisher(
            Gateway gateway, EventPublisher.Settings settings, ToLongFunction<String> metrics, Duties duties) {
        return new EventPublisher(
                settings,
                gateway.server.eventStores(),
                new NeverLost(),
                gateway.routes,
                new Gateways(gateway.member, gateway.member, duties),
                new FigureSource(
                        metrics, () -> CompletableFuture.completedStage(new FigureSource.Stored(4, 0)), "test"),
                gateway.scheduler,
                gateway.meters);
    }

    /** No gateway dies in these tests. */
    private record NeverLost() implements OpenConnections {
        @Override
        public CompletionStage<Void> add(List<Opened> connections) {
            return CompletableFuture.completedStage(null);
        }

        @Override
        public CompletionStage<Void> remove(List<Long> epochs) {
            return CompletableFuture.completedStage(null);
        }

        @Override
        public CompletionStage<List<Ended>> takeEnded() {
            return CompletableFuture.completedStage(List.of());
        }
    }

    private List<MessageExt> found(String key) throws Exception {
        return ADMIN.queryMessage(topic, key, 32, 0, Long.MAX_VALUE).getMessageList();
    }

    @Test
    void storesEventsUnderTheClientIdInOneQueue() throws Exception {
        try (EventPublisher publisher =
                publisher(ONE, new EventPublisher.Settings(topic, false, Optional.empty()), name -> 0)) {
            publisher.add(Events.connected(client, 1));
            publisher.add(Events.connected("another", 2));
            publisher.add(Events.takenOver(client, 3));
        }
        await().atMost(30, SECONDS)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(found(client)).hasSize(2));
        List<MessageExt> events = found(client).stream()
                .sorted((a, b) -> Long.compare(a.getQueueOffset(), b.getQueueOffset()))
                .toList();
        assertThat(events).extracting(MessageExt::getTags).containsExactly("connected", "disconnected");
        assertThat(events)
                .extracting(event -> MessageClientIDSetter.getNearlyTimeFromID(event.getMsgId())
                        .toInstant()
                        .toEpochMilli())
                .as("where tools of RocketMQ 4.9 begin to search for an id")
                .allMatch(millis -> millis <= events.get(1).getStoreTimestamp());
        assertThat(events).extracting(MessageExt::getMsgId).doesNotHaveDuplicates();
        assertThat(events.stream().map(MessageExt::getQueueId).distinct()).hasSize(1);
        assertThat(JsonParser.parseString(new String(events.get(0).getBody(), StandardCharsets.UTF_8))
                        .getAsJsonObject()
                        .get("client")
                        .getAsString())
                .isEqualTo(client);
    }

    /** The webhook of format 6 would drop an event of another type. */
    @Test
    void theReceiptOfAClientGetsItsOwnTypeOnlyWhenTheUpgradeIsFinished() throws Exception {
        InMemoryCluster nodes = new InMemoryCluster();
        nodes.join("old", EnumSet.range(Feature.REFERENCES, Feature.FORMAT_6));
        ReceiptPublisher receipts = new ReceiptPublisher(
                topic, ONE.server.eventStores(), ONE.routes, nodes.join("one"), ONE.scheduler, ONE.meters);

        publish(receipts, Events.receipt("a.during", new ClientId("lock")));
        nodes.kill("old");
        publish(receipts, Events.receipt("a.after", new ClientId("lock")));
        publish(receipts, Events.receipt("a.service", null));

        assertReceipt("during", "receipt", "\"askedBy\":\"client\",\"askingClient\":\"lock\"");
        assertReceipt("after", "clientReceipt", "\"askedBy\":\"client\",\"askingClient\":\"lock\"");
        assertReceipt("service", "receipt", "\"askedBy\":\"service\"");
    }

    private static void publish(ReceiptPublisher receipts, Entry due) throws Exception {
        receipts.start(List.of(due), () -> true)
                .getFirst()
                .toCompletableFuture()
                .get(30, SECONDS);
    }

    private void assertReceipt(String key, String type, String askedBy) throws Exception {
        await().atMost(30, SECONDS).ignoreExceptions().until(() -> !found(key).isEmpty());
        MessageExt stored = found(key).getFirst();
        assertThat(stored.getTags()).isEqualTo(type);
        assertThat(stored.getBody()).asString(StandardCharsets.UTF_8).contains("\"type\":\"" + type + '"', askedBy);
    }

    @Test
    void findsTheLatestEventsOfAClient() throws Exception {
        String withBlank = client + " x";
        try (EventPublisher publisher =
                publisher(ONE, new EventPublisher.Settings(topic, false, Optional.empty()), name -> 0)) {
            for (int i = 1; i <= 3; i++) {
                publisher.add(Events.connected(withBlank, i));
            }
            publisher.add(Events.connected(client, 4));
            await().atMost(30, SECONDS)
                    .untilAsserted(
                            () -> assertThat(ids(publisher, withBlank, 2)).containsExactly("7-3", "7-2"));
            assertThat(publisher
                            .stored()
                            .find(new ClientId(withBlank), 1_000, 2)
                            .toCompletableFuture()
                            .get(10, SECONDS))
                    .as("before a time long ago")
                    .isEmpty();
        }
    }

    private static List<String> ids(EventPublisher publisher, String client, int most) throws Exception {
        return publisher
                .stored()
                .find(new ClientId(client), LATER, most)
                .toCompletableFuture()
                .get(10, SECONDS)
                .stream()
                .map(event -> JsonParser.parseString(event)
                        .getAsJsonObject()
                        .get("id")
                        .getAsString())
                .toList();
    }

    @Test
    void publishesConnectionsInTheFormatOfEmqx() throws Exception {
        try (EventPublisher publisher = publisher(ONE, QUIET, name -> 0)) {
            assertThat(publisher.areUsed()).as("without subscribers").isFalse();
            Subscriber operator = ONE.subscribe("$SYS/brokers/+/clients/#");
            Subscriber device = ONE.subscribe("$SYS/#");
            assertThat(publisher.areUsed()).isTrue();
            publisher.add(Events.connected("a/b+c", 1));
            publisher.add(Events.takenOver("a/b+c", 2));
            await().atMost(30, SECONDS)
                    .untilAsserted(() -> assertThat(operator.received())
                            .extracting(message -> message.topic().value())
                            .containsExactlyInAnyOrder(
                                    "$SYS/brokers/one/clients/a%2Fb%2Bc/connected",
                                    "$SYS/brokers/one/clients/a%2Fb%2Bc/disconnected"));
            Message connected = operator.received().stream()
                    .filter(message -> message.topic().value().endsWith("/connected"))
                    .findFirst()
                    .orElseThrow();
            assertThat(JsonParser.parseString(connected.payload().utf8())).isEqualTo(JsonParser.parseString("""
                            {"clientid":"a/b+c","username":"user","ipaddress":"192.0.2.1","sockport":1883,"protocol":"mqtt",
                            "proto_name":"MQTT","proto_ver":5,"connected_at":1700000000000,"ts":1700000000000,"epoch":7,"sequence":1,
                            "keepalive":60,"clean_start":true,"expiry_interval":300}"""));
            assertThat(device.received()).as("a wildcard shows no clients").isEmpty();
            operator.close();
            device.close();
            ONE.unsubscribe("$SYS/brokers/+/clients/#");
            ONE.unsubscribe("$SYS/#");
            assertThat(publisher.areUsed()).isFalse();
        }
    }

    @Test
    void publishesOtherEventsToFiltersThatNameThem() throws Exception {
        String prefix = "$SYS/brokers/+/clients/pump/";
        TopicFilter filter = new TopicFilter("a/+");
        List<ClientEvent.Granted> granted = List.of(
                new ClientEvent.Granted(filter, Qos.AT_LEAST_ONCE, SubscriptionOptions.NONE),
                new ClientEvent.Granted(
                        new TopicFilter("b"), Qos.AT_MOST_ONCE, new SubscriptionOptions(true, false, 0)));
        try (EventPublisher publisher = publisher(ONE, QUIET, name -> 0);
                Subscriber all = ONE.subscribe(prefix + "#");
                Subscriber subscribed = ONE.subscribe(prefix + "subscribed");
                Subscriber unsubscribed = ONE.subscribe(prefix + "unsubscribed");
                Subscriber dead = ONE.subscribe(prefix + "dead_letter")) {
            publisher.add(Events.of("pump", 11, new ClientEvent.Subscribed(granted, "ann")));
            publisher.add(Events.of("pump", 12, new ClientEvent.Unsubscribed(List.of(filter), "ann")));
            publisher.add(Events.of("pump", 13, deadLetter("$SYS/brokers/one/clients/pump/dead_letter")));
            publisher.add(Events.of("pump", 14, deadLetter("a/1")));

            awaitEvents(
                    subscribed,
                    "sequence:11,username:ann,topic:'a/+',subopts:{qos:1,nl:0,rap:0}",
                    "sequence:11,username:ann,topic:b,subopts:{qos:0,nl:1,rap:0}");
            awaitEvents(unsubscribed, "sequence:12,username:ann,topic:'a/+'");
            awaitEvents(dead, "sequence:14,topic:'a/1',qos:1,reason:late");
            publisher.add(Events.connected("pump", 15));
            await().atMost(30, SECONDS)
                    .untilAsserted(() -> assertThat(all.received())
                            .extracting(message -> message.topic().value())
                            .containsExactly("$SYS/brokers/one/clients/pump/connected"));
        } finally {
            List.of("#", "subscribed", "unsubscribed", "dead_letter").forEach(each -> ONE.unsubscribe(prefix + each));
        }
    }

    private static ClientEvent.DeadLetter deadLetter(String topic) {
        return new ClientEvent.DeadLetter(new TopicName(topic), Qos.AT_LEAST_ONCE, "late");
    }

    private static void awaitEvents(Subscriber subscriber, String... properties) {
        List<JsonElement> expected = Stream.of(properties)
                .map(each -> "{clientid:pump,protocol:mqtt,ts:1700000000000,epoch:7," + each + "}")
                .map(JsonParser::parseString)
                .toList();
        await().atMost(30, SECONDS)
                .untilAsserted(() -> assertThat(subscriber.received())
                        .map(message -> JsonParser.parseString(message.payload().utf8()))
                        .containsExactlyInAnyOrderElementsOf(expected));
    }

    @Test
    void addsUpTheFiguresOfAllGateways() throws Exception {
        Map<String, Long> one = Map.of("mqtt_connections", 2L);
        Map<String, Long> other = Map.of("mqtt_connections", 3L);
        EventPublisher.Settings figures = new EventPublisher.Settings("", true, Optional.empty());
        try (EventPublisher first = publisher(ONE, figures, name -> one.getOrDefault(name, 0L));
                EventPublisher second = publisher(OTHER, figures, name -> other.getOrDefault(name, 0L));
                Subscriber subscriber = ONE.subscribe("$SYS/broker/clients/+")) {
            await().atMost(30, SECONDS)
                    .untilAsserted(() -> assertThat(subscriber.received())
                            .anyMatch(message -> message.topic().value().equals("$SYS/broker/clients/connected")
                                    && message.payload().utf8().equals("5")));
            for (EventPublisher gateway : List.of(first, second)) { // only one of them publishes
                RetainedStore retained = gateway.withFigures(new InMemoryMetadata(new InMemoryRoutes()));
                assertThat(retainedAt(retained, "$SYS/broker/clients/connected"))
                        .containsExactly("5");
                assertThat(retainedAt(retained, "$SYS/#")).contains("test");
                assertThat(retainedAt(retained, "#")).isEmpty();
            }
        }
        ONE.unsubscribe("$SYS/broker/clients/+");
    }

    private static List<String> retainedAt(RetainedStore store, String filter) {
        return store.find(new TopicFilter(filter), null, 4_096).toCompletableFuture().join().messages().stream()
                .map(message -> message.payload().utf8())
                .toList();
    }

    /** A publisher that sends all events to the webhook. */
    private EventPublisher sender(Gateway gateway, Receiver receiver) {
        SingleNode duties = new SingleNode(gateway.name);
        duties.ready();
        return sender(gateway, receiver, duties);
    }

    private EventPublisher sender(Gateway gateway, Receiver receiver, Duties duties) {
        return publisher(
                gateway,
                new EventPublisher.Settings(
                        topic, false, Optional.of(new WebhookSettings(receiver.url(), "", false, ""))),
                name -> 0,
                duties);
    }

    @Test
    void sendsEventsThatWereStoredBeforeTheFirstSenderBegan() throws Exception {
        SingleNode duties = new SingleNode(ONE.name);
        try (Receiver receiver = new Receiver();
                EventPublisher publisher = sender(ONE, receiver, duties)) {
            publisher.add(Events.connected(client, 1));
            await().atMost(30, SECONDS)
                    .ignoreExceptions()
                    .until(() -> found(client).size() == 1);
            assertThat(receiver.received()).isEmpty();

            duties.ready();

            await().atMost(60, SECONDS)
                    .untilAsserted(() -> assertThat(idsSince(0, receiver)).containsExactly("7-1"));
        }
    }

    @Test
    void sendsTheEventsOfATopicWithANamespace() throws Exception {
        String namespace = "n" + UUID.randomUUID().toString().substring(0, 8);
        try (TestGateways gateways = new TestGateways(settings -> settings.ownTopicsIn(namespace));
                Receiver receiver = new Receiver()) {
            Gateway gateway = gateways.start("in-a-namespace");
            SingleNode duties = new SingleNode(gateway.name);
            duties.ready();
            Optional<WebhookSettings> webhook = Optional.of(new WebhookSettings(receiver.url(), "", false, ""));
            try (EventPublisher publisher = publisher(
                    gateway, new EventPublisher.Settings(namespace + "%events", false, webhook), name -> 0, duties)) {
                publisher.add(Events.connected(client, 1));

                await().atMost(30, SECONDS)
                        .untilAsserted(() -> assertThat(idsSince(0, receiver)).containsExactly("7-1"));
                assertThat(receiver.received().get(0).body()).doesNotContain(namespace);
            }
        }
    }

    @Test
    void sendsARefusedEventAgainFromItsDeadLetter() throws Exception {
        SingleNode duties = new SingleNode(ONE.name);
        duties.ready();
        StoredQueues stored = ONE.server.inspector();
        try (Receiver receiver = new Receiver();
                EventPublisher publisher = sender(ONE, receiver, duties)) {
            receiver.answerWith(422);
            publisher.add(Events.connected(client, 1));
            List<StoredQueues.Entry> letters = await().atMost(30, SECONDS)
                    .ignoreExceptions()
                    .until(
                            () -> stored.latest(stored.deadLetterQueueOf(Redelivery.WEBHOOK), 10)
                                    .toCompletableFuture()
                                    .get(),
                            found -> !found.isEmpty());
            assertThat(letters.getFirst().reason()).contains("422");

            assertThat(publisher
                            .withWebhook(ONE.server.redelivery())
                            .deliverAgain(Redelivery.WEBHOOK, letters.getFirst().message()))
                    .succeedsWithin(Duration.ofSeconds(30));

            await().atMost(30, SECONDS)
                    .untilAsserted(() -> assertThat(idsSince(0, receiver)).containsExactly("7-1", "7-1"));
        }
    }

    private static List<String> idsSince(int request, Receiver receiver) {
        List<Receiver.Received> all = List.copyOf(receiver.received()); // a view fails if a request arrives
        return all.subList(request, all.size()).stream()
                .map(each -> JsonParser.parseString(each.body())
                        .getAsJsonObject()
                        .get("id")
                        .getAsString())
                .toList();
    }

    @Test
    @SuppressWarnings("try") // they only have to run
    void sendsTheEventsThatAnotherGatewayCouldNotSend() throws Exception {
        try (Receiver receiver = new Receiver()) {
            try (EventPublisher publisher = sender(ONE, receiver)) {
                publisher.add(Events.connected(client, 1));
                await().atMost(60, SECONDS).until(() -> receiver.received().size() == 1);
                receiver.answerWith(503, 503, 503, 503, 503, 503, 503, 503);
                publisher.add(Events.connected(client, 2));
                publisher.add(Events.connected(client, 3));
                await().atMost(60, SECONDS).until(() -> receiver.received().size() == 2);
            }
            receiver.answerWith();
            int before = receiver.received().size();
            try (var _ = sender(OTHER, receiver)) {
                await().atMost(60, SECONDS)
                        .until(() -> idsSince(before, receiver).contains("7-3"));
            }
            assertThat(idsSince(before, receiver).stream().distinct())
                    .filteredOn(id -> !id.equals("7-1")) // may come again after a change of the gateway
                    .containsExactly("7-2", "7-3");
        }
    }
}
