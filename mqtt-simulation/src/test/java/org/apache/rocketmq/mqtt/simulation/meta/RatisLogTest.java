// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.meta;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.client.MemberLink;
import org.apache.rocketmq.mqtt.meta.client.MemberNetwork;
import org.apache.rocketmq.mqtt.meta.client.RatisNetwork;
import org.apache.rocketmq.mqtt.meta.member.MetaMember;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class RatisLogTest extends LogContract {

    /** The system never chooses these ports itself, so no connection gets one while its member is down. */
    private static final int FIRST_PORT = 31_700;

    @TempDir
    private Path directory;

    private final Host host = Host.system();
    private final ThreadScheduler scheduler = host.newScheduler("test-scheduler");
    private final MemberNetwork network = new RatisNetwork(null, scheduler, host);
    private final List<String> addresses = IntStream.range(FIRST_PORT, FIRST_PORT + 100)
            .filter(RatisLogTest::isFree)
            .limit(MEMBERS)
            .mapToObj(port -> "127.0.0.1:" + port)
            .toList();
    private final List<MemberLink> links =
            addresses.stream().map(network::connect).toList();
    private final Map<Integer, MetaMember> members = new HashMap<>();

    private static boolean isFree(int port) {
        try (ServerSocket probe = new ServerSocket(port)) {
            return probe.isBound();
        } catch (IOException e) {
            return false;
        }
    }

    @BeforeEach
    void startAll() throws IOException {
        for (int member = 0; member < MEMBERS; member++) {
            start(member);
        }
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .until(() -> members.values().stream().allMatch(MetaMember::isReady));
    }

    @AfterEach
    void close() throws IOException {
        links.forEach(MemberLink::close);
        network.close();
        scheduler.close();
        for (MetaMember member : members.values()) {
            member.close();
        }
    }

    @Override
    MemberLink link(int member) {
        return links.get(member);
    }

    @Override
    void stop(int member) throws IOException {
        Objects.requireNonNull(members.remove(member)).close();
    }

    @Override
    void start(int member) throws IOException {
        MetaMember started = new MetaMember(
                new MetaSettings(
                        addresses.get(member),
                        addresses,
                        directory.resolve("member-" + member),
                        MetaSettings.Timing.DEFAULT,
                        null),
                host);
        members.put(member, started);
        started.begin();
    }

    @Override
    <T> T await(CompletionStage<T> stage) {
        return host.join(host.within(Duration.ofMinutes(1), stage));
    }

    @Override
    <T> T eventually(Supplier<Optional<T>> attempt) {
        return Awaitility.await()
                .dontCatchUncaughtExceptions()
                .atMost(Duration.ofMinutes(2))
                .until(attempt::get, Optional::isPresent)
                .orElseThrow();
    }
}
