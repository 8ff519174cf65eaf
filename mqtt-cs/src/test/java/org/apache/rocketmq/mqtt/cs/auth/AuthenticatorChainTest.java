// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import static org.apache.rocketmq.mqtt.cs.auth.TestCredentials.ABSTAINED;
import static org.apache.rocketmq.mqtt.cs.auth.TestCredentials.BAD;
import static org.apache.rocketmq.mqtt.cs.auth.TestCredentials.NOT_AUTHORIZED;
import static org.apache.rocketmq.mqtt.cs.auth.TestCredentials.by;
import static org.apache.rocketmq.mqtt.cs.auth.TestCredentials.verdict;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Accepted;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Continue;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Done;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Exchange;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Step;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Verdict;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class AuthenticatorChainTest {

    private static final Verdict YES = new Accepted("somebody");

    private final CountingMeters meters = new CountingMeters();
    private final AuthenticatorChain chain = TestChains.empty(meters);
    private final List<String> asked = new ArrayList<>();

    private Authenticator returning(String name, Verdict verdict) {
        return credentials -> {
            asked.add(name);
            return CompletableFuture.completedStage(verdict);
        };
    }

    private long count(String authenticator, String result) {
        return meters.count("mqtt_auth", "authenticator", authenticator, "result", result);
    }

    @Test
    void firstAuthenticatorThatDoesNotAbstainDecides() {
        chain.then("a", returning("a", ABSTAINED), true)
                .then("b", returning("b", YES), true)
                .then("c", returning("c", BAD), true);

        assertThat(verdict(chain, by("x", "u", "p"))).isEqualTo(YES);
        assertThat(asked).containsExactly("a", "b");
        assertThat(count("a", "abstained")).isEqualTo(1);
        assertThat(count("b", "accepted")).isEqualTo(1);
        assertThat(count("c", "bad_credentials")).isZero();
    }

    @Test
    void laterAuthenticatorsDoNotChangeARefusal() {
        chain.then("a", returning("a", NOT_AUTHORIZED), true).then("anonymous", new AnonymousAuthenticator(), false);

        assertThat(verdict(chain, by("x", null, null))).isEqualTo(NOT_AUTHORIZED);
        assertThat(count("a", "not_authorized")).isEqualTo(1);
    }

    @Test
    void anonymousAcceptsClientsThatAllOthersAbstainedFrom() {
        chain.then("hmac", new HmacAuthenticator("user", "secret"), true)
                .then("anonymous", new AnonymousAuthenticator(), false);

        assertThat(verdict(chain, by("x", "other", "p"))).isEqualTo(new Accepted(""));
        assertThat(verdict(chain, by("x", "user", "p"))).isEqualTo(BAD);
    }

    @Test
    void refusesTheClientIfAnAuthenticatorFails() {
        chain.then("a", credentials -> CompletableFuture.failedStage(new IllegalStateException("down")), true)
                .then("anonymous", new AnonymousAuthenticator(), false);

        assertThat(chain.authenticate(by("x", "u", "p"))).isCompletedExceptionally();
        assertThat(count("a", "failed")).isEqualTo(1);
        assertThat(count("anonymous", "accepted")).isZero();
    }

    @Test
    void refusesTheClientIfAnAuthenticatorThrows() {
        chain.then(
                        "a",
                        credentials -> {
                            throw new IllegalStateException("bug");
                        },
                        true)
                .then("anonymous", new AnonymousAuthenticator(), false);

        assertThat(chain.authenticate(by("x", "u", "p"))).isCompletedExceptionally();
        assertThat(count("a", "failed")).isEqualTo(1);
    }

    @Test
    void refusesTheClientIfALaterAuthenticatorThrows() {
        chain.then("a", returning("a", ABSTAINED), true)
                .then(
                        "b",
                        credentials -> {
                            throw new IllegalStateException("bug");
                        },
                        true)
                .then("anonymous", new AnonymousAuthenticator(), false);

        assertThat(chain.authenticate(by("x", "u", "p"))).isCompletedExceptionally();
    }

    /** The compiler does not prevent this in a plug-in. */
    @SuppressWarnings("NullAway")
    @Test
    void refusesTheClientIfAnAuthenticatorReturnsNull() {
        chain.then("a", credentials -> CompletableFuture.completedStage(null), true)
                .then("anonymous", new AnonymousAuthenticator(), false);
        AuthenticatorChain other = TestChains.empty(meters)
                .then("b", credentials -> null, true)
                .then("anonymous", new AnonymousAuthenticator(), false);

        assertThat(chain.authenticate(by("x", "u", "p"))).isCompletedExceptionally();
        assertThat(other.authenticate(by("x", "u", "p"))).isCompletedExceptionally();
        assertThat(count("a", "failed")).isEqualTo(1);
        assertThat(count("b", "failed")).isEqualTo(1);
        assertThat(count("anonymous", "accepted")).isZero();
    }

    /** For example a plug-in without all its jar files. */
    @Test
    void refusesTheClientIfAClassOfAnAuthenticatorIsMissing() {
        chain.then(
                        "a",
                        credentials -> {
                            throw new NoClassDefFoundError("com/example/Driver");
                        },
                        true)
                .then("anonymous", new AnonymousAuthenticator(), false);

        assertThat(chain.authenticate(by("x", "u", "p"))).isCompletedExceptionally();
        assertThat(count("a", "failed")).isEqualTo(1);
    }

    @Test
    void waitsForALateVerdict() {
        CompletableFuture<Verdict> late = new CompletableFuture<>();
        chain.then("a", credentials -> late, true).then("b", returning("b", YES), true);

        CompletableFuture<Verdict> answer =
                chain.authenticate(by("x", "u", "p")).toCompletableFuture();
        assertThat(answer).isNotDone();
        assertThat(asked).isEmpty();

        late.complete(ABSTAINED);
        assertThat(answer).isCompletedWithValue(YES);
    }

    @Test
    void reportsBadCredentialsIfOtherCredentialsCouldHelp() {
        chain.then("x509", returning("x509", ABSTAINED), false);
        assertThat(verdict(chain, by("x", null, null))).isEqualTo(NOT_AUTHORIZED);
        assertThat(verdict(chain, by("x", "u", null))).isEqualTo(BAD);

        chain.then("file", returning("file", ABSTAINED), true);
        assertThat(verdict(chain, by("x", null, null))).isEqualTo(BAD);
    }

    @Test
    void refusesAllClientsWithoutAuthenticators() {
        assertThat(verdict(chain, by("x", null, null))).isEqualTo(NOT_AUTHORIZED);
    }

    /** Knows the method that has the same name, and does these steps. */
    private static Authenticator withMethod(String name, Exchange exchange) {
        return new Authenticator() {
            @Override
            public CompletionStage<Verdict> authenticate(Credentials credentials) {
                return CompletableFuture.completedStage(ABSTAINED);
            }

            @Override
            public @Nullable Exchange begin(String method, Credentials credentials) {
                return method.equals(name) ? exchange : null;
            }
        };
    }

    private CompletableFuture<Step> next(String method) {
        Exchange exchange = Objects.requireNonNull(chain.begin(method, by("x", null, null)));
        return exchange.next(null).toCompletableFuture();
    }

    @Test
    void firstAuthenticatorThatKnowsTheMethodDecides() {
        Step more = new Continue(Payload.EMPTY);
        Step end = new Done(YES, null);
        Iterator<Step> steps = List.of(more, end).iterator();
        chain.then("a", returning("a", BAD), true)
                .then("b", withMethod("M", data -> CompletableFuture.completedStage(steps.next())), true)
                .then("c", withMethod("M", data -> CompletableFuture.completedStage(new Done(BAD, null))), true);

        assertThat(next("M")).isCompletedWithValue(more);
        assertThat(count("b", "accepted")).isZero();
        assertThat(next("M")).isCompletedWithValue(end);
        assertThat(count("b", "accepted")).isEqualTo(1);
        assertThat(count("c", "bad_credentials")).isZero();
        assertThat(chain.begin("other", by("x", null, null))).isNull();
    }

    @Test
    @SuppressWarnings("NullAway") // a plug-in may return null
    void countsFailuresOfExchanges() {
        Authenticator broken = new Authenticator() {
            @Override
            public CompletionStage<Verdict> authenticate(Credentials credentials) {
                return CompletableFuture.completedStage(ABSTAINED);
            }

            @Override
            public Exchange begin(String method, Credentials credentials) {
                throw new IllegalStateException("bug");
            }
        };
        chain.then("a", withMethod("no stage", data -> null), true)
                .then("a", withMethod("no step", data -> CompletableFuture.completedStage(null)), true)
                .then(
                        "a",
                        withMethod("no verdict", data -> CompletableFuture.completedStage(new Done(null, null))),
                        true)
                .then("a", broken, true);

        for (String method : List.of("no stage", "no step", "no verdict", "other")) {
            assertThat(next(method)).as(method).isCompletedExceptionally();
        }
        assertThat(count("a", "failed")).isEqualTo(4);
    }

    @Test
    void closesAuthenticatorsLastToFirstAndThenTheirResources() {
        final class Closeable implements Authenticator, AutoCloseable {
            private final String name;

            Closeable(String name) {
                this.name = name;
            }

            @Override
            public CompletableFuture<Verdict> authenticate(Credentials credentials) {
                return CompletableFuture.completedFuture(YES);
            }

            @Override
            public void close() {
                asked.add(name);
                throw new IllegalStateException("the others are closed all the same");
            }
        }
        chain.own(() -> asked.add("thread"));
        chain.then("a", new Closeable("a"), true).then("b", new Closeable("b"), true);

        chain.close();

        assertThat(asked).containsExactly("b", "a", "thread");
    }
}
