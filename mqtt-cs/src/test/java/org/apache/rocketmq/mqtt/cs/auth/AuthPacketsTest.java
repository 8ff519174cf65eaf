// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import static org.apache.rocketmq.mqtt.cs.auth.AuthPackets.auth;
import static org.apache.rocketmq.mqtt.cs.auth.AuthPackets.connect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.nimbusds.jwt.JWTClaimsSet;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.access.MemoryAccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Credentials;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.auth.AuthPackets.Answer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients of MQTT 5.0 authenticate with AUTH packets, when they connect and later. */
final class AuthPacketsTest {

    private static final String SCRAM = "SCRAM-SHA-256";
    private static final int CONTINUE = 0x18;
    private static final int AGAIN = 0x19;

    @TempDir
    Path folder = Path.of("");

    private final FakePorts fakes = new FakePorts();
    private final TestGateway gateway = new TestGateway(fakes, TestSettings.defaults());
    private final ManualScheduler rounds = new ManualScheduler();
    private final AuthenticatorChain chain = TestChains.empty(fakes.meters);
    private final ScramClient alice = new ScramClient("alice", "secret");

    @BeforeEach
    void build() throws IOException {
        byte[] secret = "secret".getBytes(StandardCharsets.UTF_8);
        Path users = folder.resolve("users");
        Files.write(
                users,
                List.of(
                        "alice:" + PasswordHash.ofScram(Host.system(), secret).text(),
                        "bob:" + PasswordHash.ofScram(Host.system(), secret).text()));
        JwtSettings tokens = new JwtSettings(
                JwtSettings.From.PASSWORD,
                Set.of("HS256"),
                Tokens.SECRET,
                null,
                null,
                Duration.ofMinutes(5),
                "",
                "",
                "sub",
                "",
                true,
                1,
                "",
                JwtSettings.MissingUser.REFUSE,
                "");
        chain.then("jwt", new JwtAuthenticator(Host.system(), tokens, rounds, fakes.meters), true)
                .then(
                        "file",
                        new FileAuthenticator(
                                Host.system(),
                                new FileAuthenticator.Settings(users, 1, ""),
                                StoredUsers.of(new MemoryAccessStore().newFeed(), Tenants.none(), changed -> {}),
                                true,
                                rounds,
                                fakes.meters),
                        true);
        fakes.authenticator = new OnTestThread(chain);
    }

    /** An embedded event loop would go on in the thread that checks a password, while the test moves its clock. */
    private record OnTestThread(Authenticator real) implements Authenticator {
        @Override
        public CompletionStage<Verdict> authenticate(Credentials credentials) {
            return awaited(real.authenticate(credentials));
        }

        @Override
        public Exchange begin(String method, Credentials credentials) {
            Exchange exchange = real.begin(method, credentials);
            return exchange == null ? null : data -> awaited(exchange.next(data));
        }

        private static <T> CompletionStage<T> awaited(CompletionStage<T> answer) {
            return CompletableFuture.completedStage(answer.toCompletableFuture().join());
        }
    }

    @AfterEach
    void releasesAllResources() {
        chain.close();
        gateway.close();
    }

    /** Sends a packet and waits for the answer. */
    private Answer answer(TestClient client, byte[] packet) {
        client.send(packet);
        ByteArrayOutputStream received = new ByteArrayOutputStream();
        await().until(() -> {
            gateway.run();
            received.writeBytes(client.takenBytes());
            return received.size() > 0;
        });
        List<Answer> answers = AuthPackets.decode(received.toByteArray());
        assertThat(answers).hasSize(1);
        return answers.get(0);
    }

    /** Answers a challenge of the gateway. */
    private Answer prove(TestClient client, ScramClient user, Answer challenge) {
        assertThat(challenge.type()).isEqualTo("AUTH");
        assertThat(challenge.reasonCode()).isEqualTo(CONTINUE);
        assertThat(challenge.method()).isEqualTo(SCRAM);
        String last = user.last(Objects.requireNonNull(challenge.data()));
        return answer(client, auth(CONTINUE, SCRAM, last));
    }

