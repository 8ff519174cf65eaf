// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.backlog.CarriedRange;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.launcher.GatewayParts;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.Clients;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.SimProcess;
import org.apache.rocketmq.mqtt.simulation.kernel.World;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerFault;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerGroup;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerSetup;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Flavour;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Devices are away while their messages grow old. The clocks of the brokers are set back for that, so that a message is 60 of its 72
 * hours old at once. The first pass begins a minute after a gateway has got the duty.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SAME_THREAD) // one thread owns the world
final class CarriedBacklogsTest {
    private static final Duration AGE = Duration.ofHours(60);
    private static final Duration UNTIL_PASS = Duration.ofMinutes(4);
    private static final int FOR_EVER = Integer.MAX_VALUE;
    private static final Profile OFFICE = Profile.of("office", Profile.Protocol.MQTT5, 0, 0);
    private static final Profile CAR = client("car");
    private static final String CARRIED = "mqtt_backlogs_carried";

    private final World world = new World(1);
    private final List<String> copied = new ArrayList<>();
    private Cluster cluster;
    private Clients clients;

    private static Profile client(String name) {
        return Profile.of(name, Profile.Protocol.MQTT5, 0, Profile.LASTING);
    }

    @AfterEach
    void close() {
        try (World closed = world) {
            assertThat(closed.failures()).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"V5, 10000", "V4_9, 10000", "V5, 4"})
    void aBacklogOutlastsItsOriginalsInItsOrder_MQTT_4_6_0_5(Flavour flavour, String maxLightQueues) {
        start(flavour, 2, Map.of("maxFileLightQueues", maxLightQueues, "brokerBy", "topic"));
        Profile idle = client("idle");
        subscribe(CAR, 2, "a/1/#", "a/+/door");
        subscribe(idle, 1, "a/2/horn");
        perform(new Action.Stall(CAR, Action.Stall.Way.DOES_NOT_ACKNOWLEDGE, 3_000));
        List<Message> inFlight = publish(1, "a/2/door", "a/1/horn");
        leave(CAR, idle);
        List<Message> waiting = new ArrayList<>();
        for (String topic : List.of("a/1/door", "a/p2p/car", "a/1/horn", "a/2/door", "a/1/door")) {
            waiting.addAll(publish(2, topic));
        }
        List<Message> unwanted =
                new ArrayList<>(publish(0, Collections.nCopies(100, "a/1/speed").toArray(String[]::new)));
        unwanted.addAll(publish(new Content(List.of("a/1/door"), 1, Content.Option.EXPIRY, 10)));
        setClocksRight();
        waiting.addAll(publish(1, "a/1/door"));
        Set<String> before = names();

        awaitCarried(1);
        assertThat(copied)
                .containsExactlyElementsOf(Stream.concat(inFlight.stream(), waiting.stream())
                        .map(each -> each.topic)
                        .toList());
        assertThat(names())
                .filteredOn(name -> !before.contains(name) && name.contains("idle"))
                .isEmpty();
        assertThat(problems()).isEmpty();
        if (maxLightQueues.equals("10000")) {
            deleteQueues("%LMQ%a%1%#%", "%LMQ%a%+%door%", "%LMQ%%p2p%car%");
        }
        long returned = world.nanos();
        returnAndSettle(CAR);
        waiting.addAll(publish(1, "a/2/door"));

        assertThat(deliveredSince(returned))
                .containsExactlyElementsOf(
                        Stream.concat(inFlight.stream(), waiting.stream()).toList());
        assertThat(waiting.getFirst().deliveries)
                .singleElement()
                .satisfies(each -> assertThat(each.qos).isEqualTo(2));
        assertThat(inFlight)
                .allSatisfy(each -> assertThat(each.deliveries)
                        .extracting(delivery -> List.of(delivery.packetId, delivery.subscriptionId))
                        .containsOnly(List.of(
                                each.deliveries.getFirst().packetId, each.deliveries.getFirst().subscriptionId)));
        assertThat(unwanted).allSatisfy(each -> assertThat(each.deliveries).isEmpty());
        assertThat(storedRangeOf(CAR)).isNull();
    }

