// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.channel;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.amqp.codec.ReplyCode;
import org.apache.rocketmq.mqtt.amqp.topology.Topology;
import org.apache.rocketmq.mqtt.common.internal.queue.Binding;
import org.apache.rocketmq.mqtt.common.internal.queue.BindingGraph;
import org.apache.rocketmq.mqtt.common.internal.queue.NamedQueues.Status;
import org.apache.rocketmq.mqtt.common.port.Authorizer.QueueAction;
import org.apache.rocketmq.mqtt.cs.group.request.QueueAnswer.Result;
import org.apache.rocketmq.mqtt.cs.group.request.QueueRequest;
import org.jspecify.annotations.Nullable;

/**
 * Changes the bindings of queues for one connection. A queue also stores the links of the exchanges before it. A change of
 * the queue reads the topology after its write, and a change of the topology reads the queues after its own, so at least
 * one of the two sees the other. Publishers count on a new binding only after that, with a second write. Event loop only;
 * stages complete there.
 */
record QueueBindings(Queues queues) {

    CompletionStage<Void> bind(Topology topology, String name, Binding asked) {
        Binding binding = queues.access.limited(asked);
        BindingGraph.filtersOf(topology.waysTo(List.of(binding))).forEach(queues.access::bind);
        return queues.require(name)
                .thenCompose(found -> change(name, found, ways -> with(binding, ways)))
                .thenAccept(exists -> {
                    if (!exists) {
                        throw Queues.notFound(name);
                    }
                });
    }

    /** An MQTT filter does not replace the key with the same words, which matches more topics. */
    private List<Binding> with(Binding added, List<Binding> ways) {
        boolean isPresent = ways.stream().anyMatch(added::isSameAs);
        if (isPresent && added.condition() instanceof Binding.Topics) {
            return ways;
        }
        boolean isFirstWrite = !isPresent && added.mattersToPublishers();
        return Stream.concat(
                        without(added, ways).stream(),
                        Stream.of(added.widenedBy(ways).changing(isFirstWrite)))
                .toList();
    }

    private static List<Binding> without(Binding removed, List<Binding> ways) {
        return ways.stream().filter(each -> !each.isSameAs(removed)).toList();
    }

    /** Returns whether there was such a binding. */
    CompletionStage<Boolean> unbind(String name, Binding binding) {
        queues.access.read(binding.filter());
        queues.access.use(name, QueueAction.DELETE);
        return queues.find(name).thenCompose(found -> {
            if (found.isEmpty() || found.get().definition().ways().stream().noneMatch(binding::isSameAs)) {
                return CompletableFuture.completedStage(false);
            }
            return change(name, found.get(), ways -> without(binding, ways));
        });
    }

    /** Lets a queue follow the latest topology. Checks no rights. */
    CompletionStage<?> update(String name) {
        return queues.member(name)
                .ask(new QueueRequest.Inspect())
                .thenCompose(answer -> change(name, answer.status(), ways -> ways));
    }

    /**
     * Repeats an edit until it changes nothing. Returns whether the queue exists. The topology is read after the queue, so
     * it is at least as new.
     */
    private CompletionStage<Boolean> change(String name, @Nullable Status seen, UnaryOperator<List<Binding>> edit) {
        return change(name, seen, edit, false);
    }

    private CompletionStage<Boolean> change(
            String name, @Nullable Status seen, UnaryOperator<List<Binding>> edit, boolean isCheck) {
        if (seen == null) {
            return CompletableFuture.completedStage(false);
        }
        List<Binding> ways = seen.definition().ways();
        return queues.latestTopology().thenCompose(topology -> {
            QueueRequest.Rebind request = QueueRequest.Rebind.of(ways, topology.waysTo(edit.apply(ways)));
            if (request.isEmpty() && isCheck) {
                return CompletableFuture.completedStage(true);
            }
            // An empty request waits for an equal one of another client, which the gateways may not know yet.
            return queues.member(name).ask(request).thenCompose(answer -> {
                if (answer.result() == Result.OVER_LIMIT) {
                    throw ReplyCode.PRECONDITION_FAILED.because("too many bindings of queue '" + name
                            + "' (expected: wildcards, or a higher maxSubscriptionsPerClient)");
                }
                return change(name, answer.status(), edit, answer.result() != Result.CHANGED);
            });
        });
    }
}
