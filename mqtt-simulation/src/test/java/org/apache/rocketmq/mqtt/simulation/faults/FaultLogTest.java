// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.simulation.checks.Disturbance;
import org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.kernel.World;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class FaultLogTest {
    private static final Duration LASTS = Duration.ofSeconds(15);

    private final World world = new World(1);
    private final Cluster cluster = new Cluster(world, Variant.plain());

    @AfterEach
    void close() {
        world.close();
    }

    private List<Disturbance> recordOf(Fault... faults) {
        assertThat(cluster.start()).isTrue();
        FaultLog log = new FaultLog(cluster);
        Stream.of(faults).forEach(fault -> fault.inject(cluster, log));
        assertThat(world.runUntil(log::isHealed, Duration.ofMinutes(1))).isTrue();
        return log.disturbances();
    }

    private static Fault crash(Target member) {
        return new MemberFault(Duration.ZERO, member, MemberFault.How.CRASH, LASTS);
    }

    @Test
    void crashLastsUntilTheNextProcessIsReady() {
        assertThat(recordOf(new ServerFault(Duration.ZERO, Target.gateway(1), ServerFault.How.CRASH, LASTS)))
                .singleElement()
                .satisfies(crash -> {
                    assertThat(crash.kind()).isEqualTo(Kind.GATEWAY_CRASHED);
                    assertThat(crash.gateway()).isEqualTo(1);
                    assertThat(crash.to() - crash.from()).isGreaterThan(LASTS.toNanos());
                });
        assertThat(cluster.isReady(1)).isTrue();
    }

    @Test
    void oneFollowerExcusesNothing() {
        assertThat(recordOf(crash(new Target(Target.Role.FOLLOWER, 0)))).isEmpty();
    }

    @Test
    void leaderCountsUntilTheElection() {
        assertThat(recordOf(crash(Target.LEADER)))
                .singleElement()
                .matches(cut -> cut.to() - cut.from() < LASTS.toNanos());
    }

    @Test
    void majorityCountsUntilItIsBack() {
        assertThat(recordOf(crash(new Target(Target.Role.FOLLOWER, 0)), crash(Target.LEADER)))
                .singleElement()
                .matches(cut -> cut.to() - cut.from() >= LASTS.toNanos());
    }
}
