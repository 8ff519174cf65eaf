// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogLimits;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.directory.QueueDirectory;
import org.apache.rocketmq.mqtt.ds.format.InnerBatches;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener.Source;
import org.apache.rocketmq.mqtt.ds.send.ReferenceStore;
import org.jspecify.annotations.Nullable;

/**
 * Finds the light queues that lack a message of a backend service, and stores what a {@link QueueDispatcher} has planned
 * for them. Retries until the brokers are back. Any thread.
 */
public final class LightQueueDispatcher {

    private final CopyStore store;
    private final ReferenceStore references;
    private final QueueDirectory queues;
    private final ArrivalListener arrivals;
    private final Predicate<String> indexed;
    final RepeatedSends repeats;
    private final ShardWrites writes;
    private final AtomicLong runs = new AtomicLong();
    private final Consumer<TopicName> observer;
    private final Supplier<BacklogLimits> limits;

    /** Stores a copy that only the given light queues contain. */
    @FunctionalInterface
    public interface QueueStore {
        /** Fails with UNWANTED if {@code wanted} is false before an attempt. {@code again}: a copy may be stored. */
        CompletionStage<Void> store(
                Message message, Collection<QueueName> queues, String key, boolean again, BooleanSupplier wanted);
    }

    /** Like {@link QueueStore}. {@code since}: an earlier attempt may arrive behind it; null if there was none. */
    @FunctionalInterface
    public interface CopyStore {
        CompletionStage<Void> store(
                Message message,
                Collection<QueueName> queues,
                String key,
                boolean again,
                @Nullable StartPoint since,
                BooleanSupplier wanted);
    }

    /**
     * @param indexed whether all brokers add the messages of a topic to light queues
     * @param observer gets the topic of each message that is routed. It must be quick
     */
    public LightQueueDispatcher(
            CopyStore store,
            ReferenceStore references,
            QueueDirectory queues,
            ArrivalListener arrivals,
            Predicate<String> indexed,
            RepeatedSends repeats,
            Consumer<TopicName> observer,
            Supplier<BacklogLimits> limits,
            Scheduler scheduler,
            Meters meters) {
        this.store = store;
        this.references = references;
        this.queues = queues;
        this.arrivals = arrivals;
        this.indexed = indexed;
        this.repeats = repeats;
        this.observer = observer;
        this.limits = limits;
        this.writes = new ShardWrites(scheduler, meters.discard("dispatch_refused"));
    }

    /**
     * Announces the message in the named queues that contain it, and returns the queues that lack it: those in {@code
     * matching}, and the named ones that are direct queues of clients or, if not {@code direct}, all others.
     * Behind the boundary of a broker, no named queue contains the message.
     */
    Set<QueueName> lacking(MessageExt stored, Broker broker, boolean direct, Set<QueueName> matching) {
        boolean isHidden = !broker.countsEntriesOf(stored);
        Set<String> containing = !isHidden && isIndexed(stored, broker) ? MessageCodec.indexedQueues(stored) : Set.of();
        Set<QueueName> lacking = new LinkedHashSet<>(matching);
        for (String name : MessageCodec.queueNames(stored)) {
            QueueName queue = MessageCodec.isDirectQueue(name) == direct ? MessageCodec.queueName(name) : null;
            if (queue != null && containing.contains(name)) {
                arrivals.onArrival(queue, broker, broker.positionOf(stored.getCommitLogOffset()), Source.FEED);
                lacking.remove(queue);
            } else if (queue != null && (queues.isWanted(queue) || (isHidden && LmqNames.isHashed(queue)))) {
                lacking.add(queue);
            }
        }
        return lacking;
    }

    /** See {@link QueueDirectory#asOfNow}. */
    QueueDirectory queues() {
        return queues.asOfNow();
    }

    Set<QueueName> routedTo(TopicName topic) {
        return queues.routedTo(topic);
    }

    private boolean isIndexed(MessageExt stored, Broker broker) {
        return broker.capabilities().hasLightQueues()
                && (indexed.test(stored.getTopic())
                        || (broker.fillsQueuesFromBatchTopics() && !InnerBatches.isPart(stored)));
    }

    BacklogLimits limits() {
        return limits.get();
    }

    void onRouted(TopicName topic) {
        observer.accept(topic);
    }

    /** See {@link ReferenceStore.Step#run}. */
    long newRun() {
        return runs.incrementAndGet();
    }

    ReferenceStore references() {
        return references;
    }

    /** See {@link ShardWrites#run}. */
    CompletionStage<Void> write(
            Message message, ShardAssignment assignment, Function<Boolean, CompletionStage<?>> write) {
        return writes.run(message, assignment, write);
    }

    /** Repeats a request for a message that fails only with RETRY. Fails if the assignment ends before. */
    <T> CompletionStage<T> untilDone(
            Message message, ShardAssignment assignment, Supplier<CompletionStage<T>> request) {
        CompletableFuture<T> result = new CompletableFuture<>();
        return writes.run(message, assignment, repeated -> request.get().thenAccept(result::complete))
                .thenApply(ended -> Objects.requireNonNull(result.getNow(null), "the request was refused"));
    }

    /**
     * Completes when the copy is stored or refused for good; fails if the assignment ends before.
     *
     * @param beforeAttempt runs before each attempt
     */
    CompletionStage<Void> copy(
            Message message,
            Set<QueueName> missing,
            String key,
            boolean again,
            @Nullable StartPoint since,
            ShardAssignment assignment,
            Runnable beforeAttempt) {
        // The store may keep the message until after the assignment, so it asks again before it sends.
        return writes.run(message, assignment, repeated -> {
            beforeAttempt.run();
            return store.store(message, missing, key, again || repeated, since, assignment::isActive);
        });
    }
}
