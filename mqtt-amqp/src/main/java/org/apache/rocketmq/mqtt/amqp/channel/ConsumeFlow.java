// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.channel;

import com.rabbitmq.client.impl.AMQImpl.Basic;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.amqp.codec.AmqpException;
import org.apache.rocketmq.mqtt.amqp.codec.ReplyCode;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.queue.NamedQueues;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueSettings;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Authorizer.QueueAction;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.SessionOwner;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMessage;
import org.apache.rocketmq.mqtt.cs.group.request.QueueAnswer;
import org.apache.rocketmq.mqtt.cs.group.request.QueueRequest;
import org.apache.rocketmq.mqtt.cs.queue.QueueMember;
import org.jspecify.annotations.Nullable;

/** Owns the consumers of one channel, and lets them send while the client has room. Event loop only. */
final class ConsumeFlow {
    private static final String UNREADABLE = "the access rules keep its topic from an AMQP consumer";

    private final ConnectionContext connection;
    private final Queues queues;
    private final ChannelOutput output;
    private final Deliveries deliveries;
    private final Consumer<Throwable> onFailure;

    /** By tag. The one that has waited longest for the channel's limit is the first. */
    private final Map<String, QueueConsumer> consumers = new LinkedHashMap<>();

    private @Nullable QueueConsumer ofReplies;

    private Prefetch prefetch = Prefetch.NONE;

    private boolean isStopped;

    ConsumeFlow(
            ConnectionContext connection, ChannelOutput output, Deliveries deliveries, Consumer<Throwable> onFailure) {
        this.connection = connection;
        this.queues = connection.queues();
        this.output = output;
        this.deliveries = deliveries;
        this.onFailure = onFailure;
    }

    /** As in RabbitMQ, {@code global} means the channel; otherwise the count is for each later consumer. */
    CompletionStage<?> qos(Basic.Qos method) {
        if (method.getPrefetchSize() != 0) {
            throw ReplyCode.NOT_IMPLEMENTED.because("prefetch_size (expected: 0, and a prefetch count)");
        }
        int count = method.getPrefetchCount();
        prefetch = method.getGlobal() ? prefetch.forChannel(count) : prefetch.forConsumer(count);
        return Stages.all(List.copyOf(consumers.values()).stream()
                        .map(this::adjustWindow)
                        .toList())
                .thenRun(() -> {
                    output.send(new Basic.QosOk());
                    sendWaiting();
                });
    }

    /** Messages that are on their way return to the queue during the request, so that later ones do not overtake them. */
    private CompletionStage<Void> adjustWindow(QueueConsumer consumer) {
        if (!consumer.limitChannel(prefetch.ofChannel())) {
            return CompletableFuture.completedStage(null);
        }
        QueueMember requests = queues.member(consumer.queue); // keeps the queue's session meanwhile
        consumer.stop();
        consumer.giveBackWaiting();
        return requests.ask(new QueueRequest.Inspect()).thenRun(() -> {
            if (!isStopped && !consumer.isDismissed) {
                consumer.rejoin();
            }
        });
    }

    CompletionStage<?> consume(Basic.Consume method, String queue) {
        Arguments.check(method);
        if (method.getNoLocal()) {
            throw ReplyCode.NOT_IMPLEMENTED.because("no_local=true (expected: false; RabbitMQ ignores this flag)");
        } else if (consumers.containsKey(method.getConsumerTag())) {
            throw ReplyCode.NOT_ALLOWED.because("attempt to reuse consumer tag '" + method.getConsumerTag() + "'");
        } else if (queue.equals(QueueFlow.DIRECT_REPLIES)) {
            return consumeReplies(method);
        }
        return declareImplicitly(queue)
                .thenCompose(done -> queues.requireReadable(queue, QueueAction.CONSUME))
                .thenCompose(found -> start(method, queue, found));
    }

    private CompletionStage<?> declareImplicitly(String queue) {
        List<TopicFilter> bindings =
                AmqpException.checked(() -> connection.host().implicitBindings(queue));
        if (bindings.isEmpty()) {
            return CompletableFuture.completedStage(null);
        }
        bindings.forEach(queues.access::bind);
        return queues.declare(queue, new QueueSettings(true, false, "", 0, 0), true)
                .thenCompose(declared -> declared.definition().bindings().size() > 1 // its user has chosen others
                        ? CompletableFuture.completedStage(null)
                        : Stages.all(bindings.stream()
                                .map(filter -> queues.bind(queue, filter))
                                .toList()));
    }

