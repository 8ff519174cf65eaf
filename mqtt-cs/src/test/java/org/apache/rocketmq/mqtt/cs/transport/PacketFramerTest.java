// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PacketFramerTest {
    /** Bodies around the limits of the lengths in both protocols. */
    private static final int[] BODIES = {0, 2, 0, 123, 124, 127, 128, 16_383, 16_384, 65_531, 65_532, 0};

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 7, 1_000, 65_536, 1 << 20})
    void aFrameEndsWithEachPacketAndWithEachWrite(int bytesPerWrite) {
        SortedSet<Integer> expectedEnds = new TreeSet<>();
        byte[] all = {};
        for (int body : BODIES) {
            all = Bytes.joined(all, Bytes.frame(0xB0, Bytes.utf8("ä".repeat(body / 2) + "x".repeat(body % 2))));
            expectedEnds.add(all.length);
        }
        EmbeddedChannel server = new EmbeddedChannel(new WebSocket13FrameEncoder(false), new WebSocketFrameHandler());
        EmbeddedChannel client = new EmbeddedChannel(new WebSocket13FrameDecoder(false, false, all.length));

        for (int from = 0; from < all.length; from += bytesPerWrite) {
            int length = Math.min(bytesPerWrite, all.length - from);
            expectedEnds.add(from + length);
            server.writeOutbound(Unpooled.wrappedBuffer(all, from, length));
            while (!server.outboundMessages().isEmpty()) {
                client.writeInbound(server.outboundMessages().remove());
            }
        }

        byte[] received = new byte[all.length];
        List<Integer> ends = new ArrayList<>();
        int end = 0;
        for (BinaryWebSocketFrame frame = client.readInbound(); frame != null; frame = client.readInbound()) {
            int length = frame.content().readableBytes();
            frame.content().readBytes(received, end, length).release();
            end += length;
            ends.add(end);
        }
        assertThat(received).isEqualTo(all);
        assertThat(ends).isEqualTo(List.copyOf(expectedEnds));
    }
}
