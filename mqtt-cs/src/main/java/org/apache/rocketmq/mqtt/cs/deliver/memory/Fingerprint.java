// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver.memory;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.UUID;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.runtime.Sha256;

/** Identifies the stored copy of a message without keeping it: 128 bits of the SHA-256 of its topic and payload. */
public record Fingerprint(long high, long low) {

    public static Fingerprint of(Message message) {
        MessageDigest digest = Sha256.digest();
        digest.update(message.topic().value().getBytes(StandardCharsets.UTF_8));
        digest.update((byte) 0); // separates topic and payload: no topic contains it
        ByteBuffer sum = ByteBuffer.wrap(digest.digest(message.payload().bytes()));
        return new Fingerprint(sum.getLong(), sum.getLong());
    }

    public static Fingerprint parse(String text) {
        UUID bits = UUID.fromString(text);
        return new Fingerprint(bits.getMostSignificantBits(), bits.getLeastSignificantBits());
    }

    public String text() {
        return new UUID(high, low).toString();
    }
}
