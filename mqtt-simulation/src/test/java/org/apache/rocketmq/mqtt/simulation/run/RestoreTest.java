// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.Clients;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.faults.FaultLog;
import org.apache.rocketmq.mqtt.simulation.faults.UseUpNames;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.SimProcess;
import org.apache.rocketmq.mqtt.simulation.kernel.World;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerFault;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerSetup;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Flavour;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Replication;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The metadata returns to a backup, which lacks what has happened to the broker since. A car is away all the time. */
final class RestoreTest {

    private static final BrokerSetup WITH_ROCKSDB = new BrokerSetup(Flavour.V5, Replication.NONE, false, true, true);
    private static final Profile CAR = Profile.of("car", Profile.Protocol.MQTT5, 0, Profile.LASTING);
    private static final Profile OFFICE = Profile.of("office", Profile.Protocol.MQTT5, 1, Profile.LASTING);
    private static final String TOPIC = "a/1/cmd";
    private static final int AWAY_MILLIS = 90_000;
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String IN_BUCKETS = "mqtt_store_bucket_entries";

    private final World world = new World(1);
    private Cluster cluster;
    private Clients clients;

    @AfterEach
    void close() {
        try (World closed = world) {
            assertThat(closed.failures()).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"V4_9", "V5"})
    void aSessionGetsItsMessagesFromBuckets(Flavour flavour) {
        start(BrokerSetup.plain(flavour), Map.of("maxFileLightQueues", Integer.toString(LmqNames.BUCKETS + 2_030)));
        Runnable backup = leaveAndBackUp();
        for (int i = 0; i < 60; i++) {
            clients.perform(new Action.Subscribe(OFFICE, "a/x/" + i, 1, List.of()));
            clients.perform(new Action.Publish(OFFICE, Content.of("a/x/" + i, 1)));
        }
        runFor(10);
        long before = cluster.counts().sum(IN_BUCKETS);
        Message command = command();
        assertThat(cluster.counts().sum(IN_BUCKETS)).isGreaterThan(before);

        restore(backup);

        assertArrive(command, command());
    }

    /** A restart starts a log generation, so the position in the names of the buckets is unknown to the backup. */
    @ParameterizedTest
    @CsvSource({"0, 0", "2, 1"})
    void aSessionGetsItsMessagesOnBothSidesOfALaterBoundary(int restartsBefore, int restartsAfter) {
        start(WITH_ROCKSDB, Map.of());
        Runnable backup = leaveAndBackUp();
        restartBroker(restartsBefore);
        Message before = command();
        new UseUpNames(Duration.ZERO, 0, 32, Duration.ZERO).inject(cluster, new FaultLog(cluster));
        runFor(5);
        Message behind = command();
        assertThat(cluster.counts().sum(IN_BUCKETS)).isPositive();
        restartBroker(restartsAfter);

        restore(backup);

        assertArrive(before, behind, command());
    }

    @Test
    void aSessionGetsTheMessagesOfAnEarlierMasterWithAShorterLog() {
        start(BrokerSetup.plain(Flavour.V5), Map.of());
        clients.perform(new Action.Publish(
                OFFICE, new Content(Collections.nCopies(20, TOPIC), 1, Content.Option.PADDING, 2_000)));
        List<Message> sent = clients.history().messages;
        assertThat(world.runUntil(
                        () -> !sent.isEmpty() && !sent.getLast().deliveries.isEmpty(), LIMIT))
                .isTrue();
        cluster.rocketMq().brokers().getFirst().inject(BrokerFault.POWER_LOSS, Duration.ofSeconds(5));
        Runnable backup = leaveAndBackUp();
        runFor(20);
        Message inPlaceOfLost = command();
        restartBroker(1);

        restore(backup);

        assertArrive(inPlaceOfLost);
    }

    private void start(BrokerSetup broker, Map<String, String> keys) {
        cluster = new Cluster(world, new Variant(List.of(broker), new TreeMap<>(keys)));
        assertThat(cluster.start()).isTrue();
        SimProcess process = cluster.clients().newProcess("clients");
        clients = new Clients(
                process,
                cluster.network().of(process),
                cluster.endpoints(),
                (topic, properties, body) -> cluster.rocketMq().send(0, topic, properties, body));
        clients.perform(new Action.Connect(OFFICE));
        clients.perform(new Action.Subscribe(CAR, TOPIC, 1, List.of()));
        runFor(3);
    }

    private Runnable leaveAndBackUp() {
        clients.perform(new Action.Leave(CAR, Connection.End.DISCONNECTED, AWAY_MILLIS, 0));
        runFor(3);
        return cluster.metadata().backUp();
    }

    private Message command() {
        clients.perform(new Action.Publish(OFFICE, Content.of(TOPIC, 1)));
        runFor(3);
        return clients.history().messages.getLast();
    }

    private void restartBroker(int times) {
        for (int i = 0; i < times; i++) {
            cluster.rocketMq().brokers().getFirst().inject(BrokerFault.RESTART, Duration.ofSeconds(2));
            runFor(12);
        }
    }

    private void restore(Runnable backup) {
        for (int i = 0; i < cluster.gatewayCount(); i++) {
            cluster.gateway(i).crash(Duration.ofSeconds(1));
        }
        backup.run();
        runFor(2);
        assertThat(world.runUntil(() -> cluster.problems().isEmpty(), LIMIT)).isTrue();
    }

    private void assertArrive(Message... commands) {
        var _ = world.runUntil(() -> Stream.of(commands).noneMatch(each -> each.deliveries.isEmpty()), LIMIT);
        assertThat(commands).allSatisfy(each -> assertThat(each.deliveries).hasSize(1));
        assertThat(commands).extracting(each -> each.deliveries.getFirst().at).isSorted();
    }

    private void runFor(int seconds) {
        world.runFor(Duration.ofSeconds(seconds));
    }
}
