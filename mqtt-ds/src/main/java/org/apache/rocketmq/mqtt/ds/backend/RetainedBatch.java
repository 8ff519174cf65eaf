// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.store.RetainedOrder;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.internal.Precedence;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.jspecify.annotations.Nullable;

/**
 * The retained messages of an {@link OpenBatch}. Like those of devices, they are retained first, and then enter the light
 * queues in the {@link RetainedOrder}. A message is <em>superseded</em> if its topic has a later one already: subscribers have that
 * one, and must end on it. One step of the {@link QueueDispatcher} at a time owns it.
 */
final class RetainedBatch {
    /** A client's message that is so much older by the clocks needs no look into the log. */
    private static final long CLOCK_DIFFERENCE_MILLIS = 60_000;

    private final RetainedMessageWriter writer;
    private final Broker broker;
    /** In their order. A {@link MessageExt} equals only itself. */
    private final Map<MessageExt, Item> items = new LinkedHashMap<>();

    private static final class Item {
        final Message message;
        final long atMillis;
        /** Whether light queues certainly lack the message. */
        boolean isToDeliver;
        /** Whether an earlier reader may have handled the message. */
        boolean isReadAgain;

        /** See {@link Precedence#yieldsFromMillis}. */
        long yieldsFromMillis;
        /** Whether a client's message that the topic has now must have come after this one was stored. */
        boolean knowsEarlierWrites;

        boolean isSuperseded;

        @Nullable
        Dispatch routed;

        RetainedOrder.@Nullable Write write;

        @Nullable
        CompletionStage<Void> turn;

        long revision;

        Item(Message message, long atMillis) {
            this.atMillis = atMillis;
            this.message = message;
            this.yieldsFromMillis = Math.max(0, atMillis - CLOCK_DIFFERENCE_MILLIS);
        }

        void finish() {
            if (write != null) {
                write.finish();
            }
        }
    }

    /** @param turn null for the first part, unless that follows another writer too */
    private record Part(@Nullable CompletionStage<Void> turn, List<Dispatch> messages, List<Item> items) {}

    RetainedBatch(RetainedMessageWriter writer, Broker broker) {
        this.writer = writer;
        this.broker = broker;
    }

    void add(MessageExt stored, Message message, long atMillis) {
        items.put(stored, new Item(message, atMillis));
    }

    boolean has(MessageExt stored) {
        return items.containsKey(stored);
    }

    /** Null unless the message is to be retained, and nothing would route it afterwards. */
    @Nullable
    Message ifUnrouted(MessageExt stored) {
        Item item = items.get(stored);
        return item == null
                        || item.routed != null
                        || !MessageCodec.queueNames(stored).isEmpty()
                ? null
                : item.message;
    }

    /** The message repeats an earlier send. */
    void remove(MessageExt stored) {
        items.remove(stored);
    }

    void onDispatch(Dispatch dispatch, boolean isForFilters) {
        Item item = Objects.requireNonNull(items.get(dispatch.stored()));
        item.isReadAgain |= dispatch.again();
        if (isForFilters
                && item.routed == null
                && MessageCodec.queueNames(dispatch.stored()).isEmpty()) {
            item.routed = dispatch;
        }
    }

    /**
     * Notes the messages that light queues certainly lack. If an earlier reader has delivered a message, a later one
     * does not make it superseded. See {@code QueueDispatcherTest#aMessageThatWasDeliveredDoesNotCountAsSuperseded}.
     *
     * @param searched the messages after the search for entries of an earlier reader
     */
    void willDeliver(List<Dispatch> searched) {
        for (Dispatch each : searched) {
            Item item = items.get(each.stored());
            if (item != null && !each.again() && !each.queues().isEmpty()) {
                item.isToDeliver = true;
            }
        }
    }

    /**
     * Returns the batch with the revisions. Fails if the assignment ends before.
     *
     * @param routes asked again, because a new subscriber may have read the retained messages meanwhile
     */
    CompletionStage<List<Dispatch>> retain(
            List<Dispatch> batch, ShardAssignment assignment, Function<TopicName, Set<QueueName>> routes) {
        CompletionStage<Void> retained = items.isEmpty()
                ? CompletableFuture.completedStage(null)
                : writer.writes
                        .run(items.values().iterator().next().message, assignment, this::putAll)
                        .thenCompose(done -> report(assignment));
        return retained.thenApply(done -> batch.stream()
                .map(each -> withRevision(each, routes))
                .filter(each -> each.again() || !each.queues().isEmpty())
                .toList());
    }

    /** After a failure, and if a message turns out to be later than its rival, all are repeated, so that they keep their order. */
    private CompletionStage<Void> putAll(boolean isRepeated) {
        Map<MessageExt, Item> open = new LinkedHashMap<>(items);
        open.values().removeIf(item -> item.isSuperseded);
        return Stages.all(open.values().stream().map(this::put).toList())
                .thenCompose(answered -> Stages.results(open.entrySet().stream()
                        .map(each -> beatsRival(each.getKey(), each.getValue(), isRepeated))
                        .toList()))
                .thenCompose(beats -> beats.contains(true) ? putAll(true) : CompletableFuture.completedStage(null));
    }

