// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.inspect;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.MessageArchive;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.TopicQueues;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;
import org.apache.rocketmq.mqtt.ds.format.Brought;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;

/**
 * Finds the last message with the RETAIN flag and a payload that was published to a topic, although it was deleted
 * since. All messages of devices to a topic are in one queue of each broker, unless their publishers choose the queue.
 * The latest ones there are searched. Any thread.
 */
record RetainedSearch(Cluster cluster, ParentTopics parents, boolean isQueuedByPublisher) {

    private static final int MAX_PER_PULL = 32;

    /** Brokers that do not support the filter return all messages. */
    private static final PullFilter RETAINED = PullFilter.sql(MessageProperties.RETAIN + " = 'true'");

    private record Candidate(Message message, Broker broker, long logOffset, long storedAtMillis) {

        boolean follows(Candidate other) {
            return broker.equals(other.broker) ? logOffset > other.logOffset : storedAtMillis >= other.storedAtMillis;
        }
    }

    CompletionStage<Optional<Message>> find(TopicName topic) {
        String parent = parents.of(topic);
        CompletionStage<List<Candidate>> all = CompletableFuture.completedStage(new ArrayList<>());
        // The default topic has the messages from times when the parent topic was not used.
        for (String each : parents.withDefault(parent)) {
            all = all.thenCompose(found -> cluster.openTopics()
                    .queues(each)
                    .thenCompose(queues -> queues.isEmpty()
                            ? CompletableFuture.completedStage(found)
                            : find(topic, queues.get(), found)));
        }
        return all.thenApply(found -> found.stream().findFirst().map(Candidate::message));
    }

    private CompletionStage<List<Candidate>> find(TopicName topic, TopicQueues queues, List<Candidate> earlier) {
        CompletionStage<List<Candidate>> all = CompletableFuture.completedStage(earlier);
        for (Broker broker : cluster.expected()) { // one that is down may have a later message than the others
            all = all.thenCompose(found -> BrokerQuestion.ask(broker, () -> search(topic, queues, broker, found)));
        }
        return all;
    }

    private CompletionStage<List<Candidate>> search(
            TopicName topic, TopicQueues queues, Broker broker, List<Candidate> found) {
        if (!broker.hasMaster()) { // its slave may lack the latest message
            return CompletableFuture.failedStage(BrokerQuestion.noAnswer(broker, null));
        }
        QueueAddress ofTopic = queues.usedAt(broker, topic.value().hashCode());
        if (ofTopic == null) { // the name server drops the queues of a dead broker before this gateway knows of its end
            return BrokerQuestion.logEnd(cluster, broker).thenApply(answered -> found);
        }
        List<QueueAddress> searched = isQueuedByPublisher
                ? queues.readable().stream()
                        .filter(queue -> queue.broker().equals(broker))
                        .toList()
                : List.of(ofTopic);
        CompletionStage<List<Candidate>> all = CompletableFuture.completedStage(found);
        for (QueueAddress queue : searched) {
            all = all.thenCompose(soFar -> cluster.calls().maxOffset(queue))
                    .thenCompose(end ->
                            search(topic, queue, Math.max(0, end - MessageArchive.RETAINED_SEARCHED), end, found));
        }
        return all;
    }

    /** The others would only use memory. */
    private static void keepNewest(List<Candidate> found, Candidate other) {
        if (found.isEmpty() || other.follows(found.get(0))) {
            found.clear();
            found.add(other);
        }
    }

    private CompletionStage<List<Candidate>> search(
            TopicName topic, QueueAddress queue, long from, long end, List<Candidate> found) {
        if (from >= end) {
            return CompletableFuture.completedStage(found);
        }
        return cluster.calls().pull(queue, RETAINED, from, MAX_PER_PULL, 0).thenCompose(pulled -> {
            for (MessageExt stored : pulled.messages()) {
                parents.removeCopiedProperties(stored);
                Message message = MessageCodec.decode(stored);
                if (message != null
                        && !Brought.isCopy(stored) // it may be older than the messages before it
                        && message.retain()
                        && !message.payload().isEmpty()
                        && message.topic().equals(topic)) {
                    keepNewest(
                            found,
                            new Candidate(
                                    message, queue.broker(), stored.getCommitLogOffset(), stored.getStoreTimestamp()));
                }
            }
            return search(topic, queue, pulled.next() > from ? pulled.next() : end, end, found);
        });
    }
}
