// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.event;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.ds.backend.LightQueueDispatcher.QueueStore;

/** Publishes messages of the gateway itself to MQTT subscribers. Backend services do not receive them. Any thread. */
public final class SystemMessages {

    private final RouteTable routes;

    private final QueueStore store;

    public SystemMessages(RouteTable routes, QueueStore store) {
        this.routes = routes;
        this.store = store;
    }

    /**
     * Stores nothing if no filter matches.
     *
     * @param mayReceive selects from the matching filters
     * @param key unique key of the message
     */
    CompletionStage<Void> publish(
            TopicName topic, String payload, Qos qos, Predicate<TopicFilter> mayReceive, String key) {
        return publish(new Message(topic, Payload.ofUtf8(payload), qos, false, null), mayReceive, key, false);
    }

    CompletionStage<Void> publish(Message message, Predicate<TopicFilter> mayReceive, String key, boolean mayBeStored) {
        Set<QueueName> queues = new LinkedHashSet<>();
        routes.match(message.topic(), filter -> {
            if (mayReceive.test(filter)) {
                queues.add(LmqNames.of(filter));
            }
        });
        return queues.isEmpty()
                ? CompletableFuture.completedStage(null)
                : store.store(message, queues, key, mayBeStored, () -> true);
    }
}
