// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.event;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Retry;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.SendCalls;
import org.apache.rocketmq.mqtt.ds.broker.SendResponse;
import org.apache.rocketmq.mqtt.ds.broker.SendResult;
import org.apache.rocketmq.mqtt.ds.broker.TopicQueues;
import org.apache.rocketmq.mqtt.ds.broker.log.CommitLogState;
import org.apache.rocketmq.mqtt.ds.directory.TopicDirectory;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.mqtt.ds.format.Namespaces;
import org.apache.rocketmq.mqtt.ds.send.Spare;
import org.apache.rocketmq.mqtt.ds.send.Spares;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores each event as a message of a RocketMQ topic in the namespace of its tenant, those of a client in one queue and in
 * order. Repeats what a broker did not store or has lost, and may then store events twice. Safe for any thread.
 */
final class EventTopic implements EventSink {

    private static final Logger LOG = LoggerFactory.getLogger(EventTopic.class);

    /** Approximately: names, keys and values of a message in a batch. */
    private static final int BYTES_OF_PROPERTIES = 500;

    private static final long SEND_MILLIS = 3_000;
    private static final Backoff PAUSES = new Backoff(1_000, 1_000);

    private final Supplier<String> keys;
    private final String eventsTopic;
    private final String gateway;
    private final TopicDirectory topics;
    private final SendCalls sender;
    private final Spares spares;
    private final Retry retry;
    private final Meters.Counter stored;
    private final Meters.Counter refused;
    private final LogThrottle log;

    EventTopic(String topic, String gateway, EventPublisher.Stores stores, Scheduler scheduler, Meters meters) {
        BrokerCalls calls = stores.cluster().calls();
        this.log = new LogThrottle(calls.host()::nanos);
        this.eventsTopic = topic;
        this.gateway = gateway;
        this.topics = stores.topics();
        this.spares = stores.spares();
        this.sender = calls.sends();
        this.keys = calls::newKey;
        this.retry = new Retry(PAUSES, scheduler::after);
        this.stored = meters.counter("mqtt_client_events", "to", "rocketmq");
        this.refused = meters.discard("client_event_refused");
    }

    /** Messages of one queue. */
    private record Batch(QueueAddress queue, List<Message> messages) {}

    @Override
    public boolean isUsed() {
        return true;
    }

    @Override
    public CompletionStage<Void> publish(List<ClientEvent> events) {
        List<Message> left = new ArrayList<>(
                events.stream().map(event -> message(event, gateway)).toList());
        return retry.run(failures -> sendAndRemove(left)).thenCompose(stored -> spares.awaitRoom());
    }

    Message message(ClientEvent event, String gatewayOfClient) {
        byte[] body = EventJson.write(event, gatewayOfClient).getBytes(StandardCharsets.UTF_8);
        return message(Tenant.of(event.client()), EventJson.typeOf(event), ClientKey.of(event.client()), body);
    }

    Message message(Tenant tenant, String type, String key, byte[] body) {
        Message message = new Message(Namespaces.topicIn(tenant, eventsTopic), type, key, body);
        MessageAccessor.putProperty(message, MessageProperties.UNIQUE_KEY, keys.get());
        return message;
    }

    /** Removes the messages that need not be sent again. Fails with RETRY if some are left. */
    private CompletionStage<Void> sendAndRemove(List<Message> left) {
        return sendOnce(List.copyOf(left)).thenAccept(unsent -> {
            left.clear();
            left.addAll(unsent);
            if (!unsent.isEmpty()) {
                throw new GatewayException(Category.RETRY, unsent.size() + " events are not stored");
            }
        });
    }

    /** Never fails. @return the messages that must be sent again */
    CompletionStage<List<Message>> sendOnce(List<Message> messages) {
        Map<String, List<Message>> byTopic = new LinkedHashMap<>();
        messages.forEach(each -> byTopic.computeIfAbsent(each.getTopic(), first -> new ArrayList<>())
                .add(each));
        return joined(byTopic.entrySet().stream()
                .map(each -> sendOnce(each.getKey(), each.getValue()))
                .toList());
    }

    private CompletionStage<List<Message>> sendOnce(String topic, List<Message> messages) {
        return queues(topic)
                .thenApply(queues -> batches(queues, messages))
                .thenCompose(batches -> joined(
                        batches.stream().map(batch -> sendFrom(batch, 0, false)).toList()))
                .exceptionally(fault -> {
                    warn(topic, fault.toString());
                    // an administrator may never create the topic of a tenant, which may also be deleted
                    if (!topic.equals(eventsTopic) && GatewayException.of(fault).category() == Category.REFUSED) {
                        refused.add(messages.size());
                        return List.of();
                    }
                    return messages;
                });
    }

