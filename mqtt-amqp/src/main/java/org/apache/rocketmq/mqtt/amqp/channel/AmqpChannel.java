// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.channel;

import com.rabbitmq.client.impl.AMQImpl;
import com.rabbitmq.client.impl.AMQImpl.Basic;
import com.rabbitmq.client.impl.AMQImpl.Channel;
import com.rabbitmq.client.impl.AMQImpl.Queue;
import com.rabbitmq.client.impl.AMQImpl.Tx;
import com.rabbitmq.client.impl.Method;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.amqp.channel.Deliveries.Outcome;
import org.apache.rocketmq.mqtt.amqp.codec.AmqpException;
import org.apache.rocketmq.mqtt.amqp.codec.Command;
import org.apache.rocketmq.mqtt.amqp.codec.ReplyCode;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One channel: hands its methods to their flows in order, and closes it after an error. A method with an answer waits until
 * the earlier messages are stored, so that {@code basic.get} or a purge finds them. Event loop only.
 */
public final class AmqpChannel {
    private static final Logger LOG = LoggerFactory.getLogger(AmqpChannel.class);

    private final int number;
    private final ConnectionContext connection;
    private final ConnectionView owner;
    private final ChannelOutput output;
    private final ExchangeFlow exchanges;
    private final QueueFlow queues;
    private final PublishFlow publishes;
    private final Deliveries deliveries;
    private final ConsumeFlow consumes;

    /** The connection stops reading when too many wait. */
    private final ArrayDeque<Command> waiting = new ArrayDeque<>();

    /** Completes when the channel holds no message and no consumer. */
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    /** Null until {@code tx.select}. */
    private @Nullable Transaction transaction;

    private boolean isBusy;
    private boolean isProceeding;
    private boolean hasClientClosed;
    private boolean skipsRemovals;

    /** No further method is accepted. */
    private boolean isEnding;

    /** Whether the gateway closes the channel, so that the client has the last word. */
    private boolean hasFailed;

    /** The {@code close} of the gateway, until it is sent. */
    private @Nullable Method unsentClose;

    /** The connection, as a channel sees it. */
    public interface ConnectionView {
        /** The number of the channel is free. */
        void closed(int number);

        /** @param cause null if no method caused the error */
        void fail(AmqpException error, @Nullable Method cause);
    }

    public AmqpChannel(int number, ConnectionContext connection, ConnectionView owner) {
        this.number = number;
        this.connection = connection;
        this.owner = owner;
        this.output = new ChannelOutput(connection.writer(), number);
        this.exchanges = new ExchangeFlow(connection.queues(), output);
        this.queues = new QueueFlow(connection, output);
        this.publishes = new PublishFlow(connection, output, this::proceed, error -> fail(error, null));
        this.deliveries = new Deliveries(connection, output);
        this.consumes = new ConsumeFlow(connection, output, deliveries, fault -> failed(fault, null));
    }

    public void received(Command command) {
        Method method = command.method();
        if (method instanceof Channel.Close && !hasClientClosed) {
            hasClientClosed = true;
            afterEnd(() -> {
                sendClose(); // after close-ok the client could not answer it
                output.send(new Channel.CloseOk());
                if (!hasFailed) {
                    owner.closed(number);
                }
            });
        } else if (method instanceof Channel.CloseOk && hasFailed && unsentClose == null) {
            owner.closed(number);
        } else if (isEnding) {
            LOG.trace("channel={} is closing, method={} dropped", number, method);
        } else if (waiting.isEmpty() && mayRun(method)) {
            run(command);
        } else {
            waiting.add(command);
            connection.session().requestWaits(command.size());
        }
    }

    private boolean mayRun(Method method) {
        return !isBusy && (!publishes.isStoring() || method instanceof Basic.Publish || isSettlement(method));
    }

    private static boolean isSettlement(Method method) {
        return method instanceof Basic.Ack || method instanceof Basic.Nack || method instanceof Basic.Reject;
    }

    private void proceed() {
        if (isProceeding) {
            return; // a method has finished at once: the loop below continues
        }
        isProceeding = true;
        while (!waiting.isEmpty() && mayRun(waiting.element().method())) {
            run(takeWaiting());
        }
        isProceeding = false;
        if (isEnding && waiting.isEmpty() && !isBusy && !publishes.isStoring()) {
            isBusy = true;
            if (transaction != null) {
                transaction.clear();
            }
            PortCall.call(connection.session().owner(), consumes::close, released::complete, fault -> {
                LOG.warn(
                        "client={} an auto-delete queue stays until it expires: {}",
                        connection.session().id(),
                        GatewayException.plainText(fault));
                released.complete(null);
            });
        }
    }

    private Command takeWaiting() {
        Command next = waiting.remove();
        connection.session().requestTaken(next.size());
        return next;
    }

    private static boolean isRemoval(Method method) {
        return method instanceof Queue.Delete
                || method instanceof Queue.Purge
                || method instanceof Queue.Unbind
                || method instanceof AMQImpl.Exchange.Delete
                || method instanceof AMQImpl.Exchange.Unbind;
    }

