// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import static org.apache.rocketmq.mqtt.cs.Bytes.connectAs;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.apache.rocketmq.mqtt.common.internal.access.LoginAttempt;
import org.apache.rocketmq.mqtt.common.internal.access.QueuingAuthenticator;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Verdict;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Clients wait behind one whose password is being hashed. */
final class LoginQueueTest {

    private static final String ADDRESS = "198.51.100.9";

    private final FakePorts fakes = new FakePorts();
    private final TestGateway gateway = new TestGateway(fakes, TestSettings.defaults());
    private final VerifierPool<Verdict> pool = new VerifierPool<>(
            Host.system(), "password", VerifierPool.Order.NEWEST_FIRST, VerifierPool.Limits.of(1), fakes.meters);
    private final Semaphore hashes = new Semaphore(0);
    private final List<String> hashed = new CopyOnWriteArrayList<>();
    /** Embedded channels must get their results on the thread of the test. */
    private final BlockingQueue<Runnable> results = new LinkedBlockingQueue<>();

    private int unanswered;

    private final class Passwords implements QueuingAuthenticator {
        @Override
        public CompletionStage<Verdict> authenticate(Credentials credentials, LoginAttempt attempt) {
            String user = String.valueOf(credentials.username());
            if (user.equals("wrong")) {
                return CompletableFuture.completedStage(new Refused(Cause.BAD_CREDENTIALS));
            }
            unanswered++;
            CompletionStage<Verdict> checked = pool.submit(attempt, user, 0, () -> {
                hashes.acquireUninterruptibly();
                hashed.add(user);
                return new Accepted(user);
            });
            return checked.whenCompleteAsync((verdict, fault) -> unanswered--, results::add);
        }

        @Override
        public @Nullable Exchange begin(String method, Credentials credentials, LoginAttempt attempt) {
            return null;
        }
    }

    @BeforeEach
    void occupyTheThread() {
        fakes.authenticator = TestChains.empty(fakes.meters).then("file", new Passwords(), true);
        logIn("first");
    }

    @AfterEach
    void close() {
        pool.close();
        gateway.close();
    }

    private TestClient logIn(String user) {
        TestClient client = gateway.open(ADDRESS);
        client.send(connectAs(user, user, "secret"));
        return client;
    }

    private void finishHashes() throws InterruptedException {
        hashes.release(unanswered);
        while (unanswered > 0) {
            results.take().run();
            gateway.run();
        }
    }

    @Test
    void theTimeInTheQueueDoesNotCountForTheTimeOut() throws InterruptedException {
        TestClient client = logIn("patient");
        gateway.pass(Duration.ofSeconds(59));
        finishHashes();

        assertThat(client.received()).containsExactly("CONNACK 0");
    }

    @Test
    void hashesNothingForAClientThatHasLeft() throws InterruptedException {
        TestClient stays = logIn("stays");
        logIn("leaves").drop();
        finishHashes();

        assertThat(stays.received()).containsExactly("CONNACK 0");
        assertThat(hashed).containsExactly("first", "stays");
        assertThat(gateway.count("mqtt_auth", "authenticator", "file", "result", "failed"))
                .isZero();
    }

    @Test
    void hashesNothingForAClientThatWasSentAway() throws InterruptedException {
        TestClient client = logIn("late");
        gateway.pass(Duration.ofSeconds(61));
        finishHashes();

        assertThat(client.received()).containsExactly("CONNACK 3");
        assertThat(hashed).containsExactly("first");
    }

    @Test
    void aSharedHashStaysIfOneOfItsClientsLeaves() throws InterruptedException {
        TestClient leaves = logIn("fleet");
        TestClient stays = gateway.open(ADDRESS);
        stays.send(connectAs("another", "fleet", "secret"));
        leaves.drop();
        finishHashes();

        assertThat(stays.received()).containsExactly("CONNACK 0");
    }

    @Test
    void anAttemptOnADeadLinkDoesNotTakeTheNextOneOver() throws InterruptedException {
        TestClient dead = logIn("car");
        TestClient alive = logIn("car");
        finishHashes();

        assertThat(dead.received()).containsExactly("CONNACK 3");
        assertThat(alive.received()).containsExactly("CONNACK 0");
        assertThat(hashed).containsExactly("first", "car");
    }

    @Test
    void aBanOfTheAddressAlsoHoldsForWaitingClients() throws InterruptedException {
        TestClient client = logIn("waits");
        for (int i = 0; i <= 100; i++) {
            logIn("wrong");
        }
        finishHashes();

        assertThat(client.received()).containsExactly("CONNACK 3");
        assertThat(hashed).containsExactly("first");
    }
}
