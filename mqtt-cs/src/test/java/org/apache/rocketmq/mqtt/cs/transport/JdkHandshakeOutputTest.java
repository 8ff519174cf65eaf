// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.transport;

import static org.apache.rocketmq.mqtt.cs.Bytes.bytes;
import static org.apache.rocketmq.mqtt.cs.Bytes.joined;
import static org.apache.rocketmq.mqtt.cs.Bytes.number;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;

final class JdkHandshakeOutputTest {

    @Test
    void cutsOnlyAMessageThatDoesNotFit() throws Exception {
        EmbeddedChannel channel = new EmbeddedChannel(
                new JdkHandshakeOutput(SSLContext.getDefault().createSSLEngine(), 512));
        byte[] large = message(600);
        byte[] flight = joined(message(90), message(512), large, message(4));
        byte[] changeCipher = bytes(20, 3, 3, 0, 1, 1);
        byte[] encrypted = record(bytes(0xFF, 0xFF, 0xFF, 0xFF, 0xFF));

        for (int at = 0; at < flight.length; at += 512) {
            channel.writeOutbound(
                    Unpooled.wrappedBuffer(record(Arrays.copyOfRange(flight, at, Math.min(flight.length, at + 512)))));
        }
        channel.writeOutbound(Unpooled.wrappedBuffer(changeCipher), Unpooled.wrappedBuffer(encrypted));

        ByteArrayOutputStream sent = new ByteArrayOutputStream();
        for (ByteBuf each = channel.readOutbound(); each != null; each = channel.readOutbound()) {
            sent.writeBytes(ByteBufUtil.getBytes(each));
            each.release();
        }
        assertThat(sent.toByteArray())
                .isEqualTo(joined(
                        record(message(90)),
                        record(message(512)),
                        record(Arrays.copyOf(large, 512)),
                        record(Arrays.copyOfRange(large, 512, 600)),
                        record(message(4)),
                        changeCipher,
                        encrypted));
        channel.finishAndReleaseAll();
    }

    private static byte[] message(int size) {
        return joined(bytes(11, 0), number(size - 4), new byte[size - 4]);
    }

    private static byte[] record(byte[] content) {
        return joined(bytes(22, 3, 3), number(content.length), content);
    }
}
