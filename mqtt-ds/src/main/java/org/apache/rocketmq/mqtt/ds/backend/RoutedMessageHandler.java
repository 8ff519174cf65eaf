// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.ds.backend.topic.ServiceTopics;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;
import org.apache.rocketmq.mqtt.ds.directory.QueueDirectory;
import org.apache.rocketmq.mqtt.ds.format.DispatchKeys;
import org.apache.rocketmq.mqtt.ds.format.GatewayStamp;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Delivers messages to the subscribers with matching filters. Counts topics and properties that are not valid, and
 * reports the RocketMQ topic of each message that lacks an address. */
record RoutedMessageHandler(
        ServiceTopics topics,
        QueueDirectory queues,
        LightQueueDispatcher dispatcher,
        ServiceReceipts receipts,
        Consumer<String> unaddressed,
        Meters.Counter noTopic,
        Meters.Counter invalidProperties)
        implements QueueDispatcher.Router {

    static final String NAME = DispatchKeys.ROUTED;

    private static final Logger LOG = LoggerFactory.getLogger(RoutedMessageHandler.class);

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public PullFilter filter() {
        return PullFilter.sql(GatewayStamp.SQL_IS_ABSENT);
    }

    /** Without an answer of the metadata, the routes are assumed. */
    @Override
    public CompletionStage<Void> prepare(List<MessageExt> pulled) {
        return knowsRoutes(pulled) ? CompletableFuture.completedStage(null) : awaitRoutes();
    }

    /** Removes copied properties, which name other routes, and asks for all routes that are not known. */
    boolean knowsRoutes(List<MessageExt> pulled) {
        boolean knowsAll = true;
        for (MessageExt stored : pulled) {
            topics.parents().removeCopiedProperties(stored);
            if (queues.lookup().hasSummaries()) {
                knowsAll &= queues.knows(
                        MessageCodec.topicOf(stored),
                        MessageCodec.queueNames(stored).stream()
                                .map(MessageCodec::queueName)
                                .filter(Objects::nonNull)
                                .toList());
            }
        }
        return knowsAll;
    }

    CompletionStage<Void> awaitRoutes() {
        return queues.lookup().catchUp().thenApply(isLatest -> null);
    }

    @Override
    public QueueHandler begin(Broker broker, ShardAssignment assignment) {
        return new QueueDispatcher(dispatcher, broker, assignment, this);
    }

    @Override
    public CompletionStage<Void> handle(MessageExt stored, boolean again, QueueDispatcher queue) {
        if (again && DirectMessageHandler.mayAddressClient(stored)) {
            queue.searchFor(DirectMessageHandler.NAME, stored);
        }
        if (topics.isRoutedOutsideItsParent(stored) || topics.needsReaderOfAllTopics(queue.broker(), stored)) {
            if (again) {
                queue.searchFor(NAME, stored);
            }
            return CompletableFuture.completedStage(null); // DirectMessageHandler routes it
        }
        CompletionStage<Void> routed = route(stored, again, queue);
        return topics.isFeedTopic(stored.getTopic()) // then that one looks for receipts, too
                ? routed
                : routed.thenCombine(receipts.expect(stored, queue.assignment()), (done, expected) -> null);
    }

    CompletionStage<Void> route(MessageExt stored, boolean again, QueueDispatcher queue) {
        if (!topics.reachesDevices().test(stored)) {
            if (!MessageCodec.isRetained(stored) || !topics.isFeedTopic(stored.getTopic())) {
                unaddressed.accept(stored.getTopic()); // otherwise DirectMessageHandler reports it
            }
            return CompletableFuture.completedStage(null);
        }
        Message message = MessageCodec.decode(stored);
        TopicName topic = MessageCodec.topicOf(stored);
        if (message == null || topic == null) {
            noTopic.increment();
            LOG.warn(
                    "topic={} msgId={} is not delivered: it has no valid MQTT topic, or is older than its tenant",
                    stored.getTopic(),
                    stored.getMsgId());
            return CompletableFuture.completedStage(null);
        }
        for (String fault : MessageCodec.invalidProperties(stored)) {
            invalidProperties.increment();
            LOG.warn("topic={} msgId={} is delivered without {}", stored.getTopic(), stored.getMsgId(), fault);
        }
        dispatcher.onRouted(topic);
        Set<QueueName> lacking =
                dispatcher.lacking(stored, queue.broker(), false, queue.queues().routedTo(topic));
        return queue.add(name(), stored, message, lacking, again);
    }
}
