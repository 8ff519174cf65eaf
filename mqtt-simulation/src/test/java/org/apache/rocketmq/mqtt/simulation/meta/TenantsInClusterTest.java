// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.meta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.access.AccessFeed;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.access.TenantEntry;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Claims;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.cs.guard.SharedRate;
import org.apache.rocketmq.mqtt.cs.guard.TenantRates;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.client.Metadata;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Homes;
import org.apache.rocketmq.mqtt.simulation.kernel.Machine;
import org.apache.rocketmq.mqtt.simulation.kernel.SimProcess;
import org.apache.rocketmq.mqtt.simulation.kernel.World;
import org.apache.rocketmq.mqtt.simulation.net.SimNetwork;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Several gateways share the rates of a tenant, and finish its deletion. */
final class TenantsInClusterTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Tenant ACME = new Tenant("acme");
    private static final int LIMIT = 600;
    private static final int SECONDS = 5;

    private final World world = new World(1);
    private final SimNetwork network = new SimNetwork(world);
    private final List<MetaGroup> groups = new ArrayList<>();
    private final List<Client> clients = new ArrayList<>();
    private final List<Gateway> gateways = new ArrayList<>();
    private int requests;

    private record Gateway(SimProcess process, Metadata metadata, Tenants tenants, TenantRates rates) {}

    /** Publishes whenever the gateway reads from it. */
    private final class Client {
        final Gateway gateway;
        final SharedRate.Publisher publisher;
        final Duration interval;
        int published;
        int pauses;
        boolean isStopped;

        /** @param interval zero floods */
        Client(Gateway gateway, Duration interval) {
            this.gateway = gateway;
            this.publisher = gateway.rates.of(ACME, QuotaKind.MESSAGE_RATE).newPublisher();
            this.interval = interval;
            clients.add(this);
            later();
        }

        private void later() {
            Future<?> _ = gateway.process.host().after(interval, this::publish);
        }

        private void publish() {
            while (!isStopped) {
                published++;
                CompletionStage<Void> pause = publisher.take(1);
                if (pause != null) {
                    pauses++;
                    pause.thenRun(this::later);
                    return;
                } else if (!interval.isZero()) {
                    later();
                    return;
                }
            }
        }
    }

    @AfterEach
    void close() {
        assertThat(world.failures()).allMatch(failure -> failure.text().contains("has lost its lease"));
        world.close();
    }

    private void start(int groupCount) {
        for (int i = 0; i < groupCount; i++) {
            int number = i;
            List<Machine> machines = IntStream.rangeClosed(1, 3)
                    .mapToObj(member ->
                            world.newMachine("member-" + number + "-" + member, "10.1." + number + "." + member))
                    .toList();
            groups.add(new MetaGroup(world, network, machines, MetaSettings.Timing.DEFAULT, number, MetaAge.NEW));
        }
        IntStream.rangeClosed(1, 3).forEach(number -> gateways.add(startGateway(number)));
        world.runFor(Duration.ofSeconds(3));
        TenantEntry entry = new TenantEntry(ACME, TenantEntry.State.ACTIVE, 1, List.of());
        call(gateway -> gateway.tenants.replace(ACME, null, entry));
    }

    private Gateway startGateway(int number) {
        String name = "gateway-" + number;
        SimProcess process = world.newMachine(name, "10.0.0." + number).newProcess(name);
        Host host = process.host();
        Metadata metadata = Metadata.remote(
                addresses -> groups.get(Homes.ROOT).networkOf(process),
                groups.stream().map(MetaGroup::addresses).toList(),
                name,
                "",
                MetaSettings.Timing.DEFAULT,
                new CountingMeters(),
                host.newScheduler("timers"),
                host);
        return world.await(
                process.runBlocking("start", () -> {
                    metadata.start(PATIENCE);
                    Tenants tenants = Tenants.of(new AccessFeed(metadata.access(), process.loop(), host::nanos));
                    metadata.removeDeleted(tenants, tenant -> CompletableFuture.completedStage(null));
                    metadata.duties().ready();
                    return new Gateway(process, metadata, tenants, new TenantRates(host, metadata.quotas(), tenants));
                }),
                PATIENCE);
    }

    private <T> T call(Function<Gateway, CompletionStage<T>> operation) {
        Gateway gateway = gateways.stream()
                .filter(each -> each.process.isAlive())
                .findFirst()
                .orElseThrow();
        return world.await(Stages.start(() -> operation.apply(gateway), gateway.process.loop()), PATIENCE);
    }

    private void startLimited(long limit) {
        start(1);
        call(gateway -> gateway.metadata.quotas().set(ACME.prefix(), QuotaKind.MESSAGE_RATE, limit));
    }

    private Client flood(int gateway) {
        return new Client(gateways.get(gateway), Duration.ZERO);
    }

    /** Checks the sum while the shares change, and returns the rate of each client afterwards. */
    private List<Double> ratesAfter(int seconds) {
        assertThat(sum(measure(seconds)) * seconds).isLessThan(LIMIT * (seconds + 1.1));
        return measure(SECONDS);
    }

    private List<Double> measure(int seconds) {
        clients.forEach(client -> client.published = 0);
        world.runFor(Duration.ofSeconds(seconds));
        return clients.stream()
                .map(client -> (double) client.published / seconds)
                .toList();
    }

    private static double sum(List<Double> rates) {
        return rates.stream().mapToDouble(rate -> rate).sum();
    }

    @Test
    void theRateFollowsTheClients() {
        startLimited(LIMIT);
        flood(0);
        assertThat(sum(ratesAfter(3))).isCloseTo(LIMIT, withinPercentage(2));

        IntStream.of(0, 0, 1, 1, 2).forEach(this::flood);
        assertThat(ratesAfter(8)).allSatisfy(rate -> assertThat(rate).isCloseTo(LIMIT / 6.0, withinPercentage(5)));

        gateways.get(0).process.crash();
        assertThat(sum(ratesAfter(15))).isCloseTo(LIMIT, withinPercentage(2));

        groups.get(Homes.ROOT).crash(0);
        groups.get(Homes.ROOT).crash(1);
        assertThat(sum(ratesAfter(1))).isCloseTo(LIMIT, withinPercentage(2));
    }

    @Test
    void aQuietClientIsNotPausedBesideAFlood() {
        startLimited(LIMIT);
        Client quiet = new Client(gateways.get(0), Duration.ofMillis(200));
        flood(0);
        flood(1);
        assertThat(sum(ratesAfter(6))).isCloseTo(LIMIT, withinPercentage(2));
        assertThat(quiet.pauses).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 50, 1_000})
    void connectionsThatPublishAndEndKeepToTheRate(int messagesOfEach) {
        startLimited(LIMIT);
        Gateway gateway = gateways.get(0);
        int seconds = 20;
        int[] published = {0};
        for (int millis = 0; millis < seconds * 1_000; millis++) {
            gateway.process.loop().execute(() -> published[0] += publishAndEnd(gateway, messagesOfEach));
            world.runFor(Duration.ofMillis(1));
        }
        // A full bucket at the start, the debts of a second, and the connections before the first share is known.
        assertThat(published[0]).isBetween(LIMIT * (seconds - 3), LIMIT * (seconds + 3) + 10 * messagesOfEach);
    }

    private static int publishAndEnd(Gateway gateway, int messages) {
        if (gateway.rates.refusalOfConnections(ACME) != null) {
            return 0;
        }
        SharedRate.Publisher connection =
                gateway.rates.of(ACME, QuotaKind.MESSAGE_RATE).newPublisher();
        IntStream.range(0, messages).forEach(i -> connection.take(1));
        connection.close();
        return messages;
    }

    @Test
    void gatewaysShareOneMessageASecond() {
        startLimited(1);
        IntStream.range(0, 3).forEach(this::flood);
        world.runFor(Duration.ofSeconds(10));
        assertThat(measure(60)).allSatisfy(rate -> assertThat(rate).isCloseTo(1 / 3.0, withinPercentage(15)));
    }

    @Test
    void anIdleTenantCostsNoCommandAndARemovedLimitEndsThePauses() {
        startLimited(LIMIT);
        Client first = flood(0);
        world.runFor(Duration.ofSeconds(3));
        first.isStopped = true;
        world.runFor(Duration.ofSeconds(10));
        groups.get(Homes.ROOT)
                .onCommit((entry, reply) -> requests += (int) entry.commands().stream()
                        .filter(Command.ShareRates.class::isInstance)
                        .count());
        world.runFor(Duration.ofSeconds(10));
        assertThat(requests).isZero();

        new Client(gateways.get(1), Duration.ofNanos(500_000));
        assertThat(sum(ratesAfter(3))).isCloseTo(LIMIT, withinPercentage(2));
        call(gateway -> gateway.metadata.quotas().set(ACME.prefix(), QuotaKind.MESSAGE_RATE, null));
        world.runFor(Duration.ofSeconds(2));
        assertThat(sum(measure(1))).isGreaterThan(2 * LIMIT);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void anotherGatewayFinishesADeletionAfterACrash(int groupCount) {
        start(groupCount);
        call(gateway -> Stages.all(IntStream.range(0, 600)
                .mapToObj(i -> store(gateway.metadata, i))
                .toList()));
        groups.get(groupCount - 1)
                .onCommit((entry, reply) -> entry.commands().forEach(command -> {
                    if (command instanceof Command.RemoveTenant remove && requests++ == 0) {
                        gateways.stream()
                                .filter(each -> each.metadata.nodes().self().equals(remove.node()))
                                .forEach(each -> world.after(Duration.ZERO, each.process::crash));
                    }
                }));
        TenantEntry entry = gateways.get(0).tenants.find(ACME);
        gateways.get(0)
                .process
                .loop()
                .execute(() -> gateways.get(0).tenants.replace(ACME, entry, entry.with(TenantEntry.State.DELETING)));

        assertThat(world.runUntil(
                        () -> gateways.stream()
                                .allMatch(each -> !each.process.isAlive()
                                        || each.tenants.all().isEmpty()),
                        PATIENCE))
                .isTrue();
        assertThat(gateways).filteredOn(each -> each.process.isAlive()).hasSize(2);
        Answer.StatusCounts left = call(gateway -> gateway.metadata.counts());
        assertThat(List.of(left.sessions(), left.retained())).containsOnly(0L);
    }

    private static CompletionStage<?> store(Metadata metadata, int device) {
        ClientId client = ACME.qualify(new ClientId("car-" + device));
        Message state = new Message(
                ACME.qualify(new TopicName("cars/" + device)), Payload.ofUtf8("on"), Qos.AT_LEAST_ONCE, true, client);
        return metadata.sessions()
                .claim(Claims.of(client, false, null))
                .thenCompose(claimed -> metadata.retained().put(state, new Origin.Published(claimed.claim())));
    }
}
