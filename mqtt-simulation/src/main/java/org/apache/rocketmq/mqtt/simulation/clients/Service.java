// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.clients;

import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.simulation.history.Message;

/** A backend service that sends one message at a time, and does not repeat one that fails. */
final class Service {
    private final Environment environment;
    private final Backend backend;
    private CompletionStage<?> last = CompletableFuture.completedFuture(true);

    Service(Environment environment, Backend backend) {
        this.environment = environment;
        this.backend = backend;
    }

    void send(Content content) {
        for (String topic : content.topics()) {
            last = last.thenCompose(done -> store(
                    content.newMessage(environment.history(), Message.Origin.SERVICE, "service", topic), content));
        }
    }

    private static List<String> namedFilters(String topic, Content.Option option) {
        return switch (option) {
            case NAMED_QUEUE -> List.of(topic);
            case NAMED_QUEUES -> List.of(topic, "+" + topic.substring(topic.indexOf('/')));
            case NAMED_OTHER_QUEUE -> List.of(topic, Content.OTHER_FILTER);
            default -> List.of();
        };
    }

    private CompletionStage<Long> store(Message message, Content content) {
        Map<String, String> properties = new LinkedHashMap<>();
        properties.put("originMqttTopic", message.topic);
        properties.put("qosLevel", Integer.toString(message.qos));
        if (message.retain) {
            properties.put("retain", "true");
            properties.put("IS_EMPTY_MSG", Boolean.toString(message.empty));
        }
        if (message.wantsReceipt) {
            properties.put("mqttReceipt", Integer.toString(message.number));
        }
        List<String> named = namedFilters(message.topic, content.option());
        if (!named.isEmpty()) {
            properties.put(
                    "INNER_MULTI_DISPATCH",
                    named.stream()
                            .map(filter -> LmqNames.of(new TopicFilter(filter)).value())
                            .collect(Collectors.joining(",")));
        }
        message.sent = environment.now();
        environment.process().world().note("service sends m" + message.number + "; " + message.topic);
        message.isInDefaultTopic = content.option() == Content.Option.IN_DEFAULT_TOPIC;
        String parent = message.isInDefaultTopic ? "MQTT_DEFAULT" : message.parent();
        return backend.send(
                        !named.isEmpty() && content.amount() > 0 ? "b" : parent,
                        properties,
                        message.empty ? new byte[1] : message.payload())
                .handle((result, failure) -> message.acknowledged = failure == null ? environment.now() : NEVER);
    }
}
