// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.channel;

import com.rabbitmq.client.LongString;
import com.rabbitmq.client.impl.AMQImpl;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.amqp.codec.ReplyCode;
import org.apache.rocketmq.mqtt.amqp.topology.Exchange;
import org.apache.rocketmq.mqtt.amqp.topology.Topology;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.queue.Binding;
import org.apache.rocketmq.mqtt.common.port.Authorizer.QueueAction;

/** Answers the methods of the class {@code exchange}. */
record ExchangeFlow(Queues queues, ChannelOutput output) {
    private static final String ALTERNATE = "alternate-exchange";
    private static final int MAX_NAME_BYTES = 255;

    private static void refuseReserved(String name) {
        if (Names.isReserved(name)) {
            throw ReplyCode.ACCESS_REFUSED.because("exchange name '" + name + "' contains reserved prefix 'amq.*'");
        }
    }

    CompletionStage<?> declare(AMQImpl.Exchange.Declare method) {
        String name = Names.ofExchange(method.getExchange());
        CompletionStage<?> declared = method.getPassive()
                ? queues.topology.withDeclared(name).thenApply(topology -> topology.require(name))
                : declare(name, wantedBy(method));
        return declared.thenRun(() -> output.answer(method.getNowait(), new AMQImpl.Exchange.DeclareOk()));
    }

    private static Exchange wantedBy(AMQImpl.Exchange.Declare method) {
        Map<String, Object> arguments = Objects.requireNonNullElse(method.getArguments(), Map.of());
        Exchange.Type type = typeOf(method.getType());
        BindingArguments.refuseExtensions(arguments.keySet());
        Object alternate = arguments.get(ALTERNATE);
        if (alternate != null && !(alternate instanceof LongString text && text.length() <= MAX_NAME_BYTES)) {
            throw ReplyCode.PRECONDITION_FAILED.because(
                    "invalid " + ALTERNATE + " (expected: the name of an exchange)");
        }
        return new Exchange(
                type,
                method.getDurable(),
                method.getAutoDelete(),
                method.getInternal(),
                alternate == null ? null : Names.of(alternate.toString()));
    }

    private static Exchange.Type typeOf(String name) {
        String expected = name.equals("x-delayed-message")
                ? "amq.topic with the key $delayed/SECONDS/TOPIC"
                : "direct, topic, fanout or headers";
        return Stream.of(Exchange.Type.values())
                .filter(type -> type.toString().equals(name))
                .findFirst()
                .orElseThrow(() -> ReplyCode.PRECONDITION_FAILED.because(
                        "unknown exchange type '" + name + "' (expected: " + expected + ")"));
    }

    private CompletionStage<Void> declare(String name, Exchange wanted) {
        return queues.latestTopology()
                .thenCompose(seen -> exists(seen, name, wanted) && !seen.isPending()
                        ? CompletableFuture.completedStage(null)
                        : queues.topology.change(topology -> exists(topology, name, wanted)
                                ? CompletableFuture.completedStage(Map.of())
                                : create(topology, name, wanted)));
    }

    /** @throws AmqpException if the exchange was declared differently */
    private static boolean exists(Topology topology, String name, Exchange wanted) {
        Exchange present = topology.find(name);
        if (present != null && !present.equals(wanted)) {
            throw ReplyCode.PRECONDITION_FAILED.because(
                    "inequivalent arg for exchange '" + name + "': " + wanted + " (expected: " + present + ")");
        }
        return present != null;
    }

    private CompletionStage<Map<String, Long>> create(Topology topology, String name, Exchange wanted) {
        refuseReserved(name);
        queues.access.declareExchange(name);
        Map<String, Long> change = topology.declare(name, wanted);
        if (wanted.alternate() != null) {
            queues.access.link(new Binding(name, wanted.alternate(), new Binding.Unrouted()));
        }
        return queues.reserve(QuotaKind.EXCHANGES, queues.exchanges.bookmarkOf(name))
                .thenApply(reserved -> change);
    }

