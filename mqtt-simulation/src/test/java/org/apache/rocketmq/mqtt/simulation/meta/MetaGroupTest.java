// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.meta;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Claims;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.Duties;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.client.Metadata;
import org.apache.rocketmq.mqtt.simulation.kernel.Machine;
import org.apache.rocketmq.mqtt.simulation.kernel.SimProcess;
import org.apache.rocketmq.mqtt.simulation.kernel.World;
import org.apache.rocketmq.mqtt.simulation.net.SimNetwork;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The real clients of three gateways compete for a session and a duty, while members and links fail. */
final class MetaGroupTest {

    private static final MetaSettings.Timing TIMING =
            new MetaSettings.Timing(Duration.ofDays(1), Duration.ofSeconds(4), Duration.ZERO, 1);
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("meta.seeds", 10));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void keepsItsInvariantsAndRecovers(int seed) {
        try (World world = new World(seed)) {
            Run run = new Run(world);
            for (int second = 0; second < 40; second++) {
                run.injectFault();
                run.gateways.forEach(run::work);
                world.runFor(Duration.ofMillis(run.random.nextInt(2_000)));
            }
            world.runFor(PATIENCE);

            assertThat(world.failures())
                    .filteredOn(failure -> !failure.text().contains("has lost its lease"))
                    .isEmpty();
            assertThat(run.calls)
                    .allMatch(CompletableFuture::isDone)
                    .anyMatch(call -> !call.isCompletedExceptionally());
            assertThat(run.gateways)
                    .allMatch(Metadata::isReady)
                    .allMatch(gateway -> run.granted.stream().allMatch(gateway.routes()::mayHave));
            assertThat(run.holders).filteredOn(BooleanSupplier::getAsBoolean).hasSize(1);
        }
    }

    @Test
    void findsALeaseThatEndsTooEarly() {
        try (World world = new World(1)) {
            Run run = new Run(world);
            run.processes.get(0).machine().setClockRate(0.2);
            world.runFor(PATIENCE);

            assertThat(world.failures()).anyMatch(failure -> failure.kind().equals("sure_lease_ended"));
        }
    }

    @Test
    void lateMessageOfAServiceReplacesNoNewerOneAfterATimeWithoutALeader() {
        try (World world = new World(1)) {
            Run run = new Run(world);
            IntStream.range(0, 3).forEach(run.group::crash);
            world.runFor(PATIENCE);
            IntStream.range(0, 3).forEach(run.group::restart);
            world.runFor(PATIENCE);
            RetainedStore store = run.gateways.get(0).retained();
            long now = run.processes.get(0).host().millis();

            world.await(store.put(retained("new"), new RetainedStore.Origin.Backend(now, false)), PATIENCE);
            world.await(store.put(retained("old"), new RetainedStore.Origin.Backend(now - 10)), PATIENCE);

            assertThat(world.await(store.find(new TopicFilter("t"), null, 1), PATIENCE)
                            .messages())
                    .extracting(message -> message.payload().utf8())
                    .containsExactly("new");
        }
    }

    private static Message retained(String text) {
        return new Message(
                new TopicName("t"), Payload.of(text.getBytes(StandardCharsets.UTF_8)), Qos.AT_LEAST_ONCE, true, null);
    }

    private static final class Run {
        final World world;
        final SimNetwork network;
        final MetaGroup group;
        final RandomGenerator random;
        final List<SimProcess> processes = new ArrayList<>();
        final List<Metadata> gateways = new ArrayList<>();
        final List<BooleanSupplier> holders = new ArrayList<>();
        final List<TopicFilter> granted = new ArrayList<>();
        final List<CompletableFuture<?>> calls = new ArrayList<>();

        Run(World world) {
            this.world = world;
            this.network = new SimNetwork(world);
            this.random = world.random("test");
            this.group = new MetaGroup(
                    world,
                    network,
                    IntStream.rangeClosed(1, 3)
                            .mapToObj(i -> world.newMachine("member-" + i, "10.0.1." + i))
                            .toList(),
                    TIMING);
            IntStream.rangeClosed(1, 3)
                    .forEach(i -> start(
                            world.newMachine("gateway-" + i, "10.0.0." + i).newProcess("gateway-" + i)));
        }

        private void start(SimProcess process) {
            Host host = process.host();
            Metadata gateway = Metadata.remote(
                    group.networkOf(process),
                    group.addresses(),
                    process.name(),
                    "",
                    TIMING,
                    new CountingMeters(),
                    host.newScheduler("timers"),
                    host);
            processes.add(process);
            gateways.add(world.await(
                    process.runBlocking("start", () -> {
                        gateway.start(PATIENCE);
                        return gateway;
                    }),
                    PATIENCE));
            group.watch(process, gateway);
            gateway.duties().join("duty", new Duties.Duty() {
                private BooleanSupplier held = () -> false;

                @Override
                public void begin(BooleanSupplier sure) {
                    if (sure.getAsBoolean() && holders.stream().anyMatch(BooleanSupplier::getAsBoolean)) {
                        world.fail("two_owners", process + " begins the duty of another gateway");
                    }
                    held = sure;
                    holders.add(sure);
                }

                @Override
                public CompletionStage<Void> end() {
                    holders.remove(held);
                    return CompletableFuture.completedStage(null);
                }
            });
            gateway.duties().ready();
        }

        void work(Metadata gateway) {
            TopicFilter filter = new TopicFilter("a/" + calls.size());
            calls.add(gateway.routes()
                    .add(filter)
                    .thenRun(() -> granted(gateway, filter))
                    .toCompletableFuture());
            calls.add(gateway.sessions()
                    .claim(Claims.of(new ClientId("c"), false, null))
                    .thenCompose(claimed -> gateway.sessions().write(claimed.claim(), List.of()))
                    .toCompletableFuture());
            calls.add(gateway.bookmarks().save("duty", Map.of("b", 1L)).toCompletableFuture());
        }

        private void granted(Metadata subscriber, TopicFilter filter) {
            granted.add(filter);
            for (Metadata other : gateways) {
                if (subscriber.nodes().isLeaseSure()
                        && other.routes().hasAllFilters()
                        && !other.routes().mayHave(filter)) {
                    world.fail(
                            "late_route",
                            other.nodes().self() + " lacks " + filter + " of "
                                    + subscriber.nodes().self());
                }
            }
        }

        void injectFault() {
            Duration time = Duration.ofMillis(random.nextInt(8_000));
            int member = random.nextBoolean() ? group.leader().orElse(0) : random.nextInt(3);
            SimProcess victim = random.nextBoolean() ? group.process(member) : processes.get(random.nextInt(3));
            Machine other = group.process(random.nextInt(3)).machine();
            switch (random.nextInt(16)) {
                case 0 -> {
                    group.crash(member);
                    Future<?> _ = world.after(time, () -> group.restart(member));
                }
                case 1 -> {
                    group.delayDisk(member, time.dividedBy(4));
                    Future<?> _ = world.after(time, () -> group.delayDisk(member, Duration.ZERO));
                }
                case 2 -> victim.pause(time);
                case 3 -> victim.slowDown(time.dividedBy(4), time);
                case 4 -> network.isolate(victim.machine(), time);
                case 5 -> network.block(other, victim.machine(), time);
                case 6 -> network.loseAnswers(victim.machine(), other, time);
                case 7 -> victim.machine().setClockRate(random.nextDouble(0.9, 1.1));
                case 8 -> victim.machine().jumpWallClock(Duration.ofMinutes(random.nextInt(-60, 60)));
                default -> {}
            }
        }
    }
}
