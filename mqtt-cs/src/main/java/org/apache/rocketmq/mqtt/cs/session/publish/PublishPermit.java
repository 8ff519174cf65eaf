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
 * The right of one connection to store messages, and the count of its unfinished messages.
 *
 * <p>The permit ends with the connection, at a takeover, or when a message could not be stored. The store then refuses
 * the messages of QoS 2 that it has not begun to send. The client repeats them on its next connection, and if both
 * connections stored a message, subscribers would get it twice.
 * See {@code TakeoverTest#leavesUnsentQos2MessagesToTheNewConnection_MQTT_4_3_3_2}.
 *
 * <p>If the session ends too, the client repeats nothing, so the store goes on.
 * See {@code PacketOrderTest#waitingMessagesOfACleanSessionAreStoredIfItsClientReturnsAtOnce}.
 *
 * <p>The connection's event loop counts the messages and closes the permit; the rest is safe for any thread.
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
            // A repeated message may be the second copy, which subscribers must not get from memory.
            return mayBeStored ? null : history;
        }

        /**
         * The store calls this before each send. The first permission counts the attempt as begun, under the lock that
         * {@link #end} takes: so after the end, {@link #isSettled} knows each send that may still reach a broker.
         */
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

    /** Ends the permit, and refuses further sends even if the session ends. */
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
        // Unless the client has left a session that ends, it takes the closed connection for a failure, and may repeat
        // its unacknowledged messages. (TakeoverTest#storesNoQos2MessagesAfterTheLossOfTheLease)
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

    /** Whether the store must not send a further message of QoS 2. */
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
