// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.connection;

import java.util.List;
import org.apache.rocketmq.mqtt.amqp.channel.VirtualHost;
import org.apache.rocketmq.mqtt.amqp.mapping.AmqpMessage;
import org.apache.rocketmq.mqtt.amqp.mapping.ApsaraMapping;
import org.apache.rocketmq.mqtt.amqp.mapping.MessageMapping;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMessage;

/** The virtual host of the service SDK of ApsaraMQ for MQTT, which names topics and declares nothing. */
final class ApsaraHost implements VirtualHost {
    @Override
    public boolean hasExchanges() {
        return false;
    }

    @Override
    public Message toMessage(AmqpMessage sent, ClientId publisher, long nowMillis) {
        return ApsaraMapping.toMessage(sent, publisher, nowMillis);
    }

    @Override
    public AmqpMessage toSend(GroupMessage message, Message whole, long nowMillis) {
        return ApsaraMapping.toAmqp(whole, MessageMapping.idOf(message.source()), message.storedAtMillis(), nowMillis);
    }

    @Override
    public List<TopicFilter> implicitBindings(String queue) {
        if (queue.equals("STATUS")) {
            throw new IllegalArgumentException(
                    "status notices are not supported (expected: events at $SYS/brokers/+/clients/#)");
        }
        return List.of(ApsaraMapping.filterOf(queue));
    }
}
