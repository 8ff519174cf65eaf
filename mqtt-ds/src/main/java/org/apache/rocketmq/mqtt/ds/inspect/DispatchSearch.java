// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.inspect;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.MessageArchive.Found;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.KeyIndex;
import org.apache.rocketmq.mqtt.ds.broker.LogPositions;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.TopicQueues;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch;
import org.apache.rocketmq.mqtt.ds.format.DispatchKeys;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows a message of a backend service to the copy or the reference that has added it to light queues (ADR 004). A
 * copy has a key that names the message, also in a burst. A reference has the key of its first message, which is in the same block of the
 * consume queue, or shortly before in another queue. Any thread.
 *
 * @param broker has the service's message
 * @param original the same message as {@code stored}
 */
record DispatchSearch(Cluster cluster, String dispatchTopic, Broker broker, MessageExt stored, Found original) {

    private static final Logger LOG = LoggerFactory.getLogger(DispatchSearch.class);

    /** The search for a reference tries the keys of so many messages of other queues, for each reader. */
    private static final int MOST_NEIGHBOURS = 128;

    /** The original if no light queue has the message, or a broker that may know does not answer. */
    CompletionStage<Found> run() {
        // A message to one client may also match filters of others, and is then added twice.
        CompletionStage<Optional<Found>> direct = mayAddressClient() ? addedBy(DispatchKeys.DIRECT) : none();
        return orElse(direct, () -> addedBy(DispatchKeys.ROUTED))
                .thenApply(found -> found.orElse(original))
                .exceptionally(fault -> {
                    LOG.debug(
                            "msgId={} cannot be followed to its light queues: {}", stored.getMsgId(), fault.toString());
                    return original;
                });
    }

    private boolean mayAddressClient() {
        TopicName topic = MessageCodec.topicOf(stored);
        return (topic != null && topic.value().contains("/p2p/"))
                || MessageCodec.queueNames(stored).stream().anyMatch(MessageCodec::isDirectQueue);
    }

    private CompletionStage<Optional<Found>> addedBy(String reader) {
        if (cluster.routes().isCompacted(stored.getTopic())
                || broker.capabilities().hasTieredStorage()) {
            return byOwnKey(DispatchKeys.byOffset(reader, stored, broker.name()));
        }
        return orElse(
                byOwnKey(DispatchKeys.byPosition(reader, original.position(), "", broker.name())),
                () -> orElse(inEarlierReference(reader), () -> inReferenceOfOtherQueue(reader)));
    }

    private CompletionStage<Optional<Found>> byOwnKey(String key) {
        return orElse(
                atAnyBroker(MessageCodec.uniqueKeyOf(key)),
                () -> atAnyBroker(MessageCodec.uniqueKeyOf(DispatchKeys.inBurst(key))));
    }

    private String keyOf(String reader, long position) {
        return MessageCodec.uniqueKeyOf(DispatchKeys.byPosition(reader, position, "", broker.name()));
    }

    /** A copy is at the broker of its MQTT topic, which is often that of the original. */
    private CompletionStage<Optional<Found>> atAnyBroker(String key) {
        CompletionStage<Optional<Found>> found = at(broker, key);
        for (Broker other : cluster.answering()) {
            if (!other.equals(broker)) {
                found = orElse(found, () -> at(other, key));
            }
        }
        return found;
    }

    private CompletionStage<Optional<Found>> at(Broker holder, String key) {
        return read(holder, key).thenCompose(added -> {
            String burst = added.map(Reference::idIn).orElse(null);
            return burst == null
                    ? CompletableFuture.completedStage(added.flatMap(each -> seenThrough(holder, each, stored)))
                    : read(holder, Reference.keyOf(burst))
                            .thenApply(entry -> entry.filter(each -> Reference.sizeOf(each) > 0)
                                    .flatMap(each -> seenThrough(holder, each, added.orElseThrow())));
        });
    }

