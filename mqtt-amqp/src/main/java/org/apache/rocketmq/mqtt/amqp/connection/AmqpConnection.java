// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.connection;

import com.rabbitmq.client.impl.AMQImpl;
import com.rabbitmq.client.impl.AMQImpl.Connection;
import com.rabbitmq.client.impl.LongStringHelper;
import com.rabbitmq.client.impl.Method;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelOutputShutdownEvent;
import io.netty.util.concurrent.Future;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.amqp.channel.AmqpChannel;
import org.apache.rocketmq.mqtt.amqp.channel.ConnectionContext;
import org.apache.rocketmq.mqtt.amqp.codec.AmqpException;
import org.apache.rocketmq.mqtt.amqp.codec.Command;
import org.apache.rocketmq.mqtt.amqp.codec.FrameWriter;
import org.apache.rocketmq.mqtt.amqp.codec.ReplyCode;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.EndRequest;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.RulesChanged;
import org.apache.rocketmq.mqtt.cs.codec.Fault;
import org.apache.rocketmq.mqtt.cs.codec.InboundFlow;
import org.apache.rocketmq.mqtt.cs.codec.InboundFlow.HoldReason;
import org.apache.rocketmq.mqtt.cs.memory.ClientOutput;
import org.apache.rocketmq.mqtt.cs.session.ServiceSession;
import org.apache.rocketmq.mqtt.cs.session.connection.DisconnectReason;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An open connection: passes commands to their channels, and decides when and how it ends. Event loop only. */
final class AmqpConnection extends ChannelInboundHandlerAdapter implements AmqpChannel.ConnectionView {
    private static final Logger LOG = LoggerFactory.getLogger(AmqpConnection.class);

    /** How long the client has for its last acknowledgements, and then for {@code close-ok}. */
    private static final int PATIENCE_TICKS = 2_000 / Heartbeat.TICK_MILLIS;

    private final ConnectionContext context;
    private final ServiceSession session;
    private final FrameWriter writer;
    private final InboundFlow inbound;
    private final Heartbeat heartbeat;
    private final BlockedNotice blocked;
    private final Map<Integer, AmqpChannel> channels = new HashMap<>();
    private State state = State.OPEN;
    private int ticksInState;
    private @Nullable Future<?> timer;
    private @Nullable ClientOutput output;

    /** Why the connection ends; the first cause counts. */
    private @Nullable DisconnectReason reason;

    private String detail = "";

    private enum State {
        OPEN,
        /** The gateway stops, and waits for confirms and acknowledgements that are on their way. */
        STOPPING,
        /** The gateway has sent {@code connection.close}. */
        CLOSING,
        /** No further command is read, and the channels finish those that they have. */
        ENDING
    }

    AmqpConnection(ConnectionContext context, InboundFlow inbound, Heartbeat heartbeat, BlockedNotice blocked) {
        this.context = context;
        this.session = context.session();
        this.writer = context.writer();
        this.inbound = inbound;
        this.heartbeat = heartbeat;
        this.blocked = blocked;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        ctx.channel().config().setAutoClose(false); // after a failed write, the socket may still have messages to read
        output = new ClientOutput(ctx.channel(), session.outputs(), frames -> false);
        ctx.pipeline().addBefore(ctx.name(), "output", output);
        writer.use(output);
        session.start(heartbeat.seconds);
        context.services().meters().connections.up();
        timer = ctx.executor()
                .scheduleWithFixedDelay(
                        () -> PortCall.run(this::tick, session.owner()),
                        Heartbeat.TICK_MILLIS,
                        Heartbeat.TICK_MILLIS,
                        TimeUnit.MILLISECONDS);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object input) {
        if (state == State.ENDING) {
            return;
        } else if (input instanceof Command command) {
            blocked.commandRead();
            if (command.channel() == 0) {
                handleOwn(command.method());
            } else {
                pass(command);
            }
            // Deliveries stop at the high water mark, after one more message. What exceeds that are unread answers.
            long unread = ctx.channel().unsafe().outboundBuffer() == null
                    ? 0
                    : ctx.channel().bytesBeforeWritable()
                            + Objects.requireNonNull(output).queuedBytes();
            if (unread
                    > 2L
                            * (session.settings().writeBufferHigh()
                                    + (long) session.settings().maxPacketSize())) {
                inbound.hold(HoldReason.UNREAD);
            }
        } else if (input instanceof AmqpException error) {
            session.violated(new Fault(Fault.Kind.MALFORMED, error.replyText()));
            fail(error, null);
        } else {
            userEventTriggered(ctx, input);
        }
    }

