// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.port;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;

/** Routes for the warm-up of a gateway: the filters of a few clients, each with one subscriber. Safe for any thread. */
public final class MemoryRoutes extends LocalRoutes {

    private final Set<TopicFilter> filters = ConcurrentHashMap.newKeySet();
    private final List<RouteListener> listeners = new CopyOnWriteArrayList<>();

    @Override
    public CompletionStage<Void> add(TopicFilter filter) {
        filters.add(filter);
        listeners.forEach(listener -> listener.added(filter));
        return CompletableFuture.completedStage(null);
    }

    @Override
    public void remove(TopicFilter filter) {
        filters.remove(filter);
        listeners.forEach(listener -> listener.removed(filter));
    }

    @Override
    public void match(TopicName topic, Consumer<TopicFilter> found) {
        filters.stream().filter(filter -> filter.matches(topic)).forEach(found);
    }

    @Override
    public boolean mayHave(TopicFilter filter) {
        return filters.contains(filter);
    }

    @Override
    public boolean hasPeer(ClientId client) {
        return false;
    }

    @Override
    public void others(TopicFilter filter, Consumer<String> node) {}

    @Override
    public void others(ClientId client, Consumer<String> node) {}

    @Override
    public void listen(RouteListener listener) {
        listeners.add(listener);
    }
}
