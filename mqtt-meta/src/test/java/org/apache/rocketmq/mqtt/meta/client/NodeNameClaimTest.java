// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.Nodes.Node;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.meta.Cluster;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.client.lease.NodeNameClaim;
import org.apache.rocketmq.mqtt.meta.member.MetaMember;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Several processes with the same node name. */
final class NodeNameClaimTest {

    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private static final MetaSettings.Timing TIMING =
            new MetaSettings.Timing(Duration.ofDays(1), Duration.ofSeconds(4), Duration.ZERO, 100_000);

    @TempDir
    private Path directory;

    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final List<Metadata> processes = new ArrayList<>();
    private MetaMember member;

    @BeforeEach
    void start() throws IOException, InterruptedException {
        member = new MetaMember(MetaSettings.alone(directory).with(TIMING), Host.system());
        member.start(PATIENCE);
    }

    @AfterEach
    void stop() throws IOException {
        for (Metadata process : processes) {
            process.close();
        }
        member.close();
        scheduler.close();
    }

    @Test
    void refusesTheNameOfARunningProcess() throws IOException, InterruptedException {
        Metadata first = process("first.invalid:7001");
        first.start(PATIENCE);
        Metadata second = process("second.invalid:7001");

        Throwable fault = catchThrowable(() -> second.start(PATIENCE));

        assertThat(GatewayException.of(fault).category()).isEqualTo(Category.FATAL);
        assertThat(fault).hasMessageContaining("node name: n").hasMessageContaining("first.invalid:7001");
        assertThat(first.isReady()).isTrue();
        assertThat(first.nodes().living()).extracting(Node::peerAddress).containsExactly("first.invalid:7001");
    }

    @Test
    void acceptsTheNameOfADeadProcessAfterItsLease() throws IOException, InterruptedException {
        Metadata first = process("first.invalid:7001");
        first.start(PATIENCE);
        first.close();
        Metadata second = process("second.invalid:7001");

        second.start(PATIENCE);

        assertThat(second.nodes().living()).extracting(Node::peerAddress).containsExactly("second.invalid:7001");
        assertThat(second.isReady()).isTrue();
    }

    @Test
    void detectsALocalAddressWithoutAListener() throws IOException {
        String address = Cluster.freeAddresses(1).get(0);
        int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
        try (ServerSocket listening = new ServerSocket()) {
            listening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            assertThat(NodeNameClaim.isUnused(address)).isFalse();
        }
        assertThat(NodeNameClaim.isUnused(address)).isTrue();
        assertThat(NodeNameClaim.isUnused("somewhere.invalid:1")).isFalse();
        assertThat(NodeNameClaim.isUnused("")).isFalse();
        assertThat(NodeNameClaim.isUnused("127.0.0.1:no")).isFalse();
    }

    private Metadata process(String address) {
        Metadata process = new Metadata(
                null, new LocalTransport(member), "n", address, TIMING, new CountingMeters(), scheduler, Host.system());
        processes.add(process);
        return process;
    }
}
