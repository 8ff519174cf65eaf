// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.model;

import java.time.InstantSource;

/**
 * The will message of a client, published when its connection ends without DISCONNECT (MQTT 3.1.1 section 3.1.2.5).
 *
 * @param delaySeconds how long the will waits for the client to connect again (MQTT 5.0 section 3.1.3.2.2)
 * @param expirySeconds lifetime of the message from its publication on; {@link #NEVER}: unlimited
 * @param properties without an expiry time
 */
public record Will(
        TopicName topic,
        Payload payload,
        Qos qos,
        boolean retain,
        long delaySeconds,
        long expirySeconds,
        PublishProperties properties) {

    public static final long NEVER = -1;

    public Will(TopicName topic, Payload payload, Qos qos, boolean retain) {
        this(topic, payload, qos, retain, 0, NEVER, PublishProperties.NONE);
    }

    /** The message that is published now. */
    public Message message(ClientId client) {
        return message(client, InstantSource.system().millis());
    }

    /** The message that is published at a time, in milliseconds since 1970. */
    public Message message(ClientId client, long atMillis) {
        PublishProperties now =
                expirySeconds == NEVER ? properties : properties.expiringAt(atMillis + expirySeconds * 1_000);
        return new Message(topic, payload, qos, retain, client).with(now);
    }
}
