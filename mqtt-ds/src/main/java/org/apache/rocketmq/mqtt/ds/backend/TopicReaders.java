// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.internal.Stages;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.TopicQueues;
import org.apache.rocketmq.mqtt.ds.directory.TopicDirectory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads topics of a shard for one handler, by name or all, during one assignment. Owned by the scheduler's thread. */
final class TopicReaders {

    private static final Logger LOG = LoggerFactory.getLogger(TopicReaders.class);
    private static final TopicQueues NO_QUEUES = new TopicQueues(List.of(), List.of());

    private final Cluster cluster;
    private final TopicDirectory directory;
    private final Predicate<String> allowed;
    private final ShardContext context;
    private final BackendMessageHandler handler;
    private final Map<String, TopicReader> readers = new HashMap<>();
    private @Nullable TopicStart allFrom;
    private boolean closed;

    /** @param allowed topics to read when all are wanted */
    TopicReaders(
            Cluster cluster,
            TopicDirectory directory,
            Predicate<String> allowed,
            ShardContext context,
            BackendMessageHandler handler) {
        this.cluster = cluster;
        this.directory = directory;
        this.allowed = allowed;
        this.context = context;
        this.handler = handler;
    }

    String name() {
        return handler.name();
    }

    /** Reads a topic. Creates it if it is missing and the settings allow it. */
    void read(String topic, TopicStart from) {
        read(topic, from, this::lookUpOrCreate);
    }

    /** Reads a topic again after {@link #close(String)}, if it still exists. */
    void reopen(String topic, TopicStart from) {
        read(topic, from, this::lookUp);
    }

    /** Where reading a topic started; null if it is not read. */
    @Nullable
    TopicStart startOf(String topic) {
        TopicReader reader = readers.get(topic);
        return reader == null ? null : reader.start;
    }

    /** Reads all topics, as {@link #onTopics} names them. */
    void readAll(TopicStart from) {
        allFrom = from;
    }

    /** Adds no further topics. Those that are read now stay. */
    void stopReadingAll() {
        allFrom = null;
    }

    boolean isReadingAll() {
        return allFrom != null;
    }

    void refresh() {
        readers.values().forEach(TopicReader::refresh);
    }

    void onTopics(Set<String> topics) {
        TopicStart from = allFrom;
        if (from != null) {
            topics.stream().filter(allowed).forEach(topic -> read(topic, from, this::lookUp));
        }
    }

    private void read(String topic, TopicStart from, Function<String, CompletionStage<TopicQueues>> lookUp) {
        if (!closed && !readers.containsKey(topic)) {
            TopicReader reader = new TopicReader(topic, from, lookUp);
            readers.put(topic, reader);
            reader.refresh();
        }
    }

    /** A missing topic has no queues: its messages are in the default topic, which is read under its own name. */
    private CompletionStage<TopicQueues> lookUpOrCreate(String topic) {
        if (directory.isMissing(topic)) {
            return CompletableFuture.completedStage(NO_QUEUES);
        }
        return cluster.routes()
                .queues(topic)
                .thenCompose(found -> found.isPresent()
                        ? CompletableFuture.completedStage(found.get())
                        : directory.resolve(topic).thenApply(made -> directory.isMissing(topic) ? NO_QUEUES : made));
    }

    private CompletionStage<TopicQueues> lookUp(String topic) {
        return cluster.routes()
                .queues(topic)
                .thenApply(found ->
                        found.orElseThrow(() -> new GatewayException(Category.RETRY, "topic " + topic + " is gone")));
    }

    Set<String> topics() {
        return Set.copyOf(readers.keySet());
    }

    /** @return completes when no message of the topic is being handled */
    CompletionStage<Void> close(String topic) {
        TopicReader reader = readers.remove(topic);
        return reader == null ? CompletableFuture.completedStage(null) : reader.close();
    }

    CompletionStage<Void> close() {
        closed = true;
        allFrom = null;
        return Stages.all(topics().stream().map(this::close).toList());
    }

    /** Reads one topic, with one {@link ConsumeQueueReader} per consume queue. */
    private final class TopicReader {

        private final String topic;
        private final TopicStart start;
        private final Function<String, CompletionStage<TopicQueues>> lookUp;
        private final Map<QueueAddress, ConsumeQueueReader> queues = new HashMap<>();
        private boolean over;

        TopicReader(String topic, TopicStart start, Function<String, CompletionStage<TopicQueues>> lookUp) {
            this.topic = topic;
            this.start = start;
            this.lookUp = lookUp;
        }

        /** Looks up the topic's queues: starts readers for new ones, and closes the readers of removed ones. */
        void refresh() {
            lookUp.apply(topic)
                    .whenCompleteAsync(
                            (found, fault) -> {
                                if (fault != null) {
                                    LOG.debug("topic={} cannot be read: {}", topic, fault.toString());
                                } else if (!over) {
                                    update(found.readable());
                                }
                            },
                            context.owner());
        }

        private void update(List<QueueAddress> found) {
            queues.entrySet().removeIf(entry -> {
                boolean gone = !found.contains(entry.getKey());
                if (gone) {
                    CompletionStage<Void> unused = entry.getValue().close();
                }
                return gone;
            });
            found.stream().filter(queue -> !queues.containsKey(queue)).forEach(this::open);
        }

        private void open(QueueAddress queue) {
            long position = start.at(queue.broker());
            AtomicLong checkpoint = context.checkpoints().open(handler.name(), queue);
            // Otherwise a later refresh knows where to start.
            if (position >= 0 || checkpoint.get() != ShardCheckpoints.NONE) {
                ConsumeQueueReader reader = new ConsumeQueueReader(queue, checkpoint, position, context, handler);
                queues.put(queue, reader);
                reader.step();
            }
        }

        CompletionStage<Void> close() {
            over = true;
            return Stages.all(
                    queues.values().stream().map(ConsumeQueueReader::close).toList());
        }
    }
}
