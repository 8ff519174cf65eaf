// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import static org.apache.rocketmq.mqtt.cs.auth.TestCredentials.ABSTAINED;
import static org.apache.rocketmq.mqtt.cs.auth.TestCredentials.BAD;
import static org.apache.rocketmq.mqtt.cs.auth.TestCredentials.by;
import static org.apache.rocketmq.mqtt.cs.auth.TestCredentials.verdict;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.password4j.Argon2Function;
import com.password4j.types.Argon2;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.LoginCheck;
import org.apache.rocketmq.mqtt.common.internal.access.MemoryAccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.StoredUser;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Accepted;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Verdict;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.ClockedHost;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FileAuthenticatorTest {

    private static final int QUICK_HASH_KIB = 64;
    private static final String SLOW_HASH = PasswordHash.of(Host.system(), "secret".getBytes(StandardCharsets.UTF_8))
            .text();

    @TempDir
    Path folder = Path.of("");

    private final CountingMeters meters = new CountingMeters();
    private final ManualScheduler rounds = new ManualScheduler();
    private final AtomicLong nanos = new AtomicLong();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final MemoryAccessStore store = new MemoryAccessStore();
    private final List<Predicate<String>> changes = new ArrayList<>();
    private Path file = Path.of("");

    @BeforeEach
    void write() throws IOException {
        file = folder.resolve("users");
        write("alice", "secret");
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable one : opened) {
            one.close();
        }
        assertThat(rounds.isEmpty()).as("nobody looks at the file any more").isTrue();
    }

    private void write(String user, String password) throws IOException {
        String hash = Argon2Function.getInstance(QUICK_HASH_KIB, 1, 1, 32, Argon2.ID)
                .hash(password)
                .getResult();
        Files.writeString(file, user + ":" + hash + "\n");
    }

    /** The checks of this hash are slow enough to fill the queue. */
    private void writeSlowHash() throws IOException {
        Files.writeString(file, "alice:" + SLOW_HASH + "\n");
    }

    private FileAuthenticator open(boolean last) {
        FileAuthenticator made = new FileAuthenticator(
                new ClockedHost(nanos::get),
                new FileAuthenticator.Settings(file, 1, ""),
                StoredUsers.of(store.newFeed(), Tenants.none(), changes::add),
                last,
                rounds,
                meters);
        opened.add(made);
        return made;
    }

    private long hits() {
        return meters.count("mqtt_auth_password_cache_hits");
    }

    @Test
    void acceptsTheUsersOfTheFileWithTheirPasswords() {
        FileAuthenticator users = open(true);

        assertThat(verdict(users, by("c", "alice", "secret"))).hasFieldOrPropertyWithValue("user", "alice");
        assertThat(verdict(users, by("c", "alice", "Secret"))).isEqualTo(BAD);
        assertThat(verdict(users, by("c", "alice", ""))).isEqualTo(BAD);
        assertThat(verdict(users, by("c", "alice", null))).isEqualTo(BAD);
    }

    private void storeAlice(@Nullable String value) {
        assertThat(store.write(AccessStore.USERS, List.of(new AccessStore.Edit("alice", value))))
                .isCompletedWithValue(true);
    }

    @Test
    void theMetadataWinsOverTheFileAndEndsOnlyLoginsWithAnotherHash() throws IOException {
        FileAuthenticator users = open(false);
        Authorizer.Person alice =
                ((Accepted) verdict(users, by("c", "alice", "secret"))).person(new ClientId("c"), "192.0.2.1");

        storeAlice(Files.readString(file).strip().substring("alice:".length()));
        assertThat(changes.get(changes.size() - 1)).accepts("alice").rejects("bob");
        assertThat(users.standingOf(alice)).isCompletedWithValue(LoginCheck.Standing.VALID);

        storeAlice(PasswordHash.ofScram(Host.system(), "other".getBytes(StandardCharsets.UTF_8))
                .text());
        assertThat(users.standingOf(alice)).isCompletedWithValue(LoginCheck.Standing.CHANGED);
        assertThat(verdict(users, by("c", "alice", "secret"))).isEqualTo(BAD);
        assertThat(verdict(users, by("c", "alice", "other"))).isInstanceOf(Accepted.class);

        storeAlice(AccessStore.REVOKED);
        assertThat(users.standingOf(alice)).isCompletedWithValue(LoginCheck.Standing.REMOVED);
        assertThat(verdict(users, by("c", "alice", "secret"))).isEqualTo(ABSTAINED);

        storeAlice(null);
        assertThat(verdict(users, by("c", "alice", "secret"))).isInstanceOf(Accepted.class);
    }

    private void setPasswordOfAlice(String password) {
        AccessStore.Row row = store.find(AccessStore.USERS, List.of("alice"))
                .toCompletableFuture()
                .join()
                .get(0);
        String hash = PasswordHash.ofScram(Host.system(), password.getBytes(StandardCharsets.UTF_8))
                .text();
        storeAlice(StoredUser.edit("alice", hash, row).value());
    }

    @Test
    void aLoginStaysRemovedWhenItsNameIsAddedAgain() throws IOException {
        FileAuthenticator users = open(false);
        Authorizer.Person first =
                ((Accepted) verdict(users, by("c", "alice", "secret"))).person(new ClientId("c"), "192.0.2.1");
        storeAlice(AccessStore.REVOKED);
        setPasswordOfAlice("second");
        Authorizer.Person second =
                ((Accepted) verdict(users, by("c", "alice", "second"))).person(new ClientId("c"), "192.0.2.1");
        assertThat(users.standingOf(second)).isCompletedWithValue(LoginCheck.Standing.VALID);

        setPasswordOfAlice("third");
        assertThat(users.standingOf(first)).isCompletedWithValue(LoginCheck.Standing.REMOVED);
        assertThat(users.standingOf(second)).isCompletedWithValue(LoginCheck.Standing.CHANGED);

        storeAlice(AccessStore.REVOKED);
        setPasswordOfAlice("fourth");
        assertThat(users.standingOf(second)).isCompletedWithValue(LoginCheck.Standing.REMOVED);
    }

    @Test
    void scramUsesTheKeysOfAStoredUser() {
        ScramKeys keys = ScramKeys.of(Host.system(), new byte[] {1});
        storeAlice(keys.text());

        Authenticator.Exchange exchange =
                Objects.requireNonNull(open(true).begin(ScramExchange.METHOD, by("c", null, null)));
        var challenge = (Authenticator.Continue) exchange.next(Payload.ofUtf8("n,,n=alice,r=nonce"))
                .toCompletableFuture()
                .join();

        assertThat(Objects.requireNonNull(challenge.data()).bytes())
                .asString(StandardCharsets.UTF_8)
                .endsWith(keys.attributes());
    }

    @Test
    void abstainsForUnknownUsers() {
        for (boolean last : new boolean[] {true, false}) {
            FileAuthenticator users = open(last);
            assertThat(verdict(users, by("c", "bob", "secret"))).isEqualTo(ABSTAINED);
            assertThat(verdict(users, by("c", "bob", null))).isEqualTo(ABSTAINED);
            assertThat(verdict(users, by("c", null, null))).isEqualTo(ABSTAINED);
        }
    }

    @Test
    void hashesThePasswordOfAnUnknownUserIfItIsTheLastAuthenticator() throws IOException {
        writeSlowHash();
        assertThat(open(false).authenticate(by("c", "bob", "secret")).toCompletableFuture())
                .isDone();

        FileAuthenticator last = open(true);
        for (int guess = 0; guess < 100_000 && meters.discarded("password_queue_full") == 0; guess++) {
            var _ = last.authenticate(by("c", "bob", "wrong-" + guess));
        }
        assertThat(meters.discarded("password_queue_full")).isPositive();
    }

    @Test
    void cachesCorrectPasswordsOnly() {
        FileAuthenticator users = open(true);
        for (int i = 0; i < 2; i++) {
            verdict(users, by("c", "alice", "secret"));
            verdict(users, by("c", "alice", "wrong"));
        }
        assertThat(hits()).isEqualTo(1);

        nanos.addAndGet(Duration.ofMinutes(11).toNanos());
        verdict(users, by("c", "alice", "secret"));
        assertThat(hits()).isEqualTo(1);
    }

    @Test
    void reloadsTheFileWhenItChanges() throws IOException {
        FileAuthenticator users = open(true);
        verdict(users, by("c", "alice", "secret"));

        write("alice", "another");
        rounds.runUntilLoaded();

        assertThat(verdict(users, by("c", "alice", "secret")))
                .as("no longer remembered")
                .isEqualTo(BAD);
        assertThat(verdict(users, by("c", "alice", "another"))).hasFieldOrPropertyWithValue("user", "alice");
        assertThat(meters.count("mqtt_auth_file_reloads", "file", "users", "result", "good"))
                .isEqualTo(1);
    }

    @Test
    void aLineThatLeavesTheFileEndsConnectionsAndKeepsData() throws IOException {
        FileAuthenticator users = open(true);
        Authorizer.Person alice =
                ((Accepted) verdict(users, by("c", "alice", "secret"))).person(new ClientId("c"), "192.0.2.1");
        changes.clear();

        write("bob", "secret");
        rounds.runUntilLoaded();

        assertThat(changes).hasSize(1);
        assertThat(changes.get(0)).accepts("alice").rejects("bob");
        assertThat(users.standingOf(alice)).isCompletedWithValue(LoginCheck.Standing.CHANGED);
    }

    @Test
    void aNewPasswordInTheFileEndsOnlyTheConnectionsOfTheReplacedHash() throws IOException {
        FileAuthenticator users = open(true);
        Authorizer.Person thief =
                ((Accepted) verdict(users, by("c", "alice", "secret"))).person(new ClientId("c"), "192.0.2.1");
        changes.clear();

        write("alice", "new");
        rounds.runUntilLoaded();
        Authorizer.Person alice =
                ((Accepted) verdict(users, by("c", "alice", "new"))).person(new ClientId("c"), "192.0.2.1");

        assertThat(changes.getFirst()).accepts("alice").rejects("bob");
        assertThat(users.standingOf(thief)).isCompletedWithValue(LoginCheck.Standing.CHANGED);
        assertThat(users.standingOf(alice)).isCompletedWithValue(LoginCheck.Standing.VALID);

        write("alice", "new"); // with another salt, as in the file of the gateway to which a front moves her
        assertThat(open(true).standingOf(alice)).isCompletedWithValue(LoginCheck.Standing.VALID);
    }

    @Test
    void aStoredUserOutlastsItsLine() throws IOException {
        FileAuthenticator users = open(true);
        Authorizer.Person alice =
                ((Accepted) verdict(users, by("c", "alice", "secret"))).person(new ClientId("c"), "192.0.2.1");
        storeAlice(Files.readString(file).strip().substring("alice:".length()));

        write("bob", "secret");
        rounds.runUntilLoaded();

        assertThat(users.standingOf(alice)).isCompletedWithValue(LoginCheck.Standing.VALID);
    }

    /** An editor may empty the file before it writes. */
    @Test
    void doesNotUseAPartlyWrittenFile() throws IOException {
        FileAuthenticator users = open(true);
        for (String part : List.of("", "# people\n")) {
            Files.writeString(file, part);
            rounds.next();
            assertThat(verdict(users, by("c", "alice", "secret"))).hasFieldOrPropertyWithValue("user", "alice");
        }
    }

    @Test
    void keepsThePreviousUsersWhileTheFileIsInvalid() throws IOException {
        FileAuthenticator users = open(true);

        Files.writeString(file, "alice:secret\n");
        rounds.runUntilLoaded();
        rounds.runUntilLoaded();
        assertThat(verdict(users, by("c", "alice", "secret"))).hasFieldOrPropertyWithValue("user", "alice");
        assertThat(meters.count("mqtt_auth_file_reloads", "file", "users", "result", "bad"))
                .isEqualTo(1);

        Files.delete(file);
        rounds.runUntilLoaded();
        assertThat(verdict(users, by("c", "alice", "secret"))).hasFieldOrPropertyWithValue("user", "alice");

        write("bob", "secret");
        rounds.runUntilLoaded();
        assertThat(verdict(users, by("c", "bob", "secret"))).hasFieldOrPropertyWithValue("user", "bob");
        assertThat(verdict(users, by("c", "alice", "secret"))).isEqualTo(ABSTAINED);
    }

    @Test
    void refusesClientsWhenTheQueueIsFull() throws IOException {
        writeSlowHash();
        FileAuthenticator users = open(true);
        List<CompletableFuture<Verdict>> answers = new ArrayList<>();
        int many = VerifierPool.Limits.QUEUED * 2;
        for (int i = 0; i < many; i++) {
            answers.add(users.authenticate(by("c", "alice", "wrong-" + i)).toCompletableFuture());
        }

        long refused = answers.stream()
                .filter(CompletableFuture::isCompletedExceptionally)
                .count();
        assertThat(refused).isPositive();
        assertThat(meters.discarded("password_queue_full")).isEqualTo(refused);
        assertThat(answers.get(many - 1).join()).isEqualTo(BAD);
        assertThat(answers.get(0).join()).isEqualTo(BAD);
    }

    @Test
    void acceptsCachedPasswordsWhileTheQueueIsFull() throws IOException {
        writeSlowHash();
        FileAuthenticator users = open(true);
        verdict(users, by("c", "alice", "secret"));
        int guess = 0;
        while (meters.discarded("password_queue_full") == 0) {
            var _ = users.authenticate(by("c", "alice", "wrong-" + guess++));
        }

        assertThat(users.authenticate(by("c", "alice", "secret")).toCompletableFuture())
                .isCompletedWithValueMatching(Accepted.class::isInstance);
    }

    @Test
    void hashesEqualPasswordsThatArriveTogetherOnce() throws IOException {
        writeSlowHash();
        FileAuthenticator users = open(true);
        List<CompletableFuture<Verdict>> answers = new ArrayList<>();
        for (int i = 0; i < 10_000; i++) {
            answers.add(users.authenticate(by("c" + i, "alice", "secret")).toCompletableFuture());
        }

        assertThat(answers)
                .allSatisfy(answer -> assertThat(answer.join()).hasFieldOrPropertyWithValue("user", "alice"));
        assertThat(meters.discarded("password_queue_full")).isZero();
    }

    @Test
    void doesNotStartWithAnInvalidFile() throws IOException {
        Files.writeString(file, "alice\n");

        assertThatThrownBy(() -> open(true))
                .isInstanceOf(GatewayException.class)
                .hasMessage(file + ": line 1: no user name (expected: user:hash)");
    }
}
