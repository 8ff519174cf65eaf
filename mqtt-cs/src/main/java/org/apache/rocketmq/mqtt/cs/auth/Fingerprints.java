// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.cs.Hmac;
import org.jspecify.annotations.Nullable;

/**
 * Creates the keys of caches for authentication results. They are hashes with a random key of this process, so that a
 * memory dump of a cache contains no passwords. Thread-safe.
 */
final class Fingerprints {

    private static final byte[] ABSENT = {-1, -1, -1, -1};

    private final Hmac hmac;

    Fingerprints(Host host) {
        byte[] key = new byte[32];
        host.secrets().nextBytes(key);
        hmac = new Hmac("HmacSHA256", key);
    }

    /** @param password null differs from an empty one, like the other values */
    String of(@Nullable Payload password, @Nullable String... others) {
        ByteArrayOutputStream parts = new ByteArrayOutputStream();
        parts.writeBytes(password == null ? ABSENT : Hmac.withLength(password.bytes()));
        for (String other : others) {
            parts.writeBytes(other == null ? ABSENT : Hmac.withLength(other.getBytes(StandardCharsets.UTF_8)));
        }
        return Base64.getEncoder().encodeToString(hmac.of(parts.toByteArray()));
    }
}
