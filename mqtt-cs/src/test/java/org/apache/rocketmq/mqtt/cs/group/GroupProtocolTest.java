// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.junit.jupiter.api.Test;

final class GroupProtocolTest {

    private static final Message MESSAGE =
            new Message(new TopicName("a"), Payload.ofUtf8("m"), Qos.AT_LEAST_ONCE, false, new ClientId("c"));

    private static byte[] given(Message message) {
        GroupCall.Entry entry = new GroupCall.Entry(
                1, 1, Qos.AT_LEAST_ONCE, "broker", 0, 0, message, new QueueName("%LMQ%a"), false, 0, 0);
        return GroupProtocol.OF_QUEUES.request().encode(new GroupCall.Give(GroupName.ofQueue("q"), 1, List.of(entry)));
    }

    @Test
    void aConsumerAtAnotherGatewayGetsTheUserOfAMessage() {
        GroupCall.Give read =
                (GroupCall.Give) GroupProtocol.OF_QUEUES.request().decode(given(MESSAGE.withUser("anna")));

        assertThat(read.entries()).extracting("message.user").containsExactly("anna");
    }

    @Test
    void aMessageWithoutAUserHasTheTagThatFormat6Knows() {
        assertThat(given(MESSAGE)[0]).isEqualTo((byte) 4);
    }
}