    @Test
    void copiesAreCopiedAgainAndPrecedeNewerMessagesAlsoAfterARestartOfTheirBroker() {
        start(Flavour.V5, 2, Map.of("brokerBy", "topic", "backlogLatestOnly", "a/1/config"));
        subscribe(CAR, 1, "a/1/#");
        leave(CAR);
        List<Message> waiting = new ArrayList<>(publish(1, "a/1/door", "a/1/door"));
        publish(1, "a/1/config");
        awaitCarried(1);
        waiting.addAll(publish(1, "a/1/config"));
        cluster.gateway(0).stop(Duration.ZERO);
        world.runFor(Duration.ofSeconds(20));

        awaitCarried(2);
        setClocksRight();
        for (int i = 0; i < 4; i++) {
            waiting.addAll(publish(1, "a/1/" + i));
        }
        String broker = Objects.requireNonNull(storedRangeOf(CAR)).broker();
        cluster.rocketMq().brokers().stream()
                .filter(each -> each.name().equals(broker))
                .forEach(each -> each.inject(BrokerFault.RESTART, Duration.ofSeconds(30)));
        returnAndSettle(CAR);
        world.runFor(Duration.ofSeconds(60));

        assertThat(deliveredSince(0))
                .containsExactlyInAnyOrderElementsOf(waiting)
                .startsWith(waiting.subList(0, 3).toArray(Message[]::new));
    }

    @Test
    void aBrokerThatStaysAwayHoldsBackNewMessagesOnlyForSomeTime() {
        start(Flavour.V5, 2, Map.of());
        subscribe(CAR, 1, "a/1/#");
        leave(CAR);
        List<Message> old = publish(1, "a/1/door");
        setClocksRight();
        awaitCarried(1);
        String broker = Objects.requireNonNull(storedRangeOf(CAR)).broker();
        cluster.rocketMq().brokers().stream()
                .filter(each -> each.name().equals(broker))
                .forEach(each -> each.inject(BrokerFault.RESTART, Duration.ofMinutes(3)));
        returnAndSettle(CAR);
        List<Message> newer = publish(1, "a/1/horn");

        assertThat(world.runUntil(() -> deliveredSince(0).size() == 2, UNTIL_PASS))
                .isTrue();
        assertThat(deliveredSince(0)).containsExactly(newer.getFirst(), old.getFirst());
    }

    @Test
    void theCopiesOfARunThatTheClientInterruptsAreNeverDelivered() {
        start(Flavour.V5, 1, Map.of());
        subscribe(CAR, 2, "a/1/#");
        leave(CAR);
        List<Message> waiting = new ArrayList<>(publish(2, "a/1/door", "a/1/door"));
        assertThat(world.runUntil(() -> names().contains("%LMQ%~c%car%"), UNTIL_PASS))
                .isTrue();
        returnAndSettle(CAR);
        world.runFor(Duration.ofSeconds(20));
        assertThat(cluster.counts().sum(CARRIED)).isZero();

        leave(CAR);
        waiting.addAll(publish(2, "a/1/horn"));
        cluster.gateway(0).stop(Duration.ZERO);
        awaitCarried(1);
        returnAndSettle(CAR);

        assertThat(deliveredSince(0)).containsExactlyElementsOf(waiting);
    }

    @Test
    void commandsGoBeforeBroadcastsAndWhatGetsNoCopyIsAProblem() {
        start(Flavour.V5, 1, Map.of());
        Profile bus = client("bus");
        Profile worker = client("worker");
        subscribe(bus, 1, "a/news/#");
        subscribe(CAR, 1, "a/news/#", "a/+/door");
        subscribe(worker, 1, "$share/workers/a/jobs");
        leave(bus, CAR, worker);
        List<Message> news = publish(1, Collections.nCopies(1_005, "a/news/all").toArray(String[]::new));
        List<Message> commands = new ArrayList<>(publish(1, "a/1/door"));
        commands.addAll(publish(1, "a/news/door"));
        publish(1, "a/jobs");
        setClocksRight();

        assertThat(world.runUntil(() -> !problems().isEmpty(), UNTIL_PASS)).isTrue();
        assertThat(copied).hasSize(2_000).containsOnlyOnce("a/1/door", "a/news/door");
        assertThat(problems())
                .satisfiesExactly(
                        large -> assertThat(large).contains("more than 1000 messages", "bus", "car"),
                        group -> assertThat(group).contains("shared groups", "$share/workers/a/jobs"));
        returnAndSettle(CAR);
        assertThat(deliveredSince(0))
                .containsExactlyInAnyOrderElementsOf(
                        Stream.concat(news.stream(), commands.stream()).toList())
                .containsSubsequence(news);
    }