    private TestClient connected() {
        TestClient client = gateway.open();
        Answer end = prove(client, alice, answer(client, connect("c", SCRAM, alice.first())));
        assertThat(end).isEqualTo(new Answer("CONNACK", 0, SCRAM, alice.expectedFinal()));
        return client;
    }

    private Answer authenticateAgain(TestClient client, ScramClient user) {
        return prove(client, user, answer(client, auth(AGAIN, SCRAM, user.first())));
    }

    private static String token(String user, Duration left) {
        return Tokens.withSecret(new JWTClaimsSet.Builder()
                .subject(user)
                .expirationTime(Date.from(Instant.now().plus(left)))
                .build());
    }

    @Test
    void logsInWithScram() {
        TestClient client = connected();

        assertThat(answer(client, Bytes.pingReq()).type()).isEqualTo("PINGRESP");
    }

    @Test
    void refusesAWrongPassword() {
        ScramClient wrong = new ScramClient("alice", "wrong");
        TestClient client = gateway.open();

        Answer end = prove(client, wrong, answer(client, connect("c", SCRAM, wrong.first())));

        assertThat(end).isEqualTo(new Answer("CONNACK", 0x86, null, null));
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void refusesAnUnknownMethod_MQTT5_4_12_0_1() {
        TestClient client = gateway.open();

        assertThat(answer(client, connect("c", "SCRAM-SHA-1", alice.first())).reasonCode())
                .isEqualTo(0x8C);
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void authenticatesAConnectedClientAgain() {
        TestClient client = connected();

        for (int i = 0; i < 2; i++) {
            assertThat(authenticateAgain(client, alice)).isEqualTo(new Answer("AUTH", 0, SCRAM, alice.expectedFinal()));
            assertThat(answer(client, Bytes.pingReq()).type()).isEqualTo("PINGRESP");
        }
    }

    @Test
    void closesTheConnectionIfTheNextAuthenticationFails_MQTT5_4_12_1_2() {
        TestClient client = connected();

        Answer end = authenticateAgain(client, new ScramClient("alice", "wrong"));

        assertThat(end.type()).isEqualTo("DISCONNECT");
        assertThat(end.reasonCode()).isEqualTo(0x87);
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void refusesAnotherUserInASession() {
        TestClient client = connected();

        Answer end = authenticateAgain(client, new ScramClient("bob", "secret"));

        assertThat(end.type()).isEqualTo("DISCONNECT");
        assertThat(end.reasonCode()).isEqualTo(0x87);
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void refusesAnotherMethodInASession_MQTT5_4_12_1_1() {
        TestClient client = connected();

        Answer end = answer(client, auth(AGAIN, "JWT", token("alice", Duration.ofMinutes(1))));

        assertThat(end.type()).isEqualTo("DISCONNECT");
        assertThat(end.reasonCode()).isEqualTo(0x82);
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void renewsATokenWithoutANewConnection() {
        TestClient client = gateway.open();
        assertThat(answer(client, connect("c", "JWT", token("carol", Duration.ofMinutes(1)))))
                .isEqualTo(new Answer("CONNACK", 0, "JWT", null));

        assertThat(answer(client, auth(AGAIN, "JWT", token("carol", Duration.ofMinutes(10)))))
                .isEqualTo(new Answer("AUTH", 0, "JWT", null));

        gateway.pass(Duration.ofMinutes(9));
        assertThat(client.isOpen()).as("after the end of the first token").isTrue();
        gateway.pass(Duration.ofMinutes(2));
        assertThat(client.isOpen()).as("after the end of the second token").isFalse();
    }

    @Test
    void refusesInvalidTokens() {
        for (String token : List.of("", "secret", token("carol", Duration.ofMinutes(-1)))) {
            assertThat(answer(gateway.open(), connect("c", "JWT", token)).reasonCode())
                    .isEqualTo(0x86);
        }
    }
}
