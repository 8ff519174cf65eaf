// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.body;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.header;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.method;
import static org.apache.rocketmq.mqtt.cs.Bytes.joined;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.impl.AMQImpl.Basic;
import com.rabbitmq.client.impl.Method;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class FrameWriterTest {
    private static final Method DELIVER = new Basic.Deliver("tag", 1, false, "amq.topic", "a.b");
    private static final int MAX_PAYLOAD = FrameWriter.MIN_FRAME_SIZE - 8;

    private final EmbeddedChannel socket = new EmbeddedChannel();
    private final FrameWriter writer = new FrameWriter(socket);

    private byte[] written() {
        writer.close();
        ByteBuf frames = socket.readOutbound();
        byte[] bytes = ByteBufUtil.getBytes(frames);
        frames.release();
        assertThat(socket.finishAndReleaseAll()).isFalse();
        return bytes;
    }

    private static BasicProperties ofSize(int size) {
        return new BasicProperties.Builder()
                .headers(Map.of("a", "x".repeat(size - 25)))
                .build();
    }

    @Test
    void splitsABodyAtTheFrameSize() {
        String full = "x".repeat(MAX_PAYLOAD);

        assertThat(writer.send(7, DELIVER, new BasicProperties(), (full + "y").getBytes(UTF_8)))
                .isTrue();

        assertThat(written())
                .isEqualTo(joined(method(7, DELIVER), header(7, MAX_PAYLOAD + 1), body(7, full), body(7, "y")));
    }

    @Test
    void sendsNothingOfAMessageWhosePropertiesExceedAFrame() {
        assertThat(writer.send(1, DELIVER, ofSize(MAX_PAYLOAD + 1), new byte[0]))
                .isFalse();
        assertThat(writer.send(1, DELIVER, ofSize(MAX_PAYLOAD), new byte[0])).isTrue();

        assertThat(written()).isEqualTo(joined(method(1, DELIVER), header(1, 0, ofSize(MAX_PAYLOAD))));
    }
}
