// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.hostile;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.codec.IncompletePackets;
import org.apache.rocketmq.mqtt.cs.codec.Packet;
import org.apache.rocketmq.mqtt.cs.codec.PacketDecoder;

/**
 * The decoder reads the same packets however the bytes are split. The build runs the saved inputs. With
 * {@code JAZZER_FUZZ=1} in the environment and {@code -Djazzer.hooks=true}, Jazzer searches for more.
 */
final class FuzzedCodecTest {

    private static final int MAX_PACKET_SIZE = 4_096;

    @FuzzTest
    void fragmentationDoesNotMatterBeforeConnect(byte[] data) {
        check(data);
    }

    @FuzzTest
    void fragmentationDoesNotMatterAfterConnect(byte[] data) {
        check(Bytes.joined(Bytes.connect("c"), data));
    }

    @FuzzTest
    void fragmentationDoesNotMatterInMqtt31(byte[] data) {
        check(Bytes.joined(Bytes.connect31("c"), data));
    }

    private static void check(byte[] data) {
        List<String> whole = read(data, Math.max(1, data.length));
        assertThat(read(data, 1)).isEqualTo(whole);
        assertThat(read(data, 7)).isEqualTo(whole);
        for (int i = 0; i < whole.size() - 1; i++) {
            assertThat(whole.get(i)).as("before the last").doesNotStartWith("Fault");
        }
    }

    private static List<String> read(byte[] data, int step) {
        UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true, true);
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.pipeline()
                .addLast(new PacketDecoder(
                        Host.system(), channel, MAX_PACKET_SIZE, IncompletePackets.ofOneLoop(1, MAX_PACKET_SIZE)));
        List<String> read = new ArrayList<>();
        for (int from = 0; from < data.length; from += step) {
            byte[] piece = Arrays.copyOfRange(data, from, Math.min(data.length, from + step));
            channel.writeInbound(allocator.directBuffer().writeBytes(piece));
        }
        for (Object next = channel.readInbound(); next != null; next = channel.readInbound()) {
            read.add(
                    next instanceof Packet.Publish publish
                            ? publish
                                    + HexFormat.of().formatHex(publish.payload().bytes())
                            : next.toString());
        }
        channel.close().syncUninterruptibly();
        channel.runPendingTasks();
        assertThat(channel.<Object>readInbound()).as("read after the end").isNull();
        assertThat(allocator.metric().usedDirectMemory()).as("bytes in buffers").isZero();
        return read;
    }
}
