// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.apache.rocketmq.mqtt.ds.send.ReferenceStore;
import org.jspecify.annotations.Nullable;

/**
 * Finds out which messages were added to light queues before, by a gateway that has stopped or by an attempt without an
 * answer.
 *
 * <p>A reference has the key of its first message, and the next run does not know which one that was: batches end at other
 * offsets, and subscriptions have changed. But a reference ends before the consume queue of that message reaches its next
 * {@linkplain Dispatch#block block}. So the search covers the latest block of each queue, also the messages that no light
 * queue needs now. Owned by a {@link QueueDispatcher}.
 */
final class EarlierDispatches {

    private final Broker broker;
    private final ReferenceStore references;

    /** By key. They are searched for only if a queue needs a later message. */
    private final Map<String, Unsearched> unsearched = new LinkedHashMap<>();

    private final Map<Listed, Set<String>> listed = new HashMap<>(); // with the queues that dropped the reference

    private record Unsearched(int queueId, long block, ReferenceStore.Sought sought) {}

    /** A message that a reference has added to light queues. */
    private sealed interface Listed {}

    /** A reference names the message itself, for the queues of filters or for those of clients. */
    private record Original(long logOffset, boolean isDirect) implements Listed {}

    /** A burst names the unique key that the message's copy would have. */
    private record InBurst(String key) implements Listed {
        static InBurst of(Dispatch message) {
            return new InBurst(MessageCodec.uniqueKeyOf(message.key()));
        }
    }

    EarlierDispatches(Broker broker, ReferenceStore references) {
        this.broker = broker;
        this.references = references;
    }

    /**
     * These messages are done. A key that was not searched for is forgotten only when its consume queue has reached the
     * next block: until then its reference can name a coming message. See
     * {@code QueueDispatcherTest#findsAReferenceWhoseFirstMessageNoQueueNeedsNow}.
     */
    void pass(List<Dispatch> messages) {
        if (isSettled()) {
            return;
        }
        Map<Integer, Long> blocks = new HashMap<>();
        for (Dispatch each : messages) {
            blocks.put(each.queueId(), each.block());
            listed.remove(new Original(each.stored().getCommitLogOffset(), false));
            listed.remove(new Original(each.stored().getCommitLogOffset(), true));
            listed.remove(InBurst.of(each));
        }
        unsearched.values().removeIf(each -> each.block < blocks.getOrDefault(each.queueId, each.block));
    }

    /** Whether it is certain that no reference names both a message that is done and a later one. */
    boolean isSettled() {
        return unsearched.isEmpty() && listed.isEmpty();
    }

    /**
     * Returns the messages with the queues that still need them. Fails with RETRY, and can then be called again.
     */
    CompletionStage<List<Dispatch>> check(List<Dispatch> messages) {
        boolean needsSearch = false;
        for (Dispatch each : messages) {
            if (each.again()) {
                Message message = each.message();
                ReferenceStore.Sought sought =
                        new ReferenceStore.Sought(each.key(), message.topic(), message.publisher());
                unsearched.put(each.key(), new Unsearched(each.queueId(), each.block(), sought));
                needsSearch |= !each.queues().isEmpty() && droppedBy(each) == null;
            }
        }
        CompletionStage<Set<String>> copies = needsSearch ? search() : CompletableFuture.completedStage(Set.of());
        return copies.thenApply(
                keys -> messages.stream().map(each -> rest(each, keys)).toList());
    }

    /** Returns the keys that copies have. */
    private CompletionStage<Set<String>> search() {
        Map<String, CompletableFuture<Optional<ReferenceStore.Found>>> results = new HashMap<>();
        unsearched.forEach((key, each) ->
                results.put(key, references.find(broker, each.sought).toCompletableFuture()));
        return Stages.all(results.values()).thenApply(done -> {
            unsearched.keySet().removeAll(results.keySet());
            Set<String> copies = new HashSet<>();
            results.forEach((key, result) -> result.join().ifPresent(found -> {
                Reference reference = found.reference();
                if (reference == null) {
                    copies.add(key);
                } else if (!reference.isOfServices()) {
                    found.keys().forEach(each -> listed.put(new InBurst(each), found.dropped()));
                } else {
                    note(reference, found.dropped());
                }
            }));
            return copies;
        });
    }

    private void note(Reference reference, Set<String> dropped) {
        for (String queue : reference.queues().keySet()) {
            for (int number : reference.numbersIn(queue)) {
                long logOffset = reference.targets().get(number).logOffset();
                listed.put(new Original(logOffset, MessageCodec.isDirectQueue(queue)), dropped);
            }
        }
    }

    /** The queues that have dropped the reference to a message; null if none is known. */
    private @Nullable Set<String> droppedBy(Dispatch message) {
        boolean isDirect = message.queues().stream().anyMatch(queue -> MessageCodec.isDirectQueue(queue.value()));
        Set<String> dropped = listed.get(new Original(message.stored().getCommitLogOffset(), isDirect));
        return dropped != null ? dropped : listed.get(InBurst.of(message));
    }

    /**
     * Returns a message with the queues that still lack it. If a reference has added it, these are the queues from
     * which the broker has dropped that reference. See
     * {@code QueueDispatcherTest#copiesMessagesToTheQueuesFromWhichTheBrokerHasDroppedTheirReference}.
     *
     * <p>Otherwise the message counts as new, with two exceptions in which the store must search itself: a copy was
     * found, which may lack some queues, or the message has so many queues that its copies have other keys.
     */
    private Dispatch rest(Dispatch message, Set<String> copies) {
        if (!message.again() || message.queues().isEmpty()) {
            return message;
        }
        Set<String> dropped = droppedBy(message);
        return dropped != null
                ? message.replacing(dropped)
                : message.withAgain(copies.contains(message.key()) || !ReferenceStore.canName(message.queues()));
    }
}
