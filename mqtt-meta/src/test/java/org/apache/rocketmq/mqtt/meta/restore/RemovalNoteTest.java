// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.restore;

import static org.apache.rocketmq.mqtt.common.internal.access.AccessStore.REVOKED;
import static org.apache.rocketmq.mqtt.common.internal.access.AccessStore.USERS;
import static org.apache.rocketmq.mqtt.meta.restore.Removal.OPERATORS;
import static org.apache.rocketmq.mqtt.meta.restore.Removal.TOKENS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Edit;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Row;
import org.apache.rocketmq.mqtt.common.internal.access.StoredUser;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Command;
import org.apache.rocketmq.mqtt.meta.command.Entry;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Result;
import org.apache.rocketmq.mqtt.meta.member.MemberCopy;
import org.apache.rocketmq.mqtt.meta.member.MetaMember;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two members stand for the metadata that a restore replaces, and for the backup. */
final class RemovalNoteTest {

    private static final Tenant ACME = new Tenant("acme");

    @TempDir
    private Path folder;

    private Rows replaced;
    private Rows backup;

    private record Rows(MetaMember member) implements AccessLink {

        @Override
        public List<Row> find(String kind, List<String> names) {
            return ((Answer.AccessPage) member.ask(new Query.FindAccess(kind, names))).rows();
        }

        @Override
        public boolean write(String kind, List<Edit> edits) {
            Entry entry = new Entry(0, UUID.randomUUID().toString(), 1, List.of(new Command.WriteAccess(kind, edits)));
            Result result = Host.system()
                    .join(member.submit(MetaCodec.ENTRY.encode(entry)))
                    .results()
                    .getFirst();
            return ((Result.Compared) result).isAsExpected();
        }

        void set(String kind, String name, @Nullable String value) {
            assertThat(write(kind, List.of(new Edit(name, value)))).isTrue();
        }

        void addAgain(String user, String hash) {
            Row removed = find(USERS, List.of(user)).getFirst();
            assertThat(write(USERS, List.of(StoredUser.edit(user, hash, removed))))
                    .isTrue();
        }

        String get(String kind, String name) {
            return find(kind, List.of(name)).stream()
                    .map(Row::value)
                    .findFirst()
                    .orElse("absent");
        }
    }

    @BeforeEach
    void start() throws IOException, InterruptedException {
        replaced = new Rows(MemberCopy.startIn(MetaSettings.alone(folder.resolve("replaced")), Host.system()));
        backup = new Rows(MemberCopy.startIn(MetaSettings.alone(folder.resolve("backup")), Host.system()));
    }

    @AfterEach
    void close() throws IOException {
        replaced.member.close();
        backup.member.close();
    }

    private void beforeTheBackup(String kind, String name, @Nullable String value) {
        replaced.set(kind, name, value);
        backup.set(kind, name, value);
    }

    private RemovalNote note() {
        return RemovalNote.of(
                new RemovalSearch(backup.member::ask).revision(), new RemovalSearch(replaced.member::ask).removals());
    }

    private void apply(RemovalNote note) throws IOException {
        note.save(folder, _ -> {});
        RemovalNote.apply(folder, backup);
        assertThat(RemovalNote.isIn(folder)).isFalse();
    }

