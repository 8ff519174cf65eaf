// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.port.LightQueues.Interest;
import org.apache.rocketmq.mqtt.common.port.LightQueues.QueueListener;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.jspecify.annotations.Nullable;

/**
 * Keeps messages in place of RocketMQ: the class that the key {@code storeClass} names. See docs/guides/stores.md.
 *
 * <p>A store has one or more named logs, which other types call brokers. Each message has a position in its log, and an
 * offset in each queue that refers to it. The gateway chooses the queues. Positions only grow, also across restarts,
 * because sessions store them.
 *
 * <p>The class needs a public constructor with a {@code Map<String, String>} or without parameters, which only checks the
 * parameters. Any thread calls the methods, mostly an event loop: only {@link #start} and {@link #close} may block. Each
 * stage must end within seconds; a failure is a {@link GatewayException}, and any other counts as category RETRY.
 */
public interface Store extends AutoCloseable {

    /**
     * What the gateway gives its store.
     *
     * @param gateway name of this gateway, unique in its cluster
     * @param folder exists, and belongs to the store of this gateway
     */
    record Context(String gateway, Path folder, Meters meters) {}

    /**
     * A message to store.
     *
     * @param id the same for each attempt to store this message; printable ASCII
     * @param queues get an entry for the message, and are created by their first one; may be empty
     * @param attempts becomes {@link StoredMessage#attempts}
     * @param reason why a dead letter was given up; null for other messages
     * @param mayBeStored whether any gateway may have stored a message with this id
     * @param permit whether this gateway may still store the message
     */
    record Write(
            String id,
            Message message,
            Set<QueueName> queues,
            int attempts,
            @Nullable String reason,
            boolean mayBeStored,
            BooleanSupplier permit) {}

    /** Returns when the store can be used. An exception ends the start of the gateway. */
    void start(Context context) throws IOException;

    /**
     * Completes when the message is durable. The messages of one publisher get growing positions in call order, and so do
     * those of one topic that have no publisher.
     *
     * <p>If the message {@linkplain Write#mayBeStored may be stored} and its id is found, this succeeds without a change.
     * Otherwise the store asks the {@linkplain Write#permit permit} before each attempt, and fails with category UNWANTED
     * if that is false.
     */
    CompletionStage<Void> append(Write write);

    /** The ends of all logs: behind each message that was stored before the call, and not behind any that is appended after its completion. */
    CompletionStage<StartPoint> end();

    /** The latest {@link #end} that this gateway knows without a request. */
    StartPoint knownEnd();

    /**
     * Calls the listener, on the executor, if a queue has messages from a point on, and whenever it gets more. To keep
     * the order across queues, a store also calls {@link QueueListener#onChange} and implements {@link
     * Interest#expectsMessages}.
     */
    Interest watch(QueueName queue, StartPoint from, QueueListener listener, Executor executor);

    /** Reads an entry again. Empty unless its queue has a message with that offset and log position. */
    CompletionStage<Optional<StoredMessage>> read(Delivery.Queued entry);

    /** Finds a message by its {@linkplain Write#id id}. Empty if it was never stored, or is deleted. */
    CompletionStage<Optional<MessageArchive.Found>> find(String id);

    /** For operators: counts the messages of a queue from a point on. */
    default CompletionStage<StoredQueues.Waiting> waiting(QueueName queue, StartPoint from) {
        return lacks("count messages");
    }

    /** For operators: the position of a queue's first message at or after a time, or else the {@link #end}. */
    default CompletionStage<StartPoint> startAt(QueueName queue, long millis) {
        return lacks("find a position by time");
    }

    /** For operators: the latest messages of a queue, the newest first. */
    default CompletionStage<List<StoredQueues.Entry>> latest(QueueName queue, int most) {
        return lacks("list messages");
    }

    /** Why the store does not work now, in one line. The gateway is not ready meanwhile. */
    default Optional<String> problem() {
        return Optional.empty();
    }

    /** Whether the stores of several gateways see and announce each other's messages. Asked before {@link #start}. */
    default boolean isShared() {
        return false;
    }

    /** Called once, after the last client has left or after a failed {@link #start}. */
    @Override
    void close();

    private <T> CompletionStage<T> lacks(String ability) {
        return CompletableFuture.failedStage(new GatewayException(
                Category.REFUSED,
                "the store " + getClass().getName() + " cannot " + ability + " (expected: a store that can)"));
    }
}