    private CompletionStage<Void> put(Item item) {
        item.finish();
        RetainedOrder.Write write = writer.order.newWrite(item.message.topic(), this);
        item.write = write;
        return writer.put(write, item.message, item.atMillis, precedenceOf(item))
                .thenAccept(revision -> {
                    // a repetition follows, or yields to, the first attempt
                    item.revision = Math.max(item.revision, revision);
                    item.turn = write.turn() == null ? item.turn : write.turn();
                    item.knowsEarlierWrites |= revision > 0;
                });
    }

    /** During an upgrade, no message is superseded. One that subscribers get last must then be the retained one too. */
    private Precedence precedenceOf(Item item) {
        if (writer.order.comparesServices()) {
            return new Precedence(Precedence.Rule.COMPARED_SERVICE, item.yieldsFromMillis);
        }
        return new Precedence(item.isToDeliver ? Precedence.Rule.DELIVERED_SERVICE : Precedence.Rule.SERVICE, 0);
    }

    /** Whether the message has yielded to an earlier one, and must be put again. */
    private CompletionStage<Boolean> beatsRival(MessageExt stored, Item item, boolean isRepeated) {
        Precedence.Rival rival = Objects.requireNonNull(item.write).rival();
        if (rival == null) {
            return CompletableFuture.completedStage(false);
        }
        if (!rival.isOfClient()) {
            // An earlier attempt may have retained the next message of this log, and ended before it delivered either.
            // Subscribers must still get both (QueueDispatcherTest#aMessageThatIsReadAgainIsNotSupersededByAService).
            item.isSuperseded = !item.isReadAgain && !isRepeated;
            return CompletableFuture.completedStage(false);
        }
        CompletionStage<Boolean> isLater = item.knowsEarlierWrites
                ? CompletableFuture.completedStage(false)
                : writer.comparison.isLater(broker, stored, item.message, rival);
        return isLater.thenApply(beats -> {
            item.knowsEarlierWrites = true;
            item.yieldsFromMillis = rival.atMillis() + 1;
            item.isSuperseded = !beats;
            return beats;
        });
    }

    /** The broker has given a message to the queues that it names, so its receipts are those of their clients. */
    private CompletionStage<Void> report(ShardAssignment assignment) {
        List<CompletionStage<Void>> receipts = new ArrayList<>(0);
        items.forEach((stored, item) -> {
            if (item.isSuperseded && (item.isToDeliver || !item.isReadAgain)) {
                writer.superseded.increment();
                if (MessageCodec.queueNames(stored).isEmpty()) {
                    receipts.add(writer.receipts.superseded(stored, item.message, assignment));
                }
            } else if (!item.isSuperseded) {
                writer.stored.increment();
            }
        });
        return Stages.all(receipts);
    }

    private Dispatch withRevision(Dispatch dispatch, Function<TopicName, Set<QueueName>> routes) {
        Item item = items.get(dispatch.stored());
        if (item == null) {
            return dispatch;
        }
        Set<QueueName> lacking = new LinkedHashSet<>(dispatch.queues());
        if (item.isSuperseded) {
            // A client that the service has named need not be a receiver of the later message.
            boolean namesQueues = !MessageCodec.queueNames(dispatch.stored()).isEmpty();
            lacking.removeIf(queue -> !namesQueues || !MessageCodec.isDirectQueue(queue.value()));
        } else if (item.revision > 0 && dispatch.equals(item.routed)) {
            lacking.addAll(routes.apply(item.message.topic()));
        }
        return dispatch.retainedAs(item.revision, lacking);
    }

    /**
     * Adds the messages in parts, each up to one that waits for another writer. That writer may wait for an earlier part.
     *
     * @param afterOther runs before a part whose subscribers must read it
     */
    CompletionStage<Void> inTurns(
            List<Dispatch> messages, Runnable afterOther, Function<List<Dispatch>, CompletionStage<Void>> add) {
        Map<MessageExt, Item> undelivered = new LinkedHashMap<>(items);
        List<Part> parts = new ArrayList<>();
        for (Dispatch each : messages) {
            Item item = undelivered.remove(each.stored());
            CompletionStage<Void> turn = item == null ? null : item.turn;
            if (parts.isEmpty() || turn != null) {
                parts.add(new Part(turn, new ArrayList<>(), new ArrayList<>()));
            }
            parts.get(parts.size() - 1).messages.add(each);
            if (item != null) {
                parts.get(parts.size() - 1).items.add(item);
            }
        }
        undelivered.values().forEach(Item::finish);
        return Stages.inTurn(
                parts,
                part -> (part.turn == null
                                ? CompletableFuture.<Void>completedStage(null)
                                : part.turn.thenRun(afterOther))
                        .thenCompose(ready -> add.apply(part.messages))
                        .thenRun(() -> part.items.forEach(Item::finish)));
    }

    void finish() {
        items.values().forEach(Item::finish);
    }
}
