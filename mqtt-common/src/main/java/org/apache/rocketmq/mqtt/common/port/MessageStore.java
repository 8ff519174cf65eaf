// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;

/** Stores application messages, in RocketMQ or in a {@link Store}. */
public interface MessageStore {

    /**
     * Stores a message and adds it to each light queue with a matching filter. Never blocks; the stage completes on any
     * thread. Subscribers get the messages of one publisher in call order.
     *
     * @return fails with a {@link GatewayException} with a category that tells whether to retry
     */
    CompletionStage<Void> append(Message message);

    /**
     * Like {@link #append(Message)}, for a connected client. Subscribers can then get the message from memory.
     *
     * @param history of the client's connection
     */
    CompletionStage<Void> append(Message message, PublishHistory history);

    /**
     * Stores a message once, even if several gateways append it repeatedly after a timeout or the failure of a node.
     *
     * @param key unique key of the message, at most 300 characters
     * @param mayBeStored whether the message may have been appended before; then the store first searches for it
     * @param permit whether the caller may still store the message; if not, another gateway may be storing it. Called
     *     by any thread before each attempt; must not block, and must not return true after false
     * @return fails with category {@link GatewayException.Category#UNWANTED UNWANTED} if there was no permit. Then the
     *     message was not stored, unless an earlier attempt has an unknown result
     */
    CompletionStage<Void> appendOnce(Message message, String key, boolean mayBeStored, BooleanSupplier permit);

    /**
     * Checks a message before it is retained or delayed, which a later refusal could not undo. Never blocks.
     *
     * @throws GatewayException if the message is {@linkplain GatewayException#isTooLarge too large} to be stored
     */
    void checkSize(Message message);

    /** Whether other gateways are still being told of stored messages, so that the publisher's next could overtake them there. */
    boolean isAnnouncing(ClientId publisher);

    /**
     * The store holds all new messages while the brokers in use change: see ADR 013.
     *
     * @return completes when the latest hold has ended, and its messages are stored or have failed. Never fails
     */
    CompletionStage<Void> afterHold();

    default boolean isHolding() {
        return !afterHold().toCompletableFuture().isDone();
    }
}
