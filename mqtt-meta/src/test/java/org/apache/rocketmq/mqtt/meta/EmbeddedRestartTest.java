// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.topic.RestoredKeys;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Claims;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claimed;
import org.apache.rocketmq.mqtt.meta.client.Metadata;
import org.apache.rocketmq.mqtt.meta.member.MemberFiles;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Copies the files of a running member, to get the same state as after a kill, and opens the copy. */
final class EmbeddedRestartTest {

    private static final MetaSettings.Timing OFTEN =
            new MetaSettings.Timing(Duration.ofDays(1), Duration.ofSeconds(10), Duration.ZERO, 20);

    @TempDir
    private Path temp;

    private long lastEpoch;

    private Path before;
    private Path after;

    @BeforeEach
    void choose() {
        before = temp.resolve("before");
        after = temp.resolve("after");
    }

    @Test
    void acknowledgedChangesSurviveAKill() throws IOException, InterruptedException {
        try (Embedded embedded = Embedded.start(before)) {
            write(embedded.metadata);
            copy();
        }
        check(MetaSettings.alone(after).with(Embedded.NO_GRACE));
    }

    @Test
    void acknowledgedChangesSurviveTheLossOfUnsyncedTableWrites() throws IOException, InterruptedException {
        try (Embedded embedded = Embedded.start(before)) {
            write(embedded.metadata);
            copy();
        }
        delete(after.resolve("state"), ".log");
        check(MetaSettings.alone(after).with(Embedded.NO_GRACE));
    }

    @Test
    void rebuildsLostTablesFromTheSnapshotAndTheLog() throws IOException, InterruptedException {
        try (Embedded embedded = Embedded.start(MetaSettings.alone(before).with(OFTEN))) {
            write(embedded.metadata);
            whileFilesChange().until(() -> hasOnlyFinishedSnapshots(names(before)));
            done(embedded.metadata.bookmarks().saveIf(Map.of(), Map.of("after-the-snapshot", 1L)));
            copyBetweenSnapshots();
        }
        delete(after.resolve("state"), "");
        check(MetaSettings.alone(after).with(OFTEN));
    }

    @Test
    void backupOfABusyMemberHasAllAcknowledgedChanges() throws IOException, InterruptedException {
        try (Embedded embedded = Embedded.start(MetaSettings.alone(before).with(OFTEN))) {
            write(embedded.metadata);
            try (MemberFiles files = MemberFiles.open(before)) {
                for (int i = 0; i < 300; i++) { // the member deletes the snapshots that are being read
                    done(embedded.metadata.bookmarks().saveIf(Map.of(), Map.of("b", (long) i)));
                }
                restore(files, after);
            }
        }
        check(MetaSettings.alone(after).with(OFTEN), false);
    }

    @Test
    void aRestoreDropsReservedKeysAndRepeatsNoEpoch() throws IOException, InterruptedException {
        long lostEpoch;
        try (Embedded embedded = Embedded.start(before)) {
            Claim claim = claim(embedded).claim();
            done(embedded.metadata
                    .sessions()
                    .write(
                            claim,
                            List.of(new SessionChange.Received(1, "1-0"), new SessionChange.Received(2, "1-1-"))));
            try (MemberFiles files = MemberFiles.open(before)) {
                restore(files, after);
            }
            lostEpoch = claim(embedded).claim().epoch();
        }
        try (Embedded embedded = Embedded.start(after)) {
            Claimed resumed = claim(embedded);
            assertThat(resumed.state().received()).containsOnlyKeys(1).containsValue(RestoredKeys.mark("1-0"));
            assertThat(resumed.claim().epoch()).isGreaterThan(lostEpoch);
            done(embedded.metadata.sessions().write(resumed.claim(), List.of(new SessionChange.Received(3, "2-0-"))));
        }
        Path second = temp.resolve("second");
        try (Embedded embedded = Embedded.start(after)) {
            assertThat(claim(embedded).state().received()).as("after a restart").containsOnlyKeys(1, 3);
            try (MemberFiles files = MemberFiles.open(after)) {
                restore(files, second);
            }
        }
        try (Embedded embedded = Embedded.start(second)) {
            assertThat(claim(embedded).state().received()).containsOnlyKeys(1);
        }
    }

    private static Claimed claim(Embedded embedded) {
        return done(embedded.metadata.sessions().claim(Claims.of(new ClientId("dev"), false, null)));
    }

    private static void restore(MemberFiles files, Path folder) throws IOException {
        for (Map.Entry<Path, InputStream> file : files.contents().entrySet()) {
            Path copy = folder.resolve(file.getKey());
            Files.createDirectories(copy.getParent());
            Files.copy(file.getValue(), copy);
        }
    }

