// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.remoting;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.sysflag.MessageSysFlag;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class EncodedMessagesTest {

    @Test
    void decodesTheMessagesAfterAnInvalidOne() throws Exception {
        ByteBuffer answer = ByteBuffer.allocate(4_096);
        answer.put(stored("first", 0, 0));
        answer.put(stored("says it is compressed and is not", 1, MessageSysFlag.COMPRESSED_FLAG));
        answer.put(stored("third", 2, 0));
        var messages = EncodedMessages.in(answer.array());
        assertThat(messages).extracting(MessageExt::getQueueOffset).containsExactly(0L, 1L, 2L);
        assertThat(messages).extracting(MessageExt::getTopic).containsExactly("topic", "", "topic");
        assertThat(messages).extracting(MessageExt::getCommitLogOffset).containsExactly(0L, 100L, 200L);
        assertThat(new String(messages.get(2).getBody(), StandardCharsets.UTF_8))
                .isEqualTo("third");
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "::1"})
    void leavesOutOnlyTheContentOfGateways(String host) throws Exception {
        List<Map<String, String>> properties = List.of(
                Map.of("mqttGateway", "1", "UNIQ_KEY", "A", "mqttKey", "A", "topic", "工厂"),
                Map.of("mqttGateway", "1", "UNIQ_KEY", "AB", "mqttKey", "A"),
                Map.of("mqttGateway", "1", "UNIQ_KEY", "A", "mqttKey", "A", "MAX_OFFSET", "3"),
                Map.of("no-mqttGateway", "1", "mqttGateways", "mqttGateway"),
                Map.of("mqttGateway", ""),
                Map.of(),
                Map.of("mqttGateway", "1"));
        ByteBuffer answer = ByteBuffer.allocate(4_096);
        for (int i = 0; i < properties.size(); i++) {
            answer.put(stored("body", i, 0, host, properties.get(i)));
        }

        List<MessageExt> messages = new EncodedMessages(answer.array(), null).withoutContentOfGateways();

        assertThat(messages)
                .extracting(MessageCodec::isFromGateway)
                .containsExactly(true, false, false, false, false, false, true);
        assertThat(messages).allMatch(each -> (each.getBody() == null) == MessageCodec.isFromGateway(each));
        assertThat(messages).allMatch(each -> each.getCommitLogOffset() == 100 * each.getQueueOffset());
        assertThat(messages).extracting(MessageExt::getQueueOffset).containsExactly(0L, 1L, 2L, 3L, 4L, 5L, 6L);
    }

    @Test
    void takesADamagedMessageForNoneOfAGateway() throws Exception {
        byte[] damaged = stored("body", 7, 0, "127.0.0.1", Map.of("mqttGateway", "1"));
        ByteBuffer.wrap(damaged).putInt(84, 100_000); // the length of the body

        List<MessageExt> messages = new EncodedMessages(damaged, null).withoutContentOfGateways();

        assertThat(messages)
                .singleElement()
                .matches(each ->
                        !MessageCodec.isFromGateway(each) && each.getTopic().isEmpty());
    }

    private static byte[] stored(String body, long offset, int sysFlag) throws Exception {
        return stored(body, offset, sysFlag, "127.0.0.1", Map.of());
    }

    private static byte[] stored(String body, long offset, int flags, String host, Map<String, String> properties)
            throws Exception {
        int sysFlag = host.contains(":")
                ? flags | MessageSysFlag.BORNHOST_V6_FLAG | MessageSysFlag.STOREHOSTADDRESS_V6_FLAG
                : flags;
        MessageExt message = new MessageExt();
        message.setTopic("topic");
        message.setBody(body.getBytes(StandardCharsets.UTF_8));
        message.setQueueOffset(offset);
        message.setCommitLogOffset(offset * 100);
        message.setSysFlag(sysFlag);
        MessageAccessor.setProperties(message, properties);
        message.setBornHost(new InetSocketAddress(host, 1));
        message.setStoreHost(new InetSocketAddress(host, 1));
        byte[] encoded = MessageDecoder.encode(message, false);
        ByteBuffer.wrap(encoded).putInt(36, sysFlag);
        return encoded;
    }
}