    private CompletionStage<Optional<Found>> inEarlierReference(String reader) {
        int earlier = (int) (stored.getQueueOffset() % DispatchKeys.BLOCK_SIZE);
        if (earlier == 0) {
            return none();
        }
        QueueAddress queue = new QueueAddress(broker, stored.getTopic(), stored.getQueueId());
        return cluster.calls()
                .logPositions(queue, stored.getQueueOffset() - earlier, earlier)
                .thenCompose(block -> inLastReference(reader, block.positions()));
    }

    private CompletionStage<Optional<Found>> inReferenceOfOtherQueue(String reader) {
        return cluster.openTopics().queues(stored.getTopic()).thenCompose(route -> {
            List<CompletionStage<List<Long>>> all = route.map(TopicQueues::readable).orElse(List.of()).stream()
                    .filter(queue -> queue.broker().equals(broker) && queue.queueId() != stored.getQueueId())
                    .map(this::positionsBefore)
                    .toList();
            return Stages.results(all).thenCompose(found -> {
                List<Long> positions =
                        found.stream().flatMap(List::stream).sorted().toList();
                int first = Math.max(0, positions.size() - MOST_NEIGHBOURS);
                return inLastReference(reader, positions.subList(first, positions.size()));
            });
        });
    }

    private CompletionStage<List<Long>> positionsBefore(QueueAddress queue) {
        QueueOffsetSearch search = new QueueOffsetSearch(cluster.calls(), queue, original.position());
        return cluster.calls().readableEnd(queue).thenCompose(search::runBefore).thenCompose(next -> {
            int count = (int) Math.min(next.offset(), DispatchKeys.BLOCK_SIZE);
            return count == 0
                    ? CompletableFuture.completedStage(List.of())
                    : cluster.calls()
                            .logPositions(queue, next.offset() - count, count)
                            .thenApply(LogPositions::positions);
        });
    }

    /** References do not overlap, so only the one that begins last can have the message. */
    private CompletionStage<Optional<Found>> inLastReference(String reader, List<Long> positions) {
        if (positions.isEmpty()) {
            return none();
        }
        int last = positions.size() - 1;
        return read(broker, keyOf(reader, positions.get(last)))
                .thenCompose(added -> added.isPresent() && Reference.sizeOf(added.get()) > 0
                        ? CompletableFuture.completedStage(seenThrough(broker, added.get(), stored))
                        : inLastReference(reader, positions.subList(0, last)));
    }

    private CompletionStage<Optional<MessageExt>> read(Broker holder, String key) {
        KeyIndex index = cluster.calls().keys();
        CompletionStage<Optional<Long>> search = holder.hasMaster()
                ? index.find(holder, dispatchTopic, key)
                : index.findAtSlave(holder, dispatchTopic, key);
        return search.thenCompose(position ->
                position.isEmpty() ? none() : cluster.calls().messageAt(holder, position.get(), dispatchTopic));
    }

    /** Empty for a reference that lacks the target, which is the message or its copy in a burst. */
    private Optional<Found> seenThrough(Broker holder, MessageExt added, MessageExt target) {
        Reference reference = Reference.decode(added);
        int number = reference == null ? 0 : reference.numberOf(target.getCommitLogOffset());
        return number < 0
                ? Optional.empty()
                : Optional.of(new Found(
                        original.message(),
                        holder.name(),
                        holder.positionOf(added.getCommitLogOffset()) + number,
                        added.getStoreTimestamp(),
                        reference == null ? QueueEntries.queuesOf(added) : QueueEntries.queuesOf(reference, number),
                        true));
    }

    private static CompletionStage<Optional<Found>> orElse(
            CompletionStage<Optional<Found>> first, Supplier<CompletionStage<Optional<Found>>> second) {
        return first.thenCompose(found -> found.isPresent() ? first : second.get());
    }

    private static <T> CompletionStage<Optional<T>> none() {
        return CompletableFuture.completedStage(Optional.empty());
    }
}
