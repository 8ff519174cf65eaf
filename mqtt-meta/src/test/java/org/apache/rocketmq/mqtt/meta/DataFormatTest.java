// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.meta.client.Metadata;
import org.apache.rocketmq.mqtt.meta.member.MembershipAdmin;
import org.apache.rocketmq.mqtt.meta.member.MetaMember;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A release must not change a folder that it cannot read, and must not make it unreadable before that is necessary. */
final class DataFormatTest {

    @TempDir
    private Path directory;

    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");

    @AfterEach
    void stop() {
        scheduler.close();
    }

    @Test
    void folderIsClosedToTheEarlierReleaseWhenFeaturesAreNotHeldAnyMore() throws Exception {
        try (Metadata held = start("d44a9946")) {
            assertThat(Feature.values()).noneMatch(held.nodes()::allSupport);
            assertThat(held.sessions().storesSentAhead()).isFalse();
            assertThat(retainOverHttp(held))
                    .as("a revision, which the earlier release would not count")
                    .isZero();
        }
        UUID partition = idAsTheEarlierReleaseReadsIt();
        assertThat(directory.resolve("raft/" + partition)).isDirectory();

        try (Metadata free = start("none")) {
            assertThat(Feature.values()).allMatch(free.nodes()::allSupport);
            assertThat(free.sessions().storesSentAhead()).isTrue();
            assertThat(retainOverHttp(free)).isPositive();
        }
        assertThatThrownBy(this::idAsTheEarlierReleaseReadsIt).hasMessageEndingWith("needs a later release");

        try (Metadata tooLate = start("d44a9946")) {
            assertThat(Feature.values()).allMatch(tooLate.nodes()::allSupport);
        }
        MembershipAdmin.reset(separateMember());
        assertThatThrownBy(this::idAsTheEarlierReleaseReadsIt).hasMessageEndingWith("needs a later release");
    }

    @Test
    void folderStaysOpenToRelease9dc8cae3WhileTheGatewayIsCompatibleWithIt() throws Exception {
        try (Metadata held = start("9dc8cae3")) {
            assertThat(Feature.values())
                    .filteredOn(each -> !held.nodes().allSupport(each))
                    .containsExactly(Feature.FLEETS, Feature.FORMAT_5, Feature.FORMAT_6);
        }
        assertThat(directory.resolve("group")).content().contains("format=3");

        start("none").close();
        assertThat(directory.resolve("group")).content().contains("format=6");

        try (Metadata tooLate = start("9dc8cae3")) {
            assertThat(Feature.values()).allMatch(tooLate.nodes()::allSupport);
        }
    }

    @Test
    void folderStaysOpenToRelease2WhileNoGatewayAsksForMore() throws Exception {
        for (String compatibleWith : List.of("2.0.0", "3", "4")) {
            try (Metadata held = start(compatibleWith)) {
                assertThat(Feature.values())
                        .filteredOn(each -> !held.nodes().allSupport(each))
                        .containsExactly(Feature.FORMAT_5, Feature.FORMAT_6);
                assertThat(held.sessions().storesKnownEntries()).isFalse();
            }
            assertThat(directory.resolve("group")).content().contains("format=4");
        }
    }

    @Test
    void folderKeepsFormat5WhileNoGatewayAsksForMore() throws Exception {
        for (String compatibleWith : List.of("2.1.0", "4", "5")) {
            try (Metadata held = start(compatibleWith)) {
                assertThat(Feature.values())
                        .filteredOn(each -> !held.nodes().allSupport(each))
                        .containsExactly(Feature.FORMAT_6);
                assertThat(held.sessions().storesKnownEntries()).isTrue();
            }
            assertThat(directory.resolve("group")).content().contains("format=5");
        }
    }

    @Test
    void folderOfALaterReleaseIsRefusedWithoutAChange() throws Exception {
        start("none").close();
        Path file = directory.resolve("group");
        Files.writeString(file, Files.readString(file).replace("format=6", "format=7"));
        Map<Path, Integer> before = contents();

        assertThatThrownBy(() -> new MetaMember(MetaSettings.alone(directory), Host.system()))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("format 7 of a later release (expected: at most 6)");
        assertThatThrownBy(() -> MembershipAdmin.reset(separateMember())).hasMessageContaining("format 7");

        assertThat(contents()).isEqualTo(before);
    }

    @Test
    void logThatAFailedStartOfTheFirstReleaseHasLeftIsMovedAway() throws Exception {
        try (Metadata first = start("none")) {
            assertThat(hasSession(first)).isFalse();
        }
        Path stray = Files.createDirectory(directory.resolve("raft/6d717474-6d65-4a61-8000-000000000001"));

        try (Metadata second = start("none")) {
            assertThat(hasSession(second)).isTrue();
        }
        assertThat(stray).doesNotExist();
    }

    private Metadata start(String compatibleWith) throws IOException, InterruptedException {
        Metadata node = Metadata.embedded(MetaSettings.alone(directory), "node-1", "", new CountingMeters(), scheduler);
        node.stayCompatibleWith(compatibleWith);
        node.start(Duration.ofSeconds(60));
        return node;
    }

    private MetaSettings separateMember() {
        return new MetaSettings("127.0.0.1:1", List.of("127.0.0.1:1"), directory, MetaSettings.Timing.DEFAULT, null);
    }

    private static long retainOverHttp(Metadata node) {
        Message message = new Message(new TopicName("a"), Payload.ofUtf8("on"), Qos.AT_LEAST_ONCE, true, null);
        return node.retained()
                .put(message, new RetainedStore.Origin.Backend(System.currentTimeMillis(), false))
                .toCompletableFuture()
                .join();
    }

    private static boolean hasSession(Metadata node) {
        return node.sessions()
                .claim(new ClientId("device"), false, null)
                .toCompletableFuture()
                .join()
                .isPresent();
    }

    private UUID idAsTheEarlierReleaseReadsIt() throws IOException {
        Properties values = new Properties();
        try (Reader file = Files.newBufferedReader(directory.resolve("group"))) {
            values.load(file);
        }
        return UUID.fromString(values.getProperty("id", ""));
    }

    private Map<Path, Integer> contents() throws IOException {
        Map<Path, Integer> hashes = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                hashes.put(file, Files.isDirectory(file) ? 0 : Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return hashes;
    }
}
