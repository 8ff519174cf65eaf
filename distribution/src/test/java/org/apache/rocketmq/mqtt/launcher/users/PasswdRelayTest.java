// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.users;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.MemoryAccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.StoredUser;
import org.apache.rocketmq.mqtt.common.internal.access.TenantEntry;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.cs.auth.PasswordHash;
import org.apache.rocketmq.mqtt.launcher.PasswdMain;
import org.apache.rocketmq.mqtt.launcher.process.Commands;
import org.apache.rocketmq.mqtt.launcher.users.PasswdRequests.Answer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SuppressWarnings("try") // a relay only has to be open
final class PasswdRelayTest {
    private static final PasswordHash HASH =
            PasswordHash.ofScram(Host.system(), "new".getBytes(StandardCharsets.UTF_8));

    private final MemoryAccessStore store = new MemoryAccessStore();
    private Path home;
    private Path users;
    private PasswdRequests requests;

    @BeforeEach
    void storeAUserOfTheFile(@TempDir Path folder) throws IOException {
        home = folder;
        users = Files.writeString(folder.resolve("users"), "alice:" + HASH.text());
        requests = PasswdRequests.of(folder.resolve("data/node"));
        store("former hash");
    }

    private void store(String value) {
        store.write(AccessStore.USERS, List.of(new AccessStore.Edit("alice", value)))
                .toCompletableFuture()
                .join();
    }

    private List<String> stored() {
        return store.list(AccessStore.USERS, "", "", 9).toCompletableFuture().join().stream()
                .map(row -> StoredUser.parse(row.value()).hash())
                .toList();
    }

    private PasswdRelay start() throws IOException {
        return new PasswdRelay(requests, users.toString(), store.newFeed(), Host.system());
    }

    private int delete(Path file) {
        return Commands.run(new PasswdMain(), "--home", home.toString(), "-f", file.toString(), "-d", "alice");
    }

    @Test
    void aRunningGatewayChangesRemovesAndAddsAStoredUser() throws IOException {
        try (PasswdRelay relay = start()) {
            assertThat(requests.ask("alice", users)).isEqualTo(Answer.WAS_STORED);
            assertThat(stored()).containsExactly(HASH.text());

            new UsersFile(users).delete("alice");
            assertThat(requests.ask("alice", users)).isEqualTo(Answer.WAS_STORED);
            assertThat(stored()).containsExactly(AccessStore.REVOKED);

            for (String user : List.of("alice", "only-in-file")) {
                new UsersFile(users).put(user, HASH);
                assertThat(requests.ask(user, users)).isEqualTo(Answer.WAS_ABSENT);
            }
            assertThat(stored()).containsExactly(HASH.text());
        }
    }

    @Test
    void aDeletionHoldsFromTheNextStartUnlessItIsInAnotherFile() throws IOException {
        start().close();
        assertThat(delete(Files.copy(users, home.resolve("copy")))).isZero();
        start().close();
        assertThat(stored()).containsExactly("former hash");

        assertThat(delete(users)).isZero();
        start().close();
        assertThat(stored()).containsExactly(AccessStore.REVOKED);
    }

    @Test
    void aNewLineMayNotHideTheUserOfATenant() throws IOException {
        Tenant acme = new Tenant("acme");
        assertThat(Tenants.of(store.newFeed())
                        .replace(acme, null, new TenantEntry(acme, TenantEntry.State.ACTIVE, 1, List.of())))
                .isCompletedWithValue(true);

        try (PasswdRelay relay = start()) {
            assertThat(requests.ask("acme:anna", users)).isEqualTo(Answer.IS_OF_TENANT);
            assertThat(requests.ask("other:anna", users)).isEqualTo(Answer.WAS_ABSENT);
        }
    }

    @Test
    void anOldRequestBringsNoUserBack() throws IOException {
        start().close();
        Path request = requests.add("alice", users, PasswdRequests.LATER);
        store(AccessStore.REVOKED);
        start().close();

        assertThat(request).doesNotExist();
        assertThat(stored()).containsExactly(AccessStore.REVOKED);
    }
}
