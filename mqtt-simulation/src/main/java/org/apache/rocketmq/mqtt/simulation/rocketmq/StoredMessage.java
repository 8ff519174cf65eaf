// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.rocketmq;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.ds.format.Brought;

/** A record of a commit log. A master and its slave share the object, so identity tells it from a later one at its offset. */
public final class StoredMessage {
    final MessageExt message;
    /** Its consume queue, and then its light queues. */
    final List<QueueKey> queues;
    /** Whether a server has told a client that it is stored, or has put it into its index. */
    boolean wasShown;
    /** Whether the current master lacks it. */
    boolean isLost;
    /** Whether it was reported as destroyed. */
    boolean isReported;

    private final byte[] bytes;

    StoredMessage(MessageExt message, List<QueueKey> queues) {
        this.message = message;
        this.queues = queues;
        try {
            this.bytes = MessageDecoder.encode(message, false);
        } catch (Exception e) { // declared for compression
            throw new IllegalStateException(e);
        }
    }

    public String topic() {
        return message.getTopic();
    }

    public String broker() {
        return message.getBrokerName();
    }

    public int queueId() {
        return message.getQueueId();
    }

    public Map<String, String> properties() {
        return message.getProperties();
    }

    public byte[] body() {
        return message.getBody();
    }

    /** On the wall clock of the sender. */
    public long sentMillis() {
        return message.getBornTimestamp();
    }

    /** Whether the current master lacks it. */
    public boolean isLost() {
        return isLost;
    }

    /** Such a copy is only for the consumers of its topic, and does not replace the message in the default topic. */
    public boolean isBrought() {
        return Brought.isCopy(message);
    }

    long offset() {
        return message.getCommitLogOffset();
    }

    int size() {
        return bytes.length;
    }

    long end() {
        return offset() + size();
    }

    public long storedMillis() {
        return message.getStoreTimestamp();
    }

    String id() {
        return MessageDecoder.createMessageId(message.getStoreHost(), offset());
    }

    /** Payloads of the clients begin with their name and a semicolon. */
    @Override
    public String toString() {
        String start = new String(body(), 0, Math.min(8, body().length), StandardCharsets.US_ASCII);
        return "%s at %s:%d in %s, key %s, once %s"
                .formatted(
                        start.matches("(?s)\\w+;.*") ? start.substring(0, start.indexOf(';')) : "an entry",
                        broker(),
                        offset(),
                        queues.stream().map(QueueKey::topic).toList(),
                        properties().get("UNIQ_KEY"),
                        properties().get("mqttOnce"));
    }

    /** The body of an answer with these messages. */
    static byte[] encode(List<StoredMessage> messages) {
        ByteBuffer all = ByteBuffer.allocate(
                messages.stream().mapToInt(StoredMessage::size).sum());
        messages.forEach(each -> all.put(each.bytes));
        return all.array();
    }
}
