// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.inspect;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.MessageArchive;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.KeyIndex;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.pull.ReferencedMessages;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.Namespaces;
import org.apache.rocketmq.mqtt.ds.format.Reference;

/**
 * Finds messages by id: the parent topic, a dot, and the unique key. Brokers keep an index of unique keys within each
 * topic. Any thread.
 *
 * @param dispatchTopic has the copies and references by which messages of backend services enter light queues
 */
public record MessageFinder(Cluster cluster, ParentTopics parents, String dispatchTopic, boolean isQueuedByPublisher)
        implements MessageArchive {

    /** The key in {@link Reference#idOfPart}. */
    private static final Pattern PART = Pattern.compile("([0-9a-fA-F]{32})-([0-9]{1,2})");

    /** The key in {@link QueueEntries#idWithOffset}. */
    private static final Pattern WITH_OFFSET = Pattern.compile("(.+)-at-([0-9]{1,18})");

    @Override
    public String idOf(TopicName topic, String key) {
        return parents.of(topic) + "." + MessageCodec.uniqueKeyOf(key);
    }

    @Override
    public CompletionStage<Optional<Message>> lastRetained(TopicName topic) {
        return new RetainedSearch(cluster, parents, isQueuedByPublisher).find(topic);
    }

    @Override
    public CompletionStage<Optional<Found>> find(String id) {
        int dot = id.lastIndexOf('.');
        if (dot < 1 || dot == id.length() - 1) {
            throw new IllegalArgumentException(id + " (expected: a RocketMQ topic, a dot and a unique key)");
        }
        String topic = id.substring(0, dot);
        String key = id.substring(dot + 1);
        CompletionStage<Optional<Found>> found = find(topic, key, this::read);
        if (parents.isOpen(topic) && !topic.equals(parents.defaultBeside(topic))) { // a first level may have no topic
            found = either(found, find(parents.defaultBeside(topic), key, this::read));
        }
        Matcher exact = WITH_OFFSET.matcher(key);
        if (exact.matches()) {
            long offset = Long.parseLong(exact.group(2));
            return either(
                    found, find(topic, exact.group(1), (broker, any, in) -> readAtOffset(broker, any, in, offset)));
        }
        Matcher part = PART.matcher(key);
        if (!part.matches()) {
            return found;
        }
        int number = Integer.parseInt(part.group(2));
        return either(
                found, find(topic, part.group(1), (broker, position, in) -> readPart(broker, position, in, number)));
    }

    private interface Read {
        CompletionStage<Optional<Found>> at(Broker broker, long position, String topic);
    }

    private CompletionStage<Optional<Found>> find(String topic, String key, Read read) {
        CompletionStage<Optional<Found>> found = CompletableFuture.completedStage(Optional.empty());
        for (Broker broker : cluster.expected()) {
            found = either(
                    found,
                    BrokerQuestion.ask(
                            broker,
                            () -> positionAt(broker, topic, key)
                                    .thenCompose(position -> position.isEmpty()
                                            ? CompletableFuture.completedStage(Optional.<Found>empty())
                                            : read.at(broker, position.get(), topic))));
        }
        return found;
    }

    private CompletionStage<Optional<Long>> positionAt(Broker broker, String topic, String key) {
        KeyIndex index = cluster.calls().keys();
        if (!broker.hasMaster()) { // the master may have a message that its slave lacks
            return index.findAtSlave(broker, topic, key)
                    .thenApply(
                            position -> Optional.of(position.orElseThrow(() -> BrokerQuestion.noAnswer(broker, null))));
        }
        return index.find(broker, topic, key);
    }

    /** A broker that has the message outweighs the failures of others. */
    private static <T> CompletionStage<Optional<T>> either(
            CompletionStage<Optional<T>> one, CompletionStage<Optional<T>> other) {
        return one.handle((found, fault) -> fault == null && found.isPresent()
                        ? one
                        : other.thenCompose(
                                second -> second.isPresent() ? CompletableFuture.completedStage(second) : one))
                .thenCompose(result -> result);
    }

    private CompletionStage<Optional<Found>> read(Broker broker, long position, String topic) {
        return cluster.calls().messageAt(broker, position, topic).thenCompose(stored -> {
            Optional<Found> found = stored.flatMap(each -> found(each, broker, position));
            if (found.isPresent()
                    && !found.get().isFromGateway()
                    && found.get().queues().isEmpty()) {
                return new DispatchSearch(
                                cluster,
                                Namespaces.topicIn(Namespaces.tenantOf(stored.orElseThrow()), dispatchTopic),
                                broker,
                                stored.orElseThrow(),
                                found.get())
                        .run()
                        .thenApply(Optional::of);
            }
            String reference = stored.map(Reference::idIn).orElse(null);
            return found.isEmpty() || reference == null
                    ? CompletableFuture.completedStage(found)
                    : referenced(found.get(), broker, reference).thenApply(Optional::of);
        });
    }

    /** The message at an offset of the consume queue, if it has the same key as the one at a position. */
    private CompletionStage<Optional<Found>> readAtOffset(Broker broker, long position, String topic, long offset) {
        return cluster.calls().messageAt(broker, position, topic).thenCompose(any -> {
            if (any.isEmpty()) {
                return CompletableFuture.completedStage(Optional.empty());
            }
            String key = MessageCodec.uniqueKey(any.get());
            QueueAddress queue =
                    new QueueAddress(broker, any.get().getTopic(), any.get().getQueueId());
            return cluster.calls()
                    .pull(queue, PullFilter.ALL, offset, 1, 0)
                    .thenCompose(pulled -> pulled.messages().stream()
                            .filter(each -> each.getQueueOffset() == offset
                                    && Objects.equals(key, MessageCodec.uniqueKey(each)))
                            .findFirst()
                            .map(each -> read(broker, broker.positionOf(each.getCommitLogOffset()), topic))
                            .orElseGet(() -> CompletableFuture.completedStage(Optional.empty())));
        });
    }

    /** A message of a service, as the reference at a position has added it to light queues. */
    private CompletionStage<Optional<Found>> readPart(Broker broker, long position, String topic, int number) {
        return cluster.calls().messageAt(broker, position, topic).thenCompose(stored -> {
            Reference reference = stored.map(Reference::decode).orElse(null);
            if (reference == null || number >= reference.targets().size()) {
                return CompletableFuture.completedStage(Optional.empty());
            }
            long addedAt = stored.orElseThrow().getStoreTimestamp();
            return new ReferencedMessages(cluster.calls(), broker)
                    .read(List.of(reference.targets().get(number)))
                    .thenApply(read -> Optional.ofNullable(ReferencedMessages.messageOf(reference, number, read))
                            .map(MessageCodec::decode)
                            .map(message -> new Found(
                                    message,
                                    broker.name(),
                                    position + number,
                                    addedAt,
                                    QueueEntries.queuesOf(reference, number),
                                    true)));
        });
    }

    /** A message of a burst has its light queues, and its position in them, from its reference. */
    private CompletionStage<Found> referenced(Found original, Broker broker, String id) {
        KeyIndex index = cluster.calls().keys();
        CompletionStage<Optional<Long>> search = broker.hasMaster()
                ? index.find(broker, Reference.topicOf(id), Reference.keyOf(id))
                : index.findAtSlave(broker, Reference.topicOf(id), Reference.keyOf(id));
        return search.thenCompose(position -> position.isEmpty()
                ? CompletableFuture.completedStage(original)
                : cluster.calls()
                        .messageAt(broker, position.get(), Reference.topicOf(id))
                        .thenApply(stored -> stored.map(Reference::decode)
                                .map(reference -> seenThrough(broker, reference, position.get(), original))
                                .orElse(original)));
    }

    private static Found seenThrough(Broker broker, Reference reference, long position, Found original) {
        int number = reference.numberOf(broker.logOffsetOf(original.position()));
        if (number < 0) {
            return original;
        }
        return new Found(
                original.message(),
                original.broker(),
                position + number,
                original.storedAtMillis(),
                QueueEntries.queuesOf(reference, number),
                true);
    }

    private Optional<Found> found(MessageExt stored, Broker broker, long position) {
        parents.removeCopiedProperties(stored);
        Message message = MessageCodec.decode(stored);
        if (message == null) {
            return Optional.empty();
        }
        return Optional.of(new Found(
                message,
                broker.name(),
                position,
                stored.getStoreTimestamp(),
                QueueEntries.queuesOf(stored),
                MessageCodec.isFromGateway(stored)));
    }
}
