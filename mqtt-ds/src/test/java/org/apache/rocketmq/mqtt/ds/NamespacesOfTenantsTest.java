// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.access.TenantEntry;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.port.Replays;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.MessageArchive;
import org.apache.rocketmq.mqtt.ds.TestGateways.Gateway;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.apache.rocketmq.mqtt.ds.internal.TopicAccess;
import org.apache.rocketmq.mqtt.ds.replay.LogReplays;
import org.apache.rocketmq.mqtt.ds.replay.ReplaySettings;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.apache.rocketmq.mqtt.embedded.SharedRocketMq;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tenants on a real broker, with services that use the SDK. Other topics are closed, as in the shipped configuration. */
@SuppressWarnings("deprecation") // the successor of setNamespace does not change the names of topics
final class NamespacesOfTenantsTest {
    private static final String TOPIC = "originMqttTopic";
    private static final String QUEUES = "INNER_MULTI_DISPATCH";
    private static final TestGateways GATEWAYS =
            new TestGateways(settings -> settings.refreshInterval(Duration.ofMillis(200))
                    .topicAccess(new TopicAccess(TopicAccess.Others.CLOSED, Set.of(), Set.of())));
    private static final Gateway GATEWAY = GATEWAYS.startWithLag("of-tenants");
    private static final Gateway PEER = GATEWAYS.startWithLag("peer-of-tenants");

    private final String level = unique();
    private final Tenant acme = created(new Tenant(unique()));
    private final Tenant beta = created(new Tenant(unique()));
    private final List<Runnable> ends = new ArrayList<>();

    @AfterEach
    void end() {
        ends.forEach(Runnable::run);
    }

    @AfterAll
    static void close() {
        GATEWAYS.close();
    }

    @Test
    void messagesOfDevicesAreInTheirNamespaceWithLocalNames() throws Exception {
        Subscriber own = subscribe(acme, "#");
        Subscriber remote = kept(PEER.subscribe(acme.qualify(level + "/+")));
        Subscriber other = subscribe(beta, "#");
        List<String> texts = IntStream.range(0, 20).mapToObj(Integer::toString).toList();

        done(Stages.all(texts.stream()
                .map(text -> GATEWAY.server.store().append(ofDevice(acme, level + "/" + text, text)))
                .toList()));
        publish(beta, level + "/0", "of beta");

        expect(own, texts);
        expect(remote, texts);
        expect(other, List.of("of beta"));
        assertThat(GATEWAY.meters.count("mqtt_store_references")).isPositive();
        assertThat(List.of(own.received().get(7), remote.received().get(7)))
                .usingRecursiveFieldByFieldElementComparator()
                .containsOnly(ofDevice(acme, level + "/7", "7"));
        List<MessageExt> consumed = consume(acme, level);
        await().until(() -> consumed.size() >= texts.size());
        assertThat(consumed)
                .hasSameSizeAs(texts)
                .allSatisfy(each -> assertThat(each.getProperties())
                        .containsEntry(TOPIC, level + "/" + new String(each.getBody(), UTF_8))
                        .containsEntry("clientId", "device"));
    }

    @Test
    void historyReplaysAndDeadLettersStayInTheNamespace() throws Exception {
        Message message = ofDevice(acme, "\u00e9/" + level, "kept");
        ClientId client = acme.qualify(new ClientId("device"));
        publish(beta, "\u00e9/" + level, "of beta");
        done(GATEWAY.server.store().appendOnce(message, level, false, () -> true));
        done(GATEWAY.server.retries().bury(client, message, "ignored"));

        String id = GATEWAY.server.archive().idOf(message.topic(), level);
        assertThat(id).startsWith(acme + "%MQTT_DEFAULT.");
        assertThat(found(id).message()).usingRecursiveComparison().isEqualTo(message);
        await().atMost(30, SECONDS).untilAsserted(() -> {
            assertThat(done(GATEWAY.server.search().ofTopic(message.topic(), Long.MAX_VALUE, 10))
                            .entries())
                    .map(entry -> entry.message())
                    .usingRecursiveFieldByFieldElementComparator()
                    .containsExactly(message);
            assertThat(done(GATEWAY.server.search().inQueue(LmqNames.ofDeadLetterQueue(client), Long.MAX_VALUE, 10))
                            .entries())
                    .singleElement()
                    .satisfies(entry -> assertThat(entry.id()).startsWith(acme + "%MQTT_CLIENT_RETRY."));
        });
        assertThat(replayed(acme.qualify(new TopicFilter("\u00e9/#"))))
                .usingRecursiveFieldByFieldElementComparator()
                .containsExactly(message);
    }