    private void handleOwn(Method method) {
        if (method instanceof Connection.Close) {
            end(DisconnectReason.DISCONNECT, true);
        } else if (method instanceof Connection.CloseOk && state == State.CLOSING) {
            end(DisconnectReason.DISCONNECT, false);
        } else if (method instanceof Connection.UpdateSecret) {
            fail(
                    ReplyCode.NOT_IMPLEMENTED.because(
                            "connection.update-secret (expected: connect with the new secret)"),
                    method);
        } else {
            fail(
                    ReplyCode.CHANNEL_ERROR.because(
                            "unexpected method " + method.protocolMethodName() + " on channel 0"),
                    method);
        }
    }

    private void pass(Command command) {
        int number = command.channel();
        AmqpChannel channel = channels.get(number);
        if (channel != null) {
            channel.received(command);
        } else if (command.method() instanceof AMQImpl.Channel.Open) {
            if (state == State.OPEN) {
                channels.put(number, new AmqpChannel(number, context, this));
                writer.send(number, new AMQImpl.Channel.OpenOk(LongStringHelper.asLongString("")));
            }
        } else if (!(command.method() instanceof AMQImpl.Channel.CloseOk)) { // both sides may have closed it at once
            fail(
                    ReplyCode.CHANNEL_ERROR.because("channel " + number + " is not open (expected: channel.open)"),
                    command.method());
        }
    }

    @Override
    public void closed(int number) {
        channels.remove(number);
    }

    private void eachChannel(Consumer<AmqpChannel> action) {
        List.copyOf(channels.values()).forEach(action);
    }

    private void enter(State next) {
        state = next;
        ticksInState = 0;
    }

    private void tick() {
        boolean isLate = ++ticksInState > PATIENCE_TICKS;
        Instant until = session.client().until();
        if (state == State.CLOSING) {
            if (isLate) {
                end(DisconnectReason.CONNECTION_LOST, false);
            }
        } else if (!heartbeat.tick()) {
            end(DisconnectReason.KEEP_ALIVE, false);
        } else if (state == State.STOPPING) {
            closeIfSettled(isLate);
        } else if (until != null && until.isBefore(session.host().instant())) {
            force(DisconnectReason.EXPIRED, "credentials were valid until " + until);
        } else if (state == State.OPEN) {
            blocked.tick();
            context.queues().leaveUnused();
            if (!blocked.isBlocked()) { // otherwise acknowledgements may wait unread in the socket
                eachChannel(AmqpChannel::checkTimeout);
            }
        }
    }

    private void stop() {
        if (state == State.OPEN) {
            enter(State.STOPPING);
            eachChannel(AmqpChannel::stop);
            closeIfSettled(false);
        }
    }

    private void closeIfSettled(boolean isLate) {
        if (isLate || channels.values().stream().allMatch(AmqpChannel::isSettled)) {
            force(DisconnectReason.SHUTDOWN, "the gateway stops");
        }
    }

    private void force(DisconnectReason why, String text) {
        close(why, ReplyCode.CONNECTION_FORCED.because(text), null);
    }

    @Override
    public void fail(AmqpException error, @Nullable Method cause) {
        close(
                error.code == ReplyCode.INTERNAL_ERROR ? DisconnectReason.UNAVAILABLE : DisconnectReason.PROTOCOL_ERROR,
                error,
                cause);
    }