    CompletionStage<?> delete(AMQImpl.Exchange.Delete method) {
        String name = Names.ofExchange(method.getExchange());
        refuseReserved(name);
        queues.access.readExchange(name);
        return queues.topology
                .delete(name, topology -> method.getIfUnused() ? requireUnused(topology, name) : mayEndWith(name))
                .thenRun(() -> output.answer(method.getNowait(), new AMQImpl.Exchange.DeleteOk()));
    }

    private CompletionStage<Boolean> requireUnused(Topology topology, String name) {
        return queues.topology.isUsed(topology, name).thenCompose(isUsed -> {
            if (isUsed) {
                throw ReplyCode.PRECONDITION_FAILED.because("exchange '" + name + "' in use");
            }
            return mayEndWith(name);
        });
    }

    private CompletionStage<Boolean> mayEndWith(String exchange) {
        return checkQueues(binding -> Topology.endsWith(exchange, binding)).thenApply(checked -> true);
    }

    /** The removal of a binding counts as a deletion for each queue behind it. */
    private CompletionStage<Void> checkQueues(Predicate<Binding> isRemoved) {
        return queues.topology
                .queuesWith(ways -> ways.stream().anyMatch(isRemoved))
                .thenAccept(names -> names.forEach(each -> queues.access.use(each, QueueAction.DELETE)));
    }

    CompletionStage<?> bind(AMQImpl.Exchange.Bind method) {
        String source = Names.ofExchange(method.getSource());
        String destination = Names.ofExchange(method.getDestination());
        return queues.topology
                .change(topology -> {
                    topology.require(destination);
                    Binding link = queues.access.limited(BindingArguments.bindingOf(
                            topology, source, destination, method.getRoutingKey(), method.getArguments()));
                    Map<String, Long> change = topology.link(link.widenedBy(topology.links()));
                    queues.access.link(link);
                    return change.isEmpty()
                            ? CompletableFuture.completedStage(change)
                            : requireRoomBehind(destination).thenApply(checked -> change);
                })
                // The gateway that has stored the same link may have failed before it told the others.
                .thenCompose(stored -> queues.onLoop(queues.exchanges.announce()))
                .thenRun(() -> output.answer(method.getNowait(), new AMQImpl.Exchange.BindOk()));
    }

    /** A queue keeps former links as long as it has messages from their time. It cannot refuse a link that is stored. */
    private CompletionStage<Void> requireRoomBehind(String exchange) {
        return queues.findAll(queue -> queue.isFull()
                        && queue.ways().stream().anyMatch(way -> way.source().equals(exchange)))
                .thenAccept(full -> {
                    if (!full.isEmpty()) {
                        throw ReplyCode.PRECONDITION_FAILED.because("a queue behind '" + exchange
                                + "' keeps too many bindings (expected: fewer bindings, or a smaller backlog)");
                    }
                });
    }

    /** As in RabbitMQ, it is no error if the binding or its exchanges do not exist. */
    CompletionStage<?> unbind(AMQImpl.Exchange.Unbind method) {
        String source = Names.ofExchange(method.getSource());
        String destination = Names.ofExchange(method.getDestination());
        List<Binding> removed = new ArrayList<>();
        return queues.topology
                .change(topology -> {
                    removed.clear();
                    if (topology.find(source) == null) {
                        return CompletableFuture.completedStage(Map.of());
                    }
                    Binding link = BindingArguments.bindingOf(
                            topology, source, destination, method.getRoutingKey(), method.getArguments());
                    queues.access.link(link);
                    topology.links().stream().filter(link::isSameAs).forEach(removed::add);
                    return checkQueues(link::isSameAs).thenApply(checked -> topology.remove(link::isSameAs));
                })
                .thenCompose(done -> queues.topology.deleteUnusedSources(removed))
                .thenRun(() -> output.answer(method.getNowait(), new AMQImpl.Exchange.UnbindOk()));
    }
}
