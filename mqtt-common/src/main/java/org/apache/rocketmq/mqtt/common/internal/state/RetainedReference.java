// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.state;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;

/**
 * Stands for a retained message in flight, so that sessions keep and store no copies of its payload. It is a message
 * without a payload, which no retained message is [MQTT-3.3.1-11]. Its correlation data has the size and the CRC-32C of
 * the payload.
 */
public final class RetainedReference {
    private RetainedReference() {}

    public static Delivery.Held to(Message retained, long fingerprint) {
        Payload print =
                Payload.of(ByteBuffer.allocate(Long.BYTES).putLong(fingerprint).array());
        return new Delivery.Held(new Message(retained.topic(), Payload.EMPTY, retained.qos(), true, null)
                .with(new PublishProperties(false, 0, null, null, print, List.of(), false, null)));
    }

    public static boolean is(Delivery.Held held) {
        return held.message().payload().isEmpty() && held.message().properties().correlationData() != null;
    }

    public static boolean refersTo(Delivery.Held reference, long fingerprint) {
        return fingerprintIn(reference) == fingerprint;
    }

    /** Also for a message that is no reference. */
    public static int payloadSize(Delivery.Held held) {
        return is(held)
                ? (int) (fingerprintIn(held) >>> Integer.SIZE)
                : held.message().payload().size();
    }

    private static long fingerprintIn(Delivery.Held reference) {
        return ByteBuffer.wrap(
                        Objects.requireNonNull(reference.message().properties().correlationData())
                                .bytes())
                .getLong();
    }

    /** Equal payloads have equal results. A publisher can cause that for different ones, too. */
    public static long fingerprint(Payload payload) {
        CRC32C checksum = new CRC32C();
        checksum.update(payload.bytes());
        return (long) payload.size() << Integer.SIZE | checksum.getValue();
    }
}