    /** The channel gets a temporary queue. Its name replaces the reply address in requests. */
    private CompletionStage<?> consumeReplies(Basic.Consume method) {
        if (ofReplies != null || !method.getNoAck()) {
            throw ReplyCode.PRECONDITION_FAILED.because(
                    ofReplies == null ? "reply consumer cannot acknowledge" : "reply consumer already set");
        }
        String queue = queues.generatedName(QueueFlow.GENERATED);
        return queues.declare(
                        queue,
                        new QueueSettings(false, true, connection.session().id().value(), 0, 0),
                        true)
                .thenCompose(declared -> start(method, queue, declared))
                .thenAccept(started -> ofReplies = started);
    }

    @Nullable
    String replyQueue() {
        return ofReplies == null ? null : ofReplies.queue;
    }

    private CompletionStage<QueueConsumer> start(Basic.Consume method, String queue, NamedQueues.Status status) {
        queues.countConsumer();

        QueueConsumer consumer = new QueueConsumer(
                method, queue, status.definition().settings(), prefetch, connection.session(), this::changed);
        consumers.put(consumer.tag, consumer);
        return consumer.member().ask(new QueueRequest.Inspect()).thenApply(answer -> {
            NamedQueues.Status joined = Queues.statusIn(answer, queue);
            queues.access.readAll(joined);
            queues.access.use(queue, QueueAction.CONSUME);
            consumer.allowed = joined.definition().filters();
            if (answer.result() == QueueAnswer.Result.IN_USE) {
                throw ReplyCode.ACCESS_REFUSED.because("queue '" + queue + "' in exclusive use");
            }
            output.answer(method.getNowait(), new Basic.ConsumeOk(consumer.tag));
            consumer.isStarted = true;
            changed(consumer);
            return consumer;
        });
    }

    private void changed(QueueConsumer consumer) {
        if (!consumer.isDismissed) {
            boolean isSent = true;
            while (isSent) {
                isSent = sendOne(consumer);
            }
        } else if (consumer.isStarted && remove(consumer) && connection.takesCancels()) {
            output.send(new Basic.Cancel(consumer.tag, true));
        }
    }

    /** The client may have room again. */
    void sendWaiting() {
        for (boolean isSent = true; isSent; ) {
            QueueConsumer last = null;
            for (QueueConsumer consumer : consumers.values()) {
                last = sendOne(consumer) ? consumer : last;
            }
            isSent = last != null;
            if (last != null) {
                consumers.remove(last.tag);
                consumers.put(last.tag, last);
            }
        }
    }

    private boolean sendOne(QueueConsumer consumer) {
        boolean isFull = consumer.acknowledges && prefetch.isChannelFull(deliveries.ofConsumers());
        GroupMessage next = isStopped || isFull || !output.isWritable() ? null : consumer.next();
        if (next == null) {
            return false;
        } else if (!queues.access.mayReceive(next.head().topic(), consumer.allowed)) {
            checkBindings(consumer, status -> {
                if (!queues.access.receive(next.head().topic(), status) && consumer.takeBack(next)) {
                    consumer.member().bury(next, UNREADABLE);
                }
            });
            return false;
        }
        Message whole = next.content().get();
        if (whole == null && !next.content().isGone()) {
            reread(consumer, next);
            return false;
        }
        consumer.removeNext();
        deliveries.deliver(consumer, next, whole);
        return true;
    }

    private void reread(QueueConsumer consumer, GroupMessage evicted) {
        SessionOwner owner = connection.session().owner();
        consumer.isDelayed = true;
        evicted.content().read(owner.executor(), () -> consumers.containsValue(consumer), () -> {
            consumer.isDelayed = false;
            PortCall.run(() -> changed(consumer), owner);
        });
    }

    /** @throws AmqpException if the rules no longer allow a consumer. One that is starting has its check ahead */
    void rulesChanged() {
        for (QueueConsumer consumer : List.copyOf(consumers.values())) {
            if (consumer.isStarted) {
                queues.access.use(consumer.queue, QueueAction.CONSUME);
                if (!queues.access.mayReadAll(consumer.allowed)) { // the queue may have lost that binding
                    consumer.allowed = List.of();
                    checkBindings(consumer, queues.access::readAll);
                }
            }
        }
    }

