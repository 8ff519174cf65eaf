// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.ds.backend.topic.AgreedStartPoints;
import org.apache.rocketmq.mqtt.ds.backend.topic.TopicStart;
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
    private final Predicate<String> hasOwnStart;
    private final ShardContext context;
    private final BackendMessageHandler handler;
    private final Map<String, TopicReader> readers = new ConcurrentHashMap<>();
    /** By {@link AgreedStartPoints#allBeside}. */
    private final Map<String, TopicStart> namespacesFrom = new HashMap<>();

    private @Nullable TopicStart allFrom;
    private boolean closed;

    /**
     * @param allowed topics to read when all are wanted
     * @param hasOwnStart topics for which {@link #readWithNamespace} is going to be called
     */
    TopicReaders(
            Cluster cluster,
            Predicate<String> allowed,
            Predicate<String> hasOwnStart,
            ShardContext context,
            BackendMessageHandler handler) {
        this.hasOwnStart = hasOwnStart;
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

    /**
     * Reads a topic that has subscriptions of its own, from the earlier of its own start and that of its namespace.
     *
     * <p>A device subscribes to {@code b/#} before the topic exists. The topic is created and gets a message, and then
     * another device subscribes to {@code #}. If the reader began at the start of that second subscription, the first
     * device would lose the message. So such a topic is not read until its own start is known. See
     * {@code ShardReaderTest#aNewTopicIsReadFromTheEarlierOfItsOwnStartAndThatOfItsNamespace}.
     */
    void readWithNamespace(String topic, TopicStart own) {
        TopicStart ofAll = namespacesFrom.get(AgreedStartPoints.allBeside(topic));
        read(topic, ofAll == null ? own : own.earlier(ofAll));
    }

    /** Any thread. */
    boolean reads(String topic) {
        return readers.containsKey(topic);
    }

    /** Where reading a topic started; null if it is not read. */
    @Nullable
    TopicStart startOf(String topic) {
        TopicReader reader = readers.get(topic);
        return reader == null ? null : reader.start;
    }

    /** Reads the topics of all namespaces, as {@link #onTopics} names them. */
    void readAll(TopicStart from) {
        allFrom = from;
    }

    /** @param key see {@link AgreedStartPoints#allBeside} */
    void readNamespace(String key, TopicStart from) {
        namespacesFrom.put(key, from);
    }

    /** Adds no further topics. Those that are read now stay. */
    void stopReadingNamespace(String key) {
        namespacesFrom.remove(key);
    }

    void refresh() {
        readers.values().forEach(reader -> reader.jobs.keySet().forEach(context.readers()::goBackIfNeeded));
        readers.values().stream()
                .filter(reader -> cluster.routes().mayExist(reader.topic))
                .forEach(TopicReader::refresh);
    }

    CompletionStage<Void> refresh(String topic) {
        TopicReader reader = readers.get(topic);
        return reader == null ? CompletableFuture.completedStage(null) : reader.lookUp();
    }

    /** These topics exist. */
    void onTopics(Set<String> topics) {
        readers.values().stream()
                .filter(reader -> reader.jobs.isEmpty() && topics.contains(reader.topic))
                .forEach(TopicReader::refresh);
        if (allFrom != null) { // a tenant may have been deleted
            topics().stream().filter(allowed.negate()).forEach(this::close);
        }
        if (allFrom != null || !namespacesFrom.isEmpty()) {
            topics.forEach(this::readIfWanted);
        }
    }

    void readIfWanted(String topic) {
        TopicStart from = allFrom == null ? namespacesFrom.get(AgreedStartPoints.allBeside(topic)) : allFrom;
        if (from != null && allowed.test(topic) && !hasOwnStart.test(topic)) {
            read(topic, from);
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
        namespacesFrom.clear();
        return Stages.all(topics().stream().map(this::close).toList());
    }

    /** Reads one topic, with one {@link MergingReader} for each broker, or for each queue if the handler merges none. */
    private final class TopicReader {

        private final String topic;
        private final TopicStart start;
        private final Map<List<QueueAddress>, ReaderJob> jobs = new LinkedHashMap<>();
        private final Map<List<QueueAddress>, CompletionStage<Void>> closing = new LinkedHashMap<>();
        private boolean over;

        TopicReader(String topic, TopicStart start) {
            this.topic = topic;
            this.start = start;
        }

        /** Looks up the topic's queues: starts readers for new ones, and closes the readers of removed ones. */
        void refresh() {
            var _ = lookUp();
        }

        CompletionStage<Void> lookUp() {
            return cluster.openTopics()
                    .queues(topic)
                    .handleAsync(
                            (found, fault) -> {
                                if (fault != null) {
                                    LOG.debug("topic={} cannot be read: {}", topic, fault.toString());
                                } else if (!over && cluster.openTopics().isClosed(topic)) {
                                    update(List.of()); // the checkpoints stay for the time when it is opened again
                                } else if (!over) {
                                    found.ifPresent(route -> update(route.readable()));
                                }
                                return null;
                            },
                            context.owner());
        }

        private void update(List<QueueAddress> found) {
            Collection<List<QueueAddress>> wanted = found.stream()
                    .filter(this::hasStart)
                    .collect(Collectors.groupingBy(
                            queue -> handler.mergesQueues() ? queue.broker() : queue,
                            LinkedHashMap::new,
                            Collectors.toList()))
                    .values();
            List.copyOf(jobs.keySet()).stream()
                    .filter(queues -> !wanted.contains(queues))
                    .forEach(this::close);
            wanted.stream()
                    .filter(queues -> !jobs.containsKey(queues))
                    .filter(queues -> closing.keySet().stream().allMatch(old -> Collections.disjoint(old, queues)))
                    .forEach(this::open);
        }

        /** Otherwise a later refresh knows where to start. */
        private boolean hasStart(QueueAddress queue) {
            return start.at(queue.broker()) >= 0 || context.checkpoints().has(handler.name(), queue);
        }

        private void open(List<QueueAddress> queues) {
            List<Checkpoint> checkpoints = queues.stream()
                    .map(queue -> context.checkpoints().open(handler.name(), queue))
                    .toList();
            ReaderJob job =
                    new ReaderJob(handler, checkpoints, start.at(queues.get(0).broker()));
            jobs.put(queues, job);
            context.readers().add(queues, job, context);
        }

        /** The next reader of these queues starts when this one has handled its last batch. */
        private void close(List<QueueAddress> queues) {
            CompletionStage<Void> idle = context.readers().remove(queues, Objects.requireNonNull(jobs.remove(queues)));
            if (!idle.toCompletableFuture().isDone()) {
                closing.put(queues, idle);
                idle.thenRunAsync(
                        () -> {
                            closing.remove(queues);
                            refresh();
                        },
                        context.owner());
            }
        }

        CompletionStage<Void> close() {
            over = true;
            List<CompletionStage<Void>> idle = new ArrayList<>(closing.values());
            jobs.forEach((queues, job) -> idle.add(context.readers().remove(queues, job)));
            return Stages.all(idle);
        }
    }
}
