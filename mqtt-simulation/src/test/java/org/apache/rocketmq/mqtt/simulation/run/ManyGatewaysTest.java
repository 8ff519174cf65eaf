// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.Clients;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.history.Profile.Protocol;
import org.apache.rocketmq.mqtt.simulation.kernel.SimProcess;
import org.apache.rocketmq.mqtt.simulation.kernel.World;
import org.apache.rocketmq.mqtt.simulation.net.SimNetwork;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts what a message costs with 2 and with 16 gateways. Prints the figures. */
@Tag("slow")
final class ManyGatewaysTest {
    private static final int DEVICES_PER_GATEWAY = 8;
    private static final int RATE_PER_GATEWAY = 64;
    private static final int PAYLOAD_BYTES = 100;
    private static final Profile BACKEND = new Profile("backend", Protocol.MQTT5, 0, Profile.LASTING, 60, 1_000, 0, 0);

    private enum Load {
        COMMANDS,
        SERVICE_COMMANDS,
        TELEMETRY,
        NONE
    }

    /** Requests of gateways, and bytes in both directions. */
    private record Traffic(double requests, double bytes) {
        Traffic plus(Traffic other) {
            return new Traffic(requests + other.requests, bytes + other.bytes);
        }

        Traffic since(Traffic before, double divisor) {
            return new Traffic((requests - before.requests) / divisor, (bytes - before.bytes) / divisor);
        }

        @Override
        public String toString() {
            return String.format(Locale.ROOT, "%.2f with %.0f bytes", requests, bytes);
        }
    }

    private record Cost(Traffic brokers, Traffic peers, Traffic metadata) {
        Traffic withoutPeers() {
            return brokers.plus(metadata);
        }

        Traffic sum() {
            return withoutPeers().plus(peers);
        }

        Cost since(Cost before, double divisor) {
            return new Cost(
                    brokers.since(before.brokers, divisor),
                    peers.since(before.peers, divisor),
                    metadata.since(before.metadata, divisor));
        }
    }

    @Test
    void eightTimesTheGatewaysAddAtMostANotificationAndTheirOwnPolls() {
        Map<Load, Cost> many = measure(16, 16);
        Map<Load, Cost> sameForEach = measure(2, 2);
        Map<Load, Cost> sameInAll = measure(2, 16);

        for (Load load : List.of(Load.COMMANDS, Load.SERVICE_COMMANDS, Load.TELEMETRY)) {
            Cost cost = many.get(load);
            assertAtMost(1.2, cost.withoutPeers(), sameForEach.get(load).withoutPeers(), load);
            // The subscriber is at another gateway for 15 of 16 messages, instead of 1 of 2.
            assertThat(cost.peers.requests).as("%s between gateways", load).isBetween(0.5, 1.0);
            assertAtMost(1.3, cost.sum(), sameForEach.get(load).sum(), load);
            assertAtMost(2, cost.sum(), sameInAll.get(load).sum(), load);
        }
    }

    private static void assertAtMost(double factor, Traffic many, Traffic few, Load load) {
        assertThat(many.requests / few.requests).as("requests of %s", load).isLessThanOrEqualTo(factor);
        assertThat(many.bytes / few.bytes).as("bytes of %s", load).isLessThanOrEqualTo(factor);
    }

    /** @param size the number of gateways for which the fleet and its load are made */
    private static Map<Load, Cost> measure(int gateways, int size) {
        try (World world = new World(1)) {
            Fleet fleet = new Fleet(world, gateways, size * DEVICES_PER_GATEWAY);
            Map<Load, Cost> costs = new EnumMap<>(Load.class);
            for (Load load : Load.values()) {
                costs.put(load, load == Load.NONE ? fleet.idleCost() : fleet.cost(load, size * RATE_PER_GATEWAY));
            }
            System.out.println(gateways + " gateways, " + size * RATE_PER_GATEWAY + " messages a second");
            costs.forEach((load, cost) -> System.out.println("  " + load + ": " + cost.sum() + ", " + cost));
            assertThat(world.failures()).isEmpty();
            assertThat(fleet.clients.history().messages).allMatch(message -> message.deliveries.size() == 1);
            return costs;
        }
    }

    /** Devices with persistent sessions and their own topics, spread evenly over the gateways. */
    private static final class Fleet {
        private final World world;
        private final int gateways;
        private final Cluster cluster;
        private final Clients clients;
        private final List<Profile> devices = new ArrayList<>();

        Fleet(World world, int gateways, int count) {
            this.world = world;
            this.gateways = gateways;
            cluster = new Cluster(world, Variant.plain(), gateways);
            assertThat(cluster.start()).isTrue();
            SimProcess process = cluster.clients().newProcess("clients");
            clients =
                    new Clients(process, cluster.network().of(process), cluster.endpoints(), cluster.rocketMq()::send);
            clients.perform(new Action.Subscribe(BACKEND, "a/+/up", 1, List.of()));
            for (int i = 0; i < count; i++) {
                Profile device = Profile.of("device" + i, Protocol.MQTT5, i % gateways, Profile.LASTING);
                devices.add(device);
                clients.perform(new Action.Subscribe(device, "a/" + device.name() + "/cmd", 1, List.of()));
            }
            Collections.shuffle(devices, new Random(1));
            world.runFor(Duration.ofSeconds(10));
        }

        /** For each message of one second, including what the gateways would also do without messages. */
        Cost cost(Load load, int rate) {
            send(load, rate, 2 * devices.size()); // the first message of a topic takes another way
            Cost before = total();
            send(load, rate, rate);
            Cost cost = total().since(before, rate);
            world.runFor(Duration.ofSeconds(2));
            return cost;
        }

        /** For each gateway and second. */
        Cost idleCost() {
            world.runFor(Duration.ofSeconds(5));
            Cost before = total();
            world.runFor(Duration.ofSeconds(10));
            return total().since(before, 10.0 * gateways);
        }

        private void send(Load load, int rate, int count) {
            for (int i = 0; i < count; i++) {
                Profile device = devices.get(i % devices.size());
                String topic = "a/" + device.name() + (load == Load.TELEMETRY ? "/up" : "/cmd");
                Content content = new Content(List.of(topic), 1, Content.Option.PADDING, PAYLOAD_BYTES);
                clients.perform(
                        load == Load.SERVICE_COMMANDS
                                ? new Action.Send(content)
                                : new Action.Publish(load == Load.TELEMETRY ? device : BACKEND, content));
                world.runFor(Duration.ofSeconds(1).dividedBy(rate));
            }
        }

        /** Each request to a member is one write. No metric counts the polls for routes. */
        private Cost total() {
            SimNetwork network = cluster.network();
            return new Cost(
                    new Traffic((double) cluster.counts().sum("mqtt_broker_requests"), bytesWith("broker")),
                    new Traffic((double) cluster.counts().sum("mqtt_peer_requests"), (double)
                            network.traffic("gateway", "gateway").bytes()),
                    new Traffic((double) network.traffic("gateway", "member").writes(), bytesWith("member")));
        }

        private double bytesWith(String servers) {
            SimNetwork network = cluster.network();
            return (double) network.traffic("gateway", servers).bytes()
                    + network.traffic(servers, "gateway").bytes();
        }
    }
}
