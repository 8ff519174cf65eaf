// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.guard;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.cs.ConnectionLimits.Ban;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.junit.jupiter.api.Test;

final class BanListTest {

    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long KEY = -1;

    private long nanos;
    private final BanList bans = new BanList(new Ban(3, Duration.ofSeconds(10), Duration.ofSeconds(60)), () -> nanos);

    private void ban(long key, long now) {
        for (int i = 0; i < 3; i++) {
            assertThat(bans.add(key, now)).isFalse();
        }
        assertThat(bans.add(key, now)).isTrue();
        assertThat(bans.isBanned(key, now)).isTrue();
    }

    @Test
    void bansAKeyAfterTheAllowedNumber() {
        ban(KEY, 3);
        assertThat(bans.add(KEY, 4)).isFalse();
        assertThat(bans.isBanned(KEY, 5)).isTrue();
        assertThat(bans.isBanned(2, 5)).isFalse();
        assertThat(bans.size()).isEqualTo(1);
    }

    @Test
    void endsABanEvenIfTheOccurrencesContinue() {
        ban(KEY, 0);
        assertThat(bans.add(KEY, 59 * SECOND)).isFalse();
        assertThat(bans.isBanned(KEY, 60 * SECOND)).isFalse();
        nanos += 60 * SECOND;
        assertThat(bans.size()).isZero();
        ban(KEY, 60 * SECOND);
    }

    @Test
    void startsANewWindowWhenTheOldOneIsOver() {
        for (long i = 0; i < 100; i++) {
            assertThat(bans.add(KEY, i * 4 * SECOND)).as("time %s", i).isFalse();
            assertThat(bans.isBanned(KEY, i * 4 * SECOND)).isFalse();
        }
    }

    @Test
    void doesNotCountForgivenOccurrences() {
        for (int i = 0; i < 100; i++) {
            assertThat(bans.add(KEY, i)).isFalse();
            bans.forgive(KEY);
        }
        bans.forgive(2);
        ban(KEY, 100);
    }

    @Test
    void keepsABanWhenManyOtherKeysAreCounted() {
        ban(KEY, 0);
        for (int i = 0; i < 200_000; i++) {
            assertThat(bans.add(i, i)).isFalse();
        }
        assertThat(bans.isBanned(KEY, SECOND)).isTrue();
    }

    @Test
    void limitsTheNumberOfBans() {
        for (int i = 0; i < 5 * BanList.MAX_KEYS; i++) {
            ban(i, i);
        }
        assertThat(bans.size()).isBetween(BanList.MAX_KEYS / 2L, (long) BanList.MAX_KEYS);
    }

    @Test
    void neverBansWithoutALimit() {
        BanList unlimited = new BanList(TestGateway.NO_BAN, () -> nanos);
        for (int i = 0; i < 1_000; i++) {
            assertThat(unlimited.add(KEY, i)).isFalse();
        }
        unlimited.forgive(KEY);
        assertThat(unlimited.isBanned(KEY, 0)).isFalse();
        assertThat(unlimited.size()).isZero();
    }
}