    private void close(DisconnectReason why, AmqpException error, @Nullable Method cause) {
        if (state == State.CLOSING || (state == State.ENDING && reason != DisconnectReason.DISCONNECT)) {
            return;
        }
        reason = why;
        detail = error.replyText();
        context.services().meters().count(error);
        eachChannel(AmqpChannel::mute);
        eachChannel(AmqpChannel::skipRemovals);
        writer.send(
                0,
                new Connection.Close(
                        error.code.number,
                        detail,
                        cause == null ? 0 : cause.protocolClassId(),
                        cause == null ? 0 : cause.protocolMethodId()));
        if (state != State.ENDING) {
            enter(State.CLOSING);
        }
        if (why != DisconnectReason.SHUTDOWN) { // otherwise messages that are on their way are still stored
            eachChannel(AmqpChannel::end);
        }
    }

    /** @param isAsked whether the client waits for {@code close-ok}, which tells it that all its commands are done */
    private void end(DisconnectReason why, boolean isAsked) {
        if (state == State.ENDING) {
            return;
        }
        enter(State.ENDING);
        reason = reason == null ? why : reason;
        inbound.hold(HoldReason.CLOSING);
        List<CompletionStage<Void>> released =
                channels.values().stream().map(AmqpChannel::released).toList();
        eachChannel(AmqpChannel::mute);
        eachChannel(AmqpChannel::end);
        PortCall.call(
                session.owner(),
                () -> Stages.all(released).thenCompose(done -> context.queues().close()),
                done -> ended(isAsked),
                fault -> {
                    LOG.warn(
                            "client={} an exclusive queue stays until it expires: {}",
                            session.id(),
                            GatewayException.plainText(fault));
                    ended(isAsked);
                });
    }

    private void ended(boolean isAsked) {
        LOG.debug("client={} reason={} {}", session.id(), reason, detail);
        Objects.requireNonNull(timer).cancel(false);
        blocked.close();
        context.services().meters().connections.down();
        session.end(Objects.requireNonNull(reason), detail);
        if (isAsked) {
            writer.send(0, new Connection.CloseOk());
        }
        writer.close();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (writer.isWritable()) {
            inbound.release(HoldReason.UNREAD);
            eachChannel(AmqpChannel::writable);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof EndRequest request) {
            switch (request) {
                case STOP -> stop();
                case REVOKED -> force(DisconnectReason.NOT_AUTHORIZED, "the user was changed or removed");
                case LEASE_LOST -> force(DisconnectReason.LEASE_LOST, "the gateway has lost contact with the metadata");
                case TAKEN_OVER, DISMISSED, DISMISSED_WITHOUT_WILL ->
                    force(DisconnectReason.DISMISSED, "closed by an operator");
            }
        } else if (Fault.REVOKED_CERTIFICATE.equals(event)) {
            force(DisconnectReason.NOT_AUTHORIZED, Fault.REVOKED_CERTIFICATE.detail());
        } else if (event == RulesChanged.EVENT) {
            eachChannel(AmqpChannel::rulesChanged);
        } else if (event instanceof Fault fault) {
            session.violated(fault);
            if (fault.kind() == Fault.Kind.INCOMPLETE) {
                fail(ReplyCode.RESOURCE_ERROR.because(fault.detail()), null);
            }
            end(DisconnectReason.PROTOCOL_ERROR, false);
        } else if (event == ChannelInputShutdownEvent.INSTANCE) {
            end(DisconnectReason.CONNECTION_LOST, false);
        } else if (event == ChannelOutputShutdownEvent.INSTANCE) { // a write has failed: read up to the end
            inbound.release(HoldReason.UNREAD);
        } else {
            ctx.fireUserEventTriggered(event);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        end(DisconnectReason.CONNECTION_LOST, false);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable fault) {
        LOG.error("client={} AMQP connection failed", session.id(), fault);
        close(DisconnectReason.INTERNAL_ERROR, ReplyCode.INTERNAL_ERROR.because("see the log of the gateway"), null);
    }
}