    @Test
    void aServiceReachesTheSubscribersAndClientsOfItsTenant() throws Exception {
        Subscriber all = subscribe(acme, "#");
        Subscriber some = subscribe(acme, level + "/room/+");
        Subscriber device = kept(GATEWAY.connect(acme.qualify("device")));
        Subscriber other = subscribe(beta, "#");
        Subscriber otherDevice = kept(GATEWAY.connect(beta.qualify("device")));
        DefaultMQProducer service = service(acme);

        send(service, level, "plain", Map.of());
        send(service, level, "first", Map.of(TOPIC, level + "/room/1", "retain", "true"));
        send(service, level, "second", Map.of("mqttSecondTopic", "/room/2"));
        send(service, level, "direct", Map.of(TOPIC, level + "/p2p/device"));
        expect(all, List.of("plain", "first", "second", "direct"));
        send(service, "timers", "delayed", Map.of(TOPIC, level + "/room/3", "DELAY", "1"));

        expect(some, List.of("first", "second", "delayed"));
        expect(device, List.of("direct"));
        assertThat(all.received().get(0).topic().value()).isEqualTo(acme.qualify(level));
        await().atMost(30, SECONDS)
                .untilAsserted(() -> assertThat(retained(acme)).containsExactly(acme.qualify(level + "/room/1")));
        publish(beta, level + "/p2p/device", "last");
        expect(other, List.of("last"));
        expect(otherDevice, List.of("last"));
    }

    @Test
    void aServiceGetsTheAnswerOfADevice() throws Exception {
        Subscriber device = subscribe(acme, level);
        DefaultMQProducer service = service(acme);
        var answered = new FutureTask<>(
                () -> service.request(ServiceMessages.of(level, "?".getBytes(UTF_8), Map.of()), 30_000));
        new Thread(answered).start();

        expect(device, List.of("?"));
        publish(
                acme,
                Objects.requireNonNull(device.received().get(0).properties().responseTopic())
                        .value(),
                "294");

        assertThat(answered.get(30, SECONDS).getBody()).asString().isEqualTo("294");
        assertThat(answered.get().getProperties()).containsEntry("clientId", "device");
        assertThat(answered.get().getTopic()).endsWith("MQTT_DISPATCH");
    }

    @Test
    void localNamesOfQueuesAreThoseOfTheTenant() throws Exception {
        Subscriber own = subscribe(acme, level + "/room/1");
        Subscriber elsewhere = subscribe(acme, "other/1");
        Subscriber device = kept(GATEWAY.connect(acme.qualify(level)));
        Subscriber ofDefault = subscribe(Tenant.DEFAULT, level + "/room/1");
        Subscriber deviceOfDefault = kept(GATEWAY.connect(level));
        DefaultMQProducer service = service(acme);
        String queue = "%LMQ%" + level + "%room%1%";

        send(service, level, "both", Map.of(QUEUES, queue, TOPIC, level + "/room/1"));
        send(service, level, "only queue", Map.of(QUEUES, queue));
        send(service, level, "other level", Map.of(QUEUES, "%LMQ%other%1%"));
        send(service, level, "direct", Map.of(QUEUES, "%LMQ%%p2p%" + level + "%"));
        send(service, level, "last", Map.of(TOPIC, level + "/room/1"));
        publish(Tenant.DEFAULT, level + "/room/1", "of default");
        publish(Tenant.DEFAULT, level + "/p2p/" + level, "of default");

        expect(own, List.of("both", "only queue", "last"));
        expect(elsewhere, List.of("other level"));
        expect(device, List.of("direct"));
        expect(ofDefault, List.of("of default"));
        expect(deviceOfDefault, List.of("of default"));
    }

