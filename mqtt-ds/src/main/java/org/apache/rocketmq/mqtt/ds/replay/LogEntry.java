// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.replay;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.format.Brought;
import org.apache.rocketmq.mqtt.ds.format.InnerBatches;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;

/**
 * A message in a consume queue.
 *
 * @param topic by which subscribers are found; the message may show another one
 * @param stored in a batch, its offset is its number there and its position that of the batch plus this number; otherwise
 *     the offset is 0
 */
record LogEntry(TopicName topic, StoredMessage stored, long queueOffset) {
    long position() {
        return stored.commitLogOffset();
    }

    /** The MQTT messages that a stored message or batch has for the wanted topics. */
    static List<LogEntry> in(MessageExt read, Broker broker, ReplayContext context, Predicate<TopicName> isWanted) {
        List<MessageExt> parts = InnerBatches.isBatch(read) ? InnerBatches.unwrap(List.of(read)) : List.of(read);
        List<LogEntry> entries = new ArrayList<>(1);
        long position = broker.positionOf(read.getCommitLogOffset());
        for (int number = 0; number < parts.size(); number++) {
            MessageExt part = parts.get(number);
            context.parents.removeCopiedProperties(part);
            boolean isForDevices = context.cluster.openTopics().reachesDevices(part) && !Brought.isCopy(part);
            TopicName topic = isForDevices ? MessageCodec.topicOf(part) : null;
            Message message = topic == null || !isWanted.test(topic) ? null : MessageCodec.decode(part);
            if (topic != null && message != null) {
                // Receipts are about the first delivery.
                Message plain = message.properties().receipt() == null
                        ? message
                        : message.with(message.properties().withReceipt(null));
                entries.add(new LogEntry(
                        topic,
                        new StoredMessage(plain, number, position + number, read.getStoreTimestamp()),
                        read.getQueueOffset()));
            }
        }
        return entries;
    }

    /** The log position behind a stored message or batch. */
    static long behind(MessageExt read, Broker broker) {
        int parts =
                InnerBatches.isBatch(read) ? InnerBatches.unwrap(List.of(read)).size() : 1;
        return broker.positionOf(read.getCommitLogOffset()) + parts;
    }
}
