// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.connection;

import com.rabbitmq.client.impl.AMQImpl.Connection;
import com.rabbitmq.client.impl.LongStringHelper;
import com.rabbitmq.client.impl.Method;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.concurrent.Future;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.amqp.channel.AmqpServices;
import org.apache.rocketmq.mqtt.amqp.channel.ConnectionContext;
import org.apache.rocketmq.mqtt.amqp.channel.Queues;
import org.apache.rocketmq.mqtt.amqp.channel.TransactionMemory;
import org.apache.rocketmq.mqtt.amqp.channel.VirtualHost;
import org.apache.rocketmq.mqtt.amqp.codec.AmqpException;
import org.apache.rocketmq.mqtt.amqp.codec.Command;
import org.apache.rocketmq.mqtt.amqp.codec.FrameDecoder;
import org.apache.rocketmq.mqtt.amqp.codec.FrameWriter;
import org.apache.rocketmq.mqtt.amqp.codec.ReplyCode;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.ConnectionOrigin;
import org.apache.rocketmq.mqtt.cs.EndRequest;
import org.apache.rocketmq.mqtt.cs.codec.Fault;
import org.apache.rocketmq.mqtt.cs.codec.InboundFlow.HoldReason;
import org.apache.rocketmq.mqtt.cs.connect.ServiceLogin;
import org.apache.rocketmq.mqtt.cs.session.ServiceClient;
import org.apache.rocketmq.mqtt.cs.session.ServiceSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection until {@code connection.open-ok}: authenticates the client, agrees on the limits, and then replaces itself
 * with an {@link AmqpConnection}. While the cluster has tenants, the authentication waits for the virtual host, because that
 * can name the user's tenant. Event loop only.
 */
public final class Handshake extends ChannelInboundHandlerAdapter implements ServiceLogin.Callbacks {
    private static final Logger LOG = LoggerFactory.getLogger(Handshake.class);
    private static final String PROTOCOL = "AMQP 0-9-1";

    // RabbitMQ's defaults
    private static final int MAX_CHANNELS = 2_047;
    private static final int MAX_FRAME_SIZE = 128 << 10;
    private static final int HEARTBEAT_SECONDS = 60;

    private static final Map<String, VirtualHost> HOSTS =
            Map.of("/", VirtualHost.ROOT, "", VirtualHost.ROOT, "MQTT", new ApsaraHost());

    private static final Map<String, Object> CAPABILITIES = Map.of(
            "publisher_confirms",
            true,
            "basic.nack",
            true,
            "consumer_cancel_notify",
            true,
            "connection.blocked",
            true,
            "authentication_failure_close",
            true,
            "per_consumer_qos",
            true,
            "direct_reply_to",
            true,
            "exchange_exchange_bindings",
            true,
            "consumer_priorities",
            false);

    private final Channel socket;
    private final FrameDecoder decoder;
    private final FrameWriter writer;
    private final ServiceLogin login;
    private final AmqpServices services;
    private final ConnectSettings settings;
    private Future<?> timeout;

    // Each is null until its step is done.
    private @Nullable ClientHello hello;
    private @Nullable ServiceClient client;
    private Connection.@Nullable TuneOk limits;
    private @Nullable Heartbeat heartbeat;
    private @Nullable VirtualHost host;

    /** The answer to {@code connection.open}, if the client could not be authenticated now. */
    private @Nullable AmqpException postponed;

    private boolean isTuneSent;
    private boolean isRefused;

    public Handshake(
            Channel socket, FrameDecoder decoder, ServiceLogin login, AmqpServices services, ConnectSettings settings) {
        this.socket = socket;
        this.decoder = decoder;
        this.writer = new FrameWriter(socket);
        this.login = login;
        this.services = services;
        this.settings = settings;
        this.timeout = afterTimeLimit(this::timedOut);
    }

    private Future<?> afterTimeLimit(Runnable task) {
        return socket.eventLoop().schedule(task, settings.connectTimeout().toNanos(), TimeUnit.NANOSECONDS);
    }

