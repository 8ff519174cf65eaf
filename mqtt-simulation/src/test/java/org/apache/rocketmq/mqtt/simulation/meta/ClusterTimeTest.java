// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.meta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.client.Metadata;
import org.apache.rocketmq.mqtt.meta.clock.ClusterClock;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.simulation.kernel.Machine;
import org.apache.rocketmq.mqtt.simulation.kernel.SimProcess;
import org.apache.rocketmq.mqtt.simulation.kernel.World;
import org.apache.rocketmq.mqtt.simulation.net.SimNetwork;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A gateway and separate members. */
final class ClusterTimeTest {

    private static final MetaSettings.Timing TIMING =
            new MetaSettings.Timing(Duration.ofDays(1), Duration.ofSeconds(4), Duration.ZERO, 1);
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration WEEK = Duration.ofDays(7);

    private final World world = new World(1);
    private final Machine right = world.newMachine("right", "10.0.0.1");
    private final Machine own = world.newMachine("gateway", "10.0.0.2");
    private final CountingMeters meters = new CountingMeters();
    private final List<Machine> members = new ArrayList<>();

    /** By how much the leaders have moved the time by which retained messages age. */
    private final List<Long> lags = new ArrayList<>();

    private MetaGroup group;
    private Metadata gateway;
    private Host host;

    private void start(int size) {
        IntStream.range(0, size).forEach(i -> members.add(world.newMachine("member-" + i, "10.0.1." + (i + 1))));
        group = new MetaGroup(world, new SimNetwork(world), members, TIMING);
        group.onCommit((entry, _) -> entry.commands().forEach(command -> {
            if (command instanceof Command.SetClockLag(long millis)) {
                lags.add(millis);
            }
        }));
        SimProcess process = own.newProcess("gateway");
        ClusterClock clock = new ClusterClock(process.host());
        host = clock.host();
        gateway = Metadata.remote(
                group.networkOf(process),
                group.addresses(),
                "gateway",
                "",
                TIMING,
                meters,
                host.newScheduler("t"),
                host);
        gateway.keepTime(clock, meters);
        world.await(
                process.runBlocking("start", () -> {
                    gateway.start(PATIENCE);
                    return gateway;
                }),
                PATIENCE);
    }

    @AfterEach
    void close() {
        world.close();
    }

    private void assertRightTime() {
        assertThat(host.millis()).isCloseTo(right.millis(), within(20L));
    }

    @Test
    void aJumpHasNoEffectAndIsReportedUntilItEnds() {
        start(3);
        own.jumpWallClock(WEEK);
        assertRightTime();
        members.get(1).jumpWallClock(Duration.ofMinutes(-5));
        world.runFor(PATIENCE);

        assertRightTime();
        assertThat(meters.gauge("mqtt_clock_ahead_ms")).isCloseTo(WEEK.toMillis(), within(20L));
        assertThat(gateway.problems())
                .satisfiesExactly(
                        text -> assertThat(text).startsWith("the clock of this host is 7 days ahead of the cluster"),
                        text -> assertThat(text).contains("member 10.0.1.2:25000 is 5 minutes behind the cluster"));

        own.jumpWallClock(WEEK.negated());
        members.get(1).jumpWallClock(Duration.ofMinutes(5));
        world.runFor(PATIENCE);

        assertThat(host.millis()).isEqualTo(own.millis());
        assertThat(meters.gauge("mqtt_clock_ahead_ms")).isZero();
        assertThat(gateway.problems()).isEmpty();
    }

    @Test
    void aGatewayThatStartsWithAWrongClockJoinsWithTheRightTime() {
        own.jumpWallClock(WEEK.negated());
        start(3);

        assertRightTime();
    }

    /** A machine that was suspended finds the same: all system clocks are ahead of its monotonic one. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void followsACorrectionOfAllClocksWithoutWaitingForTheNextRound(int size) {
        start(size);
        world.machines().forEach(machine -> machine.jumpWallClock(WEEK));
        var _ = host.millis();
        world.runFor(Duration.ofMillis(50));

        assertRightTime();
        world.runFor(PATIENCE);
        assertThat(lags.getLast()).isCloseTo(WEEK.toMillis(), within(1_000L));
    }

    @Test
    void keepsTheTimeIfOneMemberIsDownAndAnotherOneIsWrong() {
        start(3);
        group.crash(0);
        members.get(1).jumpWallClock(WEEK);
        world.runFor(PATIENCE);

        assertRightTime();
        assertThat(lags).allMatch(lag -> Math.abs(lag) < PATIENCE.toMillis());
    }

    /** After a loss of power, two members return, and Raft elects one before they can compare their clocks. */
    @ParameterizedTest
    @CsvSource({"0, 7", "1, 7", "0, -7", "1, -7"})
    void aLeaderThatStartsWithAWrongClockStampsNoEntryWithIt(int wrong, int days) {
        start(3);
        IntStream.range(0, 3).forEach(group::crash);
        members.get(wrong).jumpWallClock(Duration.ofDays(days));
        world.runFor(Duration.ofSeconds(2));
        lags.clear();
        for (int member = 0; member < 2; member++) {
            group.restart(member);
            group.closePort(member, Duration.ofSeconds(5));
        }
        world.runFor(PATIENCE);

        assertThat(gateway.isReady()).isTrue();
        assertRightTime();
        assertThat(lags).isNotEmpty().allMatch(lag -> lag > 0 && lag < PATIENCE.toMillis());
    }
}
