// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.fetch;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.Carried;
import org.apache.rocketmq.mqtt.common.model.KnownEntry;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Skipped;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.Unwanted;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch.Found;
import org.apache.rocketmq.mqtt.ds.broker.pull.ReferencedMessages;
import org.apache.rocketmq.mqtt.ds.bucket.LightQueue;
import org.apache.rocketmq.mqtt.ds.format.CarriedProperty;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Pulls messages from one light queue at one broker, decodes them and finds offsets. No state; any thread. */
public record QueueReader(
        BrokerCalls calls,
        LightQueue queue,
        LmqMeters meters,
        RecentBursts bursts,
        LateCopies copies,
        Replication replication) {

    private static final Logger LOG = LoggerFactory.getLogger(QueueReader.class);

    /** As much as brokers return for one pull. */
    private static final long MOST_REFERENCED_BYTES = 256 << 10;

    /** Holds back messages that a failover could make arrive twice. */
    @FunctionalInterface
    public interface Replication {
        Replication NOT_AWAITED = (broker, position, topic) -> CompletableFuture.completedStage(null);

        CompletionStage<Void> whenAtSlave(Broker broker, long position, String topic);
    }

    /**
     * @param first offset of the first message; above the requested offset if messages there have expired
     * @param unannounced the indexes of the references with messages that were not announced
     */
    public record ReadResult(
            PullResponse response, long first, List<StoredMessage> messages, List<Integer> unannounced) {

        /** Whether the queue had no further messages. */
        public boolean isAtEnd() {
            return first + messages.size() >= response.max();
        }

        /** From these entries to an offset. Only for a result with messages. */
        public long estimateMessagesBefore(long offset) {
            long entries = offset - first - messages.size();
            return entries <= 0
                    ? 0
                    : entries
                            * messages.stream()
                                    .mapToInt(each -> Math.max(1, each.parts().size()))
                                    .sum()
                            / messages.size();
        }

        /** Only for a result with messages. */
        public boolean isBeforeSharedEntries() {
            return SharedEntries.areLikelyBehind(
                    response.messages().get(messages.size() - 1), response.max() - first - messages.size());
        }
    }

    /** @param max messages, including those that references name; the first entry may name more */
    public CompletionStage<ReadResult> read(long offset, int max) {
        long generation = offsetGeneration();
        return pull(offset, max).thenCompose(response -> decode(response, generation, offset, max, Map::of));
    }

    /** The first step of {@link #read}. */
    public CompletionStage<PullResponse> pull(long offset, int max) {
        return queue.pull(offset, max);
    }

    /** Like {@link #pull}, but a backlog in the bucket comes from the entries that all readers share. */
    public CompletionStage<PullResponse> pull(SharedEntries shared, long offset, int max) {
        return queue.pull(offset, max, (bucket, at) -> shared.pull(bucket, at, () -> true));
    }

    /** Like {@link #pull}; see {@link SharedEntries#pull}. */
    public CompletionStage<PullResponse> pullShared(SharedEntries shared, long offset, BooleanSupplier isWanted) {
        return queue.pullWith(own -> shared.pull(own, offset, isWanted), offset);
    }

    /**
     * The second step of {@link #read}. It reads the messages of references, and may leave out the last entries.
     *
     * @param generation the {@link #offsetGeneration} of the entries. Throws RETRY if another one has begun
     * @param announced messages that need not be read, by their log positions
     */
    public CompletionStage<ReadResult> decode(
            PullResponse response, long generation, long offset, int max, Supplier<Map<Long, Message>> announced) {
        // The queue ends before the offset. At a master, that shows lost messages, and the reader starts again. A slave
        // may only be behind, so the pull is repeated. BrokerCalls checks this for single queues, but a queue with a
        // bucket adds up two ends.
        if (response.outcome() == PullResponse.Outcome.OFFSET_MOVED
                && response.next() < offset
                && queue.broker().readSource().isSlave()) {
            throw new GatewayException(Category.RETRY, queue + " ends at " + response.next() + " at a slave");
        }
        int count = response.messages().size();
        long first = count == 0 ? offset : response.firstFrom(offset);
        List<StoredMessage> messages = new ArrayList<>(count);
        List<Unresolved> references = new ArrayList<>(0);
        int referenced = 0;
        long referencedBytes = 0;
        for (MessageExt stored : response.messages()) {
            long at = first + messages.size();
            long position = queue.broker().positionOf(Reference.lastOffsetOf(stored));
            // The entries were pulled, and then the broker has lost them. Their positions would raise the known end of
            // the log beyond the new log's end, which would then look like a further loss.
            // (SharedQueueReaderTest#lostEntriesThatWaitedForTheFeedStartNoFurtherLogGeneration)
            if (offsetGeneration() != generation) {
                throw new GatewayException(Category.RETRY, queue + ": the entries may be from a former log");
            }
            queue.broker().sawMessageAt(position);
            if (!queue.has(stored)) {
                meters.entriesOfOthers.increment();
                messages.add(StoredMessage.undeliverable(at, position, stored.getStoreTimestamp()));
                continue;
            }
            Reference reference = Reference.decode(stored, queue.name());
            if (reference == null) {
                messages.add(decode(stored, at, position));
                continue;
            }
            List<Integer> numbers = reference.numbersIn(queue.name());
            references.add(new Unresolved(messages.size(), reference, numbers));
            messages.add(StoredMessage.undeliverable(at, position, stored.getStoreTimestamp()));
            referenced += numbers.size();
            for (int number : numbers) {
                referencedBytes += reference.targets().get(number).bytes();
            }
            if (referenced >= max || referencedBytes >= MOST_REFERENCED_BYTES) {
                break;
            }
        }
        int last = messages.size() - 1;
        while (last > 0 && !queue.has(response.messages().get(last))) {
            last--;
        }
        if (last >= 0) {
            queue.saw(
                    response.messages().get(last),
                    first + last,
                    messages.get(last).commitLogOffset(),
                    generation);
        }
        List<Unresolved> unannounced =
                references.isEmpty() ? references : resolveAnnounced(references, messages, announced.get());
        return resolve(unannounced, messages)
                .thenCompose(resolved -> whenQos2IsAtSlave(messages, response))
                .thenCombine(
                        copies.among(queue, first, response.messages().subList(0, messages.size())),
                        (resolved, late) -> {
                            if (!late.isEmpty()) {
                                LOG.info(
                                        "queue={} positions={} are skipped: the queue has these messages already",
                                        queue,
                                        late);
                                messages.replaceAll(entry -> without(late, entry));
                            }
                            return new ReadResult(
                                    response,
                                    first,
                                    messages,
                                    unannounced.isEmpty()
                                            ? List.of()
                                            : unannounced.stream()
                                                    .map(Unresolved::index)
                                                    .toList());
                        });
    }

    /**
     * A subscriber gets a message of QoS 2 that only the master has, the master fails, and the publisher repeats the
     * message. The next master stores it again, and the subscriber gets it twice. So with {@code awaitSlave}, the
     * entries wait until a slave has the last such message.
     */
    private CompletionStage<Void> whenQos2IsAtSlave(List<StoredMessage> entries, PullResponse response) {
        for (int i = entries.size() - 1; i >= 0; i--) {
            if (hasQos2(entries.get(i))) {
                MessageExt last = response.messages().get(i);
                return replication.whenAtSlave(
                        queue.broker(), queue.broker().positionOf(last.getCommitLogOffset()), last.getTopic());
            }
        }
        return CompletableFuture.completedStage(null);
    }

    private static boolean hasQos2(StoredMessage entry) {
        for (StoredMessage part : entry.parts()) {
            if (hasQos2(part)) {
                return true;
            }
        }
        return entry.isDeliverable() && entry.message().qos() == Qos.EXACTLY_ONCE;
    }

    private static StoredMessage without(Set<Long> positions, StoredMessage entry) {
        if (entry.isDeliverable() && !positions.contains(entry.commitLogOffset())) {
            return entry;
        }
        return StoredMessage.ofParts(
                entry.offset(),
                entry.commitLogOffset(),
                entry.storedAtMillis(),
                entry.parts().stream()
                        .filter(part -> !positions.contains(part.commitLogOffset()))
                        .toList());
    }

    /** @param index of the reference among the entries that were read */
    private record Unresolved(int index, Reference reference, List<Integer> numbers) {
        long firstPosition(List<StoredMessage> entries) {
            return entries.get(index).commitLogOffset() - (reference.targets().size() - 1);
        }

        boolean isAmong(Map<Long, Message> byPosition, long firstPosition) {
            for (int number : numbers) {
                if (!byPosition.containsKey(firstPosition + number)) {
                    return false;
                }
            }
            return true;
        }
    }

    /** Like {@link #resolve}, for the references that have only announced messages. Returns the others. */
    private List<Unresolved> resolveAnnounced(
            List<Unresolved> references, List<StoredMessage> entries, Map<Long, Message> announced) {
        List<Unresolved> others = new ArrayList<>(0);
        for (Unresolved each : references) {
            long first = each.firstPosition(entries);
            if (each.isAmong(announced, first)) {
                replace(each, entries, number -> announced.get(first + number));
            } else {
                others.add(each);
            }
        }
        return others;
    }

    /** Replaces the entries of references by entries with their messages. */
    private CompletionStage<Void> resolve(List<Unresolved> references, List<StoredMessage> entries) {
        List<Unresolved> unknown = new ArrayList<>(0);
        List<Reference.Target> targets = new ArrayList<>(0);
        for (Unresolved each : references) {
            List<Message> known = bursts.find(each.reference.contentId(), queue.broker());
            if (known != null) {
                replace(each, entries, known::get);
            } else {
                unknown.add(each);
                each.numbers.forEach(
                        number -> targets.add(each.reference.targets().get(number)));
            }
        }
        if (unknown.isEmpty()) {
            return CompletableFuture.completedStage(null);
        }
        return new ReferencedMessages(calls, queue.broker()).read(targets).thenAccept(read -> {
            for (Unresolved each : unknown) {
                replace(each, entries, number -> {
                    MessageExt stored = ReferencedMessages.messageOf(each.reference, number, read);
                    return stored == null ? null : MessageCodec.decode(stored);
                });
            }
        });
    }

    private void replace(Unresolved unresolved, List<StoredMessage> entries, IntFunction<@Nullable Message> messages) {
        StoredMessage entry = entries.get(unresolved.index);
        long firstPosition = unresolved.firstPosition(entries);
        List<StoredMessage> parts = new ArrayList<>(unresolved.numbers.size());
        for (int number : unresolved.numbers) {
            Message message = messages.apply(number);
            if (message == null) {
                meters.expired.increment();
            } else {
                parts.add(StoredMessage.part(message, number, firstPosition + number, entry.storedAtMillis()));
            }
        }
        entries.set(
                unresolved.index,
                StoredMessage.ofParts(entry.offset(), entry.commitLogOffset(), entry.storedAtMillis(), parts));
    }

    /** Entries that are no MQTT message keep their offset, so that cursors move past them. */
    private StoredMessage decode(MessageExt stored, long offset, long position) {
        boolean isCopy = MessageCodec.isCopy(stored);
        if (isCopy || OffsetFillers.isFiller(stored)) {
            meters.copiesSkipped.add(isCopy ? 1 : 0);
            return StoredMessage.undeliverable(offset, position, stored.getStoreTimestamp());
        }
        Message message = MessageCodec.decode(stored);
        if (message == null) {
            meters.undecodable.increment();
            LOG.warn(
                    "queue={} offset={} msgId={} is skipped: it cannot be decoded or has no valid MQTT topic",
                    queue,
                    offset,
                    stored.getMsgId());
            return StoredMessage.undeliverable(offset, position, stored.getStoreTimestamp());
        }
        int attempts = MessageCodec.attempts(stored, queue.name());
        boolean isRouted = MessageCodec.isFromGateway(stored) || calls.isRouted(stored.getTopic(), message.topic());
        Carried carried = LmqNames.isCarried(queue.name()) ? CarriedProperty.of(stored) : null;
        long storedAt = carried == null ? stored.getStoreTimestamp() : CarriedProperty.storedAtMillis(stored);
        return new StoredMessage(message, offset, position, storedAt, attempts, List.of(), isRouted, carried);
    }

    /** The offset of the first message at or after a log position; the end of the queue if there is none. */
    public CompletionStage<Found> locate(long position) {
        meters.offsetSearches.increment();
        return queue.broker().offsetSearches().run(() -> queue.locate(position));
    }

    /** See {@link LightQueue#locateWithEntries}. */
    public CompletionStage<Found> locateWithEntries(
            long position, @Nullable KnownEntry known, boolean needsProof, long shownEnd) {
        meters.offsetSearches.increment();
        return queue.broker()
                .offsetSearches()
                .run(() -> queue.locateWithEntries(position, known, needsProof, shownEnd));
    }

    /** Passes unwanted entries from an offset on. */
    public CompletionStage<Skipped> skip(long offset, long end, Unwanted unwanted) {
        return new SkipSearch(new UnwantedEntries(queue, unwanted, meters), unwanted, offset, end).run();
    }

    /** See {@link LightQueue#end}. */
    public CompletionStage<Long> endOffset() {
        return queue.broker().offsetSearches().run(queue::end);
    }

    /** The log position of an entry that the master has shown; empty if it has expired. */
    public CompletionStage<OptionalLong> positionAt(long offset) {
        return queue.broker().offsetSearches().run(() -> pull(offset, 1)).thenApply(response -> {
            if (!response.messages().isEmpty()) {
                return OptionalLong.of(queue.broker()
                        .positionOf(Reference.lastOffsetOf(response.messages().get(0))));
            }
            if (offset >= response.min() && response.next() <= offset) {
                throw new GatewayException(Category.RETRY, queue + " has no entry at offset " + offset);
            }
            return OptionalLong.empty();
        });
    }

    /** How many entries have expired from an offset on, which is before the end. */
    public CompletionStage<Long> expiredFrom(long offset) {
        return queue.broker().offsetSearches().run(() -> pull(offset, 1)).thenApply(response -> {
            long firstKept = response.firstFrom(response.min());
            return Math.max(0, Math.min(firstKept, response.max()) - offset);
        });
    }

    /** Reads one message by its log position, which stays valid when the offsets of the queue change. */
    public CompletionStage<Optional<StoredMessage>> readAt(long offset, long position) {
        return readInLog(offset, position)
                .thenCompose(found -> found.isEmpty() && queue.broker().isOfEarlierGeneration(position)
                        ? new RestoredSearch(this, position).run()
                        : CompletableFuture.completedStage(found));
    }

    private CompletionStage<Optional<StoredMessage>> readInLog(long offset, long position) {
        if (offset < 0) {
            return readPart((int) (-1 - offset), position);
        }
        return queue.entryAt(position)
                .thenApply(found -> found.filter(
                                stored -> MessageCodec.queueNames(stored).contains(queue.name()))
                        .map(stored -> decode(stored, offset, position))
                        .filter(StoredMessage::isDeliverable));
    }

    private CompletionStage<Optional<StoredMessage>> readPart(int number, long position) {
        return queue.entryAt(position - number).thenCompose(found -> {
            Reference reference = found.map(Reference::decode).orElse(null);
            if (reference == null || !reference.numbersIn(queue.name()).contains(number)) {
                return CompletableFuture.completedStage(Optional.empty());
            }
            long last = position - number + reference.targets().size() - 1;
            List<StoredMessage> entry = new ArrayList<>(List.of(
                    StoredMessage.undeliverable(0, last, found.orElseThrow().getStoreTimestamp())));
            return resolve(List.of(new Unresolved(0, reference, List.of(number))), entry)
                    .thenApply(resolved -> entry.get(0).parts().stream().findFirst());
        });
    }

    /** See {@link Broker#offsetGeneration}. */
    public long offsetGeneration() {
        return queue.broker().offsetGeneration();
    }
}
