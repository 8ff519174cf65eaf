// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.ds.broker.SendCalls.Content;
import org.junit.jupiter.api.Test;

final class BatchBodyTest {

    private static final Map<String, String> SHARED = Map.of("CLUSTER", "north");

    @Test
    void writesTheSameBytesAsRocketMq() {
        List<Content> messages = List.of(
                new Content(Map.of("topic", "工厂/温度", "qos", "1"), Payload.of(new byte[] {1, 2, 3})),
                new Content(Map.of(), Payload.of(new byte[70_000])));

        assertThat(BatchBody.encode(messages, SHARED))
                .isEqualTo(MessageDecoder.encodeMessages(
                        messages.stream().map(BatchBodyTest::message).toList()));
    }

    @Test
    void sharedPropertiesReplaceThoseOfAMessage() throws Exception {
        Content message = new Content(Map.of("CLUSTER", "south"), Payload.of(new byte[1]));

        byte[] body = BatchBody.encode(List.of(message), SHARED);

        assertThat(MessageDecoder.decodeMessage(ByteBuffer.wrap(body)).getProperties())
                .isEqualTo(SHARED);
    }

    private static Message message(Content content) {
        Map<String, String> properties = new LinkedHashMap<>(content.properties());
        properties.putAll(SHARED);
        Message message = new Message();
        message.setBody(content.body().bytes());
        MessageAccessor.setProperties(message, properties);
        return message;
    }
}
