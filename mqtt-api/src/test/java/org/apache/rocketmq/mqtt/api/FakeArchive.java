// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.InMemoryMessageStore;
import org.apache.rocketmq.mqtt.common.port.MessageArchive;

/**
 * Has a message {@code a.1} at position 5 of the broker {@code b}. {@code a.new} and {@code a.backend} are other copies of it.
 *
 * @param queue light queue of the message
 * @param published its messages with a key are found too
 */
record FakeArchive(QueueName queue, InMemoryMessageStore published) implements MessageArchive {

    static final Message MESSAGE =
            new Message(new TopicName("a/1"), Payload.ofUtf8("secret"), Qos.AT_LEAST_ONCE, false, null);

    /** When the message {@code a.new} was stored: later than any gateway started. */
    static final long NEW = Long.MAX_VALUE / 1_000_000;

    @Override
    public String idOf(TopicName topic, String key) {
        return FakeDevices.idOf(topic, key);
    }

    @Override
    public CompletionStage<Optional<Message>> lastRetained(TopicName topic) {
        return CompletableFuture.completedStage(
                Optional.of(MESSAGE).filter(each -> each.topic().equals(topic)));
    }

    private Found described(List<String> id) {
        String kind = id.get(3);
        Message message = new Message(
                MESSAGE.topic(),
                kind.equals("deleting") ? Payload.EMPTY : MESSAGE.payload(),
                Qos.of(Integer.parseInt(id.get(2))),
                !kind.equals("plain"),
                null);
        return new Found(
                kind.equals("expired") ? message.with(message.properties().expiringAt(1)) : message,
                "b",
                5,
                Long.parseLong(id.get(1)),
                Set.of(queue),
                true);
    }

    @Override
    public CompletionStage<Optional<Found>> find(String id) {
        if (id.startsWith("at.")) { // at.MILLIS.QOS.KIND, where the kind is plain, retained, deleting or expired
            return CompletableFuture.completedStage(Optional.of(described(List.of(id.split("\\.", -1)))));
        }
        if (id.endsWith("plant.1")) { // each namespace has this one
            Tenant tenant = new Tenant(id.substring(0, Math.max(0, id.indexOf('%'))));
            Message message = new Message(
                    tenant.qualify(new TopicName("plant/1")),
                    Payload.ofUtf8("of-" + tenant),
                    Qos.AT_LEAST_ONCE,
                    false,
                    null);
            return CompletableFuture.completedStage(Optional.of(new Found(message, "b", 5, 1_000, Set.of(), true))
                    .filter(found -> id.indexOf('%') == id.lastIndexOf('%')));
        }
        if (id.startsWith("own.")) { // published by the client "car" at the time in its id
            Message own = new Message(MESSAGE.topic(), MESSAGE.payload(), MESSAGE.qos(), false, new ClientId("car"));
            return CompletableFuture.completedStage(
                    Optional.of(new Found(own, "b", 5, Long.parseLong(id.substring(4)), Set.of(queue))));
        }
        return CompletableFuture.completedStage(
                switch (id) {
                    case "a.1" -> Optional.of(new Found(MESSAGE, "b", 5, 1_000, Set.of(queue), true));
                    case "a.new" -> Optional.of(new Found(MESSAGE, "b", 5, NEW, Set.of(queue), true));
                    case "a.command" ->
                        Optional.of(new Found(
                                new Message(new TopicName("a/p2p/car"), MESSAGE.payload(), MESSAGE.qos(), false, null),
                                "b",
                                5,
                                NEW,
                                Set.of(),
                                true));
                    case "a.backend" -> Optional.of(new Found(MESSAGE, "b", 5, NEW, Set.of(), false));
                    default ->
                        published.byKey().entrySet().stream()
                                .filter(each -> idOf(each.getValue().topic(), each.getKey())
                                        .equals(id))
                                .findFirst()
                                .map(each -> new Found(each.getValue(), "b", 6, NEW, Set.of(), true));
                });
    }
}
