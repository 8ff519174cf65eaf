// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.net;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import java.net.ConnectException;
import java.net.SocketException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.simulation.kernel.Machine;
import org.apache.rocketmq.mqtt.simulation.kernel.SimProcess;
import org.apache.rocketmq.mqtt.simulation.kernel.World;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

@SuppressWarnings("FutureReturnValueIgnored")
class SimNetworkTest {
    private final World world = new World(1);
    private final SimNetwork network = new SimNetwork(world);
    private final Machine here = world.newMachine("here", "10.0.0.1");
    private final Machine there = world.newMachine("there", "10.0.0.2");
    private final SimProcess clientProcess = here.newProcess("client");
    private final SimProcess serverProcess = there.newProcess("server");
    private final StringBuilder atClient = new StringBuilder();
    private final StringBuilder atServer = new StringBuilder();
    private final Channel client;
    private final Channel server;

    SimNetworkTest() {
        CompletableFuture<Channel> accepted = new CompletableFuture<>();
        network.of(serverProcess).listen(80, channel -> {
            record(channel, atServer);
            accepted.complete(channel);
        });
        run(1);
        client = connect(80).channel();
        server = world.await(accepted, ofSeconds(1));
    }

    @AfterEach
    void close() {
        world.close();
        assertThat(world.failures()).isEmpty();
    }

    @Test
    void bytesKeepTheirOrderAndArriveBeforeTheClose() {
        List<String> parts = IntStream.range(0, 1000).mapToObj(i -> i + ",").toList();
        parts.forEach(part -> write(client, part));
        client.close();
        run(1);

        assertThat(atServer).hasToString(String.join("", parts) + "<closed>");
        assertThat(server.remoteAddress()).isEqualTo(client.localAddress());
    }

    @Test
    void aReaderThatStopsMakesTheWriterWait() {
        server.config().setAutoRead(false);
        write(client, "x".repeat(3 * TcpEnd.WINDOW_BYTES));
        run(1);
        assertThat(client.isWritable()).isFalse();
        assertThat(atServer).isEmpty();

        server.config().setAutoRead(true);
        run(1);

        assertThat(client.isWritable()).isTrue();
        assertThat(atServer.length()).isEqualTo(3 * TcpEnd.WINDOW_BYTES);
    }

    @Test
    void aHalfClosedConnectionCarriesTheAnswer() {
        server.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        ((DuplexChannel) client).shutdownOutput();
        run(1);
        write(server, "answer");
        run(1);

        assertThat(atServer).hasToString("<fin>");
        assertThat(atClient).hasToString("answer");
    }

    @Test
    void aClosedPortRefusesAndAPartitionLetsAConnectTimeOut() {
        ChannelFuture refused = connect(81);
        run(1);
        network.partition(here, there, ofSeconds(60));
        ChannelFuture hanging = connect(80);
        run(31);

        assertThat(refused.cause()).isExactlyInstanceOf(ConnectException.class);
        assertThat(hanging.cause()).isInstanceOf(ConnectTimeoutException.class);
        assertThat(hanging.channel().isOpen()).isFalse();
    }

    @Test
    void aPausedProcessAcceptsConnectionsAndReadsLater() {
        serverProcess.pause(ofSeconds(5));
        ChannelFuture second = connect(80);
        run(1);
        write(second.channel(), "early");
        run(1);
        assertThat(atServer).isEmpty();

        run(4);

        assertThat(atServer).hasToString("early");
    }

    @Test
    void bytesOfAClosedSocketArriveAfterAOneWayPartition() {
        network.block(here, there, ofSeconds(10));
        write(client, "late");
        write(server, "back");
        run(1);
        client.close();
        run(8);
        assertThat(atClient).hasToString("back<closed>");
        assertThat(atServer).isEmpty();

        run(2);

        assertThat(atServer).hasToString("late<closed>");
    }

    @Test
    void closingWithoutLingerDiscardsHeldBytes() {
        client.config().setOption(ChannelOption.SO_LINGER, 0);
        network.partition(here, there, ofSeconds(10));
        write(client, "late");
        run(1);
        client.close();
        run(20);
        assertThat(atServer).isEmpty();

        write(server, "ping");
        run(1);

        assertThat(atServer).hasToString("<reset><closed>");
    }

    @Test
    void aRequestArrivesAndItsAnswerIsLost() {
        network.loseAnswers(here, there, ofSeconds(5));
        write(client, "request");
        run(1);
        write(server, "answer");
        run(1);

        assertThat(atServer).startsWith("request");
        assertThat(atClient).hasToString("<reset><closed>");
    }

    @Test
    void aResetLosesTheBytesOnTheirWay() {
        network.delay(here, there, ofSeconds(3), ofSeconds(1));
        write(client, "lost");
        run(2);
        network.reset(here, there);
        run(5);

        assertThat(atServer).hasToString("<reset><closed>");
        assertThat(atClient).hasToString("<reset><closed>");
    }

    @Test
    void aCrashWithUnreadBytesResets() {
        serverProcess.pause(ofSeconds(5));
        write(client, "unread");
        run(1);
        serverProcess.crash();
        run(10);

        assertThat(atClient).hasToString("<reset><closed>");
        assertThat(atServer).isEmpty();
    }

    @Test
    void aMachineWithoutPowerIsSilentUntilItStartsAgain() {
        serverProcess.powerOff();
        write(client, "ping");
        run(60);
        assertThat(atClient).isEmpty();

        ChannelFuture bound = network.of(there.newProcess("server")).listen(80, Channel::close);
        run(2);

        assertThat(atClient).hasToString("<reset><closed>");
        assertThat(bound.isSuccess()).isTrue();
    }

    @Test
    void aLoopClosesItsChannelsWhenItShutsDown() {
        Future<?> ended = serverProcess.loop().shutdownGracefully();
        run(1);

        assertThat(ended).isDone();
        assertThat(atServer).hasToString("<closed>");
        assertThat(atClient).hasToString("<closed>");
    }

    @Test
    void messagesOfModelsWaitForTheEndOfAPartition() {
        network.isolate(there, ofSeconds(100));
        List.of("a", "b", "c").forEach(text -> network.send(clientProcess, serverProcess, () -> atServer.append(text)));
        run(5);
        assertThat(atServer).isEmpty();

        network.heal();
        run(2);

        assertThat(atServer).hasToString("abc");
    }

    private void run(int seconds) {
        world.runFor(ofSeconds(seconds));
    }

    private ChannelFuture connect(int port) {
        return network.of(clientProcess).connect(there.address(port), channel -> record(channel, atClient));
    }

    private static void write(Channel channel, String text) {
        channel.writeAndFlush(Unpooled.wrappedBuffer(text.getBytes(US_ASCII)));
    }

    private static void record(Channel channel, StringBuilder events) {
        channel.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext ctx, Object bytes) {
                events.append(((ByteBuf) bytes).toString(US_ASCII));
            }

            @Override
            public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
                events.append(event instanceof ChannelInputShutdownEvent ? "<fin>" : "");
            }

            @Override
            public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
                events.append(cause instanceof SocketException ? "<reset>" : cause);
            }

            @Override
            public void channelInactive(ChannelHandlerContext ctx) {
                events.append("<closed>");
            }
        });
    }
}
