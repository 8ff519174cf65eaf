// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.mqtt;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.SplittableRandom;

/**
 * One message to publish.
 *
 * @param stamp the beginning of the payload
 * @param payloadBytes at least {@link Stamp#BYTES}, or 0, which clears a retained message [MQTT-3.3.1-10]
 * @param receipt the reference for its receipts; empty: it asks for none. Needs MQTT 5.0
 * @param expirySeconds 0: it does not expire. Needs MQTT 5.0
 * @param random whether random bytes follow the stamp, which RocketMQ cannot compress, in place of zeros
 */
public record Publish(
        String topic,
        int qos,
        boolean retain,
        Stamp stamp,
        int payloadBytes,
        String receipt,
        int expirySeconds,
        boolean random) {
    public Publish(
            String topic, int qos, boolean retain, Stamp stamp, int payloadBytes, String receipt, int expirySeconds) {
        this(topic, qos, retain, stamp, payloadBytes, receipt, expirySeconds, false);
    }

    public Publish(String topic, int qos, boolean retain, Stamp stamp, int payloadBytes) {
        this(topic, qos, retain, stamp, payloadBytes, "", 0);
    }

    public Publish withRandomPayload() {
        return new Publish(topic, qos, retain, stamp, payloadBytes, receipt, expirySeconds, true);
    }

    public byte[] payload() {
        ByteBuf out = Unpooled.buffer(payloadBytes, payloadBytes);
        writePayload(out);
        return out.array();
    }

    public void writePayload(ByteBuf out) {
        if (payloadBytes > 0) {
            stamp.write(out);
            if (random) {
                byte[] rest = new byte[payloadBytes - Stamp.BYTES];
                new SplittableRandom(stamp.flow()).nextBytes(rest);
                out.writeBytes(rest);
            } else {
                out.writeZero(payloadBytes - Stamp.BYTES);
            }
        }
    }
}
