// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.junit.jupiter.api.Test;

final class InboundDecoderTest {
    @Test
    void needsLittleMemoryIfNoReadEndsWithAPacket() {
        UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(false, true);
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.pipeline()
                .addLast(new PacketDecoder(Host.system(), channel, 1_024, IncompletePackets.ofOneLoop(1, 1_024)));
        channel.writeInbound(
                allocator.heapBuffer().writeBytes(Bytes.connect("c")).writeByte(0xC0));

        for (int i = 0; i < 2_000; i++) { // the end of one PINGREQ and the start of the next
            channel.writeInbound(allocator.heapBuffer().writeShort(0x00C0));
        }

        assertThat(allocator.metric().usedHeapMemory()).isLessThan(1_024);
        assertThat(channel.inboundMessages()).hasSize(2_001).hasOnlyElementsOfType(Packet.class);
        channel.finishAndReleaseAll();
    }
}
