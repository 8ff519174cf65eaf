// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.mqtt.common.internal.access.LoginAttempt;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.cs.auth.VerifierPool.Limits;
import org.apache.rocketmq.mqtt.cs.auth.VerifierPool.Order;
import org.junit.jupiter.api.Test;

final class VerifierPoolTest {

    private static final int CHECK_BYTES = 100;
    private static final long PLENTY = 1 << 20;

    private final CountingMeters meters = new CountingMeters();
    private final CompletableFuture<Boolean> release = new CompletableFuture<>();
    private final List<String> checked = new CopyOnWriteArrayList<>();

    private List<CompletableFuture<Boolean>> submit(VerifierPool<Boolean> pool, LoginAttempt attempt, String... keys) {
        return List.of(keys).stream()
                .map(key -> pool.submit(attempt, key, CHECK_BYTES, () -> release.join() && checked.add(key)))
                .toList();
    }

    @Test
    void checksTheNewestPasswordFirstAndRefusesTheOldest() {
        try (VerifierPool<Boolean> pool = new VerifierPool<>(
                Host.system(), "password", Order.NEWEST_FIRST, new Limits(1, 2, PLENTY, PLENTY), meters)) {
            List<CompletableFuture<Boolean>> results = submit(pool, LoginAttempt.UNKNOWN, "running", "a", "b", "c");
            release.complete(true);

            assertThat(results.get(1)).isCompletedExceptionally();
            assertThat(results.get(2).join()).isTrue();
            assertThat(checked).containsExactly("running", "c", "b");
        }
    }

    @Test
    void aQueueFullOfLoginsStillTakesRenewals() {
        try (VerifierPool<Boolean> pool = new VerifierPool<>(
                Host.system(), "token", Order.OLDEST_FIRST, new Limits(1, 1, PLENTY, PLENTY), meters)) {
            submit(pool, LoginAttempt.UNKNOWN, "running", "a");
            CompletableFuture<Boolean> renewal =
                    submit(pool, LoginAttempt.RENEWAL, "renewal").get(0);
            assertThat(submit(pool, LoginAttempt.UNKNOWN, "b").get(0)).isCompletedExceptionally();
            release.complete(true);

            assertThat(renewal.join()).isTrue();
            assertThat(checked).containsExactly("running", "a", "renewal");
        }
    }

    @Test
    void limitsTheBytesOfClientsThatShareACheck() {
        Limits limits = new Limits(1, 100, 2L * LoginAttempt.UNKNOWN.weight(), PLENTY);
        try (VerifierPool<Boolean> pool =
                new VerifierPool<>(Host.system(), "password", Order.NEWEST_FIRST, limits, meters)) {
            List<CompletableFuture<Boolean>> results = submit(pool, LoginAttempt.UNKNOWN, "a", "a", "a");
            release.complete(true);

            assertThat(results.get(2).join()).isTrue();
            assertThat(submit(pool, LoginAttempt.UNKNOWN, "b", "c")).allMatch(CompletableFuture::join);
            assertThat(meters.discarded("password_queue_full")).isEqualTo(1);
        }
    }

    @Test
    void runsOnlyAsManyChecksAsFitIntoTheirMemory() {
        Limits limits = new Limits(64, 100, PLENTY, 2 * CHECK_BYTES);
        try (VerifierPool<Boolean> pool =
                new VerifierPool<>(Host.system(), "password", Order.NEWEST_FIRST, limits, meters)) {
            List<CompletableFuture<Boolean>> results = submit(pool, LoginAttempt.UNKNOWN, "a", "b", "c", "d", "e");

            assertThat(meters.gauge("mqtt_auth_passwords_waiting")).isEqualTo(3);
            release.complete(true);
            assertThat(results).allMatch(CompletableFuture::join);
        }
    }

    @Test
    void continuesAfterACheckHasFailed() {
        try (VerifierPool<Integer> pool =
                new VerifierPool<>(Host.system(), "token", Order.OLDEST_FIRST, Limits.of(1), meters)) {
            assertThatThrownBy(pool.submit(LoginAttempt.UNKNOWN, () -> Integer.valueOf(checked.get(0)))::join)
                    .hasCauseInstanceOf(IndexOutOfBoundsException.class);
            assertThat(pool.submit(LoginAttempt.UNKNOWN, () -> 1).join()).isEqualTo(1);
        }
    }

    @Test
    void tenantsAlternateAndTheBusiestIsRefused() {
        LoginAttempt busy = new LoginAttempt() {
            @Override
            public Tenant tenant() {
                return new Tenant("busy");
            }
        };
        try (VerifierPool<Boolean> pool = new VerifierPool<>(
                Host.system(), "password", Order.NEWEST_FIRST, new Limits(1, 5, PLENTY, PLENTY), meters)) {
            submit(pool, LoginAttempt.UNKNOWN, "running", "x", "y");
            List<CompletableFuture<Boolean>> results = submit(pool, busy, "a", "b", "c", "d");
            release.complete(true);

            assertThat(results.get(0)).isCompletedExceptionally();
            assertThat(results.get(1).join()).isTrue();
            assertThat(checked).containsExactly("running", "y", "d", "x", "c", "b");
        }
    }
}