    @Test
    void rebuildsDamagedTablesFromTheSnapshotAndTheLog() throws IOException, InterruptedException {
        try (Embedded embedded = Embedded.start(MetaSettings.alone(before).with(OFTEN))) {
            write(embedded.metadata);
            copyBetweenSnapshots();
        }
        damage(after.resolve("state"));
        Path unfinished = directoryWith(".*checkpoint\\.\\d+_\\d+").resolveSibling("checkpoint.9_9.unfinished");
        Files.createDirectories(unfinished.resolve("x"));
        check(MetaSettings.alone(after).with(OFTEN));
        assertThat(after.resolve("state.damaged")).exists();
        assertThat(unfinished).doesNotExist();
    }

    @Test
    void rebuildsDamagedTablesFromTheLogWithoutASnapshot() throws IOException, InterruptedException {
        try (Embedded embedded = Embedded.start(before)) {
            write(embedded.metadata);
            copy();
        }
        damage(after.resolve("state"));
        check(MetaSettings.alone(after).with(Embedded.NO_GRACE));
    }

    @Test
    void doesNotOpenTablesThatFailed() throws IOException, InterruptedException {
        try (Embedded embedded = Embedded.start(before)) {
            write(embedded.metadata);
            copy();
        }
        Files.writeString(after.resolve("state.distrusted"), "");
        check(MetaSettings.alone(after).with(Embedded.NO_GRACE));
        assertThat(after.resolve("state.damaged")).exists();
        assertThat(after.resolve("state.distrusted")).doesNotExist();
    }

    @Test
    void tablesReplaceADamagedLog() throws IOException, InterruptedException {
        try (Embedded embedded = Embedded.start(after)) {
            write(embedded.metadata);
        }
        Path file = LogDamage.changeByteOf(after, "dev-7");

        try (Embedded embedded = Embedded.start(after)) {
            done(embedded.metadata.bookmarks().saveIf(Map.of(), Map.of("after-the-repair", 1L)));
            assertThat(embedded.metadata.problems())
                    .singleElement(STRING)
                    .containsPattern("log entry \\d+ is damaged")
                    .contains(file.toString(), "delete " + after.resolve("damaged"));
        }
        delete(after.resolve("state"), ""); // the snapshot and the new log are complete
        check(MetaSettings.alone(after).with(Embedded.NO_GRACE));
    }

    /** A member is in this state if it is killed after it has stored a snapshot of the leader, or of its repair. */
    @Test
    void continuesAfterASnapshotThatIsAheadOfTheLog() throws IOException, InterruptedException {
        Path log;
        byte[] beginning;
        try (Embedded embedded = Embedded.start(after)) {
            log = LogDamage.files(after).get(0);
            beginning = Files.readAllBytes(log);
            write(embedded.metadata);
        }
        Files.write(log, beginning);
        Embedded repaired = Embedded.start(after);
        repaired.close();
        for (Path file : LogDamage.files(after)) {
            Files.delete(file);
        }
        delete(after.resolve("state"), "");
        Files.write(log, beginning);

        check(MetaSettings.alone(after).with(Embedded.NO_GRACE));
    }

    @Test
    void refusesToStartIfADamagedEntryIsNotInTheTables() throws IOException, InterruptedException {
        try (Embedded embedded = Embedded.start(after)) {
            write(embedded.metadata);
        }
        delete(after.resolve("state"), "");
        Path file = LogDamage.changeByteOf(after, "dev-7");
        byte[] content = Files.readAllBytes(file);

        assertThatThrownBy(() -> Embedded.start(after))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("is damaged", file.toString(), "restore a backup");
        assertThat(file).hasBinaryContent(content);

        for (Path log : LogDamage.files(after)) { // the other remedy in the message
            Files.delete(log);
        }
        try (Embedded embedded = Embedded.start(after)) {
            assertThat(done(embedded.metadata.counts()).sessions()).isEqualTo(7);
        }
    }

    @Test
    void dropsALastWriteThatAPowerFailureHasTorn() throws IOException, InterruptedException {
        try (Embedded embedded = Embedded.start(after)) {
            write(embedded.metadata);
            for (int i = 0; i < 150; i++) {
                done(embedded.metadata.bookmarks().saveIf(Map.of(), Map.of("mark-" + i, 1L)));
            }
        }
        delete(after.resolve("state"), "");
        Path file = LogDamage.files(after).get(0);
        byte[] intact = Files.readAllBytes(file);
        LogDamage.clearSectorOf(file, "dev-7"); // more entries follow than one write has
        assertThatThrownBy(() -> Embedded.start(after)).hasMessageContaining("restore a backup");

        delete(after.resolve("state"), "");
        Files.write(file, intact);
        LogDamage.clearSectorOf(file, "mark-100");

        check(MetaSettings.alone(after).with(Embedded.NO_GRACE));
        assertThat(after.resolve("damaged")).doesNotExist();
    }

