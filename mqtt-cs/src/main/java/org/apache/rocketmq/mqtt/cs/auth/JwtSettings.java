// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Which JSON Web Tokens are accepted (RFC 7519).
 *
 * @param from field of the CONNECT that contains the token
 * @param algorithms names from RFC 7518. HMAC signatures are checked with {@code secret}, others with public keys.
 * @param secret for HMAC; empty: none
 * @param keysFile JWK Set of public keys (RFC 7517); null: none
 * @param keysUrl URL of such a set; null: none
 * @param refresh how often the URL is read
 * @param issuer required issuer; empty: any
 * @param audience required audience; empty or {@link #NONE}: tokens must have no audience
 * @param userClaim claim with the user name
 * @param clientClaim claim with the only client identifier that may use the token; empty: all may
 * @param requireExpiry whether tokens without an expiry time are refused
 * @param threads number of threads that check signatures
 * @param rulesClaim claim with access rules; {@link #NONE}: no claim; empty: a token with {@code acl} is refused
 * @param missingUser for tokens without {@code userClaim}
 * @param tenantClaim claim with the tenant; empty: none
 */
public record JwtSettings(
        From from,
        Set<String> algorithms,
        String secret,
        @Nullable Path keysFile,
        @Nullable URI keysUrl,
        Duration refresh,
        String issuer,
        String audience,
        String userClaim,
        String clientClaim,
        boolean requireExpiry,
        int threads,
        String rulesClaim,
        MissingUser missingUser,
        String tenantClaim) {

    /** The operator has stated that tokens have no audience, or that the rules of logins are not wanted. */
    public static final String NONE = "none";

    /** Which user a token without one stands for. */
    public enum MissingUser {
        REFUSE,
        ANONYMOUS,
        /** That of the CONNECT, which nothing verifies. */
        USERNAME
    }

    /** A field of the CONNECT. */
    public enum From {
        PASSWORD,
        USERNAME
    }

    public JwtSettings {
        algorithms = Set.copyOf(algorithms);
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return "JwtSettings[from=" + from + ", algorithms=" + algorithms + ", keysFile=" + keysFile + ", keysUrl="
                + keysUrl + ", issuer=" + issuer + ", audience=" + audience + "]";
    }
}