    @Test
    void repeatsEachKindOfRemovalAndNoOtherChange() throws IOException {
        beforeTheBackup(Tenants.KIND, "acme", "ACTIVE 0");
        for (String user : List.of("removed", "succeeded", "changed", ACME.qualify("anna"))) {
            beforeTheBackup(USERS, user, "first");
        }
        for (String token : List.of("deleted", "renewed", "kept", ACME.qualify("charts"))) {
            beforeTheBackup(TOKENS, token, "first");
        }
        beforeTheBackup(OPERATORS, "left", "first");
        beforeTheBackup(OPERATORS, "stayed", "first");
        replaced.set(USERS, "removed", REVOKED);
        replaced.set(USERS, "succeeded", REVOKED);
        replaced.addAgain("succeeded", "second");
        replaced.set(USERS, "changed", "second");
        replaced.set(USERS, "of-a-file", REVOKED);
        replaced.set(USERS, ACME.qualify("anna"), null);
        replaced.set(TOKENS, "deleted", REVOKED);
        replaced.set(TOKENS, "renewed", "second");
        replaced.set(TOKENS, ACME.qualify("charts"), null);
        replaced.set(TOKENS, ACME.qualify("charts"), "second");
        replaced.set(OPERATORS, "left", null);
        replaced.set(OPERATORS, "stayed", "second");
        RemovalNote note = note();
        assertThat(note.effectsOn(backup.member::ask)).hasSize(8).contains("user removed", "token renewed");

        apply(note);

        assertThat(List.of("removed", "succeeded", "of-a-file", ACME.qualify("anna")))
                .allMatch(user -> backup.get(USERS, user).equals(REVOKED));
        assertThat(backup.get(USERS, "changed")).isEqualTo("first");
        assertThat(List.of("deleted", "renewed"))
                .allMatch(token -> backup.get(TOKENS, token).equals(REVOKED));
        assertThat(backup.get(TOKENS, "kept")).isEqualTo("first");
        assertThat(backup.get(TOKENS, ACME.qualify("charts"))).isEqualTo("absent");
        assertThat(backup.get(OPERATORS, "left")).isEqualTo("absent");
        assertThat(backup.get(OPERATORS, "stayed")).isEqualTo("first");
    }

    @Test
    void metadataFromBeforeTheBackupRemovesNothing() {
        beforeTheBackup(USERS, "alice", "first");
        beforeTheBackup(USERS, "alice", REVOKED);
        beforeTheBackup(TOKENS, "charts", "first");
        beforeTheBackup(TOKENS, "charts", "second");
        backup.addAgain("alice", "second");
        backup.set(USERS, "bob", "first");

        assertThat(note().effectsOn(backup.member::ask)).isEmpty();
    }

    @Test
    void aNewInstallationRemovesNothing() {
        backup.set(USERS, "alice", "first");
        backup.set(TOKENS, "charts", "first");
        replaced.set(USERS, "bob", "other");
        replaced.set(USERS, "carol", "other");
        replaced.set(USERS, "alice", "other");
        replaced.set(TOKENS, "charts", "other");

        assertThat(note().removals()).isEmpty();
    }

    @Test
    void aNodeThatStartsLaterKeepsAUserWhoWasAddedAgain() throws IOException {
        beforeTheBackup(USERS, "alice", "first");
        for (String user : List.of("a", "b", "c")) { // the revisions of the two now differ
            replaced.set(USERS, user, "first");
        }
        replaced.set(USERS, "alice", REVOKED);
        RemovalNote note = note();
        apply(note);
        backup.addAgain("alice", "second");

        apply(note);

        assertThat(backup.get(USERS, "alice")).endsWith("second");
    }

    @Test
    void writesNothingForATenantThatIsBeingDeleted() throws IOException {
        beforeTheBackup(Tenants.KIND, "acme", "ACTIVE 0");
        beforeTheBackup(USERS, ACME.qualify("anna"), "first");
        beforeTheBackup(Tenants.KIND, "acme", "DELETING 0");
        replaced.set(USERS, ACME.qualify("anna"), null);

        apply(note());

        assertThat(backup.get(USERS, ACME.qualify("anna"))).isEqualTo("first");
    }

    @Test
    void aDamagedNoteFailsAndStays() throws IOException {
        Files.write(folder.resolve(RemovalNote.FILE), new byte[] {99});

        assertThatThrownBy(() -> RemovalNote.apply(folder, backup)).hasMessageContaining("removals: damaged");
        assertThat(RemovalNote.isIn(folder)).isTrue();
    }
}
