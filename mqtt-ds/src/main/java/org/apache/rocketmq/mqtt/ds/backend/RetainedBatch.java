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
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.jspecify.annotations.Nullable;

/**
 * The retained messages of an {@link OpenBatch}. Like those of devices, they are retained first, and then enter the light
 * queues in the {@link RetainedOrder}. One step of the {@link QueueDispatcher} at a time owns it.
 */
final class RetainedBatch {
    private final RetainedMessageWriter writer;
    /** In their order. A {@link MessageExt} equals only itself. */
    private final Map<MessageExt, Item> items = new LinkedHashMap<>();

    private static final class Item {
        final Message message;
        final long atMillis;
        /** Whether subscribers will get the message after it is retained. */
        boolean isToDeliver;

        @Nullable
        Dispatch routed;

        RetainedOrder.@Nullable Write write;

        @Nullable
        CompletionStage<Void> turn;

        long revision;

        Item(Message message, long atMillis) {
            this.atMillis = atMillis;
            this.message = message;
        }

        void finish() {
            if (write != null) {
                write.finish();
            }
        }
    }

    /** @param turn null for the first part, unless that follows another writer too */
    private record Part(@Nullable CompletionStage<Void> turn, List<Dispatch> messages, List<Item> items) {}

    RetainedBatch(RetainedMessageWriter writer) {
        this.writer = writer;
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
        if (isForFilters
                && item.routed == null
                && MessageCodec.queueNames(dispatch.stored()).isEmpty()) {
            item.routed = dispatch;
        }
    }

    /**
     * Notes the messages that light queues certainly lack. A device may have retained a newer value before this reader
     * came to such a message. Subscribers then get the service's message last, so it must also be the retained one. A
     * message that an earlier reader has delivered must not replace that value. See
     * {@code QueueDispatcherTest#aMessageThatIsReadLateIsRetainedLastOnlyIfSubscribersGetItLast}.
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
                : writer.writes.run(items.values().iterator().next().message, assignment, repeated -> putAll());
        return retained.thenApply(done -> batch.stream()
                .map(each -> withRevision(each, routes))
                .filter(each -> each.again() || !each.queues().isEmpty())
                .toList());
    }

    /** After a failure all are repeated, so that they keep their order. */
    private CompletionStage<Void> putAll() {
        List<CompletionStage<Void>> puts = new ArrayList<>();
        items.values().forEach(item -> {
            item.finish();
            RetainedOrder.Write write = writer.order.newWrite(item.message.topic(), this);
            item.write = write;
            Precedence.Rule rule = item.isToDeliver ? Precedence.Rule.DELIVERED_SERVICE : Precedence.Rule.SERVICE;
            puts.add(writer.put(write, item.message, item.atMillis, rule)
                    .thenAccept(
                            revision -> { // a repetition follows, or yields to, the first attempt
                                item.revision = Math.max(item.revision, revision);
                                item.turn = write.turn() == null ? item.turn : write.turn();
                            }));
        });
        return Stages.all(puts);
    }

    private Dispatch withRevision(Dispatch dispatch, Function<TopicName, Set<QueueName>> routes) {
        Item item = items.get(dispatch.stored());
        if (item == null) {
            return dispatch;
        }
        Set<QueueName> lacking = new LinkedHashSet<>(dispatch.queues());
        if (item.revision > 0 && dispatch.equals(item.routed)) {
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
