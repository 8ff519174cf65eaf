// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.meta;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.client.MemberLink;
import org.apache.rocketmq.mqtt.simulation.kernel.World;
import org.apache.rocketmq.mqtt.simulation.net.SimNetwork;
import org.junit.jupiter.api.AfterEach;

final class ModelLogTest extends LogContract {

    private final World world = new World(1);
    private final MetaGroup group = new MetaGroup(
            world,
            new SimNetwork(world),
            IntStream.rangeClosed(1, MEMBERS)
                    .mapToObj(i -> world.newMachine("member-" + i, "10.0.1." + i))
                    .toList(),
            MetaSettings.Timing.DEFAULT);
    private final List<MemberLink> links = group.addresses().stream()
            .map(group.networkOf(world.newMachine("gateway", "10.0.0.1").newProcess("gateway"))::connect)
            .toList();

    @AfterEach
    void close() {
        try (world) {
            assertThat(world.failures()).isEmpty();
        }
    }

    @Override
    MemberLink link(int member) {
        return links.get(member);
    }

    @Override
    void stop(int member) {
        group.crash(member);
    }

    @Override
    void start(int member) {
        group.restart(member);
    }

    @Override
    <T> T await(CompletionStage<T> stage) {
        return world.await(stage, Duration.ofMinutes(1));
    }

    @Override
    <T> T eventually(Supplier<Optional<T>> attempt) {
        Optional<T> result = attempt.get();
        for (int i = 0; i < 100 && result.isEmpty(); i++) {
            world.runFor(Duration.ofMillis(100));
            result = attempt.get();
        }
        return result.orElseThrow();
    }
}
