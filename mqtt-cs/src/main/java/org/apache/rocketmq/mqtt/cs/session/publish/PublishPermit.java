// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.publish;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.internal.store.PublishStore;
import org.apache.rocketmq.mqtt.common.port.PublishHistory;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.jspecify.annotations.Nullable;

/**
 * The right of one connection to store messages, and the owner of those that are unfinished at its end. It ends with the
 * connection, or when a message of its client could not be stored. The store refuses all messages of QoS 2 that it has not
 * begun to send by then: the client sends them again on its next connection, and only that one stores them. If the
 * session ends too, the store goes on, because the client sends nothing again.
 * The connection's event loop counts the messages and
 * closes the permit; the rest is safe for any thread.
 */
public final class PublishPermit {

    private static final CompletableFuture<Void> NO_MESSAGES = CompletableFuture.completedFuture(null);

    private volatile CompletableFuture<Void> lastMessages = NO_MESSAGES;
    private volatile boolean ended;
    private volatile boolean isWithdrawn;
    private volatile boolean endsSession;
    private boolean hasLeftSession;

    /** Messages of any QoS that the store has not finished. */
    private int messages;

    /** Attempts that have begun; guarded by this. */
    private int storing;

    /** An attempt that has permission until the permit refuses. */
    public final class StoreAttempt implements PublishStore.Attempt {
        private final String key;
        private final boolean mayBeStored;
        private final long receivedAt;
        private final BooleanSupplier hasJustLeft;
        private final @Nullable PublishHistory history;
        private boolean begun;

        private StoreAttempt(
                String key,
                boolean mayBeStored,
                long receivedAt,
                BooleanSupplier hasJustLeft,
                @Nullable PublishHistory history) {
            this.history = history;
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
        public @Nullable PublishHistory history() {
            return mayBeStored ? null : history;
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
            synchronized (PublishPermit.this) {
                storing -= begun ? 1 : 0;
                begun = false;
            }
        }
    }

    /**
     * @param key identifies the message in the store
     * @param mayBeStored whether another connection may have stored the message
     * @param receivedAt on the clock of {@link PauseDetector}
     */
    public StoreAttempt attempt(String key, boolean mayBeStored, long receivedAt) {
        return attempt(key, mayBeStored, receivedAt, () -> false, null);
    }

    public StoreAttempt attempt(
            String key,
            boolean mayBeStored,
            long receivedAt,
            BooleanSupplier hasJustLeft,
            @Nullable PublishHistory history) {
        return new StoreAttempt(key, mayBeStored, receivedAt, hasJustLeft, history);
    }

    /** May be called again. */
    public synchronized void end() {
        ended = true;
    }

    /** The session will end with the connection, so a takeover must not withdraw messages: they do not come again. */
    public void sessionEnds() {
        endsSession = true;
    }

    public boolean endsSession() {
        return endsSession;
    }

    /** The client has left a session that ends, so {@link #close} does not withdraw its messages either. */
    public void leaveSession() {
        hasLeftSession = true;
    }

    public boolean hasLeftSession() {
        return hasLeftSession;
    }

    public void withdraw() {
        isWithdrawn = true;
        end();
    }

    public void messageAdded() {
        messages++;
    }

    public void messageFinished() {
        if (--messages == 0) {
            lastMessages.complete(null);
        }
    }

    public boolean hasMessages() {
        return messages > 0;
    }

    /** The connection has ended. To be called once. */
    public void close() {
        if (!hasLeftSession) {
            withdraw();
        }
        if (hasMessages()) {
            lastMessages = new CompletableFuture<>();
        }
    }

    /** Completes when the store has finished the messages that were unfinished at {@link #close}. */
    public CompletionStage<Void> lastMessages() {
        return lastMessages;
    }

    public boolean isWithdrawn() {
        return isWithdrawn;
    }

    public boolean refuses() {
        return isWithdrawn || (ended && !endsSession);
    }

    public boolean hasEnded() {
        return ended;
    }

    /** Whether the permit has ended, and all attempts that had begun are finished. */
    public synchronized boolean isSettled() {
        return ended && storing == 0;
    }
}
