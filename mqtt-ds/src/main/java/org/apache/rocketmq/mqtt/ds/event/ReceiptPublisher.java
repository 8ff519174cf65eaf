// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.event;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable.Entry;
import org.apache.rocketmq.mqtt.common.internal.timetable.TimetableWorker;
import org.apache.rocketmq.mqtt.common.model.SystemTopics;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.format.Namespaces;

/**
 * Publishes the receipts that are due: in the events topic, from which the webhook takes them too, and to MQTT
 * subscribers. Finds them again by the id of their message. Safe for any thread.
 */
public final class ReceiptPublisher implements TimetableWorker.Work {
    private final String topic;
    private final Cluster cluster;
    private final EventTopic events;
    private final SystemMessages subscribers;
    private final Nodes nodes;

    public ReceiptPublisher(
            String topic,
            EventPublisher.Stores stores,
            RouteTable routes,
            Nodes nodes,
            Scheduler scheduler,
            Meters meters) {
        this.topic = topic;
        this.nodes = nodes;
        this.cluster = stores.cluster();
        this.events = new EventTopic(topic, nodes.self(), stores, scheduler, meters);
        this.subscribers = new SystemMessages(routes, stores.queues());
    }

    @Override
    public List<CompletionStage<Void>> start(List<Entry> entries, BooleanSupplier sure) {
        List<Message> messages = entries.stream().map(this::eventOf).toList();
        // Each tenant waits only for its own topic.
        Map<String, CompletionStage<Set<Object>>> unsent = new HashMap<>();
        messages.stream()
                .collect(Collectors.groupingBy(Message::getTopic))
                .forEach((name, own) -> unsent.put(name, events.sendOnce(own).thenApply(Set::copyOf)));
        return IntStream.range(0, entries.size())
                .mapToObj(i -> publish(entries.get(i), subscribers)
                        .thenAcceptBoth(
                                Objects.requireNonNull(
                                        unsent.get(messages.get(i).getTopic())),
                                (done, failed) -> {
                                    if (failed.contains(messages.get(i))) {
                                        throw new GatewayException(
                                                Category.RETRY, "topic " + topic + " has not stored it");
                                    }
                                }))
                .toList();
    }

    private Message eventOf(Entry entry) {
        JsonObject receipt = parse(entry.message().payload().bytes());
        // During an upgrade, a gateway of the earlier release may send the webhook. It would drop the type that it does
        // not know.
        String type = ReceiptJson.isAskedByClient(receipt) && nodes.allSupport(Feature.FORMAT_7)
                ? ReceiptJson.TYPE_IF_CLIENT_ASKED
                : ReceiptJson.TYPE;
        receipt.addProperty("type", type);
        return events.message(
                Tenant.of(entry.message().topic()),
                type,
                keyOf(messageIdIn(receipt)),
                receipt.toString().getBytes(StandardCharsets.UTF_8));
    }

    /** Publishes receipts only to MQTT subscribers, which needs no RocketMQ. */
    public static TimetableWorker.Work onlyTo(SystemMessages subscribers) {
        return (entries, sure) ->
                entries.stream().map(entry -> publish(entry, subscribers)).toList();
    }

    private static CompletionStage<Void> publish(Entry entry, SystemMessages subscribers) {
        return subscribers.publish(
                entry.message(),
                filter -> SystemTopics.showsClients(filter.value())
                        && filter.value().endsWith(ClientTopics.RECEIPT),
                "receipt-" + entry.id(),
                entry.mayBeDone());
    }

    private static JsonObject parse(byte[] receipt) {
        return JsonParser.parseString(new String(receipt, StandardCharsets.UTF_8))
                .getAsJsonObject();
    }

    private static String messageIdIn(JsonObject receipt) {
        return receipt.get("message").getAsString();
    }

    /** What the producer of a message knows as its id. */
    private static String keyOf(String messageId) {
        return messageId.substring(messageId.indexOf('.') + 1);
    }

    /** The latest published receipts of a message, as JSON. */
    public CompletionStage<List<String>> find(String messageId) {
        // an id begins with the topic of its message, and so with the namespace
        String ofTenant = Namespaces.topicIn(cluster.calls().owners().knownTenantOf(messageId), topic);
        return cluster.routes().queues(ofTenant).thenCompose(exists -> {
            List<CompletionStage<List<MessageExt>>> answers = cluster.answering().stream()
                    .filter(broker -> exists.isPresent())
                    .map(broker ->
                            cluster.calls().keys().findLatest(broker, ofTenant, keyOf(messageId), Long.MAX_VALUE))
                    .toList();
            return Stages.results(answers)
                    .thenApply(found -> found.stream()
                            .flatMap(List::stream)
                            .filter(stored -> ReceiptJson.isReceipt(stored.getTags())
                                    && messageId.equals(messageIdIn(parse(stored.getBody()))))
                            .sorted(Comparator.comparingLong(MessageExt::getStoreTimestamp))
                            .map(stored -> new String(stored.getBody(), StandardCharsets.UTF_8))
                            .distinct()
                            .toList());
        });
    }
}
