// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.ds.broker.Broker;

/**
 * The spare of an acknowledged message.
 *
 * @param queues the light queues that got it; none if another spare has its entry
 * @param key the unique key of the message in its parent topic
 * @param own further properties, which only a copy for one client has
 * @param position in the log
 * @param place the log position in its light queues. It is behind {@code position} for a message of a burst
 */
record MessageSpare(
        Message message,
        SenderKey sender,
        List<QueueName> queues,
        String key,
        Map<String, String> own,
        long position,
        long place)
        implements Spare {
    /** Approximate bytes of this record, and of what only it refers to. */
    private static final int OWN_BYTES = 200;

    @Override
    public long weight() {
        return OWN_BYTES + (long) message.weight();
    }

    Message lostAt(Broker broker) {
        return queues.isEmpty() ? message : Spare.lostAt(broker, place, message);
    }

    @Override
    public String topic() {
        return message.topic().value();
    }

    @Override
    public long firstPlace() {
        return Spare.firstPlace(message, place);
    }

    /** Whether the broker has kept the message, and lost only its entry. */
    boolean isKeptAt(Broker broker) {
        return !broker.isOfEarlierGeneration(position);
    }
}
