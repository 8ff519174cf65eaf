// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.transport;

import static org.apache.rocketmq.mqtt.cs.Bytes.joined;
import static org.apache.rocketmq.mqtt.cs.Bytes.publish;
import static org.apache.rocketmq.mqtt.cs.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SmallRecordsTest {

    private static final byte[] SMALL = publish("t", "s".repeat(194));
    private static final byte[] LARGE = publish("t", "l".repeat(4_994));

    private final EmbeddedChannel mqtt = new EmbeddedChannel(new SmallRecords(Boundaries.ofMqtt()));

    @Test
    void smallPacketsShareARecordAndALargeOneHasItsOwn() {
        List<byte[]> packets = new ArrayList<>(Collections.nCopies(7, SMALL));
        packets.addAll(List.of(LARGE, LARGE, SMALL));
        byte[] all = joined(packets.toArray(byte[][]::new));

        assertThat(records(mqtt, packets)).containsExactly(1_000, 400, 5_000, 5_000, 200);
        assertThat(records(mqtt, List.of(all))).as("as at a front").containsExactly(1_000, 400, 5_000, 5_000, 200);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 199, 777, 3_000})
    void smallPacketsGetSmallRecordsInPiecesOfAnySize(int size) {
        byte[] all = joined(Collections.nCopies(30, SMALL).toArray(byte[][]::new));
        List<byte[]> pieces = new ArrayList<>();
        for (int at = 0; at < all.length; at += size) {
            pieces.add(Arrays.copyOfRange(all, at, Math.min(all.length, at + size)));
        }

        assertThat(records(mqtt, pieces)).hasSizeLessThan(12).allMatch(each -> each <= 1_024);
    }

    @Test
    void followsTheFramesOfAWebSocket() {
        EmbeddedChannel channel = new EmbeddedChannel(new SmallRecords(new WebSocketBoundaries()));
        byte[] packets = joined(
                publish("t", "x"), LARGE, publish("t", "h".repeat(69_993)), SMALL, SMALL, SMALL, SMALL, SMALL, SMALL);
        ByteBuf frames = (ByteBuf) new PacketFramer().frame(Unpooled.wrappedBuffer(packets), channel.alloc());
        List<byte[]> writes = List.of(utf8("HTTP/1.1 101\r\n\r\n"), ByteBufUtil.getBytes(frames));
        frames.release();

        assertThat(records(channel, writes)).containsExactly(16 + 8, 5_004, 70_010, 1_020, 204);
    }

    /** Netty would copy a batch with a part on the heap into one buffer, and so into one record. */
    @Test
    void aBatchHasADirectPartForEachRecord() {
        mqtt.pipeline().get(SmallRecords.class).useBatches();
        for (int i = 0; i < 7; i++) {
            ByteBuf packet = (i == 5 ? Unpooled.buffer() : Unpooled.directBuffer()).writeBytes(LARGE);
            var _ = mqtt.pipeline().write(packet, mqtt.voidPromise());
        }
        mqtt.flush();

        assertThat(mqtt.outboundMessages())
                .extracting(each -> ((ByteBuf) each).nioBufferCount())
                .containsExactly(3, 2, 1, 1);
        mqtt.finishAndReleaseAll();
    }

    @Test
    void aWriteIsDoneWithItsLastRecord() {
        ChannelFuture written = mqtt.write(Unpooled.wrappedBuffer(joined(LARGE, SMALL)));
        assertThat(written.isDone()).isFalse();

        mqtt.flush();

        assertThat(written.isSuccess()).isTrue();
        assertThat(mqtt.outboundMessages()).hasSize(2);
        mqtt.finishAndReleaseAll();
    }

    /** Returns the sizes of the records, and checks their content. */
    private static List<Integer> records(EmbeddedChannel channel, List<byte[]> writes) {
        for (byte[] each : writes) {
            var _ = channel.pipeline().write(Unpooled.wrappedBuffer(each), channel.voidPromise());
        }
        channel.flush();
        List<Integer> sizes = new ArrayList<>();
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (ByteBuf each = channel.readOutbound(); each != null; each = channel.readOutbound()) {
            sizes.add(each.readableBytes());
            all.writeBytes(ByteBufUtil.getBytes(each));
            each.release();
        }
        assertThat(all.toByteArray()).isEqualTo(joined(writes.toArray(byte[][]::new)));
        return sizes;
    }
}
