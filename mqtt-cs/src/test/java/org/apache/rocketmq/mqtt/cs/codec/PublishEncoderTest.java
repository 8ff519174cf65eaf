// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.cs.codec.PublishEncoder.Head;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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

    private byte[] bytesOf(ByteBuf packet) {
        byte[] bytes = ByteBufUtil.getBytes(packet);
        packet.release();
        return bytes;
    }

    @ParameterizedTest
    @CsvSource({
        "topic, $tenant:acme/topic",
        "a, $tenant:acme/a",
        "$SYS/x, $tenant:acme$SYS/x",
        "$sp/p1/a, $sp/p1/$tenant:acme/a"
    })
    void aClientOfATenantGetsTheSameBytesAsOthers(String local, String qualified) {
        Message plain = new Message(new TopicName(local), Payload.ofUtf8("x"), Qos.AT_MOST_ONCE, false, null);
        Message ofTenant = new Message(new TopicName(qualified), plain.payload(), plain.qos(), false, null);
        assertThat(bytesOf(PublishFrame.of(ofTenant, plain.qos(), allocator).give(0)))
                .isEqualTo(
                        bytesOf(PublishFrame.of(plain, plain.qos(), allocator).give(0)));
        for (int limit = 5; limit < 30; limit++) {
            PublishEncoder expected = new PublishEncoder(Host.system(), limit, 1);
            PublishEncoder actual = new PublishEncoder(Host.system(), limit, 1);
            assertThat(actual.accepts(ofTenant, plain.qos(), List.of()))
                    .isEqualTo(expected.accepts(plain, plain.qos(), List.of()));
            for (int packet = 0; packet < 2; packet++) { // the second one may have only the alias
                assertThat(bytesOf(actual.encode(ofTenant, HEAD, null, allocator)))
                        .isEqualTo(bytesOf(expected.encode(plain, HEAD, null, allocator)));
            }
        }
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