    @Test
    void noPropertyLeadsIntoAnotherTenant() throws Exception {
        String topic = level + "/" + "x".repeat(300);
        Subscriber hashed = subscribe(beta, topic);
        Subscriber all = subscribe(beta, "#");
        String queues = String.join(
                ",",
                queueOf(beta, topic).value(),
                queueOf(beta, "#").value(),
                LmqNames.ofNodeQueue(GATEWAY.name).value());
        publish(beta, topic, "first");
        publish(Tenant.DEFAULT, level, "creates the topic");

        for (Tenant sender : List.of(acme, Tenant.DEFAULT)) {
            Subscriber own = subscribe(sender, level + "/end");
            DefaultMQProducer service = service(sender);
            send(service, level, "topic", Map.of(TOPIC, beta.qualify(topic), "retain", "true"));
            send(
                    service,
                    level,
                    "notices",
                    Map.of(QUEUES, LmqNames.ofNodeQueue(GATEWAY.name).value()));
            send(service, level, "queues", Map.of(QUEUES, queues));
            send(service, level, "marked", Map.of(QUEUES, queues, TOPIC, topic, "mqttGateway", "1"));
            send(service, level, "end", Map.of(TOPIC, level + "/end", "clientId", beta.qualify("device")));
            expect(own, List.of("end"));
            assertThat(own.received().get(0).publisher()).isNull();
        }
        publish(beta, topic, "last");

        expect(hashed, List.of("first", "last"));
        expect(all, List.of("first", "last"));
        assertThat(retained(beta)).isEmpty();
        assertThat(GATEWAY.meters.discarded("peer_events_not_understood")).isZero();
        assertThat(done(GATEWAY.server.search().inQueue(queueOf(beta, "#"), Long.MAX_VALUE, 10))
                        .entries())
                .hasSize(2);
    }

    @Test
    void aReferenceShowsNoMessageOfAnotherTenant() throws Exception {
        Subscriber own = subscribe(acme, level);
        publish(acme, level, "first");
        publish(beta, level, "creates the topic");
        DefaultMQProducer service = service(acme);
        for (Tenant owner : List.of(beta, acme)) {
            // The target agrees with the reference in everything, so only its namespace decides.
            String key = MessageCodec.uniqueKeyOf(level + owner);
            String id = acme + "%" + level + "." + key;
            String target = send(service(owner), level, "of " + owner, Map.of("mqttGateway", "1", "mqttReference", id));
            long offset =
                    Broker.uncounted(found(owner + "%" + level + "." + target).position());
            MessageCodec.Encoded reference = new Reference(
                            id,
                            List.of(new Reference.Target(owner + "%" + level, 0, -1, offset, 1)),
                            Map.of(queueOf(acme, level).value(), 1L))
                    .encode();
            send(service, level, reference.body().bytes(), reference.properties());
        }
        publish(acme, level, "last");

        expect(own, List.of("first", "of " + acme, "last"));
    }

    @Test
    void aNamespaceIsReadFromItsStartOnceItsTenantExists() throws Exception {
        Tenant later = new Tenant(unique());
        send(service(later), level, "early", Map.of("retain", "true"));
        send(service(acme), level, "marker", Map.of("retain", "true"));
        await().atMost(30, SECONDS).until(() -> !retained(acme).isEmpty());
        assertThat(retained(later)).isEmpty();

        created(later);

        await().atMost(30, SECONDS)
                .untilAsserted(() -> assertThat(retained(later)).containsExactly(later.qualify(level)));
        assertThat(done(GATEWAYS.metadata().load("topic/" + beta)))
                .as("topics of an idle tenant")
                .isEmpty();
    }

    @Test
    void aWildcardStartsReadersOnlyInItsNamespace() throws Exception {
        List<TopicName> read = new CopyOnWriteArrayList<>();
        List.of(GATEWAY, PEER).forEach(gateway -> gateway.server.observeServices(read::add));
        Subscriber all = subscribe(acme, "#");

        send(service(beta), level, "of beta", Map.of("retain", "true"));
        await().atMost(30, SECONDS).until(() -> !retained(beta).isEmpty());
        send(service(acme), level, "own", Map.of());

        expect(all, List.of("own"));
        assertThat(read).map(Tenant::of).contains(acme).doesNotContain(beta);
    }

    @Test
    void aMessageWithoutATopicInItsNamespaceIsRefused() {
        try (TestGateways strict = new TestGateways(TestSettings::withoutTopicCreation)) {
            assertThat(strict.start("without-creation").server.store().append(ofDevice(acme, level, "homeless")))
                    .failsWithin(30, SECONDS)
                    .withThrowableThat()
                    .withMessageContaining(acme + "%MQTT_DEFAULT: missing");
        }
    }

