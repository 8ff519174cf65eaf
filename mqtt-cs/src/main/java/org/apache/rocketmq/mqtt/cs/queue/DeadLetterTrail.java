// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.queue;

import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.internal.topic.QueueIds;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.cs.group.Death;

/**
 * Ends cycles of dead letters that no consumer takes part in. A dead letter names the queues that it has left since it was
 * published or rejected, and these do not take it again.
 */
final class DeadLetterTrail {
    private static final String PROPERTY = "mqttLeftQueue";

    private DeadLetterTrail() {}

    /** @param queue the direct queue of a named queue, which identifies it with few bytes */
    static boolean hasLeft(Message message, QueueName queue) {
        return isDeadLetter(message) && message.properties().userProperties().contains(entryOf(queue));
    }

    /** Only the gateway publishes in the name of a queue, so clients cannot invent a trail. */
    private static boolean isDeadLetter(Message message) {
        return message.publisher() != null && QueueIds.isSession(message.publisher());
    }

    /** Subscribers see the property, so it has the name that the queue would have in the default tenant. */
    private static UserProperty entryOf(QueueName queue) {
        ClientId session = LmqNames.clientOf(queue);
        return new UserProperty(
                PROPERTY,
                (session == null || Tenant.of(session).isDefault()
                                ? queue
                                : LmqNames.ofDirectQueue(Tenant.local(session)))
                        .value());
    }

    /** The dead letter of a message as it is stored: with its trail, and never retained. */
    static Message extend(Message letter, Message before, QueueName queue, Death death) {
        List<UserProperty> all = new ArrayList<>(letter.properties().userProperties());
        all.removeIf(each -> each.name().equals(PROPERTY));
        if (death != Death.REJECTED) {
            before.properties().userProperties().stream()
                    .filter(each -> each.name().equals(PROPERTY) && isDeadLetter(before))
                    .forEach(all::add);
            all.add(entryOf(queue));
        }
        return new Message(
                letter.topic(),
                letter.payload(),
                letter.qos(),
                false,
                letter.publisher(),
                0,
                letter.properties().withUserProperties(all));
    }
}
