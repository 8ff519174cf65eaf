// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import com.nimbusds.jose.jwk.JWKSet;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Meters.Counter;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A JWK Set that is loaded from a URL: at the start, at regular intervals, and when a token names an unknown key. The last
 * two together at most every {@value #PAUSE_SECONDS} s. If the URL fails, the previous set stays in use. Thread-safe.
 */
final class RemoteJwkSet implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RemoteJwkSet.class);

    static final int PAUSE_SECONDS = 10;

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_BYTES = 1 << 20;

    final URI url;
    private final JwkSetReader reader;
    private final BoundedHttpClient client;
    private final Scheduler.RepeatingTask refreshes;
    private final LongSupplier nanoClock;
    private final Counter good;
    private final Counter bad;
    /** Null if the URL has never provided a valid set. */
    volatile @Nullable JWKSet current;

    /** Message of the last failure, which is logged once; empty after a success. */
    private volatile String problem = "";

    /** Guarded by this. */
    private CompletableFuture<Void> request;
    /** Guarded by this. */
    private long requestedAt;

    @SuppressWarnings("FutureReturnValueIgnored")
    RemoteJwkSet(Host host, URI url, Duration refresh, Scheduler scheduler, Meters meters) {
        this.url = url;
        this.reader = new JwkSetReader(url.toString(), meters);
        this.client = new BoundedHttpClient(host, url, "mqtt-jwt-keys", TIMEOUT, MAX_BYTES);
        this.nanoClock = host::nanos;
        this.good = meters.counter("mqtt_auth_keys_refreshes", "result", "good");
        this.bad = meters.counter("mqtt_auth_keys_refreshes", "result", "bad");
        this.request = load();
        this.refreshes = scheduler.every(refresh.toMillis(), this::refresh);
    }

    /** Loads the set, unless it was loaded a moment ago. Completes normally even if the URL fails. */
    synchronized CompletionStage<Void> refresh() {
        if (request.isDone() && nanoClock.getAsLong() - requestedAt >= TimeUnit.SECONDS.toNanos(PAUSE_SECONDS)) {
            request = load();
        }
        return request;
    }

    private CompletableFuture<Void> load() {
        requestedAt = nanoClock.getAsLong();
        return client.send(client.newRequest().build()).thenAccept(this::use).exceptionally(fault -> {
            bad.increment();
            String message = String.valueOf(GatewayException.of(fault).getMessage());
            if (!message.equals(problem)) {
                problem = message;
                LOG.error("keys for tokens cannot be loaded from {}, the previous ones stay in use: {}", url, message);
            }
            return null;
        });
    }

    private void use(HttpResponse<byte[]> response) {
        if (response.statusCode() != HttpURLConnection.HTTP_OK) {
            throw new GatewayException(Category.RETRY, "status " + response.statusCode() + " (expected: 200)");
        }
        current = reader.read(response.body());
        problem = "";
        good.increment();
    }

    @Override
    public void close() {
        refreshes.stop();
        client.close();
    }
}
