// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.wire.ClientPackets;
import org.apache.rocketmq.mqtt.common.wire.ServerPacket;
import org.junit.jupiter.api.Test;

final class MobileLinkTest {
    private final MobileLink link = new MobileLink(10_000);
    private final EmbeddedChannel channel = new EmbeddedChannel(link, new LargePackets());
    private final Publish image = new Publish("t", 0, false, new Stamp(1, 2, 3, 4), 20_000).withRandomPayload();

    private ByteBuf packet() {
        ByteBuf packet = Unpooled.buffer();
        Frames.publish(packet, false, image, 0, false);
        return packet;
    }

    @Test
    void pausesForTheTimeThatTheBytesWouldTake() {
        channel.freezeTime();
        channel.writeInbound(packet());
        channel.advanceTimeBy(1_999, TimeUnit.MILLISECONDS);
        channel.runPendingTasks();
        assertThat(channel.config().isAutoRead()).isFalse();
        channel.advanceTimeBy(1, TimeUnit.MILLISECONDS);
        channel.runPendingTasks();
        assertThat(channel.config().isAutoRead()).isTrue();
        channel.finishAndReleaseAll();
    }

    @Test
    void deadLinkPassesNeitherBytesNorTheEnd() {
        link.loseInput();
        link.loseOutput();
        assertThat(channel.writeInbound(packet())).isFalse();
        assertThat(channel.writeOutbound(packet())).isFalse();
        channel.close().syncUninterruptibly();
        assertThat(channel.isOpen()).isTrue();
        link.release();
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void shortenedPacketShowsAChangedByteAndLeavesTheNextPacketAlone() {
        ByteBuf bytes = packet();
        bytes.writeBytes(ClientPackets.acknowledgement(ServerPacket.PUBACK, 5));
        while (bytes.isReadable()) {
            channel.writeInbound(bytes.readRetainedSlice(Math.min(3, bytes.readableBytes())));
        }
        ByteBuf shortened = channel.readInbound();
        assertThat(Frames.readHeader(shortened))
                .isEqualTo(shortened.readableBytes())
                .isLessThan(300);
        shortened.skipBytes(shortened.readUnsignedShort());
        byte[] payload = image.payload();
        assertThat(LargePackets.matches(shortened, payload)).isTrue();
        payload[19_999]++;
        assertThat(LargePackets.matches(shortened, payload)).isFalse();
        ByteBuf next = channel.readInbound();
        assertThat(ByteBufUtil.hexDump(next)).isEqualTo("40020005");
        shortened.release();
        next.release();
    }
}
