// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.clients;

import static org.apache.rocketmq.mqtt.simulation.history.Times.SECOND;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Method;
import com.rabbitmq.client.impl.AMQCommand;
import com.rabbitmq.client.impl.Frame;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Request;

/** One AMQP connection with one channel in confirm mode or with transactions. It uses the codec of RabbitMQ's client. */
final class AmqpLink extends Link<ByteBuf> {
    private static final int FRAME_BYTES = 1 << 17;
    private static final int CHANNEL = 1;

    private record Call(Request request, Runnable then) {}

    private final Consumer<AmqpLink> onOpen;
    private final BiConsumer<AmqpLink, AMQCommand> onCommand;
    private final Queue<Call> calls = new ArrayDeque<>();
    private AMQCommand incoming = new AMQCommand();
    private long lastFrame;

    /** To be set before the channel opens. */
    boolean hasTransactions;

    AmqpLink(
            Environment environment,
            Connection connection,
            Consumer<AmqpLink> onOpen,
            BiConsumer<AmqpLink, AMQCommand> onCommand,
            Runnable onLost) {
        super(ByteBuf.class, environment, connection, onLost);
        this.onOpen = onOpen;
        this.onCommand = onCommand;
    }

    void open(InetSocketAddress gateway) {
        open(gateway, new LengthFieldBasedFrameDecoder(FRAME_BYTES, 3, 4, 1, 0));
    }

    @Override
    void greet() {
        write(Unpooled.wrappedBuffer(new byte[] {'A', 'M', 'Q', 'P', 0, 0, 9, 1}));
    }

    @Override
    void keepAlive() {
        long now = environment.now();
        if (now - lastFrame > 2 * SECOND * connection.client.keepAliveSeconds() && connection.reads(lastFrame, now)) {
            lose("no heartbeat");
        } else if (calls.isEmpty()) {
            // Unlike a heartbeat, this has an answer, which shows that the server has read the acknowledgements.
            call(prefetch(), false, () -> {});
        } else {
            send(() -> new Frame(AMQP.FRAME_HEARTBEAT, 0));
        }
    }

    @Override
    void disconnect() {
        send(
                0,
                new AMQP.Connection.Close.Builder()
                        .replyCode(AMQP.REPLY_SUCCESS)
                        .build());
    }

    Request call(Method method, boolean needsMetadata, Runnable then) {
        Request request = connection.ask(method.protocolMethodName(), needsMetadata, environment.now());
        calls.add(new Call(request, then));
        send(CHANNEL, method);
        return request;
    }

    /** Sends each method after the answer to the one before. */
    void callAll(List<Method> methods, Runnable then) {
        if (methods.isEmpty()) {
            then.run();
        } else {
            call(methods.get(0), true, () -> callAll(methods.subList(1, methods.size()), then));
        }
    }

    void acknowledge(long tag) {
        send(CHANNEL, new AMQP.Basic.Ack.Builder().deliveryTag(tag).build());
    }

    void reject(long tag, boolean requeue) {
        send(
                CHANNEL,
                new AMQP.Basic.Reject.Builder()
                        .deliveryTag(tag)
                        .requeue(requeue)
                        .build());
    }

    void publish(String exchange, String key, byte[] body) {
        publish(exchange, key, false, new AMQP.BasicProperties(), body);
    }

    void publish(String exchange, String key, boolean isMandatory, AMQP.BasicProperties properties, byte[] body) {
        send(
                CHANNEL,
                new AMQP.Basic.Publish.Builder()
                        .exchange(exchange)
                        .routingKey(key)
                        .mandatory(isMandatory)
                        .build());
        send(() -> properties.toFrame(CHANNEL, body.length));
        send(() -> new Frame(AMQP.FRAME_BODY, CHANNEL, ByteBuffer.wrap(body)));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
        lastFrame = environment.now();
        try {
            Frame frame = Frame.readFrom(new DataInputStream(new ByteBufInputStream(bytes)), () -> FRAME_BYTES);
            if (connection.end == null && frame.getType() != AMQP.FRAME_HEARTBEAT && incoming.handleFrame(frame)) {
                AMQCommand command = incoming;
                incoming = new AMQCommand();
                receive(command);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void receive(AMQCommand command) {
        Method method = command.getMethod();
        environment.note(connection.client, "gets " + method.protocolMethodName());
        switch (method.protocolMethodName()) {
            case "connection.start" ->
                send(
                        0,
                        new AMQP.Connection.StartOk.Builder()
                                .clientProperties(Map.of("clientId", connection.client.name()))
                                .response("\0guest\0guest")
                                .build());
            case "connection.tune" -> {
                send(
                        0,
                        new AMQP.Connection.TuneOk.Builder()
                                .channelMax(CHANNEL)
                                .frameMax(FRAME_BYTES)
                                .heartbeat(connection.client.keepAliveSeconds())
                                .build());
                send(0, new AMQP.Connection.Open.Builder().build());
            }
            case "connection.open-ok" -> send(CHANNEL, new AMQP.Channel.Open.Builder().build());
            case "channel.open-ok" ->
                call(
                        hasTransactions
                                ? new AMQP.Tx.Select.Builder().build()
                                : new AMQP.Confirm.Select.Builder().build(),
                        false,
                        () -> call(prefetch(), false, () -> onOpen.accept(this)));
            case "connection.close", "channel.close", "basic.cancel" -> lose(method.toString());
            case "basic.deliver", "basic.ack", "basic.nack", "basic.return" -> onCommand.accept(this, command);
            default -> {
                Call call = calls.remove();
                call.request().answer(environment.now());
                call.then().run();
            }
        }
    }

    private Method prefetch() {
        return new AMQP.Basic.Qos.Builder()
                .prefetchCount(connection.client.window())
                .build();
    }

    private void send(int channel, Method method) {
        send(() -> ((com.rabbitmq.client.impl.Method) method).toFrame(channel));
    }

    private void send(FrameSource source) {
        ByteBuf bytes = Unpooled.buffer();
        try {
            source.frame().writeTo(new DataOutputStream(new ByteBufOutputStream(bytes)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        write(bytes);
    }

    private interface FrameSource {
        Frame frame() throws IOException;
    }
}
