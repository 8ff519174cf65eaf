// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.publish;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.SessionOwner;
import org.jspecify.annotations.Nullable;

/**
 * Holds the messages of a connection until something that must precede them is stored: the will of the client's last
 * connection, or an offered message that they may answer. They are neither retained nor stored before, and keep their
 * order. {@code PendingRequests} limits them. Event loop only.
 */
public final class MessageHold {

    /** The messages of a closed connection then fail, so that the attempts of a client cannot fill the memory. */
    public static final Duration LONGEST_AFTER_END = Duration.ofSeconds(10);

    /** Completes on the event loop, when the held messages are on their way to the store or have failed. */
    public final CompletableFuture<Void> released = new CompletableFuture<>();

    private final SessionOwner owner;
    private final EventExecutor loop;
    private final @Nullable Will will;
    private final ArrayDeque<CompletableFuture<Void>> held = new ArrayDeque<>(1);
    private int awaited;

    /**
     * @param earlier completes on any thread
     * @param will has the topic of the awaited will; null if that is not known
     */
    public MessageHold(CompletionStage<Void> earlier, @Nullable Will will, SessionOwner owner, EventExecutor loop) {
        this.loop = loop;
        this.will = will;
        this.owner = owner;
        var _ = extend(earlier);
    }

    /** The messages also wait for this. Returns {@link #released}. */
    public CompletionStage<Void> extend(CompletionStage<Void> earlier) {
        awaited++;
        PortCall.call(
                owner,
                () -> earlier,
                stored -> {
                    if (--awaited == 0) {
                        release(null);
                    }
                },
                this::release);
        return released;
    }

    /** To be called before it is released. */
    public CompletionStage<Void> add(Supplier<CompletionStage<Void>> store) {
        CompletableFuture<Void> allowed = new CompletableFuture<>();
        held.add(allowed);
        return allowed.thenCompose(done -> store.get());
    }

    /** Whether a new subscription would get the will, which is older than its connection. */
    public boolean concerns(TopicFilter filter) {
        return will != null && !released.isDone() && filter.matches(will.topic());
    }

    /**
     * The connection has ended. Its held messages are still stored, unless that takes too long.
     * See {@code WillOrderTest#heldMessagesOfAClosedConnectionFailWhenTheWillCannotBeStored}.
     */
    public void close() {
        if (held.isEmpty()) {
            release(null);
        } else if (!loop.isShuttingDown()) {
            Runnable giveUp = () -> release(
                    new GatewayException(Category.RETRY, "a will or message that must precede it is not stored"));
            Future<?> timer = loop.schedule(giveUp, LONGEST_AFTER_END.toNanos(), TimeUnit.NANOSECONDS);
            CompletionStage<Void> _ = released.thenRun(() -> timer.cancel(false));
        }
    }

    /** A message that is added during this loop is released by it too, behind the others. */
    private void release(@Nullable Throwable fault) {
        for (CompletableFuture<Void> next = held.poll(); next != null; next = held.poll()) {
            Stages.complete(next, fault);
        }
        released.complete(null);
    }
}