    private void timedOut() {
        long left = login.nanosLeft();
        if (left > 0) {
            timeout = socket.eventLoop().schedule(this::timedOut, left, TimeUnit.NANOSECONDS);
        } else if (decoder.isHeldFor(HoldReason.CONNECTING)) {
            timeout = afterTimeLimit(this::close);
            login.giveUp(this);
        } else {
            login.timedOut(hello != null || decoder.takeActivity());
            close();
        }
    }

    private void close() {
        decoder.hold(HoldReason.CLOSING); // commands of the same read must not continue the login
        writer.close();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object input) {
        if (isRefused) {
            close();
        } else if (input instanceof Command command) {
            try {
                handle(command);
            } catch (AmqpException e) {
                violated(e);
            }
        } else if (input instanceof AmqpException error) {
            violated(error);
            close();
        } else if (input == FrameDecoder.Greeting.AMQP_0_9_1) {
            greet();
        } else if (input instanceof FrameDecoder.OtherProtocol other) {
            login.violated(new Fault(
                    Fault.Kind.MALFORMED,
                    Objects.requireNonNullElse(other.mistake(), "another protocol (expected: " + PROTOCOL + ")")));
            writer.sendProtocolHeader();
            close();
        } else {
            userEventTriggered(ctx, input);
        }
    }

    private void greet() {
        Map<String, Object> properties = Map.of(
                "product",
                "RocketMQ MQTT",
                "version",
                services.version(),
                "platform",
                "Java",
                "capabilities",
                CAPABILITIES);
        String mechanisms = ClientHello.mechanisms(ConnectionOrigin.of(socket).hasCertificate());
        writer.send(
                0,
                new Connection.Start(
                        0,
                        9,
                        properties,
                        LongStringHelper.asLongString(mechanisms),
                        LongStringHelper.asLongString("en_US")));
    }

    private void handle(Command command) {
        Method method = command.method();
        if (command.channel() != 0) {
            throw ReplyCode.CHANNEL_ERROR.because(
                    "channel " + command.channel() + " (expected: connection.open first)");
        } else if (method instanceof Connection.StartOk start && hello == null) {
            hello = ClientHello.of(start);
            if (login.needsVirtualHost()) {
                proposeLimits();
            } else {
                authenticate(hello);
            }
        } else if (method instanceof Connection.TuneOk tune && hello != null && heartbeat == null) {
            tune(tune);
        } else if (method instanceof Connection.Open && postponed != null) {
            refuse(postponed);
        } else if (method instanceof Connection.Open open && heartbeat != null && host == null) {
            enter(open.getVirtualHost());
        } else if (method instanceof Connection.Close) {
            writer.send(0, new Connection.CloseOk());
            close();
        } else {
            throw ReplyCode.COMMAND_INVALID.because("unexpected method " + method.protocolMethodName());
        }
    }

    private void enter(String name) {
        boolean namesTenant = client == null && Tenant.fault(name) == null;
        host = namesTenant ? VirtualHost.ROOT : HOSTS.get(name);
        if (host == null) {
            throw ReplyCode.NOT_ALLOWED.because("vhost " + name + " not found (expected: /, or the name of a tenant)");
        }
        login.enter(namesTenant ? new Tenant(name) : Tenant.DEFAULT);
        if (client == null) {
            authenticate(Objects.requireNonNull(hello));
        } else {
            decoder.hold(HoldReason.CONNECTING);
            login.open(client, decoder, this);
        }
    }

    private void authenticate(ClientHello said) {
        decoder.hold(HoldReason.CONNECTING);
        login.authenticate(said.clientId(), said.user(), said.password(), this);
    }

    @Override
    public void authenticated(Person person, @Nullable Instant until) {
        client = new ServiceClient(person, PROTOCOL, until);
        allowMessages();
        if (host == null) {
            proposeLimits();
        } else {
            login.open(client, decoder, this);
        }
    }

    private void proposeLimits() {
        isTuneSent = true;
        writer.send(0, new Connection.Tune(MAX_CHANNELS, MAX_FRAME_SIZE, limitHeartbeat(HEARTBEAT_SECONDS)));
        decoder.release(HoldReason.CONNECTING);
    }