    /** Another user may have bound the queue to topics that this one may not read. */
    private void checkBindings(QueueConsumer consumer, Consumer<NamedQueues.Status> check) {
        consumer.isDelayed = true;
        PortCall.call(
                connection.session().owner(),
                () -> queues.ask(consumer.queue, new QueueRequest.Inspect()).thenAccept(status -> {
                    check.accept(status);
                    consumer.allowed = status.definition().filters();
                }),
                done -> {
                    consumer.isDelayed = false;
                    changed(consumer);
                },
                fault -> {
                    if (consumers.containsValue(consumer) && !isStopped) {
                        onFailure.accept(fault);
                    }
                });
    }

    CompletionStage<?> get(Basic.Get method, String queue) {
        return queues.requireReadable(queue, QueueAction.CONSUME)
                .thenCompose(found -> get(method, queue, queues.member(queue)));
    }

    private CompletionStage<Void> get(Basic.Get method, String queue, QueueMember member) {
        return member.get().thenCompose(got -> {
            NamedQueues.Status status = Queues.statusIn(got.answer(), queue);
            if (got.answer().result() == QueueAnswer.Result.OVER_LIMIT) {
                throw ReplyCode.PRECONDITION_FAILED.because(
                        "too many unacknowledged messages of queue '" + queue + "' (expected: acknowledge some first)");
            } else if (got.message() == null) {
                output.send(new Basic.GetEmpty(""));
                return CompletableFuture.completedStage(null);
            }
            GroupMessage message = got.message();
            if (!isAllowed(message, member, status)) {
                member.bury(message, UNREADABLE);
                return get(method, queue, member);
            }
            return message.content()
                    .find(connection.session().owner().executor())
                    .whenComplete((found, fault) -> {
                        if (fault != null) {
                            member.giveBack(message);
                        }
                    })
                    .thenCompose(found -> answer(method, member, message, found, status)
                            ? CompletableFuture.completedStage(null)
                            : get(method, queue, member));
        });
    }

    /** Returns false if the client needs another message. */
    private boolean answer(
            Basic.Get method,
            QueueMember member,
            GroupMessage message,
            Optional<Message> found,
            NamedQueues.Status status) {
        if (output.isMuted()) {
            member.giveBack(message);
            return true;
        }
        if (found.isEmpty()) {
            connection.services().meters().expired.increment();
            member.acknowledge(message);
            return false;
        }
        return deliveries.answerGet(member, message, found.get(), !method.getNoAck(), QueueFlow.waitingIn(status));
    }

    private boolean isAllowed(GroupMessage message, QueueMember member, NamedQueues.Status queue) {
        try {
            return queues.access.receive(message.head().topic(), queue);
        } catch (AmqpException e) {
            member.giveBack(message);
            throw e;
        }
    }

    CompletionStage<?> cancel(Basic.Cancel method) {
        QueueConsumer consumer = consumers.get(method.getConsumerTag());
        CompletionStage<?> ended = consumer == null ? CompletableFuture.completedStage(null) : end(consumer);
        return ended.thenRun(() -> output.answer(method.getNowait(), new Basic.CancelOk(method.getConsumerTag())));
    }

    private CompletionStage<?> end(QueueConsumer consumer) {
        return remove(consumer) && consumer.isStarted && consumer.settings.isAutoDelete()
                ? queues.delete(consumer.queue, new QueueRequest.Delete(true, false, consumer.settings))
                : CompletableFuture.completedStage(null);
    }

    private boolean remove(QueueConsumer consumer) {
        if (!consumers.remove(consumer.tag, consumer)) {
            return false;
        }
        ofReplies = ofReplies == consumer ? null : ofReplies;
        queues.consumerEnded();
        consumer.stop();
        consumer.giveBackWaiting();
        return true;
    }

    /** Sends no further messages. The client can still answer those that it has. */
    void stop() {
        isStopped = true;
        consumers.values().forEach(QueueConsumer::stop);
    }

    /** Returns all messages to their queues, the oldest first. */
    CompletionStage<Void> close() {
        stop();
        deliveries.requeueAll();
        return Stages.all(
                List.copyOf(consumers.values()).stream().map(this::end).toList());
    }
}
