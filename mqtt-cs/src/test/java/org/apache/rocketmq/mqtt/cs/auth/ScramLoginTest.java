// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import static org.apache.rocketmq.mqtt.cs.auth.TestCredentials.BAD;
import static org.apache.rocketmq.mqtt.cs.auth.TestCredentials.by;
import static org.apache.rocketmq.mqtt.cs.auth.TestCredentials.verdict;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.MemoryAccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Continue;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Done;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Exchange;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Step;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Users log in with SCRAM-SHA-256. */
final class ScramLoginTest {

    @TempDir
    Path folder = Path.of("");

    private final CountingMeters meters = new CountingMeters();
    private final AuthenticatorChain chain = TestChains.empty(meters);

    @BeforeEach
    void open() throws IOException {
        byte[] secret = "secret".getBytes(StandardCharsets.UTF_8);
        Path file = folder.resolve("users");
        Files.write(
                file,
                List.of(
                        "argon:" + PasswordHash.DECOY.text(),
                        "alice:" + PasswordHash.ofScram(Host.system(), secret).text(),
                        "a,b=2C:" + PasswordHash.ofScram(Host.system(), secret).text(),
                        "é:" + PasswordHash.ofScram(Host.system(), secret).text()));
        chain.then("anonymous", new AnonymousAuthenticator(), false)
                .then(
                        "file",
                        new FileAuthenticator(
                                Host.system(),
                                new FileAuthenticator.Settings(file, 1, ""),
                                StoredUsers.of(new MemoryAccessStore().newFeed(), Tenants.none(), changed -> {}),
                                true,
                                new ManualScheduler(),
                                meters),
                        true);
    }

    @AfterEach
    void close() {
        chain.close();
    }

    private Exchange begin() {
        return Objects.requireNonNull(chain.begin("SCRAM-SHA-256", by("c", null, null)));
    }

    private static Step next(Exchange exchange, String data) {
        return exchange.next(Payload.ofUtf8(data)).toCompletableFuture().join();
    }

    private String challenge(String user) {
        return challenge(begin(), user);
    }

    private static String challenge(Exchange exchange, String user) {
        return ((Continue) next(exchange, new ScramClient(user, "secret").first()))
                .data()
                .utf8();
    }

    private Done login(ScramClient client) {
        return login(begin(), client);
    }

    private static Done login(Exchange exchange, ScramClient client) {
        Continue more = (Continue) next(exchange, client.first());
        return (Done) next(exchange, client.last(more.data().utf8()));
    }

    private long count(String result) {
        return meters.count("mqtt_auth", "authenticator", "file", "result", result);
    }

    @ParameterizedTest
    @ValueSource(strings = {"alice", "a,b=2C", "é", "e\u0301", "al\u00ADice"})
    void acceptsTheCorrectPassword(String user) {
        ScramClient client = new ScramClient(user, "secret");

        Done done = login(client);

        assertThat(done.verdict()).hasFieldOrPropertyWithValue("user", SaslPrep.of(user));
        assertThat(done.data()).extracting(Payload::utf8).isEqualTo(client.expectedFinal());
        assertThat(count("accepted")).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"alice", "argon", "bob"})
    void refusesAWrongPasswordAndOtherUsers(String user) {
        Done done = login(new ScramClient(user, user.equals("alice") ? "wrong" : "secret"));

        assertThat(done).isEqualTo(new Done(BAD, null));
        assertThat(count("bad_credentials")).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"alice", "not-in-the-file"})
    void aStoredUserLogsInOnlyWithTheStoredPassword(String user) {
        MemoryAccessStore store = new MemoryAccessStore();
        String hash = PasswordHash.ofScram(Host.system(), "stored".getBytes(StandardCharsets.UTF_8))
                .text();
        assertThat(store.write(AccessStore.USERS, List.of(new AccessStore.Edit(user, hash))))
                .isCompletedWithValue(true);
        FileAuthenticator.Settings settings = new FileAuthenticator.Settings(folder.resolve("users"), 1, "");
        StoredUsers stored = StoredUsers.of(store.newFeed(), Tenants.none(), names -> {});
        try (FileAuthenticator users =
                new FileAuthenticator(Host.system(), settings, stored, true, new ManualScheduler(), meters)) {
            Supplier<Exchange> exchanges =
                    () -> Objects.requireNonNull(users.begin("SCRAM-SHA-256", by("c", null, null)));
            ScramClient client = new ScramClient(user, "stored");

            Done done = login(exchanges.get(), client);

            assertThat(done.verdict())
                    .hasFieldOrPropertyWithValue("user", user)
                    .isEqualTo(verdict(users, by("c", user, "stored")));
            assertThat(done.data()).extracting(Payload::utf8).isEqualTo(client.expectedFinal());
            assertThat(login(exchanges.get(), new ScramClient(user, "secret"))).isEqualTo(new Done(BAD, null));
        }
    }

    @Test
    void challengeDoesNotShowWhichUsersExist() {
        for (String user : List.of("alice", "argon", "bob")) {
            String challenge = challenge(user);
            assertThat(ScramClient.attribute(challenge, 2)).hasSameSizeAs(ScramClient.attribute(challenge("alice"), 2));
            assertThat(ScramClient.attribute(challenge, 3)).isEqualTo("15000");

            String again = challenge(user);
            assertThat(ScramClient.attribute(again, 2)).as("salt").isEqualTo(ScramClient.attribute(challenge, 2));
            assertThat(ScramClient.attribute(again, 1)).as("nonce").isNotEqualTo(ScramClient.attribute(challenge, 1));
        }
        assertThat(ScramClient.attribute(challenge("bob"), 2))
                .isNotEqualTo(ScramClient.attribute(challenge("argon"), 2));
    }

    @Test
    void allGatewaysOfAClusterSendUnknownUsersTheSameSalt() {
        assertThat(saltOfUnknownUser("the secret of a cluster"))
                .isEqualTo(saltOfUnknownUser("the secret of a cluster"));
        assertThat(saltOfUnknownUser("")).as("without a secret").isNotEqualTo(saltOfUnknownUser(""));
    }

    private String saltOfUnknownUser(String clusterSecret) {
        FileAuthenticator.Settings settings = new FileAuthenticator.Settings(folder.resolve("users"), 1, clusterSecret);
        try (FileAuthenticator users = new FileAuthenticator(
                Host.system(),
                settings,
                StoredUsers.of(new MemoryAccessStore().newFeed(), Tenants.none(), changed -> {}),
                true,
                new ManualScheduler(),
                meters)) {
            Exchange exchange = Objects.requireNonNull(users.begin("SCRAM-SHA-256", by("c", null, null)));
            return ScramClient.attribute(challenge(exchange, "unknown"), 2);
        }
    }

    @Test
    void userCanSendThePasswordInstead() throws IOException {
        try (FileAuthenticator users = new FileAuthenticator(
                Host.system(),
                new FileAuthenticator.Settings(folder.resolve("users"), 1, ""),
                StoredUsers.of(new MemoryAccessStore().newFeed(), Tenants.none(), changed -> {}),
                true,
                new ManualScheduler(),
                meters)) {
            assertThat(verdict(users, by("c", "alice", "secret"))).hasFieldOrPropertyWithValue("user", "alice");
            assertThat(verdict(users, by("c", "alice", "wrong"))).isEqualTo(BAD);
        }
    }

    @Test
    void otherMethodsAreUnknown() {
        assertThat(chain.begin("SCRAM-SHA-1", by("c", null, null))).isNull();
    }
}
