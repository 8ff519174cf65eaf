// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.PublishHistory;
import org.apache.rocketmq.mqtt.common.port.RouteCopy;
import org.apache.rocketmq.mqtt.ds.TestGateways.Gateway;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.apache.rocketmq.mqtt.embedded.SharedRocketMq;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** One gateway publishes without the routes that another has granted. */
final class StaleRoutesTest {

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final String first = "t" + UUID.randomUUID().toString().replace("-", "");
    private final TestGateways gateways = new TestGateways();
    private final Gateway current = gateways.startWithLag("current");
    private final List<Subscriber> subscribers = new ArrayList<>();

    @AfterEach
    void stop() {
        subscribers.forEach(Subscriber::close);
        gateways.close();
    }

    @Test
    void messagesOfACutOffGatewayReachOldAndNewSubscribersOnceAndInOrder_MQTT_4_3_3_2() throws Exception {
        Gateway stale = gateways.startWithLag("stale");
        Subscriber old = kept(current.subscribe(first + "/#"));
        cutOff(stale);
        Subscriber late = subscribeUnnoticed(first + "/+");
        Subscriber direct = kept(Subscriber.ofDirectQueue(first, current.routes, current.server));

        List<String> texts = IntStream.range(0, 30).mapToObj(Integer::toString).toList();
        List<CompletionStage<Void>> acknowledged = new ArrayList<>();
        for (int i = 0; i < texts.size(); i++) {
            var message = DeviceMessage.of(first + "/" + i % 7, texts.get(i), Qos.of(i % 3));
            acknowledged.add(
                    message.qos() == Qos.EXACTLY_ONCE
                            ? stale.server.store().appendOnce(message, first + i, false, () -> true)
                            : stale.server.store().append(message));
        }
        done(Stages.all(acknowledged));
        done(stale.server
                .store()
                .appendOnce(DeviceMessage.of(first + "/2", "2", Qos.EXACTLY_ONCE), first + 2, true, () -> true));
        done(publish(stale, "/p2p/" + first, "direct"));
        done(publish(stale, "/0", "last"));

        expect(direct, List.of("direct"));
        expect(late, Stream.concat(texts.stream(), Stream.of("last")).toList());
        expect(old, Stream.concat(texts.stream(), Stream.of("direct", "last")).toList());
        assertThat(late.received().subList(0, texts.size()))
                .usingRecursiveComparison()
                .isEqualTo(old.received().subList(0, texts.size()));
    }

    @Test
    void gatewayThatReachesTheMetadataWaitsForTheRoutesAndKeepsTheOrder_MQTT_4_6_0_5() throws Exception {
        CompletableFuture<Boolean> caughtUp = new CompletableFuture<>();
        current.lag.catchUp = () -> caughtUp;
        CompletionStage<Void> toUnknownClient = publish(current, "/p2p/" + first, "1");
        current.lag.hasAllFilters = false;
        CompletionStage<Void> withoutLease = publish(current, "/a", "2");
        current.lag.hasAllFilters = true;
        CompletionStage<Void> withLease = publish(current, "/b", "3");
        Subscriber all = kept(current.subscribe(first + "/#"));
        Subscriber direct = kept(current.connect(first));

        caughtUp.complete(true);

        done(Stages.all(List.of(toUnknownClient, withoutLease, withLease)));
        expect(all, List.of("1", "2", "3"));
        expect(direct, List.of("1"));
        assertThat(current.meters.count("mqtt_store_route_requests")).isZero();
    }

    @Test
    void messageThatWaitsForRoutesDoesNotOvertakeOneThatFailsMeanwhile_MQTT_4_6_0_5() throws Exception {
        Subscriber all = kept(current.subscribe(first + "/#"));
        CompletableFuture<Boolean> caughtUp = new CompletableFuture<>();
        current.lag.catchUp = () -> caughtUp;
        current.lag.hasAllFilters = false;
        PublishHistory connection = new PublishHistory();
        CompletionStage<Void> held =
                current.server.store().append(DeviceMessage.of(first + "/a", "2", Qos.AT_LEAST_ONCE), connection);

        connection.withdraw();
        current.lag.hasAllFilters = true;
        caughtUp.complete(true);

        assertThat(held).failsWithin(PATIENCE);
        done(publish(current, "/a", "1"));
        expect(all, List.of("1"));
    }

