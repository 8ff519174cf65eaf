// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.connection;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.impl.AMQImpl.Basic;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.topic.QueueIds;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMessage;
import org.junit.jupiter.api.Test;

final class MessageOriginTest extends WireTestBase {
    @Test
    void aRepeatedMessageKeepsItsId() {
        WireClient client = gateway.connect().consume(1);
        gateway.store("a");
        client.send(1, new Basic.Reject(1, true));
        gateway.passSeconds(2);
        client.send(1, new Basic.Ack(2, false));
        gateway.store("b");

        client.expect("basic.deliver", "a", "basic.deliver", "a", "basic.deliver", "b");
        List<String> ids =
                client.properties.stream().map(BasicProperties::getMessageId).toList();
        assertThat(ids.get(0)).isNotEmpty().isEqualTo(ids.get(1)).isNotEqualTo(ids.get(2));
    }

    @Test
    void theSdkOfApsaraMqGetsTheStoredTime() {
        Message whole = new Message(new TopicName("a/b"), Payload.EMPTY, Qos.AT_LEAST_ONCE, false, null);
        GroupMessage message = new GroupMessage(
                new SessionStore.Claim(QueueIds.sessionOf("a"), 1),
                1,
                Qos.AT_LEAST_ONCE,
                new Delivery.Queued(new QueueName("%LMQ%a"), "broker-a", 3, 4_711),
                new FakePorts().newCache().keepRetained(whole),
                0,
                false,
                5_000);

        BasicProperties sent = new ApsaraHost().toSend(message, whole, 9_000).properties();

        assertThat(sent.getHeaders()).containsEntry("bornTime", "5000");
        assertThat(sent.getMessageId()).isEqualTo("broker-a-4711");
    }
}
