// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.model;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A message of QoS 1 or 2 in flight to a client, from its first PUBLISH to the final acknowledgement (MQTT 3.1.1
 * section 4.4).
 *
 * @param packetId 1..65535
 * @param qos QoS 1 or 2, as sent
 * @param released whether the client has sent PUBREC; then PUBREL is sent again instead of PUBLISH
 * @param source where to read the message when it must be sent again
 */
public record Delivery(int packetId, Qos qos, boolean released, Source source) {

    public Delivery {
        if (packetId < 1 || packetId > 65_535) {
            throw new IllegalArgumentException("packetId: " + packetId + " (expected: 1..65535)");
        }
        if (qos == Qos.AT_MOST_ONCE) {
            throw new IllegalArgumentException("qos: " + qos + " (expected: 1 or 2)");
        }
    }

    public Delivery release() {
        return new Delivery(packetId, qos, true, source);
    }

    /**
     * Whether the message is given up when an operator moves the session to these positions. One of QoS 2 is not: the
     * client may keep its packet id until it gets PUBREL [MQTT-4.3.3-2].
     */
    public boolean isSkippedBy(Map<QueueName, StartPoint> positions) {
        return qos == Qos.AT_LEAST_ONCE
                && source instanceof Queued queued
                && queued.place
                        < positions
                                .getOrDefault(queued.queue, StartPoint.EARLIEST)
                                .at(queued.broker);
    }

    /** Where to read a message that must be sent again. */
    public sealed interface Source {}

    /**
     * The message is an entry of a light queue. Its place identifies it.
     *
     * @param offset offset in the light queue; not valid if the message was delivered before it was read from the
     *     broker
     * @param place offset in the broker's commit log
     */
    public record Queued(QueueName queue, String broker, long offset, long place) implements Source {

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Queued that
                    && place == that.place
                    && queue.equals(that.queue)
                    && broker.equals(that.broker);
        }

        @Override
        public int hashCode() {
            return Long.hashCode(place) * 31 + queue.hashCode();
        }
    }

    /** The session keeps the message itself, for example a retained message. */
    public record Held(Message message) implements Source {}
}