    private void run(Command command) {
        if (skipsRemovals && isRemoval(command.method())) {
            return;
        }
        CompletionStage<?> answered;
        try {
            answered = handle(command);
        } catch (RuntimeException e) {
            failed(e, command.method());
            return;
        }
        if (answered != null) {
            isBusy = true;
            PortCall.call(
                    connection.session().owner(),
                    () -> answered,
                    done -> {
                        isBusy = false;
                        proceed();
                    },
                    fault -> {
                        isBusy = false;
                        failed(fault, command.method());
                        proceed();
                    });
        }
    }

    /** Returns null if the next method can follow at once. */
    private @Nullable CompletionStage<?> handle(Command command) {
        Method method = command.method();
        if (method instanceof Basic.Publish publish) {
            return publish(publish, command);
        } else if (method instanceof Basic.Ack ack) {
            settle(ack.getDeliveryTag(), ack.getMultiple(), Outcome.ACKNOWLEDGED);
        } else if (method instanceof Basic.Nack nack) {
            settle(nack.getDeliveryTag(), nack.getMultiple(), nack.getRequeue() ? Outcome.REQUEUED : Outcome.REJECTED);
        } else if (method instanceof Basic.Reject reject) {
            settle(reject.getDeliveryTag(), false, reject.getRequeue() ? Outcome.REQUEUED : Outcome.REJECTED);
        } else if (method instanceof Basic.Recover recover && recover.getRequeue()) {
            output.send(new Basic.RecoverOk());
            recover();
        } else if (method instanceof Basic.RecoverAsync recover && recover.getRequeue()) {
            recover();
        } else if (method instanceof Basic.Qos qos) {
            return consumes.qos(qos);
        } else if (method instanceof AMQImpl.Confirm.Select select) {
            selectConfirms(select);
        } else if (method instanceof Tx.Select) {
            selectTransactions();
        } else if (method instanceof Tx.Commit) {
            return commit(command);
        } else if (method instanceof Tx.Rollback) {
            openTransaction().clear();
            deliveries.rollBack();
            output.send(new Tx.RollbackOk());
        } else if (method instanceof Channel.Flow flow && flow.getActive()) {
            output.send(new Channel.FlowOk(true));
        } else if (method instanceof AMQImpl.Access.Request) { // old clients send it; it has no meaning in 0-9-1
            output.send(new AMQImpl.Access.RequestOk(1));
        } else if (!(method instanceof Basic.CancelOk)) {
            return handleRequest(method);
        }
        return null;
    }

    private CompletionStage<?> handleRequest(Method method) {
        return switch (method) {
            case Basic.Consume consume -> consumes.consume(consume, queues.resolve(consume.getQueue()));
            case Basic.Cancel cancel -> consumes.cancel(cancel);
            case Basic.Get get -> consumes.get(get, queues.resolve(get.getQueue()));
            case Queue.Declare declare -> queues.declare(declare);
            case Queue.Bind bind -> queues.bind(bind);
            case Queue.Unbind unbind -> queues.unbind(unbind);
            case Queue.Purge purge -> queues.purge(purge);
            case Queue.Delete delete -> queues.delete(delete);
            case AMQImpl.Exchange.Declare declare -> exchanges.declare(declare);
            case AMQImpl.Exchange.Delete delete -> exchanges.delete(delete);
            case AMQImpl.Exchange.Bind bind -> exchanges.bind(bind);
            case AMQImpl.Exchange.Unbind unbind -> exchanges.unbind(unbind);
            default -> throw refusalOf(method.protocolMethodName());
        };
    }

    private static AmqpException refusalOf(String method) {
        return switch (method) {
            case "basic.recover", "basic.recover-async" ->
                ReplyCode.NOT_IMPLEMENTED.because("requeue=false (expected: requeue=true)");
            case "channel.flow" ->
                ReplyCode.NOT_IMPLEMENTED.because("active=false (expected: basic.qos or basic.cancel)");
            case "channel.open" -> ReplyCode.CHANNEL_ERROR.because("second 'channel.open' seen");
            default -> ReplyCode.COMMAND_INVALID.because("unexpected method " + method);
        };
    }

    private @Nullable CompletionStage<?> publish(Basic.Publish method, Command command) {
        if (transaction == null || transaction.isCommitting()) {
            return publishes.publish(method, command.content(), consumes.replyQueue());
        }
        // A refusal must come before the commit has stored the earlier messages.
        CompletionStage<?> checked = publishes.check(method, command.content(), consumes.replyQueue());
        transaction.add(command);
        return checked;
    }

    private void selectConfirms(AMQImpl.Confirm.Select method) {
        if (transaction != null) {
            throw ReplyCode.PRECONDITION_FAILED.because("cannot switch from tx to confirm mode");
        }
        publishes.selectConfirms(method);
    }

    private void selectTransactions() {
        if (publishes.confirms()) {
            throw ReplyCode.PRECONDITION_FAILED.because("cannot switch from confirm to tx mode");
        } else if (transaction == null) {
            transaction = new Transaction(connection);
            publishes.selectTransactions();
            deliveries.selectTransactions();
        }
        output.send(new Tx.SelectOk());
    }

