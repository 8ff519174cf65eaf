// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.channel;

import com.rabbitmq.client.impl.AMQImpl.Queue;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.amqp.codec.ReplyCode;
import org.apache.rocketmq.mqtt.common.internal.queue.Binding;
import org.apache.rocketmq.mqtt.common.internal.queue.NamedQueues;
import org.apache.rocketmq.mqtt.common.port.Authorizer.QueueAction;
import org.apache.rocketmq.mqtt.cs.group.request.QueueRequest;

/** Answers the methods of the class {@code queue}, and remembers the queue that the channel declared last. */
final class QueueFlow {
    /** RabbitMQ's name for a reply queue that needs no declaration. */
    static final String DIRECT_REPLIES = "amq.rabbitmq.reply-to";

    /** The dot makes the random part a topic level, so that one access rule covers all of these queues. */
    static final String GENERATED = "amq.gen.";

    private final ConnectionContext connection;
    private final Queues queues;
    private final ChannelOutput output;
    private String lastDeclared = "";

    QueueFlow(ConnectionContext connection, ChannelOutput output) {
        this.connection = connection;
        this.queues = connection.queues();
        this.output = output;
    }

    /** The empty name stands for the queue that was declared last. */
    String resolve(String sent) {
        String name = Names.of(sent);
        if (name.isEmpty() && lastDeclared.isEmpty()) {
            throw ReplyCode.NOT_FOUND.because("no previously declared queue");
        }
        return name.isEmpty() ? lastDeclared : name;
    }

    static int waitingIn(NamedQueues.Status status) {
        return (int) Math.min(status.waiting(), Integer.MAX_VALUE);
    }

    CompletionStage<?> declare(Queue.Declare method) {
        if (method.getQueue().equals(DIRECT_REPLIES)) { // clients find out in this way whether they can use it
            output.answer(method.getNowait(), new Queue.DeclareOk(DIRECT_REPLIES, 0, 1));
            return CompletableFuture.completedStage(null);
        }
        boolean isGenerated = Names.of(method.getQueue()).isEmpty() && !method.getPassive();
        String name = isGenerated ? queues.generatedName(GENERATED) : resolve(method.getQueue());
        CompletionStage<NamedQueues.Status> declared = method.getPassive()
                ? queues.require(name).thenCompose(found -> queues.ask(name, new QueueRequest.Count()))
                : queues.declare(
                        name,
                        Arguments.settingsOf(method, connection.session().id()),
                        isGenerated || !Names.isReserved(name));
        return declared.thenAccept(status -> {
            lastDeclared = name;
            output.answer(method.getNowait(), new Queue.DeclareOk(name, waitingIn(status), status.consumers()));
        });
    }

    CompletionStage<?> bind(Queue.Bind method) {
        String name = resolve(method.getQueue());
        String key = keyOf(method.getQueue(), method.getRoutingKey());
        String source = Names.ofExchange(method.getExchange());

        return queues.topology
                .beforeBindingTo(source)
                .thenCompose(topology -> queues.bindings.bind(
                        topology, name, BindingArguments.bindingOf(topology, source, null, key, method.getArguments())))
                .thenRun(() -> output.answer(method.getNowait(), new Queue.BindOk()));
    }

    CompletionStage<?> unbind(Queue.Unbind method) {
        String name = resolve(method.getQueue());
        String key = keyOf(method.getQueue(), method.getRoutingKey());
        String source = Names.ofExchange(method.getExchange());
        return queues.latestTopology()
                .thenCompose(topology -> {
                    if (topology.find(source) == null) {
                        return CompletableFuture.completedStage(null);
                    }
                    Binding binding = BindingArguments.bindingOf(topology, source, null, key, method.getArguments());
                    return queues.bindings
                            .unbind(name, binding)
                            .thenCompose(wasBound ->
                                    queues.topology.deleteUnusedSources(wasBound ? List.of(binding) : List.of()));
                })
                .thenRun(() -> output.send(new Queue.UnbindOk()));
    }

    private String keyOf(String queue, String key) {
        return queue.isEmpty() && key.isEmpty() ? lastDeclared : key;
    }

    CompletionStage<?> purge(Queue.Purge method) {
        String name = resolve(method.getQueue());
        return queues.requireReadable(name, QueueAction.PURGE)
                .thenCompose(found -> queues.ask(name, new QueueRequest.Purge()))
                .thenAccept(before -> output.answer(method.getNowait(), new Queue.PurgeOk(waitingIn(before))));
    }

    /** As in RabbitMQ, it is no error if the queue does not exist. */
    CompletionStage<?> delete(Queue.Delete method) {
        String name = resolve(method.getQueue());
        return queues.find(name)
                .thenCompose(found -> {
                    found.ifPresent(queues.access::readAll);
                    queues.access.use(name, QueueAction.DELETE);
                    return queues.delete(
                            name, new QueueRequest.Delete(method.getIfUnused(), method.getIfEmpty(), null));
                })
                .thenAccept(answer -> {
                    switch (answer.result()) {
                        case IN_USE -> throw ReplyCode.PRECONDITION_FAILED.because("queue '" + name + "' in use");
                        case NOT_EMPTY -> throw ReplyCode.PRECONDITION_FAILED.because("queue '" + name + "' not empty");
                        default ->
                            output.answer(
                                    method.getNowait(),
                                    new Queue.DeleteOk(answer.status() == null ? 0 : waitingIn(answer.status())));
                    }
                });
    }
}
