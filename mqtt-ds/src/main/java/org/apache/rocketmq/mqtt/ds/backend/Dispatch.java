// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.ds.format.DispatchKeys;

/**
 * A message of a backend service, and light queues that lack it: either those of filters, or direct queues of clients.
 *
 * @param position log position of the message
 * @param blocks the block that each consume queue has reached with this message
 * @param isChanged whether the message has another expiry or revision than the stored one, so that no reference can name it
 * @param queues empty if no queue needs the message now
 * @param again whether a copy or a reference may be stored already
 * @param isRepeated whether an earlier attempt may still be on its way to a broker, even if no search has found it
 * @param done completes when the queues have the message, or it is refused for good
 */
record Dispatch(
        MessageExt stored,
        long position,
        Map<Integer, Long> blocks,
        String key,
        Finder finder,
        Message message,
        boolean isChanged,
        Set<QueueName> queues,
        boolean again,
        boolean isRepeated,
        CompletableFuture<Void> done) {

    static final int BLOCK_SIZE = DispatchKeys.BLOCK_SIZE;

    /** The handlers that search for the key after a crash. Each may then have the reader alone. */
    enum Finder {
        DIRECT,
        ROUTED,
        /** It belongs to the first, and the second has the message too. */
        BOTH;

        /** Whether an entry with this key may also add a later message. */
        boolean covers(Finder later) {
            return this == BOTH || (this == ROUTED) == (later == ROUTED);
        }
    }

    /** The first offset of the block that has an offset of a consume queue. */
    static long blockOf(long queueOffset) {
        return queueOffset - queueOffset % BLOCK_SIZE;
    }

    long block() {
        return blockOf(stored.getQueueOffset());
    }

    /** About how many messages of all queues come before its own reaches the next block, if they take turns. */
    long messagesLeftInBlock() {
        return (block() + BLOCK_SIZE - stored.getQueueOffset()) * blocks.size();
    }

    int queueId() {
        return stored.getQueueId();
    }

    /** Whether the consume queue of an earlier message is still in the block of that message. */
    boolean isInBlockOf(Dispatch earlier) {
        return blocks.getOrDefault(earlier.queueId(), earlier.block()) == earlier.block();
    }

    /** Only a copy can have the revision. */
    Dispatch retainedAs(long revision, Set<QueueName> lacking) {
        return new Dispatch(
                stored,
                position,
                blocks,
                key,
                finder,
                revision == 0 ? message : message.withRevision(revision),
                isChanged || revision != 0,
                lacking,
                again,
                isRepeated,
                done);
    }

    Dispatch withAgain(boolean mayBeStored) {
        return new Dispatch(
                stored,
                position,
                blocks,
                key,
                finder,
                message,
                isChanged,
                queues,
                mayBeStored,
                isRepeated || mayBeStored,
                done);
    }

    /** For the queues that a reference names, but that the broker has not added it to. */
    Dispatch replacing(Set<String> dropped) {
        Set<QueueName> lacking = new LinkedHashSet<>(queues);
        lacking.removeIf(queue -> !dropped.contains(queue.value()));
        return new Dispatch(
                stored,
                position,
                blocks,
                key + "/dropped",
                finder,
                message,
                isChanged,
                lacking,
                true,
                isRepeated,
                done);
    }
}