    private void tune(Connection.TuneOk chosen) {
        int frameSize = agreed("frame_max", chosen.getFrameMax(), FrameWriter.MIN_FRAME_SIZE, MAX_FRAME_SIZE);
        limits = new Connection.TuneOk(agreed("channel_max", chosen.getChannelMax(), 1, MAX_CHANNELS), frameSize, 0);
        allowMessages();
        writer.tune(frameSize);
        heartbeat = new Heartbeat(limitHeartbeat(chosen.getHeartbeat()), decoder, writer);
    }

    /** A client that is not authenticated gets no memory for messages. */
    private void allowMessages() {
        if (client != null && limits != null) {
            decoder.tune(limits.getFrameMax(), limits.getChannelMax());
        }
    }

    private int limitHeartbeat(int seconds) {
        int most = settings.maxKeepAliveSeconds();
        return most > 0 && (seconds == 0 || seconds > most) ? most : seconds;
    }

    private static int agreed(String name, int chosen, int least, int most) {
        if (chosen != 0 && (chosen < least || chosen > most)) {
            throw ReplyCode.NOT_ALLOWED.because(name + ": " + chosen + " (expected: " + least + ".." + most + ")");
        }
        return chosen == 0 ? most : chosen;
    }

    @Override
    public void opened(ServiceSession session) {
        timeout.cancel(false);
        ClientHello said = Objects.requireNonNull(hello);
        ConnectionContext context = new ConnectionContext(
                session,
                services,
                new Queues(session, services),
                new TransactionMemory(session.memory()),
                writer,
                Objects.requireNonNull(host),
                said.understands("consumer_cancel_notify"));
        BlockedNotice blocked =
                new BlockedNotice(decoder, writer, services.meters().blocked, said.understands("connection.blocked"));
        socket.pipeline()
                .replace(
                        this,
                        "connection",
                        new AmqpConnection(context, decoder, Objects.requireNonNull(heartbeat), blocked));
        writer.send(0, new Connection.OpenOk(""));
        decoder.release(HoldReason.CONNECTING);
    }

    @Override
    public void denied() {
        if (isTuneSent || (hello != null && hello.understands("authentication_failure_close"))) {
            refuse(ReplyCode.ACCESS_REFUSED.because("Login was refused. The gateway's console shows why."));
        } else {
            close();
        }
    }

    /** Clients take an error before the tuning for a wrong password, after which Spring's listeners stop for good. */
    @Override
    public void unavailable(String reason) {
        AmqpException error = ReplyCode.CONNECTION_FORCED.because(reason);
        if (!isTuneSent) {
            postponed = error;
            proposeLimits();
        } else {
            refuse(error);
        }
    }

    private void violated(AmqpException error) {
        login.violated(new Fault(Fault.Kind.PROTOCOL, error.replyText()));
        refuse(error);
    }

    /** The client's answer or the time-out closes the socket. */
    private void refuse(AmqpException error) {
        isRefused = true;
        services.meters().count(error);
        writer.send(0, new Connection.Close(error.code.number, error.replyText(), 0, 0));
        decoder.release(HoldReason.CONNECTING);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof Fault fault) {
            login.violated(fault);
            close();
        } else if (event instanceof EndRequest && hello != null && !isRefused) {
            login.cancel();
            if (!isTuneSent) {
                proposeLimits(); // see unavailable
            }
            refuse(ReplyCode.CONNECTION_FORCED.because("the gateway ends this connection (expected: connect again)"));
            close();
        } else if (event == ChannelInputShutdownEvent.INSTANCE) {
            login.clientLeft();
            close();
        } else if (event instanceof EndRequest) {
            login.cancel();
            close();
        } else {
            ctx.fireUserEventTriggered(event);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        timeout.cancel(false);
        login.clientLeft();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable fault) {
        LOG.error("remote={} AMQP handshake failed", ConnectionOrigin.of(socket).address(), fault);
        close();
    }
}
