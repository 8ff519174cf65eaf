// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.clients;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogCount;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogCounter;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogCounter.Effort;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogLimits;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogQuery;
import org.apache.rocketmq.mqtt.common.internal.backlog.CarriedRange;
import org.apache.rocketmq.mqtt.common.internal.backlog.Count;
import org.apache.rocketmq.mqtt.common.internal.backlog.QueueBacklog;
import org.apache.rocketmq.mqtt.common.internal.backlog.Unread;
import org.apache.rocketmq.mqtt.common.internal.backlog.UnreadQueue;
import org.apache.rocketmq.mqtt.common.internal.forward.ForwardChange;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.queue.MessageRule;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueDefinition;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayFilter;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.QueuePosition;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.StoredQueues;
import org.apache.rocketmq.mqtt.common.port.StoredQueues.Waiting;
import org.jspecify.annotations.Nullable;

/** Counts the messages that wait for clients, groups, AMQP queues and forwards. No count fails. Safe for any thread. */
public record Backlog(LightQueues queues, StoredQueues stored, BacklogLimits limits, Host host) {

    private static final int MOST_ROUNDS = 4;

    /** @param behind null for a replay, a group without members, or if it was not counted */
    record Subscription(
            String filter,
            int qos,
            @Nullable Long behind,
            @Nullable String behindBound,
            @Nullable Instant oldestAt) {

        static Subscription of(TopicFilter filter, Qos qos, BacklogCount session, LightQueues queues) {
            BacklogCount count = hasOwnQueue(filter) ? session.of(queues.queueOf(filter)) : BacklogCount.UNKNOWN;
            return new Subscription(
                    filter.value(), qos.level(), valueOf(count.messages()), boundOf(count.messages()), oldestOf(count));
        }
    }

    private static boolean hasOwnQueue(TopicFilter filter) {
        return !filter.isShared() && !ReplayFilter.isOne(filter.value());
    }

    /** Null if nothing is known. */
    static @Nullable Long valueOf(Count count) {
        return count.equals(Count.UNKNOWN) ? null : count.value();
    }

    /** Null if nothing is known. */
    static @Nullable String boundOf(Count count) {
        return count.equals(Count.UNKNOWN) ? null : count.bound();
    }

    static @Nullable Instant oldestOf(BacklogCount count) {
        return count.oldestAtMillis() == 0 ? null : Instant.ofEpochMilli(count.oldestAtMillis());
    }

    /** For a session that this gateway reads. */
    public CompletionStage<BacklogCount> count(Unread unread) {
        return unread.count(BacklogCounter.of(stored), Effort.LIVE);
    }

    /**
     * Asks gateways again while their counts run out of time. Each must answer soon, but its next count gets further.
     *
     * @param isLowerBound whether an answer has such a figure
     */
    public <T> CompletionStage<T> patiently(Supplier<CompletionStage<T>> question, Predicate<T> isLowerBound) {
        return patiently(question, isLowerBound, MOST_ROUNDS);
    }

    private <T> CompletionStage<T> patiently(
            Supplier<CompletionStage<T>> question, Predicate<T> isLowerBound, int rounds) {
        long start = host.nanos();
        return question.get()
                .thenCompose(answer ->
                        rounds > 1 && isLowerBound.test(answer) && host.nanos() - start >= Effort.LIVE.time.toNanos()
                                ? patiently(question, isLowerBound, rounds - 1)
                                : CompletableFuture.completedStage(answer));
    }

    /** From the stored session of a client. */
    CompletionStage<BacklogCount> ofClient(ClientDirectory.Found client, Effort effort) {
        ClientId id = client.entry().client();
        SessionState state = client.state();
        List<UnreadQueue> unread = new ArrayList<>();
        new TreeMap<>(state.subscriptions()).forEach((filter, qos) -> {
            if (hasOwnQueue(filter)) {
                MessageRule local = MessageRule.of(state.optionsOf(filter), id);
                unread(state, queues.queueOf(filter), filter)
                        .forEach(each -> unread.add(each.and(local).and(unlessRead(client, qos))));
            }
        });
        unread(state, queues.peerQueueOf(id), null)
                .forEach(each -> unread.add(each.and(unlessRead(client, Qos.EXACTLY_ONCE))));
        // The client may have acknowledged the original of a retry.
        unread(state, queues.retryQueueOf(id), null).forEach(each -> unread.add(each.and(MessageRule.SOME)));
        CarriedRange copies = CarriedRange.in(state, id);
        if (copies != null) {
            unread(state, copies.queue(), null).forEach(each -> unread.add(copies.narrow(each)));
        }
        return count(client, unread, effort);
    }

