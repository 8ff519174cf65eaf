// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.Host;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.cs.codec.PublishEncoder.Head;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PublishEncoderTest {

    private static final Head HEAD = new Head(Qos.AT_MOST_ONCE, 0, false, false, List.of());

    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true, true);

    @AfterEach
    void releasesEverything() {
        assertThat(allocator.metric().usedDirectMemory()).isZero();
    }

    private static Message message(int propertyLength, int payloadLength) {
        PublishProperties properties = new PublishProperties(
                false, 0, null, null, null, List.of(new UserProperty("", "x".repeat(propertyLength - 5))));
        return new Message(new TopicName("topic"), Payload.of(new byte[payloadLength]), Qos.AT_MOST_ONCE, false, null)
                .with(properties);
    }

    private int encode(PublishEncoder encoder, Message message) {
        ByteBuf packet = encoder.encode(message, HEAD, null, allocator);
        int size = packet.readableBytes();
        packet.release();
        return size;
    }

    /** A new alias can make both length fields longer. */
    @ParameterizedTest
    @ValueSource(ints = {110, 124, 125, 126, 127, 128})
    void aNewAliasDoesNotExceedTheMaximumPacketSize_MQTT5_3_1_2_24(int propertyLength) {
        for (int payload = 16_383 - 8 - propertyLength - 10; payload < 16_383 - propertyLength; payload++) {
            Message message = message(propertyLength, payload);
            int size = encode(new PublishEncoder(Host.system(), Integer.MAX_VALUE, 0), message);
            for (int limit = size; limit < size + 8; limit++) {
                PublishEncoder encoder = new PublishEncoder(Host.system(), limit, 1);
                assertThat(encoder.accepts(message, Qos.AT_MOST_ONCE, List.of()))
                        .isTrue();
                assertThat(encode(encoder, message)).isBetween(size, limit);
                assertThat(encode(encoder, message)).isLessThanOrEqualTo(size);
            }
            assertThat(new PublishEncoder(Host.system(), size - 1, 1).accepts(message, Qos.AT_MOST_ONCE, List.of()))
                    .isFalse();
        }
    }
}
