// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.channel;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.impl.AMQImpl;
import com.rabbitmq.client.impl.AMQImpl.Basic;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.amqp.codec.AmqpException;
import org.apache.rocketmq.mqtt.amqp.codec.Command;
import org.apache.rocketmq.mqtt.amqp.codec.ReplyCode;
import org.apache.rocketmq.mqtt.amqp.mapping.AmqpMessage;
import org.apache.rocketmq.mqtt.amqp.topology.Exchanges;
import org.apache.rocketmq.mqtt.amqp.topology.Routed;
import org.apache.rocketmq.mqtt.amqp.topology.Topology;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.topic.TenantMessages;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.session.ServiceSession;
import org.jspecify.annotations.Nullable;

/** Stores the messages that one channel publishes, and confirms each when RocketMQ has it. Event loop only. */
final class PublishFlow {
    private final ConnectionContext connection;
    private final ServiceSession session;
    private final ChannelOutput output;
    private final Runnable onIdle;
    private final Consumer<AmqpException> onError;
    private boolean confirms;
    private boolean isTransactional;
    private long lastNumber;
    private int storing;

    /** @param onIdle called when the store has finished all messages */
    PublishFlow(ConnectionContext connection, ChannelOutput output, Runnable onIdle, Consumer<AmqpException> onError) {
        this.connection = connection;
        this.session = connection.session();
        this.output = output;
        this.onIdle = onIdle;
        this.onError = onError;
    }

    void selectConfirms(AMQImpl.Confirm.Select method) {
        confirms = true;
        output.answer(method.getNowait(), new AMQImpl.Confirm.SelectOk());
    }

    /** A commit tells the client that its messages are stored, as a confirm does. */
    void selectTransactions() {
        isTransactional = true;
    }

    boolean confirms() {
        return confirms;
    }

    boolean isStoring() {
        return storing > 0;
    }

    /**
     * @param replyQueue of the channel's consumer of direct replies; null if it has none
     * @return null unless later methods must wait for the exchange to be found
     */
    @Nullable
    CompletionStage<?> publish(Basic.Publish method, Command.@Nullable Content content, @Nullable String replyQueue) {
        return accept(method, content, replyQueue, publication -> store(publication, method.getMandatory()));
    }

    /** Refuses what {@link #publish} refuses, but stores nothing. */
    @Nullable
    CompletionStage<?> check(Basic.Publish method, Command.@Nullable Content content, @Nullable String replyQueue) {
        return accept(method, content, replyQueue, publication -> {});
    }

    private @Nullable CompletionStage<?> accept(
            Basic.Publish method,
            Command.@Nullable Content content,
            @Nullable String replyQueue,
            Consumer<Publication> next) {
        if (content == null) {
            throw ReplyCode.PRECONDITION_FAILED.because("message is too large (expected: at most maxPacketSizeInByte="
                    + session.settings().maxPacketSize() + ")");
        } else if (method.getImmediate()) {
            throw ReplyCode.NOT_IMPLEMENTED.because("immediate=true (expected: the expiration 0)");
        }
        AmqpMessage message = new AmqpMessage(
                Names.requireLocal(method.getExchange()),
                method.getRoutingKey(),
                withReplyQueue(withCheckedUser(content.properties()), replyQueue),
                content.body().bytes());

        Exchanges exchanges = connection.queues().exchanges;
        long now = session.host().millis();
        Routed known = AmqpException.checked(() -> connection.host().hasExchanges()
                ? exchanges.routeNow(message, session.id(), now, method.getMandatory())
                : new Routed(
                        null,
                        List.of(TenantMessages.into(
                                connection.queues().tenant, connection.host().toMessage(message, session.id(), now))),
                        true,
                        List.of()));
        if (known != null) {
            handle(message, known, next);
            return null;
        }
        return connection
                .queues()
                .onLoop(exchanges.route(message, session.id(), now, method.getMandatory()))
                .handle((routed, fault) -> {
                    if (fault != null) {
                        throw Stages.causeOf(fault) instanceof IllegalArgumentException invalid
                                ? ReplyCode.PRECONDITION_FAILED.because(String.valueOf(invalid.getMessage()))
                                : new CompletionException(Stages.causeOf(fault));
                    }
                    handle(message, routed, next);
                    return routed;
                });
    }

