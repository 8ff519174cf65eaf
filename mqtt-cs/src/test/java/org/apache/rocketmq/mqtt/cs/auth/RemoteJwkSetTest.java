// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import static org.apache.rocketmq.mqtt.cs.auth.TestCredentials.BAD;
import static org.apache.rocketmq.mqtt.cs.auth.TestCredentials.by;
import static org.apache.rocketmq.mqtt.cs.auth.Tokens.EC;
import static org.apache.rocketmq.mqtt.cs.auth.Tokens.NOW;
import static org.apache.rocketmq.mqtt.cs.auth.Tokens.claims;
import static org.apache.rocketmq.mqtt.cs.auth.Tokens.signed;
import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Accepted;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Verdict;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.cs.ClockedHost;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class RemoteJwkSetTest {

    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final long PAUSE = TimeUnit.SECONDS.toNanos(RemoteJwkSet.PAUSE_SECONDS);

    private final CountingMeters meters = new CountingMeters();
    private final ManualScheduler rounds = new ManualScheduler();
    private final AtomicLong nanos = new AtomicLong();
    private final WebService service;

    RemoteJwkSetTest() throws IOException {
        service = new WebService();
        service.respond(200, set(EC));
    }

    @AfterEach
    void close() {
        service.close();
        assertThat(rounds.isEmpty()).isTrue();
    }

    private static String set(ECKey key) {
        return new JWKSet(key.toPublicJWK()).toString();
    }

    private RemoteJwkSet open() {
        return new RemoteJwkSet(new ClockedHost(nanos::get), service.url(), Duration.ofMinutes(5), rounds, meters);
    }

    private static void awaitRefresh(RemoteJwkSet keys) {
        assertThat(keys.refresh().toCompletableFuture()).succeedsWithin(PATIENCE);
    }

    private long refreshes(String result) {
        return meters.count("mqtt_auth_keys_refreshes", "result", result);
    }

    @Test
    void loadsTheKeysAtTheStartAndRegularly() {
        try (RemoteJwkSet keys = open()) {
            awaitRefresh(keys);
            assertThat(keys.current).isNotNull();
            ECKey next = Tokens.ec("ec-9", Curve.P_256);
            service.respond(200, set(next));

            nanos.addAndGet(PAUSE);
            rounds.next();
            awaitRefresh(keys);

            assertThat(keys.current).isEqualTo(new JWKSet(next.toPublicJWK()));
            assertThat(refreshes("good")).isEqualTo(2);
        }
    }

    @Test
    void keepsTheLastValidKeysWhileTheUrlFails() {
        try (RemoteJwkSet keys = open()) {
            awaitRefresh(keys);
            JWKSet good = keys.current;
            for (String bad : new String[] {"", "{}", "<html>", "{\"keys\":[]}", "x".repeat(2 << 20)}) {
                service.respond(200, bad);
                nanos.addAndGet(PAUSE);
                awaitRefresh(keys);
                assertThat(keys.current).isSameAs(good);
            }
            service.respond(500, "");
            nanos.addAndGet(PAUSE);
            awaitRefresh(keys);
            assertThat(keys.current).isSameAs(good);
            assertThat(refreshes("bad")).isEqualTo(6);
        }
    }

    @Test
    void limitsTheRateOfRequests() {
        try (RemoteJwkSet keys = open()) {
            awaitRefresh(keys);
            for (int i = 0; i < 100; i++) {
                awaitRefresh(keys);
            }
            assertThat(service.questions).hasSize(1);
        }
    }

    private JwtAuthenticator authenticator() {
        return Tokens.authenticator(Tokens.settings(null, service.url()), rounds, meters, NOW);
    }

    private static CompletableFuture<Verdict> verdict(JwtAuthenticator authenticator, ECKey key) {
        return authenticator
                .authenticate(by("c", null, signed(JWSAlgorithm.ES256, key, claims().build())))
                .toCompletableFuture();
    }

    @Test
    void aTokenWaitsForTheFirstResponse() {
        try (JwtAuthenticator authenticator = authenticator()) {
            assertThat(verdict(authenticator, EC)).succeedsWithin(PATIENCE).isInstanceOf(Accepted.class);
        }
    }

    @Test
    void manyTokensWithUnknownKeysCauseOneRequest() {
        try (JwtAuthenticator authenticator = authenticator()) {
            for (int i = 0; i < 50; i++) {
                assertThat(verdict(authenticator, Tokens.ec("unknown-" + i, Curve.P_256)))
                        .succeedsWithin(PATIENCE)
                        .isEqualTo(BAD);
            }
            assertThat(service.questions).hasSize(1);
        }
    }

    /** The gateway cannot check the token, so the client is not to blame. */
    @Test
    void failsWhileNoKeysHaveBeenLoaded() {
        service.respond(500, "");
        try (JwtAuthenticator authenticator = authenticator()) {
            assertThat(verdict(authenticator, EC)).failsWithin(PATIENCE);
        }
    }
}
