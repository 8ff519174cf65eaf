// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.file.FormerFolder;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.Claims;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.meta.client.Metadata;
import org.apache.rocketmq.mqtt.meta.member.MetaMember;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Opens folders of an earlier version, in which all partitions had the same id and there was no partition file. Each contains
 * the sessions {@code dev-0} to {@code dev-2}, with a retained message for each.
 */
@ResourceLock(Cluster.OF_MEMBERS)
final class FormerFolderTest {

    private static final MetaSettings.Timing TIMING =
            new MetaSettings.Timing(Duration.ofDays(36_500), Duration.ofSeconds(10), Duration.ZERO, 1_000);

    /** These addresses are in the log. The ports are outside the range that the system assigns. */
    private static final List<String> MEMBERS = List.of("127.0.0.1:18081", "127.0.0.1:18082", "127.0.0.1:18083");

    @TempDir
    private Path directory;

    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");

    @AfterEach
    void stop() {
        scheduler.close();
    }

    @Test
    void metadataOfAGatewayOpens() throws Exception {
        FormerFolder.unpack("/alone-of-format-1.zip", directory);
        try (Metadata node = Metadata.embedded(
                MetaSettings.alone(directory).with(TIMING), "node-1", "", new CountingMeters(), scheduler)) {
            check(node);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void metadataOfAGatewayBecomesAPartition(boolean isOfNode) throws Exception {
        FormerFolder.unpack("/alone-of-format-1.zip", directory);
        List<String> members = Cluster.freeAddresses(isOfNode ? 3 : 1);
        String address = members.get(0);
        try (MetaMember member = new MetaMember(
                new MetaSettings(address, members, directory, TIMING, null, "", isOfNode), Host.system())) {
            member.begin();
            try (Metadata node =
                    Metadata.remote(List.of(address), null, "node-1", "", TIMING, new CountingMeters(), scheduler)) {
                check(node);
            }
        }
    }

    @Test
    void membersStartWithTheListThatTheyHad() throws Exception {
        FormerFolder.unpack("/three-of-format-1.zip", directory);
        List<MetaMember> members = new ArrayList<>();
        try (Metadata node = Metadata.remote(MEMBERS, null, "node-1", "", TIMING, new CountingMeters(), scheduler)) {
            for (String address : MEMBERS) {
                MetaMember member = new MetaMember(
                        new MetaSettings(address, MEMBERS, directory.resolve(address.replace(':', '_')), TIMING, null),
                        Host.system());
                members.add(member);
                member.begin();
            }
            check(node);
        } finally {
            Cluster.closeAll(members);
        }
    }

    private static void check(Metadata node) throws IOException, InterruptedException {
        node.start(Duration.ofSeconds(60));
        assertThat(done(node.counts()).retained()).isEqualTo(3);
        for (int i = 0; i < 3; i++) {
            assertThat(done(node.sessions().claim(Claims.of(new ClientId("dev-" + i), false, null)))
                            .isPresent())
                    .as("session " + i)
                    .isTrue();
        }
    }

    private static <T> T done(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(30, TimeUnit.SECONDS).join();
    }
}
