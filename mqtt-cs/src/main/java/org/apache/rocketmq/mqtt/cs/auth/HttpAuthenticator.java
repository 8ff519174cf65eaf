// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.net.HttpURLConnection;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Meters.Counter;
import org.apache.rocketmq.mqtt.common.port.Meters.Timer;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks an HTTP service about each client. Refuses the client if the service fails or too many requests are pending.
 * Caches the results, since some clients reconnect often. Owns the connections to the service. Thread-safe.
 */
public final class HttpAuthenticator implements Authenticator, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(HttpAuthenticator.class);

    private static final int MAX_BYTES = 64 << 10;
    private static final int MAX_CACHED = 50_000;

    private final Host host;
    private final HttpAuthSettings settings;
    private final LoginRuleReader rules;
    private final HttpRequest.Builder requests;
    private final BoundedHttpClient client;
    private final Semaphore permits;
    private final Fingerprints fingerprints;
    private final Cache<String, Verdict> verdicts;
    private final Counter full;
    private final Counter hits;
    private final Timer duration;
    private final AtomicBoolean failing = new AtomicBoolean();
    private final LogThrottle failures;
    private final LogThrottle recoveries;

    /** @throws GatewayException FATAL if the token cannot be sent */
    public HttpAuthenticator(Host host, HttpAuthSettings settings, Meters meters) {
        this.host = host;
        this.fingerprints = new Fingerprints(host);
        this.failures = LogThrottle.everyTenSeconds(host::nanos);
        this.recoveries = LogThrottle.everyTenSeconds(host::nanos);
        this.settings = settings;
        this.rules = new LoginRuleReader(host, settings.rulesMember());
        this.client = new BoundedHttpClient(host, settings.url(), "mqtt-http-auth", settings.timeout(), MAX_BYTES);
        this.requests = requests(client, settings);
        this.permits = new Semaphore(settings.maxPending());
        this.verdicts = Caffeine.newBuilder()
                .expireAfterWrite(settings.remembered())
                .weigher((String key, Verdict verdict) -> weightOf(verdict))
                .maximumWeight(settings.remembered().isZero() ? 0 : MAX_CACHED)
                .ticker(host::nanos)
                .executor(Runnable::run)
                .build();
        this.full = meters.discard("http_auth_full");
        this.hits = meters.counter("mqtt_auth_http_cache_hits");
        this.duration = meters.timer("mqtt_auth_http_duration");
        meters.gauge("mqtt_auth_http_pending", () -> settings.maxPending() - permits.availablePermits());
    }

    @Override
    public CompletionStage<Verdict> authenticate(Credentials credentials) {
        String key = fingerprints.of(
                credentials.password(),
                credentials.client().value(),
                credentials.username(),
                credentials.remoteAddress(),
                credentials.tenant().name(),
                HttpAuthJson.subject(credentials));
        Verdict cached = verdicts.getIfPresent(key);
        if (cached != null && !isExpired(cached)) {
            hits.increment();
            return CompletableFuture.completedStage(cached);
        }
        return ask(credentials).thenApply(verdict -> {
            verdicts.put(key, verdict);
            return verdict;
        });
    }

    private CompletionStage<Verdict> ask(Credentials credentials) {
        if (!permits.tryAcquire()) {
            full.increment();
            return Stages.failed(Category.RETRY, "too many requests to httpAuthUrl are pending");
        }
        long beganAt = host.nanos();
        return Stages.invoke(() -> client.send(request(credentials)))
                .whenComplete((response, fault) -> {
                    permits.release();
                    duration.recordNanos(host.nanos() - beganAt);
                })
                .thenApply(response -> verdict(response, credentials))
                .exceptionally(fault -> {
                    throw GatewayException.of(fault);
                })
                .whenComplete((verdict, fault) -> log(fault));
    }

    /** The parsed form of a hundred characters of rules needs about as much memory as a few plain answers. */
    private static int weightOf(Verdict verdict) {
        return verdict instanceof Accepted accepted
                ? 1 + accepted.rules().text().length() / 100
                : 1;
    }

    private HttpRequest request(Credentials credentials) {
        return requests.copy()
                .POST(BodyPublishers.ofString(HttpAuthJson.request(credentials)))
                .build();
    }

    private static HttpRequest.Builder requests(BoundedHttpClient client, HttpAuthSettings settings) {
        HttpRequest.Builder requests =
                client.newRequest().header("Content-Type", "application/json").header("Accept", "application/json");
        if (settings.token().isEmpty()) {
            return requests;
        }
        try {
            return requests.header("Authorization", "Bearer " + settings.token());
        } catch (IllegalArgumentException e) { // its message contains the token
            throw new GatewayException(
                    Category.FATAL, "httpAuthToken: (secret) (expected: characters that an HTTP header may contain)");
        }
    }

    private Verdict verdict(HttpResponse<byte[]> response, Credentials credentials) {
        Verdict verdict = switch (response.statusCode()) {
            case HttpURLConnection.HTTP_OK ->
                HttpAuthJson.verdict(response.body(), credentials, rules, new TenantField(settings.tenantMember()));
            case HttpURLConnection.HTTP_NO_CONTENT -> new Abstained();
            default ->
                throw new GatewayException(
                        Category.RETRY, "status " + response.statusCode() + " (expected: 200 or 204)");
        };
        return isExpired(verdict) ? new Refused(Cause.BAD_CREDENTIALS) : verdict;
    }

    private boolean isExpired(Verdict verdict) {
        Instant until = verdict instanceof Accepted accepted ? accepted.until() : null;
        return until != null && !host.instant().isBefore(until);
    }

    /** Logs failures and the end of a failure, but not for each request. */
    private void log(@Nullable Throwable fault) {
        if (fault != null) {
            failing.set(true);
            if (failures.isDue()) {
                String reason = GatewayException.of(fault).getMessage();
                LOG.error("{} fails: {}; clients are refused", settings.url(), reason);
            }
        } else if (failing.get() && recoveries.isDue() && failing.compareAndSet(true, false)) {
            LOG.warn("{} answers again", settings.url());
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
