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
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener.Awaited;
import org.jspecify.annotations.Nullable;

/**
 * Adds messages of backend services to light queues, many with one entry. The entry has the key, and goes to the consume
 * queue, that the copy of its first message would have, so one search finds each {@link Form}. See ADR 004. Any thread.
 */
public interface ReferenceStore {

    /** What the light queues get. */
    enum Form {
        /** The copy of one message. */
        COPY,
        /** A reference to the messages themselves. */
        REFERENCE,
        /** A reference to copies that are stored before it, in a batch without light queues. */
        BURST
    }

    /**
     * Messages that one entry adds to light queues.
     *
     * @param origin has the messages themselves
     * @param run the same for the steps of one reader, as long as no message enters the queues in another way
     * @param permit whether the reader may store them; asked before each attempt
     */
    record Step(Form form, Broker origin, List<Entry> entries, long run, BooleanSupplier permit) {}

    /**
     * A message of a step, the light queues that get it, and the key that its copy would have.
     *
     * @param position of the message in the log
     * @param isRepeated whether an earlier attempt may still be on its way to a broker
     */
    record Entry(
            Reference.Target target,
            long position,
            Message message,
            Set<QueueName> queues,
            String key,
            boolean isRepeated) {}

    /**
     * The place of a message among those of its reader: see {@link Step#run} and {@code Offer}.
     *
     * @param done completes when the message is announced, or will not be
     */
    record Turn(long run, long sinceNanos, Runnable hurry, CompletionStage<?> done) {}

    /** What a search needs to know of a message, without its payload. */
    record Sought(String key, TopicName topic, @Nullable ClientId publisher) {}

    /**
     * What a search has found.
     *
     * @param reference null if a copy has the key, or if the brokers do not tell
     * @param keys of the messages of a {@link Form#BURST}, as unique keys; otherwise empty
     * @param dropped the light queues that the broker has not added the reference to
     */
    record Found(@Nullable Reference reference, List<String> keys, Set<String> dropped) {}

    /** Whether one message can name all these light queues. */
    static boolean canName(Collection<QueueName> queues) {
        return DispatchLists.portions(queues).size() == 1;
    }

    /**
     * Whether pulls of a topic show where its messages are in the commit log. Compaction topics and tiered storage
     * replace this offset by one in the files of the consume queue.
     */
    boolean showsLogOffsets(Broker broker, String topic);

    /** The broker that a copy of the message would go to. Null if it is not known. */
    @Nullable
    Broker homeOf(Message message);

    /**
     * Completes when the other gateways know of the copies and references in some queues. If one does not answer, the next
     * ones name them instead. Never fails.
     */
    CompletionStage<Void> whenKnownToPeers(Collection<QueueName> queues);

    /** Whether this gateway has subscribers of a queue. */
    boolean isReadHere(QueueName queue);

    /** Whether a gateway that lacks the messages in its memory has subscribers of a queue. */
    boolean isReadByPeer(QueueName queue);

    /**
     * Lets subscribers of this gateway send a message before its entry is stored, if that keeps their order.
     *
     * @param turn null if an earlier message is awaited here, or may have been stored before
     */
    Awaited offer(Message message, Set<QueueName> queues, @Nullable Turn turn);

    /** A changed copy is stored instead of a message. If that was offered, its subscribers learn the place of the copy. */
    void storeAs(Message message, Message copy);

    /**
     * Stores and announces messages that no search has found. Completes with false if the light queues have certainly not
     * got them. After a failure, they may have.
     */
    CompletionStage<Boolean> store(Step step);

    /**
     * Searches all brokers, and announces a reference that it finds. Fails only with RETRY.
     *
     * @param broker has the message itself
     */
    CompletionStage<Optional<Found>> find(Broker broker, Sought sought);
}