    private static void damage(Path state) throws IOException {
        try (Stream<Path> files = Files.list(state)) {
            for (Path file : files.filter(
                            file -> String.valueOf(file.getFileName()).startsWith("MANIFEST"))
                    .toList()) {
                Files.writeString(file, "nonsense");
            }
        }
    }

    private Path directoryWith(String pattern) throws IOException {
        try (Stream<Path> files = Files.walk(after)) {
            return files.filter(file -> file.toString().matches(pattern))
                    .findFirst()
                    .orElseThrow();
        }
    }

    @Test
    void deletesOldSnapshots() throws IOException, InterruptedException {
        try (Embedded embedded = Embedded.start(MetaSettings.alone(before).with(OFTEN))) {
            for (int i = 0; i < 200; i++) {
                done(embedded.metadata.bookmarks().saveIf(Map.of(), Map.of("b", (long) i)));
            }
            whileFilesChange()
                    .untilAsserted(() -> assertThat(names(before).stream()
                                    .filter(name -> name.startsWith("checkpoint.") && !name.endsWith(".unfinished"))
                                    .count())
                            .isBetween(1L, 2L));
        }
    }

    /** Creates sessions one after the other, so that each has its own log entry. */
    private void write(Metadata metadata) {
        for (int i = 0; i < 50; i++) {
            Claimed claimed = done(metadata.sessions().claim(Claims.of(new ClientId("dev-" + i), false, null)));
            lastEpoch = claimed.claim().epoch();
            done(metadata.sessions()
                    .write(
                            claimed.claim(),
                            List.of(new SessionChange.Subscribed(
                                    new TopicFilter("t/" + i),
                                    Qos.AT_LEAST_ONCE,
                                    new QueueName("q" + i),
                                    StartPoint.EARLIEST))));
        }
    }

    private void check(MetaSettings settings) throws IOException, InterruptedException {
        check(settings, true);
    }

    private void check(MetaSettings settings, boolean continuesEpochs) throws IOException, InterruptedException {
        try (Embedded embedded = Embedded.start(settings)) {
            for (int i = 0; i < 50; i++) {
                List<TopicFilter> found = new ArrayList<>();
                embedded.metadata.routes().match(new TopicName("t/" + i), found::add);
                assertThat(found).containsExactly(new TopicFilter("t/" + i));
                Claimed claimed =
                        done(embedded.metadata.sessions().claim(Claims.of(new ClientId("dev-" + i), false, null)));
                assertThat(claimed.isPresent()).isTrue();
                if (continuesEpochs) {
                    assertThat(claimed.claim().epoch())
                            .as("no claim took place twice")
                            .isEqualTo(lastEpoch + 1 + i);
                }
                assertThat(claimed.state().subscriptions())
                        .containsExactly(Map.entry(new TopicFilter("t/" + i), Qos.AT_LEAST_ONCE));
            }
        }
    }

    private void copy() throws IOException {
        try (Stream<Path> files = Files.walk(before)) {
            for (Path file : files.toList()) {
                Path target = after.resolve(before.relativize(file).toString());
                if (Files.isDirectory(file)) {
                    Files.createDirectories(target);
                } else if (!String.valueOf(file.getFileName()).equals("in_use.lock")) {
                    Files.copy(file, target);
                }
            }
        }
    }

    private static void delete(Path directory, String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder())
                    .filter(file -> file.toString().endsWith(suffix))
                    .toList()) {
                Files.delete(file);
            }
        }
    }

    /** The last entry may cause a snapshot, which renames and deletes files after the entry is answered. */
    private void copyBetweenSnapshots() {
        whileFilesChange().until(() -> {
            List<String> found = names(before);
            if (!hasOnlyFinishedSnapshots(found)) {
                return false;
            }
            if (Files.exists(after)) {
                delete(after, "");
            }
            copy();
            return found.equals(names(before));
        });
    }

    private static boolean hasOnlyFinishedSnapshots(List<String> names) {
        return names.stream().anyMatch(name -> name.matches("checkpoint\\.\\d+_\\d+"))
                && names.stream().noneMatch(name -> name.endsWith(".unfinished"));
    }

    private static ConditionFactory whileFilesChange() {
        return Awaitility.await()
                .ignoreExceptionsMatching(
                        fault -> fault instanceof NoSuchFileException || fault instanceof UncheckedIOException);
    }

    private static List<String> names(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.map(file -> String.valueOf(file.getFileName())).toList();
        }
    }

    private static <T> T done(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
    }
}
