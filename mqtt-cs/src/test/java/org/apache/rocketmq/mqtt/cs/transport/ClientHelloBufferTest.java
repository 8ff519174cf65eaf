// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.cs.ConnectQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ClientHelloBufferTest {

    private final EmbeddedChannel loop = new EmbeddedChannel();
    private final ConnectQueue queue = new ConnectQueue(loop.eventLoop(), change -> {});
    private final List<String> begun = new ArrayList<>();
    private final List<EmbeddedChannel> channels = new ArrayList<>();

    @BeforeEach
    void freezeTime() {
        loop.freezeTime();
    }

    @AfterEach
    void stop() {
        channels.forEach(EmbeddedChannel::finishAndReleaseAll);
    }

    @Test
    void startsTheFirstAtOnceAndTheOthersInOrder() {
        say("a");
        EmbeddedChannel second = say("b");
        say("c");
        assertThat(begun).as("not in the same iteration").containsExactly("a");
        assertThat(second.config().isAutoRead()).isFalse();

        loop.runPendingTasks();

        assertThat(begun).containsExactly("a", "b", "c");
        assertThat(second.config().isAutoRead()).isTrue();
    }

    @Test
    void startsTheNewestWhenTheOldestIsAboutToGiveUp() {
        List.of("a", "b", "c").forEach(this::say);
        EmbeddedChannel impatient = say("impatient");
        loop.advanceTimeBy(4, TimeUnit.SECONDS);
        impatient.close().syncUninterruptibly();
        say("d");

        loop.runPendingTasks();

        assertThat(begun).containsExactly("a", "d", "c", "b");
    }

    @Test
    void mostTurnsGoToTheNewestIfOldClientsCanLeaveUnseen() {
        for (String name : List.of("a", "b", "c", "d", "e", "f", "g")) {
            queue.newTicket(() -> false).await(ConnectQueue.Step.HANDSHAKE, () -> begun.add(name));
        }
        loop.advanceTimeBy(4, TimeUnit.SECONDS);

        loop.runPendingTasks();

        assertThat(begun).containsExactly("a", "g", "f", "e", "b", "d", "c");
    }

    @Test
    void skipsAndReleasesClosedConnections() {
        say("a");
        ByteBuf hello = Unpooled.copiedBuffer("b", StandardCharsets.US_ASCII);
        EmbeddedChannel gone = say(hello);
        say("c");
        gone.close().syncUninterruptibly();

        loop.runPendingTasks();

        assertThat(begun).containsExactly("a", "c");
        assertThat(hello.refCnt()).isZero();
    }

    @Test
    void startsNoHandshakeWhileClaimsHaveAllPermits() {
        List<ConnectQueue.Ticket> claims = Stream.generate(() -> queue.newTicket(() -> true))
                .limit(ConnectQueue.PERMITS)
                .toList();
        claims.forEach(each -> each.await(ConnectQueue.Step.CLAIM, () -> {}));
        say("a");
        loop.advanceTimeBy(5, TimeUnit.SECONDS);
        loop.runPendingTasks();
        assertThat(begun).isEmpty();

        claims.get(0).release();
        loop.runPendingTasks();

        assertThat(begun).containsExactly("a");
    }

    private EmbeddedChannel say(String name) {
        return say(Unpooled.copiedBuffer(name, StandardCharsets.US_ASCII));
    }

    private EmbeddedChannel say(ByteBuf hello) {
        EmbeddedChannel channel = new EmbeddedChannel(new ClientHelloBuffer(queue), new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext ctx, Object message) {
                begun.add(((ByteBuf) message).toString(StandardCharsets.US_ASCII));
                ReferenceCountUtil.release(message);
            }
        });
        channels.add(channel);
        channel.writeInbound(hello);
        return channel;
    }
}
