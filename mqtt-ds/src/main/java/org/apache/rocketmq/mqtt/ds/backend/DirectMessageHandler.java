// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.ReceiptRequest;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.RouteCopy;
import org.apache.rocketmq.mqtt.ds.backend.topic.ServiceTopics;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;
import org.apache.rocketmq.mqtt.ds.directory.QueueDirectory;
import org.apache.rocketmq.mqtt.ds.format.DispatchKeys;
import org.apache.rocketmq.mqtt.ds.format.GatewayStamp;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.jspecify.annotations.Nullable;

/**
 * Handles what must be found without a subscription to its RocketMQ topic: messages that address a single client, those
 * to be retained or with receipts, those outside their parent topic, and those that it routes {@linkplain ServiceTopics#needsReaderOfAllTopics behind a boundary}.
 */
record DirectMessageHandler(
        ServiceTopics topics,
        QueueDirectory queues,
        LightQueueDispatcher dispatcher,
        RetainedMessageWriter retained,
        ServiceReceipts receipts,
        RoutedMessageHandler subscribers)
        implements QueueDispatcher.Router {

    static final String NAME = DispatchKeys.DIRECT;

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public PullFilter filter() {
        return PullFilter.sql(GatewayStamp.SQL_IS_ABSENT + " AND (" + MessageProperties.TOPIC
                + " IS NOT NULL OR " + MessageProperties.DISPATCH_LIST + " IS NOT NULL OR "
                + MessageProperties.RETAIN + " = 'true' OR " + MessageProperties.BATCH_SIZE + " IS NOT NULL OR "
                + MessageProperties.SECOND_TOPIC + " IS NOT NULL OR " + ReceiptRequest.PROPERTY + " IS NOT NULL)");
    }

    @Override
    public boolean needs(MessageExt stored) {
        return GatewayStamp.isCopied(stored) // its properties are not known yet
                || mayAddressClient(stored)
                || MessageCodec.isRetained(stored)
                || stored.getProperty(ReceiptRequest.PROPERTY) != null
                || topics.isRoutedOutsideItsParent(stored)
                || topics.namesForeignQueue(stored);
    }

    @Override
    public CompletionStage<Void> prepare(List<MessageExt> pulled) {
        boolean knowsRoutes = subscribers.knowsRoutes(pulled);
        if (RouteCopy.of(queues.routes()) != null && pulled.stream().anyMatch(this::mayAddressUnknownClient)) {
            return queues.learnClients();
        }
        return knowsRoutes ? CompletableFuture.completedStage(null) : subscribers.awaitRoutes();
    }

    private boolean mayAddressUnknownClient(MessageExt stored) {
        TopicName topic = MessageCodec.topicOf(stored);
        return (topic != null && queues.lacksAddressee(topic))
                || MessageCodec.queueNames(stored).stream()
                        .filter(MessageCodec::isDirectQueue)
                        .map(MessageCodec::queueName)
                        .anyMatch(queue -> queue != null && queues.lacksClientOf(queue));
    }

    @Override
    public QueueHandler begin(Broker broker, ShardAssignment assignment) {
        return new QueueDispatcher(dispatcher, broker, assignment, this);
    }

    @Override
    public CompletionStage<Void> handle(MessageExt stored, boolean again, QueueDispatcher queue) {
        if (!topics.reachesDevices().test(stored)) {
            if (MessageCodec.isRetained(stored)) {
                subscribers.unaddressed().accept(stored.getTopic());
            }
            return receipts.expect(stored, queue.assignment());
        }
        CompletionStage<Void> done = queue.retain(retained, stored)
                .thenCombine(receipts.expect(stored, queue.assignment()), (kept, expected) -> null)
                .thenCombine(deliver(stored, again, queue), (kept, delivered) -> null);
        return topics.isRoutedOutsideItsParent(stored) || topics.needsReaderOfAllTopics(queue.broker(), stored)
                ? done.thenCombine(subscribers.route(stored, again, queue), (first, routed) -> null)
                : done;
    }

    private CompletionStage<Void> deliver(MessageExt stored, boolean again, QueueDispatcher queue) {
        QueueName addressed = addressedByTopic(stored, queue.queues());
        Set<QueueName> lacking =
                dispatcher.lacking(stored, queue.broker(), true, addressed == null ? Set.of() : Set.of(addressed));
        boolean matters = !lacking.isEmpty() || (again && mayAddressClient(stored));
        Message message = matters ? MessageCodec.decode(stored) : null;
        return message == null // it addresses no client, or RoutedMessageHandler counts it as undecodable
                ? CompletableFuture.completedStage(null)
                : queue.add(name(), stored, message, lacking, again);
    }

    /** Whether a client may have got the message while it was known. */
    static boolean mayAddressClient(MessageExt stored) {
        TopicName topic = MessageCodec.topicOf(stored);
        return (topic != null && topic.addressee() != null)
                || MessageCodec.queueNames(stored).stream().anyMatch(MessageCodec::isDirectQueue);
    }

    /** The direct queue of the client in the MQTT topic; null if there is none, or the message names such queues. */
    private static @Nullable QueueName addressedByTopic(MessageExt stored, QueueDirectory queues) {
        boolean namesClient = MessageCodec.queueNames(stored).stream()
                .anyMatch(name -> MessageCodec.isDirectQueue(name) && MessageCodec.queueName(name) != null);
        TopicName topic = namesClient || !MessageCodec.hasTopicProperty(stored) ? null : MessageCodec.topicOf(stored);
        return topic == null ? null : queues.directQueue(topic);
    }
}
