// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.IntUnaryOperator;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.Clients;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.Machine;
import org.apache.rocketmq.mqtt.simulation.kernel.SimProcess;
import org.apache.rocketmq.mqtt.simulation.kernel.World;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerSetup;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Flavour;

/** A healthy cluster for tests that count its work. Its devices have stored sessions and their own topics. */
final class CountedCluster implements AutoCloseable {
    /** The gateway that reads the topic of the commands if there are three. */
    static final int READER = 2;

    /** Long enough for the random delays of threads not to count. */
    static final Duration ROUND_TRIP = Duration.ofMillis(40);

    private static final Duration LIMIT = Duration.ofMinutes(1);

    final World world = new World(1);
    final Cluster cluster;
    final Clients clients;
    final List<Profile> devices = new ArrayList<>();

    private final Map<Integer, CompletionStage<?>> lastSends = new HashMap<>();

    /** @param queues of the commands' topic, at each broker */
    CountedCluster(int gateways, int brokers, int queues, Map<String, String> keys) {
        Variant variant = new Variant(Collections.nCopies(brokers, BrokerSetup.plain(Flavour.V5)), new TreeMap<>(keys));
        cluster = new Cluster(world, variant, gateways);
        cluster.rocketMq().createTopic("a", queues);
        assertThat(cluster.start()).isTrue();
        SimProcess process = cluster.clients().newProcess("clients");
        clients = new Clients(process, cluster.network().of(process), cluster.endpoints(), this::send);
    }

    /** A service with one thread for each broker. Its selector keeps each device at one broker. */
    private CompletionStage<?> send(String topic, Map<String, String> properties, byte[] body) {
        int broker = Math.floorMod(
                properties.get("originMqttTopic").hashCode(),
                cluster.rocketMq().brokers().size());
        CompletionStage<?> done = CompletableFuture.completedStage(null);
        lastSends.put(
                broker,
                lastSends
                        .getOrDefault(broker, done)
                        .thenCompose(before -> cluster.rocketMq().send(broker, topic, properties, body)));
        return done;
    }

    static String topicOf(int device) {
        return "a/" + device + "/cmd";
    }

    /** @param gateway of each device, by its number */
    void addDevices(int count, IntUnaryOperator gateway) {
        for (int i = 0; i < count; i++) {
            devices.add(Profile.of("device" + i, Profile.Protocol.MQTT5, gateway.applyAsInt(i), Profile.LASTING));
            clients.perform(new Action.Subscribe(devices.get(i), topicOf(i), 1, List.of()));
        }
        world.runFor(Duration.ofSeconds(3));
    }

    /** From now on, a round trip between machines with these prefixes takes {@link #ROUND_TRIP} longer. */
    void separate(String these, String those) {
        for (Machine one : world.machines()) {
            for (Machine other : world.machines()) {
                if (!one.equals(other)
                        && one.name().startsWith(these)
                        && other.name().startsWith(those)) {
                    cluster.network().delay(one, other, ROUND_TRIP.dividedBy(2), Duration.ofHours(1));
                    cluster.network().delay(other, one, ROUND_TRIP.dividedBy(2), Duration.ofHours(1));
                }
            }
        }
    }

    /** The service sends to one device after the other. */
    void sendCommands(int count) {
        for (int i = 0; i < count; i++) {
            clients.perform(new Action.Send(Content.of(topicOf(i % devices.size()), 1)));
        }
    }

    List<Message> messages() {
        return clients.history().messages;
    }

    void runUntil(BooleanSupplier condition) {
        long end = world.nanos() + LIMIT.toNanos();
        do {
            assertThat(world.nanos()).as("simulated time").isLessThan(end);
            world.runFor(Duration.ofMillis(1));
        } while (!condition.getAsBoolean());
    }

    void runUntilDelivered() {
        runUntil(() -> messages().stream().noneMatch(each -> each.deliveries.isEmpty()));
    }

    static double roundTrips(long nanos) {
        return (double) nanos / ROUND_TRIP.toNanos();
    }

    /** Each message must have come once, and in the order of its topic. */
    @Override
    public void close() {
        try (World closed = world) {
            assertThat(closed.failures()).isEmpty();
            Map<String, Long> latest = new HashMap<>();
            for (Message each : messages()) {
                assertThat(each.deliveries).as("deliveries of %s", each).hasSize(1);
                long at = each.deliveries.get(0).at;
                assertThat(latest.merge(each.topic, at, Math::max))
                        .as("%s", each)
                        .isEqualTo(at);
            }
        }
    }
}
