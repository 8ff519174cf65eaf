// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.internal.PublishStore;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;

/**
 * The right of one connection to store messages of QoS 2. It ends when the connection ends, or when a message of its
 * client could not be stored. The store refuses all messages that it has not begun to send by then: the client sends
 * them again on its next connection, and only that one stores them. Safe for any thread.
 */
final class PublishPermit {

    private final CompletableFuture<Void> settled = new CompletableFuture<>();
    private volatile boolean ended;
    /** Whether attempts go on after the end. */
    private volatile boolean isKept;

    private int storing;

    /** An attempt that has permission until the permit refuses. */
    final class StoreAttempt implements PublishStore.Attempt {
        private final String key;
        private final boolean mayBeStored;
        private final long receivedAt;
        private final BooleanSupplier hasJustLeft;
        private boolean begun;

        private StoreAttempt(String key, boolean mayBeStored, long receivedAt, BooleanSupplier hasJustLeft) {
            this.hasJustLeft = hasJustLeft;
            this.key = key;
            this.mayBeStored = mayBeStored;
            this.receivedAt = receivedAt;
        }

        @Override
        public String key() {
            return key;
        }

        @Override
        public boolean mayBeStored() {
            return mayBeStored;
        }

        @Override
        public long receivedAt() {
            return receivedAt;
        }

        @Override
        public boolean hasJustLeft() {
            return hasJustLeft.getAsBoolean();
        }

        @Override
        public boolean getAsBoolean() {
            synchronized (PublishPermit.this) {
                if (!refuses() && !begun) {
                    begun = true;
                    storing++;
                }
                return !refuses();
            }
        }

        @Override
        public void finished() {
            boolean last;
            synchronized (PublishPermit.this) {
                last = begun && --storing == 0 && ended;
                begun = false;
            }
            if (last) {
                settled.complete(null);
            }
        }
    }

    /**
     * @param key identifies the message in the store
     * @param mayBeStored whether another connection may have stored the message
     * @param receivedAt on the clock of {@link PauseDetector}
     */
    StoreAttempt attempt(String key, boolean mayBeStored, long receivedAt) {
        return attempt(key, mayBeStored, receivedAt, () -> false);
    }

    StoreAttempt attempt(String key, boolean mayBeStored, long receivedAt, BooleanSupplier hasJustLeft) {
        return new StoreAttempt(key, mayBeStored, receivedAt, hasJustLeft);
    }

    /** May be called again. */
    void end() {
        boolean none;
        synchronized (this) {
            ended = true;
            none = storing == 0;
        }
        if (none) {
            settled.complete(null);
        }
    }

    /** The session ends with the connection, so the client sends nothing again: only {@link #withdraw} refuses messages. */
    void keep() {
        isKept = true;
    }

    void withdraw() {
        isKept = false;
        end();
    }

    boolean refuses() {
        return ended && !isKept;
    }

    boolean hasEnded() {
        return ended;
    }

    /** Completes, on any thread, when the permit has ended and all attempts that had begun are finished. */
    CompletionStage<Void> settled() {
        return settled;
    }
}
