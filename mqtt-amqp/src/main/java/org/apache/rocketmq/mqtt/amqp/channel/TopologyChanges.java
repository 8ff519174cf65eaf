// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.channel;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.amqp.topology.Exchange;
import org.apache.rocketmq.mqtt.amqp.topology.Exchanges;
import org.apache.rocketmq.mqtt.amqp.topology.Topology;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.queue.Binding;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueDefinition;

/**
 * Changes exchanges and their links for one connection, and lets the queues follow. If a gateway fails in between, the
 * next change finishes that work first. Event loop only; stages complete there.
 */
record TopologyChanges(Queues queues) {

    /** @param plan chooses the change, which may be empty; it is called again if another change was faster */
    CompletionStage<Void> change(Function<Topology, CompletionStage<Map<String, Long>>> plan) {
        return queues.onLoop(queues.exchanges.inOrder(() -> attempt(plan), queues.loop()));
    }

    private CompletionStage<Void> attempt(Function<Topology, CompletionStage<Map<String, Long>>> plan) {
        return settled()
                .thenCompose(topology -> plan.apply(topology).thenCompose(change -> {
                    if (change.isEmpty()) {
                        return CompletableFuture.completedStage(null);
                    }
                    return queues.onLoop(queues.exchanges.save(topology, change))
                            .thenCompose(isSaved -> isSaved ? settled().thenRun(() -> {}) : attempt(plan));
                }));
    }

    /** Publishers stop counting on a link before the queues leave it, and begin after the queues follow it. */
    private CompletionStage<Topology> settled() {
        Exchanges exchanges = queues.exchanges;
        return queues.latestTopology().thenCompose(topology -> {
            if (!topology.isPending()) {
                return CompletableFuture.completedStage(topology);
            }
            return queues.onLoop(exchanges.announce())
                    .thenCompose(known -> exchanges.mayAffectQueues(topology)
                            ? queuesWith(ways -> !Set.copyOf(ways).equals(Set.copyOf(topology.waysTo(ways))))
                            : CompletableFuture.completedStage(List.<String>of()))
                    .thenCompose(names -> Stages.all(
                            names.stream().map(queues.bindings::update).toList()))
                    .thenCompose(updated -> exchanges.save(topology, topology.settle()))
                    .thenCompose(isFirst -> exchanges.announce())
                    .thenCompose(known -> settled());
        });
    }

    /** The latest topology, after the declaration of an exchange has finished. */
    CompletionStage<Topology> withDeclared(String exchange) {
        return queues.latestTopology()
                .thenCompose(seen -> seen.find(exchange) == null || seen.isOpen(exchange)
                        ? CompletableFuture.completedStage(seen)
                        : queues.onLoop(queues.exchanges.inOrder(this::settled, queues.loop())));
    }

    CompletionStage<List<String>> queuesWith(Predicate<List<Binding>> ways) {
        return queues.findAll(queue -> ways.test(queue.ways()));
    }

    /** Lets publishers rely on the listed bindings of {@code amq.direct}, unless a stored queue has one without a period. */
    CompletionStage<Topology> beforeBindingTo(String source) {
        Exchanges exchanges = queues.exchanges;
        return withDeclared(source).thenCompose(seen -> {
            if (!source.equals(Topology.DIRECT) || seen.isListed(source) || !exchanges.beginListingOfDirect()) {
                return CompletableFuture.completedStage(seen);
            }
            Predicate<QueueDefinition> isUnlisted = queue -> queue.periods().isEmpty()
                    && queue.ways().stream().anyMatch(each -> each.source().equals(source));
            return change(topology -> queues.findAll(isUnlisted)
                            .thenApply(names -> names.isEmpty() ? Topology.listDirect() : Map.of()))
                    .thenCompose(stored -> exchanges.announce())
                    .thenCompose(known -> queues.latestTopology());
        });
    }

    /** Whether an exchange is the source of any binding. */
    CompletionStage<Boolean> isUsed(Topology topology, String exchange) {
        Predicate<Binding> isOfExchange = each -> each.source().equals(exchange) && !each.isAlternate();
        if (topology.links().stream().anyMatch(isOfExchange)) {
            return CompletableFuture.completedStage(true);
        }
        return topology.isListed(exchange)
                ? queues.onLoop(queues.exchanges.hasListedQueue(exchange))
                : queuesWith(ways -> ways.stream().anyMatch(isOfExchange)).thenApply(names -> !names.isEmpty());
    }

    /** @param mayDelete is asked only if the exchange exists */
    CompletionStage<Void> delete(String name, Function<Topology, CompletionStage<Boolean>> mayDelete) {
        List<Binding> removed = new ArrayList<>();
        return change(topology -> {
                    removed.clear();
                    return topology.find(name) == null
                            ? CompletableFuture.completedStage(Map.of())
                            : mayDelete.apply(topology).thenApply(may -> {
                                if (!may) {
                                    return Map.of();
                                }
                                topology.links().stream()
                                        .filter(link -> Topology.endsWith(name, link))
                                        .forEach(removed::add);
                                return topology.delete(name);
                            });
                })
                .thenCompose(done -> deleteUnusedSources(removed));
    }

    /** Deletes the auto-delete exchanges that have lost their last binding. Checks no rights. */
    CompletionStage<Void> deleteUnusedSources(List<Binding> removed) {
        List<String> sources = removed.stream()
                .map(Binding::source)
                .filter(name -> !name.isEmpty() && !Names.isReserved(name))
                .distinct()
                .toList();
        if (sources.isEmpty()) {
            return CompletableFuture.completedStage(null);
        }
        return queues.latestTopology()
                .thenCompose(seen -> Stages.all(sources.stream()
                        .filter(name -> isAutoDelete(seen, name))
                        .map(name -> delete(
                                name,
                                topology -> isUsed(topology, name)
                                        .thenApply(used -> !used && isAutoDelete(topology, name))))
                        .toList()));
    }

    private static boolean isAutoDelete(Topology topology, String name) {
        Exchange exchange = topology.find(name);
        return exchange != null && exchange.isAutoDelete();
    }
}
