// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.access;

import java.security.SecureRandom;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.runtime.Sha256;
import org.jspecify.annotations.Nullable;

/**
 * A token of the API, without its secret. In the file it is a line: name, role, hash, and the end if there is one. The
 * secrets are random, so a plain hash is enough.
 *
 * @param hash SHA-256 of the secret in hex
 * @param expiresAt null: never
 */
public record Token(
        String name, Role role, String hash, @Nullable Instant expiresAt) {

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");
    private static final Pattern HASH = Pattern.compile("[0-9a-f]{64}");
    private static final int SECRET_BYTES = 24;

    /** @throws IllegalArgumentException if a value is not valid */
    public Token {
        if (!name.equals(Tenant.of(name).qualify(Tenant.local(name)))
                || !NAME.matcher(Tenant.local(name)).matches()) {
            throw new IllegalArgumentException(
                    "name: " + name + " (expected: 1 to 64 letters, digits, dots, dashes or underscores)");
        }
        if (!HASH.matcher(hash).matches()) {
            throw new IllegalArgumentException("hash of " + name + " (expected: 64 hex digits)");
        }
    }

    /** A new random secret. */
    public static String newSecret() {
        byte[] random = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(random);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(random);
    }

    public static String hashOf(String secret) {
        return HexFormat.of().formatHex(Sha256.of(secret));
    }

    boolean isValid(Instant now) {
        return expiresAt == null || expiresAt.isAfter(now);
    }

    static Token parse(String line) {
        String[] words = line.strip().split("\\s+", -1);
        if (words.length < 3 || words.length > 4) {
            throw new IllegalArgumentException(
                    words.length + " words (expected: name, role, hash, and perhaps a time of expiry)");
        }
        try {
            return new Token(words[0], Role.of(words[1]), words[2], words.length == 3 ? null : Instant.parse(words[3]));
        } catch (DateTimeException e) {
            throw new IllegalArgumentException(words[3] + " (expected: a time such as 2027-01-31T00:00:00Z)", e);
        }
    }

    String line() {
        return name + " " + role.text() + " " + hash + (expiresAt == null ? "" : " " + expiresAt);
    }
}
