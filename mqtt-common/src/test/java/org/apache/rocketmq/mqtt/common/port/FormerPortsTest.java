// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.junit.jupiter.api.Test;

/** Plug-ins of earlier releases use these methods and constructors. */
final class FormerPortsTest {

    @Test
    void reportsSubscriptionsToTheMethodWithThreeArguments() {
        List<TopicFilter> started = new ArrayList<>();
        ClientEvents plugIn = new ClientEvents() {
            @Override
            public boolean areUsed() {
                return true;
            }

            @Override
            public void add(ClientEvent event) {}

            @Override
            public void subscriptionStarted(ClientId client, TopicFilter filter, StartPoint from) {
                started.add(filter);
            }
        };

        plugIn.subscriptionStarted(new ClientId("c"), true, new TopicFilter("a"), StartPoint.EARLIEST);

        assertThat(started).containsExactly(new TopicFilter("a"));
    }

    @Test
    void derivesTheOriginOfAFoundMessage() {
        Message message = new Message(new TopicName("a"), Payload.EMPTY, Qos.AT_MOST_ONCE, false, null);

        assertThat(new MessageArchive.Found(message, "b", 1, 2, Set.of(new QueueName("q"))).isFromGateway())
                .isTrue();
        assertThat(new MessageArchive.Found(message, "b", 1, 2, Set.of()).isFromGateway())
                .isFalse();
    }
}
