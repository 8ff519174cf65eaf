// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.mqtt;

import io.netty.buffer.ByteBuf;

/**
 * One message to publish.
 *
 * @param stamp the beginning of the payload
 * @param payloadBytes at least {@link Stamp#BYTES}, or 0, which clears a retained message [MQTT-3.3.1-10]
 * @param receipt the reference for its receipts; empty: it asks for none. Needs MQTT 5.0
 * @param expirySeconds 0: it does not expire. Needs MQTT 5.0
 */
public record Publish(
        String topic, int qos, boolean retain, Stamp stamp, int payloadBytes, String receipt, int expirySeconds) {
    public Publish(String topic, int qos, boolean retain, Stamp stamp, int payloadBytes) {
        this(topic, qos, retain, stamp, payloadBytes, "", 0);
    }

    public void writePayload(ByteBuf out) {
        if (payloadBytes > 0) {
            stamp.write(out);
            out.writeZero(payloadBytes - Stamp.BYTES);
        }
    }
}
