// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.memory;

import io.netty.util.concurrent.EventExecutor;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget.Use;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A message that waits for a client. It counts for the memory budget until its one owner releases it. Its payload may be
 * evicted, and is then {@linkplain #read read} again. Thread-safe.
 */
public final class CachedMessage {
    private static final Logger LOG = LoggerFactory.getLogger(CachedMessage.class);
    private static final Backoff RETRIES = new Backoff(100, 5_000);

    private final Message head;
    final Delivery.Source source;
    private final MessageCache cache;
    private final Use use;

    /** Null if the head has the payload. */
    private final @Nullable CachedPayload payload;

    private volatile boolean isGone;
    private volatile boolean isReleased;

    CachedMessage(
            Message message, Delivery.Source source, @Nullable CachedPayload payload, MessageCache cache, Use use) {
        this.use = use;
        this.head = payload == null ? message : with(message, Payload.EMPTY);
        this.source = source;
        this.payload = payload;
        this.cache = cache;
        cache.budget().add(use, head.weight());
    }

    private static Message with(Message message, Payload payload) {
        return new Message(
                message.topic(),
                payload,
                message.qos(),
                message.retain(),
                message.publisher(),
                message.revision(),
                message.properties(),
                null,
                message.user());
    }

    /** The message, perhaps without its payload. */
    public Message head() {
        return head;
    }

    public int payloadSize() {
        return payload == null ? head.payload().size() : payload.size;
    }

    /** The weight of the whole message. */
    public int weight() {
        return head.weight() + (payload == null ? 0 : payload.size);
    }

    /** The whole message, which the caller must not keep. Null if its payload is evicted. */
    public @Nullable Message get() {
        if (payload == null) {
            return head;
        }
        Payload present = payload.get();
        return present == null ? null : with(head, present);
    }

    /** Whether a read has found that the broker has deleted the message, or that its topic retains another one. */
    public boolean isGone() {
        return isGone;
    }

    /**
     * Reads an evicted payload in its turn, and repeats failed reads while the message is wanted.
     *
     * @param then runs later on the loop, and must look again with {@link #get} and {@link #isGone}
     */
    public void read(EventExecutor loop, BooleanSupplier isWanted, Runnable then) {
        read(loop, isWanted, then, 0);
    }

    private void read(EventExecutor loop, BooleanSupplier isWanted, Runnable then, int failures) {
        CompletionStage<?> _ = readOnce(loop)
                .whenComplete((done, fault) -> PortCall.execute(loop, () -> {
                    if (fault == null || !isWanted.getAsBoolean()) {
                        then.run();
                    } else {
                        LOG.debug("source={} cannot be read again yet", source, fault);
                        Timers.after(
                                loop, RETRIES.pauseMillis(failures), () -> read(loop, isWanted, then, failures + 1));
                    }
                }));
    }

    /** The whole message, from memory or from its store; empty if it is gone. Completes on the loop of the caller. */
    public CompletionStage<Optional<Message>> find(EventExecutor loop) {
        Message whole = get();
        return whole != null || isGone
                ? CompletableFuture.completedStage(Optional.ofNullable(whole))
                : readOnce(loop).whenCompleteAsync((done, fault) -> {}, loop).thenCompose(done -> find(loop));
    }

    private CompletionStage<Void> readOnce(EventExecutor loop) {
        boolean wasReleased = isReleased;
        return Objects.requireNonNull(payload)
                .read(() -> cache.reread(source, payloadSize(), loop, () -> wasReleased || !isReleased)
                        .thenApply(found -> found.map(Message::payload)))
                .thenAccept(isFound -> isGone = !isFound);
    }

    /** May be called again. A user that comes late can still read the message. */
    public synchronized void release() {
        if (!isReleased) {
            isReleased = true;
            cache.budget().add(use, -head.weight());
            if (payload != null) {
                payload.release();
            }
        }
    }
}