    @Test
    void aGatewayWithoutTheRoutesAsksForThemInTheNamespace() throws Exception {
        Subscriber unnoticed = kept(Subscriber.to(acme.qualify(level + "/+"), GATEWAY.routes, GATEWAY.server));
        PEER.routes.addElsewhere(acme.qualify(new TopicFilter(level + "/+")), GATEWAY.name);
        try (Gateway stale = GATEWAYS.startWithLag("stale-of-tenants")) {
            stale.lag.cutOff();
            GATEWAYS.cluster().kill(stale.name);
            done(stale.server.store().append(ofDevice(acme, level + "/a", "asked")));

            expect(unnoticed, List.of("asked"));
            assertThat(done(GATEWAYS.metadata().load("topic/" + acme)))
                    .containsKey("topic/" + acme + "%MQTT_NOTIFY_RETRY");
        }
    }

    @Test
    void aServiceInANamespaceWithoutATenantReachesTheDefaultTenant() throws Exception {
        Subscriber subscriber = subscribe(Tenant.DEFAULT, level + "/room/1");
        Subscriber device = kept(GATEWAY.connect(level));
        DefaultMQProducer service = service(new Tenant(unique()));

        send(service, level, "queue", Map.of(QUEUES, "%LMQ%" + level + "%room%1%"));
        send(service, level, "direct", Map.of(QUEUES, "%LMQ%%p2p%" + level + "%"));

        // No gateway reads that topic, so only a sweep or the next message shows the entries.
        publish(Tenant.DEFAULT, level + "/room/1", "last");
        publish(Tenant.DEFAULT, level + "/p2p/" + level, "last");

        expect(subscriber, List.of("queue", "last"));
        expect(device, List.of("direct", "last"));
        assertThat(subscriber.received().get(0).topic().value()).isEqualTo(level + "/room/1");
    }

    @Test
    void theGatewaysOwnTopicsCanHaveANamespace() throws Exception {
        Tenant prod = new Tenant(unique());
        try (TestGateways own = new TestGateways(
                settings -> settings.ownTopicsIn(prod.name()).refreshInterval(Duration.ofMillis(200)))) {
            Gateway gateway = own.startWithLag("in-a-namespace");
            assertThat(done(own.tenants.replace(acme, null, entryOf(acme, 0)))).isTrue();
            String inDefaultTopic = "\u00e9" + level + "/1";
            publish(Tenant.DEFAULT, level, "creates the topic");
            Subscriber all = kept(gateway.subscribe("+/" + level));
            Subscriber one = kept(gateway.subscribe(inDefaultTopic));
            Subscriber ofTenant = kept(gateway.subscribe(acme.qualify(inDefaultTopic)));
            List<String> texts =
                    IntStream.range(0, 20).mapToObj(Integer::toString).toList();

            done(gateway.server.store().append(ofDevice(acme, inDefaultTopic, "of acme")));
            done(Stages.all(texts.stream()
                    .map(text -> gateway.server.store().append(ofDevice(Tenant.DEFAULT, inDefaultTopic, text)))
                    .toList()));
            send(service(Tenant.DEFAULT), level, "of a service", Map.of(TOPIC, level + "/" + level));

            expect(one, texts);
            expect(all, List.of("of a service"));
            expect(ofTenant, List.of("of acme"));
            await().atMost(30, SECONDS)
                    .untilAsserted(() -> assertThat(done(gateway.server
                                            .search()
                                            .ofTopic(new TopicName(inDefaultTopic), Long.MAX_VALUE, 100))
                                    .entries())
                            .hasSameSizeAs(texts));
            Subscriber unnoticed = kept(Subscriber.to(level + "/asked", gateway.routes, gateway.server));
            Gateway stale = own.startWithLag("stale-in-a-namespace");
            stale.lag.cutOff();
            own.cluster().kill(stale.name);
            done(stale.server.store().append(ofDevice(Tenant.DEFAULT, level + "/asked", "asked")));
            expect(unnoticed, List.of("asked")); // through a TopicFollower, like the events of the webhook
            assertThat(own.tenants.replace(prod, null, entryOf(prod, 0)))
                    .failsWithin(30, SECONDS)
                    .withThrowableThat()
                    .withMessageContaining("its namespace has the gateway's topic " + prod + "%MQTT_");
        }
    }

    @Test
    void aGatewayDoesNotStartInTheNamespaceOfATenant() throws Exception {
        try (TestGateways own = new TestGateways(settings -> settings.ownTopicsIn(acme.name()))) {
            assertThat(done(own.tenants.replace(acme, null, entryOf(acme, 0)))).isTrue();

            assertThatThrownBy(() -> own.start("in-a-tenant"))
                    .hasMessageContaining("in the namespace of tenant " + acme);
        }
    }

