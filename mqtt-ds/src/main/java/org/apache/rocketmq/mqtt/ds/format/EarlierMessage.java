// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.format;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.QueueName;

/**
 * Names a message that its publisher sent before the one that has this in {@link MessageProperties#EARLIER}, and that
 * other gateways may not have been told of. See ADR 022.
 *
 * @param position in the commit log, with the log generation
 */
public record EarlierMessage(QueueName queue, String broker, long position) {

    private static final int MOST_BYTES = 4_000;
    /** Of all properties. The rest of RocketMQ's 32,767 bytes is for the offsets and names that brokers add. */
    private static final int MOST_BYTES_OF_ALL = 22_000;

    /** Adds the first messages to the properties of a later one, as many as there is room for. */
    public static void write(List<EarlierMessage> messages, Map<String, String> properties) {
        int room = MOST_BYTES_OF_ALL
                - MessageDecoder.messageProperties2String(properties).getBytes(StandardCharsets.UTF_8).length;
        room = Math.min(room, MOST_BYTES);
        StringJoiner text = new StringJoiner(",");
        for (EarlierMessage each : messages) {
            String entry = each.position + " " + each.queue.value() + " " + each.broker;
            room -= entry.getBytes(StandardCharsets.UTF_8).length + 1;
            if (room >= 0) {
                text.add(entry);
            }
        }
        if (text.length() > 0) {
            properties.put(MessageProperties.EARLIER, text.toString());
        }
    }

    /** Those that a stored message names. Entries that are not valid are left out. */
    public static List<EarlierMessage> namedBy(MessageExt stored) {
        String text = stored.getUserProperty(MessageProperties.EARLIER);
        if (text == null || !MessageCodec.isFromGateway(stored)) {
            return List.of();
        }
        List<EarlierMessage> messages = new ArrayList<>();
        for (String entry : text.split(",", -1)) {
            String[] fields = entry.split(" ", 3);
            long position = MessageCodec.numberIn(fields[0], Long.MAX_VALUE);
            QueueName queue = fields.length == 3 ? MessageCodec.queueName(fields[1]) : null;
            if (queue != null && position >= 0) {
                messages.add(new EarlierMessage(queue, fields[2], position));
            }
        }
        return messages;
    }
}
