// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.channel;

import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMessage;

/**
 * Replaces a reply address to which the consumer may not publish. The refusal of its answer would close its channel before
 * the acknowledgement, so one request of a device would come again for ever.
 */
final class DeniedReplies {
    /** Messages to this topic are dropped. */
    static final TopicName TOPIC = new TopicName("$denied-reply");

    private DeniedReplies() {}

    static GroupMessage redirect(GroupMessage request, Access access) {
        PublishProperties sent = request.message().properties();
        if (sent.responseTopic() == null || access.mayPublish(sent.responseTopic())) {
            return request;
        }
        Message changed = request.message()
                .with(new PublishProperties(
                        sent.isText(),
                        sent.expiresAtMillis(),
                        sent.contentType(),
                        TOPIC,
                        sent.correlationData(),
                        sent.userProperties(),
                        sent.hasPayloadFormat(),
                        sent.receipt()));
        return new GroupMessage(
                request.group(),
                request.packetId(),
                request.qos(),
                request.source(),
                changed,
                request.expiresAtMillis(),
                request.isRedelivered(),
                request.storedAtMillis());
    }
}