    @Test
    void laterSubscriberGetsNoMessageOfARunThatHasKeptItsLease() throws Exception {
        current.lag.run = current.member.find(current.name).orElseThrow().incarnation();
        current.lag.cutOff();
        current.member.leaseIsSure(false);
        done(publish(current, "/a", "older than the subscription"));
        current.lag.run = RouteCopy.NO_RUN;
        done(publish(current, "/a", "perhaps younger"));
        Subscriber late = subscribeUnnoticed(first + "/+");

        current.member.leaseIsSure(true);

        expect(late, List.of("perhaps younger"));
    }

    @Test
    void requestOutlivesItsGateway() throws Exception {
        Gateway stale = gateways.startWithLag("stale");
        cutOff(stale);
        Subscriber late = subscribeUnnoticed(first + "/+");
        current.member.leaseIsSure(false);
        done(publish(stale, "/a", "acknowledged"));
        stale.close();

        current.member.leaseIsSure(true);

        expect(late, List.of("acknowledged"));
    }

    @Test
    void repeatedMessageGetsTheRequestThatItsFirstGatewayDidNotStore_MQTT_4_3_3_2() throws Exception {
        Gateway stale = gateways.startWithLag("stale");
        Subscriber old = kept(current.subscribe(first + "/#"));
        cutOff(stale);
        Subscriber late = subscribeUnnoticed(first + "/+");
        var message = DeviceMessage.of(first + "/a", "once", Qos.EXACTLY_ONCE);
        BooleanSupplier untilTheRequest = () -> stale.meters.count("mqtt_store_route_requests") == 0;
        assertThat(stale.server.store().appendOnce(message, first, false, untilTheRequest))
                .failsWithin(PATIENCE);

        done(current.server.store().appendOnce(message, first, true, () -> true));
        done(current.server.store().appendOnce(message, first, true, () -> true));
        done(publish(stale, "/a", "last"));

        expect(late, List.of("once", "last"));
        expect(old, List.of("once", "last"));
    }

    @Test
    void messageThatHasWaitedForRoutesCountsOnceAsPending() {
        current.lag.hasAllFilters = false;
        var message = DeviceMessage.of(first + "/a", "x".repeat(100_000), Qos.EXACTLY_ONCE);
        AtomicLong whileSent = new AtomicLong();

        done(current.server.store().appendOnce(message, first, false, () -> {
            whileSent.set(current.meters.gauge("mqtt_store_pending_bytes"));
            return true;
        }));

        assertThat(whileSent).hasValueBetween(100_000, 110_000);
        assertThat(current.meters.gauge("mqtt_store_pending_bytes")).isZero();
    }

    @Test
    void messageOfAServiceReachesAClientThatItsReaderDidNotKnow() throws Exception {
        done(publish(current, "/a", "creates the topic"));
        Subscriber direct = kept(Subscriber.ofDirectQueue(first, new InMemoryRoutes(), current.server));
        current.lag.catchUp = () -> {
            current.routes.addPeer(new ClientId(first));
            return CompletableFuture.completedStage(true);
        };
        DefaultMQProducer service = new DefaultMQProducer(first);
        SdkClients.start(service, SharedRocketMq.get().namesrvAddr());
        try {
            Message command = new Message(first, "open".getBytes(StandardCharsets.UTF_8));
            command.putUserProperty(MessageProperties.TOPIC, first + "/p2p/" + first);
            service.send(command);
        } finally {
            SdkClients.inBackground(service::shutdown);
        }

        expect(direct, List.of("open"));
    }

    private void cutOff(Gateway gateway) {
        gateway.lag.cutOff();
        gateways.cluster().kill(gateway.name);
    }

    private Subscriber subscribeUnnoticed(String filter) throws Exception {
        return kept(Subscriber.to(filter, current.routes, current.server));
    }

    private Subscriber kept(Subscriber subscriber) {
        subscribers.add(subscriber);
        return subscriber;
    }

    private CompletionStage<Void> publish(Gateway gateway, String levels, String text) {
        return gateway.server.store().append(DeviceMessage.of(first + levels, text, Qos.AT_LEAST_ONCE));
    }

    private static void expect(Subscriber subscriber, List<String> texts) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(subscriber.payloads()).isEqualTo(texts));
    }

    private static void done(CompletionStage<Void> stage) {
        assertThat(stage).succeedsWithin(PATIENCE);
    }
}
