// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.meta.Cluster;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.client.MemberLink;
import org.apache.rocketmq.mqtt.meta.client.MemberNetwork;
import org.apache.rocketmq.mqtt.meta.client.Metadata;
import org.apache.rocketmq.mqtt.meta.client.RatisNetwork;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Three real members. Only their scratch files are slow, and only the links of gateways are cut. */
@Tag("slow")
@ResourceLock(Cluster.OF_MEMBERS)
final class SickHostTest {

    private static final Duration PATIENCE = Duration.ofMinutes(1);

    /** A busy machine must not end a lease. */
    private static final MetaSettings.Timing TIMING =
            new MetaSettings.Timing(Duration.ofDays(1), Duration.ofMinutes(2), Duration.ZERO, 10_000);

    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final Map<String, MetaMember> members = new TreeMap<>();
    private final Map<String, MemberLink> links = new ConcurrentHashMap<>();
    private final Set<String> hanging = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> healed = new CompletableFuture<>();

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        List<String> all = Cluster.freeAddresses(3);
        for (String self : all) {
            Path folder = directory.resolve("m" + members.size());
            MetaMember member = new MetaMember(
                    new MetaSettings(self, all, folder, TIMING, null), Host.system(), DiskRoom.of(folder), () -> {
                        if (hanging.contains(self)) {
                            healed.join();
                        }
                    });
            members.put(self, member);
            member.begin();
        }
        await().atMost(PATIENCE).until(() -> members.values().stream().allMatch(MetaMember::isReady));
    }

    @AfterEach
    void stop() {
        healed.complete(null);
        Cluster.closeAll(members.values());
        scheduler.close();
    }

    @Test
    void aLeaderWhoseDiskHangsGivesWayAndIsNamed() throws Exception {
        try (Metadata gateway = gateway()) {
            String sick = leaderExcept("");
            hanging.add(sick);

            leaderExcept(sick);
            awaitProblem(gateway::problems, sick + " has a disk that hangs");
            awaitProblem(member(sick)::problems, "hangs");

            healed.complete(null);
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(gateway.problems()).isEmpty());
        }
    }

    @Test
    void aLeaderThatAGatewayDoesNotReachGivesWayAndIsNamed() throws Exception {
        try (Metadata gateway = gateway()) {
            String sick = leaderExcept("");
            Objects.requireNonNull(links.get(sick)).close();

            leaderExcept(sick);
            awaitProblem(gateway::problems, sick + " runs, but accepts no connections");
            awaitProblem(member(sick)::problems, "gets no connections from gateway one");
        }
    }

    private Metadata gateway() throws IOException, InterruptedException {
        MemberNetwork real = new RatisNetwork(null, scheduler, Host.system());
        MemberNetwork recording = new MemberNetwork() {
            @Override
            public MemberLink connect(String address) {
                return links.computeIfAbsent(address, real::connect);
            }

            @Override
            public void probeAs(String node) {
                real.probeAs(node);
            }

            @Override
            public void close() {
                real.close();
            }
        };
        Metadata gateway = Metadata.remote(
                recording,
                List.copyOf(members.keySet()),
                "one",
                "",
                TIMING,
                new CountingMeters(),
                scheduler,
                Host.system());
        gateway.start(PATIENCE);
        return gateway;
    }

    private MetaMember member(String address) {
        return Objects.requireNonNull(members.get(address));
    }

    private String leaderExcept(String former) {
        return await().atMost(PATIENCE)
                .until(
                        () -> members.keySet().stream()
                                .filter(each -> !each.equals(former)
                                        && member(each).isLeader()
                                        && member(each).isReady())
                                .findAny(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private static void awaitProblem(Supplier<List<String>> problems, String text) {
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(problems.get()).anyMatch(each -> each.contains(text)));
    }
}