    @Test
    void aServiceOfAnUnknownTenantDoesNotReachTheDefaultTenant() throws Exception {
        Subscriber subscriber = subscribe(Tenant.DEFAULT, level + "/room/1");
        Subscriber device = kept(GATEWAY.connect(level));
        DefaultMQProducer service = service(createdElsewhere());

        send(service, level, "queue", Map.of(QUEUES, "%LMQ%" + level + "%room%1%"));
        send(service, level, "direct", Map.of(QUEUES, "%LMQ%%p2p%" + level + "%"));
        publish(Tenant.DEFAULT, level + "/room/1", "last");
        publish(Tenant.DEFAULT, level + "/p2p/" + level, "last");

        expect(subscriber, List.of("last"));
        expect(device, List.of("last"));
    }

    private static Tenant createdElsewhere() throws Exception {
        Tenant tenant = new Tenant(unique());
        assertThat(done(GATEWAYS.tenantsElsewhere().replace(tenant, null, entryOf(tenant, 0))))
                .isTrue();
        return tenant;
    }

    @Test
    void theMessagesOfAnUnknownTenantsClientsStayItsOwn() throws Exception {
        Tenant unknown = createdElsewhere();
        Subscriber own = subscribe(unknown, level);
        Subscriber ofDefault = subscribe(Tenant.DEFAULT, level);
        List<String> texts = IntStream.range(0, 20).mapToObj(Integer::toString).toList();
        Message unheard = ofDevice(unknown, level + "/unheard", "unheard");
        publish(Tenant.DEFAULT, level, "first");

        done(Stages.all(texts.stream()
                .map(text -> GATEWAY.server.store().append(ofDevice(unknown, level, text)))
                .toList()));
        done(GATEWAY.server.store().appendOnce(unheard, level, false, () -> true));
        publish(Tenant.DEFAULT, level, "last");

        expect(own, texts);
        expect(ofDefault, List.of("first", "last"));
        assertThat(found(GATEWAY.server.archive().idOf(unheard.topic(), level))
                        .message()
                        .topic())
                .isEqualTo(unheard.topic());
    }

    @Test
    void aTenantThatIsCreatedAgainHasNoHistory() throws Exception {
        Message former = ofDevice(acme, level, "former");
        ClientId client = acme.qualify(new ClientId("device"));
        QueueName letters = LmqNames.ofDeadLetterQueue(client);
        var inspector = GATEWAY.server.inspector();
        done(GATEWAY.server.retries().bury(client, former, "ignored"));
        await().until(() ->
                done(inspector.waiting(letters, StartPoint.EARLIEST)).messages() == 1);
        done(GATEWAY.server.store().appendOnce(former, level, false, () -> true));
        String id = GATEWAY.server.archive().idOf(former.topic(), level);
        long createdAt = found(id).storedAtMillis() + 1;
        assertThat(done(GATEWAYS.tenants.replace(acme, entryOf(acme, 0), null))).isTrue();
        assertThat(done(GATEWAYS.tenants.replace(acme, null, entryOf(acme, createdAt))))
                .isTrue();
        await().until(() -> System.currentTimeMillis() > createdAt);

        publish(acme, level, "new");

        assertThat(done(inspector.latest(letters, 10))).isEmpty();
        assertThat(done(inspector.waiting(letters, StartPoint.EARLIEST)).messages())
                .isZero();

        assertThat(done(GATEWAY.server.archive().find(id))).isEmpty();
        await().atMost(30, SECONDS)
                .untilAsserted(() -> assertThat(
                                done(GATEWAY.server.search().ofTopic(former.topic(), Long.MAX_VALUE, 10))
                                        .entries())
                        .map(entry -> entry.message().payload().utf8())
                        .containsExactly("new"));
        assertThat(replayed(acme.qualify(new TopicFilter(level))))
                .map(message -> message.payload().utf8())
                .containsExactly("new");
    }

    /** The first messages of a replay from the start. */
    @Test
    void aTenantLeavesReplaysForOthers() throws Exception {
        try (LogReplays replays = GATEWAY.server.openReplays(new ReplaySettings(4, 1_000, 100, 1 << 24))) {
            var from = done(replays.start(new TopicFilter(level), "earliest"));
            Function<Tenant, Optional<Replays.Replay>> open = tenant -> Optional.ofNullable(
                    replays.open(tenant.qualify(new TopicFilter(level)), tenant.qualify(new ClientId("c")), from));
            open.apply(acme).orElseThrow().close();

            assertThat(List.of(acme, acme, acme, beta, Tenant.DEFAULT, Tenant.DEFAULT))
                    .map(tenant -> open.apply(tenant).isPresent())
                    .containsExactly(true, true, false, true, true, false);
        }
    }

