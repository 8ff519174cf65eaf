// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.command.Entry;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Damages a file that the Raft library has written. */
final class LogScanTest {

    private static final Path OPEN = Path.of("log_inprogress_0");

    @TempDir
    private static Path directory;

    private static byte[] intact = {};
    private static long last;

    @BeforeAll
    static void write() throws IOException, InterruptedException {
        try (MetaMember member = new MetaMember(MetaSettings.alone(directory), Host.system())) {
            member.start(Duration.ofSeconds(20));
            for (int i = 0; i < 3; i++) {
                Entry entry = new Entry(0, "sender-" + i, 1, List.of());
                member.submit(MetaCodec.ENTRY.encode(entry))
                        .toCompletableFuture()
                        .join();
            }
        }
        RaftLogFolder log = RaftLogFolder.find(directory, Optional.empty()).orElseThrow();
        intact = Files.readAllBytes(log.segments().get(0));
        last = log.scan(entry -> {}).lastIndex();
    }

    private static int positionOf(String text) {
        return new String(intact, StandardCharsets.ISO_8859_1).indexOf(text);
    }

    @Test
    void findsEachChangedByteBeforeTheLastEntry() {
        assertThat(LogScan.damageOf(OPEN, intact)).isEmpty();
        assertThat(last).isEqualTo(3);
        for (int at = 0; at < positionOf("sender-1"); at++) {
            byte[] changed = intact.clone();
            changed[at] ^= 0x55;
            assertThat(LogScan.damageOf(OPEN, changed)).as("byte " + at).isPresent();
        }
    }

    @Test
    void namesTheDamagedEntry() {
        byte[] changed = intact.clone();
        changed[positionOf("sender-1")] = 0;

        assertThat(LogScan.damageOf(OPEN, changed).map(LogScan.Damage::index)).contains(2L);
    }

    @Test
    void incompleteLastEntryIsDamageOnlyInAClosedFile() {
        byte[] cut = Arrays.copyOf(intact, positionOf("sender-2"));

        assertThat(LogScan.damageOf(OPEN, cut)).isEmpty();
        assertThat(LogScan.damageOf(OPEN, Arrays.copyOf(cut, 4_096))).isEmpty();
        assertThat(LogScan.damageOf(Path.of("log_0-3"), cut).map(LogScan.Damage::index))
                .contains(3L);
    }

    @Test
    void findsAMissingFile(@TempDir Path folder) throws IOException {
        List<Path> files = List.of(
                Files.write(folder.resolve("log_0-3"), intact), Files.createFile(folder.resolve("log_inprogress_9")));

        assertThat(new LogScan(entry -> {}).readAll(files, 0).damage().map(LogScan.Damage::index))
                .contains(4L);
    }

    @Test
    void runningMemberReportsADamagedEntry(@TempDir Path folder) throws IOException {
        RaftGroupId partition = RaftGroupId.randomId();
        byte[] changed = intact.clone();
        changed[positionOf("sender-0")] = 0;
        Path current = Files.createDirectories(folder.resolve("raft/" + partition.getUuid() + "/current"));
        Files.write(current.resolve(OPEN), changed);
        PartitionAdminClient unused = new PartitionAdminClient(RaftSetup.tls(null), Duration.ZERO, Host.system());

        try (StateChecksums checksums = new StateChecksums(Host.system());
                MemberAudit audit = new MemberAudit(
                        MetaSettings.alone(folder), checksums, DiskRoom.of(folder), unused, Host.system())) {
            audit.readLog(partition);

            assertThat(audit.damages()).singleElement(STRING).contains("log entry 1 is damaged", "restart");
        }
    }
}
