// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.inspect;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.port.MessageSearch;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.StoredQueues.Entry;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.TopicQueues;
import org.apache.rocketmq.mqtt.ds.bucket.BucketUse;
import org.apache.rocketmq.mqtt.ds.bucket.LightQueue;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;
import org.apache.rocketmq.mqtt.ds.format.Brought;
import org.apache.rocketmq.mqtt.ds.format.GatewayStamp;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.mqtt.ds.format.Namespaces;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.jspecify.annotations.Nullable;

/**
 * Finds messages by time. Those of a topic are searched in the consume queues, because light queues have only what was
 * subscribed to. Copies and references are in another topic, so each message is found once. Any thread.
 */
public record MessageHistory(Cluster cluster, ParentTopics parents, BucketUse buckets) implements MessageSearch {

    /** Characters of a topic. A filter is part of each pull, and the broker parses it each time. */
    private static final int LONGEST_IN_FILTER = 1_024;

    @Override
    public CompletionStage<Page> ofTopic(TopicName topic, long beforeMillis, int most) {
        PageSearch search = new PageSearch(cluster.calls(), beforeMillis, most);
        return queuesOf(topic)
                .thenCompose(queues -> askOthers(queues, search)
                        .thenCompose(done -> search.run(queues.stream()
                                .map(queue -> new SearchedQueue(
                                        queue,
                                        filterFor(topic, queue),
                                        stored -> hitOfTopic(topic, queue.broker(), stored)))
                                .toList())));
    }

    @Override
    public Optional<String> keyThatOpens(String firstLevel) {
        // Nothing opens the topics of RocketMQ itself.
        return cluster.openTopics().keyThatOpens(firstLevel).filter(key -> ParentTopics.isUsable(firstLevel));
    }

    /** Services may use any queue. The default topic has the messages from times when the parent topic was missing. */
    private CompletionStage<List<QueueAddress>> queuesOf(TopicName topic) {
        String parent = parents.of(topic);
        CompletionStage<List<QueueAddress>> ofDefault = readable(parents.defaultBeside(parent));
        return parent.equals(parents.defaultBeside(parent))
                ? ofDefault
                : readable(parent)
                        .thenCombine(
                                ofDefault,
                                (own, others) -> Stream.concat(own.stream(), others.stream())
                                        .toList());
    }

    private CompletionStage<List<QueueAddress>> readable(String topic) {
        return cluster.openTopics()
                .queues(topic)
                .thenApply(queues -> queues.map(TopicQueues::readable).orElse(List.of()));
    }

    /** The name server drops the queues of a dead broker before this gateway knows of its end. */
    private CompletionStage<Void> askOthers(List<QueueAddress> queues, PageSearch search) {
        return Stages.all(cluster.expected().stream()
                .filter(broker ->
                        queues.stream().noneMatch(queue -> queue.broker().equals(broker)))
                .map(broker -> search.ask(
                        broker, () -> BrokerQuestion.logEnd(cluster, broker).thenAccept(end -> {})))
                .toList());
    }

    /** A message with a copied topic property may count as one to the RocketMQ topic itself. */
    private static PullFilter filterFor(TopicName topic, QueueAddress queue) {
        String name = Tenant.local(topic.value());
        if (name.length() > LONGEST_IN_FILTER) {
            return PullFilter.ALL;
        }
        return PullFilter.sql(MessageProperties.TOPIC + " IS NULL OR " + MessageProperties.TOPIC + " = '"
                + name.replace("'", "''") + "' OR " + MessageProperties.BATCH_SIZE + " IS NOT NULL"
                + (queue.topic().equals(Namespaces.topicIn(Tenant.of(topic), name))
                        ? " OR " + GatewayStamp.SQL_IS_ABSENT
                        : ""));
    }

    private @Nullable Hit hitOfTopic(TopicName topic, Broker broker, MessageExt stored) {
        parents.removeCopiedProperties(stored);
        return topic.equals(MessageCodec.topicOf(stored)) && !Brought.isCopy(stored) ? hitOf(broker, stored) : null;
    }

    private static @Nullable Hit hitOf(Broker broker, MessageExt stored) {
        return QueueEntries.entryOf(broker, stored).map(Hit::of).orElse(null);
    }

    @Override
    public CompletionStage<Page> inQueue(QueueName name, long beforeMillis, int most) {
        PageSearch search = new PageSearch(cluster.calls(), beforeMillis, most);
        List<SearchedQueue> parts = new ArrayList<>();
        for (Broker broker : cluster.expected()) {
            LightQueue queue = new LightQueue(cluster.calls(), buckets, broker, name, (part, offset, response) -> {});
            for (QueueAddress part : queue.parts()) {
                parts.add(new SearchedQueue(part, PullFilter.ALL, stored -> hitInQueue(queue, part, stored, search)));
            }
        }
        return search.run(parts);
    }

    private @Nullable Hit hitInQueue(LightQueue queue, QueueAddress part, MessageExt stored, PageSearch search) {
        boolean isInOtherPart = !part.topic().equals(queue.name()) && MessageCodec.offsetIn(stored, queue.name()) >= 0;
        if (isInOtherPart || !queue.has(stored)) {
            return null;
        }
        Reference reference = Reference.decode(stored, queue.name());
        if (reference == null) {
            return hitOf(queue.broker(), stored);
        }
        List<Integer> numbers = reference.numbersIn(queue.name());
        return new Hit(
                stored.getStoreTimestamp(),
                queue.broker().positionOf(stored.getCommitLogOffset()),
                numbers.size(),
                numbers.stream()
                        .mapToLong(number -> reference.targets().get(number).bytes())
                        .sum(),
                () -> referenced(queue, stored, search));
    }

    /** The messages get the time of their reference, because the queue and its pages are in that order. */
    private CompletionStage<List<Entry>> referenced(LightQueue queue, MessageExt reference, PageSearch search) {
        List<Entry> entries = new ArrayList<>();
        return search.ask(
                        queue.broker(),
                        () -> QueueEntries.read(cluster.calls(), queue, reference)
                                .thenAccept(entries::addAll))
                .thenApply(done -> entries.stream()
                        .map(each -> new Entry(
                                each.id(),
                                each.message(),
                                each.broker(),
                                reference.getStoreTimestamp(),
                                each.reason(),
                                each.position()))
                        .toList());
    }
}
