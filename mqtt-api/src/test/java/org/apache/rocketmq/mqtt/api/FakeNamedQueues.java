// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.queue.NamedQueues;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueDefinition;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueSettings;
import org.apache.rocketmq.mqtt.common.internal.topic.QueueIds;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.LightQueues;

/** AMQP queues as sessions of a directory. Asked for its status, each has 2 consumers with 5 messages, and 300 more. */
final class FakeNamedQueues implements NamedQueues {

    /** Method and queue of each call. */
    final List<String> calls = new CopyOnWriteArrayList<>();

    private final FakeDirectory directory;
    private final LightQueues lightQueues;

    FakeNamedQueues(FakeDirectory directory, LightQueues lightQueues) {
        this.directory = directory;
        this.lightQueues = lightQueues;
    }

    static QueueDefinition boundTo(String... filters) {
        return new QueueDefinition(
                new QueueSettings(true, false, "", 0, 60_000),
                Stream.of(filters).map(TopicFilter::new).toList(),
                List.of());
    }

    /** Stores a queue that is at position 4 of each filter, and returns its session. */
    SessionState declare(String name, QueueDefinition definition) {
        Map<TopicFilter, Qos> subscriptions = new HashMap<>();
        Map<QueueName, StartPoint> positions = new HashMap<>();
        definition.pseudoFilters().forEach(each -> subscriptions.put(each, Qos.AT_MOST_ONCE));
        for (TopicFilter filter : definition.filters()) {
            subscriptions.put(filter, Qos.AT_LEAST_ONCE);
            positions.put(lightQueues.queueOf(filter), new StartPoint(Map.of("b", 4L)));
        }
        SessionState state = new SessionState(subscriptions, positions, List.of(), Map.of());
        directory.store(QueueIds.sessionOf(name).value(), state);
        return state;
    }

    private CompletionStage<Optional<Status>> call(String method, String name) {
        calls.add(method + " " + name);
        return directory
                .find(QueueIds.sessionOf(name))
                .thenApply(found -> found.map(session -> QueueDefinition.of(session.state()))
                        .map(definition -> new Status(definition, 2, 300, 5)));
    }

    @Override
    public CompletionStage<Optional<Status>> purge(String name) {
        return call("purge", name);
    }

    @Override
    public CompletionStage<Optional<Status>> delete(String name) {
        return call("delete", name).whenComplete((before, fault) -> directory.forget(QueueIds.sessionOf(name)));
    }
}
