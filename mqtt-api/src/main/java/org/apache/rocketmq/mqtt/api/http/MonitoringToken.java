// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.http;

import java.security.MessageDigest;
import java.util.Locale;
import org.apache.rocketmq.mqtt.common.runtime.Sha256;
import org.jspecify.annotations.Nullable;

/** Checks the token for protected pages. It keeps only a digest of the token. Safe for all threads. */
final class MonitoringToken {

    private static final String SCHEME = "bearer ";

    private final byte @Nullable [] digest;

    /** @param token empty: no token is required */
    MonitoringToken(String token) {
        digest = token.isEmpty() ? null : Sha256.of(token);
    }

    /** The comparison always takes the same time, so that it reveals nothing about the token. */
    boolean accepts(@Nullable String authorization) {
        if (digest == null) {
            return true;
        }
        return authorization != null
                && authorization.toLowerCase(Locale.ROOT).startsWith(SCHEME)
                && MessageDigest.isEqual(
                        digest,
                        Sha256.of(authorization.substring(SCHEME.length()).strip()));
    }
}
