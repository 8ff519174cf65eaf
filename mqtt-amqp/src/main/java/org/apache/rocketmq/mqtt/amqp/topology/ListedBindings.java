// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.topology;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.mqtt.common.internal.queue.Binding;
import org.apache.rocketmq.mqtt.common.internal.queue.BindingPeriod;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueDefinition;
import org.apache.rocketmq.mqtt.common.internal.queue.RoutedMessage;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;

/**
 * The bindings of all queues, for publishers. They are marks of the queues' sessions, and so routes, which each gateway
 * has. One thread at a time changes them, and any thread reads.
 */
final class ListedBindings {
    private final Map<Tenant, Map<String, OfExchange>> byTenant = new ConcurrentHashMap<>();

    /** How many marks have each condition. */
    private record OfExchange(Map<String, Integer> plainKeys, Map<Binding, Integer> others) {}

    /** @param more 1 for a new route, -1 for a removed one */
    void count(TopicFilter route, int more) {
        BindingPeriod period = QueueDefinition.periodIn(route);
        if (period == null
                || period.until() != null
                || !period.binding().isOfQueue()
                || !period.binding().mattersToPublishers()) {
            return;
        }
        Binding binding = period.binding();
        Tenant tenant = Tenant.of(route);
        Map<String, OfExchange> byExchange = byTenant.computeIfAbsent(tenant, first -> new ConcurrentHashMap<>());
        OfExchange all = byExchange.computeIfAbsent(
                binding.source(), name -> new OfExchange(new ConcurrentHashMap<>(), new ConcurrentHashMap<>()));
        if (!binding.isChanging()
                && binding.condition() instanceof Binding.Key key
                && TopicName.fault("/" + key.pattern()) == null) {
            add(all.plainKeys, key.pattern(), more);
        } else {
            add(all.others, new Binding(binding.source(), null, binding.condition(), "", binding.isChanging()), more);
        }
        if (all.plainKeys.isEmpty() && all.others.isEmpty()) {
            byExchange.remove(binding.source());
        }
        if (byExchange.isEmpty()) {
            byTenant.remove(tenant);
        }
    }

    private static <K> void add(Map<K, Integer> counts, K key, int more) {
        counts.compute(key, (same, before) -> {
            int count = (before == null ? 0 : before) + more;
            return count > 0 ? count : null;
        });
    }

    /** Those that have a binding. */
    Set<String> exchanges(Tenant tenant) {
        return Collections.unmodifiableSet(
                byTenant.getOrDefault(tenant, Map.of()).keySet());
    }

    /** Whether any queue takes a message from an exchange. */
    boolean take(Tenant tenant, String exchange, RoutedMessage message) {
        OfExchange all = byTenant.getOrDefault(tenant, Map.of()).get(exchange);
        return all != null
                && (message.keys().stream().anyMatch(all.plainKeys::containsKey)
                        || all.others.keySet().stream().anyMatch(each -> !each.isChanging() && each.matches(message)));
    }
}
