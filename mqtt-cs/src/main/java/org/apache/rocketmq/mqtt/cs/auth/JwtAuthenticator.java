// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.factories.DefaultJWSVerifierFactory;
import com.nimbusds.jose.jwk.AsymmetricJWK;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.OctetSequenceKey;
import com.nimbusds.jose.proc.JWSVerifierFactory;
import com.nimbusds.jwt.SignedJWT;
import java.security.Key;
import java.text.ParseException;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.common.internal.access.LoginAttempt;
import org.apache.rocketmq.mqtt.common.internal.access.QueuingAuthenticator;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.port.RefusalReason;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates clients by a signed JSON Web Token. Abstains if the client sent no such token. Other threads parse the
 * tokens and check the signatures; if too many tokens are queued, the client is refused. If the key of a token is unknown,
 * the keys are loaded again first. The connection ends when the token expires, unless the client renews it with AUTH
 * packets and the method {@code JWT}. Thread-safe.
 */
public final class JwtAuthenticator implements QueuingAuthenticator, AutoCloseable {

    private static final String METHOD = "JWT";

    /** The characters of a token (RFC 7515 section 2). */
    private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9_.-]+");

    private static final Logger LOG = LoggerFactory.getLogger(JwtAuthenticator.class);

    static final int MAX_LENGTH = 8_192;

    private final JwtSettings settings;
    private final VerifierPool<CompletionStage<Verdict>> pool;
    private final JwtKeys keys;
    private final JwtClaims claims;
    private final InstantSource clock;
    private final JWSVerifierFactory verifiers = new DefaultJWSVerifierFactory();

    /** @throws org.apache.rocketmq.mqtt.common.runtime.GatewayException FATAL if the file with the keys is invalid */
    public JwtAuthenticator(Host host, JwtSettings settings, Scheduler scheduler, Meters meters) {
        this(
                host,
                settings,
                new VerifierPool<>(
                        host,
                        "token",
                        VerifierPool.Order.OLDEST_FIRST,
                        VerifierPool.Limits.of(settings.threads()),
                        meters),
                new JwtKeys(host, settings, scheduler, meters),
                host);
    }

    /** @param pool closed with this object, like the keys */
    JwtAuthenticator(
            Host host,
            JwtSettings settings,
            VerifierPool<CompletionStage<Verdict>> pool,
            JwtKeys keys,
            InstantSource clock) {
        this.settings = settings;
        this.pool = pool;
        this.keys = keys;
        this.claims = new JwtClaims(host, settings);
        this.clock = clock;
    }

    @Override
    public CompletionStage<Verdict> authenticate(Credentials credentials, LoginAttempt attempt) {
        String text = tokenIn(credentials);
        if (text == null || !looksLikeToken(text)) {
            return CompletableFuture.completedStage(new Abstained());
        }
        return check(text, credentials, attempt);
    }

    /** Expects the token as Authentication Data. */
    @Override
    public @Nullable Exchange begin(String method, Credentials credentials, LoginAttempt attempt) {
        return method.equals(METHOD)
                ? data -> check(data == null ? "" : data.utf8(), credentials, attempt)
                        .thenApply(verdict -> new Done(verdict, null))
                : null;
    }

    private CompletionStage<Verdict> check(String text, Credentials credentials, LoginAttempt attempt) {
        if (text.length() > MAX_LENGTH) {
            return CompletableFuture.completedStage(refused(credentials, "longer than " + MAX_LENGTH + " characters"));
        }
        return pool.submit(attempt, () -> verify(text, credentials, attempt)).thenCompose(result -> result);
    }

    /** Runs on a thread of the pool. Logs nothing from the token, because it may be a password. */
    private CompletionStage<Verdict> verify(String text, Credentials credentials, LoginAttempt attempt) {
        if (!TOKEN.matcher(text).matches()) { // the library would accept some of them
            return CompletableFuture.completedStage(
                    refused(credentials, "contains characters that are not allowed in a token"));
        }
        SignedJWT token;
        try {
            token = SignedJWT.parse(text);
        } catch (ParseException e) { // or not signed
            return CompletableFuture.completedStage(refused(credentials, "not a signed token"));
        }
        JWSHeader header = token.getHeader();
        if (!settings.algorithms().contains(header.getAlgorithm().getName())) {
            return CompletableFuture.completedStage(
                    refused(credentials, "signed with an algorithm that is not allowed"));
        }
        List<JWK> known = keys.known(header);
        return known.isEmpty()
                ? keys.refreshed(header)
                        .thenCompose(found -> pool.submit(
                                attempt, () -> CompletableFuture.completedStage(verdict(token, found, credentials))))
                        .thenCompose(result -> result)
                : CompletableFuture.completedStage(verdict(token, known, credentials));
    }

    private @Nullable String tokenIn(Credentials credentials) {
        Payload password = credentials.password();
        return switch (settings.from()) {
            case USERNAME -> credentials.username();
            case PASSWORD -> password == null ? null : password.utf8();
        };
    }

    /** Whether it has three parts, of which the first is a JSON object in Base64. Other passwords are not tokens. */
    private static boolean looksLikeToken(String text) {
        return text.length() > 2
                && text.charAt(0) == 'e'
                && "wxyz0123456789-_".indexOf(text.charAt(1)) >= 0
                && text.chars().filter(c -> c == '.').count() == 2;
    }

    private Verdict verdict(SignedJWT token, List<JWK> candidates, Credentials credentials) {
        if (candidates.stream().noneMatch(key -> isSignedWith(token, key))) {
            return refused(credentials, "no known key matches the signature");
        }
        try {
            return claims.verdict(token.getJWTClaimsSet(), credentials.username(), clock.instant());
        } catch (ParseException e) {
            return refused(credentials, "claims are not valid JSON");
        }
    }

    private boolean isSignedWith(SignedJWT token, JWK key) {
        try {
            return token.verify(verifiers.createJWSVerifier(token.getHeader(), javaKey(key)));
        } catch (JOSEException e) { // another curve, or too short for the algorithm
            LOG.debug("token cannot be checked with key {}", key.getKeyID(), e);
            return false;
        }
    }

    private static Key javaKey(JWK key) throws JOSEException {
        return key instanceof OctetSequenceKey secret ? secret.toSecretKey() : ((AsymmetricJWK) key).toPublicKey();
    }

    private static Verdict refused(Credentials credentials, String reason) {
        LOG.debug("client={} remote={} token refused: {}", credentials.client(), credentials.remoteAddress(), reason);
        return RefusalReason.TOKEN_INVALID.verdict();
    }

    @Override
    public void close() {
        keys.close();
        pool.close();
    }
}
