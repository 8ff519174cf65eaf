// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.internal.Stages;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads topics of a shard for one handler, by name or all, during one assignment. Owned by the scheduler's thread. */
final class TopicReaders {

    private static final Logger LOG = LoggerFactory.getLogger(TopicReaders.class);

    private final Cluster cluster;
    private final Predicate<String> allowed;
    private final ShardContext context;
    private final BackendMessageHandler handler;
    private final Map<String, TopicReader> readers = new HashMap<>();
    private @Nullable TopicStart allFrom;
    private boolean closed;

    /** @param allowed topics to read when all are wanted */
    TopicReaders(Cluster cluster, Predicate<String> allowed, ShardContext context, BackendMessageHandler handler) {
        this.cluster = cluster;
        this.allowed = allowed;
        this.context = context;
        this.handler = handler;
    }

    String name() {
        return handler.name();
    }

    /** Reads a topic, as soon as it exists. */
    void read(String topic, TopicStart from) {
        if (!closed && !readers.containsKey(topic)) {
            TopicReader reader = new TopicReader(topic, from);
            readers.put(topic, reader);
            reader.refresh();
        }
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

    void refresh() {
        readers.values().stream()
                .filter(reader -> cluster.routes().mayExist(reader.topic))
                .forEach(TopicReader::refresh);
    }

    /** These topics exist. */
    void onTopics(Set<String> topics) {
        readers.values().stream()
                .filter(reader -> reader.queues.isEmpty() && topics.contains(reader.topic))
                .forEach(TopicReader::refresh);
        TopicStart from = allFrom;
        if (from != null) {
            topics.stream().filter(allowed).forEach(topic -> read(topic, from));
        }
    }

    Set<String> topics() {
        return new TreeSet<>(readers.keySet());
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
        private final Map<QueueAddress, ConsumeQueueReader> queues = new HashMap<>();
        private boolean over;

        TopicReader(String topic, TopicStart start) {
            this.topic = topic;
            this.start = start;
        }

        /** Looks up the topic's queues: starts readers for new ones, and closes the readers of removed ones. */
        void refresh() {
            cluster.openTopics()
                    .queues(topic)
                    .whenCompleteAsync(
                            (found, fault) -> {
                                if (fault != null) {
                                    LOG.debug("topic={} cannot be read: {}", topic, fault.toString());
                                } else if (!over) {
                                    found.ifPresent(route -> update(route.readable()));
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