    private static List<Message> replayed(TopicFilter filter) throws Exception {
        try (LogReplays replays = GATEWAY.server.openReplays(new ReplaySettings(1, 1_000, 100, 1 << 24))) {
            ClientId client = Tenant.of(filter).qualify(new ClientId("device"));
            Replays.Replay replay =
                    Objects.requireNonNull(replays.open(filter, client, done(replays.start(filter, "earliest"))));
            List<Replays.Entry> entries = List.of();
            while (entries.isEmpty()) {
                entries = done(replay.next()).entries();
            }
            replay.close();
            return entries.stream().map(entry -> entry.message().message()).toList();
        }
    }

    private static TenantEntry entryOf(Tenant tenant, long createdAtMillis) {
        return new TenantEntry(tenant, TenantEntry.State.ACTIVE, createdAtMillis, List.of());
    }

    private static String unique() {
        return "t" + UUID.randomUUID().toString().replace("-", "").substring(0, 12);
    }

    private static Tenant created(Tenant tenant) {

        assertThat(GATEWAYS.tenants
                        .replace(tenant, null, entryOf(tenant, 0))
                        .toCompletableFuture()
                        .join())
                .isTrue();
        return tenant;
    }

    private static QueueName queueOf(Tenant tenant, String filter) {
        return LmqNames.of(tenant.qualify(new TopicFilter(filter)));
    }

    private Subscriber subscribe(Tenant tenant, String filter) throws Exception {
        return kept(GATEWAY.subscribe(tenant.qualify(filter)));
    }

    private Subscriber kept(Subscriber subscriber) {
        ends.add(subscriber::close);
        return subscriber;
    }

    private static Message ofDevice(Tenant tenant, String topic, String text) {
        return new Message(
                tenant.qualify(new TopicName(topic)),
                Payload.ofUtf8(text),
                Qos.AT_LEAST_ONCE,
                false,
                tenant.qualify(new ClientId("device")));
    }

    private static void publish(Tenant tenant, String topic, String text) throws Exception {
        done(GATEWAY.server.store().append(ofDevice(tenant, topic, text)));
    }

    private static MessageArchive.Found found(String id) {
        return await().atMost(30, SECONDS)
                .until(() -> done(GATEWAY.server.archive().find(id)), found -> found.isPresent())
                .orElseThrow();
    }

    private static List<String> retained(Tenant tenant) throws Exception {
        return done(GATEWAYS.metadata().find(tenant.qualify(new TopicFilter("#")), null, 1 << 20)).messages().stream()
                .map(each -> each.topic().value())
                .toList();
    }

    private DefaultMQProducer service(Tenant tenant) throws Exception {
        DefaultMQProducer producer = new DefaultMQProducer(unique());
        producer.setNamespace(tenant.name());
        SdkClients.start(producer, SharedRocketMq.get().namesrvAddr());
        ends.add(() -> SdkClients.inBackground(producer::shutdown));
        return producer;
    }

    private List<MessageExt> consume(Tenant tenant, String topic) throws Exception {
        DefaultMQProducer asking = service(tenant);
        // A consumer that starts before the name server knows its topic asks again only after half a minute.
        await().atMost(30, SECONDS)
                .ignoreExceptions()
                .until(() -> !asking.fetchPublishMessageQueues(topic).isEmpty());
        List<MessageExt> consumed = new CopyOnWriteArrayList<>();
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(unique());
        consumer.setNamespace(tenant.name());
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(topic, "MQTT_COMMON");
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            consumed.addAll(messages);
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        SdkClients.start(consumer, SharedRocketMq.get().namesrvAddr());
        ends.add(() -> SdkClients.inBackground(consumer::shutdown));
        return consumed;
    }

    private static String send(DefaultMQProducer service, String topic, String text, Map<String, String> properties)
            throws Exception {
        return send(service, topic, text.getBytes(UTF_8), properties);
    }

    /** @return the unique key */
    private static String send(DefaultMQProducer service, String topic, byte[] body, Map<String, String> properties)
            throws Exception {
        return service.send(ServiceMessages.of(topic, body, properties)).getMsgId();
    }

    private static void expect(Subscriber subscriber, List<String> payloads) {
        await().atMost(30, SECONDS)
                .untilAsserted(() -> assertThat(subscriber.payloads()).isEqualTo(payloads));
    }

    private static <T> T done(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(30, SECONDS);
    }
}
