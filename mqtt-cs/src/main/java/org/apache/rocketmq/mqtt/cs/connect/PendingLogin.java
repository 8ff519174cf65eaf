// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.connect;

import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.common.internal.access.LoginAttempt;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Credentials;
import org.jspecify.annotations.Nullable;

/**
 * The login of one connection. Stops the clock of {@code connectTimeoutMs} while the client waits for its turn, or for the
 * check of its password or token, and takes the client out of that queue when the login ends. Thread-safe.
 */
final class PendingLogin implements LoginAttempt {

    /**
     * Clients give up after a minute, and on a dead link the gateway does not see that.
     * See {@code PendingLoginTest#aWaitExtendsTheTimeOutButNotForEver}.
     */
    private static final int MAX_TIMEOUTS = 6;

    private final @Nullable ClientId session;
    private final Tenant tenant;
    private final int weight;
    private final BooleanSupplier isBanned;
    private final LongSupplier nanoClock;

    /** Null unless the client waits. */
    private @Nullable Runnable withdraw;

    private long waitingSince;
    private long waitedNanos;
    private boolean hasEnded;

    PendingLogin(
            @Nullable ClientId session, Tenant tenant, int weight, BooleanSupplier isBanned, LongSupplier nanoClock) {
        this.session = session;
        this.tenant = tenant;
        this.weight = weight;
        this.isBanned = isBanned;
        this.nanoClock = nanoClock;
    }

    /** The approximate size of credentials in memory, in bytes. A token is also kept as text. */
    static int weightOf(Credentials credentials) {
        String user = credentials.username();
        Payload password = credentials.password();
        return 1_024 + (user == null ? 0 : user.length()) + (password == null ? 0 : 2 * password.size());
    }

    @Override
    public @Nullable ClientId session() {
        return session;
    }

    @Override
    public Tenant tenant() {
        return tenant;
    }

    @Override
    public int weight() {
        return weight;
    }

    @Override
    public boolean isBanned() {
        return isBanned.getAsBoolean();
    }

    @Override
    public void startWaiting(Runnable withdraw) {
        synchronized (this) {
            if (!hasEnded) {
                this.withdraw = withdraw;
                waitingSince = nanoClock.getAsLong();
                return;
            }
        }
        // The login has ended on another thread before it joined the queue, so end() had nothing to withdraw.
        // (PendingLoginTest#aLoginThatHasEndedLeavesTheQueueAtOnce)
        withdraw.run();
    }

    @Override
    public synchronized void stopWaiting() {
        if (withdraw != null) {
            withdraw = null;
            waitedNanos += nanoClock.getAsLong() - waitingSince;
        }
    }

    /**
     * The time until the caller must ask again; not positive if the login has timed out. Finished waits extend the
     * time. During a wait, only {@link #MAX_TIMEOUTS} limits it.
     */
    synchronized long nanosLeft(long openedAt, long timeoutNanos) {
        long age = nanoClock.getAsLong() - openedAt;
        return withdraw == null
                ? timeoutNanos + waitedNanos - age
                : Math.min(timeoutNanos, MAX_TIMEOUTS * timeoutNanos - age);
    }

    void end() {
        Runnable waiting;
        synchronized (this) {
            hasEnded = true;
            waiting = withdraw;
        }
        if (waiting != null) {
            waiting.run();
        }
    }
}
