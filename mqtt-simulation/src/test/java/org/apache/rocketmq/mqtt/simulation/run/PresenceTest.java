// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Homes;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.Clients;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;
import org.apache.rocketmq.mqtt.simulation.cluster.Topology;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.history.Connection.End;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.history.Profile.Protocol;
import org.apache.rocketmq.mqtt.simulation.kernel.SimProcess;
import org.apache.rocketmq.mqtt.simulation.kernel.World;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerFault;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerGroup;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerSetup;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Flavour;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Replication;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A service keeps a table of online devices by the rule of docs/guides/events.md. It must agree with the API. */
final class PresenceTest {

    private static final int NODES = 3;
    private static final String EVENTS_TOPIC = "MQTT_CLIENT_EVENTS";
    private static final int FOR_GOOD = 3_600_000;

    /** Enough for a lease, and for the time that a gateway has to report an end. */
    private static final Duration SETTLING = Duration.ofSeconds(45);

    private final List<Event> events = new ArrayList<>();
    private World world;
    private Cluster cluster;
    private Clients clients;
    private boolean losesLease;

    private record Event(String type, String client, long epoch, long sequence, String gateway, String reason) {}

    @AfterEach
    void close() {
        try (World closed = world) {
            assertThat(closed.failures())
                    .allMatch(each -> losesLease && each.toString().contains("has lost its lease"));
        }
    }

    @Test
    void theTableIsRightAfterKillsOfAllNodes() {
        start(Variant.plain().with(Variant.TOPOLOGY, Topology.EQUAL_NODES.name()));
        List<String> returning = new ArrayList<>();
        for (int node = 0; node < NODES; node++) {
            returning.add(connect("returning" + node, node).name());
            Profile clean = connect("clean" + node, node);
            Profile stored = new Profile("stored" + node, Protocol.MQTT5, node, Profile.LASTING, 10, 20, 1, 0);
            clients.perform(new Action.Connect(stored));
            Profile leaving = connect("leaving" + node, node);
            world.runFor(Duration.ofSeconds(2));

            // The metadata learns of these two, but their events are still in the gateway's memory.
            Profile late = connect("late" + node, node);
            clients.perform(new Action.Leave(leaving, End.DISCONNECTED, FOR_GOOD, 0));
            world.runFor(Duration.ofMillis(40));
            vanish(clean, stored, late);
            cluster.gateway(node).crash(Duration.ofSeconds(node == 0 ? 1 : 20));
            world.runFor(SETTLING);

            assertThat(reasons(clean)).containsExactly("gateway_lost");
            assertThat(reasons(leaving)).containsExactly("unknown");
            assertThat(events).noneMatch(event -> event.client.equals(late.name()));
            assertOnline(returning);
        }
        Profile last = connect("last", 0);
        world.runFor(Duration.ofSeconds(2));
        vanish(last);
        for (int node = 0; node < NODES; node++) {
            cluster.gateway(node).powerOff(Duration.ofSeconds(5));
        }
        world.runFor(SETTLING);

        assertOnline(returning);
    }

    @Test
    void theClientsOfAGatewayWithoutALeaseAreOffline() {
        start(Variant.plain().with(Variant.FURTHER_GROUPS, "2"));
        Profile[] gone = IntStream.range(0, 6)
                .mapToObj(number -> connect("gone" + number, 0))
                .toArray(Profile[]::new);
        connect("returning", 0);
        world.runFor(Duration.ofSeconds(2));

        vanish(gone);
        losesLease = true;
        cluster.gateway(0).forEachPart(process -> process.pause(Duration.ofSeconds(25)));
        world.runFor(Duration.ofSeconds(20));
        assertThat(gone).allSatisfy(device -> assertThat(reasons(device)).containsExactly("gateway_lost"));
        world.runFor(Duration.ofSeconds(15));

        assertOnline(List.of("returning"));
    }

    @Test
    void aConnectionThatHasMovedEndsWithItsLastGateway() {
        start(Variant.plain());
        Profile moving = Profile.of("moving", Protocol.MQTT5, NODES, 0);
        clients.perform(new Action.Connect(moving));
        world.runFor(Duration.ofSeconds(2));
        int first = gatewayOf(moving);

        cluster.gateway(first).stop(Duration.ofHours(1));
        world.runFor(SETTLING);
        assertThat(events).extracting(Event::type).containsExactly("connected");
        int second = gatewayOf(moving);
        vanish(moving);
        cluster.gateway(second).crash(Duration.ofSeconds(1));
        world.runFor(SETTLING);

        assertOnline(List.of());
        assertThat(events.getLast().gateway)
                .isEqualTo(cluster.gateway(second).machine().name());
    }

    @ParameterizedTest
    @EnumSource(names = {"FAILOVER", "POWER_LOSS"})
    void theTableIsRightAfterABrokerHasLostEvents(BrokerFault fault) {
        start(new Variant(
                List.of(new BrokerSetup(Flavour.V5, Replication.CONTROLLER_ASYNC, false, false, false)),
                new TreeMap<>()));
        Profile leaving = connect("leaving", 0);
        world.runFor(Duration.ofSeconds(15));
        List<Event> lost = new ArrayList<>();
        cluster.rocketMq().onLost((message, isLost) -> {
            if (message.topic().equals(EVENTS_TOPIC)) {
                lost.add(read(message.body()));
                events.remove(lost.getLast());
            }
        });

        BrokerGroup broker = cluster.rocketMq().brokers().getFirst();
        broker.inject(BrokerFault.REPLICATION_LAG, Duration.ofSeconds(1));
        connect("coming", 1);
        clients.perform(new Action.Leave(leaving, End.DISCONNECTED, FOR_GOOD, 0));
        world.runFor(Duration.ofMillis(200));
        broker.inject(fault, Duration.ofSeconds(5));
        world.runFor(SETTLING);

        assertThat(lost).extracting(Event::type).contains("connected", "disconnected");
        assertThat(reasons(leaving)).containsExactly("disconnect");
        assertOnline(List.of("coming"));
    }