    private Transaction openTransaction() {
        if (transaction == null) {
            throw ReplyCode.PRECONDITION_FAILED.because("channel is not transactional (expected: tx.select first)");
        }
        return transaction;
    }

    /**
     * Puts the next messages and then the commit back in front of the waiting methods. So the commit runs again when they are stored,
     * and an error drops it before it has acknowledged anything.
     */
    private CompletionStage<?> commit(Command commit) {
        Transaction open = openTransaction();
        List<Command> next = open.nextToStore();
        if (next.isEmpty()) {
            open.clear();
            deliveries.commit();
            output.send(new Tx.CommitOk());
            consumes.sendWaiting();
        } else {
            putFirst(commit);
            for (int i = next.size() - 1; i >= 0; i--) {
                putFirst(next.get(i));
            }
        }
        return CompletableFuture.completedStage(null);
    }

    private void putFirst(Command command) {
        waiting.addFirst(command);
        connection.session().requestWaits(command.size());
    }

    private void recover() {
        deliveries.requeueUnanswered();
        consumes.sendWaiting();
    }

    private void settle(long tag, boolean isMultiple, Outcome outcome) {
        deliveries.settle(tag, isMultiple, outcome);
        consumes.sendWaiting();
    }

    private void failed(Throwable fault, @Nullable Method cause) {
        switch (fault) {
            case AmqpException error -> fail(error, cause);
            case GatewayException refusal
            when refusal.quota() != null ->
                fail(ReplyCode.PRECONDITION_FAILED.because(GatewayException.plainText(fault)), cause);
            case GatewayException _ -> { // clients recover connections, but not channels
                LOG.warn(
                        "client={} {} failed: {}",
                        connection.session().id(),
                        cause == null ? "basic.deliver" : cause.protocolMethodName(),
                        GatewayException.plainText(fault));
                fail(
                        ReplyCode.INTERNAL_ERROR.because(
                                "RocketMQ or the metadata is not available (expected: connect again)"),
                        cause);
            }
            default -> {
                dropWaiting();
                connection.session().owner().fail(fault);
            }
        }
    }

    private void dropWaiting() {
        while (!waiting.isEmpty()) {
            takeWaiting();
        }
    }

    private void fail(AmqpException error, @Nullable Method cause) {
        dropWaiting();
        if (!error.code.isSoft()) {
            end();
            owner.fail(error, cause);
        } else if (!hasFailed) {
            hasFailed = true;
            LOG.debug("client={} channel={} closed: {}", connection.session().id(), number, error.getMessage());
            connection.services().meters().count(error);
            unsentClose = new Channel.Close(
                    error.code.number,
                    error.replyText(),
                    cause == null ? 0 : cause.protocolClassId(),
                    cause == null ? 0 : cause.protocolMethodId());
            afterEnd(this::sendClose);
        }
    }

    private void sendClose() {
        if (unsentClose != null) {
            output.send(unsentClose);
            unsentClose = null;
        }
    }

    private void afterEnd(Runnable task) {
        end();
        var _ = released.thenRun(task);
    }

    /** Finishes the methods that have arrived, and then returns the unanswered messages to their queues. */
    public void end() {
        isEnding = true;
        consumes.stop();
        proceed();
    }

    public CompletionStage<Void> released() {
        return released;
    }

    /** The gateway is about to close the connection. Publishing continues, because later acknowledgements may rely on it. */
    public void stop() {
        consumes.stop();
    }

    /** The connection is closing, so the client must get no further frame. */
    public void mute() {
        output.mute();
    }

    /**
     * The gateway closes the connection, so the client connects again and repeats its declarations. A removal can wait
     * for many seconds behind messages that are being stored, and would then destroy the work of the next connection.
     * See {@code ChannelTest#aWaitingRemovalDoesNotRunAfterTheGatewayHasClosedTheConnection}.
     */
    public void skipRemovals() {
        skipsRemovals = true;
    }

    /** Whether closing the channel would repeat no message. */
    public boolean isSettled() {
        return deliveries.size() == 0
                && !(publishes.confirms() && publishes.isStoring())
                && (transaction == null || transaction.isEmpty());
    }

    public void writable() {
        consumes.sendWaiting();
    }

    public void rulesChanged() {
        try {
            if (!isEnding) {
                consumes.rulesChanged();
            }
        } catch (AmqpException e) {
            fail(e, null);
        }
    }

    /** To be called regularly. */
    public void checkTimeout() {
        if (!isEnding && deliveries.isOverdue()) {
            timedOut("delivery acknowledgement");
        } else if (!isEnding && transaction != null && transaction.isOverdue()) {
            timedOut("tx.commit");
        }
    }

    private void timedOut(String awaited) {
        fail(
                ReplyCode.PRECONDITION_FAILED.because(
                        awaited + " timed out (expected: within amqpConsumerTimeoutSeconds="
                                + connection.services().consumerTimeout().toSeconds() + ")"),
                null);
    }
}