    @Test
    void nothingIsWrittenForASessionThatEndsFirstOrHasOnlyYoungMessages() {
        start(Flavour.V4_9, 1, Map.of());
        Profile brief = Profile.of("brief", Profile.Protocol.MQTT5, 0, 3_600);
        subscribe(brief, 1, "a/1/door");
        subscribe(CAR, 1, "a/2/door", "a/2/never");
        leave(brief, CAR);
        publish(1, "a/1/door");
        setClocksRight();
        publish(1, "a/2/door");
        world.runFor(Duration.ofSeconds(25));
        Set<String> before = names();
        BrokerGroup broker = cluster.rocketMq().brokers().getFirst();
        long stored = broker.countStored();

        world.runFor(Duration.ofSeconds(45));

        assertThat(cluster.counts().sum("mqtt_backlogs_checked")).isEqualTo(2);
        assertThat(names()).isEqualTo(before);
        assertThat(broker.countStored()).isEqualTo(stored);
    }

    private void start(Flavour flavour, int brokers, Map<String, String> keys) {
        cluster = new Cluster(
                world, new Variant(Collections.nCopies(brokers, BrokerSetup.plain(flavour)), new TreeMap<>(keys)), 1);
        cluster.rocketMq().createTopic("a", 1);
        cluster.rocketMq().onStored(message -> {
            if (message.properties().containsKey("mqttCarried")) {
                copied.add(message.properties().get("originMqttTopic"));
            }
        });
        assertThat(cluster.start()).isTrue();
        SimProcess process = cluster.clients().newProcess("clients");
        clients = new Clients(
                process,
                cluster.network().of(process),
                cluster.endpoints(),
                (topic, properties, body) -> cluster.rocketMq().send(0, topic, properties, body));
        cluster.rocketMq().brokers().forEach(each -> each.master().jumpWallClock(AGE.negated()));
    }

    private void setClocksRight() {
        cluster.rocketMq().brokers().forEach(each -> each.master().jumpWallClock(AGE));
    }

    private void perform(Action action) {
        clients.perform(action);
        world.runFor(Duration.ofMillis(500));
    }

    private void subscribe(Profile client, int qos, String... filters) {
        Stream.of(filters).forEach(filter -> perform(new Action.Subscribe(client, filter, qos, List.of())));
        world.runFor(Duration.ofSeconds(2));
    }

    private void leave(Profile... leaving) {
        Stream.of(leaving).forEach(client -> perform(new Action.Leave(client, Connection.End.CLOSED, FOR_EVER, 0)));
    }

    private void returnAndSettle(Profile client) {
        perform(new Action.Connect(client));
        world.runFor(Duration.ofSeconds(10));
    }

    private List<Message> publish(int qos, String... topics) {
        return publish(new Content(List.of(topics), qos, Content.Option.NONE, 0));
    }

    private List<Message> publish(Content content) {
        List<Message> all = clients.history().messages;
        int before = all.size();
        perform(new Action.Publish(OFFICE, content));
        world.runFor(Duration.ofMillis(2L * content.topics().size()));
        return List.copyOf(all.subList(before, all.size()));
    }

    private void awaitCarried(int sessions) {
        assertThat(world.runUntil(() -> cluster.counts().sum(CARRIED) == sessions, UNTIL_PASS))
                .isTrue();
    }

    private Set<String> names() {
        return cluster.rocketMq().brokers().stream()
                .flatMap(each -> each.names().stream())
                .collect(Collectors.toSet());
    }

    private void deleteQueues(String... queues) {
        cluster.rocketMq()
                .brokers()
                .forEach(broker -> Stream.of(queues).forEach(queue -> broker.deleteLightQueue(queue, true)));
    }

    private List<Message> deliveredSince(long nanos) {
        return clients.history().messages.stream()
                .flatMap(each -> each.deliveries.stream())
                .filter(each -> each.at >= nanos)
                .sorted(Comparator.comparingLong(each -> each.at))
                .map(each -> each.message)
                .toList();
    }

    private GatewayParts gateway() {
        return cluster.gateway(0).server().orElseThrow();
    }

    private List<String> problems() {
        return gateway().health().backlogProblems();
    }

    private @Nullable CarriedRange storedRangeOf(Profile client) {
        ClientId id = new ClientId(client.name());
        return CarriedRange.in(
                world.await(gateway().metadata().clients().find(id), UNTIL_PASS)
                        .orElseThrow()
                        .state(),
                id);
    }
}
