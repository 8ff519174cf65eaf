// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.channel;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.amqp.codec.ReplyCode;
import org.apache.rocketmq.mqtt.amqp.topology.Exchanges;
import org.apache.rocketmq.mqtt.amqp.topology.Topology;
import org.apache.rocketmq.mqtt.common.internal.Binding;
import org.apache.rocketmq.mqtt.common.internal.BindingGraph;
import org.apache.rocketmq.mqtt.common.internal.NamedQueues.Status;
import org.apache.rocketmq.mqtt.common.port.Authorizer.QueueAction;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.group.QueueAnswer.Result;
import org.apache.rocketmq.mqtt.cs.group.QueueRequest;
import org.jspecify.annotations.Nullable;

/**
 * Changes the bindings of queues for one connection. A queue also stores the links of the exchanges before it. A change of
 * the queue reads the topology after its write, and a change of the topology reads the queues after its own, so at least
 * one of the two sees the other. Event loop only; stages complete there.
 */
record QueueBindings(Queues queues, Exchanges exchanges) {

    CompletionStage<Void> bind(Topology topology, String name, Binding asked) {
        if (!exchanges.hasConditions() && (!asked.isExact() || topology.isListed(asked.source()))) {
            throw ReplyCode.PRECONDITION_FAILED.because("this kind of binding is " + Feature.NOT_YET);
        }
        Binding binding = exchanges.hasConditions() ? queues.access.limited(asked) : Binding.of(asked.filter());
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
    private static List<Binding> with(Binding added, List<Binding> ways) {
        return added.condition() instanceof Binding.Topics && ways.stream().anyMatch(added::isSameAs)
                ? ways
                : Stream.concat(without(added, ways).stream(), Stream.of(added.widenedBy(ways)))
                        .toList();
    }

    private static List<Binding> without(Binding removed, List<Binding> ways) {
        return ways.stream().filter(each -> !each.isSameAs(removed)).toList();
    }

    /** Returns whether there was such a binding. */
    CompletionStage<Boolean> unbind(Topology topology, String name, Binding binding) {
        queues.access.read(binding.filter());
        queues.access.use(name, QueueAction.DELETE);
        return queues.find(name).thenCompose(found -> {
            if (found.isEmpty() || found.get().definition().ways().stream().noneMatch(binding::isSameAs)) {
                return CompletableFuture.completedStage(false);
            } else if (topology.require(binding.source()).alternate() == null) {
                return change(name, found.get(), ways -> without(binding, ways));
            }
            // Publishers choose the alternate exchange before the queue stops, so that no message misses both.
            return change(
                            name,
                            found.get(),
                            ways -> ways.stream()
                                    .map(each -> each.isSameAs(binding) ? each.ending() : each)
                                    .toList())
                    .thenCompose(exists -> change(name, ways -> without(binding, ways)));
        });
    }

    /** Lets a queue follow the latest topology. Checks no rights. */
    CompletionStage<?> update(String name) {
        return change(name, ways -> ways);
    }

    private CompletionStage<Boolean> change(String name, UnaryOperator<List<Binding>> edit) {
        return queues.member(name)
                .ask(new QueueRequest.Inspect())
                .thenCompose(answer -> change(name, answer.status(), edit));
    }

    /** Returns whether the queue exists. The topology is read after the queue, so it is at least as new. */
    private CompletionStage<Boolean> change(String name, @Nullable Status seen, UnaryOperator<List<Binding>> edit) {
        return change(name, seen, edit, false);
    }

    private CompletionStage<Boolean> change(
            String name, @Nullable Status seen, UnaryOperator<List<Binding>> edit, boolean isCheck) {
        if (seen == null) {
            return CompletableFuture.completedStage(false);
        }
        List<Binding> ways = seen.definition().ways();
        return queues.onLoop(exchanges.latest()).thenCompose(topology -> {
            QueueRequest.Rebind request = QueueRequest.Rebind.of(ways, topology.waysTo(edit.apply(ways)));
            boolean hasConditions =
                    exchanges.hasConditions() || !seen.definition().periods().isEmpty();
            if (request.isEmpty() && (isCheck || !hasConditions)) {
                return CompletableFuture.completedStage(true);
            }
            // An empty request waits for an equal one of another client, which the gateways may not know yet.
            return queues.member(name)
                    .ask(hasConditions ? request : firstStepOf(request))
                    .thenCompose(answer -> {
                        if (answer.result() == Result.OVER_LIMIT) {
                            throw ReplyCode.PRECONDITION_FAILED.because("too many bindings of queue '" + name
                                    + "' (expected: wildcards, or a higher maxSubscriptionsPerClient)");
                        }
                        return answer.result() == Result.CHANGED || !hasConditions
                                ? change(name, answer.status(), edit, isCheck)
                                : change(name, answer.status(), same -> same, true);
                    });
        });
    }

    /** Earlier releases know only filters, and change one at a time. */
    private static QueueRequest firstStepOf(QueueRequest.Rebind request) {
        if (request.added().isEmpty()) {
            return new QueueRequest.Unbind(request.removed().get(0).filter());
        }
        Binding added = request.added().get(0);
        if (!added.equals(Binding.of(added.filter()))) {
            throw new GatewayException(GatewayException.Category.RETRY, "links of exchanges are " + Feature.NOT_YET);
        }
        return new QueueRequest.Bind(added.filter());
    }
}
