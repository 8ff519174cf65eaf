// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.jspecify.annotations.Nullable;

/**
 * Adds stored messages of backend services to light queues without copying them. A reference has the key, and goes to the
 * consume queue, that the copy of its first message would have, so one search finds either. See ADR 004. Any thread.
 */
public interface ReferenceStore {

    /**
     * A message of a reference, the light queues that get it, and the key that its copy would have.
     *
     * @param isRepeated whether an earlier attempt may still be on its way to a broker
     */
    record Entry(Reference.Target target, Message message, Set<QueueName> queues, String key, boolean isRepeated) {}

    /** What a search needs to know of a message, without its payload. */
    record Sought(String key, TopicName topic, @Nullable ClientId publisher) {}

    /**
     * What a search has found.
     *
     * @param reference null if a copy has the key, or if the brokers do not tell
     * @param dropped the light queues that the broker has not added the reference to
     */
    record Found(@Nullable Reference reference, Set<String> dropped) {}

    /** Whether one message can name all these light queues. */
    static boolean canName(Collection<QueueName> queues) {
        return DispatchLists.portions(queues).size() == 1;
    }

    /**
     * Whether pulls of a topic show where its messages are in the commit log. Compaction topics and tiered storage
     * replace this offset by one in the files of the consume queue.
     */
    boolean showsLogOffsets(Broker broker, String topic);

    /** Whether all gateways read references, and a copy of the message would go to this broker. */
    boolean canReferAt(Broker broker, Message message);

    /** Whether all gateways find a reference that names messages of several consume queues. */
    boolean canSpanQueues();

    /**
     * Completes when the other gateways know of the copies and references in some queues. If one does not answer, the next
     * ones name them instead. Never fails.
     */
    CompletionStage<Void> whenKnownToPeers(Collection<QueueName> queues);

    /** Whether a gateway that lacks the messages in its memory has subscribers of a queue. */
    boolean isReadByPeer(QueueName queue);

    /**
     * Stores and announces a reference that was not stored before. After a failure, it may be stored or not.
     *
     * @param key that of the first message
     * @param permit asked before each attempt
     */
    CompletionStage<Void> store(Broker broker, String key, List<Entry> entries, BooleanSupplier permit);

    /**
     * Searches all brokers, and announces a reference that it finds. Fails only with RETRY.
     *
     * @param broker has the message itself
     */
    CompletionStage<Optional<Found>> find(Broker broker, Sought sought);
}