    @Test
    void aQuietClusterWritesNothingForPresence() {
        start(Variant.plain());
        connect("device", 0);
        world.runFor(SETTLING);
        List<Command> commands = new ArrayList<>();
        cluster.forEachGroup(group -> group.onCommit((entry, reply) -> commands.addAll(entry.commands())));

        world.runFor(SETTLING);

        assertThat(commands).isNotEmpty().noneMatch(Command.TakeEndedConnections.class::isInstance);
    }

    @Test
    void anOrdinaryEndIsReportedOnce() {
        start(Variant.plain());
        Profile device = connect("device", 0);
        world.runFor(Duration.ofSeconds(2));

        clients.perform(new Action.Leave(device, End.REPLACED, 0, 1));
        world.runFor(Duration.ofSeconds(2));
        clients.perform(new Action.Leave(device, End.DISCONNECTED, FOR_GOOD, 0));
        world.runFor(SETTLING);

        assertThat(reasons(device)).containsExactly("taken_over", "disconnect");
        assertThat(events)
                .as("above the epochs of any earlier installation")
                .allMatch(event -> event.epoch > Homes.epochAt(world.startMillis(), Homes.ROOT));
    }

    @Test
    void aConnectionFromBeforeTheEndOfAnUpgradeGetsItsEnd() {
        start(Variant.plain().with(Variant.COMPATIBLE_WITH, "6"));
        cluster.endUpgrade();
        cluster.gateway(0).stop(Duration.ofSeconds(1));
        world.runFor(Duration.ofSeconds(15));
        Profile device = connect("device", 0);
        world.runFor(Duration.ofSeconds(2));
        cluster.gateway(1).stop(Duration.ofSeconds(1));
        cluster.gateway(2).stop(Duration.ofSeconds(1));
        world.runFor(Duration.ofSeconds(15));

        vanish(device);
        cluster.gateway(0).crash(Duration.ofSeconds(1));
        world.runFor(SETTLING);

        assertThat(reasons(device)).containsExactly("gateway_lost");
    }

    private void start(Variant variant) {
        world = new World(1);
        cluster = new Cluster(world, variant.with("clientEvents", "true"));
        cluster.rocketMq().onStored(message -> {
            if (message.topic().equals(EVENTS_TOPIC)) {
                events.add(read(message.body()));
            }
        });
        assertThat(cluster.start()).isTrue();
        SimProcess process = cluster.clients().newProcess("clients");
        clients = new Clients(process, cluster.network().of(process), cluster.endpoints(), cluster.rocketMq()::send);
    }

    private static Event read(byte[] body) {
        JsonObject json =
                JsonParser.parseString(new String(body, StandardCharsets.UTF_8)).getAsJsonObject();
        return new Event(
                json.get("type").getAsString(),
                json.get("client").getAsString(),
                json.get("epoch").getAsLong(),
                json.get("sequence").getAsLong(),
                json.get("gateway").getAsString(),
                json.has("reason") ? json.get("reason").getAsString() : "");
    }

    /** With a clean session and no will. */
    private Profile connect(String name, int gateway) {
        Profile device = Profile.of(name, Protocol.MQTT5, gateway, 0);
        clients.perform(new Action.Connect(device));
        return device;
    }

    private void vanish(Profile... devices) {
        for (Profile device : devices) {
            clients.perform(new Action.Leave(device, End.SILENT, FOR_GOOD, 0));
        }
    }

    private List<String> reasons(Profile device) {
        return events.stream()
                .filter(event -> event.client.equals(device.name()) && event.type.equals("disconnected"))
                .map(Event::reason)
                .toList();
    }

    private void assertOnline(List<String> expected) {
        Map<String, Event> table = new TreeMap<>();
        Comparator<Event> order = Comparator.comparingLong(Event::epoch).thenComparingLong(Event::sequence);
        Set<Long> open = new TreeSet<>();
        for (Event event : events.stream().sorted(order).toList()) {
            if (event.type.equals("connected")) {
                table.put(event.client, event);
                open.add(event.epoch);
            } else if (event.type.equals("disconnected")) {
                table.remove(event.client);
                open.remove(event.epoch);
            }
        }
        assertThat(table.keySet())
                .containsExactlyInAnyOrderElementsOf(expected)
                .containsExactlyInAnyOrderElementsOf(
                        connected().stream().map(each -> each.client().value()).toList());
        assertThat(open).as("connections without their end").hasSameSizeAs(expected);
    }

    private int gatewayOf(Profile device) {
        String node = connected().stream()
                .filter(each -> each.client().value().equals(device.name()))
                .findFirst()
                .orElseThrow()
                .node();
        return IntStream.range(0, NODES)
                .filter(index -> cluster.gateway(index).machine().name().equals(node))
                .findFirst()
                .orElseThrow();
    }

    /** The list from which the API answers. */
    private List<ClientDirectory.Entry> connected() {
        CompletableFuture<ClientDirectory.Page> page = new CompletableFuture<>();
        IntStream.range(0, NODES)
                .mapToObj(cluster::gateway)
                .filter(gateway -> gateway.server().isPresent())
                .findFirst()
                .orElseThrow()
                .tell(gateway -> {
                    var _ = gateway.metadata()
                            .clients()
                            .list(new ClientDirectory.Selection("", ClientDirectory.State.CONNECTED, null), null, 100)
                            .thenAccept(page::complete);
                });
        world.runFor(Duration.ofSeconds(1));
        assertThat(page).isCompleted();
        return page.join().entries();
    }
}