    /** Never the default topic, which stores the messages of other missing topics: backend services read it. */
    private CompletionStage<TopicQueues> queues(String topic) {
        return topics.resolve(topic).thenApply(queues -> {
            if (topics.isMissing(topic)) {
                throw new GatewayException(Category.REFUSED, "it is missing and may not be created");
            }
            return queues;
        });
    }

    private static List<Batch> batches(TopicQueues queues, List<Message> messages) {
        Map<QueueAddress, List<Message>> byQueue = new LinkedHashMap<>();
        for (Message message : messages) {
            QueueAddress queue = queues.home(message.getKeys().hashCode());
            if (queue == null) {
                throw new GatewayException(Category.RETRY, "no broker has a writable queue for it");
            }
            byQueue.computeIfAbsent(queue, first -> new ArrayList<>()).add(message);
        }
        return byQueue.entrySet().stream()
                .map(entry -> new Batch(entry.getKey(), entry.getValue()))
                .toList();
    }

    private static CompletionStage<List<Message>> joined(List<CompletionStage<List<Message>>> parts) {
        CompletionStage<List<Message>> unsent = CompletableFuture.completedStage(List.of());
        for (CompletionStage<List<Message>> part : parts) {
            unsent = unsent.thenCombine(part, (some, more) -> {
                List<Message> all = new ArrayList<>(some);
                all.addAll(more);
                return all;
            });
        }
        return unsent;
    }

    /** Sends the messages from an index on, as many at a time as one request may contain. */
    private CompletionStage<List<Message>> sendFrom(Batch batch, int from, boolean alone) {
        List<Message> messages = batch.messages();
        if (from == messages.size()) {
            return CompletableFuture.completedStage(List.of());
        }
        String topic = messages.get(from).getTopic();
        int mostBytes =
                alone ? 0 : batch.queue().broker().capabilities().sends().largestBatch();
        int end = from;
        int bytes = 0;
        do {
            bytes += messages.get(end++).getBody().length + BYTES_OF_PROPERTIES;
        } while (end < messages.size()
                && bytes + messages.get(end).getBody().length + BYTES_OF_PROPERTIES <= mostBytes);
        int next = end;
        return send(batch.queue(), messages.subList(from, next))
                .handle((result, fault) -> {
                    if (fault != null) {
                        warn(topic, fault.toString());
                        return CompletableFuture.completedStage(messages.subList(from, messages.size()));
                    } else if (result == SendResult.BATCH_REFUSED) {
                        return sendFrom(batch, from, true); // one of them is refused, the others are not
                    }
                    return settle(topic, result, next - from)
                            ? sendFrom(batch, next, alone)
                            : CompletableFuture.completedStage(messages.subList(from, messages.size()));
                })
                .thenCompose(unsent -> unsent);
    }

    private CompletionStage<SendResult> send(QueueAddress queue, List<Message> messages) {
        List<SendCalls.Content> contents = messages.stream()
                .map(each -> new SendCalls.Content(each.getProperties(), Payload.of(each.getBody())))
                .toList();
        CommitLogState sentTo = queue.broker().logState();
        CompletionStage<SendResponse> last = contents.size() == 1
                ? sender.send(queue, contents.get(0), SEND_MILLIS)
                : sender.sendBatch(queue, contents, SEND_MILLIS).thenApply(List::getLast);
        return last.thenApply(response -> {
            if (response.isStored() && queue.broker().mayLoseConfirmed()) {
                keepSpare(queue, response.presumedPosition(sentTo), new ArrayList<>(messages));
            }
            return response.result();
        });
    }

    private void keepSpare(QueueAddress queue, long position, List<Message> messages) {
        long weight = messages.stream()
                .mapToLong(each -> each.getBody().length + BYTES_OF_PROPERTIES)
                .sum();
        spares.keep(queue.broker(), new Spare.OfEvents(queue.topic(), position, weight, () -> sendAndRemove(messages)));
    }

    /** @return false if the messages must be sent again */
    private boolean settle(String topic, SendResult result, int count) {
        if (result.stored() == SendResult.IsStored.YES) {
            stored.add(count);
            return true;
        }
        warn(topic, "the broker answers " + result);
        boolean isRefused = result.again() != SendResult.Again.YES;
        if (isRefused) {
            refused.add(count);
        }
        topics.recheck(topic);
        return isRefused;
    }

    private void warn(String topic, String problem) {
        if (log.isDue(topic)) {
            LOG.warn("topic={} events of clients are not stored now: {}", topic, problem);
        }
    }
}
