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
import org.apache.rocketmq.mqtt.common.port.Claims;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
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
    void folderStaysOpenToRelease220WhileTheGatewayKeepsTheWayBack() throws Exception {
        try (Metadata held = start(true)) {
            assertThat(Feature.values())
                    .filteredOn(each -> !held.nodes().allSupport(each))
                    .containsExactly(Feature.FORMAT_7);
        }
        assertThat(directory.resolve("group")).content().contains("format=6");

        try (Metadata free = start(false)) {
            assertThat(Feature.values()).allMatch(free.nodes()::allSupport);
        }
        assertThat(directory.resolve("group")).content().contains("format=7");

        try (Metadata tooLate = start(true)) {
            assertThat(Feature.values()).allMatch(tooLate.nodes()::allSupport);
        }
    }

    @Test
    void folderIsClosedToTheReleaseThatKnowsNoFormats() throws Exception {
        start(true).close();
        assertThatThrownBy(this::idAsTheEarlierReleaseReadsIt).hasMessageEndingWith("needs a later release");

        MembershipAdmin.reset(separateMember());
        assertThatThrownBy(this::idAsTheEarlierReleaseReadsIt).hasMessageEndingWith("needs a later release");
    }

    @Test
    void folderOfALaterReleaseIsRefusedWithoutAChange() throws Exception {
        start(false).close();
        Path file = directory.resolve("group");
        Files.writeString(file, Files.readString(file).replace("format=7", "format=8"));
        Map<Path, Integer> before = contents();

        assertThatThrownBy(() -> new MetaMember(MetaSettings.alone(directory), Host.system()))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("format 8 of a later release (expected: at most 7)");
        assertThatThrownBy(() -> MembershipAdmin.reset(separateMember())).hasMessageContaining("format 8");

        assertThat(contents()).isEqualTo(before);
    }

    @Test
    void logThatAFailedStartOfTheFirstReleaseHasLeftIsMovedAway() throws Exception {
        try (Metadata first = start(false)) {
            assertThat(hasSession(first)).isFalse();
        }
        Path stray = Files.createDirectory(directory.resolve("raft/6d717474-6d65-4a61-8000-000000000001"));

        try (Metadata second = start(false)) {
            assertThat(hasSession(second)).isTrue();
        }
        assertThat(stray).doesNotExist();
    }

    private Metadata start(boolean keepsWayBack) throws IOException, InterruptedException {
        Metadata node = Metadata.embedded(MetaSettings.alone(directory), "node-1", "", new CountingMeters(), scheduler);
        if (keepsWayBack) {
            node.keepWayBack();
        }
        node.start(Duration.ofSeconds(60));
        return node;
    }

    private MetaSettings separateMember() {
        return new MetaSettings("127.0.0.1:1", List.of("127.0.0.1:1"), directory, MetaSettings.Timing.DEFAULT, null);
    }

    private static boolean hasSession(Metadata node) {
        return node.sessions()
                .claim(Claims.of(new ClientId("device"), false, null))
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
