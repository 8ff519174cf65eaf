// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.junit.jupiter.api.Test;

final class PublishTurnsTest {
    private static final byte[] PUBLISH = Bytes.publish("a", "m", 0, 0);

    /** Runs no task until the test says so. */
    private final EmbeddedChannel loop = new EmbeddedChannel();

    private final PublishTurns turns = new PublishTurns(loop.eventLoop(), new CountingMeters());

    private EmbeddedChannel connect() {
        EmbeddedChannel client = new EmbeddedChannel();
        PacketDecoder decoder = new PacketDecoder(Host.system(), client, 1_024, IncompletePackets.ofOneLoop(1, 1_024));
        client.pipeline().addLast(decoder);
        client.writeInbound(Unpooled.wrappedBuffer(Bytes.connect("c")));
        client.releaseInbound();
        decoder.waitFor(turns);
        return client;
    }

    private EmbeddedChannel publishing(int messages) {
        ByteBuf bytes = Unpooled.buffer();
        for (int i = 0; i < messages; i++) {
            bytes.writeBytes(PUBLISH);
        }
        EmbeddedChannel client = connect();
        client.writeInbound(bytes);
        return client;
    }

    @Test
    void furtherMessagesWaitWhileOtherPacketsPass() {
        EmbeddedChannel flooding = publishing(PublishTurns.PER_TURN + 1);
        EmbeddedChannel next = publishing(1);
        EmbeddedChannel subscriber = connect();
        subscriber.writeInbound(Unpooled.wrappedBuffer(Bytes.pubAck(1), Bytes.pingReq()));

        assertThat(flooding.inboundMessages()).hasSize(PublishTurns.PER_TURN);
        assertThat(next.inboundMessages()).isEmpty();
        assertThat(next.config().isAutoRead()).isFalse();
        assertThat(next.pipeline().get(PacketDecoder.class).isThrottled())
                .as("its keep-alive waits")
                .isTrue();
        assertThat(subscriber.inboundMessages()).hasSize(2);

        loop.runScheduledPendingTasks();
        assertThat(flooding.inboundMessages()).hasSize(PublishTurns.PER_TURN + 1);
        assertThat(next.inboundMessages()).hasSize(1);
        assertThat(next.config().isAutoRead()).isTrue();
    }

    @Test
    void theLastMessagesOfAConnectionDoNotWait() {
        publishing(PublishTurns.PER_TURN);
        EmbeddedChannel closed = publishing(2);
        EmbeddedChannel halfClosed = publishing(2);
        EmbeddedChannel takenOver = publishing(2);

        closed.pipeline().fireChannelInactive();
        halfClosed.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        takenOver.pipeline().get(PacketDecoder.class).ignoreHolds();
        takenOver.runPendingTasks();

        assertThat(List.of(closed, halfClosed, takenOver)).allSatisfy(client -> {
            assertThat(client.inboundMessages()).hasSize(2);
            assertThat(client.pipeline().get(PacketDecoder.class).isThrottled()).isFalse();
        });
    }
}