    private void handle(AmqpMessage sent, Routed routed, Consumer<Publication> next) {
        Publication publication = new Publication(sent, routed);
        try {
            checkAccess(sent, routed);
            next.accept(publication);
        } finally {
            publication.handled();
        }
    }

    /** The rules also apply in each exchange to which a message is passed on. */
    private void checkAccess(AmqpMessage sent, Routed routed) {
        if (routed.messages().isEmpty()) {
            throw Topology.notFound(sent.exchange());
        } else if (routed.exchange() != null && routed.exchange().isInternal()) {
            throw ReplyCode.ACCESS_REFUSED.because("cannot publish to internal exchange '" + sent.exchange() + "'");
        } else if (!isDeniedReply(routed)) {
            Access access = connection.queues().access;
            routed.messages().forEach(access::publish);
            routed.passedTo()
                    .forEach(topic ->
                            access.publish(topic, routed.messages().get(0).qos()));
        }
    }

    private static boolean isDeniedReply(Routed routed) {
        return Tenant.local(routed.messages().get(0).topic()).equals(DeniedReplies.TOPIC);
    }

    /** Consumers trust {@code user-id}, so that of an anonymous client is removed. */
    private AMQP.BasicProperties withCheckedUser(AMQP.BasicProperties properties) {
        String user = Tenant.local(session.client().person().user());
        if (properties.getUserId() == null || properties.getUserId().equals(user)) {
            return properties;
        } else if (user.isEmpty()) {
            return properties.builder().userId(null).build();
        }
        throw ReplyCode.PRECONDITION_FAILED.because(
                "user_id property set to '" + properties.getUserId() + "' but authenticated user was '" + user + "'");
    }

    private static AMQP.BasicProperties withReplyQueue(AMQP.BasicProperties properties, @Nullable String replyQueue) {
        if (!QueueFlow.DIRECT_REPLIES.equals(properties.getReplyTo())) {
            return properties;
        } else if (replyQueue == null) {
            throw ReplyCode.PRECONDITION_FAILED.because("fast reply consumer does not exist (expected: consume "
                    + QueueFlow.DIRECT_REPLIES + " on this channel first)");
        }
        return properties.builder().replyTo(replyQueue).build();
    }

    private void store(Publication publication, boolean isMandatory) {
        AmqpMessage sent = publication.sent;
        long number = confirms ? ++lastNumber : 0;
        if (isDeniedReply(publication.routed)) {
            session.permissions()
                    .unsupported(
                            session.id(),
                            DeniedReplies.TOPIC.value(),
                            "this user may not publish to the reply address of the request");
            confirm(number); // many clients close the channel after a nack
        } else if (isMandatory && !publication.routed.isRouted()) {
            connection.services().meters().returned.increment();
            if (output.send(new Basic.Return(AMQP.NO_ROUTE, "NO_ROUTE", sent.exchange(), sent.routingKey()), sent)) {
                confirm(number);
            } else {
                refuse(number);
            }
        } else {
            storing++;
            publication.store(
                    (copy, onStored, onFailure) ->
                            session.publish(copy, confirms || isTransactional, onStored, onFailure),
                    failure -> answer(number, failure));
        }
    }

    private void answer(long number, @Nullable Throwable failure) {
        if (failure == null) {
            confirm(number);
        } else if (number == 0 && GatewayException.of(failure).quota() != null) {
            onError.accept(ReplyCode.PRECONDITION_FAILED.because(GatewayException.plainText(failure)));
        } else {
            refuse(number);
        }
        finished();
    }

    /** One for each message, because the SDK of ApsaraMQ for MQTT ignores the flag {@code multiple}. */
    private void confirm(long number) {
        if (number > 0) {
            output.send(new Basic.Ack(number, false));
        }
    }

    private void refuse(long number) {
        if (number > 0) {
            output.send(new Basic.Nack(number, false, false));
        } else {
            onError.accept(ReplyCode.INTERNAL_ERROR.because(
                    "a message was not stored (expected: use confirms to learn which, and see the gateway's log)"));
        }
    }

    private void finished() {
        if (--storing == 0) {
            onIdle.run();
        }
    }
}