    /** From the stored session of a shared group, with the messages that its members have not finished. */
    CompletionStage<BacklogCount> ofGroup(ClientDirectory.Found group) {
        TopicFilter filter = new TopicFilter(group.entry().client().value()).withoutGroup();
        if (filter == null) {
            return CompletableFuture.completedStage(BacklogCount.UNKNOWN);
        }
        List<UnreadQueue> unread = unread(group.state(), queues.queueOf(filter), filter)
                .map(each -> each.and(unlessRead(group, Qos.EXACTLY_ONCE)))
                .toList();
        return count(group, unread, Effort.STORED);
    }

    /** From the stored session of an AMQP queue. */
    CompletionStage<BacklogCount> ofQueue(ClientDirectory.Found queue, QueueDefinition definition) {
        SessionState state = queue.state();
        QueueBacklog content = new QueueBacklog(definition, host.millis());
        // The next gateway that holds the queue drops what is beyond its maximum length.
        MessageRule trimmed = definition.settings().policy().limitsLength() ? MessageRule.SOME : MessageRule.ALL;
        List<UnreadQueue> unread = Stream.concat(
                        definition.filters().stream().flatMap(filter -> unread(state, queues.queueOf(filter), filter)),
                        unread(state, queues.peerQueueOf(queue.entry().client()), null))
                .map(each -> content.narrow(each).and(trimmed))
                .toList();
        return count(queue, unread, Effort.STORED);
    }

    /** From the stored session of a forward: the waiting messages that a change of the forward drops. */
    public CompletionStage<Count> droppedBy(ForwardChange change, ClientDirectory.Found forward) {
        SessionState state = forward.state();
        List<UnreadQueue> dropped = Stream.concat(
                        state.subscriptions().keySet().stream()
                                .flatMap(filter -> unread(state, queues.queueOf(filter), filter)),
                        unread(state, queues.peerQueueOf(forward.entry().client()), null))
                .flatMap(each -> change.droppedIn(each.filter()).map(each::and).stream())
                .map(each -> withoutDone(each, state))
                .toList();
        return BacklogCounter.of(stored)
                .count(new BacklogQuery(dropped, limits, true, host.millis()), Effort.STORED)
                .thenApply(BacklogCount::messages);
    }

    /** A forward lists a message as done for only one of the queues that have it. */
    private static UnreadQueue withoutDone(UnreadQueue all, SessionState forward) {
        UnreadQueue waiting = all;
        for (Map<String, List<Long>> done : forward.sentAhead().values()) {
            waiting = waiting.without(done);
        }
        return waiting;
    }

    /** Messages of QoS 0 wait only while a gateway reads for the session. */
    private static MessageRule unlessRead(ClientDirectory.Found session, Qos granted) {
        return session.entry().node() == null ? MessageRule.whileAway(granted) : MessageRule.ALL;
    }

    /** A session has no position in a queue from which it never got a message, such as its retry queue. */
    private static Stream<UnreadQueue> unread(SessionState state, QueueName queue, @Nullable TopicFilter filter) {
        return Stream.ofNullable(state.positions().get(queue))
                .map(next -> UnreadQueue.of(queue, filter, new QueuePosition(null, next, state.sentAhead(queue)))
                        .withRepeated(repeated(state)
                                .flatMap(source -> source instanceof Delivery.Queued queued
                                                && queued.queue().equals(queue)
                                        ? Stream.of(queued)
                                        : Stream.empty())
                                .toList()));
    }

    /** The messages in flight that the next connection sends again. */
    private static Stream<Delivery.Source> repeated(SessionState state) {
        return state.inflight().stream().filter(each -> !each.released()).map(Delivery::source);
    }

    /** A gateway that has the session stores its positions late, so it may have sent any of the messages. */
    private CompletionStage<BacklogCount> count(
            ClientDirectory.Found session, List<UnreadQueue> unread, Effort effort) {
        boolean isAway = session.entry().node() == null;
        List<UnreadQueue> counted = isAway
                ? unread
                : unread.stream().map(each -> each.and(MessageRule.SOME)).toList();
        long others = repeated(session.state()).count()
                - unread.stream().mapToLong(each -> each.repeated().size()).sum();
        return BacklogCounter.of(stored)
                .count(new BacklogQuery(counted, limits, isAway, host.millis()), effort)
                .thenApply(count -> count.plus(Count.upTo(others)));
    }

    /** Null if RocketMQ does not answer. */
    public CompletionStage<@Nullable Long> deadLetters(ClientId client) {
        return stored.waiting(stored.deadLetterQueueOf(client), StartPoint.EARLIEST)
                .<@Nullable Long>thenApply(Waiting::messages)
                .exceptionally(fault -> null);
    }
}
