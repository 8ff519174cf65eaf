// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.time.Duration;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.ds.format.Namespaces;

/** The settings of the data server that concern storing. They are described there. */
public record SendSettings(
        String dispatchTopic,
        String retryTopic,
        String notifyRetryTopic,
        Duration sendTimeout,
        Duration storeTimeout,
        long pendingMemory,
        boolean awaitSlave,
        boolean deliverFromMemory,
        BrokerChoice brokerChoice,
        ClientIdUse clientIdUse) {

    /** Bytes of a message. Brokers close the shared connection if a frame, with 32 KB of properties, is too large. */
    public static final int LARGEST_MESSAGE =
            Integer.getInteger("com.rocketmq.remoting.frameMaxLength", 1 << 24) - (1 << 16);

    /** For the {@link Spares}, beside {@link #pendingMemory}. */
    long spareMemory() {
        return pendingMemory / 2;
    }

    /** Stores the copies and references for messages of an MQTT topic. */
    String dispatchTopicFor(TopicName topic) {
        return Namespaces.topicFor(topic, dispatchTopic);
    }

    boolean isDispatchTopic(String topic) {
        return topic.equals(dispatchTopic) || Namespaces.local(topic).equals(dispatchTopic);
    }
}
