// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.state.rows;

import java.util.Objects;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * A retained message without its topic, which is the key.
 *
 * @param atMillis when the message was created, according to its sender; {@link #UNKNOWN} for old messages
 * @param epoch epoch of the claim that published the message; 0 if it is unknown or there was none
 * @param deletedAt when the message is deleted because it has expired, by the clock of the state; 0: never
 */
public record RetainedRow(
        long atMillis,
        long revision,
        long epoch,
        Payload payload,
        Qos qos,
        boolean retain,
        @Nullable ClientId publisher,
        PublishProperties properties,
        long deletedAt,
        LastWrite.Kind kind) {
    public static final long UNKNOWN = 0;

    public static RetainedRow of(Message message, long atMillis, long revision, long epoch, long deletedAt) {
        return of(message, new LastWrite(atMillis, epoch, null, null), revision, deletedAt);
    }

    public static RetainedRow of(Message message, LastWrite write, long revision, long deletedAt) {
        return new RetainedRow(
                write.atMillis(),
                revision,
                write.epoch(),
                message.payload(),
                message.qos(),
                message.retain(),
                message.publisher(),
                message.properties(),
                deletedAt,
                Objects.requireNonNullElse(write.kind(), LastWrite.Kind.PUBLISHED));
    }

    public Message message(byte[] topic) {
        return new Message(new TopicName(Keys.text(topic)), payload, qos, retain, publisher, revision, properties);
    }
}
