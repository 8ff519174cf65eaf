// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.InstantSource;
import org.apache.rocketmq.mqtt.api.access.AuditEntry.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AuditLogTest {

    private static final Caller ADMIN = new Caller("admin", Role.ADMIN);

    private final Path file;

    AuditLogTest(@TempDir Path folder) {
        file = folder.resolve("audit.jsonl");
    }

    private AuditLog start() {
        return new AuditLog("one", file, InstantSource.fixed(Instant.EPOCH));
    }

    private static void change(AuditLog log, String action) {
        log.add(Kind.CHANGE, ADMIN, "192.0.2.1", action, 200, null);
    }

    @Test
    void changesOutlastPublishesRefusalsAndARestart() {
        AuditLog log = start();
        change(log, "PUT /bans/client/温度");
        for (int i = 0; i < 1_100; i++) {
            log.add(Kind.PUBLISH, ADMIN, "192.0.2.1", "POST /publish", 200, null);
        }
        log.add(Kind.ACCESS, null, "192.0.2.2", "GET /clients", 401, null);

        assertThat(log.all()).extracting(AuditEntry::count).containsExactlyInAnyOrder(null, null, 1_100L);
        assertThat(log.all()).extracting(AuditEntry::position).doesNotHaveDuplicates();
        assertThat(start().all()).extracting(AuditEntry::action).containsExactly("PUT /bans/client/温度");
    }

    @Test
    void aLineThatACrashHasCutLosesNoOtherEntry() throws IOException {
        change(start(), "first");
        Files.writeString(file, "{}\n{\"at\":\"1970-", StandardOpenOption.APPEND);
        change(start(), "second");

        assertThat(start().all()).extracting(AuditEntry::action).containsExactly("first", "second");
    }

    @Test
    void theFileDoesNotGrowForEver() throws IOException {
        change(start(), "old");
        Files.writeString(file, Files.readString(file).repeat(2 * AuditLog.CHANGES));
        change(start(), "new");

        assertThat(Files.readAllLines(file))
                .hasSize(AuditLog.CHANGES)
                .last()
                .asString()
                .contains("new");
    }

    @Test
    void textCannotControlATerminal() {
        AuditLog log = start();
        log.add(Kind.CHANGE, ADMIN, "192.0.2.1", "a\u202Eb\u2028c", 200, "d\u009Be\u0085f");

        assertThat(log.all().get(0))
                .extracting(AuditEntry::action, AuditEntry::reason)
                .containsExactly("a b c", "d e f");
    }
}
