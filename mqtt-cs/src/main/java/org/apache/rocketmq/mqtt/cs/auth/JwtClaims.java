// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import com.nimbusds.jwt.JWTClaimNames;
import com.nimbusds.jwt.JWTClaimsSet;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.port.RefusalReason;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Accepted;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Cause;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Refused;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Verdict;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.mqtt.cs.LogText;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the claims of a token with a valid signature. {@code BAD_CREDENTIALS}: it has expired or is not valid yet.
 * {@code NOT_AUTHORIZED}: it is for another issuer or audience, or has no valid user or rules. Thread-safe.
 */
final class JwtClaims {

    private static final Logger LOG = LoggerFactory.getLogger(JwtClaims.class);

    /** Accepted difference between the clocks of issuer and gateway. */
    static final Duration SKEW = Duration.ofSeconds(30);

    private final JwtSettings settings;
    private final LoginRuleReader rules;
    private final TenantField tenant;
    private final LogThrottle warnings;

    JwtClaims(Host host, JwtSettings settings) {
        this.settings = settings;
        this.rules = new LoginRuleReader(host, settings.rulesClaim());
        this.tenant = new TenantField(settings.tenantClaim());
        this.warnings = LogThrottle.everyTenSeconds(host::nanos);
    }

    /** @throws ParseException if a claim is not of its type */
    Verdict verdict(JWTClaimsSet claims, @Nullable String username, Instant now) throws ParseException {
        Instant expiry = instant(claims.getExpirationTime());
        Instant begin = instant(claims.getNotBeforeTime());
        Instant until = expiry == null ? null : expiry.plus(SKEW);
        boolean isExpired = until == null ? settings.requireExpiry() : !now.isBefore(until);
        if (isExpired || (begin != null && begin.minus(SKEW).isAfter(now))) {
            return (until != null && isExpired ? RefusalReason.TOKEN_EXPIRED : RefusalReason.TOKEN_INVALID).verdict();
        }
        return isForThisGateway(claims)
                ? tenant.addTo(accept(claims, username, until), claims.getClaims())
                : new Refused(Cause.NOT_AUTHORIZED);
    }

    private boolean isForThisGateway(JWTClaimsSet claims) {
        return (settings.issuer().isEmpty() || settings.issuer().equals(claims.getIssuer())) && hasOurAudience(claims);
    }

    /** A token with an audience is only for the services that it names (RFC 7519 section 4.1.3). */
    private boolean hasOurAudience(JWTClaimsSet claims) {
        String expected = settings.audience();
        boolean expectsNone = expected.isEmpty() || expected.equals(JwtSettings.NONE);
        boolean fits = expectsNone
                ? claims.getClaim(JWTClaimNames.AUDIENCE) == null
                : claims.getAudience().contains(expected);
        // The signature is valid, so the cause may be the configuration, and then a whole fleet is refused.
        if (!fits && warnings.isDue()) {
            LOG.warn(
                    "token refused: aud={} does not fit jwtAudience={} (expected: in that key, an aud that only the devices' tokens have)",
                    LogText.of(claims.getAudience().toString()),
                    expected);
        }
        return fits;
    }

    private Verdict accept(JWTClaimsSet claims, @Nullable String username, @Nullable Instant until)
            throws ParseException {
        String user = userOf(claims.getStringClaim(settings.userClaim()), username);
        if (user == null) {
            return new Refused(Cause.NOT_AUTHORIZED);
        }
        if (settings.clientClaim().isEmpty()) {
            return rules.withRules(new Accepted(user, null, until), claims.getClaims());
        }
        String client = claims.getStringClaim(settings.clientClaim());
        return client == null || ClientId.fault(client) != null
                ? new Refused(Cause.NOT_AUTHORIZED)
                : rules.withRules(new Accepted(user, new ClientId(client), until), claims.getClaims());
    }

    /** Returns null to refuse the client, and an empty name for an anonymous one. */
    private @Nullable String userOf(@Nullable String claim, @Nullable String username) {
        if (claim != null) {
            return usableInRules(claim);
        }
        return switch (settings.missingUser()) {
            case REFUSE -> null;
            case ANONYMOUS -> "";
            // a token must not become a name, which logs show
            case USERNAME ->
                username == null || username.isEmpty() || settings.from() == JwtSettings.From.USERNAME
                        ? ""
                        : usableInRules(username);
        };
    }

    private static @Nullable String usableInRules(String user) {
        return ClientId.fault(user) == null ? user : null;
    }

    private static @Nullable Instant instant(@Nullable Date date) {
        return date == null ? null : date.toInstant();
    }
}
